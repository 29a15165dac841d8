import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { isNone, isSome } from 'fp-ts/lib/Option.js'
import { diskOf } from '../../src/raft/Disk.ts'
import { actions, type Label, runRule } from '../../src/raft/Actions.ts'
import { sameLog, slice, toEntries } from '../../src/raft/Log.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { type Constants, constantsOf, type Server } from '../../src/raft/Server.ts'
import { internalActions } from '../../src/raft/step.ts'
import { deepFreeze } from './deepFreeze.ts'
import { toPlain } from './fixtures.ts'
import {
  compactionSchedule,
  membershipSchedule,
  type ScheduleMove,
  type ScheduleStep,
  runSchedule,
  readSchedule,
  schedule,
  sessionSchedule,
  asyncStorageSchedule,
} from './schedules.ts'

interface Run {
  readonly cluster: Constants
  readonly moves: readonly ScheduleMove[]
}

const basicCluster: fc.Arbitrary<Constants> = fc
  .record({
    servers: fc.constantFrom(['s1', 's2'], ['s1', 's2', 's3'], ['s1', 's2', 's3', 's4', 's5']),
    options: fc.subarray(['ConflictHint', 'LeaderNoOp']),
  })
  .map(({ servers, options }) => deepFreeze(constantsOf(servers, { options })))

/**
 * A cluster with membership changes and a random subset of the election and replication options.
 */
const membershipCluster: fc.Arbitrary<Constants> = fc
  .record({
    servers: fc.constantFrom(['s1', 's2', 's3'], ['s1', 's2', 's3', 's4']),
    initialVoters: fc.constantFrom(['s1', 's2'], ['s1', 's2', 's3']),
    options: fc.subarray([
      'ConflictHint',
      'LeaderNoOp',
      'PreVote',
      'CheckQuorum',
      'LeadershipTransfer',
      'CatchUp',
    ]),
    changes: fc.constantFrom('JointConsensus', 'SingleServerChanges'),
  })
  .map(({ servers, initialVoters, options, changes }) =>
    deepFreeze(constantsOf(servers, { initialVoters, options: [...options, changes] })),
  )

const sessionCluster: fc.Arbitrary<Constants> = fc
  .record({
    options: fc.subarray(['LeaderNoOp']),
    maxSessions: fc.integer({ min: 1, max: 3 }),
  })
  .map(({ options, maxSessions }) =>
    deepFreeze(
      constantsOf(['s1', 's2', 's3'], { options: [...options, 'ClientSessions'], maxSessions }),
    ),
  )

/** A cluster with asynchronous log writes. */
const asyncStorageCluster: fc.Arbitrary<Constants> = fc
  .subarray(['ConflictHint', 'LeaderNoOp'])
  .map((options) =>
    deepFreeze(constantsOf(['s1', 's2', 's3'], { options: [...options, 'AsynchronousStorage'] })),
  )

const anyRun: fc.Arbitrary<Run> = fc.oneof(
  fc.record({ cluster: asyncStorageCluster, moves: asyncStorageSchedule }),
  fc.record({ cluster: sessionCluster, moves: sessionSchedule }),
  fc.record({ cluster: basicCluster, moves: schedule }),
  fc.record({ cluster: membershipCluster, moves: membershipSchedule }),
)

const sameLeadership = ({ before, after }: ScheduleStep): boolean =>
  before.role._tag === 'Leader' &&
  after.role._tag === 'Leader' &&
  before.currentTerm === after.currentTerm

const matchIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.matchIndex : {})
const nextIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.nextIndex : {})

testProp(
  'bugs 16 and 19: commitIndex is monotonic between restarts, and matchIndex within a term',
  [anyRun],
  (t, { cluster, moves }) => {
    runSchedule(cluster, moves).forEach((transition) => {
      const { before, after, event } = transition
      if (event !== null) t.true(after.commitIndex >= before.commitIndex)
      t.true(after.commitIndex <= after.log.length)
      if (sameLeadership(transition))
        Object.entries(matchIndexOf(before)).forEach(([j, match]) => {
          t.true((matchIndexOf(after)[j] ?? -1) >= match)
        })
    })
    t.pass()
  },
)

testProp(
  'bug 20: nextIndex is always greater than matchIndex',
  [anyRun],
  (t, { cluster, moves }) => {
    runSchedule(cluster, moves).forEach(({ after }) => {
      Object.entries(nextIndexOf(after)).forEach(([j, next]) => {
        t.true(next > (matchIndexOf(after)[j] ?? next))
      })
    })
    t.pass()
  },
)

testProp(
  'bug 8: after every step, the disk matches the persistent state of the server',
  [anyRun],
  (t, { cluster, moves }) => {
    runSchedule(cluster, moves).forEach(({ after, world }) => {
      const disk = world.disks[after.id]
      const durable = diskOf(cluster, after)
      t.true(disk !== undefined && sameLog(disk.log, durable.log))
      t.deepEqual({ ...disk, log: null }, { ...durable, log: null })
    })
    t.pass()
  },
)

