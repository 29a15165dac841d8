/**
 * A leader's line that names no action may have appended one of several entries. What it sends is taken from
 * one of the logs that it may then have, until a follower receives what only another has.
 */
import { commonLength, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { endsWith } from '../observed/Observation.ts'
import { lastIndex } from '../observed/ServerView.ts'
import { isCompleteEntry } from '../observed/Vocabulary.ts'
import { leads } from '../search/Moves.ts'
import type { SearchNode } from '../search/Path.ts'
import { huntFor, pointAt } from '../search/Scene.ts'
import { statesOf, wholeLogOf, type CheckerState } from './Memory.ts'

/** Notes whether the server leads, and which of several logs it has is not known. */
export const noteOpenTerm = (memory: CheckerState, points: readonly SearchNode[]): void => {
  const { openTerms } = memory
  if (points.length === 1 && openTerms.size === 0) return
  const leading = points.filter(leads)
  const [longest, ...others] = leading
    .map((point) => wholeLogOf(memory, point))
    .toSorted((a, b) => b.length - a.length)
  const term = leading[0]?.view.currentTerm
  if (longest === undefined || term === undefined) return
  // Of logs that only differ in how far they go, the longest has them all.
  if (others.some((log) => commonLength(longest, log) < log.length)) {
    openTerms.add(term)
    memory.guessedTerms.add(term)
  } else openTerms.delete(term)
}

/**
 * Whether the server goes by what a leader may have sent, of whose possible logs one was kept. That a term
 * does not fall rests on no log.
 *
 * @param states those that the server may have been in before the line
 */
export const mayBeOfOtherLog = (
  memory: CheckerState,
  { message, server, state }: TraceLine,
  states = statesOf(memory, server),
): boolean => {
  const { guessedTerms, scene } = memory
  if (guessedTerms.size === 0) return false
  const terms = states.map((one) => scene.viewOf(one, scene.vocabulary.server(server)).currentTerm)
  if (terms.every((term) => term > (state?.currentTerm ?? Infinity))) return false
  return [...terms, message?.term ?? 0].some((term) => guessedTerms.has(term))
}

/**
 * Takes what a line shows of the entries that it received for true of their leader, who only appends: states in
 * which it has others there are dropped, and a log that has them is the one kept.
 */
export const learnOfLeader = (memory: CheckerState, { message }: TraceLine): void => {
  const { scene, openTerms, states, foundAhead } = memory
  if (openTerms.size === 0 || message === undefined || !('prevLogIndex' in message)) return
  const { source, term = 0, prevLogIndex = 0, entries = [] } = message
  if (source === undefined || !openTerms.has(term)) return
  if (entries.length === 0 || !entries.every(isCompleteEntry)) return
  const end = prevLogIndex + entries.length
  const leader = huntFor(scene, { server: source }, 0)
  const logUpToThem = (state: State): SequenceValue | undefined => {
    const point = pointAt(leader, state)
    const isTheirs = leads(point) && point.view.currentTerm === term && lastIndex(point.view) >= end
    return isTheirs ? wholeLogOf(memory, point) : undefined
  }
  const before = statesOf(memory, source)
  const fitting = before.filter((state) => {
    const log = logUpToThem(state)
    return log === undefined || endsWith(prefix(log, end), entries)
  })
  const logs = fitting.flatMap((state) => logUpToThem(state) ?? [])
  if (logs.length === 0 || fitting.length === before.length) return
  states.set(leader.i, fitting)
  for (const log of logs) scene.sent.keepLog(leader.i, term, log)
  foundAhead.clear()
}
