/** Splits in-memory traces into per-server logs and merges them again. */
import { type CheckedLine, type Checker, createChecker } from '../../../src/check/Checker.ts'
import { createTally } from '../../../src/check/ConformanceResult.ts'
import { checkLogs, type MergeLimits, mergeLimits } from '../../../src/check/merge/Merge.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import type { InMemoryTrace } from '../TestTraces.ts'

export const specFor = createSpecCache(await raftSpecification())

/** Splits a trace into per-server logs, numbering the lines as if each log were a separate file. */
const logsOf = ({ header, lines }: InMemoryTrace) =>
  header.servers.map((server) => {
    const own = lines.filter((line) => line.server === server)
    let read = 0
    return {
      server,
      next: () => {
        const line = own[read++]
        return Promise.resolve(line && { number: read + 1, line })
      },
    }
  })

/** Returns the contents of one trace file for each server that has a line, by file name. */
export const filesOf = ({ header, lines }: InMemoryTrace): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...new Set(lines.map(({ server }) => server))].map((server) => [
      `${server}.ndjson`,
      [header, ...lines.filter((line) => line.server === server)]
        .map((line) => JSON.stringify(line))
        .join('\n'),
    ]),
  )

/**
 * Merges a trace's per-server logs. Returns the conformance result, the first divergence, and the
 * results of all lines in the merged order.
 */
export const merged = async (
  trace: InMemoryTrace,
  {
    limits = mergeLimits,
    strict = false,
    checker = createChecker(specFor(trace.header), trace.header),
  }: { readonly limits?: MergeLimits; readonly strict?: boolean; readonly checker?: Checker } = {},
) => {
  const tally = createTally(trace.header, strict)
  const lines: CheckedLine[] = []
  const onLine = (checked: CheckedLine): void => {
    tally.add(checked)
    lines.push(checked)
  }
  await checkLogs(checker, logsOf(trace), {
    onLine,
    limits,
    strict,
    accept: trace.header.accept ?? [],
  })
  return { ...tally.result(), divergence: tally.failures()[0]?.divergence, lines }
}

/** Returns the trace without logged states and without the given fields of received messages. */
export const without = (
  { header, lines }: InMemoryTrace,
  fields: readonly string[],
): InMemoryTrace => ({
  header,
  lines: lines.map(({ state: _, message, ...line }) => ({
    ...line,
    ...(message === undefined
      ? {}
      : {
          message: Object.fromEntries(
            Object.entries(message).filter(([name]) => !fields.includes(name)),
          ),
        }),
  })),
})

/**
 * Returns a checker and a count of how often the merge restores the checker's state to backtrack.
 */
export const counting = ({ header }: InMemoryTrace) => {
  const checker = createChecker(specFor(header), header)
  const count = { restored: 0 }
  const save = () => {
    const saved = checker.save()
    return {
      ...saved,
      restore: () => {
        count.restored++
        saved.restore()
      },
    }
  }
  const counted: Checker = { ...checker, save }
  return { checker: counted, count }
}

export const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

export const voteRequest = (source: string, dest: string, term = 1) =>
  ({
    type: 'RequestVoteRequest',
    source,
    dest,
    term,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  }) as const

export const campaigns = (server: string, dest: string): readonly TraceLine[] => [
  { server, action: 'Timeout', sent: [] },
  { server, action: 'RequestVote', sent: [voteRequest(server, dest)] },
]

export const deniesVote = (source: string, server: string, term = 1): TraceLine => ({
  server,
  action: 'HandleRequestVoteRequest',
  message: voteRequest(source, server, term),
  sent: [{ type: 'RequestVoteResponse', source: server, dest: source, term, voteGranted: false }],
})

export const heartbeat = {
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's3',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  readRound: 0,
} as const

const vote = {
  type: 'RequestVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
} as const
const append = (dest: string) => ({ ...heartbeat, dest, entries: [{ term: 1, value: 'x' }] })
const acknowledgment = (source: string) =>
  ({
    type: 'AppendEntriesResponse',
    source,
    dest: 's1',
    term: 1,
    success: true,
    matchIndex: 1,
  }) as const

/**
 * A valid trace whose received messages omit their term and source. While s1 and s3 both wait for
 * a response, the merge picks s1, and gives it the acknowledgment from s2. Only the last line shows
 * that the acknowledgment came from s3.
 */
export const ambiguous = without(
  {
    header,
    lines: [
      ...campaigns('s1', 's2'),
      { server: 's2', message: voteRequest('s1', 's2'), sent: [vote] },
      ...campaigns('s3', 's2'),
      deniesVote('s3', 's2'),
      { server: 's3', message: { ...vote, dest: 's3', voteGranted: false }, sent: [] },
      {
        server: 's1',
        actions: ['HandleRequestVoteResponse', 'BecomeLeader'],
        message: vote,
        sent: [],
      },
      {
        server: 's1',
        actions: ['ClientRequest', 'AppendEntries'],
        sent: [append('s2'), append('s3')],
      },
      { server: 's2', message: append('s2'), sent: [acknowledgment('s2')] },
      { server: 's3', message: append('s3'), sent: [acknowledgment('s3')] },
      { server: 's1', message: acknowledgment('s3'), sent: [] },
      {
        server: 's1',
        action: 'AppendEntries',
        sent: [{ ...heartbeat, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }],
      },
    ],
  },
  ['term', 'source'],
)
