/** The moves that apply committed entries, and that take a snapshot of them. */
import { namesOf } from '../../trace/RaftTrace.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import { everyIndex, hiddenIndexes, indexesToTry, isLargeBatch, isListedTwice } from './Batches.ts'
import type { LineSearch } from './CheckContext.ts'
import { nextUnappliedChange } from './MembershipChanges.ts'
import { chain, commitEachIndex, isLeader, repeating, type SearchMove } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { attempt } from './Take.ts'

const applyOne: SearchMove = (search, node) =>
  node.view.lastApplied < node.view.commitIndex ? attempt(search, node, 'ApplyEntry') : []

/** Applies at least one entry, and all entries through index `goal`. */
const applyThrough = (search: LineSearch, node: SearchNode, goal: number): readonly SearchNode[] =>
  chain(applyOne(search, node), (first) => applyUpTo(search, first, goal))

/** Applies one entry, or in a large batch all entries through the next notable one. */
export const applyNext: SearchMove = (search, node) => {
  const { lastApplied, commitIndex } = node.view
  const [goal = 0] = indexesToTry(search, node, lastApplied + 1, commitIndex)
  return applyThrough(search, node, goal)
}

/**
 * Applies entries through the logged lastApplied, or through commitIndex if lastApplied is not
 * logged. Applies at least one entry, and returns no nodes if ApplyEntry is not enabled. If the
 * line lists ApplyEntry more than once, returns a node for every possible lastApplied.
 */
export const applyEntries: SearchMove = (search, start) => {
  const goal = search.line.state?.lastApplied ?? start.view.commitIndex
  const [first] = attempt(search, start, 'ApplyEntry')
  if (first === undefined) return []
  if (isListedTwice(search, 'ApplyEntry')) return repeating(search, [first], applyNext)
  return applyUpTo(search, first, goal)
}

/**
 * Applies the remaining entries through index `goal`, from a node that has just applied an entry.
 *
 * A restarted server reapplies its entire log, so only the last ApplyEntry is evaluated. This is
 * sound because the action is enabled whenever lastApplied < commitIndex, and the checker neither
 * executes commands nor updates sessions when it applies an entry.
 */
const applyUpTo = (search: LineSearch, first: SearchNode, goal: number): readonly SearchNode[] =>
  goal <= first.view.lastApplied
    ? [first]
    : attempt(search, search.context.assign(first, { lastApplied: goal - 1 }), 'ApplyEntry')

/**
 * Returns the possible last indexes of a new snapshot: the logged one, or else every index that the
 * server could have applied. A leader may have committed more entries than it has logged.
 */
const snapshotEnds = (search: LineSearch, node: SearchNode): readonly number[] => {
  const { line } = search
  const { view } = node
  const logged = line.state?.snapshot?.lastIncludedIndex
  if (logged !== undefined) return [logged]
  const first = Math.max(view.lastApplied, lastIncluded(view) + 1)
  const last = isLeader(node) ? lastIndex(view) : view.commitIndex
  if (!isLargeBatch(search, last + 1 - first)) return everyIndex(first, last)
  const { lastApplied, commitIndex = last } = line.state ?? {}
  const highest = Math.min(last, lastApplied ?? commitIndex)
  return namesOf(line).length === 0
    ? hiddenIndexes(search, node, first, highest)
    : everyIndex(first, Math.max(first, highest))
}

/**
 * Applies entries through the next committed configuration entry, without returning a node for each
 * entry in between. Returns no nodes if there is no such configuration entry.
 */
export const applyNextChange: SearchMove = (search, node) => {
  const index = nextUnappliedChange(node.view)
  return index === undefined ? [] : applyThrough(search, node, index)
}

/**
 * Applies one or more entries for a line that lists ApplyEntry. With ConfigurationAppliedLate and
 * no logged lastApplied, the result includes a node for each configuration entry along the way.
 *
 * @param isRepeated true if the next listed action is ApplyEntry too, and can apply the rest of a batch
 */
export const applyListedEntries = (
  search: LineSearch,
  start: SearchNode,
  isRepeated: boolean,
): readonly SearchNode[] => {
  if (isRepeated && isLargeBatch(search, search.line.actions?.length ?? 0))
    return attempt(search, start, 'ApplyEntry')
  const isLogged = search.line.state?.lastApplied !== undefined
  if (isLogged || !search.context.options.ConfigurationAppliedLate)
    return applyEntries(search, start)
  return repeating(search, applyOne(search, start), applyNextChange)
}

/** Takes a snapshot, after committing and applying the entries that it must cover (§7). */
export const takeSnapshot: SearchMove = (search, start) =>
  chain(snapshotEnds(search, start), (end) => {
    const committed =
      end > start.view.commitIndex && isLeader(start)
        ? commitEachIndex(search, start).filter(({ view }) => view.commitIndex >= end)
        : [start]
    return chain(committed, (node) => {
      const applied = end > node.view.lastApplied ? applyThrough(search, node, end) : [node]
      return chain(applied, (ready) => attempt(search, ready, 'TakeSnapshot'))
    })
  })
