/**
 * Detects well-formed messages that no correct server could have sent. Raft assumes that there are
 * none (§2), and such a message could corrupt the recipient's state. This check protects against
 * accidents, such as a server that lost its disk. It is not Byzantine fault tolerance.
 */
import * as O from 'fp-ts/lib/Option.js'
import { termAt } from '../raft/Log.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import type { Index } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'

/**
 * No real server is this far ahead: it would take nine years at a million terms or entries per second.
 * A server that adopted such a number could count past 2^53, and be unable to read its own disk.
 */
const MAX_LEAD = 2 ** 48

/** Returns the first committed index at which the request has a different term than the log. */
const findCommittedConflict = (s: Server, m: AppendEntriesRequest): O.Option<Index> => {
  const position = m.entries.findIndex(({ term }, k) => {
    const index = m.prevLogIndex + 1 + k
    const isKnown = index >= s.snapshot.lastIncludedIndex && index <= s.commitIndex
    return isKnown && termAt(s.log, index) !== term
  })
  return position < 0 ? O.none : O.some(m.prevLogIndex + 1 + position)
}

const acknowledgedIn = (m: Message): Index => {
  if (m.type === 'AppendEntriesResponse') return m.matchIndex
  return m.type === 'InstallSnapshotResponse' ? m.lastIncludedIndex : 0
}

/**
 * Returns the reason that no correct peer could have sent `m` to server `s`, or `none` if one
 * could have. A host should drop such a message.
 */
export const findImplausibility = (s: Server, m: Message): O.Option<string> => {
  if (m.dest !== s.id) return O.some(`it is addressed to ${m.dest}`)
  if (m.term < s.currentTerm) return O.none
  if (m.term - s.currentTerm > MAX_LEAD) return O.some(`its term ${m.term} is impossibly high`)
  if (m.type === 'InstallSnapshotRequest' && m.lastIncludedIndex - s.log.length > MAX_LEAD)
    return O.some(`its index ${m.lastIncludedIndex} is impossibly high`)
  const conflict = m.type === 'AppendEntriesRequest' ? findCommittedConflict(s, m) : O.none
  if (O.isSome(conflict))
    return O.some(`it would replace the committed entry at index ${conflict.value}`)
  return s.role._tag === 'Leader' && m.term === s.currentTerm && acknowledgedIn(m) > s.log.length
    ? O.some(
        `it acknowledges index ${acknowledgedIn(m)}, but the leader's log ends at ${s.log.length}`,
      )
    : O.none
}

/**
 * Returns a warning if `m` shows that a follower's log is shorter than the follower has acknowledged,
 * and `none` otherwise. Such a follower has lost its disk and will never catch up. A rejection that
 * the network has delayed looks the same, so the message should still be delivered.
 */
export const findLostEntries = ({ role, currentTerm }: Server, m: Message): O.Option<string> => {
  if (role._tag !== 'Leader' || m.type !== 'AppendEntriesResponse') return O.none
  const isTooShort = m.term === currentTerm && m.conflictTerm === 0 && m.conflictIndex > 0
  const acknowledged = role.matchIndex[m.source] ?? 0
  return isTooShort && m.conflictIndex <= acknowledged
    ? O.some(
        `${m.source} has acknowledged index ${acknowledged}, but its log now ends at ${m.conflictIndex - 1}. ` +
          'If it has lost its data, remove it from the cluster and add a server with a new id.',
      )
    : O.none
}
