/** Names the lines of the steps that a server takes while time passes. It may take any that the specification allows. */
import type { ActionName } from '../../raft/Actions.ts'
import type { StepResponse } from '../../trace/Adapter.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { LAPSES } from './Waits.ts'

const SENDS = ['PreVote', 'RequestVote', 'AppendEntries', 'InstallSnapshot'] as const

/**
 * Returns the action that a step shows, or undefined if it has at most internal actions, which the checker infers.
 *
 * @param requested the action of the input that let time pass
 */
export const actionShownBy = (
  before: ObservedState,
  { state, sent }: StepResponse,
  election: ActionName,
  requested: ActionName,
): ActionName | undefined => {
  const { role = 'Follower', currentTerm = 0 } = before
  const send = SENDS.find((name) => sent.some(({ message }) => message.type === `${name}Request`))
  if ((state.currentTerm ?? 0) > currentTerm || send === 'PreVote') return election
  if (send === undefined && role === 'Leader' && state.role === 'Follower')
    return 'QuorumContactLapsed'
  return LAPSES[requested]?.(state) === true ? requested : send
}
