/** Searches a line from its server's possible states, within the limits. */
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { endsInterruptedStep, searchInterruptedStep } from '../search/InterruptedStep.ts'
import { searchLostLines, searchPendingWrites } from '../search/LostLines.ts'
import { type LineSearchResult, searchLine } from '../search/Search.ts'
import { EXACT, type Strategy } from '../search/Strategy.ts'
import {
  type CheckerState,
  mayFollowLostLines,
  save,
  startSearch,
  statesOf,
} from './CheckerState.ts'
import { NEXT_INDEX_MOVED } from '../principles/Deviations.ts'
import { isLeader } from '../search/Moves.ts'
import { withDeviations } from '../search/Path.ts'
import { receivedBy } from '../search/Received.ts'
import { recordPossibleSends } from '../search/UnloggedSends.ts'

/** Chooses the search for a line, which depends on whether a crash came before it. */
const searchOnce = (
  checkerState: CheckerState,
  line: TraceLine,
  strategy: Strategy,
): LineSearchResult => {
  const { context, limits, interruptedSteps, fallbackStates } = checkerState
  const states = statesOf(checkerState, line.server)
  const options = { limit: limits.perLine, strategy }
  // The closest step starts from the possible states, because the report compares the line with them.
  const isSafe = strategy.mayDeviate && !strategy.mayMismatch
  const mayHaveLostLines = !strategy.mayMismatch && mayFollowLostLines(checkerState, line)
  if (endsInterruptedStep(line)) {
    const fallback = isSafe ? fallbackStates.get(line.server) : undefined
    const starts = fallback === undefined ? states : [...states, fallback]
    const previous = interruptedSteps.get(line.server)
    const found = searchInterruptedStep(context, starts, line, options, previous)
    if (found.nodes.length > 0 || !(mayHaveLostLines || strategy.mayMismatch)) return found
  }
  if (mayHaveLostLines) return searchLostLines(context, states, line, options)
  const found = searchLine(context, states, line, options)
  if (found.nodes.length > 0 || !isSafe || namesOf(line)[0] !== 'Restart') return found
  return searchPendingWrites(context, states, line, options)
}

/**
 * Searches for paths that match a line. A small batch can exceed the limits too, if the line names no action, so
 * the search then starts over and skips ahead in batches of every size.
 */
export const search: typeof searchOnce = (checkerState, line, strategy) => {
  const { context, limits } = checkerState
  const found = searchOnce(checkerState, line, strategy)
  const { nodes, limitReached } = found
  const isDecided = !limitReached && (strategy.mayMismatch || nodes.length <= limits.states)
  if (isDecided || (strategy.maySuspect && nodes.length > 0)) return found
  if (!strategy.mayDeviate) context.undo.assign(checkerState, 'hasSkipped', true)
  return searchOnce(checkerState, line, { ...strategy, skipsAhead: true })
}

/**
 * Returns true if a line fails only because its readIndex is one that an earlier search may have skipped. For
 * example, a leader commits 5,000 entries on the line that begins a read round, and only its next line shows readIndex.
 */
export const showsSkippedReadIndex = (checkerState: CheckerState, line: TraceLine): boolean => {
  const { readIndex = 0, ...state } = line.state ?? {}
  return (
    checkerState.hasSkipped &&
    readIndex > 0 &&
    search(checkerState, { ...line, state }, EXACT).nodes.some(
      ({ view }) =>
        view.readIndex > 0 && view.readIndex < readIndex && readIndex < view.commitIndex,
    )
  )
}

/**
 * Retries a line that does not log where its received request starts, assuming that the leaders
 * that omit their sends have chosen nextIndex freely. Returns undefined, and changes nothing, if the
 * line still does not match.
 */
export const searchWithFreeNextIndex = (
  checkerState: CheckerState,
  line: TraceLine,
): LineSearchResult | undefined => {
  const { context } = checkerState
  if (context.isNextIndexFree || receivedBy(line)?.prevLogIndex !== undefined) return undefined
  const checkpoint = save(checkerState)
  context.undo.assign(context, 'isNextIndexFree', true)
  for (const server of context.header.servers) {
    const { search: sender, starts } = startSearch(checkerState, { server })
    const leaders = starts
      .filter(isLeader)
      .filter(({ view }) => context.terms.get(sender.i, view.currentTerm)?.unloggedSender)
    recordPossibleSends(sender, leaders)
  }
  const found = search(checkerState, line, EXACT)
  if (found.nodes.length === 0) checkpoint.restore()
  checkpoint.release()
  const nodes = found.nodes.map((node) => withDeviations(node, [NEXT_INDEX_MOVED]))
  return nodes.length === 0 ? undefined : { ...found, nodes }
}
