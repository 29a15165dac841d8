/** Traces in which s4 joins a cluster of three, and logs an empty configuration. */
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  append,
  campaign,
  elect,
  entry,
  installed,
  propose,
  receive,
  replicate,
  send,
  sendSnapshot,
  snapshot,
  takeSnapshot,
  type TraceLines,
  vote,
  voteRequest,
} from './principles/TraceLines.ts'
import type { InMemoryTrace } from './TestTraces.ts'

export const EMPTY = { configuration: { voters: [] } }

export const HEADER: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3', 's4'],
  initialVoters: ['s1', 's2', 's3'],
  options: ['SingleServerChanges', 'Compaction'],
}

const trace = (...lines: TraceLines): InMemoryTrace => ({ header: HEADER, lines })

const onApply = (...lines: TraceLines): InMemoryTrace => ({
  header: { ...HEADER, options: ['SingleServerChanges', 'ConfigurationAppliedLate'] },
  lines,
})

const configuration = { voters: HEADER.servers }
const CHANGE = { term: 1, configuration }

const addServer = (server: string) => ({ ...act(server, 'AddServer'), args: { j: 's4' } })

/** s1 has committed a command, and has appended the change that adds s4. */
const ADDED = [
  ...elect(voteRequest('s1', 's2', 1), { currentTerm: 1, lastLogIndex: 0, lastLogTerm: 0 }),
  propose('s1'),
  ...replicate(append('s2', [0, 0], [entry(1)]), {
    currentTerm: 1,
    role: 'Leader',
    commitIndex: 1,
    lastLogIndex: 1,
    lastLogTerm: 1,
  }),
  addServer('s1'),
]

const stores = (request: ReturnType<typeof append>, state: ObservedState): TraceLines => [
  send(request),
  receive(request, [accepted(request, request.entries.length)], state),
]

const BOTH_ENTRIES = append('s4', [0, 0], [entry(1), CHANGE], 1)
const STORED = [...ADDED, ...stores(BOTH_ENTRIES, { configuration })]

/** s2 leads term 2 without the change, adds s4 again, and first sends it the command that replaces the change. */
const truncates = (state: ObservedState): TraceLines => {
  const request = { ...append('s4', [1, 1], [entry(2)], 2), source: 's2', term: 2 }
  return [
    ...STORED,
    ...replicate(append('s3', [0, 0], [entry(1)], 1)),
    ...elect(voteRequest('s2', 's3', 2, [1, 1])),
    propose('s2'),
    ...replicate({ ...request, dest: 's3', leaderCommit: 0 }, { commitIndex: 2 }),
    addServer('s2'),
    send(request),
    receive(request, [accepted(request, 2)], state),
  ]
}

const installs = (state: ObservedState): TraceLines => {
  const request = snapshot('s4', 1)
  return [
    ...ADDED,
    takeSnapshot('s1', 1),
    sendSnapshot(request),
    receive(request, [installed(request)], state),
  ]
}

/** With ConfigurationAppliedLate, s4 stores the committed change, and applies entries through `lastApplied`. */
const applies = (lastApplied: number): InMemoryTrace =>
  onApply(
    ...ADDED,
    ...replicate(append('s2', [1, 1], [CHANGE], 1), { commitIndex: 2, lastApplied: 2 }),
    ...stores({ ...BOTH_ENTRIES, leaderCommit: 2 }, { ...EMPTY, lastApplied }),
  )

const VOTE_REQUEST = voteRequest('s1', 's4', 2, [2, 1])
const NO_SNAPSHOT = { snapshot: { lastIncludedIndex: 0, ...EMPTY } }

export const CORRECT: Readonly<Record<string, InMemoryTrace>> = {
  restarts: trace(...ADDED, act('s4', 'Restart', { ...EMPTY, ...NO_SNAPSHOT })),
  'stores a command': trace(
    ...ADDED,
    ...stores(append('s4', [0, 0], [entry(1)], 1), {
      ...EMPTY,
      logTail: { from: 1, entries: [entry(1)] },
    }),
  ),
  votes: trace(
    ...ADDED,
    act('s1', 'Restart'),
    campaign(VOTE_REQUEST),
    receive(VOTE_REQUEST, [vote(VOTE_REQUEST, true)], EMPTY),
  ),
  'truncates its only configuration entry': trace(...truncates(EMPTY)),
  'has not applied its configuration entry': applies(1),
  'has a configuration in its log, but none in its snapshot': trace(
    ...STORED,
    act('s4', 'Restart', { configuration, ...NO_SNAPSHOT }),
  ),
}

/** Only the last line of each trace is wrong. */
export const BUGGY: Readonly<Record<string, InMemoryTrace>> = {
  'is an initial voter and forgets its configuration': trace(...ADDED, act('s2', 'Restart', EMPTY)),
  'ignores a configuration entry': trace(...ADDED, ...stores(BOTH_ENTRIES, EMPTY)),
  'ignores an applied configuration entry': applies(2),
  'forgets its configuration in a restart': trace(...STORED, act('s4', 'Restart', EMPTY)),
  'keeps a truncated configuration': trace(...truncates({ configuration })),
  "ignores a snapshot's configuration": trace(...installs(EMPTY)),
  'stores a snapshot without its configuration': trace(
    ...installs({ snapshot: { lastIncludedIndex: 1, ...EMPTY } }),
  ),
  'invents a learner': trace(
    ...ADDED,
    ...stores(append('s4', [0, 0], [], 1), { configuration: { voters: [], learners: ['s1'] } }),
  ),
  'elects itself without a configuration': trace(
    act('s4', 'Timeout', { ...EMPTY, currentTerm: 1, role: 'Leader' }),
  ),
}
