/** Decides whether the exchanges between a leader and one follower have any effect. */
import type { Index } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { Repetition, RequestOutline, ResponseOutline } from './ProgressResult.ts'

/** A position in a snapshot transfer. */
interface Chunk {
  readonly index: Index
  readonly offset: number
}

/** A follower, as the lines of its leader show it during one term. */
export interface TrackedFollower {
  /** The highest index that the follower is known to have acknowledged. */
  match: Index
  /** The highest index that a response may have acknowledged without the trace showing it. */
  hiddenMatch: Index
  /**
   * The highest index acknowledged since the leader went back to `lowestProbe`. It is below `match`
   * while a follower that lost its disk, or rejoined the cluster, receives its entries again.
   */
  regained: Index
  /** The lowest prevLogIndex that the leader has tried since `match` rose. */
  lowestProbe: Index
  /** True if the trace has shown the leader's nextIndex since the previous rejection. */
  showsProbe: boolean
  /** True if the trace does not show how the leader reacted to the latest rejection. */
  hidesProbe: boolean
  furthestChunk: Chunk
  lastChunk: Chunk
  /** The number of requests that the leader has sent since the previous response. */
  unanswered: number
  request: RequestOutline | undefined
  response: { readonly outline: ResponseOutline; readonly at: TraceLocation } | undefined
  /** The exchanges since the last one that had an effect, or may have had one. */
  ineffective: Repetition | undefined
  /** The exchanges since the leader could have advanced its commitIndex. */
  uncommitted: Repetition | undefined
}

const NO_CHUNK: Chunk = { index: -1, offset: 0 }

export const newFollower = (): TrackedFollower => ({
  match: 0,
  hiddenMatch: 0,
  regained: 0,
  lowestProbe: Infinity,
  showsProbe: false,
  hidesProbe: false,
  furthestChunk: NO_CHUNK,
  lastChunk: NO_CHUNK,
  unanswered: 0,
  request: undefined,
  response: undefined,
  ineffective: undefined,
  uncommitted: undefined,
})

/** Returns the repetition with one more exchange, which ends at `at`. */
export const repeated = (before: Repetition | undefined, at: TraceLocation): Repetition => ({
  exchanges: (before?.exchanges ?? 0) + 1,
  since: before?.since ?? at,
  until: at,
})

/** Returns true if the follower is known not to have acknowledged the entry at `index`. */
export const lacks = ({ match, hiddenMatch }: TrackedFollower, index: Index): boolean =>
  Math.max(match, hiddenMatch) < index

/** Records an acknowledged index. Returns true if it is the highest so far. */
export const recordMatch = (follower: TrackedFollower, index: Index): boolean => {
  if (index <= follower.match) return false
  follower.match = index
  follower.regained = index
  follower.lowestProbe = Infinity
  follower.hidesProbe = false
  follower.ineffective = undefined
  return true
}

/** Records the leader's prevLogIndex. A lower one is a step in the search for a match (§5.3). */
export const recordProbe = (follower: TrackedFollower, prevLogIndex: Index): void => {
  follower.showsProbe = true
  if (prevLogIndex >= follower.lowestProbe) return
  follower.lowestProbe = prevLogIndex
  follower.regained = Math.min(follower.regained, prevLogIndex)
  follower.ineffective = undefined
}

export const recordRequest = (follower: TrackedFollower, request: RequestOutline): void => {
  follower.unanswered += 1
  follower.request = request
  if (request.type !== 'AppendEntriesRequest') return
  const { prevLogIndex, entries = 0 } = request
  if (prevLogIndex === undefined) return
  follower.showsProbe = true
  // Some leaders send heartbeats at matchIndex or at 0 while they search at a higher index.
  const isHeartbeat = entries === 0 && (prevLogIndex === 0 || prevLogIndex === follower.match)
  if (!isHeartbeat) recordProbe(follower, prevLogIndex)
}

