/** Counts the acknowledgments in flight on each link. Without a matchIndex, a line cannot identify the one that it receives. */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { receivedBy } from '../search/Received.ts'

const keyOf = ({ source, dest, term }: ObservedMessage): string =>
  JSON.stringify([source, dest, term])

/** Returns the messages that a line sends. Without `sent`, only the response to a request is known. */
const sentBy = (
  line: TraceLine,
  received: ObservedMessage | undefined,
): readonly ObservedMessage[] => {
  if (line.sent !== undefined) return line.sent
  if (received?.type !== 'AppendEntriesRequest') return []
  const { source: dest, term } = received
  return dest === undefined || term === undefined
    ? []
    : [{ type: 'AppendEntriesResponse', dest, term }]
}

/**
 * Returns a function that takes each line in order. It returns true if the line receives an acknowledgment
 * without a matchIndex although none is in flight. The line then precedes its send, or receives a duplicate.
 */
export const createMessageBalance = (): ((line: TraceLine) => boolean) => {
  const inFlight = new Map<string, number>()
  const isCounted = (m: ObservedMessage): boolean =>
    m.type === 'AppendEntriesResponse' && m.matchIndex === undefined
  return (line) => {
    const received = line.message && receivedBy(line)
    for (const message of sentBy(line, received).filter(isCounted)) {
      const key = keyOf({ ...message, source: line.server })
      inFlight.set(key, (inFlight.get(key) ?? 0) + 1)
    }
    if (received?.source === undefined || !isCounted(received)) return false
    const key = keyOf(received)
    const count = inFlight.get(key) ?? 0
    if (count > 0) inFlight.set(key, count - 1)
    return count === 0
  }
}
