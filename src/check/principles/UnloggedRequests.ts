/**
 * Names a leader's send action that Raft does not enable, on a line without `sent`. The step changes no state.
 * If the request arrives, the receiver's line shows whether it was true.
 */
import type { ActionName } from '../../raft/Actions.ts'
import { sendCount, sendsTo } from '../../trace/RaftTrace.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import { hasRole, named, type PartialStep, serversIn } from './Step.ts'

/** Returns true if the line can send to a server outside the configuration, which may be catching up (§6). */
const maySendToNonMember = (step: PartialStep): boolean => {
  const { context, line, server, state } = step
  const members = serversIn(step, 'Members', state)
  const dest = sendsTo(line)
  return context.vocabulary
    .peersOf(server)
    .some(
      (j) => !members.includes(j) && (dest === undefined || j === context.vocabulary.server(dest)),
    )
}

/** Returns the step after the unlogged request, or undefined if no true request fits the line. */
export const sendUnlogged = (step: PartialStep, action: ActionName): PartialStep | undefined => {
  const { context, line, view } = step
  if (!hasRole(step, 'Leader') || sendsTo(line) === line.server) return undefined
  // A leader may make a snapshot on demand, but only of committed entries.
  if (action === 'InstallSnapshot')
    return context.options.Compaction && view.commitIndex > 0
      ? named(step, 'snapshot-sent-freely')
      : undefined
  if (action !== 'AppendEntries' || (sendCount(line) ?? 0) > lastIndex(view)) return undefined
  // A leader can always send entries if it has kept the ones that its snapshot covers.
  return lastIncluded(view) > 0 || maySendToNonMember(step)
    ? named(step, 'entries-sent-freely')
    : undefined
}
