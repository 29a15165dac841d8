/**
 * Narrows down the candidates for an AppendEntries response that was logged without its matchIndex.
 * In a long run, thousands of earlier responses can match such a line. Most of them acknowledge
 * nothing new and have the same effect on the leader, so one can represent them all.
 */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import { lastIndex, type ServerView } from '../observed/ServerView.ts'
import type { CheckContext } from './CheckContext.ts'

/**
 * Returns the matchIndex that a response from `source` must exceed to give the receiver new
 * information. Returns Infinity if the receiver is a follower or is in a different term.
 */
export const knownMatchIndex = (view: ServerView, source: string, term: number): number => {
  const role = textOf(view.role)
  if (role === 'Follower' || view.currentTerm !== term) return Infinity
  return role === 'Leader' ? ((field(view.matchIndex as FunctionValue, source) ?? 0) as number) : 0
}

/**
 * Returns true if a response acknowledges an index past the end of the leader's log. When both the
 * log length and the response are ambiguous, such a response belongs to a different possible
 * state. Returns false for a response that was sent by a divergent line.
 */
export const exceedsLog = (
  { sent }: CheckContext,
  message: FunctionValue,
  view: ServerView,
): boolean =>
  textOf(view.role) === 'Leader' &&
  fieldOf(message, 'term') === view.currentTerm &&
  ((field(message, 'matchIndex') ?? 0) as number) > lastIndex(view) &&
  !sent.isDivergent(message)

/**
 * Returns true if a response fits an unlogged matchIndex only by acknowledging entries that its sender has since lost
 * in a crash. It then comes from a possible state in which they were durable, which the restart has ruled out.
 */
export const isRuledOutByCrash = (
  { options, terms }: CheckContext,
  observed: ObservedMessage,
  message: FunctionValue,
): boolean => {
  if (!options.AsynchronousStorage || observed.matchIndex !== undefined) return false
  const record = terms.get(fieldOf(message, 'source'), numberAt(message, 'term'))
  return ((field(message, 'matchIndex') ?? 0) as number) > (record?.lastIndex ?? Infinity)
}

/**
 * Infers a response's `success` and `matchIndex` from a line that logs an increase in the leader's
 * matchIndex for the sender. Returns undefined if there is nothing to infer.
 */
export const inferAcknowledgment = (
  observed: ObservedMessage,
  { state }: TraceLine,
  views: () => readonly ServerView[],
) => {
  const { type, source, term, success } = observed
  if (type !== 'AppendEntriesResponse' || success === false || 'matchIndex' in observed)
    return undefined
  const matchIndex = state?.matchIndex?.[source ?? '']
  if (matchIndex === undefined || source === undefined || term === undefined) return undefined
  const known = Math.min(...views().map((view) => knownMatchIndex(view, source, term)))
  return matchIndex > known ? { success: true, matchIndex } : undefined
}
