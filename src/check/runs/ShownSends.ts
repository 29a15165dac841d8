/** Tells the sends that a line shows from those that the search only assumes for a line without `sent`. */
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import { receivedBy } from '../search/Received.ts'

const mayEqual = <T>(a: T | undefined, b: T | undefined): boolean =>
  a === undefined || b === undefined || a === b

/** Returns true if a line receives an acknowledgment that its sender may have held back for a write. */
export const mayAwaitWrite = ({ options = [] }: TraceHeader, line: TraceLine): boolean => {
  const { type, success } = receivedBy(line) ?? {}
  return (
    options.includes('AsynchronousStorage') &&
    (type === 'InstallSnapshotResponse' || (type === 'AppendEntriesResponse' && success !== false))
  )
}

/** Returns a function that takes each server's lines in order, and returns true if one repeats a request. */
const createRepeatTest = (): ((line: TraceLine) => boolean) => {
  const seen = new Set<string>()
  return (line) => {
    const { type, source, term, prevLogIndex, entries = [] } = receivedBy(line) ?? {}
    const last = prevLogIndex === undefined ? undefined : prevLogIndex + entries.length
    const known = seen.size
    return seen.add(JSON.stringify([line.server, type, source, term, last])).size === known
  }
}

interface ShownSend {
  readonly source: string
  readonly dest: string | undefined
  readonly type: string | undefined
  /** True for the response to a request on a line without `sent`. */
  readonly isImplied: boolean
}

export interface ShownSends {
  /** Takes each server's lines in order. */
  readonly add: (line: NumberedLine) => void
  /** Returns true if an added line that is later in the file shows a message like the one that `line` receives. */
  readonly follow: (line: NumberedLine) => boolean
}

export const createShownSends = (header: TraceHeader): ShownSends => {
  const isRepeat = createRepeatTest()
  const latest = new Map<string, ShownSend & { readonly number: number }>()
  const sendsOf = (line: TraceLine): readonly ShownSend[] => {
    const { server: source, sent } = line
    if (sent !== undefined)
      return sent.map(({ dest, type }) => ({ source, dest, type, isImplied: false }))
    const { type, source: dest } = receivedBy(line) ?? {}
    // A repeated request shows nothing, because the server may have answered the first one falsely.
    if (type?.endsWith('Request') !== true || isRepeat(line)) return []
    return [{ source, dest, type: type.replace(/Request$/, 'Response'), isImplied: true }]
  }
  return {
    add: ({ line, number }) => {
      for (const send of sendsOf(line)) latest.set(JSON.stringify(send), { ...send, number })
    },
    follow: ({ line, number }) => {
      const { type, source } = receivedBy(line) ?? {}
      return [...latest.values()].some(
        (send) =>
          send.number > number &&
          mayEqual(send.source, source) &&
          mayEqual(send.dest, line.server) &&
          mayEqual(send.type, type) &&
          !(send.isImplied && mayAwaitWrite(header, line)),
      )
    },
  }
}
