/**
 * Limits the candidates for a partially logged AppendEntries request or response. In a long run,
 * thousands of earlier messages can match such a line, so trying each would take quadratic time. Both
 * filters work on the bounds of a range of messages, so the scan can skip that range without reading it.
 */
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { fieldOf, textOf, typeOf } from '../observed/Records.ts'
import { lastIncluded, type ServerView, termOfEntry } from '../observed/ServerView.ts'
import type { MessageRange } from '../sent/MessageRows.ts'
import type { CheckContext, LineSearch } from './CheckContext.ts'
import { areRoundsOver } from './ReadRounds.ts'
import { knownMatchIndex } from './Responses.ts'

const rangeOf = (message: FunctionValue): MessageRange => {
  const valueOf = (name: string): number => {
    const value = fieldOf(message, name)
    return typeof value === 'object' ? (value as SequenceValue).length : Number(value)
  }
  const source = textOf(fieldOf(message, 'source')) as string
  return { type: typeOf(message), source, low: valueOf, high: valueOf }
}

/** Returns the value of a field if it is the same in all messages of a range. */
const onlyValue = ({ low, high }: MessageRange, name: string): number | undefined =>
  low(name) === high(name) ? low(name) : undefined

/**
 * Returns true if the search allows no deviation, and the server handles the message in its state from
 * before the line. A line that lists a Restart first, for example, handles it with a lower commitIndex.
 */
const isOrdinaryReceive = ({ tolerates, line }: LineSearch): boolean => {
  const [first] = (line.actions ?? []).filter((name) => name !== 'UpdateTerm')
  return tolerates === 'nothing' && (first === undefined || first.startsWith('Handle'))
}

/** Returns a name for the effect of some responses of one term, if it is known to be the same for all. */
const effectOfResponses = (
  range: MessageRange,
  views: readonly ServerView[],
  term: number,
): string | undefined => {
  const { source, low, high } = range
  const matched = Math.min(...views.map((view) => knownMatchIndex(view, source, term)))
  const isPastRound = views.every(({ readRound }) => high('readRound') < readRound)
  const round = isPastRound ? 'past' : onlyValue(range, 'readRound')
  if (round === undefined) return undefined
  if (low('success') === 1) return high('matchIndex') <= matched ? `none ${round}` : undefined
  if (high('conflictIndex') === 0) return `decrement ${round}`
  // nextIndex stays above matchIndex, so all hints up to matchIndex + 1 lower it to the same value.
  const isStaleHint =
    high('conflictTerm') === 0 && low('conflictIndex') > 0 && high('conflictIndex') <= matched + 1
  return isStaleHint ? `reset ${round}` : undefined
}

/** Returns a name for the effect of some requests of one term, if it is known to be the same for all. */
const effectOfRequests = (
  context: CheckContext,
  range: MessageRange,
  views: readonly ServerView[],
  { prevLogIndex, entries }: ObservedMessage,
): string | undefined => {
  const round = areRoundsOver(context, range) ? 'past' : onlyValue(range, 'readRound')
  if (round === undefined) return undefined
  const commitsNothing = views.every(({ commitIndex }) => range.high('leaderCommit') <= commitIndex)
  if (prevLogIndex !== undefined && entries !== undefined && commitsNothing)
    return `append ${round}`
  if (round !== 'past') return undefined
  // A leader that only serves reads repeats the same heartbeat in every round.
  const values = ['prevLogIndex', 'entries', 'leaderCommit'].map((name) => onlyValue(range, name))
  return values.includes(undefined) ? undefined : `past ${values.join()}`
}

export interface RepeatFilter {
  readonly add: (candidate: FunctionValue) => void
  /** Returns true if every message in the range has the same effect as a candidate that was added. */
  readonly has: (range: MessageRange) => boolean
}

/**
 * Creates a filter that keeps one of the messages that match `observed` and have the same effect in
 * each of the receiver's possible states.
 */
export const createRepeatFilter = (
  search: LineSearch,
  observed: ObservedMessage,
  views: readonly ServerView[],
): RepeatFilter => {
  const isOrdinary = isOrdinaryReceive(search)
  const hasSourceAndTerm = observed.source !== undefined && observed.term !== undefined
  const effectOf = (range: MessageRange): string | undefined => {
    const { type, source } = range
    const isResponse = type === 'AppendEntriesResponse'
    if (!isResponse && type !== 'AppendEntriesRequest') return undefined
    if (!isOrdinary && !(isResponse && hasSourceAndTerm)) return undefined
    if (isOrdinary && views.every(({ currentTerm }) => range.high('term') < currentTerm))
      return `${source} ${type} of an earlier term`
    const term = onlyValue(range, 'term')
    if (term === undefined) return undefined
    const effect = isResponse
      ? effectOfResponses(range, views, term)
      : effectOfRequests(search.context, range, views, observed)
    return effect && `${source} ${term} ${effect}`
  }
  const effects = new Set<string | undefined>()
  return {
    add: (candidate) => {
      // A divergent request can have other entries than the requests that it would stand for.
      if (search.context.sent.isDivergent(candidate)) return
      const effect = effectOf(rangeOf(candidate))
      if (effect !== undefined) effects.add(effect)
    },
    has: (range) => effects.size > 0 && effects.has(effectOf(range)),
  }
}

/** Returns true if a follower is certain to accept every request in the range. */
const acceptsAll = (view: ServerView, range: MessageRange): boolean => {
  const { low, high } = range
  if (textOf(view.role) !== 'Follower' || low('term') < view.currentTerm) return false
  if (high('prevLogIndex') < lastIncluded(view)) return true
  const term = onlyValue(range, 'prevLogTerm')
  const ends = [low('prevLogIndex'), high('prevLogIndex')]
  return term !== undefined && ends.every((index) => termOfEntry(view, index) === term)
}

/**
 * Returns a filter that rejects the AppendEntries requests whose response cannot be among the line's
 * logged sends. Returns undefined if the request's own fields already narrow the scan, or the sends
 * cannot.
 */
export const fitsLoggedResponse = (
  search: LineSearch,
  { prevLogIndex, leaderCommit }: ObservedMessage,
  views: readonly ServerView[],
): ((range: MessageRange) => boolean) | undefined => {
  const { context, line } = search
  if (!isOrdinaryReceive(search) || !line.sent || (prevLogIndex ?? leaderCommit) !== undefined)
    return undefined
  const mayAcknowledge = ({ low, high }: MessageRange, index: number | undefined): boolean =>
    index === undefined ||
    (index <= high('prevLogIndex') + high('entries') &&
      // With AsynchronousStorage, a response acknowledges only the durable part of a request.
      (context.options.AsynchronousStorage || index >= low('prevLogIndex') + low('entries')))
  const responses = line.sent.filter(({ type }) => !type || type === 'AppendEntriesResponse')
  return (range) =>
    range.type !== 'AppendEntriesRequest' ||
    // A line can show a server that adopts a request's term, but has not responded yet.
    views.some(({ currentTerm }) => range.high('term') > currentTerm) ||
    responses.some(
      ({ success, matchIndex }) =>
        (success !== false && mayAcknowledge(range, matchIndex)) ||
        (success !== true && !views.every((view) => acceptsAll(view, range))),
    )
}
