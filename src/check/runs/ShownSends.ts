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

/** Returns true for an acknowledgment that does not show which request it answers. */
export const lacksMatchIndex = (message: ObservedMessage = {}): boolean =>
  message.type === 'AppendEntriesResponse' && message.matchIndex === undefined

/** Counts the acknowledgments without a matchIndex that are in flight. Its `add` takes each line in order. */
export const createMessageBalance = () => {
  const inFlight = new Map<string, number>()
  const keyOf = ({ source, dest, term }: ObservedMessage) => JSON.stringify([source, dest, term])
  const count = (key: string, change: number) =>
    inFlight.set(key, Math.max(0, (inFlight.get(key) ?? 0) + change))
  const receivedKey = (line: TraceLine): string | undefined => {
    const received = line.message && receivedBy(line)
    return received?.source !== undefined && lacksMatchIndex(received) ? keyOf(received) : undefined
  }
  return {
    /** Returns true if the next line receives one although none is in flight. It is misplaced, or receives a duplicate. */
    isSurplus: (line: TraceLine): boolean => {
      const key = receivedKey(line)
      return key !== undefined && !inFlight.get(key)
    },
    add: (line: TraceLine): void => {
      for (const message of sendsOf(line).filter(lacksMatchIndex))
        count(keyOf({ ...message, source: line.server }), 1)
      const key = receivedKey(line)
      if (key !== undefined) count(key, -1)
    },
  }
}

export const createShownSends = () => {
  const requests = new Set<string>()
  const latest = new Map<
    string,
    ObservedMessage & { readonly number: number; readonly how: string }
  >()
  const mayEqual = (a?: string, b?: string): boolean => (a ?? b) === (b ?? a)
  return {
    /** Takes each server's lines in order. */
    add: ({ line, number }: NumberedLine): void => {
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
    /** Returns true if an added line that is later in the file sends a message like the one that `line` receives. */
    follow: ({ line, number }: NumberedLine, how: 'sent' | 'implied'): boolean => {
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
