/** The requests that clients can give to a server in any role (dissertation §6.2). The specification knows only those to a leader. */
import type { ActionName } from '../raft/Actions.ts'
import { votersOf } from '../raft/Configuration.ts'
import type { AdapterInput } from '../trace/Adapter.ts'
import { isLeader, isRequestable, type ScheduleView } from './Schedule.ts'

export const COMMANDS: readonly ActionName[] = ['ClientRequest', 'SessionRequest']

/** The requests that the `anyRole` capability lets any server receive. */
export const ANY_ROLE_REQUESTS: readonly ActionName[] = [...COMMANDS, 'BeginReadRound']

/** Returns true if the input is a client's request to a server that does not lead, and the adapter takes those. */
export const isFollowerRequest = (view: ScheduleView, { server, action }: AdapterInput): boolean =>
  view.can.has('anyRole') &&
  ANY_ROLE_REQUESTS.includes(action) &&
  isRequestable(view, action) &&
  !isLeader(view, server) &&
  // A sole voter may have elected itself during `init`.
  (view.latest(server) !== undefined || votersOf(view.statusOf(server).configuration).length > 1)
