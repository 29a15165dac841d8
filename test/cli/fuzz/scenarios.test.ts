/** Tests the replay of scenarios, which have only inputs. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { mutants } from '../../../scripts/mutants/mutants.ts'
import { spawnAdapter } from '../../../src/cli/io/AdapterProcess.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { AdapterEvent, CoreAdapterOptions } from '../../fuzz/coreAdapter.ts'
import { basic, fuzzOn, receive, type Responder, savedRun, traceOf } from './fuzzOn.ts'

test("the guide's scenario of ten lines fails only with its bug", async (t) => {
  const guide = readFileSync('docs/check/adapters.md', 'utf8')
  const [, scenario = '', command = '', bug = ''] =
    /## Script a scenario[^]*?```json\n([^]*?)```[^]*?--adapter "(.*?)"[^]*?`(RAFT_BUG=\w+)`/.exec(
      guide,
    ) ?? []
  const replay = (adapter: string) =>
    fuzzOn(
      basic(),
      ['run.ndjson', '--init-timeout', '600', '--response-timeout', '600'],
      { 'run.ndjson': scenario },
      { spawnAdapter: (_command, maxLineLength) => spawnAdapter(adapter, maxLineLength) },
    )
  t.is(scenario.trimEnd().split('\n').length, 10)
  const [correct, faulty] = [await replay(command), await replay(`${bug} ${command}`)]
  t.deepEqual([correct.code, faulty.code], [0, 1])
  t.regex(correct.stdout, /9 events, 0 inputs skipped/)
  t.regex(faulty.stdout, /violates AcknowledgedEntriesKept/)
})

const OPTIONS = ['LeaderNoOp', 'SingleServerChanges', 'ReadIndex'] as const
const core = (config: Partial<CoreAdapterOptions> = {}) =>
  basic({ options: OPTIONS, reportsReads: true, ...config })

const election = [
  { server: 's1', action: 'Timeout' },
  receive('RequestVoteRequest', 's1', 's2'),
  receive('RequestVoteResponse', 's2', 's1'),
]
const exchange = [
  receive('AppendEntriesRequest', 's1', 's2'),
  receive('AppendEntriesResponse', 's2', 's1'),
]
const removal = { server: 's1', action: 'RemoveServer', args: { j: 's3' } }

/** Replays a scenario, and also returns the actions that the adapter got. */
const replay = async (respond: Responder, lines: readonly object[], ...flags: string[]) => {
  const actions: string[] = []
  const recording: Responder = (line) => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    if (event) actions.push(event.action)
    return respond(line)
  }
  const given = traceOf({ servers: ['s1', 's2', 's3'] }, ...lines)
  return { ...(await fuzzOn(recording, ['run.ndjson', ...flags], given)), actions }
}

for (const request of [removal, { server: 's1', action: 'BeginReadRound' }])
  test(`a new leader gets ${request.action}, and passes if it refuses`, async (t) => {
    const { code, actions } = await replay(core(), [...election, request, ...exchange])
    t.is(code, 0)
    t.deepEqual(actions.slice(3, 5), [request.action, 'HandleAppendEntriesRequest'])
  })

const unguarded = mutants.find(({ name }) => name === 'ServerRemovedBeforeCommitInTerm')?.replaces

test('a leader that carries out a forbidden request fails', async (t) => {
  const lines = [...election, removal, ...exchange]
  t.like(await replay(core({ rules: unguarded ?? {} }), lines), { code: 1 })
})

test('a replay is inconclusive if a leader carries out a request that the specification leaves open', async (t) => {
  const late = core({ options: [...OPTIONS, 'ConfigurationAppliedLate'], rules: unguarded ?? {} })
  const { code, stdout } = await replay(late, [...election, removal, ...exchange])
  t.is(code, 3)
  t.regex(stdout, /run\.ndjson:5: could not check RemoveServer on s1, because the leader carried/)
})

/** Returns an adapter in which s1 queues RemoveServer, and carries it out in the first step after which `isDue` holds. */
const postponing = (isDue: (state: ObservedState) => boolean): Responder => {
  const respond = core({ rules: unguarded ?? {} })
  const parse = (text: string) => JSON.parse(text) as { state?: ObservedState; sent: object[] }
  let state: ObservedState = {}
  let queued: string | undefined
  return (line) => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    if (event === undefined || event.action === 'Restart') queued = undefined
    if (event?.server !== 's1') return respond(line)
    if (event.action === 'RemoveServer') {
      queued = line
      return JSON.stringify({ state, sent: [] })
    }
    const step = parse(respond(line))
    state = step.state ?? state
    if (queued === undefined || !isDue(state)) return JSON.stringify(step)
    const change = parse(respond(queued))
    ;[queued, state] = [undefined, change.state ?? state]
    return JSON.stringify({ state, sent: [...step.sent, ...change.sent] })
  }
}

