/**
 * nextIndex of a leader that sends from wherever it likes, without an answer, as nearly every Raft does
 * (dissertation, 10.2.2). No line says so: what is sent, and nextIndex where a line shows it, tell.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { SearchNode } from './Path.ts'
import type { LineSearch } from './Scene.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'

/** What a leader's nextIndex or matchIndex says of a peer. */
export const indexOf = (ofPeers: Value, j: Value): number =>
  fieldOf(ofPeers as FunctionValue, textOf(j) ?? '') as number

/** The point with another nextIndex for a peer; none where that may not be. */
const moved = (
  { scene }: LineSearch,
  point: SearchNode,
  j: Value,
  N: number,
): readonly SearchNode[] => {
  const { view } = point
  if (N === indexOf(view.nextIndex, j)) return [point]
  if (N <= indexOf(view.matchIndex, j) || N > lastIndex(view) + 1) return []
  const nextIndex = view.nextIndex as FunctionValue
  const place = nextIndex.domain.items.indexOf(j)
  const changed = scene.vocabulary.interner.replace(nextIndex, place, N)
  return [{ ...scene.assign(point, 'nextIndex', changed), movesNextIndex: true }]
}

/** Only of its peers does a leader have one. */
const isFree = ({ scene, i }: LineSearch, { view }: SearchNode, j?: Value): boolean =>
  scene.isNextIndexFree && textOf(view.role) === 'Leader' && j !== i

/** The leader with each nextIndex for a peer that it may have. */
const anyNextIndex = (hunt: LineSearch, point: SearchNode, j: Value): readonly SearchNode[] => {
  if (!isFree(hunt, point, j)) return [point]
  const first = indexOf(point.view.matchIndex, j) + 1
  const all = Array.from({ length: lastIndex(point.view) + 2 - first }, (_, k) => first + k)
  return all.flatMap((N) => moved(hunt, point, j, N))
}

/** The leader with the lowest nextIndex for a peer from which it can send entries. */
export const lowestNextIndex = (
  hunt: LineSearch,
  point: SearchNode,
  j: Value,
): readonly SearchNode[] => {
  if (!isFree(hunt, point, j)) return [point]
  const { view } = point
  return moved(hunt, point, j, Math.max(indexOf(view.matchIndex, j), lastIncluded(view)) + 1)
}

/** The leader where it can send a peer an AppendEntries of which this was observed. */
export const beforeEntries = (
  hunt: LineSearch,
  point: SearchNode,
  j: Value,
  to: ObservedMessage,
): readonly SearchNode[] => {
  if (!isFree(hunt, point, j)) return [point]
  const before = 'prevLogIndex' in to ? to.prevLogIndex : undefined
  if (before !== undefined) {
    const there = moved(hunt, point, j, before + 1)
    // From where no leader sends, what it can send tells what differs.
    return there.length === 0 ? [point] : there
  }
  // Where sends were not observed, all that may have been sent is taken as sent.
  return point.unexplained === undefined ? [point] : anyNextIndex(hunt, point, j)
}

/** The leader where it can send a peer its snapshot. */
export const beforeSnapshot = (
  hunt: LineSearch,
  point: SearchNode,
  j: Value,
): readonly SearchNode[] => {
  const covered = lastIncluded(point.view)
  return isFree(hunt, point, j) && covered > 0 && indexOf(point.view.nextIndex, j) > covered
    ? moved(hunt, point, j, covered)
    : [point]
}

/** The leader as a line shows it, as far as it may be so: the peers, each with its nextIndex. */
export const withNextIndex = (
  hunt: LineSearch,
  start: SearchNode,
  shown: readonly (readonly [Value, number])[],
): SearchNode =>
  isFree(hunt, start)
    ? shown.reduce((point, [j, N]) => moved(hunt, point, j, N)[0] ?? point, start)
    : start
