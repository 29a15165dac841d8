/** Follows a read that a leader has begun but not served (dissertation §6.4). */
import type { ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { servedIds } from '../trace/Requests.ts'
import { type ReadStall, STALL_EXCHANGES } from './ProgressResult.ts'

/** Returns true if the servers that satisfy `has` are known to form a quorum. */
export type QuorumTest = (has: (id: ServerId) => boolean) => boolean

export interface UnservedRead {
  readonly id: string
  readonly since: TraceLocation
  /** The read that began last, which may be this one. */
  latest: Pick<UnservedRead, 'id' | 'since'>
  /** The number of heartbeats to each server that has been sent any request since the read began. */
  readonly asked: Map<ServerId, number>
  /** For each server that has responded, the exchanges in which nothing else held up the read. */
  readonly answered: Map<ServerId, number>
  /** The number of the leader's lines since the read began. */
  lines: number
  until: TraceLocation
}

const unservedRead = (latest: UnservedRead['latest']): UnservedRead => ({
  ...latest,
  latest,
  asked: new Map(),
  answered: new Map(),
  lines: 0,
  until: latest.since,
})

/**
 * Returns the read to follow after a line of the leader. A client may abandon a read, which a trace
 * does not show, so answering any read discards all but the latest.
 */
export const readAfter = (
  before: UnservedRead | undefined,
  { reads = {} }: TraceLine,
  at: TraceLocation,
): UnservedRead | undefined => {
  const { begun = [], refused = [] } = reads
  const answered = [...servedIds(reads), ...refused]
  const id = begun.at(-1)
  const latest = id === undefined ? before?.latest : { id, since: at }
  if (latest === undefined || answered.includes(latest.id)) return undefined
  if (before === undefined || answered.length > 0) return unservedRead(latest)
  before.latest = latest
  return before
}

export const addTo = (counts: Map<ServerId, number>, id: ServerId, n: number): void => {
  counts.set(id, (counts.get(id) ?? 0) + n)
}

/** Returns true if a read has waited as long as a stall would take, whatever the reason. */
export const isOverdue = ({ lines, asked, answered }: UnservedRead, members: number): boolean =>
  Math.max(lines / members, ...asked.values(), ...answered.values()) >= STALL_EXCHANGES

/**
 * Returns the evidence that the leader is at fault: a quorum keeps responding, or the leader never
 * asks the voters that would complete a quorum. Neither is true of a leader that is only partitioned.
 * `voters` is empty if they are unknown.
 */
export const findReadStall = (
  { id: read, since, until, asked, answered }: UnservedRead,
  leader: ServerId,
  voters: readonly ServerId[],
  isQuorum: QuorumTest,
): Omit<ReadStall, 'leader' | 'term'> | undefined => {
  const formsQuorum = (has: (id: ServerId) => boolean) => isQuorum((id) => id === leader || has(id))
  const isConfirmed = formsQuorum((id) => answered.has(id))
  const isStalled = isConfirmed
    ? formsQuorum((id) => (answered.get(id) ?? 0) >= STALL_EXCHANGES)
    : voters.length > 0 && formsQuorum((id) => answered.has(id) || !asked.has(id))
  if (!isStalled) return undefined
  const exchanges = Math.max(0, ...(isConfirmed ? answered : asked).values())
  const unasked = [...new Set(voters)].filter(
    (id) => !isConfirmed && id !== leader && !asked.has(id),
  )
  return { kind: 'read-stalled', read, exchanges, since, until, unasked }
}
