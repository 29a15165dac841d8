/**
 * Keeps the cost of a line proportional to the size of its batch. The specification appends, writes and applies
 * one entry at a time, and can commit any index. Combining every commit with every write and every input would
 * take at least quadratic time, so within a large batch, the search stops only at *notable* indexes.
 *
 * A higher index enables every action that a lower one does, so an index in between matters only if the step
 * leaves it in a variable or a message, and a logged value makes it notable. An unlogged value either can still
 * be reached on a later line, or makes the search try every index. Only `hiddenIndexes` can lose a match.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { lastIncluded, lastIndex } from '../observed/ServerView.ts'
import type { LineSearch } from './CheckContext.ts'
import { nextUnappliedChange } from './MembershipChanges.ts'
import type { SearchNode } from './Path.ts'

/** The search takes up to this many entries one by one, so that a report can show every step and attempt. */
export const SMALL_BATCH = 32

/** Returns true if the search should skip ahead among `size` entries or writes. */
export const isLargeBatch = ({ strategy, line }: LineSearch, size: number): boolean =>
  strategy.skipsAhead ||
  size > (namesOf(line).length > 0 ? SMALL_BATCH : strategy.smallUnnamedBatch)

/** Returns the index after which a whole log must start, if the line also shows where it ends. */
const impliedSnapshotIndex = ({ log, ...state }: ObservedState): number | undefined => {
  const last = observedLastIndex(state)
  return log === undefined || last === undefined ? undefined : last - log.length
}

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
    impliedSnapshotIndex(state),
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

/** Each value of a hidden variable is a possible state, so more values than this would only reach a limit slowly. */
const MAX_HIDDEN_VALUES = 1000

/**
 * Returns the values to try for an unlogged readIndex or snapshot, which only a later line can refute. If the search
 * skips ahead, these are only the notable indexes. A later line that shows a skipped snapshot is a benign
 * deviation, and one that shows a skipped readIndex is inconclusive (`CurrentSearch.ts`).
 */
export const hiddenIndexes = (
  search: LineSearch,
  node: SearchNode,
  first: number,
  last: number,
): readonly number[] => {
  if (search.strategy.skipsAhead) return indexesToTry(search, node, first, last)
  if (last - first < MAX_HIDDEN_VALUES) return everyIndex(first, last)
  search.budget.left = 0
  return []
}

/** Returns true if the step may begin a read round, which records a commitIndex that the line does not show. */
export const hidesReadIndex = ({ context, line }: LineSearch): boolean => {
  if (!context.options.ReadIndex || line.state?.readIndex !== undefined) return false
  const names = namesOf(line)
  return names.length === 0 ? line.message === undefined : names.includes('BeginReadRound')
}

/**
 * Returns true if the line lists an action more than once. The logged values then do not describe
 * every occurrence of the action.
 */
export const isListedTwice = (
  { line: { actions: listed = [] } }: LineSearch,
  name: ActionName,
): boolean => listed.indexOf(name) < listed.lastIndexOf(name)

/**
 * Returns the lowest commitIndex that can matter although neither the line shows it nor a later line can reach it,
 * or Infinity if there is none. For example, a deposed leader keeps its commitIndex, but can commit no more.
 */
export const lowestHiddenCommit = (search: LineSearch): number => {
  const { action, state = {}, sent } = search.line
  const mayHideLeaderCommit =
    sent?.some((m) => m.type === 'AppendEntriesRequest' && m.leaderCommit === undefined) ??
    namesOf(search.line).includes('AppendEntries')
  if (isListedTwice(search, 'AdvanceCommitIndex') && mayHideLeaderCommit) return 0
  if (state.commitIndex !== undefined || action === 'CompleteWrite') return Infinity
  const announced = (sent ?? []).map(({ leaderCommit = 0 }) => leaderCommit)
  return Math.max(state.lastApplied ?? 0, ...announced)
}
