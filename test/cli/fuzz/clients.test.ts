/** Tests retries, requests at followers, values and waiting requests, on a core with a service for clients. */
import test from 'ava'
import { type ServiceMistake, servingClients } from '../../../scripts/mutants/ClientService.ts'
import { main } from '../../../src/cli/program.ts'
import { slowTest } from '../../Sweep.ts'
import { specIo } from '../specIo.ts'
import {
  basic,
  fuzzOn,
  type FuzzOutput,
  type Responder,
  savedRun,
  searchOnly,
  traceOf,
} from './fuzzOn.ts'

const service = (mistake?: ServiceMistake): Responder =>
  basic({
    options: ['LeaderNoOp', 'ClientSessions', 'ReadIndex'],
    executes: true,
    reportsReads: true,
    application: servingClients(mistake),
  })

const replay = (respond: Responder, lines: readonly object[], ...flags: string[]) =>
  fuzzOn(respond, ['run.ndjson', ...flags], traceOf({ servers: ['s1', 's2', 's3'] }, ...lines))

const ALL = { deliver: 'all' }
const heartbeat = { server: 's1', action: 'AppendEntries' }
const elected = [{ server: 's1', action: 'Timeout' }, ALL]
const command = (server: string, v: string) => ({ server, action: 'ClientRequest', args: { v } })
const read = (server: string) => ({ server, action: 'BeginReadRound' })
const forward = (forwardedBy: string, server: string) => ({ server, note: { forwardedBy } })
const session = (n: number, v: string) => ({
  server: 's1',
  action: 'SessionRequest',
  args: { c: 2, n, v },
})
const registered = [...elected, { server: 's1', action: 'RegisterClient' }, ALL]

/** For each mistake, a scenario that shows it, and the report. */
const SCENARIOS: readonly (readonly [ServiceMistake, readonly object[], RegExp])[] = [
  ['FollowerAcknowledgesCommand', [...elected, command('s2', 'x')], /SucceededCommandCommitted/],
  [
    'LocalRead',
    [...elected, command('s1', 'x'), { deliver: ['s1', 's3'] }, read('s2')],
    /ReadFreshness/,
  ],
  [
    'ForwardedCommandExecutedTwice',
    [...elected, command('s2', 'x'), ALL, command('s1', 'y'), forward('s2', 's1'), ALL],
    /ExecutedAtMostOnce[^]*<---\+ {3}\| {3}Forward\n.*ClientRequest x: log /,
  ],
  [
    'RetryAcknowledgedBeforeCommit',
    [...registered, session(1, 'x'), session(1, 'x')],
    /SucceededCommandCommitted/,
  ],
  [
    'RetryGetsCurrentValue',
    [...registered, session(1, 'x'), command('s1', 'y'), ALL, session(1, 'x'), ALL],
    /ResponseMatchesEntry/,
  ],
  [
    'ValueFromArrival',
    [...elected, command('s1', 'x'), { deliver: ['s1', 's3'] }, read('s2'), ALL, heartbeat, ALL],
    /ReadMatchesState/,
  ],
  [
    'DeposedLeaderNeverAnswers',
    [
      ...elected,
      ...['w', 'x', 'y', 'z'].map((v) => command('s1', v)),
      { server: 's2', action: 'Timeout' },
      { deliver: ['s2', 's3'] },
    ],
    /stuck: s1 never answers the command [yz], which arrived on line \d+/,
  ],
]

for (const [mistake, lines, report] of SCENARIOS)
  test(`a scenario fails only with the mistake ${mistake}, and its saved run replays`, async (t) => {
    const correct = await replay(service(), lines)
    t.is(correct.code, 0, correct.stdout)
    const { code, stdout, files } = await replay(service(mistake), lines, '--fail-fast')
    t.is(code, 1)
    t.regex(stdout, report)
    t.like(await fuzzOn(service(mistake), ['run.ndjson'], savedRun(files)), { code: 1 })
  })

