/**
 * Linearizable read-only queries that do not append to the log (§8, dissertation §6.4). A leader
 * may have been replaced without knowing it, so before it serves a read, it must hear from a quorum
 * in response to requests sent after the read arrived. One such exchange is called a read round.
 * Every AppendEntries request carries the current round number, and the response echoes it.
 */
import { none } from 'fp-ts/lib/Option.js'
import { answerRead } from './Effect.ts'
import { termAt } from './Log.ts'
import { isQuorum } from './Quorum.ts'
import { type NoParameters, type Rule, taken } from './Rule.ts'
import type { Constants } from './Constants.ts'
import type { Leader, Server } from './Server.ts'
import { configurationOf } from './ServerConfiguration.ts'

/**
 * Starts a read round and records commitIndex as the read index. Reads that were waiting for the
 * previous round now wait for this one. With LeaseRead, also starts the lease timer, unless the
 * leader has given up leases for this term.
 *
 * Returns `none` if ReadIndex is off, the server is not the leader, or it has not yet committed an
 * entry from its own term. Until it has, its commitIndex may lag behind entries that earlier
 * leaders committed (dissertation §6.4, step 1).
 */
export const BeginReadRound: Rule<NoParameters> = ({ options }, s) => {
  if (!options.ReadIndex) return none
  if (s.role._tag !== 'Leader') return none
  if (termAt(s.log, s.commitIndex) !== s.currentTerm) return none
  const opens = options.LeaseRead && s.role.leaseWindow !== 'GivenUp'
  const role: Leader = {
    ...s.role,
    readRound: s.role.readRound + 1,
    readIndex: s.commitIndex,
    readAcks: [],
    leaseWindow: opens ? 'Open' : s.role.leaseWindow,
  }
  return taken({ ...s, role }, opens ? [{ _tag: 'ResetLeaseTimer' }] : [])
}

/** Returns true if a quorum has acknowledged this leader since its current read round began. */
export const isConfirmed = (constants: Constants, s: Server, { readAcks }: Leader): boolean =>
  isQuorum(configurationOf(constants, s), [s.id, ...readAcks])

/**
 * Tells the host to serve all waiting reads. Returns `none` unless reads are waiting, the round is
 * confirmed, and the leader has applied its log through the read index. This is an internal action.
 */
export const ServeRead: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Leader' || s.role.readIndex === 0) return none
  const { readRound, readIndex } = s.role
  if (s.lastApplied < readIndex) return none
  if (!isConfirmed(constants, s, s.role)) return none
  return taken({ ...s, role: { ...s.role, readIndex: 0 } }, [answerRead(readRound, readIndex)])
}
