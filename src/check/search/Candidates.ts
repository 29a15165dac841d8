/**
 * Limits the candidates for a partially logged AppendEntries request or response. In a long run,
 * thousands of earlier messages can match such a line, so trying each would take quadratic time. Both
 * filters work on the bounds of a range of messages, so the scan can skip that range without reading it.
 */
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { fieldOf, textOf, typeOf } from '../observed/Records.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { observedLastIndex } from '../observed/Observation.ts'
import { lastIncluded, lastIndex, type ServerView, termOfEntry } from '../observed/ServerView.ts'
import type { MessageRange } from '../sent/MessageRows.ts'
import type { LineSearch } from './CheckContext.ts'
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
const isOrdinaryReceive = ({ strategy, line }: LineSearch): boolean => {
  const [first] = (line.actions ?? []).filter((name) => name !== 'UpdateTerm')
  return !strategy.mayDeviate && (first === undefined || first.startsWith('Handle'))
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

/** Returns true if all requests in the range follow one entry, which the server does not have. */
const lacksEntry = (view: ServerView, range: MessageRange): boolean => {
  const [index = 0, term] = ['prevLogIndex', 'prevLogTerm'].map((name) => onlyValue(range, name))
  return index > lastIncluded(view) && term !== undefined && termOfEntry(view, index) !== term
}

/** Returns true if only the received request can change the server's log and commitIndex on this line. */
const onlyFollows = ({ actions = [] }: TraceLine, views: readonly ServerView[]): boolean =>
  views.every((view) => textOf(view.role) === 'Follower') &&
  actions.every((name) => name === 'UpdateTerm' || name === 'HandleAppendEntriesRequest')

/** Returns the index at which the received request must end, if the line shows that it has made the log longer. */
const appendedIndex = (line: TraceLine, views: readonly ServerView[]): number | undefined => {
  const last = observedLastIndex(line.state) ?? 0
  const isLonger = !line.state?.log && views.every((view) => lastIndex(view) < last)
  return isLonger && onlyFollows(line, views) ? last : undefined
}

/** Returns a name for the effect of some requests of one term, if it is known to be the same for all. */
const effectOfRequests = (
  { context, line }: LineSearch,
  range: MessageRange,
  views: readonly ServerView[],
  { prevLogIndex, entries }: ObservedMessage,
): string | undefined => {
  const round = areRoundsOver(context, range) ? 'past' : onlyValue(range, 'readRound')
  if (round === undefined) return undefined
  const commitsNothing = views.every(({ commitIndex }) => range.high('leaderCommit') <= commitIndex)
  if (prevLogIndex !== undefined && entries !== undefined && commitsNothing)
    return `append ${round}`
  // `fitsLoggedState` lets only those requests pass that lead to the logged log and commitIndex.
  const isDetermined = views.length === 1 && line.state?.commitIndex !== undefined
  if (entries === undefined && isDetermined && appendedIndex(line, views)) return `extend ${round}`
  const before = onlyValue(range, 'prevLogIndex')
  // A follower that lacks the entry before a request rejects it, whatever its entries and leaderCommit.
  if (entries === undefined && views.every((view) => lacksEntry(view, range)))
    return `reject ${before} ${round}`
  if (round !== 'past') return undefined
  // A leader that only serves reads repeats the same heartbeat in every round.
  const values = ['prevLogIndex', 'entries', 'leaderCommit'].map((name) => onlyValue(range, name))
  return values.includes(undefined) ? undefined : `past ${values.join()}`
}

/**
 * Creates a filter that keeps one of the messages that match `observed` and have the same effect in
 * each of the receiver's possible states.
 */
export const createRepeatFilter = (
  search: LineSearch,
  observed: ObservedMessage,
  views: readonly ServerView[],
) => {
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
      : effectOfRequests(search, range, views, observed)
    return effect && `${source} ${term} ${effect}`
  }
  const effects = new Set<string | undefined>()
  return {
    add: (candidate: FunctionValue): void => {
      // A divergent request can have other entries than the requests that it would stand for.
      if (search.context.sent.isDivergent(candidate)) return
      const effect = effectOf(rangeOf(candidate))
      if (effect !== undefined) effects.add(effect)
    },
    /** Returns true if every message in the range has the same effect as a candidate that was added. */
    has: (range: MessageRange): boolean => effects.size > 0 && effects.has(effectOf(range)),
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

/** Returns a filter for the requests that can give a follower its logged last index and commitIndex. */
const fitsLoggedState = ({ line }: LineSearch, views: readonly ServerView[]) => {
  const { commitIndex } = line.state ?? {}
  const last = appendedIndex(line, views)
  const commits =
    onlyFollows(line, views) && views.every((it) => it.commitIndex < (commitIndex ?? 0))
  return (range: MessageRange): boolean => {
    if (last === undefined && !commits) return true
    if (views.every((view) => lacksEntry(view, range) || range.high('term') < view.currentTerm))
      return false
    const { low, high } = range
    const [least, most] = [
      low('prevLogIndex') + low('entries'),
      high('prevLogIndex') + high('entries'),
    ]
    if (last !== undefined && (last < least || most < last)) return false
    if (Math.min(low('leaderCommit'), least) > (commitIndex ?? Infinity)) return false
    return !commits || Math.min(high('leaderCommit'), most) >= (commitIndex ?? 0)
  }
}

/** Returns a filter for the requests whose response can be among the line's logged sends. */
const fitsLoggedResponse = (
  { context, line: { sent } }: LineSearch,
  views: readonly ServerView[],
): ((range: MessageRange) => boolean) => {
  if (sent === undefined) return () => true
  const mayAcknowledge = ({ low, high }: MessageRange, index: number | undefined): boolean =>
    index === undefined ||
    (index <= high('prevLogIndex') + high('entries') &&
      // With AsynchronousStorage, a response acknowledges only the durable part of a request.
      (context.options.AsynchronousStorage || index >= low('prevLogIndex') + low('entries')))
  const responses = sent.filter(({ type }) => !type || type === 'AppendEntriesResponse')
  return (range) =>
    // A line can show a server that adopts a request's term, but has not responded yet.
    views.some(({ currentTerm }) => range.high('term') > currentTerm) ||
    responses.some(
      ({ success, matchIndex }) =>
        (success !== false && mayAcknowledge(range, matchIndex)) ||
        (success !== true && !views.every((view) => acceptsAll(view, range))),
    )
}

/**
 * Returns a filter that rejects the AppendEntries requests that cannot have the line's logged effects. Returns
 * undefined if the request's own fields already narrow the scan.
 */
export const fitsLoggedEffects = (
  search: LineSearch,
  { prevLogIndex, leaderCommit, entries }: ObservedMessage,
  views: readonly ServerView[],
): ((range: MessageRange) => boolean) | undefined => {
  if (!isOrdinaryReceive(search) || (entries && (prevLogIndex ?? leaderCommit) !== undefined))
    return undefined
  const filters = [fitsLoggedState(search, views), fitsLoggedResponse(search, views)]
  return (range) => range.type !== 'AppendEntriesRequest' || filters.every((fits) => fits(range))
}
