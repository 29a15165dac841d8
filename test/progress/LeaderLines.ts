/** Builds the lines of a leader s1 in term 2, with 50 entries, for the progress tracker. */
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { progressOf } from './CorrectRuns.ts'

export type LeaderLines = readonly TraceLine[]

export const LEADING = {
  role: 'Leader',
  currentTerm: 2,
  lastLogIndex: 50,
  commitIndex: 50,
} as const

export const resultOf = (lines: LeaderLines, header: Partial<TraceHeader> = {}) =>
  progressOf({
    header: { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], ...header },
    lines,
  })

export const kindsOf = (lines: LeaderLines, header?: Partial<TraceHeader>) =>
  resultOf(lines, header).warnings.map(({ kind }) => kind)

export const times = (n: number, lines: (k: number) => LeaderLines): LeaderLines =>
  Array.from({ length: n }, (_, k) => lines(k)).flat()

export const send = (m: ObservedMessage, state?: ObservedState): TraceLine => ({
  server: 's1',
  state: { ...LEADING, ...state },
  sent: [{ dest: 's2', term: 2, ...m }],
})

export const receive = (m: ObservedMessage, state?: ObservedState): TraceLine => ({
  server: 's1',
  state: { ...LEADING, ...state },
  message: { source: 's2', term: 2, ...m },
})

export const append = (prevLogIndex: number, n: number, state?: ObservedState) =>
  send(
    { type: 'AppendEntriesRequest', prevLogIndex, entries: Array.from({ length: n }, () => ({})) },
    state,
  )

export const accept = (matchIndex: number, state?: ObservedState) =>
  receive({ type: 'AppendEntriesResponse', success: true, matchIndex }, state)

export const reject = receive({ type: 'AppendEntriesResponse', success: false })

export const chunk = (offset: number): LeaderLines => [
  send({ type: 'InstallSnapshotRequest', lastIncludedIndex: 40, offset }),
  receive({
    type: 'InstallSnapshotResponse',
    lastIncludedIndex: 40,
    offset: offset + 1,
    done: false,
  }),
]

export const CAUGHT_UP = [append(50, 0), accept(50)]
export const rejections = (n: number) => times(n, () => [append(9, 1), reject])

/** Leaves out s3, which would count as skipped because the leader sends it nothing. */
export const PAIR = { servers: ['s1', 's2'] }

export const AT_9 = { matchIndex: { s2: 9 } }

/** Returns the lines of a heartbeat in etcd's style. */
export const heartbeat = (state: ObservedState = AT_9): LeaderLines => [
  send({ type: 'AppendEntriesRequest', entries: [] }, state),
  receive({ type: 'AppendEntriesResponse' }, state),
]

export const sendChunk = (done: boolean) =>
  send({ type: 'InstallSnapshotRequest', lastIncludedIndex: 40, done })
export const notDone = (m?: ObservedMessage) =>
  receive({ type: 'InstallSnapshotResponse', lastIncludedIndex: 40, done: false, ...m }, AT_9)
