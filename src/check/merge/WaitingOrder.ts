/**
 * Reorders the lines of a shared file as little as possible: a line that does not match waits, along with its
 * server's later lines, until it does. Lines that name no message match in so many orders that backtracking
 * (`Merge.ts`) takes far longer.
 */
import type { NumberedLine } from '../../trace/OpenTrace.ts'

/** The number of lines that can wait at once. */
export const MAX_WAITING_LINES = 10_000

/** The number of lines that a silent line lets pass. */
const SILENT_WAIT = 32

/** A line that has waited for longer is retried only each time that its wait doubles, or if no other line matches. */
const EAGER_WAIT = 8

interface WaitingLine extends NumberedLine {
  /** True if the line may receive a response without showing it. It would match too early, so it waits for a while. */
  readonly isSilent: boolean
  /** True if no earlier line of the file can have sent the line's message. */
  readonly isUnsent: boolean
}

interface Waiting<Line extends WaitingLine> {
  readonly next: Line
  /** The number of lines that have passed it. */
  waited: number
}

const isDue = ({ waited, next }: Waiting<WaitingLine>): boolean =>
  waited >= (next.isSilent ? SILENT_WAIT : 0) &&
  (waited < EAGER_WAIT || Number.isInteger(Math.log2(waited)))

/**
 * Yields the lines in the new order. The caller must check each one before it takes the next. If no server's
 * next line matches, the earliest one that lacks no message comes first, because it may send another's message.
 *
 * @param read returns the next line of the file
 */
export async function* inWaitingOrder<Line extends WaitingLine>(
  read: () => Promise<Line | undefined>,
  matches: (line: Line) => boolean,
): AsyncGenerator<Line, void> {
  const queues = new Map<string, Waiting<Line>[]>()
  for (let size = 0; ; size--) {
    for (let next; size < MAX_WAITING_LINES && (next = await read()) !== undefined; size++) {
      const { server } = next.line
      const queue = queues.get(server) ?? []
      queue.push({ next, waited: 0 })
      queues.set(server, queue)
    }
    const heads = [...queues.values()]
      .flatMap((queue) => queue.slice(0, 1))
      .sort((a, b) => a.next.number - b.next.number)
    const [earliest] = heads
    if (earliest === undefined) return
    const inTurn = [...heads.filter(isDue), ...heads.filter((each) => !isDue(each))]
    const head =
      inTurn.find(({ next }) => matches(next)) ??
      heads.find(({ next }) => !next.isUnsent) ??
      earliest
    for (const passed of heads.slice(0, heads.indexOf(head))) passed.waited++
    queues.get(head.next.line.server)?.shift()
    yield head.next
  }
}
