/**
 * Keeps the cost of a line proportional to the size of its batch. The specification appends, writes and applies
 * one entry at a time, and can commit any index. Combining every commit with every write and every input would
 * take at least quadratic time, so within a large batch, the search stops only at *notable* indexes.
 *
 * This loses no match. A higher index enables every action that a lower one does, so an index in between
 * matters only if the step leaves it in a variable or a message, and a logged value makes it notable. An unlogged
 * value either can still be reached on a later line, or makes the search try every index.
 */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import type { LineSearch } from './CheckContext.ts'
import { nextUnappliedChange } from './MembershipChanges.ts'
import type { SearchNode } from './Path.ts'

/** The search takes up to this many entries one by one, so that a report can show every step and attempt. */
const SMALL_BATCH = 32

/** Returns true if the search should skip ahead among `size` entries or writes. */
export const isLargeBatch = ({ context }: LineSearch, size: number): boolean =>
  size > SMALL_BATCH || context.skipsInSmallBatches

/** Returns the log indexes that a line shows. */
const loggedIndexes = (line: TraceLine, covered: number): readonly (number | undefined)[] => {
  const { state = {}, args, message = {}, sent = [] } = line
  return [
    state.commitIndex,
    state.lastApplied,
    state.durableIndex,
    state.readIndex,
    state.snapshot?.lastIncludedIndex,
    observedLastIndex(state, covered),
    args?.N,
    ...[message, ...sent].flatMap((m) => [m.leaderCommit, m.matchIndex, m.lastIncludedIndex]),
  ]
}

/** Returns the indexes at which committing or applying can enable an action of the node's server. */
const enablingIndexes = (
  { context: { evaluate } }: LineSearch,
  { server, state, view }: SearchNode,
): readonly (number | undefined)[] => {
  const last = lastIndex(view)
  const changes = [
    evaluate('LatestConfigurationIndex', [server, last], state) as number,
    nextUnappliedChange(view),
  ]
  if (textOf(view.role) !== 'Leader') return changes
  const earlierTerms = [server, view.currentTerm - 1, lastIncluded(view) + 1, last]
  const termStart = (evaluate('LastUpToTerm', earlierTerms, state) as number) + 1
  return [...changes, termStart, view.readIndex]
}

/** Returns the notable indexes above `after`, in ascending order. */
export const notableIndexes = (
  search: LineSearch,
  node: SearchNode,
  after: number,
): readonly number[] => {
  const logged = loggedIndexes(search.line, lastIncluded(node.view))
  return [...new Set([...logged, ...enablingIndexes(search, node)])]
    .filter((index): index is number => index !== undefined && index > after)
    .sort((a, b) => a - b)
}

/** Returns the indexes from `first` through `last`. */
export const everyIndex = (first: number, last: number): readonly number[] =>
  Array.from({ length: Math.max(0, last + 1 - first) }, (_, k) => first + k)

/** Returns the indexes from `first` through `last`, or of a large batch only the notable ones and `last`. */
export const indexesToTry = (
  search: LineSearch,
  node: SearchNode,
  first: number,
  last: number,
): readonly number[] =>
  first < last && isLargeBatch(search, last + 1 - first)
    ? [...notableIndexes(search, node, first - 1).filter((index) => index < last), last]
    : everyIndex(first, last)

/**
 * Returns true if a leader's step can depend on a commitIndex that neither the line shows nor a later line can
 * reach. For example, a deposed leader keeps its commitIndex, but can commit no more.
 */
export const hidesCommit = ({ line }: LineSearch): boolean => {
  const { action, actions = [], state, sent } = line
  if (state?.commitIndex === undefined) return action !== 'CompleteWrite'
  const commitsTwice =
    actions.indexOf('AdvanceCommitIndex') < actions.lastIndexOf('AdvanceCommitIndex')
  const mayHideLeaderCommit =
    sent?.some((m) => m.type === 'AppendEntriesRequest' && m.leaderCommit === undefined) ??
    namesOf(line).includes('AppendEntries')
  return commitsTwice && mayHideLeaderCommit
}
