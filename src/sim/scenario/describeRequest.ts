import type { ServerId } from '../../raft/Scalars.ts'
import type { LeaderRequest } from './Command.ts'
import { showServers } from '../../trace/RaftValues.ts'

/** Returns the first line of the narration of a request to server `id`. */
export const describeRequest = (id: ServerId, request: LeaderRequest): string => {
  switch (request._tag) {
    case 'RegisterClient':
      return `${id} is asked to open a client session`
    case 'SessionRequest':
      return `${id} receives command ${request.value} as request ${request.sequenceNum} of session ${request.clientId}`
    case 'TransferLeadership':
      return `${id} is asked to transfer leadership to ${request.to}`
    case 'ChangeConfiguration':
      return `${id} is asked to change the voters to ${showServers(request.newVoters)}`
    case 'AddLearner':
      return `${id} is asked to add learner ${request.server}`
    case 'RemoveLearner':
      return `${id} is asked to remove learner ${request.server}`
    case 'AddServer':
      return `${id} is asked to add ${request.server}`
    case 'RemoveServer':
      return `${id} is asked to remove ${request.server}`
    case 'StartRound':
      return `${id} is asked to start a catch-up round for ${request.server}`
  }
}
