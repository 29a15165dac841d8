/** Tests the lines of a scenario that have `expect` or `deliver`. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { answeringClients } from '../../../scripts/mutants/faultyApplications.ts'
import { basic, fuzzOn, type Responder, traceOf } from './fuzzOn.ts'

const core = () => basic({ executes: true, application: answeringClients() })

const replay = (lines: readonly object[], respond: Responder = core()) =>
  fuzzOn(respond, ['run.ndjson'], traceOf({ servers: ['s1', 's2', 's3'] }, ...lines))

const committed = [
  { server: 's1', action: 'Timeout' },
  { deliver: 'all' },
  { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
  { deliver: ['s1', 's2'] },
]

test("the guide's scenario passes, unless its command is not delivered", async (t) => {
  const guide = readFileSync('docs/check/adapters.md', 'utf8')
  const [, scenario = ''] = /unmet expectation[^]*?```json\n([^]*?)```/.exec(guide) ?? []
  const codeOf = async (text: string) =>
    (await fuzzOn(core(), ['run.ndjson'], { 'run.ndjson': text })).code
  t.is(await codeOf(scenario), 0)
  t.is(await codeOf(scenario.replace('["s1","s2"]}', '["s2","s3"]}')), 3)
})

test('a delivery among some servers leaves the other messages in flight', async (t) => {
  const lengthOfS3 = (length: number) => ({
    server: 's1',
    expect: { state: { matchIndex: { s3: length } }, executed: 'x', failed: [], servedReads: 0 },
  })
  t.like(await replay([...committed, lengthOfS3(0), { deliver: 'all' }, lengthOfS3(1)]), {
    code: 0,
  })
})

for (const [expect, difference] of [
  [{ state: { role: 'Follower' } }, 'state.role is "Leader", expected "Follower"'],
  [{ state: { matchIndex: { s3: 1 } } }, 'state.matchIndex.s3 is 0, expected 1'],
  [{ state: { durableIndex: 1 } }, 'state.durableIndex is not reported, expected 1'],
  [{ executed: null }, 'executed is "x", expected null'],
  [{ succeeded: [] }, 'succeeded is ["x"], expected []'],
  [{ servedReads: 1 }, 'servedReads is 0, expected 1'],
] as const)
  test(`a scenario does not pass if ${difference}`, async (t) => {
    const { code, stdout } = await replay([...committed, { server: 's1', expect }])
    t.is(code, 3)
    t.true(stdout.includes(`run.ndjson:6: an expectation of s1 is not met: ${difference}`), stdout)
  })

test('a delivery ends if the servers never stop sending', async (t) => {
  const respond = core()
  let [state, echoes] = [{}, 0]
  const echoing: Responder = (line) => {
    const sent = [{ type: 'Forward', dest: 's1' }]
    if (line.includes('HandleForward'))
      return JSON.stringify({ state, sent: echoes++ < 1000 ? sent : [] })
    const response = JSON.parse(respond(line)) as { state?: object }
    if (response.state === undefined || echoes > 0) return JSON.stringify(response)
    state = response.state
    return JSON.stringify({ state, sent })
  }
  const { stdout } = await replay(
    [{ server: 's1', action: 'Restart' }, { deliver: 'all' }],
    echoing,
  )
  t.regex(stdout, /run\.ndjson:3: messages are still in flight after 1000 deliveries/)
})

test('a malformed line is an error that gives its number', async (t) => {
  for (const [line, error] of [
    [{ server: 's1', expect: { commitIndex: 1 } }, /unknown key "commitIndex"/],
    [{ server: 's1', action: 'Timeout', expect: {} }, /unknown key "action"/],
    [{ server: 's1', expect: {} }, /"expect" is empty/],
    [
      { server: 's9', expect: { failed: [] } },
      /names "s9", expected a server listed in the header/,
    ],
    [{ deliver: ['s1', 's9'] }, /names "s9"/],
    [{ deliver: 'everything' }, /expected "all"/],
  ] as const) {
    const { code, stderr } = await replay([...committed, line])
    t.is(code, 2)
    t.regex(stderr, /run\.ndjson:6: /)
    t.regex(stderr, error)
  }
})

test('an expectation with a repeated key is an error, because the first one would be ignored', async (t) => {
  const { 'run.ndjson': text } = traceOf({ servers: ['s1', 's2', 's3'] }, ...committed)
  const line = '{"server":"s1","expect":{"succeeded":["y"],"succeeded":["x"]}}\n'
  const { code, stderr } = await fuzzOn(basic(), ['run.ndjson'], { 'run.ndjson': text + line })
  t.is(code, 2)
  t.regex(stderr, /run\.ndjson:6: .*"succeeded" twice/)
})
