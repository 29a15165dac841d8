/**
 * Reorders the lines of a shared file as little as possible. Lines that name no message match in so many orders
 * that backtracking (`Merge.ts`) takes far longer.
 */
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'

/** The number of lines that can wait at once. */
export const MAX_WAITING_LINES = 10_000

/** The number of lines that a silent line lets pass. */
const SILENT_WAIT = 32

/** A line that has waited for longer is retried only each time that its wait doubles, or if no other line matches. */
const EAGER_WAIT = 8

interface WaitingLine extends NumberedLine {
  /** The line as it was logged, without the unchanged variables. */
  readonly logged: NumberedLine
  /** True if the line may receive a response without showing it. It would match too early, so it waits for a while. */
  readonly isSilent: boolean
  /** The number of lines that have passed it. */
  waited: number
}

const isDue = ({ waited, isSilent }: WaitingLine): boolean =>
  waited >= (isSilent ? SILENT_WAIT : 0) &&
  (waited < EAGER_WAIT || Number.isInteger(Math.log2(waited)))

/** The next line of each server, in the order of the file. */
export type NextLines = readonly WaitingLine[]

type LineTest = (line: TraceLine) => boolean

/** Makes each line wait until it matches. If none does, one that lacks no message may still send another's. */
export const firstMatching = (heads: NextLines, matches: LineTest, isSent: LineTest) =>
  [...heads.filter(isDue), ...heads.filter((each) => !isDue(each))].find(({ line }) =>
    matches(line),
  ) ?? heads.find(({ line }) => isSent(line))

/** Moves a sender's lines up to the receive. A logger writes late rather than early, so the receiver keeps its place. */
export const senderFirst = (heads: NextLines, isSent: LineTest, isSurplus: LineTest) => {
  const waiting = new Set(heads.slice(0, 1))
  for (const head of waiting) {
    if (!isSurplus(head.line) && isSent(head.line)) return head
    const source = head.line.message?.source
    for (const other of heads)
      if (source === undefined || source === other.line.server) waiting.add(other)
  }
  // No sender can go on, so a surplus message was a duplicate.
  return [...waiting].find(({ line }) => isSent(line))
}

/** Yields the lines that `read` returns in a new order. The caller must check each one before it takes the next. */
export async function* inWaitingOrder(
  read: () => Promise<WaitingLine | undefined>,
  choose: (heads: NextLines) => WaitingLine | undefined,
): AsyncGenerator<WaitingLine, void> {
  const queues = new Map<string, WaitingLine[]>()
  for (let size = 0; ; size--) {
    for (let next; size < MAX_WAITING_LINES && (next = await read()) !== undefined; size++) {
      const { server } = next.line
      const queue = queues.get(server) ?? []
      queue.push(next)
      queues.set(server, queue)
    }
    const heads = [...queues.values()]
      .flatMap((queue) => queue.slice(0, 1))
      .sort((a, b) => a.number - b.number)
    const head = choose(heads) ?? heads[0]
    if (head === undefined) return
    for (const passed of heads.slice(0, heads.indexOf(head))) passed.waited++
    queues.get(head.line.server)?.shift()
    yield head
  }
}
