/**
 * Merges the servers' lines of a shared file in the order of that file, except that a line waits until it matches.
 * Lines that name no message match in so many orders that backtracking (`Merge.ts`) takes far longer.
 */
import deepEqual from 'deep-eql'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { CheckedLine, Checker } from '../Checker.ts'
import type { ServerLog } from './LogCursor.ts'

/** The next line of a server. */
interface Head {
  readonly log: ServerLog
  readonly next: NumberedLine
  /** True if the line may receive a response without showing it. It would match too early, so it waits for a while. */
  readonly isSilent: boolean
  /** The number of lines that have passed it. */
  waited: number
}

/** A line that has waited for longer is retried only at multiples of this, or if no other line matches. */
const RETRY_INTERVAL = 32

const isDue = ({ waited, isSilent }: Head): boolean =>
  waited < RETRY_INTERVAL ? !isSilent : waited % RETRY_INTERVAL === 0

const headOf = (log: ServerLog, next: NumberedLine, previous: NumberedLine | undefined): Head => {
  const { message, state } = next.line
  const isSilent =
    message === undefined && state?.role !== 'Follower' && deepEqual(state, previous?.line.state)
  return { log, next, isSilent, waited: 0 }
}

/** @param hasFailed returns true once a line has failed the run. No line waits after that. */
export const checkInFileOrder = async (
  checker: Checker,
  logs: readonly ServerLog[],
  onLine: (checked: CheckedLine) => void,
  hasFailed: () => boolean,
): Promise<void> => {
  const heads: Head[] = []
  const read = async (log: ServerLog, previous?: NumberedLine): Promise<void> => {
    const next = await log.next()
    if (next !== undefined) heads.push(headOf(log, next, previous))
    heads.sort((a, b) => a.next.number - b.next.number)
  }
  const matches = ({ next: { line } }: Head): boolean =>
    (['nothing', 'benign'] as const).some((tolerates) => {
      const { explained, limitReached } = checker.lookAhead(line, tolerates)
      return explained && !limitReached
    })
  const firstMatching = (): Head | undefined =>
    heads.filter(isDue).find(matches) ?? heads.filter((head) => !isDue(head)).find(matches)
  for (const log of logs) await read(log)
  for (let first; (first = heads[0]) !== undefined;) {
    const head = (hasFailed() ? undefined : firstMatching()) ?? first
    const checked = checker.advance(head.next)
    onLine(checked)
    if (checked.stop !== undefined) return
    const position = heads.indexOf(head)
    for (const passed of heads.slice(0, position)) passed.waited++
    heads.splice(position, 1)
    await read(head.log, head.next)
  }
}
