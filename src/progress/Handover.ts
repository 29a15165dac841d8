/** Follows a leadership transfer that a leader has neither finished nor aborted (dissertation §3.10). */
import type { ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import { newWait, type Wait } from './Waits.ts'

export interface Handover extends Wait {
  readonly target: ServerId | undefined
  /** True if the leader has logged its `transferTarget` during the transfer. */
  isShown: boolean
}

/**
 * Returns the transfer that is in progress after a line of the leader, if there is one.
 *
 * @param hasAppended true if the line appends an entry
 */
export const handoverAfter = (
  before: Handover | undefined,
  line: TraceLine,
  hasAppended: boolean,
  at: TraceLocation,
): Handover | undefined => {
  const names = namesOf(line)
  const shown = line.state?.transferTarget
  if (shown === null || (shown === undefined && names.includes('AbortTransfer'))) return undefined
  const timeoutNow = line.sent?.find(({ type }) => type === 'TimeoutNowRequest')
  const starts = names.includes('TransferLeadership')
  // A leader accepts no entries during a transfer, so an entry shows that it has aborted the transfer.
  if (shown === undefined && !starts && timeoutNow === undefined)
    return hasAppended ? undefined : before
  const target = shown ?? timeoutNow?.dest ?? line.args?.j
  const isSame = before !== undefined && before.target === target
  const handover = isSame ? before : { ...newWait(at), target, isShown: false }
  handover.isShown ||= shown !== undefined
  return handover
}