test('a saved run with a wrong value also fails check', async (t) => {
  const [mistake, lines = []] = SCENARIOS.find(([name]) => name === 'RetryGetsCurrentValue') ?? []
  const { files } = await replay(service(mistake), lines)
  const { io, stdout } = specIo(savedRun(files))
  t.is(await main(['check', 'run.ndjson'], io), 1)
  t.regex(stdout(), /ResponseMatchesEntry/)
})

test('a recovery gives no command while a request is waiting', async (t) => {
  const inputs: string[] = []
  const core = service('ReadWaitsForCommand')
  const patient: Responder = (line) => {
    inputs.push(line)
    return core(line).replace(/"refused":\[.*?\]/, '"refused":[]')
  }
  const { stdout } = await replay(patient, [...elected, read('s1')], '--fail-fast')
  t.regex(stdout, /stuck: s1 never answers the read s1\.1/)
  t.false(inputs.some((line) => line.includes('ClientRequest')))
})

test('a new leader may append the commands that it held as a candidate', async (t) => {
  const held = [{ server: 's1', action: 'Timeout' }, command('s1', 'x'), command('s1', 'y'), ALL]
  const expected = { server: 's1', expect: { succeeded: ['x', 'y'] } }
  const { code, stdout } = await replay(service(), [...held, expected], '--strict')
  t.is(code, 0, stdout)
})

test('a superseded request may get the response to the latest one', async (t) => {
  const core = service()
  const cached: Responder = (line) =>
    core(line).replace(
      '"succeeded":[],"unknown":["x"]',
      '"succeeded":[{"command":"x","value":"x"}]',
    )
  const lines = [...registered, session(1, 'x'), ALL, session(2, 'y'), ALL, session(1, 'x'), ALL]
  const expected = { server: 's1', expect: { succeeded: ['x', 'y'], unknown: ['x'] } }
  t.like(await replay(cached, [...lines, expected]), { code: 0 })
})

test('a state machine that skips the next request of a session is reported', async (t) => {
  const core = service()
  const skipping: Responder = (line) => core(line).replaceAll('"executed":"x"', '"executed":null')
  const { stdout } = await replay(skipping, [...registered, session(1, 'x'), ALL], '--fail-fast')
  t.regex(stdout, /s1 executed the wrong commands[^]*An open session executes its next request/)
})

test('a follower gets no request unless the adapter has the capability', async (t) => {
  const { code, stdout } = await replay(basic(), [...elected, command('s2', 'x')])
  t.is(code, 3)
  t.regex(stdout, /s2 is a follower in term 1, and the adapter does not list "anyRole" in "can"/)
})

test('any other action at a follower is skipped for its own reason', async (t) => {
  const { stdout } = await replay(service(), [
    ...elected,
    { server: 's2', action: 'RegisterClient' },
  ])
  t.regex(stdout, /s2 is a follower in term 1, and the specification does not enable the action/)
})

test('a replay names a Forward message that was never sent', async (t) => {
  const { stdout } = await replay(service(), [...elected, forward('s2', 's1')])
  t.regex(stdout, /skipped the Forward from s2 to s1, because s2 has no Forward message for s1/)
})

test('a malformed Forward message or an arrival is a protocol error', async (t) => {
  for (const [text, replacement, error] of [
    ['"Forward","dest":"s1"', '"Forward","dest":"s9"', /a Forward message has the dest "s9"/],
    ['"Forward",', '"Forward","term":1,', /the Forward message has the unknown key "term"/],
    ['"unknown":[]', '"arrived":[]', /results has the key "arrived"/],
  ] as const) {
    const core = service()
    const { code, stderr } = await replay(
      (line) => core(line).replace(text, replacement),
      [...elected, command('s2', 'x')],
    )
    t.is(code, 2)
    t.regex(stderr, error)
  }
})

slowTest(
  'the search passes a correct service, and finds a follower that acknowledges a command',
  async (t) => {
    t.like(await fuzzOn(service(), searchOnly(3)), { code: 0 })
    const { stdout } = await fuzzOn(service('FollowerAcknowledgesCommand'), [
      ...searchOnly(20),
      '--fail-fast',
      '--json',
    ])
    const { findings } = JSON.parse(stdout) as FuzzOutput
    t.like(findings, [{ name: 'SucceededCommandCommitted' }])
  },
)
