/** Decides whether the exchanges between a leader and one follower have any effect. */
import type { Index } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { Repetition, RequestOutline, ResponseOutline } from './ProgressResult.ts'

/** A position in a snapshot transfer. */
interface Chunk {
  readonly index: Index
  readonly offset: number
}

/** The attempts to send a follower a snapshot that it has not acknowledged. */
interface Transfer {
  /** The last index that the latest snapshot covers, or 0 if it is not logged. */
  readonly index: Index
  /** True if data may be flowing that no response shows. */
  mayAdvance: boolean
  /** True if the leader has sent a last chunk since the previous response to a chunk. */
  hasSentLastChunk: boolean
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
  /** The number of consecutive rejections for which the trace does not show how the leader reacted. */
  hiddenProbes: number
  transfer: Transfer | undefined
  /** The highest offset that the follower has acknowledged in any snapshot since `match` rose. */
  furthestOffset: number
  lastChunk: Chunk
  /** The number of requests that the leader has sent since the previous response. */
  unanswered: number
  /** The number of requests sent while the follower was behind, since it last advanced. */
  requestsSinceAdvance: number
  request: RequestOutline | undefined
  response: { readonly outline: ResponseOutline; readonly at: TraceLocation } | undefined
  /** The exchanges since the last one that had an effect, or may have had one. */
  ineffective: Repetition | undefined
  /** The responses with a hidden effect since the follower last advanced or was up to date. */
  hiddenResponses: number
  /** True if every response in the current exchange has had a hidden effect. */
  isExchangeOpen: boolean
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
  hiddenProbes: 0,
  transfer: undefined,
  furthestOffset: 0,
  lastChunk: NO_CHUNK,
  unanswered: 0,
  requestsSinceAdvance: 0,
  request: undefined,
  response: undefined,
  ineffective: undefined,
  hiddenResponses: 0,
  isExchangeOpen: false,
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
  follower.hiddenProbes = 0
  // A late acknowledgment of earlier entries does not end a transfer.
  if (index >= (follower.transfer?.index ?? 0)) follower.transfer = undefined
  follower.furthestOffset = 0
  follower.hiddenResponses = 0
  follower.requestsSinceAdvance = 0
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

const recordSentChunk = (follower: TrackedFollower, index: Index, isLast: boolean): void => {
  // Turning to a snapshot may end a stall, but sending one again does not.
  if (follower.transfer === undefined) follower.ineffective = undefined
  const hasSentLastChunk = isLast || follower.transfer?.hasSentLastChunk === true
  follower.transfer = { index, mayAdvance: true, hasSentLastChunk }
}

export const recordRequest = (follower: TrackedFollower, request: RequestOutline): void => {
  follower.unanswered += 1
  follower.request = request
  if (request.type === 'InstallSnapshotRequest') {
    recordSentChunk(follower, request.lastIncludedIndex ?? 0, request.done === true)
    return
  }
  const { prevLogIndex, entries = 0 } = request
  if (entries > 0 && follower.transfer) follower.transfer.mayAdvance = false
  if (prevLogIndex === undefined) return
  follower.showsProbe = true
  // Some leaders send heartbeats at matchIndex or at 0 while they search at a higher index.
  const isHeartbeat = entries === 0 && (prevLogIndex === 0 || prevLogIndex === follower.match)
  if (!isHeartbeat) recordProbe(follower, prevLogIndex)
}

/**
 * The effect of a response on `ineffective`, the count of consecutive exchanges without progress.
 *
 * - `progress` resets it. The follower advanced, or was already up to date.
 * - `unclear` leaves it unchanged.
 * - `hidden` leaves it unchanged too, but many such responses make the result inconclusive.
 * - `stalled` increments it, once per exchange.
 */
type ResponseEffect = 'progress' | 'unclear' | 'hidden' | 'stalled'

/** A transfer that starts over counts as one exchange without effect, however many chunks it has. */
const recordChunk = (follower: TrackedFollower, chunk: Chunk): ResponseEffect => {
  const { lastChunk, furthestOffset } = follower
  follower.lastChunk = chunk
  follower.furthestOffset = Math.max(furthestOffset, chunk.offset)
  if (chunk.offset > furthestOffset) return 'progress'
  // A newer snapshot is not progress, because a busy leader may replace each one before it arrives.
  if (chunk.index > lastChunk.index && chunk.offset > 0) return 'hidden'
  return chunk.index === lastChunk.index && chunk.offset > lastChunk.offset ? 'unclear' : 'stalled'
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
  follower.hiddenProbes = !showsProbe && lowestProbe === Infinity ? follower.hiddenProbes + 1 : 0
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
  if (follower.match < lastLogIndex) follower.hiddenResponses += 1
  follower.hiddenMatch = Math.max(lastLogIndex, 1)
  follower.requestsSinceAdvance = 0
  follower.lowestProbe = Infinity
  follower.ineffective = undefined
}

/** Classifies a response without `success`, such as one to a heartbeat, by the leader's matchIndex. */
const recordBareResponse = (
  follower: TrackedFollower,
  matchIndex: Index,
  lastLogIndex: Index,
): ResponseEffect => {
  if (recordMatch(follower, matchIndex)) return 'progress'
  const { request, showsProbe, regained, match } = follower
  // The leader's matchIndex stands still while a follower receives a lost log again.
  if (!lacks(follower, lastLogIndex) || regained < match) return 'hidden'
  // The response may be a rejection in a search for a match that the trace does not show.
  const isHeartbeat = request?.type === 'AppendEntriesRequest' && request.entries === 0
  return isHeartbeat || showsProbe ? 'stalled' : 'hidden'
}

/**
 * Classifies a response that does not show how far a transfer is. A healthy transfer can take any number of
 * chunks, but it has only one last chunk.
 */
const effectDuringTransfer = ({ transfer }: TrackedFollower): ResponseEffect =>
  transfer?.hasSentLastChunk === true ? 'stalled' : 'hidden'

const recordAppendResponse = (
  follower: TrackedFollower,
  response: Extract<ResponseOutline, { type: 'AppendEntriesResponse' }>,
  { lastLogIndex, matchIndex }: Receipt,
): ResponseEffect | undefined => {
  if (response.success === false) return recordRejection(follower)
  if (response.success === undefined)
    return matchIndex === undefined
      ? undefined
      : recordBareResponse(follower, matchIndex, lastLogIndex)
  const index = response.matchIndex ?? matchIndex
  return index === undefined ? undefined : recordSuccess(follower, index, lastLogIndex)
}

const recordSnapshotResponse = (
  follower: TrackedFollower,
  {
    lastIncludedIndex: index,
    offset,
    done,
  }: Extract<ResponseOutline, { type: 'InstallSnapshotResponse' }>,
  { lastLogIndex, matchIndex }: Receipt,
): ResponseEffect | undefined => {
  if (index !== undefined && done === true) return recordSuccess(follower, index, lastLogIndex)
  if (done === false)
    return index === undefined || offset === undefined
      ? effectDuringTransfer(follower)
      : recordChunk(follower, { index, offset })
  if (matchIndex === undefined) return undefined
  return recordMatch(follower, matchIndex) ? 'progress' : effectDuringTransfer(follower)
}

/** Returns the effect of a response, or undefined if it may have acknowledged any index. */
const effectOf = (
  follower: TrackedFollower,
  response: ResponseOutline,
  receipt: Receipt,
): ResponseEffect | undefined => {
  const { transfer } = follower
  if (response.type === 'InstallSnapshotResponse') {
    const effect = recordSnapshotResponse(follower, response, receipt)
    if (transfer) {
      transfer.mayAdvance = effect === 'hidden'
      transfer.hasSentLastChunk = false
    }
    return effect
  }
  const effect = recordAppendResponse(follower, response, receipt)
  // A follower may answer heartbeats while it installs a snapshot, however often the leader resends it.
  const isWaiting = transfer?.mayAdvance === true && effect !== undefined && effect !== 'progress'
  return isWaiting ? 'hidden' : effect
}

export const recordResponse = (
  follower: TrackedFollower,
  outline: ResponseOutline,
  receipt: Receipt,
): void => {
  const { at, lastLogIndex } = receipt
  const effect = effectOf(follower, outline, receipt)
  // The response to a heartbeat may arrive just before the rejection of the entries sent with it.
  const endsExchange = receipt.endsExchange || follower.isExchangeOpen
  follower.isExchangeOpen = endsExchange && effect === 'hidden'
  follower.response = { outline, at }
  follower.unanswered = 0
  if (effect === undefined) recordUnknownResponse(follower, lastLogIndex)
  else if (effect === 'progress') {
    follower.ineffective = undefined
    follower.hiddenResponses = 0
    follower.requestsSinceAdvance = 0
  } else if (effect === 'stalled' && endsExchange)
    follower.ineffective = repeated(follower.ineffective, at)
  else if (effect === 'hidden' && (follower.transfer?.mayAdvance || lacks(follower, lastLogIndex)))
    follower.hiddenResponses += 1
}
