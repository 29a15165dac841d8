/** Infers the benign deviation `term-starts-with-configuration` if the leader did not log its log. */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { repeatedConfiguration, withEntry } from '../catalog/ElectionVariants.ts'
import { matchesEntry } from '../observed/Observation.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { createLineSearch, rootNode, situationOf } from '../search/CheckContext.ts'
import { isLeader } from '../search/Moves.ts'
import { type CheckerState, fullLogOrPlaceholders, statesOf } from './CheckerState.ts'

/**
 * Appends a configuration entry to a leader's log if `line` receives that entry as the first of the
 * leader's term, and the entry repeats the leader's configuration. Returns true if it did so.
 */
export const inferFirstEntry = (
  checkerState: CheckerState,
  { message = {} }: TraceLine,
): boolean => {
  const { context, states } = checkerState
  const { source, term, prevLogIndex, entries: [first] = [] } = message
  if (source === undefined || term === undefined || first?.configuration === undefined) return false
  const search = createLineSearch(context, { server: source }, 0)
  if (context.terms.get(search.i, term)?.omitsSends !== true) return false
  const extended = statesOf(checkerState, source).flatMap((state) => {
    const node = rootNode(search, state)
    const { view } = node
    const isNewLeader =
      isLeader(node) && view.currentTerm === term && termOfEntry(view, lastIndex(view)) !== term
    if (!isNewLeader || lastIndex(view) !== prevLogIndex) return []
    const situation = situationOf(search, node)
    const entry = repeatedConfiguration(situation)
    if (!matchesEntry(entry, first)) return []
    const log = checkerState.spec.interner.append(fullLogOrPlaceholders(checkerState, node), entry)
    context.sent.keepLog(search.i, term, log)
    return [withEntry(situation, state, entry)]
  })
  if (extended.length > 0) context.undo.set(states, search.i, extended)
  return extended.length > 0
}
