/** One call of the core's `step`, as the parts of the host observe it. */
import * as O from 'fp-ts/lib/Option.js'
import type { Label } from '../raft/Actions.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { AppendEntriesRequest, InstallSnapshotRequest } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'

/** A step in which the server took at least one action. `stepLines` converts it to trace lines. */
export interface HostStep {
  readonly event: Event
  readonly before: Server
  readonly after: Server
  readonly effects: readonly Effect[]
  readonly labels: readonly Label[]
}

/** Returns the request from the current leader that a step handled, or null if it handled none. */
export const leaderRequestIn = ({
  event,
  after,
}: HostStep): AppendEntriesRequest | InstallSnapshotRequest | null => {
  if (event._tag !== 'Receive' || event.message.term !== after.currentTerm) return null
  const m = event.message
  return m.type === 'AppendEntriesRequest' || m.type === 'InstallSnapshotRequest' ? m : null
}

/** Returns the peer whose response to a replication request of this term a step handled, if any. */
export const responderIn = ({ event, after }: HostStep): O.Option<ServerId> => {
  if (event._tag !== 'Receive' || event.message.term !== after.currentTerm) return O.none
  const { type, source } = event.message
  return type === 'AppendEntriesResponse' || type === 'InstallSnapshotResponse'
    ? O.some(source)
    : O.none
}
