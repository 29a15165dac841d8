/**
 * Names a leader's send action that Raft does not enable, on a line without `sent`. The step changes no state.
 * If the request arrives, the receiver's line shows whether it was true.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import { sendCount, sendsTo } from '../../trace/RaftTrace.ts'
import { fieldOf } from '../observed/Records.ts'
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

/** Returns true if the leader has a snapshot to send, or can make one, with as many chunks as the line says. */
const maySendSnapshot = ({ context, line, view }: PartialStep): boolean => {
  const logged = line.state?.lastApplied
  const logsApplied = logged !== undefined || context.logsApplied.has(line.server)
  const applied = logsApplied ? (logged ?? view.lastApplied) : view.commitIndex
  const machine = fieldOf(view.snapshot as FunctionValue, 'machine')
  const chunks = context.evaluate('DataOf', [machine]) as SequenceValue
  const count = sendCount(line) ?? 1
  return view.commitIndex > 0 && applied > 0 && count > 0 && count <= chunks.length
}

/** Returns the step after the unlogged request, or undefined if no true request fits the line. */
export const sendUnlogged = (step: PartialStep, action: ActionName): PartialStep | undefined => {
  const { context, line, server, view } = step
  const hasRecipient =
    sendsTo(line) !== line.server && context.vocabulary.peersOf(server).length > 0
  if (!hasRole(step, 'Leader') || !hasRecipient) return undefined
  if (action === 'InstallSnapshot')
    return context.options.Compaction && maySendSnapshot(step)
      ? named(step, 'snapshot-sent-freely')
      : undefined
  if (action !== 'AppendEntries' || (sendCount(line) ?? 0) > lastIndex(view)) return undefined
  // A leader can always send entries if it has kept the ones that its snapshot covers.
  return lastIncluded(view) > 0 || maySendToNonMember(step)
    ? named(step, 'entries-sent-freely')
    : undefined
}