test('a leader that postpones a change until its first commit gets only the written inputs', async (t) => {
  const patient = postponing(({ commitIndex }) => commitIndex === 1)
  const { code, stdout, actions } = await replay(
    patient,
    [...election, removal, ...exchange, ...exchange],
    '--strict',
  )
  t.is(code, 0, stdout)
  t.false(actions.slice(0, 8).includes('Restart'))
  t.regex(stdout, /0 inputs skipped/)
})

test('a postponed change that is carried out too early fails, and so does its saved run', async (t) => {
  const hasty = () => postponing(() => true)
  const heartbeat = { server: 's1', action: 'AppendEntries' }
  const { code, files } = await replay(hasty(), [...election, removal, heartbeat])
  t.is(code, 1)
  t.like(await fuzzOn(hasty(), ['run.ndjson'], savedRun(files)), { code: 1 })
  const patient = postponing(({ commitIndex }) => commitIndex === 1)
  t.like(await fuzzOn(patient, ['run.ndjson'], savedRun(files)), { code: 0 })
})

test('a change that is still postponed after the last input does not reach the recovery', async (t) => {
  const lines = [...election, removal, receive('AppendEntriesRequest', 's1', 's2')]
  const { code, actions } = await replay(
    postponing(() => false),
    lines,
  )
  t.deepEqual([code, actions[lines.length]], [0, 'Restart'])
})

const SKIPS: readonly (readonly [object, string])[] = [
  [
    { server: 's2', action: 'ClientRequest' },
    'skipped ClientRequest on s2, because s2 is a follower in term 1, and the adapter does not list "anyRole" in "can"',
  ],
  [
    receive('RequestVoteResponse', 's3', 's1'),
    'skipped the RequestVoteResponse from s3 to s1, because s3 has sent no RequestVoteResponse to s1',
  ],
  [
    receive('RequestVoteRequest', 's1', 's2', { term: 7 }),
    'skipped the RequestVoteRequest from s1 to s2, because no RequestVoteRequest from s1 to s2 is in flight any longer',
  ],
  [
    receive('RequestVoteRequest', 's1', 's3', { term: 7 }),
    'altered the RequestVoteRequest from s1 to s3, because the most similar message has term = 1 instead of 7',
  ],
  [
    { server: 's3', action: 'HandleRequestVoteRequest' },
    'skipped HandleRequestVoteRequest on s3, because the line needs a "message" with "type" and "source"',
  ],
  [
    { server: 's1', action: 'TakeSnapshot' },
    "skipped TakeSnapshot on s1, because the adapter's options rule it out",
  ],
  [
    { server: 's1', action: 'AddServer' },
    'skipped AddServer on s1, because the line needs "j" in "args"',
  ],
  [{ server: 's1' }, 'skipped a step on s1, because the line has neither "action" nor "message"'],
]

test('each skipped input is named, with its line and the reason', async (t) => {
  const lines = [...election, ...SKIPS.map(([line]) => line)]
  const { code, stdout } = await replay(core(), lines)
  t.is(code, 3)
  for (const [k, [, why]] of SKIPS.entries())
    t.true(stdout.includes(`run.ndjson:${k + 5}: ${why}\n`), `${why}\n${stdout}`)
})

test('a long list of skipped inputs needs --verbose', async (t) => {
  const lines = [...election, ...Array.from({ length: 12 }, () => ({ server: 's1' }))]
  t.regex((await replay(core(), lines)).stdout, /:14: skipped .*\n.*--verbose lists 2 more inputs/)
  t.regex((await replay(core(), lines, '--verbose')).stdout, /:16: skipped/)
})

test("a declined input is named with the adapter's reason, but a server may drop a scripted message", async (t) => {
  const respond = core()
  const busy: Responder = (line) => {
    if (line.includes('"v":"x"')) return '{"refused":"busy"}'
    if (line.includes('"type":"RequestVoteRequest"') && line.includes('"dest":"s3","term":1'))
      return '{"lost":"late"}'
    return respond(line).replace('"ready":true', '$&,"mayDecline":["ClientRequest"]')
  }
  const command = { server: 's1', action: 'ClientRequest', args: { v: 'x' } }
  const { stdout } = await replay(busy, [...election, command, ...exchange])
  t.regex(stdout, /:5: skipped ClientRequest on s1, because s1 declined it: busy\n/)
  const late = receive('RequestVoteRequest', 's1', 's3')
  t.like(await replay(busy, [...election, late, ...exchange]), { code: 0 })
})

test('a scenario in which no server takes a step does not pass', async (t) => {
  t.like(await replay(core(), [{ server: 's1', action: 'BecomeLeader' }]), { code: 3 })
})

