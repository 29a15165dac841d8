/**
 * Tracks the deviations that could be due to a log (a trace file) that ends before its server's last steps.
 * Those steps may have sent messages that the other logs receive.
 */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine, Checker } from '../Checker.ts'
import { type BlockedServer, lowestTerm } from './Blame.ts'

export const LOG_MAY_END_EARLY = {
  reason: 'this line may depend on a step that another server took after its last logged line',
  remedy: 'log every server until the end of the run, and declare "complete":["steps"]',
}

export interface EndedLogs {
  /** Returns the blocked servers that may be waiting for a missing step, directly or through others. */
  readonly waiting: (blocked: readonly BlockedServer[]) => readonly BlockedServer[]
  /**
   * Notes a line that does not identify its message. If a missing step could have sent that message, the
   * checker may match another one instead, so a leader's state is in doubt for the rest of its term.
   */
  readonly noteGuess: (line: TraceLine, hasLines: (server: string) => boolean) => void
  readonly excuse: (checked: CheckedLine) => CheckedLine
  readonly isExcused: (checked: CheckedLine) => boolean
}

/** @param mayEndEarly The servers whose logs may end before their last steps. */
export const createEndedLogs = (checker: Checker, mayEndEarly: readonly string[]): EndedLogs => {
  const excused = new WeakSet<CheckedLine>()
  const termsInDoubt = new Map<string, number>()
  // A server sends no message from an earlier term than its own, and none in term 0.
  const maySendLater = (sender: string, { message, state }: TraceLine): boolean => {
    const { source = sender, term = state?.currentTerm ?? Infinity } = message ?? {}
    return source === sender && term >= Math.max(1, lowestTerm(checker, sender))
  }
  return {
    waiting: (blocked) => {
      const senders = mayEndEarly.filter((id) => blocked.every(({ server }) => server !== id))
      const waiting = new Set<BlockedServer>()
      // `senders` grows during the loop.
      for (const sender of senders)
        for (const one of blocked) {
          if (waiting.has(one) || !maySendLater(sender, one.line.line)) continue
          waiting.add(one)
          senders.push(one.server)
        }
      return [...waiting]
    },
    noteGuess: (line, hasLines) => {
      const { source = '', term } = line.message ?? {}
      const hasEnded = mayEndEarly.includes(source) && !hasLines(source)
      if (term !== undefined && hasEnded && maySendLater(source, line))
        termsInDoubt.set(line.server, term)
    },
    excuse: (checked) => {
      excused.add(checked)
      return checked
    },
    isExcused: (checked) =>
      excused.has(checked) ||
      (checked.line.state?.role === 'Leader' &&
        checked.line.state.currentTerm === (termsInDoubt.get(checked.line.server) ?? -1)),
  }
}
