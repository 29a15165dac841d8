/** Identifies the message that a line receives. */
import type { Term } from '../raft/Scalars.ts'
import { handledTypes } from '../safety/MonitoredStep.ts'
import { namesOf, type TraceLine } from '../trace/RaftTrace.ts'
import type { MessageType } from '../trace/Variables.ts'

/** Returns the type of the received message, which the line may show only by its action. */
export const receivedType = (line: TraceLine): MessageType | undefined =>
  line.message?.type ?? handledTypes(namesOf(line))[0]

export const isLeaderRequest = (type: MessageType | undefined): boolean =>
  type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest'

export const isResponse = (type: MessageType | undefined): boolean =>
  type?.endsWith('Response') === true

/** Returns the term of a denied vote or pre-vote, if the line receives one and keeps a lower term. */
export const ignoredTermOn = ({ message = {}, state = {} }: TraceLine): Term | undefined => {
  const { voteGranted, term = 0 } = message
  return voteGranted === false && term > (state.currentTerm ?? term) ? term : undefined
}
