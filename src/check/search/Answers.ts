/**
 * Answers to AppendEntries of which a line does not show how much they acknowledge. Every answer ever
 * sent may be the one received, thousands in a long run; yet a leader does the same with most of them.
 */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import { field, fieldOf, textOf } from '../observed/Records.ts'
import { lastIndex, type ServerView } from '../observed/ServerView.ts'
import type { CheckContext } from './Scene.ts'

/** The matchIndex of the sender that an answer has to exceed for its receiver to learn from it. */
const knownTo = (view: ServerView, source: string, term: number): number => {
  const role = textOf(view.role)
  if (role === 'Follower' || view.currentTerm !== term) return Infinity
  return role === 'Leader' ? (fieldOf(view.matchIndex as FunctionValue, source) as number) : 0
}

/**
 * Up to which index an answer without a matchIndex tells its receiver nothing new, whichever of the
 * states that fit it is in; undefined where the message is none, or shows too little for that.
 */
export const acknowledgedBefore = (
  observed: ObservedMessage,
  views: readonly ServerView[],
): number | undefined => {
  if (!('type' in observed) || observed.type !== 'AppendEntriesResponse') return undefined
  const { source, term, success, matchIndex } = observed
  if (source === undefined || term === undefined) return undefined
  if (success === false || matchIndex !== undefined) return undefined
  return Math.min(...views.map((view) => knownTo(view, source, term)))
}

/** How many of the last indexes of a log are tried one by one. */
const mostIndexes = 100

/**
 * The answers that an observed one can be of which matchIndex alone is missing: all that tell the receiver
 * something new, and one that does not. Undefined where more is missing, or they are not found so.
 */
export const answersLike = (
  { sent, vocabulary }: CheckContext,
  observed: ObservedMessage,
  views: readonly ServerView[],
): readonly FunctionValue[] | undefined => {
  const known = acknowledgedBefore(observed, views)
  if (known === undefined || !('success' in observed)) return undefined
  const found: FunctionValue[] = []
  const last = Math.max(0, ...views.map(lastIndex))
  for (let index = last; index >= Math.max(0, last - mostIndexes); index--) {
    const message = vocabulary.whole(observed, { matchIndex: index })
    if (message === undefined) return undefined
    if (!sent.has(message)) continue
    found.push(message)
    if (index <= known) return found
  }
  return undefined
}

/**
 * Whether an answer acknowledges more than its leader has. Where a line leaves open both how long the log is and
 * which answer came, such a one belongs to another of the logs, unless its sender differs from the paper.
 */
export const exceedsLog = (
  { sent }: CheckContext,
  message: FunctionValue,
  view: ServerView,
): boolean =>
  textOf(view.role) === 'Leader' &&
  fieldOf(message, 'term') === view.currentTerm &&
  ((field(message, 'matchIndex') ?? 0) as number) > lastIndex(view) &&
  !sent.isForeign(message)

/** What an answer acknowledged, where the line shows that it moved the leader's matchIndex there. */
export const acknowledgedIn = (
  observed: ObservedMessage,
  { state }: TraceLine,
  views: () => readonly ServerView[],
) => {
  const matchIndex = state?.matchIndex?.[observed.source ?? '']
  if (matchIndex === undefined || 'matchIndex' in observed) return undefined
  const known = acknowledgedBefore(observed, views()) ?? Infinity
  return matchIndex > known ? { success: true, matchIndex } : undefined
}
