/** Properties of every step of the core, in random runs with faults. */
import test, { type ExecutionContext } from 'ava'
import deepEqual from 'deep-eql'
import { isNone, isSome } from 'fp-ts/lib/Option.js'
import type { HostStep } from '../../src/host/HostStep.ts'
import { ioOf } from '../../src/host/Outbox.ts'
import { actions, type Label, runRule } from '../../src/raft/Actions.ts'
import { afterCrash, afterWrite, diskAfter, diskOf, recover } from '../../src/raft/Disk.ts'
import { type Effect, persist } from '../../src/raft/Effect.ts'
import { contentOf, entryAt } from '../../src/raft/Log.ts'
import { Restart } from '../../src/raft/Restart.ts'
import type { Constants, OptionName } from '../../src/raft/Constants.ts'
import type { Disk, Server } from '../../src/raft/Server.ts'
import { internalActions, step } from '../../src/raft/step.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { randomRun } from '../check/randomRun.ts'
import { stressRun } from '../sim/stressRun.ts'
import { slowTest, sweepSize } from '../Sweep.ts'

const OPTIONAL = ['PreVote', 'CheckQuorum', 'LeadershipTransfer', 'CatchUp'] as const

/** The options that a run always has, the options that it may have, and the cluster sizes. */
const families: readonly (readonly [OptionName[], readonly OptionName[], number[]])[] = [
  [[], [], [2, 3, 5]],
  [['JointConsensus'], OPTIONAL, [3, 4]],
  [['SingleServerChanges'], OPTIONAL, [3, 4]],
  [['ClientSessions'], ['Compaction'], [3]],
  [['AsynchronousStorage'], [], [3]],
  [['Compaction'], ['JointConsensus'], [3, 4]],
  [['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp'], ['LeadershipTransfer'], [3]],
  [['ConfigurationAppliedLate', 'SingleServerChanges'], ['Compaction'], [3, 4]],
  [['AsynchronousStorage', 'JointConsensus'], ['Compaction'], [3]],
  [['ConflictHint', 'Pipelining'], ['Compaction', 'AsynchronousStorage'], [3]],
]

/** Each seed gives a simulation, and a run in which timeouts and requests occur in any state. */
const runs = families.flatMap(([required, optional, sizes], family) =>
  Array.from({ length: sweepSize(16, 1) }, (_, k) => {
    const seed = 100 * family + k
    const rng = newRng(seed + 1000)
    const extra = [...optional, 'ConflictHint', 'LeaderNoOp'] as const
    const options = [...required, ...extra.filter(() => rng.happens(0.5))]
    const servers = serverIds(rng.oneOf(sizes) ?? 3)
    const simulated = stressRun(seed, options, servers.length)
    const { initialVoters } = simulated.constants
    const untimed = randomRun({ servers, initialVoters, options, steps: 150, seed })
    return [
      { ...simulated, name: `stressRun ${seed}` },
      { constants: untimed.constants, steps: untimed.coreSteps, name: `randomRun ${seed}` },
    ]
  }).flat(),
)

/** Asserts that a property holds in every step. A failure names the run and the step. */
const always = (t: ExecutionContext, holds: (step: HostStep, constants: Constants) => boolean) => {
  for (const { name, constants, steps } of runs) {
    const failed = steps.findIndex((step) => !holds(step, constants))
    t.is(failed, -1, `${name}, step ${failed}: ${JSON.stringify(steps[failed]?.labels)}`)
  }
}

const comparable = (disk: Disk) => ({
  ...disk,
  log: contentOf(disk.log),
  stored: disk.stored.map(contentOf),
})

const sameState = (a: Disk, b: Disk): boolean => deepEqual(comparable(a), comparable(b))

const sameLeadership = ({ before, after }: HostStep): boolean =>
  before.role._tag === 'Leader' &&
  after.role._tag === 'Leader' &&
  before.currentTerm === after.currentTerm

const matchIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.matchIndex : {})
const nextIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.nextIndex : {})

