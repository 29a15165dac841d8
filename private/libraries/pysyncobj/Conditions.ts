/** Recognizes the cause of each PySyncObj bug in a failed run. */
import type { RunResult } from '../../../src/fuzz/AdapterRun.ts'
import { termAt } from '../../../src/fuzz/search/InputClasses.ts'
import { STALL_EXCHANGES } from '../../../src/progress/ProgressResult.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  atLastStep,
  changeIndexesOf,
  finalStatesOf,
  laggingFollowersOf,
  lastIndexOf,
  snapshotIndexOf,
  stepsOf,
} from '../runner/RunSteps.ts'

/** Returns true if a request deleted entries although none of them conflicts with it. */
export const truncatesWithoutConflict = atLastStep(({ action, message, before, after }) => {
  const { prevLogIndex = 0, entries = [] } = message
  const lost = lastIndexOf(after) + 1
  return (
    action === 'HandleAppendEntriesRequest' &&
    prevLogIndex < lost &&
    lost <= lastIndexOf(before) &&
    entries
      .slice(0, lost - prevLogIndex)
      .every(({ term }, k) => termAt(before, prevLogIndex + 1 + k) === term)
  )
})

export const countsEarlierResponse = atLastStep(
  ({ action, message, before }) =>
    action === 'HandleAppendEntriesResponse' && (message.term ?? 0) < (before.currentTerm ?? 0),
)

export const commitsOnChunk = atLastStep(
  ({ message, before, after }) =>
    message.done === false && (after.commitIndex ?? 0) > (before.commitIndex ?? 0),
)

/** Returns true if a snapshot replaced a log that already had its last entry, or a later snapshot. */
export const installsStaleSnapshot = atLastStep(({ message, before }) => {
  const { done, lastIncludedIndex = 0, lastIncludedTerm } = message
  return (
    done === true &&
    (lastIncludedIndex < snapshotIndexOf(before) ||
      termAt(before, lastIncludedIndex) === lastIncludedTerm)
  )
})

export const crashesInCompaction = atLastStep(
  ({ action, hasCrashed }) => action === 'TakeSnapshot' && hasCrashed,
)

/** Returns true if a leader appended a membership change while an earlier one was uncommitted. */
export const changesDuringChange = atLastStep(
  ({ action, before }) =>
    (action === 'AddServer' || action === 'RemoveServer') &&
    changeIndexesOf(before).some((index) => index > (before.commitIndex ?? 0)),
)

/** Returns the indexes of the membership changes that a line of the recorder adds to the log. */
const recordedChanges = ({ state: { logTail } = {} }: TraceLine): readonly number[] =>
  logTail?.entries.flatMap((entry, k) => (entry.configuration ? logTail.from + k : [])) ?? []

export const recordsChangeDuringChange = (lines: readonly TraceLine[]): boolean => {
  const [previous = 0, last] = lines.flatMap(recordedChanges).slice(-2)
  const { lastLogIndex, commitIndex = 0 } = lines.at(-1)?.state ?? {}
  return last === lastLogIndex && previous > commitIndex
}

/** The recorder shows a restart before the server applies its committed entries again. */
export const recordsRestartWithChange = (lines: readonly TraceLine[]): boolean =>
  lines.slice(-1).some((line) => line.action === 'Restart' && recordedChanges(line).length > 0)

/** Returns true if the step applied a membership change that is not the last one in the log. */
export const reappliesChange = atLastStep(({ before, after }) =>
  changeIndexesOf(after)
    .slice(0, -1)
    .some((index) => index > (before.lastApplied ?? 0) && index <= (after.lastApplied ?? 0)),
)

/** Returns true if a server restarted with a change that it had not applied. */
export const ignoresChangesAtRestart = atLastStep(
  ({ action, hasCrashed, after }) =>
    (action === 'Restart' || hasCrashed) &&
    changeIndexesOf(after).some((index) => index > (after.lastApplied ?? 0)),
)

export const snapshotsLaterChange = atLastStep(
  ({ action, before, after }) =>
    action === 'TakeSnapshot' &&
    changeIndexesOf(before).some((index) => index > snapshotIndexOf(after)),
)

/**
 * Returns true if the leader is in a loop with every follower that lags: the follower rejects the first
 * of several batches for a conflict, but the leader's next attempt starts no earlier.
 */
export const conflictIsOverwritten = (run: RunResult): boolean => {
  const states = finalStatesOf(run)
  const heartbeats = stepsOf(run)
    .filter(({ action }) => action === 'AppendEntries')
    .slice(-STALL_EXCHANGES)
  const isInLoop = (j: string): boolean =>
    heartbeats
      .map(({ sent }) => sent.filter(({ dest }) => dest === j))
      .some(([first = {}, ...later], k, attempts) => {
        const { prevLogIndex = 0, prevLogTerm } = first
        return (
          later.length > 0 &&
          (termAt(states.get(j) ?? {}, prevLogIndex) ?? prevLogTerm) !== prevLogTerm &&
          (attempts[k + 1]?.[0]?.prevLogIndex ?? 0) >= prevLogIndex
        )
      })
  const lagging = laggingFollowersOf(heartbeats.at(-1)?.after ?? {}, run)
  return lagging.length > 0 && lagging.every(isInLoop)
}
