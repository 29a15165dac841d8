/** Finds the true message (principle 1) that a server probably meant to send in place of a false one. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { messageDifferences } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import { leaderOf } from './History.ts'
import { trueMessage } from './Messages.ts'
import type { PartialStep } from './Step.ts'

const ENVELOPE: readonly string[] = ['type', 'source', 'dest']
const POSITIONS: readonly string[] = ['prevLogIndex', 'lastIncludedIndex']
const TRIED_APART = [...ENVELOPE, ...POSITIONS, 'term', 'entries']

const keeping = (logged: ObservedMessage, isKept: (name: string) => boolean) =>
  Object.fromEntries(Object.entries(logged).filter(([name]) => isKept(name))) as ObservedMessage

/** Returns the versions of an acknowledgment that go to a leader of a term that the server has left. */
const toEarlierLeaders = (
  step: PartialStep,
  logged: ObservedMessage,
): readonly ObservedMessage[] => {
  const { context, server, view } = step
  if (!context.options.AsynchronousStorage || logged.success !== true) return []
  return [...context.terms.of(server).keys()].flatMap((term) => {
    const dest = term < view.currentTerm ? textOf(leaderOf(context, term)?.server) : undefined
    return dest === undefined ? [] : [{ ...logged, term, dest }]
  })
}

/**
 * Returns a true message that differs from `logged` in exactly one field. Returns undefined if there is none, or
 * if `logged` is true itself. The likeliest fields are tried first.
 */
export const withOneCorrection = (
  step: PartialStep,
  logged: ObservedMessage,
): FunctionValue | undefined => {
  if (trueMessage(step, logged) !== undefined) return undefined
  const { entries } = logged
  const omitting = (suspect: string) => keeping(logged, (name) => name !== suspect)
  const others = Object.keys(logged).filter((name) => !TRIED_APART.includes(name))
  const versions = [
    omitting('term'),
    ...others.map(omitting),
    // The number of entries stays, because almost any request would be true without its entries.
    ...(entries ? [{ ...logged, entries: entries.map(() => ({})) }] : []),
    // A wrong prevLogTerm is often right at some other position.
    ...POSITIONS.filter((name) => name in logged).map(omitting),
    ...toEarlierLeaders(step, logged),
  ]
  for (const version of versions) {
    const message = trueMessage(step, version)
    if (message !== undefined && messageDifferences(message, logged).length === 1) return message
  }
  return undefined
}

/** Returns a true message that can supply the fields that `logged` omits, however many others are wrong. */
export const similarTrueMessage = (
  step: PartialStep,
  logged: ObservedMessage,
): FunctionValue | undefined =>
  withOneCorrection(step, logged) ??
  trueMessage(
    step,
    keeping(logged, (name) => ENVELOPE.includes(name)),
  )
