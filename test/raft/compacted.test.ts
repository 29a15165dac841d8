/**
 * Checks that compaction is transparent (§7). A server with a snapshot must behave as it would with
 * its full log, except that it cannot send compacted entries. The runs omit ConflictHint, because
 * hints depend on how much of the log is compacted.
 */
import test from 'ava'
import deepEqual from 'deep-eql'
import { isNone } from 'fp-ts/lib/Option.js'
import type { HostStep } from '../../src/host/HostStep.ts'
import { diskAfter, diskOf } from '../../src/raft/Disk.ts'
import { type Label, runRule } from '../../src/raft/Actions.ts'
import { contentOf, type Log, discardThrough, slice, termAt } from '../../src/raft/Log.ts'
import type { Step } from '../../src/raft/Rule.ts'
import type { Index } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { ofPeer, type Server } from '../../src/raft/Server.ts'
import { configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { applied, initialMachine } from '../../src/raft/StateMachine.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { stressRuns } from '../sim/stressRun.ts'
import { sweepSize } from '../Sweep.ts'

/** Returns server `s` as if it had taken a snapshot just after applying the entry at `index`. */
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

/**
 * Replays the actions of one step. Returns each action with its prior state and result.
 */
const replayActions = (constants: Constants, { before, labels }: HostStep) => {
  const path: { readonly at: Server; readonly label: Label; readonly result: Step }[] = []
  let at = before
  for (const label of labels) {
    const result = runRule(constants, at, label)
    if (isNone(result))
      throw new Error(`step took ${label.action}, but the action is not enabled on replay`)
    path.push({ at, label, result: result.value })
    at = result.value.server
  }
  return path
}

/** Returns true if the action is an AppendEntries whose nextIndex is at or before `index`. */
const sendsDiscarded = ({ role }: Server, label: Label, index: Index): boolean =>
  label.action === 'AppendEntries' &&
  role._tag === 'Leader' &&
  ofPeer(role.nextIndex, label.j) <= index

const comparable = <A extends { readonly log: Log }>(value: A) => ({
  ...value,
  log: contentOf(value.log),
})

/**
 * Returns the comparable result of an action: the server, its disk, and all effects but Persist.
 */
const outcome = (constants: Constants, before: Server, { server, effects }: Step) => ({
  server: comparable(server),
  effects: effects.filter(({ _tag }) => _tag !== 'Persist'),
  disk: comparable(diskAfter(diskOf(constants, before), effects)),
})

const runs = [
  ...stressRuns(sweepSize(6, 1), []),
  ...stressRuns(sweepSize(6, 1), ['LeaderNoOp']),
  ...stressRuns(
    sweepSize(6, 1),
    ['JointConsensus', 'CatchUp', 'CheckQuorum', 'LeadershipTransfer'],
    4,
  ),
  ...stressRuns(sweepSize(6, 1), ['SingleServerChanges', 'LeaderNoOp', 'PreVote'], 4),
  ...stressRuns(sweepSize(8, 1), ['ClientSessions']),
  ...stressRuns(sweepSize(8, 1), ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp']),
]

test('a server with a snapshot behaves as it would with its full log', (t) => {
  const rng = newRng(1)
  let discarded = 0
  for (const { constants, steps } of runs)
    for (const { at, label, result } of steps.flatMap((step) => replayActions(constants, step))) {
      const index = rng.below(at.lastApplied + 1)
      const twin = compactedAt(constants, at, index)
      const found = runRule(constants, twin, label)
      if (sendsDiscarded(at, label, index)) {
        t.true(isNone(found), label.action)
        discarded += 1
        continue
      }
      if (isNone(found)) return t.fail(`${label.action} is not enabled after compaction`)
      const after = compactedAt(constants, result.server, index)
      const actual = outcome(constants, twin, found.value)
      const expected = {
        ...outcome(constants, at, result),
        server: comparable(after),
        disk: comparable(diskOf(constants, after)),
      }
      // t.deepEqual is slow, so call it only to report a mismatch.
      if (!deepEqual(actual, expected)) t.deepEqual(actual, expected, label.action)
    }
  return t.true(discarded > 0, 'a leader needed a compacted entry')
})
