/**
 * After a deviating line, the checker assumes that unlogged variables changed as in the closest
 * valid step. They may instead have stayed the same. For example, a server that denies a vote that
 * the specification would grant has not set votedFor.
 *
 * The checker tracks that alternative as the server's fallback state, and switches to it if a later
 * line matches only the fallback. This avoids reporting a second deviation. The fallback is kept
 * out of the set of possible states so that it does not multiply them.
 */
import { sameState } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckerState } from '../state/CheckerState.ts'
import type { SearchNode } from '../search/Path.ts'
import { searchLine, type LineSearchResult } from '../search/Search.ts'
import { BENIGN } from '../search/Strategy.ts'

/**
 * Searches for action sequences that match a line, starting from the server's fallback state.
 * Returns undefined if the server has no fallback state or nothing matches.
 */
export const searchFromFallback = (
  { context, fallbackStates, limits }: CheckerState,
  line: TraceLine,
): LineSearchResult | undefined => {
  const fallbackState = fallbackStates.get(line.server)
  const found =
    fallbackState &&
    searchLine(context, [fallbackState], line, { limit: limits.perLine, strategy: BENIGN })
  return found?.nodes.length === 0 ? undefined : found
}

/**
 * Sets the fallback state of the line's server. Clears it instead if `fallbackState` is undefined
 * or equals the state of a node in `reached`.
 */
export const setFallbackState = (
  { fallbackStates, context }: CheckerState,
  { server }: TraceLine,
  fallbackState: State | undefined,
  reached: readonly SearchNode[],
): void => {
  const isReached = fallbackState && reached.some(({ state }) => sameState(state, fallbackState))
  context.undo.set(fallbackStates, server, isReached ? undefined : fallbackState)
}

/**
 * Advances the fallback state past a matched line, or drops the fallback state if the line does not
 * match from there.
 *
 * @param reached the search results that matched the line
 */
export const advanceFallbackState = (
  checkerState: CheckerState,
  line: TraceLine,
  reached: readonly SearchNode[],
): void => {
  if (!checkerState.fallbackStates.has(line.server)) return
  const next = searchFromFallback(checkerState, line)?.nodes[0]?.state
  setFallbackState(checkerState, line, next, reached)
}