test('bugs 16 and 19: commitIndex is monotonic between restarts, and matchIndex within a term', (t) => {
  always(t, ({ before, after }) => after.commitIndex >= before.commitIndex)
  always(t, ({ after }) => after.commitIndex <= after.log.length)
  always(
    t,
    (step) =>
      !sameLeadership(step) ||
      Object.entries(matchIndexOf(step.before)).every(
        ([j, match]) => (matchIndexOf(step.after)[j] ?? -1) >= match,
      ),
  )
})

test('bug 20: nextIndex is always greater than matchIndex', (t) => {
  always(t, ({ after }) =>
    Object.entries(nextIndexOf(after)).every(
      ([j, next]) => next > (matchIndexOf(after)[j] ?? next),
    ),
  )
})

test('bug 8: after every step, the disk matches the persistent state of the server', (t) => {
  always(t, ({ before, after, labels, effects }, constants) => {
    const completed = labels.filter(({ action }) => action === 'CompleteWrite')
    const disk = completed.reduce(afterWrite, diskOf(constants, before))
    return sameState(diskAfter(disk, effects), diskOf(constants, after))
  })
})

test('bugs 25 and 33 to 36: Election Safety and State Machine Safety hold under random faults and membership changes', (t) => {
  for (const { name, steps } of runs) {
    const first = new Map<string, unknown>()
    const assertUnique = (key: string, value: unknown): void => {
      if (!first.has(key)) first.set(key, value)
      if (!deepEqual(value, first.get(key))) t.fail(`${name} has two ${key}`)
    }
    for (const { after } of steps) {
      if (after.role._tag === 'Leader')
        assertUnique(`leaders in term ${after.currentTerm}`, after.id)
      for (let k = after.snapshot.lastIncludedIndex + 1; k <= after.lastApplied; k++)
        assertUnique(`applied entries at index ${k}`, entryAt(after.log, k))
    }
  }
  t.pass()
})

/**
 * Returns the label of the idempotent message handler that ran in a step, or undefined if none ran.
 * Two cases are not idempotent: a duplicate AppendEntries rejection lowers nextIndex again, and a
 * TimeoutNow request changes the term.
 */
const idempotentHandler = ({ labels }: HostStep): Label | undefined =>
  labels.find(
    (label) =>
      'm' in label &&
      label.action.startsWith('Handle') &&
      label.m.type !== 'TimeoutNowRequest' &&
      !(label.m.type === 'AppendEntriesResponse' && !label.m.success),
  )

test('bug 25: message handlers are idempotent, except for AppendEntries rejections and TimeoutNow', (t) => {
  always(t, (step, constants) => {
    const handled = idempotentHandler(step)
    if (handled === undefined) return true
    const again = runRule(constants, step.after, handled)
    return isNone(again) || sameState(again.value.server, step.after)
  })
})

const internalLabels = ({ id: i, log }: Server): readonly Label[] =>
  internalActions.flatMap((action): readonly Label[] => {
    if (action === 'UpdateTerm') return []
    if (action !== 'AdvanceCommitIndex') return [{ action, i }]
    return Array.from({ length: log.length }, (_, k) => ({ action, i, N: k + 1 }))
  })

test('no internal action is enabled after a step', (t) => {
  always(t, ({ after }, constants) =>
    internalLabels(after).every((label) => isNone(runRule(constants, after, label))),
  )
})

test('Restart is always enabled, and recovers the state on disk', (t) => {
  always(t, ({ after }, constants) => {
    const restarted = Restart(constants, after, {})
    const recovered = recover(constants, after.id, afterCrash(diskOf(constants, after)))
    return isSome(restarted) && sameState(restarted.value.server, recovered)
  })
})

// The proof covers the translation of `step`, but not the host. The next tests check that both, as
// Node runs them, stay within the cluster that spec/proof/Core/Cluster.lean defines.

test('a step equals a replay of its labels', (t) => {
  always(t, ({ before, after, labels, effects }, constants) => {
    let server = before
    const replayed: Effect[] = []
    for (const label of labels) {
      const result = runRule(constants, server, label)
      if (isNone(result)) return false
      server = result.value.server
      replayed.push(...result.value.effects)
    }
    return sameState(server, after) && deepEqual(replayed, effects)
  })
})

