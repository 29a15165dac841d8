/** Builds short traces of the servers s1, s2 and s3 for the tests of the principles. */
import type { SafeDeviation } from '../../../src/check/principles/Deviations.ts'
import type { ObservedEntry, ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

export type TraceLines = readonly TraceLine[]

export interface DeviationCase {
  /** Distinguishes the cases of one behavior. */
  readonly variant?: string
  readonly header?: Partial<TraceHeader>
  /** Conforming lines that precede both `benign` and `nearMiss`. */
  readonly before: TraceLines
  readonly benign: TraceLines
  /** Lines of which only the last fails. With `nearMissHeader`, they default to `benign`. */
  readonly nearMiss?: TraceLines
  /** The header fields that differ for the near miss. */
  readonly nearMissHeader?: Partial<TraceHeader>
}

/** One way in which implementations differ from Raft. */
export interface Behavior {
  /** The names in the `benign` lines of its cases. The list is empty if no principle allows it. */
  readonly benign: readonly SafeDeviation[]
  /** The names of those near misses that are safe too. The others are unexplained. */
  readonly suspicious?: readonly SafeDeviation[]
  readonly cases: readonly DeviationCase[]
}

type Message = ObservedMessage & {
  readonly source: string
  readonly dest: string
  readonly term: number
}

/** The index and term of a log entry. */
type Position = readonly [index: number, term: number]

export const entry = (term: number): ObservedEntry => ({ term, value: 'x' })

export const voteRequest = (
  source: string,
  dest: string,
  term: number,
  [lastLogIndex, lastLogTerm]: Position = [0, 0],
) => ({ type: 'RequestVoteRequest', source, dest, term, lastLogIndex, lastLogTerm }) as const

export const preVoteRequest = (...args: Parameters<typeof voteRequest>) =>
  ({ ...voteRequest(...args), type: 'PreVoteRequest' }) as const

const responseTo = ({ source, dest, term }: Message) => ({ source: dest, dest: source, term })

export const vote = (request: Message, voteGranted: boolean, term = request.term) =>
  ({ ...responseTo(request), type: 'RequestVoteResponse', term, voteGranted }) as const

export const preVote = (...args: Parameters<typeof vote>) =>
  ({ ...vote(...args), type: 'PreVoteResponse' }) as const

/** Returns a request from s1 in term 1. */
export const append = (
  dest: string,
  [prevLogIndex, prevLogTerm]: Position,
  entries: readonly ObservedEntry[] = [],
  leaderCommit = 0,
) =>
  ({
    type: 'AppendEntriesRequest',
    source: 's1',
    dest,
    term: 1,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
  }) as const

/** Returns a heartbeat without a consistency check, as etcd sends it. */
export const heartbeat = (dest: string, leaderCommit: number) =>
  ({
    type: 'AppendEntriesRequest',
    source: 's1',
    dest,
    term: 1,
    entries: [],
    leaderCommit,
  }) as const

export const accepted = (request: Message, matchIndex: number) =>
  ({ ...responseTo(request), type: 'AppendEntriesResponse', success: true, matchIndex }) as const

export const rejected = (request: Message, term = request.term) =>
  ({ ...accepted(request, 0), success: false, term }) as const

/** Returns a request from s1 in term 1 with a whole snapshot. */
export const snapshot = (dest: string, lastIncludedIndex: number) =>
  ({
    type: 'InstallSnapshotRequest',
    source: 's1',
    dest,
    term: 1,
    lastIncludedIndex,
    lastIncludedTerm: 1,
    offset: 0,
    done: true,
  }) as const

export const installed = (request: ReturnType<typeof snapshot>) =>
  ({
    ...responseTo(request),
    type: 'InstallSnapshotResponse',
    lastIncludedIndex: request.lastIncludedIndex,
    done: true,
  }) as const

export const act = (
  server: string,
  action: NonNullable<TraceLine['action']>,
  state: ObservedState = {},
  sent: readonly Message[] = [],
): TraceLine => ({ server, action, state, sent })

export const send = (message: Message & Required<Pick<Message, 'entries'>>): TraceLine =>
  act(message.source, 'AppendEntries', {}, [message])

export const receive = (
  message: Message,
  sent: readonly Message[] = [],
  state: ObservedState = {},
): TraceLine => ({ server: message.dest, message, state, sent })

/** Returns the lines without the `sent` lists of one server. */
export const omitSends = (server: string, lines: TraceLines): TraceLines =>
  lines.map(({ sent = [], ...line }) => (line.server === server ? line : { ...line, sent }))

export const campaign = (request: Message): TraceLine =>
  act(request.source, 'Timeout', {}, [request])

export const preCampaign = (request: Message): TraceLine =>
  act(request.source, 'BecomePreCandidate', {}, [request])

/** Returns an election that the sender of `request` wins with the recipient's vote. */
export const elect = (request: Message, state: ObservedState = {}): TraceLines => [
  campaign(request),
  receive(request, [vote(request, true)]),
  receive(vote(request, true), [], { role: 'Leader', ...state }),
]

export const propose = (server: string): TraceLine => ({
  ...act(server, 'ClientRequest'),
  args: { v: 'x' },
})

/** Returns the lines in which a request is sent and accepted, and its response is received. */
export const replicate = (
  request: Omit<ReturnType<typeof append>, 'source' | 'term'> & Message,
  leaderState: ObservedState = {},
): TraceLines => {
  const response = accepted(request, request.prevLogIndex + request.entries.length)
  return [send(request), receive(request, [response]), receive(response, [], leaderState)]
}

export const FIRST_REQUEST = voteRequest('s1', 's2', 1)
export const TWO_ENTRIES = [entry(1), entry(1)]

/** s1 leads term 1. */
export const ELECTED = elect(FIRST_REQUEST)
/** s1 also has two entries. */
export const PROPOSED = [...ELECTED, propose('s1'), propose('s1')]
/** s2 also has the entries, and s1 has committed them. */
export const COMMITTED = [
  ...PROPOSED,
  ...replicate(append('s2', [0, 0], TWO_ENTRIES), { commitIndex: 2 }),
]
/** s2 also knows that they are committed. */
export const ANNOUNCED = [...COMMITTED, ...replicate(append('s2', [2, 1], [], 2))]

export const takeSnapshot = (server: string, lastIncludedIndex: number): TraceLine =>
  act(server, 'TakeSnapshot', { snapshot: { lastIncludedIndex } })

/** s1 has committed the entries and compacted them. It needs the option Compaction. */
export const COMPACTED = [...COMMITTED, takeSnapshot('s1', 2)]

export const sendSnapshot = (request: Message): TraceLine =>
  act('s1', 'InstallSnapshot', {}, [request])
