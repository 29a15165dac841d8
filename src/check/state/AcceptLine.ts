/** Updates the checker's state after a trace line has been matched. */
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, sameState } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { logEndOf, field, fieldOf } from '../observed/Records.ts'
import { durableIndex, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { isLeader } from '../search/Moves.ts'
import type { SearchNode } from '../search/Path.ts'
import { createLineSearch } from '../search/CheckContext.ts'
import type { LineSearchResult } from '../search/Search.ts'
import { recordPossibleSends, sendsWithHigherCommit } from '../search/UnloggedSends.ts'
import { registerUnknownCommands } from './LoadInitialStates.ts'
import {
  mayFollowLostLines,
  statesOf,
  fullLogAt,
  fullLogOrPlaceholders,
  type CheckerState,
} from './CheckerState.ts'
import { updateAmbiguousTerms } from './AmbiguousTerms.ts'
import type { Certainty, VoteAndAckHistory } from './VoteAndAckHistory.ts'

/**
 * Records the message that a line received. A received vote or acknowledgment was certainly sent,
 * even if the sender did not log it.
 */
const recordReceived = (
  checkerState: CheckerState,
  { message, server }: TraceLine,
  number: number,
  { received, unchecked }: LineSearchResult,
): void => {
  checkerState.context.links?.received(received, number)
  if (unchecked) checkerState.unchecked++
  checkerState.allSendsLogged &&= !unchecked
  if (message === undefined) return
  checkerState.context.logsMessages.add(server)
  const [only, another] = received
  if (checkerState.allSendsLogged || only === undefined || another !== undefined) return
  if ('voteGranted' in message || 'matchIndex' in message)
    checkerState.history.record(only, 'certain')
}

/** Records a line's logged votedFor as a certain vote, if all possible states agree on the term. */
const recordLoggedVote = (
  { history }: CheckerState,
  { state }: TraceLine,
  nodes: readonly SearchNode[],
): void => {
  const first = nodes[0]
  if (first === undefined || (state?.votedFor ?? null) === null) return
  const { server, view } = first
  if (nodes.every((other) => other.view.currentTerm === view.currentTerm))
    history.vote(
      { voter: server, candidate: view.votedFor, certainty: 'certain' },
      view.currentTerm,
    )
}

/**
 * Records the vote or acknowledgment in a sent message.
 *
 * A rejection can also act as an acknowledgment. In RabbitMQ, a rejection reports the follower's
 * last entry. If that entry is from the current term, the leader knows that the follower's entire
 * log matches.
 */
const recordInHistory = (
  history: VoteAndAckHistory,
  view: ServerView,
  message: FunctionValue,
  certainty: Certainty,
): void => {
  history.record(message, certainty)
  if (field(message, 'success') === false && logEndOf(view.log)[0] === view.currentTerm)
    history.mayAcknowledge(fieldOf(message, 'source'), view.currentTerm, durableIndex(view))
}

/** Records the messages that a deviating line logs as sent. */
export const recordLoggedSends = (
  { context, history }: CheckerState,
  number: number,
  view: ServerView,
  sent: readonly FunctionValue[],
): void => {
  for (const message of sent) {
    if (!context.sent.has(message)) context.sent.addDivergent(message)
    context.links?.sent(message, number)
    recordInHistory(history, view, message, 'certain')
  }
}

/**
 * Records the messages that a line sent or, if it does not log its sends, could have sent. Returns
 * false if the search budget ran out before all of them were recorded.
 */
const recordSent = (
  checkerState: CheckerState,
  line: TraceLine,
  number: number,
  nodes: readonly SearchNode[],
): boolean => {
  const { context, limits, history } = checkerState
  const { links, sent, vocabulary } = context
  const i = vocabulary.server(line.server)
  const certainty = line.sent === undefined || nodes.length > 1 ? 'possible' : 'certain'
  if (certainty === 'possible') checkerState.allSendsLogged = false
  if (line.sent === undefined) links?.markUnlogged(i, number)
  const limit = limits.perLine * nodes.length
  for (const node of nodes) {
    const log = fullLogOrPlaceholders(checkerState, node)
    const take = (message: FunctionValue): void => {
      sent.add(message, log)
      links?.sent(message, number)
      recordInHistory(history, node.view, message, certainty)
    }
    node.sent.forEach(take)
    sendsWithHigherCommit(context, line, node, limit).forEach(take)
  }
  // Skip states whose possible sends were already recorded on the server's previous line.
  const before = checkerState.unloggedSendsRecorded.has(i)
    ? statesOf(checkerState, line.server)
    : []
  if (line.sent === undefined && line.state?.commitIndex === undefined)
    checkerState.unloggedSendsRecorded.add(i)
  else checkerState.unloggedSendsRecorded.delete(i)
  if (line.sent !== undefined) return true
  const search = createLineSearch(context, line, limit)
  const others = nodes.filter(({ state }) => !before.some((known) => sameState(known, state)))
  recordPossibleSends(search, others, (node) => fullLogOrPlaceholders(checkerState, node))
  for (const node of nodes)
    if (isLeader(node))
      sent.keepLog(i, node.view.currentTerm, fullLogOrPlaceholders(checkerState, node))
  return search.budget.left > 0
}

/** Stores the full log for each possible state in which the server has compacted its log. */
const storeFullLogs = (
  checkerState: CheckerState,
  i: Value,
  nodes: readonly SearchNode[],
): void => {
  const { fullLogs } = checkerState
  const compacted = nodes.filter(({ view }) => lastIncluded(view) > 0)
  if (compacted.length === 0 && !fullLogs.has(i)) return
  const logs = compacted.flatMap((node) => {
    const log = fullLogAt(checkerState, node)
    return log === undefined ? [] : [[node.state, log] as const]
  })
  fullLogs.set(i, new Map(logs))
}

/**
 * Records the highest term that a line logs for its server. Pre-vote messages are ignored because
 * they can carry a term that the server has not adopted.
 */
const recordLoggedTerm = (
  { loggedTerms }: CheckerState,
  i: Value,
  { state, sent = [] }: TraceLine,
): void => {
  const known = loggedTerms.get(i) ?? 0
  const latest = sent.reduce(
    (term, message) =>
      'type' in message && message.type.startsWith('PreVote')
        ? term
        : Math.max(term, message.term ?? 0),
    Math.max(known, state?.currentTerm ?? 0),
  )
  if (latest > known) loggedTerms.set(i, latest)
}

/**
 * Returns true if the log's last entry holds a command. This can be false even after a
 * ClientRequest, because a deviating line may have replaced the new entry.
 */
const endsWithCommand = ({ log }: ServerView): boolean =>
  log.length > 0 && field(log.last as FunctionValue, 'value') !== undefined

/**
 * Returns the actions to count in the coverage report: those of the first matching sequence.
 * Actions that occur only in other sequences are deferred until a later line selects their end
 * state.
 */
const actionsToCount = (
  { uncountedActions }: CheckerState,
  i: Value,
  nodes: readonly SearchNode[],
): readonly ActionName[] => {
  const before = uncountedActions.get(i)
  if (before === undefined && nodes.length === 1) return nodes[0]?.actions ?? []
  const deferred = new Map<State, readonly ActionName[]>()
  let counted: readonly ActionName[] | undefined
  for (const { start, state, actions } of nodes) {
    const leading = before?.get(start)?.concat(actions) ?? actions
    const first = (counted ??= leading)
    const more = leading.filter((name, k) => !first.includes(name) && leading.indexOf(name) === k)
    if (more.length > 0) deferred.set(state, more)
  }
  if (deferred.size > 0) uncountedActions.set(i, deferred)
  else uncountedActions.delete(i)
  return counted ?? []
}

/**
 * Advances the checker past a line: the states in `found` become the server's possible states.
 * Returns false if the search budget ran out while recording the messages that the server may have
 * sent.
 */
export const acceptLine = (
  checkerState: CheckerState,
  line: TraceLine,
  number: number,
  found: LineSearchResult,
): boolean => {
  const { nodes } = found
  const i = checkerState.context.vocabulary.server(line.server)
  if (checkerState.lookaheadCache.size > 0) checkerState.lookaheadCache.clear()
  recordReceived(checkerState, line, number, found)
  recordLoggedTerm(checkerState, i, line)
  recordLoggedVote(checkerState, line, nodes)
  const isComplete = recordSent(checkerState, line, number, nodes)
  for (const { view, actions } of nodes) {
    if (actions.includes('ClientRequest') && endsWithCommand(view))
      checkerState.unknownCommands.record(view.log, lastIncluded(view))
    if (mayFollowLostLines(checkerState, line)) registerUnknownCommands(checkerState, view)
    if (actions.includes('Restart')) checkerState.mayHaveRestarted.add(i)
  }
  updateAmbiguousTerms(checkerState, nodes)
  storeFullLogs(checkerState, i, nodes)
  checkerState.states.set(
    i,
    nodes.map(({ state }) => state),
  )
  checkerState.mostStates = Math.max(checkerState.mostStates, nodes.length)
  checkerState.coverage.line(line, actionsToCount(checkerState, i, nodes))
  checkerState.lastMatches = nodes
  return isComplete
}
