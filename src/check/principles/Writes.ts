/** Principles 10 and 11: the ways in which asynchronous writes end, other than by CompleteWrite alone. */
import { type FunctionValue, items, type SequenceValue } from '../../tla/Embedding.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import { field, numberAt, termAt } from '../observed/Records.ts'
import { durableIndex, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import type { SafeDeviation } from './Deviations.ts'
import { asArgument, type LeaderState, pastFollower } from './History.ts'
import { type ActionOutcome, hasRole, named, type PartialStep, take, viewAtStart } from './Step.ts'

/** Returns true if a server with asynchronous storage acknowledges entries in a term that it has left. */
export const isLateAcknowledgment = ({ context, view }: PartialStep, m: FunctionValue): boolean =>
  context.options.AsynchronousStorage &&
  field(m, 'success') === true &&
  numberAt(m, 'term') < view.currentTerm

/** Returns the name of a true response that the server may have held back until a write was complete. */
export const nameOfHeldResponse = (step: PartialStep, m: FunctionValue): SafeDeviation | false => {
  const { context, line, view } = step
  if (!context.options.AsynchronousStorage || field(m, 'readRound') !== 0) return false
  if (field(m, 'success') === false) return line.action === 'CompleteWrite' && 'request-rejected'
  if (field(m, 'term') !== view.currentTerm) return 'acknowledged-late'
  return !hasRole(step, 'Candidate') && 'acknowledged-differently'
}

/** Returns true if the leader's entry `n` is in a write in progress, but not yet on the server's disk. */
const isBeingWritten = (view: ServerView, leader: LeaderState, n: number): boolean => {
  const position = n - lastIncluded(view)
  const hasEntry = (log: SequenceValue): boolean =>
    position > 0 && position <= log.length && termAt(log, position) === termAt(leader.log, n)
  return n <= leader.log.length && (items(view.stored) as SequenceValue[]).findIndex(hasEntry) > 0
}

/**
 * Returns true if a line names its step, and shows no sign that it wrote any entry after the first `kept`. The search
 * can assume such a write at any time, because durableIndex does not describe entries that a later leader has replaced.
 */
const showsNoWrite = ({ line }: PartialStep, kept: number): boolean => {
  const names = namesOf(line)
  const isNamed = names.length > 0 || line.message !== undefined
  return isNamed && !names.includes('CompleteWrite') && (line.state?.durableIndex ?? 0) <= kept
}

/**
 * Sends an acknowledgment to the leader of a term that the server has left. The principle also allows one
 * for unwritten entries that a later leader lacks, but a server that sends it is safe only by luck.
 */
export const acknowledgeLate = (
  step: PartialStep,
  response: FunctionValue,
  leader: LeaderState,
): ActionOutcome | undefined => {
  const { context, state, view } = step
  const n = numberAt(response, 'matchIndex')
  const past = isBeingWritten(view, leader, n) ? undefined : pastFollower(step, leader.term)
  if (past === undefined) return undefined
  const { follower, kept } = past
  if (n > kept && showsNoWrite(step, kept) && isBeingWritten(viewAtStart(step), leader, n))
    return undefined
  const history = [asArgument(context, leader), asArgument(context, follower), kept]
  return context.run('AcknowledgeLate', [response, ...history], state)
}

/** Returns the durableIndex that the line shows, or else the highest index that it acknowledges, or 0. */
const shownDurableIndex = ({ line: { state, sent = [] } }: PartialStep): number =>
  state?.durableIndex ?? sent.reduce((most, m) => Math.max(most, m.matchIndex ?? 0), 0)

/**
 * Completes only a part of the oldest write, if the whole would make more entries durable than the line shows.
 * The part may be only the write's truncation, but a sync that changes nothing on disk is not a part.
 *
 * @param completed the step after the whole write
 */
export const completePartOfWrite = (
  step: PartialStep,
  completed: PartialStep,
): PartialStep | undefined => {
  const n = shownDurableIndex(step)
  if (n >= durableIndex(completed.view)) return undefined
  const partly = take(step, 'write-partly-completed', 'CompletePartOfWrite', step.server, n)
  return partly?.view.stored === step.view.stored ? undefined : partly
}

/** Completes a part of a write whose entries a snapshot has made durable in the meantime, which changes nothing. */
export const completeCoveredPart = (step: PartialStep): PartialStep | undefined => {
  const { context, line, view, state } = step
  const listed = namesOf(line).filter((name) => name === 'CompleteWrite').length
  // The search completes writes until none is left, and would repeat this step forever.
  let left = Math.min(listed, context.coveredWrites.get(line.server) ?? 0)
  for (let earlier = step.last; earlier?.state === state; earlier = earlier.before) left--
  if (left <= 0 || durableIndex(view) > lastIncluded(view)) return undefined
  return named(step, 'write-partly-completed')
}
