/** Infers that a term starts with a configuration entry, if its leader did not log that entry. */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { matchesRecord } from '../observed/Observation.ts'
import { lastIndex, termOfEntry } from '../observed/ServerView.ts'
import { type CheckerState, setStates, statesOf } from './CheckerState.ts'
import type { SafeDeviation } from '../principles/Deviations.ts'
import { appendEntry, repeatedConfiguration } from '../principles/Entries.ts'
import { emptyStep, hasRole } from '../principles/Step.ts'

/**
 * Appends a configuration entry to a leader's log if `line` receives that entry as the first of the
 * leader's term, and the entry repeats the leader's configuration. Returns the resulting deviations.
 */
export const inferFirstEntry = (
  checkerState: CheckerState,
  { message = {} }: TraceLine,
): readonly SafeDeviation[] => {
  const { context } = checkerState
  const { source, term, prevLogIndex, entries: [first] = [] } = message
  if (source === undefined || term === undefined || first?.configuration === undefined) return []
  const i = context.vocabulary.server(source)
  if (context.terms.get(i, term)?.unloggedSender === undefined) return []
  const extended = statesOf(checkerState, source).flatMap((state) => {
    const step = emptyStep(context, source, state)
    const { view } = step
    const isNewLeader =
      hasRole(step, 'Leader') &&
      view.currentTerm === term &&
      termOfEntry(view, lastIndex(view)) !== term
    if (!isNewLeader || lastIndex(view) !== prevLogIndex) return []
    const entry = repeatedConfiguration(step)
    return (matchesRecord(entry, first) ? appendEntry(step, entry) : undefined) ?? []
  })
  for (const step of extended) {
    context.sent.keepLog(i, term, context.fullLogOf(step))
    context.terms.recordState(step, true)
  }
  if (extended.length > 0) setStates(checkerState, i, extended)
  return extended[0]?.deviations ?? []
}
