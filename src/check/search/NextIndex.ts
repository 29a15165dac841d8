/**
 * Models leaders that change nextIndex without waiting for a response, as implementations that
 * pipeline requests do (dissertation §10.2.2). These changes are not logged as actions. They are
 * inferred from the requests sent and from any logged nextIndex.
 *
 * Such a change is a benign deviation, with one exception. With Pipelining, every request advances
 * nextIndex, so after a line that omits its requests or their entries, the checker's nextIndex is
 * only a lower bound. The search raises it when the trace shows a higher value, instead of tracking
 * each possible value.
 */
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { sendCount, type TraceLine } from '../../trace/RaftTrace.ts'
import { setNextIndex } from '../principles/Indexes.ts'
import { everyIndex, SMALL_BATCH } from './Batches.ts'
import type { SearchNode } from './Path.ts'
import { deviate } from './Take.ts'
import { type CheckContext, type LineSearch, stepFrom } from './CheckContext.ts'
import { textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, peerIndex } from '../observed/ServerView.ts'

/** Returns true if a request whose position is not logged may start after nextIndex. */
export const mayMoveNextIndex = ({ isNextIndexFree, options }: CheckContext): boolean =>
  isNextIndexFree || options.Pipelining

/** Returns true if the search may explain a change of nextIndex as a deviation. */
const mayDeviate = ({ context, strategy }: LineSearch): boolean =>
  context.isNextIndexFree || strategy.mayDeviate

/** Returns the last index that unlogged requests may have moved nextIndex past, or 0 if none. */
const lastPipelined = (
  { context, hidesPipelining, i }: LineSearch,
  { view }: SearchNode,
): number => {
  if (!context.options.Pipelining) return 0
  if (hidesPipelining) return lastIndex(view)
  return context.terms.get(i, view.currentTerm)?.lastPipelinedIndex ?? 0
}

/** Returns true if unlogged requests may have advanced nextIndex[j] to `N`. */
const mayHaveAdvanced = (search: LineSearch, node: SearchNode, j: Value, N: number): boolean =>
  search.context.options.Pipelining &&
  N > peerIndex(node.view.nextIndex, j) &&
  N <= lastPipelined(search, node) + 1

/**
 * Returns the node with nextIndex[j] set to `N`. Returns undefined if that takes a deviation that
 * the search does not allow, or if `N` is outside the range from matchIndex[j] + 1 to the last log
 * index + 1.
 *
 * @param conforms True if the change is not a deviation.
 */
const moveNextIndex = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
  N: number,
  conforms = mayHaveAdvanced(search, node, j, N),
): SearchNode | undefined => {
  if (N === peerIndex(node.view.nextIndex, j)) return node
  if (!conforms && !mayDeviate(search)) return undefined
  const moved = setNextIndex(stepFrom(search, node), j, N)
  if (moved === undefined) return undefined
  return conforms ? { ...node, state: moved.state, view: moved.view } : deviate(node, moved)
}

/**
 * Returns true if a deviation or an unlogged request may change nextIndex, the node's server is a
 * leader, and `j` is not that server itself.
 */
const canMoveNextIndex = (search: LineSearch, node: SearchNode, j?: Value): boolean =>
  (mayDeviate(search) || lastPipelined(search, node) > 0) &&
  textOf(node.view.role) === 'Leader' &&
  j !== search.i

/** Returns the node with nextIndex[j] raised to `N`, if unlogged requests can have raised it. */
const advanceTo = (search: LineSearch, node: SearchNode, j: Value, N: number): SearchNode =>
  mayHaveAdvanced(search, node, j, N) ? (moveNextIndex(search, node, j, N) ?? node) : node

/**
 * Returns true if a logged request may carry any part of a long backlog, the entries after index `before`. While a
 * follower is down, trying each part of its backlog on every line would take quadratic time. The search tries a
 * heartbeat instead, which is recorded as a wildcard.
 */
export const hidesBacklog = (
  line: TraceLine,
  { view }: SearchNode,
  to: ObservedMessage,
  before: number,
): boolean =>
  (sendCount(line) ?? to.entries) === undefined && lastIndex(view) - before > SMALL_BATCH

/** Returns the entry counts to try for the logged AppendEntries request `to`. */
export const entryCounts = (
  { context, line, i }: LineSearch,
  node: SearchNode,
  j: Value,
  to: ObservedMessage,
): readonly number[] => {
  const logged = sendCount(line) ?? to.entries?.length
  if (logged !== undefined) return [logged]
  const { view, unmatchedSends } = node
  // If sends are not logged, `recordPossibleSends` later accounts for every count. A faulty server may send
  // a request to itself, for which it has no nextIndex.
  if (unmatchedSends === undefined || j === i) return [0]
  const before = peerIndex(view.nextIndex, j) - 1
  if (!hidesBacklog(line, node, to, before))
    return everyIndex(0, Math.min(view.log.length, Math.max(0, lastIndex(view) - before)))
  const next = line.state?.nextIndex?.[textOf(j) ?? '']
  if (!context.options.Pipelining || next === undefined) return [0]
  // A pipelined request ends where the follower's next one starts, or else before the logged nextIndex.
  const following = unmatchedSends.find((m) => m !== to && m.dest === to.dest && m.type === to.type)
  return [...new Set([0, Math.max(0, (following?.prevLogIndex ?? next - 1) - before)])]
}

