/** Tells the sends that the lines show from those that the search only assumes for a line without `sent`. */
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { MessageType } from '../../trace/Variables.ts'
import { receivedBy } from '../search/Received.ts'

/** Returns true if a line receives an acknowledgment that its sender may have held back for a write. */
export const mayAwaitWrite = ({ options = [] }: TraceHeader, line: TraceLine): boolean => {
  const { type, success } = receivedBy(line) ?? {}
  return (
    options.includes('AsynchronousStorage') &&
    (type === 'InstallSnapshotResponse' || (type === 'AppendEntriesResponse' && success !== false))
  )
}

/** Returns the messages that a line sends. Without `sent`, only the response to a request is implied. */
const sendsOf = (line: TraceLine): readonly ObservedMessage[] => {
  if (line.sent !== undefined) return line.sent
  const { type, source, term } = receivedBy(line) ?? {}
  if (type?.endsWith('Request') !== true) return []
  const response = type.replace(/Request$/, 'Response') as MessageType
  return [{ type: response, ...(source && { dest: source }), ...(term && { term }) }]
}

/**
 * Returns a function that takes each line in order. It returns true if the line receives an acknowledgment
 * without a matchIndex although none is in flight. The line then precedes its send, or receives a duplicate.
 */
export const createMessageBalance = (): ((line: TraceLine) => boolean) => {
  const inFlight = new Map<string, number>()
  const isCounted = (m: ObservedMessage): boolean =>
    m.type === 'AppendEntriesResponse' && m.matchIndex === undefined
  /** Changes the count of a link, and returns the previous one. */
  const count = ({ source, dest, term }: ObservedMessage, change: number): number => {
    const key = JSON.stringify([source, dest, term])
    const before = inFlight.get(key) ?? 0
    inFlight.set(key, Math.max(0, before + change))
    return before
  }
  return (line) => {
    for (const message of sendsOf(line).filter(isCounted))
      count({ ...message, source: line.server }, 1)
    const received = line.message && receivedBy(line)
    return received?.source !== undefined && isCounted(received) && count(received, -1) === 0
  }
}

interface ShownSends {
  /** Takes each server's lines in order. */
  readonly add: (line: NumberedLine) => void
  /** Returns true if an added line that is later in the file sends a message like the one that `line` receives. */
  readonly follow: (line: NumberedLine, how: 'sent' | 'implied') => boolean
}

export const createShownSends = (): ShownSends => {
  const requests = new Set<string>()
  const latest = new Map<
    string,
    ObservedMessage & { readonly number: number; readonly how: string }
  >()
  const mayEqual = (a?: string, b?: string): boolean => (a ?? b) === (b ?? a)
  return {
    add: ({ line, number }) => {
      const how = line.sent ? 'sent' : 'implied'
      const { type, source, term, prevLogIndex = NaN, entries = [] } = receivedBy(line) ?? {}
      const request = JSON.stringify([
        line.server,
        type,
        source,
        term,
        prevLogIndex + entries.length,
      ])
      // A repeated request implies nothing, because the server may have answered the first one falsely.
      if (how === 'implied' && requests.size === requests.add(request).size) return
      for (const sent of sendsOf(line))
        latest.set(JSON.stringify([line.server, sent.dest, sent.type, how]), {
          ...sent,
          source: line.server,
          number,
          how,
        })
    },
    follow: ({ line, number }, how) => {
      const received = receivedBy(line) ?? {}
      return [...latest.values()].some(
        (sent) =>
          sent.number > number &&
          sent.how === how &&
          (['source', 'dest', 'type'] as const).every((key) => mayEqual(sent[key], received[key])),
      )
    },
  }
}