const command = { server: 's1', action: 'ClientRequest', args: { v: 'x' } }

const DROPPED: readonly (readonly [object, string])[] = [
  [
    { server: 's1', action: 'AppendEntries', args: { j: 's3', n: 5 } },
    'altered AppendEntries on s1, because the adapter lists AppendEntries in "does"',
  ],
  [
    { server: 's2', action: 'RequestVote', args: { j: 's3' } },
    'skipped RequestVote on s2, because the adapter lists RequestVote in "does"',
  ],
  [{ server: 's3', action: 'BecomeLeader' }, 'skipped BecomeLeader on s3, because'],
  [{ server: 's3', action: 'ApplyEntry' }, 'skipped ApplyEntry on s3, because'],
  [
    { server: 's1', action: 'AdvanceCommitIndex', args: { N: 2 } },
    'skipped AdvanceCommitIndex on s1, because',
  ],
  [
    { ...command, interrupted: true },
    'altered ClientRequest on s1, because "interrupted" needs a crash point',
  ],
  [
    { server: 's1', actions: ['ClientRequest', 'Restart'] },
    'altered ClientRequest on s1, because a line gives only one input; move Restart',
  ],
  [
    { server: 's2', action: 'Restart', diskLost: true },
    'altered Restart on s2, because an adapter cannot lose a disk',
  ],
]

test('no automatic action or crash of a scenario is dropped silently, even if a line has a state', async (t) => {
  const lines = [...election, { ...command, state: {} }, ...DROPPED.map(([line]) => line)]
  const { code, stdout } = await replay(core(), lines)
  t.is(code, 3)
  for (const [k, [, why]] of DROPPED.entries())
    t.true(stdout.includes(`run.ndjson:${k + 6}: ${why}`), `${why}\n${stdout}`)
})

test('a scenario may name automatic actions that did happen, fire a heartbeat and crash a step', async (t) => {
  const { code, stdout, actions } = await replay(core(), [
    ...election,
    { server: 's1', action: 'RequestVote', args: { j: 's3' } },
    { server: 's1', action: 'BecomeLeader' },
    ...exchange,
    { server: 's1', action: 'AdvanceCommitIndex', args: { N: 1 } },
    { server: 's1', action: 'AppendEntries', args: { j: 's3' } },
    { ...command, interrupted: true, note: { crash: 1 } },
  ])
  t.is(code, 0, stdout)
  t.deepEqual(actions.slice(5, 7), ['AppendEntries', 'ClientRequest'])
})

test('a step without a state is recorded in a recording, but written in a saved run', async (t) => {
  const recorded = election.map((line) => ({ ...line, state: {} }))
  const replayAfter = (header: object) =>
    fuzzOn(
      core(),
      ['run.ndjson'],
      traceOf({ servers: ['s1', 's2', 's3'], ...header }, ...recorded, {
        server: 's1',
        action: 'ApplyEntry',
      }),
    )
  t.like(await replayAfter({}), { code: 0 })
  t.like(await replayAfter({ note: { toolVersion: '1.0.0' } }), { code: 3 })
})

test('a recording that logs only changes is not a scenario', async (t) => {
  const header = { servers: ['s1', 's2', 's3'], complete: ['changes'] }
  const lines = [...election, { ...command, state: {} }, { server: 's1', action: 'ApplyEntry' }]
  t.like(await fuzzOn(core(), ['run.ndjson'], traceOf(header, ...lines)), { code: 0, stderr: '' })
})

test('a line with only results is not an input', async (t) => {
  const results = { server: 's1', results: { succeeded: ['x'] } }
  const { code, stderr } = await replay(core(), [...election, command, results])
  t.is(code, 0)
  t.regex(stderr, /^run\.ndjson:6: "results" is not an assertion/)
  t.like(await replay(core(), [results]), { code: 3 })
  const { stdout } = await replay(core(), [...election, results, { server: 's1' }])
  t.regex(stdout, /run\.ndjson:6: skipped/)
})

test("a replay says that it does not compare a scenario's state", async (t) => {
  const { code, stderr } = await replay(core(), [
    ...election,
    { ...command, state: { commitIndex: 7 } },
  ])
  t.is(code, 0)
  t.regex(stderr, /^run\.ndjson:5: "state" is not an assertion; a replay reads only inputs/)
})

test('a message with other entries points to a request without a command', async (t) => {
  const { stdout } = await replay(basic(), [
    ...election,
    { server: 's1', action: 'ClientRequest' },
    receive('AppendEntriesRequest', 's1', 's2', { entries: [{ term: 1, value: 'x' }] }),
  ])
  t.regex(stdout, /:6: altered .*; line 5 has no "v" in "args", so its command is "command"/)
})
