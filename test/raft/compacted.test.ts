/**
 * What a snapshot covers is committed and applied, so a server that has one does as it would have
 * done with its whole log (7): every rule but those that send what is discarded, or tell of it.
 */
import { isDeepStrictEqual } from 'node:util'
import { fc, testProp } from '@fast-check/ava'
import { isNone } from 'fp-ts/lib/Option.js'
import { applied } from '../../src/raft/ClientSessions.ts'
import { diskAfter, diskOf } from '../../src/raft/Disk.ts'
import { type Label, runRule } from '../../src/raft/Actions.ts'
import { contentOf, type Log, discardThrough, slice, termAt } from '../../src/raft/Log.ts'
import type { Step } from '../../src/raft/Rule.ts'
import {
  type Constants,
  constantsOf,
  type Index,
  ofPeer,
  type Server,
} from '../../src/raft/Server.ts'
import { configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { initialMachine } from '../../src/raft/StateMachine.ts'
import {
  eventfulSchedule,
  type Moved,
  play,
  readingSchedule,
  schedule,
  sessionSchedule,
} from './schedules.ts'

/** The server as it would be, had it taken a snapshot when it had applied the entry at `index`. */
const compactedAt = (constants: Constants, s: Server, index: Index): Server => {
  const machine = slice(s.log, 1, index).reduce(
    (before, entry, k) => applied(constants, before, entry, k + 1).machine,
    initialMachine(constants),
  )
  const lastIncludedTerm = termAt(s.log, index)
  const configuration = configurationUpTo(s, index)
  const snapshot = { lastIncludedIndex: index, lastIncludedTerm, configuration, machine }
  return { ...s, snapshot, log: discardThrough(s.log, index, lastIncludedTerm) }
}

/** What a move took, one label after the other, from where, and what came of it. */
const taken = (constants: Constants, { before, labels }: Moved) => {
  const path: { readonly at: Server; readonly label: Label; readonly result: Step }[] = []
  let at = before
  for (const label of labels) {
    const result = runRule(constants, at, label)
    if (isNone(result)) throw new Error(`${label.action} was taken and is not enabled`)
    path.push({ at, label, result: result.value })
    at = result.value.server
  }
  return path
}

/** Whether the label sends entries that the leader would have discarded. */
const sendsDiscarded = ({ role }: Server, label: Label, index: Index): boolean =>
  label.action === 'AppendEntries' &&
  role._tag === 'Leader' &&
  ofPeer(role.nextIndex, label.j) <= index

const plain = <A extends { readonly log: Log }>(value: A) => ({
  ...value,
  log: contentOf(value.log),
})

/** What a step comes to: its end, what it asks of the world, and what it leaves on disk. */
const outcome = (constants: Constants, before: Server, { server, effects }: Step) => ({
  server: plain(server),
  effects: effects.filter(({ _tag }) => _tag !== 'Persist'),
  disk: plain(diskAfter(diskOf(constants, before), effects)),
})

const withOptions = (...options: readonly string[]) =>
  constantsOf(['s1', 's2', 's3'], { options, maxSessions: 2 })
const changing = (...options: readonly string[]) =>
  constantsOf(['s1', 's2', 's3', 's4'], { initialVoters: ['s1', 's2'], options })

const aRun = fc.oneof(
  fc.record({
    constants: fc.constantFrom(withOptions(), withOptions('LeaderNoOp')),
    moves: schedule,
  }),
  fc.record({
    constants: fc.constantFrom(
      changing('JointConsensus', 'CatchUp', 'CheckQuorum', 'LeadershipTransfer'),
      changing('SingleServerChanges', 'LeaderNoOp', 'PreVote'),
    ),
    moves: eventfulSchedule,
  }),
  fc.record({
    constants: fc.constant(withOptions('ClientSessions')),
    moves: sessionSchedule,
  }),
  fc.record({
    constants: fc.constant(withOptions('ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp')),
    moves: readingSchedule,
  }),
)

testProp(
  'a server behind a snapshot does what it would do with its whole log',
  [aRun, fc.infiniteStream(fc.nat(100))],
  (t, { constants, moves }, indexes) => {
    for (const moved of play(constants, moves))
      for (const { at, label, result } of taken(constants, moved)) {
        const index = Number(indexes.next().value) % (at.lastApplied + 1)
        const twin = compactedAt(constants, at, index)
        const found = runRule(constants, twin, label)
        if (sendsDiscarded(at, label, index)) {
          t.true(isNone(found), label.action)
          continue
        }
        if (isNone(found)) return t.fail(`${label.action} is not enabled behind a snapshot`)
        const after = compactedAt(constants, result.server, index)
        const does = outcome(constants, twin, found.value)
        const wanted = {
          ...outcome(constants, at, result),
          server: plain(after),
          disk: plain(diskOf(constants, after)),
        }
        // The assertion is slow, and tells the difference where there is one.
        if (!isDeepStrictEqual(does, wanted)) t.deepEqual(does, wanted, label.action)
      }
    return t.pass()
  },
  { numRuns: 40 },
)
