/** Replays single golden traces on Rafts that make other choices than the trace. */
import test from 'ava'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { replayPlan } from '../../src/fuzz/RecordedSchedule.ts'
import type { Message } from '../../src/raft/Message.ts'
import type { Situation } from '../../src/safety/situations/Situations.ts'
import type { Responder } from '../cli/fuzz/fuzzOn.ts'
import { readGolden, reportingCore } from './GoldenReplay.ts'
import { runOn } from './Runs.ts'

const sendsOnlyWithHeartbeats =
  (core: Responder): Responder =>
  (line) =>
    line.includes('"ClientRequest"')
      ? JSON.stringify({ ...JSON.parse(core(line)), sent: [] })
      : core(line)

const dropsFirstTermAtS4 =
  (core: Responder): Responder =>
  (line) =>
    line.includes('"dest":"s4","term":1') ? '{"lost":"stale"}' : core(line)

const CASES: Readonly<Record<string, readonly [Responder, trace: string, Situation]>> = {
  'sends only with heartbeats': [
    sendsOnlyWithHeartbeats(reportingCore({})),
    'replication/delayed-append',
    'delayed-append',
  ],
  'sends more entries': [
    reportingCore({}),
    'replication/commit-beyond-request',
    'commit-beyond-request',
  ],
  'sends one entry or chunk at a time': [
    reportingCore({ policy: { maxEntries: 1, maxChunks: 1 } }),
    'compaction/stale-snapshot',
    'stale-snapshot',
  ],
  'pipelines its requests': [
    reportingCore({ options: ['Compaction', 'ConflictHint', 'Pipelining'] }),
    'compaction/matching-snapshot',
    'matching-snapshot',
  ],
  'collects pre-votes': [
    reportingCore({ options: ['PreVote'] }),
    'elections/restarts',
    'shorter-log',
  ],
  'takes one action per input, with PreVote and CheckQuorum': [
    reportingCore({ grain: 'rule', options: ['PreVote', 'CheckQuorum'] }),
    'safety/longer-older-log',
    'longer-older-log',
  ],
  'writes in the background': [
    reportingCore({ options: ['AsynchronousStorage'] }),
    'replication/commit-beyond-request',
    'commit-beyond-request',
  ],
  'drops a stale request': [
    dropsFirstTermAtS4(reportingCore({})),
    'elections/even-cluster',
    'restart-after-campaign',
  ],
}

for (const [choice, [core, trace, situation]] of Object.entries(CASES))
  test(`a Raft that ${choice} follows ${trace}`, async (t) => {
    const run = await runOn(core, { ...readGolden(trace).plan, mode: 'schedule' })
    t.like(run, { failure: undefined, skipped: 0 })
    t.truthy(run.results?.safety.situations[situation].steps)
  })

test('a request is not shortened if the adapter relies on whole requests', async (t) => {
  const core = reportingCore({})
  const withNotes: Responder = (line) => core(line).replaceAll('"prevLogIndex"', '"note":1,$&')
  const run = await runOn(withNotes, readGolden('replication/commit-beyond-request').plan)
  t.is(run.failure, undefined)
  t.truthy(run.skipped)
  t.false(run.lines.some(({ shortened }) => shortened))
})

test('a trace is followed without adaptation if the adapter hides its messages in notes', async (t) => {
  const core = reportingCore({ grain: 'rule' })
  const opaque: Responder = (line) => {
    const { event } = JSON.parse(line) as { event?: { message?: { note: Message } } }
    if (event === undefined) return core(line)
    const response = JSON.parse(
      core(JSON.stringify({ event: { ...event, message: event.message?.note } })),
    ) as { sent: Message[] }
    const sent = response.sent.map((note) => ({ type: note.type, dest: note.dest, note }))
    return JSON.stringify({ ...response, sent })
  }
  const run = await runOn(opaque, { ...readGolden('replication/commit').plan, mode: 'schedule' })
  t.like(run, { failure: undefined, skipped: 0 })
})

test('a message that an edited trace does not fully address is skipped', async (t) => {
  const { header, lines } = readGolden('replication/commit')
  const action = 'HandleAppendEntriesRequest'
  const edited = [{}, { type: 'AppendEntriesRequest', term: 9 }] as const
  const plan = replayPlan(header, [
    ...lines,
    ...edited.map((message) => ({ server: 's2', action, message }) as const),
  ])
  t.like(await runOn(reportingCore({}), plan), { failure: undefined, skipped: 2 })
})

test('a trace is left if a follower never takes its entries', async (t) => {
  const core = reportingCore({})
  const deaf: Responder = (line) =>
    line.includes('HandleAppendEntriesRequest') ? '{"lost":"busy"}' : core(line)
  const run = await runOn(deaf, { ...readGolden('elections/restarts').plan, mode: 'schedule' })
  t.is(run.failure, undefined)
  t.truthy(run.skipped)
})

for (const [mutant, trace] of [
  ['FollowerCommitsPastLastNewEntry', 'replication/commit-beyond-request'],
  ['ServerRemovedBeforeCommitInTerm', 'membership/changes-must-wait'],
] as const)
  test(`the run in which an adapted trace catches ${mutant} replays exactly`, async (t) => {
    const rules = mutants.find(({ name }) => name === mutant)?.replaces ?? {}
    const core = reportingCore({
      rules,
      options: ['SingleServerChanges', 'PreVote', 'ConflictHint', 'Pipelining'],
    })
    const { header, lines, failure } = await runOn(core, readGolden(trace).plan)
    const again = await runOn(core, replayPlan(header, lines))
    t.truthy(failure)
    t.deepEqual([again.lines, again.failure], [lines, failure])
  })
