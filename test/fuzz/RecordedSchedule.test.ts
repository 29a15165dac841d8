import test from 'ava'
import type { RunPlan } from '../../src/fuzz/AdapterRun.ts'
import { failureName } from '../../src/fuzz/Failure.ts'
import type { OptionName } from '../../src/raft/Constants.ts'
import { namesOf, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { type AdapterEvent, coreAdapter } from './coreAdapter.ts'
import { readGolden } from './GoldenReplay.ts'
import { replayOf, runOn } from './Runs.ts'

const core = () => coreAdapter({ grain: 'step' })

const election: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', message: { type: 'RequestVoteRequest', source: 's1' } },
  { server: 's1', message: { type: 'RequestVoteResponse', source: 's2' } },
]

const removal: TraceLine = { server: 's1', action: 'RemoveServer', args: { j: 's3' } }
const earlyRemoval = replayOf(
  ['SingleServerChanges'],
  [...election, { ...removal, note: { forbidden: true } }],
)

const unguarded = () => {
  const mutant = mutants.find(({ name }) => name === 'ServerRemovedBeforeCommitInTerm')
  return coreAdapter({ grain: 'step', rules: mutant?.replaces ?? {} })
}

test('a forbidden request fails a server that carries it out, and its line says that it was forbidden', async (t) => {
  const run = await runOn(unguarded(), earlyRemoval)
  t.is(run.failure && failureName(run.failure), 'membership-changed-early')
  t.deepEqual(run.lines.at(-1)?.note, { forbidden: true })
})

test('a request that has become forbidden since it was recorded is skipped', async (t) => {
  const run = await runOn(unguarded(), replayOf(['SingleServerChanges'], [...election, removal]))
  t.like(run, { failure: undefined, skipped: 1 })
})

test("with late configurations, a change need not wait for a commit in the leader's term", async (t) => {
  const options = ['SingleServerChanges', 'ConfigurationAppliedLate'] as const
  const run = await runOn(unguarded(), {
    ...earlyRemoval,
    cluster: { ...earlyRemoval.cluster, options },
  })
  t.like(run, { failure: undefined, skipped: 1 })
})

test('refusing a forbidden request is neither a failure nor a skipped input', async (t) => {
  t.like(await runOn(core(), earlyRemoval), { failure: undefined, skipped: 0, scheduled: 3 })
})

test('a server that may have queued a forbidden request is restarted', async (t) => {
  const respond = core()
  let previous = '{}'
  const queues = (line: string): string => {
    const { event } = JSON.parse(line) as { event?: AdapterEvent }
    if (event?.action !== 'RemoveServer') return (previous = respond(line))
    return JSON.stringify({ ...(JSON.parse(previous) as object), sent: [] })
  }
  const { failure, lines } = await runOn(queues, earlyRemoval)
  t.is(failure, undefined)
  t.deepEqual(lines.slice(election.length).flatMap(namesOf), ['Restart'])
})

/** Returns the core, except that `instead` responds to one action. */
const replacing = (action: string, instead: (respond: (event: object) => string) => string) => {
  const respond = core()
  return (line: string): string =>
    (JSON.parse(line) as { event?: AdapterEvent }).event?.action === action
      ? instead((event) => respond(JSON.stringify({ event: { server: 's1', ...event } })))
      : respond(line)
}

const command = { action: 'ClientRequest', args: { v: 'x' } } as const

test('an entry that a leader appends when it postpones a read is in the trace, and replays', async (t) => {
  const appends = replacing('BeginReadRound', (respond) => respond(command))
  const read: TraceLine = { server: 's1', action: 'BeginReadRound', note: { forbidden: true } }
  const reelection = election.map((line) =>
    line.message ? { ...line, message: { ...line.message, term: 2 } } : line,
  )
  const restart: TraceLine = { server: 's1', action: 'Restart' }
  const lines = [...election, { server: 's1', ...command }, restart, ...reelection, read]
  const run = await runOn(appends, replayOf(['ReadIndex'], lines))
  t.is(run.failure, undefined)
  t.like(run.lines.at(-1), { action: undefined, state: { log: [{ term: 1 }, { term: 2 }] } })
  const replay = await runOn(appends, replayOf(['ReadIndex'], run.lines))
  t.is(replay.skipped, 0)
  t.deepEqual(replay.lines, run.lines)
})

test('a forbidden request is not carried out just because the response omits the log', async (t) => {
  const ignores = replacing('RemoveServer', () => '{"state":{"role":"Leader"},"sent":[]}')
  const { failure, lines } = await runOn(ignores, earlyRemoval)
  t.is(failure, undefined)
  t.deepEqual(lines.slice(election.length).flatMap(namesOf), ['Restart'])
})

test('a finding that a refused request causes in a later step replays', async (t) => {
  const appends = replacing('RemoveServer', (respond) => respond(command) && '{"refused":"busy"}')
  const lines: readonly TraceLine[] = [
    ...election,
    { ...removal, note: { forbidden: true } },
    { server: 's1', action: 'Restart' },
  ]
  const run = await runOn(appends, replayOf(['SingleServerChanges'], lines))
  t.is(run.failure && failureName(run.failure), 'Restart.log-longer')
  const replay = await runOn(appends, replayOf(['SingleServerChanges'], run.lines))
  t.deepEqual([replay.failure, replay.lines], [run.failure, run.lines])
})

const HIDDEN = ['lastApplied', 'readRound', 'readIndex', 'readAcks', 'leaseWindow']

