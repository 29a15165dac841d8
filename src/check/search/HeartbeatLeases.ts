/**
 * Supports leases that heartbeats renew (dissertation §6.4.1). The specification times a lease from a read
 * round, so for a leader that has begun none, its heartbeats stand for the round. The timing of a lease is
 * never checked here, but the safety monitor detects the stale reads that result from wrong timing.
 */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { showsRounds } from '../observed/LoggingProfile.ts'
import { textOf } from '../observed/Records.ts'
import type { CheckContext, LineSearch } from './CheckContext.ts'
import { isLeader } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { replicationPeers } from './Received.ts'
import { attempt } from './Take.ts'

/**
 * Returns the servers that may have responded to the leader of `term` since it last logged LeaseLapsed,
 * including on this line. Returns undefined if any server may have.
 */
const renewersAfter = (context: CheckContext, line: TraceLine, term: number) => {
  if (namesOf(line).includes('LeaseLapsed')) return []
  const known = context.leaseRenewers.get(line.server)
  return known && [...new Set([...known, ...replicationPeers(context, line, 'Response', term)])]
}

export const trackLease = (context: CheckContext, line: TraceLine, term: number): void => {
  context.undo.set(context.leaseRenewers, line.server, renewersAfter(context, line, term))
}

/** Takes a lease action, with a read round in place of the heartbeats if the line's leader has no rounds. */
export const underLease = (
  search: LineSearch,
  node: SearchNode,
  name: 'ServeLeaseRead' | 'LeaseLapsed',
  take: (node: SearchNode) => readonly SearchNode[],
): readonly SearchNode[] => {
  const { context, line } = search
  const { readRound, readIndex, readAcks, leaseWindow } = node.view
  // Heartbeats can renew an expired lease without a new round, so LeaseLapsed can occur twice in one round.
  const isFromRound = name === 'LeaseLapsed' ? textOf(leaseWindow) === 'Open' : readRound > 0
  const hasRounds = isFromRound || showsRounds(line) || context.logsRounds.has(line.server)
  if (!isLeader(node) || hasRounds) return take(node)
  const { interner, serverSet, servers } = context.vocabulary
  const renewers = name === 'LeaseLapsed' ? [] : renewersAfter(context, line, node.view.currentTerm)
  const acks = renewers ? serverSet(renewers) : interner.set(servers)
  // A lease can lapse before the leader may serve reads, and after the leader has given it up.
  const begun =
    name === 'LeaseLapsed'
      ? [context.assign(node, { leaseWindow: interner.string('Open') })]
      : attempt(search, node, 'BeginReadRound')
  return begun
    .flatMap(({ state, view }) =>
      take(context.assign({ ...node, state, view }, { readAcks: acks })),
    )
    .map((taken) => context.assign(taken, { readRound, readIndex, readAcks, leaseWindow }))
}
