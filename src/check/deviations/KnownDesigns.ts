/**
 * Recognizes two common designs that are outside the proof, and that differ from Raft in the same field and
 * direction as a bug that loses data. They stay unexplained, but accepting them must not accept the bug.
 */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { lastIncluded, termOfEntry } from '../observed/ServerView.ts'
import { pastLeader } from '../principles/History.ts'
import type { CheckContext } from '../search/CheckContext.ts'
import type { SearchNode } from '../search/Path.ts'

/**
 * Returns true if a restart loses only uncommitted entries that the server appended as the leader of its
 * term, as when it sends entries before it writes them (dissertation §10.2.1). With AsynchronousStorage,
 * Raft allows that, so a shorter log has lost durable entries.
 */
export const losesOwnEntries = (
  context: CheckContext,
  { state, diskLost }: TraceLine,
  { server, view }: SearchNode,
): boolean => {
  if (context.options.AsynchronousStorage || diskLost === true) return false
  const last = observedLastIndex(state, lastIncluded(view)) ?? 0
  const leader = pastLeader(context, server, view.currentTerm)
  return (
    leader !== undefined &&
    leader.commitIndex <= last &&
    termOfEntry(view, last + 1) === view.currentTerm
  )
}

/**
 * Returns true if a new leader starts matchIndex at the end of its snapshot, whose entries are committed.
 * A matchIndex that is kept from an earlier term can commit an entry without a quorum.
 */
export const startsMatchAtSnapshot = (line: TraceLine, { actions, view }: SearchNode): boolean =>
  actions.includes('BecomeLeader') &&
  Object.values(line.state?.matchIndex ?? {}).every((index) => index === lastIncluded(view))
