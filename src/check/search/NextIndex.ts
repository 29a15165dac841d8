/**
 * Models leaders that change nextIndex without waiting for a response, as implementations that
 * pipeline requests do (dissertation §10.2.2). These changes are not logged as actions. They are
 * inferred from the requests sent and from any logged nextIndex.
 */
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { setNextIndex } from '../principles/Indexes.ts'
import type { SearchNode } from './Path.ts'
import { deviate } from './Take.ts'
import { type LineSearch, stepFrom } from './CheckContext.ts'
import { textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex, peerIndex } from '../observed/ServerView.ts'

/**
 * Returns the node with nextIndex[j] set to `N`, or no nodes if that would move it outside the
 * range from matchIndex[j] + 1 to the last log index + 1.
 */
const moveNextIndex = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
  N: number,
): readonly SearchNode[] => {
  if (N === peerIndex(node.view.nextIndex, j)) return [node]
  const moved = setNextIndex(stepFrom(search, node), j, N)
  return moved === undefined ? [] : [deviate(node, moved)]
}

/**
 * Returns true if leaders may change nextIndex freely, the node's server is a leader, and `j` is
 * not that server itself.
 */
const canMoveNextIndex = (
  { context, i, tolerates }: LineSearch,
  { view }: SearchNode,
  j?: Value,
): boolean =>
  (context.isNextIndexFree || tolerates !== 'nothing') && textOf(view.role) === 'Leader' && j !== i

/** Returns a node for every value that nextIndex[j] may have. */
const anyNextIndex = (search: LineSearch, node: SearchNode, j: Value): readonly SearchNode[] => {
  if (!canMoveNextIndex(search, node, j)) return [node]
  const first = peerIndex(node.view.matchIndex, j) + 1
  const all = Array.from({ length: lastIndex(node.view) + 2 - first }, (_, k) => first + k)
  return all.flatMap((N) => moveNextIndex(search, node, j, N))
}

/** Returns the node with the lowest nextIndex[j] from which the leader can send entries. */
export const lowestNextIndex = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
): readonly SearchNode[] => {
  if (!canMoveNextIndex(search, node, j)) return [node]
  const { view } = node
  return moveNextIndex(
    search,
    node,
    j,
    Math.max(peerIndex(view.matchIndex, j), lastIncluded(view)) + 1,
  )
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
  if (before !== undefined) {
    const there = moveNextIndex(search, node, j, before + 1)
    // If nextIndex cannot be set to the logged prevLogIndex + 1, leave it unchanged so that the
    // report shows the request that the specification would send.
    return there.length === 0 ? [node] : there
  }
  // Unlogged sends need no branching here, because every possible send is recorded later.
  return node.unmatchedSends === undefined ? [node] : anyNextIndex(search, node, j)
}

/**
 * Returns the node with nextIndex[j] lowered, if allowed, so that the leader can send its snapshot.
 */
export const beforeSnapshot = (
  search: LineSearch,
  node: SearchNode,
  j: Value,
): readonly SearchNode[] => {
  if (!canMoveNextIndex(search, node, j)) return [node]
  const covered = lastIncluded(node.view)
  const isAhead = covered > 0 && peerIndex(node.view.nextIndex, j) > covered
  const [lowered = node] = isAhead ? moveNextIndex(search, node, j, covered) : []
  return [lowered]
}

/** Returns the node with the logged nextIndex values, as far as its leader may choose them. */
export const withObservedNextIndex = (search: LineSearch, start: SearchNode): SearchNode => {
  const logged = search.line.state?.nextIndex
  if (logged === undefined || !canMoveNextIndex(search, start)) return start
  const { server } = search.context.vocabulary
  return Object.entries(logged).reduce(
    (node, [j, N]) => moveNextIndex(search, node, server(j), N)[0] ?? node,
    start,
  )
}
