/**
 * Checks the leaderCommit of separate heartbeats, which have no consistency check. A follower commits
 * whatever such a heartbeat says, so the leader must cap leaderCommit at the follower's matchIndex. The
 * search cannot notice a missing cap, because an ordinary empty request fits the same logged fields.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { LoggedRequests } from '../observed/LoggingProfile.ts'
import { field, textOf } from '../observed/Records.ts'
import { peerIndex, type ServerView } from '../observed/ServerView.ts'
import { mayBeSeparateHeartbeat } from '../observed/ImpliedFields.ts'
import type { Reason } from '../reasons/Divergence.ts'
import type { CheckContext } from '../search/CheckContext.ts'
import { pathTo, type SearchNode } from '../search/Path.ts'
import { acknowledgedBy } from '../sent/TermRecords.ts'

/**
 * Returns true if a request that shows no prevLogIndex has none, rather than omitting it. An earlier leader's
 * requests are evidence too, because a new leader often sends heartbeats before its first entries.
 */
const showsPositions = ({ hasPosition, omitsFields }: LoggedRequests): boolean =>
  hasPosition && !omitsFields

/** Returns the last index that `follower` has acknowledged in `term`, even in a response that was lost. */
const acknowledgedIn = ({ terms, vocabulary }: CheckContext, follower: string, term: number) =>
  Math.max(0, terms.get(vocabulary.server(follower), term)?.acknowledged ?? 0)

/** Returns the indexes that `follower` acknowledges in the responses of `term` that a path handles. */
const acknowledgedOnPath = (node: SearchNode, follower: string, term: number): readonly number[] =>
  pathTo(node)
    .flatMap(({ action, args }) => (action.startsWith('Handle') ? (args[0] as FunctionValue) : []))
    .filter((m) => textOf(field(m, 'source')) === follower && field(m, 'term') === term)
    .map(acknowledgedBy)

const exceeding = (cap: number, { leaderCommit = 0 }: ObservedMessage) =>
  leaderCommit > cap &&
  ([
    { field: 'leaderCommit', expected: `${cap}`, observed: `${leaderCommit}`, direction: 'higher' },
  ] as const)

const uncappedSend = (
  context: CheckContext,
  line: TraceLine,
  nodes: readonly SearchNode[],
  m: ObservedMessage,
): Reason | false => {
  const { dest, term = nodes[0]?.view.currentTerm ?? 0 } = m
  if (dest === undefined || !mayBeSeparateHeartbeat(m)) return false
  const leads = ({ role, currentTerm }: ServerView): boolean =>
    textOf(role) === 'Leader' && currentTerm === term
  // A leader may send the heartbeat and then lower matchIndex or step down, in the same step.
  const views = nodes
    .flatMap(({ server, start, view }) => [context.viewOf(start, server), view])
    .filter(leads)
  const isKnown =
    views.length > 0 &&
    (line.state?.matchIndex?.[dest] !== undefined || context.logsMessages.has(line.server))
  const j = context.vocabulary.server(dest)
  // One response can raise matchIndex and commit the leader's removal. The leader then steps down and
  // forgets matchIndex, so neither the state before the step nor the one after it has the raised value.
  const raised = nodes.flatMap((node) => acknowledgedOnPath(node, dest, term))
  const cap = isKnown
    ? Math.max(...raised, ...views.map(({ matchIndex }) => peerIndex(matchIndex, j)))
    : acknowledgedIn(context, dest, term)
  const differences = exceeding(cap, m)
  return (
    differences && {
      _tag: 'SendsOther',
      action: 'AppendEntries',
      type: 'AppendEntriesRequest',
      message: `a heartbeat to ${dest} whose leaderCommit is at most matchIndex`,
      differences,
      because: [],
    }
  )
}

/** Checks a received heartbeat, unless its sender logs its sends and has therefore been checked. */
const uncappedReceive = (context: CheckContext, { server, message }: TraceLine): Reason | false => {
  const { source, term } = message ?? {}
  if (!message || source === undefined || term === undefined) return false
  if (!mayBeSeparateHeartbeat(message) || !showsPositions(context.loggedRequests.received))
    return false
  if (!context.terms.get(context.vocabulary.server(source), term)?.unloggedSender) return false
  const differences = exceeding(acknowledgedIn(context, server, term), message)
  return differences && { _tag: 'NeverSent', message, differences }
}

/**
 * Returns a reason for each separate heartbeat on a line whose leaderCommit is too high on all of the
 * paths that match the line. A request counts as one only if the other requests are logged in full.
 */
export const uncappedHeartbeats = (
  context: CheckContext,
  line: TraceLine,
  nodes: readonly SearchNode[],
): readonly Reason[] => {
  const { message } = line
  if (!line.sent?.some(mayBeSeparateHeartbeat) && !(message && mayBeSeparateHeartbeat(message)))
    return []
  const sent = showsPositions(context.loggedRequests.sent) ? (line.sent ?? []) : []
  return [
    uncappedReceive(context, line),
    ...sent.map((m) => uncappedSend(context, line, nodes, m)),
  ].filter((reason) => reason !== false)
}