/** Returns a node for every value that nextIndex[j] may have, or for the lowest if a wildcard covers the others. */
const anyNextIndex = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
  to: ObservedMessage,
): readonly SearchNode[] => {
  const { view } = node
  const first = peerIndex(view.matchIndex, j) + 1
  const lowest = Math.max(first, lastIncluded(view) + 1)
  const all =
    to.prevLogTerm === undefined && hidesBacklog(search.line, node, to, lowest - 1)
      ? [...new Set([lowest, peerIndex(view.nextIndex, j)])]
      : everyIndex(first, lastIndex(view) + 1)
  return all.flatMap((N) => moveNextIndex(search, node, j, N) ?? [])
}

/**
 * Returns the node with the lowest nextIndex[j] from which the leader can have sent entries. With
 * Pipelining, the value at the end of a line is no lower bound: within one line, a rejection can
 * lower nextIndex, and an unlogged retry can raise it again.
 */
export const lowestNextIndex = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
): SearchNode | undefined => {
  if (!canMoveNextIndex(search, node, j)) return node
  const { view } = node
  const lowest = Math.max(peerIndex(view.matchIndex, j), lastIncluded(view)) + 1
  return moveNextIndex(search, node, j, lowest, search.context.options.Pipelining)
}

/** Returns the nodes whose nextIndex[j] lets the leader send the logged AppendEntries request. */
export const beforeEntries = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
  to: ObservedMessage,
): readonly SearchNode[] => {
  if (!canMoveNextIndex(search, node, j)) return [node]
  // After a deviation has lowered nextIndex to matchIndex or below, a move could not be undone.
  if (peerIndex(node.view.nextIndex, j) <= peerIndex(node.view.matchIndex, j)) return [node]
  const before = to.prevLogIndex
  // If nextIndex cannot be set to the logged prevLogIndex + 1, leave it unchanged so that the
  // report shows the request that the specification would send.
  if (before !== undefined) return [moveNextIndex(search, node, j, before + 1) ?? node]
  // No nextIndex lets Raft understate leaderCommit, as a heartbeat to a lagging follower may.
  if ((to.leaderCommit ?? Infinity) < node.view.commitIndex) return [node]
  if (node.unmatchedSends !== undefined) return anyNextIndex(search, node, j, to)
  // Unlogged sends need no branching here, because every possible send is recorded later. However,
  // this request shows that earlier requests have advanced nextIndex past the snapshot.
  return [advanceTo(search, node, j, lastIncluded(node.view) + 1)]
}

/**
 * Returns the nodes after an AppendEntries request from node `before`. If the request's length is
 * unknown, they keep the earlier nextIndex as a lower bound, so that all lengths share one state. All
 * positions share one too if the position is unknown, and a later line can move nextIndex to it again.
 */
export const afterEntries = (
  search: LineSearch,
  before: SearchNode,
  reached: readonly SearchNode[],
  hidesPosition = false,
): readonly SearchNode[] => {
  const { context, line, hidesPipelining } = search
  return (hidesPipelining && line.sent !== undefined) || (hidesPosition && mayDeviate(search))
    ? reached.map((node) => context.assign(node, { nextIndex: before.view.nextIndex }))
    : reached
}

/**
 * Returns the node with nextIndex[j] lowered, if allowed, so that the leader can send its snapshot.
 */
export const beforeSnapshot = (search: LineSearch, node: SearchNode, j: Value): SearchNode => {
  if (!canMoveNextIndex(search, node, j)) return node
  const covered = lastIncluded(node.view)
  const isAhead = covered > 0 && peerIndex(node.view.nextIndex, j) > covered
  return isAhead ? (moveNextIndex(search, node, j, covered) ?? node) : node
}

/** Returns the node with the logged nextIndex values, as far as unlogged requests or deviations explain them. */
export const withObservedNextIndex = (
  search: LineSearch,
  start: SearchNode,
  by: 'requests' | 'deviations',
): SearchNode => {
  const logged = search.line.state?.nextIndex
  if (logged === undefined || !canMoveNextIndex(search, start)) return start
  return Object.entries(logged).reduce((node, [id, N]) => {
    const j = search.context.vocabulary.server(id)
    if (by === 'requests') return advanceTo(search, node, j, N)
    return moveNextIndex(search, node, j, N) ?? node
  }, start)
}
