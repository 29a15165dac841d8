/**
 * Tracks the entries that a follower may still be writing. It may acknowledge them in the term in which it had them,
 * even after it has left that term (AcknowledgeLate in Principles.tla).
 */
import { commonPrefix } from './LeaderLogs.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import type { MonitorState, PendingWrite, ServerFacts } from './MonitorState.ts'
import { boundOf, raise } from './UpperBounds.ts'

/** Returns the last index that `server` may still write, and then acknowledge in `term`, or else 0. */
export const pendingThrough = ({ pendingWrites }: ServerFacts, term: number): number =>
  pendingWrites.get(term)?.index ?? 0

/** Returns the highest index that a follower knows to be committed after the step, or 0 for a leader. */
export const learnedCommit = ({ server, state, message, ledTerm }: MonitoredStep): number =>
  ledTerm === undefined
    ? (state.commitIndex ?? Math.max(server.justifiedCommit, message?.leaderCommit ?? 0))
    : 0

/**
 * Counts the part of an earlier term's write that may have completed. Once a later leader has replaced some of its
 * entries, durableIndex no longer describes those. They count as written after a step that may be CompleteWrite, or
 * once an entry that replaced them is durable. Otherwise, replacing an entry would excuse acknowledging it unwritten.
 */
const advanceWrite = (
  { logs }: MonitorState,
  { server, actions, inputUnknown, state: { durableIndex = Infinity } }: MonitoredStep,
  term: number,
  write: PendingWrite,
): void => {
  if (server.maxLeaderTerm > term) {
    const shared = commonPrefix(logs, server.logOwner, term).least
    write.kept = Math.min(write.kept, shared, server.logLength ?? 0)
  }
  const mayComplete = inputUnknown || actions.includes('CompleteWrite')
  const isComplete = durableIndex >= Math.min(write.index, write.kept + (mayComplete ? 0 : 1))
  raise(server.may.stored, { term, minTerm: term }, isComplete ? write.index : durableIndex)
  if (isComplete) server.pendingWrites.delete(term)
}

/** Updates the server's pending writes. Call this after the step has raised the server's other bounds. */
export const trackPendingWrites = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, term, restarts } = step
  const { pendingWrites, may } = server
  // A crash loses the writes. Only a step that it interrupted or hid can have completed one before.
  if (!restarts || step.inputUnknown || step.line.interrupted === true)
    for (const [earlier, write] of pendingWrites)
      if (earlier !== term) advanceWrite(monitor, step, earlier, write)
  if (restarts) return pendingWrites.clear()
  if (term === undefined || step.state.durableIndex === undefined || server.maxLeaderTerm < term)
    return
  const index = Math.min(
    server.maxLogLength,
    commonPrefix(monitor.logs, server.logOwner, term).most,
  )
  if (index > boundOf(may.stored, term)) pendingWrites.set(term, { index, kept: index })
  else pendingWrites.delete(term)
}
