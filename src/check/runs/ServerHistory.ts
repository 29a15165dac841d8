/** Summarizes what each server has logged so far, in a space that does not grow with the run. */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { receivedBy } from '../search/Received.ts'

export interface ServerHistory {
  readonly latest: TraceLine
  readonly previous: TraceLine | undefined
  readonly hasRestarted: boolean
  readonly hasNamedAction: boolean
  /** True if the server has received an AppendEntriesResponse. */
  readonly hasReceivedResponse: boolean
}

export const extendHistory = (past: ServerHistory | undefined, line: TraceLine): ServerHistory => ({
  latest: line,
  previous: past?.latest,
  hasRestarted: past?.hasRestarted === true || namesOf(line).includes('Restart'),
  hasNamedAction: past?.hasNamedAction === true || namesOf(line).length > 0,
  hasReceivedResponse:
    past?.hasReceivedResponse === true || receivedBy(line)?.type === 'AppendEntriesResponse',
})