test('a leader that reports little of its state gets a lease read only after a read round', async (t) => {
  const respond = core()
  const sparse = (line: string): string =>
    JSON.stringify(JSON.parse(respond(line)), (key, value: unknown) =>
      key === 'state'
        ? { ...(value as object), ...Object.fromEntries(HIDDEN.map((field) => [field, undefined])) }
        : value,
    )
  const exchange = (readRound: number): readonly TraceLine[] => [
    { server: 's2', message: { type: 'AppendEntriesRequest', source: 's1', readRound } },
    { server: 's1', message: { type: 'AppendEntriesResponse', source: 's2', readRound } },
  ]
  const leaseRead: TraceLine = { server: 's1', action: 'ServeLeaseRead' }
  const lines: readonly TraceLine[] = [
    ...['s1', 's2'].map((server) => ({ server, action: 'LeaderContactLapsed' }) as const),
    ...election,
    ...exchange(0),
    leaseRead,
    { server: 's1', action: 'BeginReadRound' },
    ...exchange(1),
    leaseRead,
  ]
  const options = ['LeaderNoOp', 'CheckQuorum', 'ReadIndex', 'LeaseRead'] as const
  const run = await runOn(sparse, replayOf(options, lines))
  t.is(run.failure, undefined)
  const reads = run.lines.flatMap(namesOf).filter((name) => name.includes('Read'))
  t.deepEqual(reads, ['BeginReadRound', 'ServeLeaseRead'])
})

/** Returns a run in which s2 receives only the first entry of a request with two. */
const withShortRequest = (fields: Partial<TraceLine>, leaderCommit = 0) =>
  replayOf(
    [],
    [
      ...election,
      { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
      { server: 's1', action: 'ClientRequest', args: { v: 'y' } },
      {
        server: 's2',
        message: {
          type: 'AppendEntriesRequest',
          source: 's1',
          leaderCommit,
          entries: [{ term: 1, value: 'x' }],
        },
        ...fields,
      },
    ],
  )

test('a shortened request is replayed exactly', async (t) => {
  const run = await runOn(core(), withShortRequest({ shortened: true }))
  t.like(run, { failure: undefined, skipped: 0 })
  t.like(run.lines.at(-1), { shortened: true, state: { log: [{ value: 'x' }] } })
  t.is(run.lines.at(-1)?.state?.log?.length, 1)
  t.deepEqual((await runOn(core(), replayOf([], run.lines))).lines, run.lines)
})

test('a shortened request may be interrupted by a crash', async (t) => {
  const run = await runOn(core(), withShortRequest({ shortened: true, note: { crash: 1 } }))
  t.like(run, { failure: undefined, skipped: 0 })
  t.like(run.lines.at(-1), { shortened: true, interrupted: true, sent: [] })
})

test('a replay that delivers a message that is only similar is not exact', async (t) => {
  t.like(await runOn(core(), withShortRequest({})), { scheduled: 6, skipped: 0 })
  t.like(await runOn(core(), withShortRequest({}, 1)), { scheduled: 6, skipped: 1 })
})

/** Returns the plan that replays lines on a cluster whose only voter is s1. */
const alone = (options: readonly OptionName[], ...lines: readonly TraceLine[]): RunPlan => ({
  ...replayOf(options, [{ server: 's1', action: 'Timeout' }, ...lines]),
  cluster: { servers: ['s1', 's2'], initialVoters: ['s1'], options },
})

test('a heartbeat is replayed even if its only recipient needs a snapshot', async (t) => {
  const plan = alone(
    ['SingleServerChanges', 'Compaction'],
    { server: 's1', ...command },
    { server: 's1', action: 'AddLearner', args: { j: 's2' } },
    { server: 's1', action: 'TakeSnapshot' },
    { server: 's1', action: 'AppendEntries' },
  )
  t.like(await runOn(core(), plan), { failure: undefined, skipped: 0, scheduled: 5 })
})

test('the heartbeat of a leader without peers is replayed, although its line has no action', async (t) => {
  const appendsOnTimer = replacing('AppendEntries', (respond) =>
    JSON.stringify({ ...(JSON.parse(respond(command)) as object), sent: [] }),
  )
  const run = await runOn(appendsOnTimer, alone([], { server: 's1', sent: [] }))
  t.like(run, { failure: undefined, skipped: 0, scheduled: 2 })
  t.is(run.lines.at(-1)?.action, undefined)
})

test('a leader that pipelines may reject AppendEntries for compacted entries, but is still asked', async (t) => {
  const core = coreAdapter({ grain: 'rule', options: ['Compaction', 'ConflictHint', 'Pipelining'] })
  const rejected: string[] = []
  const recording = (line: string) => {
    const response = core(line)
    if (response.includes('no rule is enabled')) rejected.push(line)
    return response
  }
  const run = await runOn(recording, readGolden('compaction/stale-snapshot').plan)
  t.like(run, { failure: undefined, hasRecovered: true })
  t.true(rejected.some((line) => line.includes('"action":"AppendEntries"')))
})

test('a leader may reject InstallSnapshot once it has moved nextIndex past the snapshot', async (t) => {
  const core = coreAdapter({ grain: 'rule', options: ['Compaction', 'ConflictHint', 'Pipelining'] })
  // Without the option, moving nextIndex is a benign deviation.
  const undeclared = (line: string) => core(line).replace(',"Pipelining"', '')
  const { failure } = await runOn(undeclared, readGolden('compaction/stale-snapshot').plan)
  t.is(failure, undefined)
})