/**
 * The effect of a response on `ineffective`, the count of consecutive exchanges without progress.
 *
 * - `progress` resets it. The follower advanced, may have advanced, or was already up to date.
 * - `unclear` leaves it unchanged.
 * - `stalled` increments it, once per exchange.
 */
type ResponseEffect = 'progress' | 'unclear' | 'stalled'

const isAfter = (a: Chunk, b: Chunk): boolean => (a.index - b.index || a.offset - b.offset) > 0

/** A transfer that starts over counts as one exchange without effect, however many chunks it has. */
const recordChunk = (follower: TrackedFollower, chunk: Chunk): ResponseEffect => {
  const { lastChunk, furthestChunk } = follower
  follower.lastChunk = chunk
  if (!isAfter(chunk, furthestChunk)) return isAfter(chunk, lastChunk) ? 'unclear' : 'stalled'
  follower.furthestChunk = chunk
  return 'progress'
}

/** Returns true if the latest request carried only entries that the follower had acknowledged. */
const isRedundant = ({ request, match }: TrackedFollower): boolean => {
  if (request?.type !== 'AppendEntriesRequest')
    return (request?.lastIncludedIndex ?? Infinity) <= match
  const { prevLogIndex = Infinity, entries = 0 } = request
  return entries > 0 && prevLogIndex + entries <= match
}

const recordSuccess = (follower: TrackedFollower, index: Index, lastLogIndex: Index) => {
  const advances = recordMatch(follower, index) || index > follower.regained
  follower.regained = Math.max(follower.regained, index)
  const isIdle = !lacks(follower, lastLogIndex) && !isRedundant(follower)
  return advances || isIdle ? 'progress' : 'stalled'
}

/** A leader may need any number of rejections to find a match, so its nextIndex must be visible. */
const recordRejection = (follower: TrackedFollower): ResponseEffect => {
  const { showsProbe, lowestProbe } = follower
  follower.showsProbe = false
  follower.hidesProbe = !showsProbe && lowestProbe === Infinity
  return showsProbe ? 'stalled' : 'unclear'
}

/** The facts about the leader on the line that receives a response. */
interface Receipt {
  readonly at: TraceLocation
  readonly lastLogIndex: Index
  /** The leader's matchIndex for the follower after the line, if it is known. */
  readonly matchIndex: Index | undefined
  /** True if the response completes an exchange, unlike a duplicate or the rest of a burst. */
  readonly endsExchange: boolean
}

/** Records that a response may have acknowledged anything up to `lastLogIndex`. */
export const recordUnknownResponse = (follower: TrackedFollower, lastLogIndex: Index): void => {
  follower.hiddenMatch = Math.max(lastLogIndex, 1)
  follower.lowestProbe = Infinity
  follower.ineffective = undefined
}

const effectOf = (
  follower: TrackedFollower,
  response: ResponseOutline,
  { lastLogIndex, matchIndex }: Receipt,
): ResponseEffect | undefined => {
  if (response.type === 'AppendEntriesResponse') {
    if (response.success === false) return recordRejection(follower)
    const index = response.success === true ? (response.matchIndex ?? matchIndex) : undefined
    return index === undefined ? undefined : recordSuccess(follower, index, lastLogIndex)
  }
  const { lastIncludedIndex: index, offset, done } = response
  if (index === undefined || done === undefined) return undefined
  if (done) return recordSuccess(follower, index, lastLogIndex)
  return offset === undefined ? undefined : recordChunk(follower, { index, offset })
}

export const recordResponse = (
  follower: TrackedFollower,
  outline: ResponseOutline,
  receipt: Receipt,
): void => {
  const { at, lastLogIndex, endsExchange } = receipt
  const effect = effectOf(follower, outline, receipt)
  follower.response = { outline, at }
  follower.unanswered = 0
  if (effect === undefined) recordUnknownResponse(follower, lastLogIndex)
  else if (effect === 'progress') follower.ineffective = undefined
  else if (effect === 'stalled' && endsExchange)
    follower.ineffective = repeated(follower.ineffective, at)
}
