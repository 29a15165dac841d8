/** Tests a leader that sends on request, and that keeps the entries under its snapshot. */
import test from 'ava'
import { none } from 'fp-ts/lib/Option.js'
import { commitOn, dropMessages, elect, propose } from '../../src/fuzz/crashes/Steering.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { InstallSnapshot, TakeSnapshot } from '../../src/raft/Compaction.ts'
import { AppendEntries } from '../../src/raft/LogReplication.ts'
import type { Server } from '../../src/raft/Server.ts'
import { faultyCores } from '../../scripts/mutants/faultyCores.ts'
import { onlyIf, withAlteredState } from '../../scripts/mutants/Patch.ts'
import { fuzzOn, type Responder, traceOf } from '../cli/fuzz/fuzzOn.ts'
import { coreAdapter } from './coreAdapter.ts'
import { coreSubject, outcomesFor } from './gallery/coreSubject.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

const OPTIONS = ['Compaction'] as const

const sendingOnRequest = (rules: Rules) =>
  coreAdapter({ grain: 'step', waitsFor: ['AppendEntries', 'InstallSnapshot'], rules })

const storageOf = ({ log, snapshot }: Server) => ({ log, snapshot })

const keepingEntries = (onInstallSnapshot: 'refuses' | 'sends them') => {
  let kept: Partial<Server> = {}
  const sendEntries = withAlteredState(AppendEntries, (s) => ({ ...s, ...kept }), storageOf)
  return sendingOnRequest({
    TakeSnapshot: (constants, s, parameters) => {
      kept = storageOf(s)
      return TakeSnapshot(constants, s, parameters)
    },
    AppendEntries: sendEntries,
    InstallSnapshot: onInstallSnapshot === 'refuses' ? () => none : sendEntries,
  })
}

/** Returns the rules of a leader that sends entries instead of its snapshot if a follower lacks only the last of them. */
const keepingOneEntry = (): Rules => {
  let kept: Partial<Server> = {}
  const sendEntries = withAlteredState(AppendEntries, (s) => ({ ...s, ...kept }), storageOf)
  return {
    TakeSnapshot: (constants, s, parameters) => {
      kept = storageOf(s)
      return TakeSnapshot(constants, s, parameters)
    },
    InstallSnapshot: (constants, s, { j, n }) =>
      s.role._tag === 'Leader' && s.role.nextIndex[j] === s.snapshot.lastIncludedIndex
        ? sendEntries(constants, s, { j, n: 2 })
        : InstallSnapshot(constants, s, { j, n }),
  }
}

/** Has s1 take a snapshot of an entry that s3 lacks, and then bring s3 up to date. */
const catchUp = scriptOf(OPTIONS, function* (view) {
  yield* elect(view, 's1', ['s1', 's2'])
  yield* propose(view, 's1')
  yield* commitOn(view, 's1', ['s1', 's2'])
  yield { server: 's1', action: 'TakeSnapshot' }
  dropMessages(view)
  yield* commitOn(view, 's1', ['s1', 's3'], 's3')
})

for (const choice of ['refuses', 'sends them'] as const)
  test(`a leader with trailing entries that ${choice} on InstallSnapshot passes, and the run replays exactly`, async (t) => {
    const { failure, lines } = await runOn(keepingEntries(choice), catchUp)
    t.is(failure, undefined)
    t.like(lines.at(-1), { server: 's3', state: { commitIndex: 1 } })
    const replay = await runOn(keepingEntries(choice), replayOf(OPTIONS, lines))
    t.deepEqual([replay.skipped, replay.lines], [0, lines])
  })

test('a leader that sends neither its snapshot nor the entries is stuck', async (t) => {
  const respond = sendingOnRequest({ InstallSnapshot: () => none })
  const plan = scriptOf(OPTIONS, function* (view) {
    yield* catchUp.schedule(view)
    // Otherwise, s2 would send the entry once it leads.
    yield* commitOn(view, 's1', ['s1', 's2'], 's2')
    yield { server: 's2', action: 'TakeSnapshot' }
  })
  t.is((await runOn(respond, { ...plan, mode: 'recovery' })).failure?.kind, 'stuck')
})

/** Returns the reason that trailing entries have kept a snapshot test from running, if the report has one. */
const reasonFor = async (respond: Responder, gallery = 'ChunksOutOfOrder') => {
  const trace = traceOf({ servers: ['s1'], note: { gallery } }, { server: 's1', action: 'Timeout' })
  const { stdout } = await fuzzOn(respond, ['run.ndjson'], trace)
  return /entries that the snapshot covers|but it ends earlier/.exec(stdout)?.[0]
}

test('the report says so if trailing entries keep a snapshot test from running', async (t) => {
  const reportingStartOfLog = coreAdapter({
    grain: 'step',
    rules: {
      TakeSnapshot: withAlteredState(
        TakeSnapshot,
        (s) => ({ ...s, lastApplied: s.lastApplied - 1 }),
        ({ lastApplied }) => ({ lastApplied }),
      ),
    },
  })
  t.truthy(await reasonFor(keepingEntries('sends them')))
  t.truthy(await reasonFor(reportingStartOfLog))
  const keepingOne = coreAdapter({ grain: 'step', rules: keepingOneEntry() })
  t.falsy(await reasonFor(keepingOne, 'StaleSnapshotInstalled'))
  t.falsy(await reasonFor(sendingOnRequest({})))
  t.falsy(await reasonFor(sendingOnRequest({ InstallSnapshot: () => none })))
})

test('the tests that overtake a snapshot also run with one trailing entry', async (t) => {
  for (const bug of ['InstallDropsMatchingSuffix', 'StaleSnapshotInstalled']) {
    const { rules = {} } = faultyCores.find((each) => each.bug === bug)?.core ?? {}
    t.deepEqual(
      await outcomesFor(coreSubject({ rules: { ...rules, ...keepingOneEntry() } }), bug),
      ['affected'],
    )
    t.deepEqual(await outcomesFor(coreSubject({ rules: keepingOneEntry() }), bug), ['not affected'])
  }
})

test('a leader that commits late is not taken for one that keeps a trailing entry', async (t) => {
  const rules = { AdvanceCommitIndex: onlyIf(AdvanceCommitIndex, (s) => s.log.length !== 3) }
  const outcomes = await outcomesFor(coreSubject({ rules }), 'InstallDropsMatchingSuffix')
  t.regex(String(outcomes), /^the test needs s1 to commit an entry as soon as/)
})