const isNatural = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0

/**
 * Returns true if a step's labels satisfy `Label.Allowed`. The proof also needs each message and each
 * completed write to be real, so the step must take those from its event.
 */
const areAllowed = ({ before, event, labels }: Omit<HostStep, 'after'>): boolean => {
  const events = event._tag === 'Batch' ? event.events : [event]
  const completed = events.filter(({ _tag }) => _tag === 'WriteCompleted')
  const isAllowed = (label: Label): boolean => {
    if ('m' in label)
      return event._tag === 'Receive' && label.m === event.message && label.m.dest === before.id
    if ('newVoters' in label) return label.newVoters.length > 0
    const numbers = Object.values(label).filter((value) => typeof value === 'number')
    return label.action !== 'Restart' && numbers.every(isNatural)
  }
  return (
    labels.every(isAllowed) &&
    labels.filter(({ action }) => action === 'CompleteWrite').length <= completed.length
  )
}

test('the labels of a step meet the conditions of the proof', (t) => {
  always(t, areAllowed)
})

test('the labels also meet them for a misaddressed message and for a change to no voters', (t) => {
  always(t, ({ before, event: valid }, constants) => {
    const event =
      valid._tag === 'Receive'
        ? { ...valid, message: { ...valid.message, dest: valid.message.source } }
        : ({ _tag: 'ChangeConfiguration', newVoters: [] } as const)
    return areAllowed({ before, event, ...step(constants, before, event) })
  })
})

test('the host combines the writes of a step without changing the disk, and then sends', (t) => {
  always(t, (taken, constants) => {
    const { writes: inProgress, effects } = ioOf([], taken)
    const performed = effects.flatMap((operation): readonly Effect[] => {
      if (operation._tag === 'Record') return []
      return operation._tag === 'Persist' ? operation.changes.map(persist) : [operation]
    })
    const sends = performed.filter(({ _tag }) => _tag === 'Send')
    const started = taken.effects.filter(({ _tag }) => _tag === 'Write').length
    const writes = performed.slice(0, performed.length - sends.length)
    const actual = diskAfter(diskOf(constants, taken.before), writes)
    const expected = diskAfter(diskOf(constants, taken.before), taken.effects)
    const flushed = (disk: Disk): Disk => disk.stored.reduce(afterWrite, disk)
    return (
      deepEqual(performed.slice(writes.length), sends) &&
      sends.every((sent) => taken.effects.some((effect) => deepEqual(effect, sent))) &&
      (inProgress[0]?.count ?? 0) === started &&
      sameState(afterCrash(actual), afterCrash(expected)) &&
      sameState(flushed(actual), flushed(expected))
    )
  })
})

slowTest('the runs reach commits, log truncations, later terms and restarts', (t) => {
  const countRuns = (reached: (step: HostStep, k: number, steps: readonly HostStep[]) => boolean) =>
    runs.filter(({ steps }) => steps.some(reached)).length
  t.true(countRuns(({ after }) => after.commitIndex > 2) > 100, 'commitment')
  t.true(countRuns(({ before, after }) => after.log.length < before.log.length) > 3, 'truncation')
  t.true(
    countRuns(({ after }) => after.role._tag === 'Leader' && after.currentTerm > 2) > 50,
    'terms',
  )
  const followsRestart = ({ before }: HostStep, k: number, steps: readonly HostStep[]) =>
    before.log.length > 0 && !steps.slice(0, k).some(({ after }) => after === before)
  t.true(countRuns(followsRestart) > 50, 'restarts')
})

slowTest('the runs cover every action', (t) => {
  const taken = runs.flatMap(({ steps }) => steps.flatMap(({ labels }) => labels))
  // A restart goes through `recover` rather than `step`, so it has no label.
  const names = new Set([...taken.map(({ action }) => action), 'Restart'])
  t.deepEqual([...names].toSorted(), Object.keys(actions).toSorted())
})
