/** Builds short, fully logged runs in which s1 leads term 1 and s2 follows it. They conform to the specification. */
import type { ObservedEntry, ObservedMessage } from '../../../src/trace/Observed.ts'
import { FORMAT, type TraceHeader, type TraceLine, VERSION } from '../../../src/trace/RaftTrace.ts'

type Fields = Partial<TraceLine>

const ask = (dest: string): ObservedMessage => ({
  type: 'RequestVoteRequest',
  source: 's1',
  dest,
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
})

const VOTE: ObservedMessage = {
  type: 'RequestVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
}

export interface RunScript {
  readonly add: (line: TraceLine) => RunScript
  /** Appends an entry on s1. By default, the step is a ClientRequest for the entry's command. */
  readonly append: (entry: ObservedEntry, fields?: Fields) => RunScript
  /** Replicates and commits all entries. The fields go on the lines of the commit and of the follower. */
  readonly round: (onLeader?: Fields, onFollower?: Fields) => RunScript
  /** Restarts s2, which recovers all of its entries. */
  readonly restart: () => RunScript
  readonly text: () => string
}

export const cluster = (header: Partial<TraceHeader> = {}): RunScript => {
  const lines: TraceLine[] = []
  const log: ObservedEntry[] = []
  const [s1, s2] = [
    { length: 0, commitIndex: 0 },
    { length: 0, commitIndex: 0 },
  ]
  const stateOf = ({ length, commitIndex }: typeof s1, from = length + 1) => ({
    currentTerm: 1,
    votedFor: 's1',
    role: 'Follower' as const,
    commitIndex,
    lastApplied: commitIndex,
    lastLogIndex: length,
    lastLogTerm: Math.min(length, 1),
    ...(from <= length && { logTail: { from, entries: log.slice(from - 1, length) } }),
  })
  const leading = (from?: number) => ({
    ...stateOf(s1, from),
    role: 'Leader' as const,
    matchIndex: { s2: s1.commitIndex, s3: 0 },
  })
  const self: RunScript = {
    add: (line) => {
      lines.push(line)
      return self
    },
    append: (entry, fields) => {
      s1.length = log.push({ term: 1, ...entry })
      const request: Fields = fields?.action
        ? {}
        : { action: 'ClientRequest', args: { v: entry.value ?? '' } }
      return self.add({ server: 's1', ...request, state: leading(s1.length), sent: [], ...fields })
    },
    round: (onLeader, onFollower) => {
      const request: ObservedMessage = {
        type: 'AppendEntriesRequest',
        source: 's1',
        dest: 's2',
        term: 1,
        prevLogIndex: s2.length,
        prevLogTerm: Math.min(s2.length, 1),
        entries: log.slice(s2.length),
        leaderCommit: s1.commitIndex,
      }
      const response: ObservedMessage = {
        type: 'AppendEntriesResponse',
        source: 's2',
        dest: 's1',
        term: 1,
        success: true,
        matchIndex: s1.length,
      }
      self.add({ server: 's1', action: 'AppendEntries', state: leading(), sent: [request] })
      const from = s2.length + 1
      Object.assign(s2, s1)
      const state = stateOf(s2, from)
      self.add({ server: 's2', message: request, state, sent: [response], ...onFollower })
      s1.commitIndex = s1.length
      return self.add({ server: 's1', message: response, state: leading(), sent: [], ...onLeader })
    },
    restart: () => {
      s2.commitIndex = 0
      return self.add({ server: 's2', action: 'Restart', state: stateOf(s2, 1), sent: [] })
    },
    text: () =>
      [{ format: FORMAT, version: VERSION, servers: ['s1', 's2', 's3'], ...header }, ...lines]
        .map((line) => `${JSON.stringify(line)}\n`)
        .join(''),
  }
  const campaigning = { ...stateOf(s1), role: 'Candidate' as const }
  return self
    .add({ server: 's1', action: 'Timeout', state: campaigning, sent: [ask('s2'), ask('s3')] })
    .add({ server: 's2', message: ask('s2'), state: stateOf(s2), sent: [VOTE] })
    .add({ server: 's1', message: VOTE, state: leading(), sent: [] })
    .add({
      server: 's3',
      message: ask('s3'),
      state: stateOf(s2),
      sent: [{ ...VOTE, source: 's3' }],
    })
}
