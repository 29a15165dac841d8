/** Chooses the search for a line, which depends on whether a crash came before it. */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { Tolerance } from '../search/CheckContext.ts'
import { endsInterruptedStep, searchInterruptedStep } from '../search/InterruptedStep.ts'
import { searchLostLines, searchPendingWrites } from '../search/LostLines.ts'
import { type LineSearchResult, searchLine } from '../search/Search.ts'
import { type CheckerState, mayFollowLostLines, statesOf } from './CheckerState.ts'

const searchOnce = (
  checkerState: CheckerState,
  line: TraceLine,
  tolerates: Tolerance,
): LineSearchResult => {
  const { context, limits, lookaheadCache, interruptedSteps, fallbackStates } = checkerState
  const cached = tolerates === 'nothing' ? lookaheadCache.get(line) : undefined
  if (cached !== undefined) return cached
  const states = statesOf(checkerState, line.server)
  const options = { limit: limits.perLine, tolerates }
  const mayHaveLostLines = mayFollowLostLines(checkerState, line)
  if (endsInterruptedStep(line)) {
    const fallback = tolerates === 'nothing' ? undefined : fallbackStates.get(line.server)
    const starts = fallback === undefined ? states : [...states, fallback]
    const previous = interruptedSteps.get(line.server)
    const found = searchInterruptedStep(context, starts, line, options, previous)
    if (found.nodes.length > 0 || !mayHaveLostLines) return found
  }
  if (mayHaveLostLines) return searchLostLines(context, states, line, options)
  const found = searchLine(context, states, line, options)
  if (found.nodes.length > 0 || tolerates === 'nothing') return found
  if (namesOf(line)[0] !== 'Restart') return found
  return searchPendingWrites(context, states, line, options)
}

/**
 * Searches for paths that match a line, starting from the server's possible states. A small batch can exceed the
 * limits too, if the line names no action, so the search then skips ahead in batches of every size.
 */
const searchWithinLimits: typeof searchOnce = (checkerState, line, tolerates) => {
  const { context, limits, lookaheadCache } = checkerState
  const found = searchOnce(checkerState, line, tolerates)
  const isDecided =
    (!found.limitReached && found.nodes.length <= limits.states) ||
    (tolerates === 'suspicious' && found.nodes.length > 0)
  if (isDecided || context.skipsInSmallBatches) return found
  context.undo.assign(context, 'skipsInSmallBatches', true)
  if (tolerates === 'nothing') lookaheadCache.delete(line)
  const retried = searchOnce(checkerState, line, tolerates)
  // Deviations are rare, so they are no reason to shorten the reports on later lines.
  if (tolerates !== 'nothing') context.undo.assign(context, 'skipsInSmallBatches', false)
  return retried
}

/**
 * Returns true if a line fails only because its readIndex is one that the search may have skipped. For example, a
 * leader commits 5,000 entries on the line that begins a read round, and only its next line shows readIndex.
 */
const showsSkippedReadIndex = (
  checkerState: CheckerState,
  line: TraceLine,
  tolerates: Tolerance,
): boolean => {
  const { readIndex = 0, ...state } = line.state ?? {}
  return (
    readIndex > 0 &&
    searchOnce(checkerState, { ...line, state }, tolerates).nodes.some(
      ({ view }) =>
        view.readIndex > 0 && view.readIndex < readIndex && readIndex < view.commitIndex,
    )
  )
}

/** Like `searchWithinLimits`, but counts a failure that skipping may have caused as reaching the limit. */
export const search: typeof searchOnce = (checkerState, line, tolerates) => {
  const found = searchWithinLimits(checkerState, line, tolerates)
  const mayHaveSkipped = found.nodes.length === 0 && checkerState.context.skipsInSmallBatches
  return mayHaveSkipped && showsSkippedReadIndex(checkerState, line, tolerates)
    ? { ...found, limitReached: true }
    : found
}
