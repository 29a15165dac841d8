/** Names the reads in a generated trace, both when it is written and when it is replayed. */
import type { Label } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'
import type { ReadMarks } from '../../trace/Requests.ts'

/**
 * Returns a function that gives the `reads` field of each step in turn. The specification has read rounds
 * but no individual reads, so one read begins with each round and with each lease read.
 */
export const makeReadMarker = (): ((label: Label, before: Server) => ReadMarks) => {
  const waiting = new Map<ServerId, readonly string[]>()
  let reads = 0
  return ({ action }, { id, role }) => {
    const earlier = role._tag === 'Leader' && role.readIndex > 0 ? (waiting.get(id) ?? []) : []
    if (action === 'ServeRead') return { served: earlier }
    if (action !== 'BeginReadRound' && action !== 'ServeLeaseRead') return {}
    const begun = [`r${++reads}`]
    if (action === 'ServeLeaseRead') return { begun, served: begun }
    waiting.set(id, [...earlier, ...begun])
    return { begun }
  }
}
