/**
 * Decides what follows if a failing line of a shared file matches after later lines of other servers, although
 * none of those shows its message. No bug can foresee another server's next term or entry, so such a line is
 * misplaced. Any other line is doubtful, because a bug such as an early commit logs the same lines.
 */
import { type SafetyResult, type SafetyViolation, withMissing } from '../../safety/SafetyResult.ts'
import type { LineLocation, TraceHeader } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { receivedBy } from '../search/Received.ts'
import { createForesight } from './Foresight.ts'

/** A line that may precede a step on which it depends. */
export interface EarlyLine extends LineLocation {
  /** Set if no trial has moved the line yet. It is early only if it matches once it waits (`FileOrder.ts`). */
  readonly isUntried?: true
  readonly isDoubtful?: boolean
}

export const reliesOnOrder = ({ assumptions }: SafetyViolation): boolean =>
  assumptions.includes('causal') || assumptions.includes('real-time')

export interface EarlyLineTracker {
  /** Takes each line in the order of its file. `fails` is true if the line keeps its run from passing. */
  readonly add: (checked: CheckedLine, fails: boolean) => void
  /** Returns true if the failing line with this number shows another server's next term or entry. */
  readonly foresees: (number: number) => boolean
  /** Returns the first failing line if the order may be to blame for it, although no send shows that. */
  readonly untried: (safety: SafetyResult) => EarlyLine | undefined
}

export const createEarlyLineTracker = (header: TraceHeader): EarlyLineTracker => {
  const foresight = createForesight(header)
  const foreseeing = new Set<number>()
  let first: CheckedLine | undefined
  let [logsMessages, logsSends] = [false, true]
  return {
    add: (checked, fails) => {
      const { line, number } = checked
      logsMessages ||= line.message !== undefined
      logsSends &&= line.sent !== undefined
      if (fails) first ??= checked
      if (fails && foresight.isShownBy(line)) foreseeing.add(number)
      foresight.add(checked)
    },
    foresees: (number) => foreseeing.has(number),
    untried: ({ violations }) => {
      if (first === undefined || first.stop !== undefined || (logsSends && logsMessages))
        return undefined
      const { line, number } = first
      const at = { server: line.server, line: number, isUntried: true } as const
      if (foreseeing.has(number)) return at
      // The run fails in any order, so there is nothing to doubt.
      if (!violations.every(reliesOnOrder)) return undefined
      const isDoubtful = logsMessages
        ? violations.length === 0 && receivedBy(line)?.type?.endsWith('Request') === true
        : header.order === undefined
      return isDoubtful ? { ...at, isDoubtful } : undefined
    },
  }
}

/** Returns the information that a reordered file lacks for a verdict, if any. */
const missingOrder = ({ line, isDoubtful }: EarlyLine, { violations }: SafetyResult) => {
  if (isDoubtful === true)
    return `"message" and "sent", or declare the true "order", because line ${line} is either misplaced or a premature step`
  // One misplaced line disproves a declared real-time order, but does not show that a read was fresh.
  return violations.some(
    ({ rule, assumptions }) => rule === 'ReadFreshness' && assumptions.includes('real-time'),
  )
    ? 'the lines in real-time order, because a read may be stale'
    : undefined
}

/** Makes the result of a reordered file inconclusive if the new order may hide a bug. */
export const withUnsettledOrder = (
  result: SafetyResult,
  early: EarlyLine | undefined,
  inFileOrder: SafetyResult,
): SafetyResult => withMissing(result, early && missingOrder(early, inFileOrder))
