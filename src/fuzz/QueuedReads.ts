/**
 * Follows the reads that a new leader queues until it has committed an entry from its term (dissertation
 * §6.4). The specification has no such queue, so the trace lists a queued read as begun on a line without
 * an action, and its round begins only when the leader's state or messages show one.
 *
 * A leader may also begin a round at once, and wait for the commit afterward. Its rounds then differ from
 * those of the specification, so the trace omits them for the rest of that term. Each read is still checked
 * when it is served.
 */
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { AdapterInput, StepResponse } from '../trace/Adapter.ts'
import { isObject } from '../trace/Codec.ts'
import type { ObservedMessage, ObservedState } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { isLeader, type ScheduleView } from './Schedule.ts'
import { hasNoEffect, queuedRoundLine } from './Transcript.ts'

const isAppendEntries = ({ type }: ObservedMessage): boolean => type === 'AppendEntriesRequest'

/**
 * Returns true if an adapter numbers its read rounds in both its state and its requests, or shows no rounds
 * at all. Otherwise, a request from just before a round could be taken for a part of it, and the checker
 * would expect its acknowledgment to confirm the read.
 */
const showsRoundsConsistently = ({ network }: ScheduleView, state: ObservedState): boolean => {
  const { readRound, readIndex, readAcks, leaseWindow } = state
  const request = network.history().findLast(({ message }) => isAppendEntries(message))
  if (request === undefined) return false
  return request.message.readRound === undefined
    ? (readRound ?? readIndex ?? readAcks ?? leaseWindow) === undefined
    : readRound !== undefined
}

/** Returns the number of read rounds that a line shows its leader to have begun in its term. */
const roundsShownBy = ({ state: { readRound = 0, readIndex = 0 } = {}, sent = [] }: TraceLine) =>
  sent
    .filter(isAppendEntries)
    .reduce(
      (highest, request) => Math.max(highest, request.readRound ?? 0),
      Math.max(readRound, Number(readIndex > 0)),
    )

/** Returns a line for a step's own input, and one for each read round that the step began. */
const splitRounds = (line: TraceLine, rounds: number): readonly TraceLine[] => {
  const { state, digest, executed, reads, results, sent = [], ...input } = line
  // AppendEntries must keep its own requests, so their rounds go on the lines before it.
  if (line.action === 'AppendEntries')
    return [...Array.from({ length: rounds }, () => queuedRoundLine(line.server)), line]
  const { commitIndex, lastApplied } = state ?? {}
  // The commit that releases the reads must be on the first line, because a round depends on it.
  const committed = { ...(commitIndex && { commitIndex }), ...(lastApplied && { lastApplied }) }
  const end = {
    ...(state && { state }),
    ...(digest !== undefined && { digest }),
    ...(executed !== undefined && { executed }),
    ...(reads && { reads }),
    ...(results && { results }),
  }
  return Array.from({ length: rounds + 1 }, (_, round) => ({
    ...(round === 0 ? input : queuedRoundLine(line.server)),
    sent: sent.filter(({ readRound = rounds }) => Math.min(readRound, rounds) === round),
    ...(round === rounds ? end : { state: committed }),
  }))
}

const withoutRounds = (state: ObservedState): ObservedState => {
  const { readRound: _round, readIndex: _index, readAcks: _acks, leaseWindow: _, ...rest } = state
  return rest
}

/** Returns a line without the rounds in the messages of some terms. A replay finds the received one in the note. */
const hideRounds = (line: TraceLine, isHidden: (term: Term) => boolean): TraceLine => {
  const hide = (message: ObservedMessage): ObservedMessage => {
    const { readRound, ...rest } = message
    return readRound !== undefined && isHidden(message.term ?? -1) ? rest : message
  }
  const { message, sent } = line
  const hidden = { ...line, ...(sent && { sent: sent.map(hide) }) }
  return message === undefined || hide(message) === message
    ? hidden
    : {
        ...hidden,
        message: hide(message),
        note: { ...(isObject(line.note) && line.note), readRound: message.readRound },
      }
}

/** Returns a line with the round of its received message, if the trace omits that round. */
export const withHiddenRound = (line: TraceLine): TraceLine => {
  const readRound = isObject(line.note) && line.note['readRound']
  return line.message && typeof readRound === 'number'
    ? { ...line, message: { ...line.message, readRound } }
    : line
}

export const createQueuedReads = (view: ScheduleView) => {
  const queueLengths = new Map<ServerId, number>()
  /** The terms whose rounds the trace omits, with their leaders. */
  const hiddenTerms = new Map<Term, ServerId>()
  let hidesAll = false
  const isHidden = (term: Term): boolean => hidesAll || hiddenTerms.has(term)
  const hidesRounds = (server: ServerId): boolean =>
    hidesAll ||
    (hiddenTerms.size > 0 &&
      isLeader(view, server) &&
      hiddenTerms.get(view.statusOf(server).currentTerm) === server)
  return {
    hidesRounds,
    /** Omits the rounds for the rest of the run. */
    hideAllRounds: (): void => {
      hidesAll = view.options.ReadIndex
    },
    /** Follows a read that the specification does not enable. Call it before the view changes. */
    add: (server: ServerId, response: StepResponse): void => {
      const isQueued =
        (response.reads?.begun ?? []).length > 0 &&
        hasNoEffect(view.latest(server), response) &&
        showsRoundsConsistently(view, response.state)
      if (isQueued) queueLengths.set(server, (queueLengths.get(server) ?? 0) + 1)
      else hiddenTerms.set(view.statusOf(server).currentTerm, server)
    },
    /** Returns a response without the variables that the trace omits. Call it before the view changes. */
    withoutHiddenRounds: (server: ServerId, response: StepResponse): StepResponse =>
      hidesRounds(server) ? { ...response, state: withoutRounds(response.state) } : response,
    /** Drops a new round's requests if the leader crashes in that step, because an interrupted line cannot be split. */
    withoutCrashedRounds: (
      { server, crash }: AdapterInput,
      response: StepResponse,
    ): StepResponse => {
      if (crash === undefined || !queueLengths.has(server)) return response
      const sent = response.sent.filter(
        ({ message }) => !(isAppendEntries(message) && message.readRound),
      )
      return { ...response, sent }
    },
    /** Splits the line on which a leader begins the rounds for its queued reads, because a line has only one input. */
    split: (step: TraceLine): readonly TraceLine[] => {
      const line = hidesAll || hiddenTerms.size > 0 ? hideRounds(step, isHidden) : step
      const { server, action } = line
      if (!isLeader(view, server)) queueLengths.delete(server)
      const rounds = Math.min(roundsShownBy(line), queueLengths.get(server) ?? 0)
      if (rounds === 0) return [line]
      queueLengths.delete(server)
      return action === 'BeginReadRound' ? [line] : splitRounds(line, rounds)
    },
  }
}
