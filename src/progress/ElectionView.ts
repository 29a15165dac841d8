/** The variables of a server that determine elections. */
import type { Configuration } from '../raft/Configuration.ts'
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import type { RoleTag } from '../trace/Variables.ts'

export interface ElectionView {
  readonly role: RoleTag
  readonly currentTerm: Term
  readonly votedFor: ServerId | null
  readonly heardFromLeader: boolean
  /** The term and index of the server's last entry, which may be in its snapshot. */
  readonly end: LogEnd
  /** The server's effective configuration. */
  readonly configuration: Configuration
  /** Set if the server may not campaign. A voter still may until its removal is committed. */
  readonly isNonVoter?: true
}

/** The term and index of a log's last entry. Both are 0 if the log is empty. */
export type LogEnd = readonly [term: Term, index: Index]

/**
 * Returns true if a log ending at `end` is at least as up-to-date as one ending at `other`
 * (§5.4.1).
 */
export const isUpToDate = (end: LogEnd, other: LogEnd): boolean =>
  end[0] > other[0] || (end[0] === other[0] && end[1] >= other[1])
