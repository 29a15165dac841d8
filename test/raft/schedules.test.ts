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
import { toPlain } from './examples.ts'
import {
  compactingSchedule,
  eventfulSchedule,
  type Move,
  type Moved,
  play,
  readingSchedule,
  schedule,
  sessionSchedule,
  writingSchedule,
} from './schedules.ts'

interface Run {
  readonly cluster: Constants
  readonly moves: readonly Move[]
}

const plainCluster: fc.Arbitrary<Constants> = fc
  .record({
    servers: fc.constantFrom(['s1', 's2'], ['s1', 's2', 's3'], ['s1', 's2', 's3', 's4', 's5']),
    options: fc.subarray(['ConflictHint', 'LeaderNoOp']),
  })
  .map(({ servers, options }) => deepFreeze(constantsOf(servers, { options })))

/** Servers that may join, and what an option allows. */
const eventfulCluster: fc.Arbitrary<Constants> = fc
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

/** Servers that go on while their logs are written. */
const writingCluster: fc.Arbitrary<Constants> = fc
  .subarray(['ConflictHint', 'LeaderNoOp'])
  .map((options) =>
    deepFreeze(constantsOf(['s1', 's2', 's3'], { options: [...options, 'AsynchronousStorage'] })),
  )

const anyRun: fc.Arbitrary<Run> = fc.oneof(
  fc.record({ cluster: writingCluster, moves: writingSchedule }),
  fc.record({ cluster: sessionCluster, moves: sessionSchedule }),
  fc.record({ cluster: plainCluster, moves: schedule }),
  fc.record({ cluster: eventfulCluster, moves: eventfulSchedule }),
)

const sameLeadership = ({ before, after }: Moved): boolean =>
  before.role._tag === 'Leader' &&
  after.role._tag === 'Leader' &&
  before.currentTerm === after.currentTerm

const matchIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.matchIndex : {})
const nextIndexOf = (s: Server) => (s.role._tag === 'Leader' ? s.role.nextIndex : {})

testProp(
  'bugs 16 and 19: commitIndex never goes back but at a restart, matchIndex never in a leadership',
  [anyRun],
  (t, { cluster, moves }) => {
    play(cluster, moves).forEach((moved) => {
      const { before, after, event } = moved
      if (event !== null) t.true(after.commitIndex >= before.commitIndex)
      t.true(after.commitIndex <= after.log.length)
      if (sameLeadership(moved))
        Object.entries(matchIndexOf(before)).forEach(([j, match]) => {
          t.true((matchIndexOf(after)[j] ?? -1) >= match)
        })
    })
    t.pass()
  },
)

testProp('bug 20: nextIndex is always above matchIndex', [anyRun], (t, { cluster, moves }) => {
  play(cluster, moves).forEach(({ after }) => {
    Object.entries(nextIndexOf(after)).forEach(([j, next]) => {
      t.true(next > (matchIndexOf(after)[j] ?? next))
    })
  })
  t.pass()
})

testProp(
  'bug 8: after every step the disk holds exactly what is durable of the server',
  [anyRun],
  (t, { cluster, moves }) => {
    play(cluster, moves).forEach(({ after, world }) => {
      const disk = world.disks[after.id]
      const durable = diskOf(cluster, after)
      t.true(disk !== undefined && sameLog(disk.log, durable.log))
      t.deepEqual({ ...disk, log: null }, { ...durable, log: null })
    })
    t.pass()
  },
)

testProp(
  'bugs 25 and 33 to 36: through loss, repetition, delay, restarts and changes of membership, one leader a term and one entry an index',
  [anyRun],
  (t, { cluster, moves }) => {
    const leaders = new Map<number, string>()
    const applied: string[] = []
    play(cluster, moves).forEach(({ after }) => {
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

/** The message of a step, unless another copy takes a second effect: one more back, or one more term. */
const repeatable = ({ labels }: Moved): Label | undefined =>
  labels.find(
    (label) =>
      'm' in label &&
      label.action.startsWith('Handle') &&
      label.m.type !== 'TimeoutNowRequest' &&
      !(label.m.type === 'AppendEntriesResponse' && !label.m.success),
  )

testProp(
  'bug 25: a message that comes twice in a row takes no second effect, but for a refusal and a TimeoutNow',
  [anyRun],
  (t, { cluster, moves }) => {
    play(cluster, moves).forEach((moved) => {
      const handled = repeatable(moved)
      if (handled === undefined) return
      const again = runRule(cluster, moved.after, handled)
      if (isSome(again)) t.deepEqual(toPlain(again.value.server), toPlain(moved.after))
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

testProp('a step ends where no internal rule is enabled', [anyRun], (t, { cluster, moves }) => {
  play(cluster, moves)
    .filter(({ event }) => event !== null)
    .forEach(({ after }) => {
      internalLabels(after).forEach((label) => {
        t.true(isNone(runRule(cluster, after, label)), label.action)
      })
    })
  t.pass()
})

testProp(
  'to restart is to recover from the disk, wherever the server is',
  [anyRun],
  (t, { cluster, moves }) => {
    play(cluster, moves).forEach(({ after }) => {
      const once = Restart(cluster, after, {})
      if (isNone(once)) return t.fail('a server can always restart')
      t.deepEqual(toEntries(once.value.server.log), toEntries(diskOf(cluster, after).log))
      t.is(once.value.server.votedFor, after.votedFor)
    })
    t.pass()
  },
)

const histories = (cluster: Constants, moves: typeof schedule): readonly (readonly Moved[])[] =>
  fc.sample(moves, { seed: 5, numRuns: 60 }).map((chosen) => play(cluster, chosen))

const actionsOf = (moved: readonly Moved[]): ReadonlySet<string> =>
  new Set(moved.flatMap(({ labels }) => labels.map(({ action }) => action)))

test('random schedules reach what they are there for', (t) => {
  const played = histories(constantsOf(['s1', 's2', 's3']), schedule)
  const reaching = (reached: (moved: Moved) => boolean): number =>
    played.filter((history) => history.some(reached)).length
  t.true(reaching(({ after }) => after.commitIndex > 2) > 10, 'commitment')
  t.true(reaching(({ before, after }) => after.log.length < before.log.length) > 0, 'truncation')
  t.true(
    reaching(({ after }) => after.role._tag === 'Leader' && after.currentTerm > 2) > 5,
    'terms',
  )
  t.true(reaching(({ event, before }) => event === null && before.log.length > 0) > 5, 'restarts')
})

test('random schedules take every action, each under the options that allow it', (t) => {
  const cluster = (...options: readonly string[]): Constants =>
    constantsOf(['s1', 's2', 's3', 's4'], { initialVoters: ['s1', 's2'], options })
  const played = [
    histories(
      cluster('PreVote', 'CheckQuorum', 'LeadershipTransfer', 'JointConsensus', 'CatchUp'),
      eventfulSchedule,
    ),
    histories(cluster('SingleServerChanges', 'LeaderNoOp'), eventfulSchedule),
    histories(cluster('Compaction'), compactingSchedule),
    histories(cluster('ClientSessions'), sessionSchedule),
    histories(cluster('CheckQuorum', 'LeaderNoOp', 'ReadIndex', 'LeaseRead'), readingSchedule),
    histories(cluster('AsynchronousStorage'), writingSchedule),
  ]
  t.deepEqual(
    [...actionsOf(played.flat(2))].toSorted(),
    Object.keys(actions)
      // A restart is no step.
      .filter((name) => name !== 'Restart')
      .toSorted(),
  )
})