testProp(
  'bugs 25 and 33 to 36: Election Safety and State Machine Safety hold under random faults and membership changes',
  [anyRun],
  (t, { cluster, moves }) => {
    const leaders = new Map<number, string>()
    const applied: string[] = []
    runSchedule(cluster, moves).forEach(({ after }) => {
      if (after.role._tag === 'Leader') {
        t.is(leaders.get(after.currentTerm) ?? after.id, after.id)
        leaders.set(after.currentTerm, after.id)
      }
      slice(after.log, 1, after.lastApplied).forEach((entry, k) => {
        t.is(applied[k] ?? JSON.stringify(entry), JSON.stringify(entry))
        applied[k] = JSON.stringify(entry)
      })
    })
    t.pass()
  },
)

/**
 * Returns the label of the idempotent message handler that ran in a move, or undefined if none ran.
 * Two cases are not idempotent: a duplicate AppendEntries rejection lowers nextIndex again, and a
 * TimeoutNow request changes the term.
 */
const idempotentHandler = ({ labels }: ScheduleStep): Label | undefined =>
  labels.find(
    (label) =>
      'm' in label &&
      label.action.startsWith('Handle') &&
      label.m.type !== 'TimeoutNowRequest' &&
      !(label.m.type === 'AppendEntriesResponse' && !label.m.success),
  )

testProp(
  'bug 25: message handlers are idempotent, except for AppendEntries rejections and TimeoutNow',
  [anyRun],
  (t, { cluster, moves }) => {
    runSchedule(cluster, moves).forEach((transition) => {
      const handled = idempotentHandler(transition)
      if (handled === undefined) return
      const again = runRule(cluster, transition.after, handled)
      if (isSome(again)) t.deepEqual(toPlain(again.value.server), toPlain(transition.after))
    })
    t.pass()
  },
)

const internalLabels = ({ id: i, log }: Server): readonly Label[] =>
  internalActions.flatMap((action): readonly Label[] => {
    if (action === 'UpdateTerm') return []
    if (action !== 'AdvanceCommitIndex') return [{ action, i }]
    return Array.from({ length: log.length }, (_, k) => ({ action, i, N: k + 1 }))
  })

testProp('no internal action is enabled after a step', [anyRun], (t, { cluster, moves }) => {
  runSchedule(cluster, moves)
    .filter(({ event }) => event !== null)
    .forEach(({ after }) => {
      internalLabels(after).forEach((label) => {
        t.true(isNone(runRule(cluster, after, label)), label.action)
      })
    })
  t.pass()
})

testProp(
  'Restart is always enabled, and recovers the log and vote from disk',
  [anyRun],
  (t, { cluster, moves }) => {
    runSchedule(cluster, moves).forEach(({ after }) => {
      const once = Restart(cluster, after, {})
      if (isNone(once)) return t.fail('Restart should be enabled in every state')
      t.deepEqual(toEntries(once.value.server.log), toEntries(diskOf(cluster, after).log))
      t.is(once.value.server.votedFor, after.votedFor)
    })
    t.pass()
  },
)

const histories = (
  cluster: Constants,
  moves: typeof schedule,
): readonly (readonly ScheduleStep[])[] =>
  fc.sample(moves, { seed: 5, numRuns: 60 }).map((chosen) => runSchedule(cluster, chosen))

const actionsOf = (transition: readonly ScheduleStep[]): ReadonlySet<string> =>
  new Set(transition.flatMap(({ labels }) => labels.map(({ action }) => action)))

test('random schedules reach commits, log truncations, later terms and restarts', (t) => {
  const runs = histories(constantsOf(['s1', 's2', 's3']), schedule)
  const countRuns = (reached: (transition: ScheduleStep) => boolean): number =>
    runs.filter((history) => history.some(reached)).length
  t.true(countRuns(({ after }) => after.commitIndex > 2) > 10, 'commitment')
  t.true(countRuns(({ before, after }) => after.log.length < before.log.length) > 0, 'truncation')
  t.true(
    countRuns(({ after }) => after.role._tag === 'Leader' && after.currentTerm > 2) > 5,
    'terms',
  )
  t.true(countRuns(({ event, before }) => event === null && before.log.length > 0) > 5, 'restarts')
})

test('random schedules cover every action, given the options that it requires', (t) => {
  const cluster = (...options: readonly string[]): Constants =>
    constantsOf(['s1', 's2', 's3', 's4'], { initialVoters: ['s1', 's2'], options })
  const runs = [
    histories(
      cluster('PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus', 'CatchUp'),
      membershipSchedule,
    ),
    histories(cluster('SingleServerChanges', 'LeaderNoOp'), membershipSchedule),
    histories(cluster('Compaction'), compactionSchedule),
    histories(cluster('ClientSessions'), sessionSchedule),
    histories(cluster('CheckQuorum', 'LeaderNoOp', 'ReadIndex', 'LeaseRead'), readSchedule),
    histories(cluster('AsynchronousStorage'), asyncStorageSchedule),
  ]
  t.deepEqual(
    [...actionsOf(runs.flat(2))].toSorted(),
    Object.keys(actions)
      // A restart goes through `recover` rather than `step`, so it has no label.
      .filter((name) => name !== 'Restart')
      .toSorted(),
  )
})
