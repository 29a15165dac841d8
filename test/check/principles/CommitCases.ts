/** Safe deviations in commitment and restarts. */
import {
  accepted,
  act,
  append,
  campaign,
  type Behavior,
  COMMITTED,
  elect,
  ELECTED,
  entry,
  propose,
  PROPOSED,
  receive,
  replicate,
  send,
  takeSnapshot,
  type TraceLines,
  vote,
  voteRequest,
} from './TraceLines.ts'
import { JOINT_COMMIT_CASES } from './JointCases.ts'
import { COMPACTION, REPLACED, STORED_BY_S3, afterSecond, ofS3 } from './ReplicationCases.ts'

/** s2 has the first entry, and s1 has committed it. */
const FIRST_COMMITTED = [
  ...PROPOSED,
  ...replicate(append('s2', [0, 0], [entry(1)]), { commitIndex: 1 }),
]

/** s2 leads term 2 with the two entries from term 1, which s1 has acknowledged. */
const ofS2 = (request: ReturnType<typeof append>) => ({ ...request, source: 's2', term: 2 })
const inherit = (before: TraceLines) => [
  ...before,
  ...elect(voteRequest('s2', 's1', 2, [2, 1])),
  ...replicate(ofS2(append('s1', [2, 1]))),
]
/** Every server has both entries, but s1 has received no response and so has committed nothing. */
const STORED_BY_ALL = [
  ...PROPOSED,
  ...['s2', 's3'].flatMap((dest) => {
    const request = append(dest, [0, 0], [entry(1), entry(1)])
    return [send(request), receive(request, [accepted(request, 2)])]
  }),
]
const commitInherited = act('s2', 'AdvanceCommitIndex', { commitIndex: 2 })
const COMMITTED_BY_ALL = [...replicate(ofS2(append('s3', [2, 1]))), commitInherited]

const addS2 = { ...act('s1', 'AddServer'), args: { j: 's2' } }
const fromS2 = voteRequest('s2', 's3', 2, [2, 1])
const learn = (commitIndex: number) => receive(fromS2, [vote(fromS2, true)], { commitIndex })

const ownToS2 = ofS3(append('s2', [0, 0], [entry(2), entry(2)]))
const overwrite = ofS3(append('s1', [0, 0], [entry(2), entry(2)], 2))
const recover = (lastLogTerm: number) =>
  act('s1', 'Restart', { commitIndex: 2, lastLogIndex: 2, lastLogTerm })

const announceToS3 = append('s3', [0, 0], [], 2)
const unverified = ofS2(append('s3', [0, 0], [], 3))

/** s2 leads term 2 with the first entry of s1, and another second entry. s1 follows it. */
const SECOND_REPLACED = [
  ...PROPOSED,
  ...replicate(append('s2', [0, 0], [entry(1)])),
  ...elect(voteRequest('s2', 's3', 2, [1, 1])),
  propose('s2'),
  ...replicate(ofS2(append('s1', [1, 1]))),
]

/** A leader of term 2 whose log is a snapshot of two entries from term 1. */
const COMPACTED_LEADER = {
  role: 'Leader',
  currentTerm: 2,
  votedFor: 's1',
  commitIndex: 2,
  lastApplied: 2,
  snapshot: { lastIncludedIndex: 2, lastIncludedTerm: 1 },
  nextIndex: { s2: 3, s3: 3 },
  matchIndex: { s2: 0, s3: 0 },
  snapshotOffset: { s2: 0, s3: 0 },
} as const

const followerWith = (length: number) =>
  ({
    currentTerm: 2,
    votedFor: 's1',
    commitIndex: 0,
    role: 'Follower',
    log: Array.from({ length }, () => entry(1)),
  }) as const

const APPLIED = [...COMMITTED, act('s1', 'ApplyEntry', { lastApplied: 2 })]

export const COMMIT_CASES = {
  'earlier term committed by all': {
    benign: [],
    cases: [{ before: inherit(STORED_BY_ALL), benign: [], nearMiss: COMMITTED_BY_ALL }],
  },
  'leader lowers its commitIndex': {
    benign: [],
    suspicious: ['commit-index-lowered'],
    cases: [
      {
        before: COMMITTED,
        benign: [],
        nearMiss: [act('s1', 'AdvanceCommitIndex', { commitIndex: 1 })],
      },
    ],
  },
  'leader lowers its commitIndex and drops the entry': {
    benign: [],
    cases: [
      {
        before: COMMITTED,
        benign: [],
        nearMiss: [act('s1', 'AdvanceCommitIndex', { commitIndex: 1, lastLogIndex: 1 })],
      },
    ],
  },
  'earlier term committed again': {
    benign: [],
    suspicious: ['earlier-commit-repeated'],
    cases: [{ before: inherit(STORED_BY_S3), benign: [], nearMiss: [commitInherited] }],
  },
  'second voter committed alone': {
    benign: ['committed-by-earlier-voters'],
    cases: [
      {
        header: { initialVoters: ['s1'], options: ['SingleServerChanges'] },
        before: [
          act('s1', 'Timeout', { role: 'Leader' }),
          propose('s1'),
          act('s1', 'AdvanceCommitIndex', { commitIndex: 1 }),
          addS2,
          propose('s1'),
        ],
        benign: [act('s1', 'AdvanceCommitIndex', { commitIndex: 2 })],
        nearMiss: [act('s1', 'AdvanceCommitIndex', { commitIndex: 3 })],
      },
    ],
  },
  'committed by previous voters': {
    benign: ['committed-by-earlier-voters'],
    suspicious: ['committed-by-unusual-quorum'],
    cases: [
      {
        header: { options: ['SingleServerChanges'] },
        before: [
          ...COMMITTED,
          propose('s1'),
          propose('s1'),
          ...replicate(append('s2', [2, 1], [entry(1)], 2)),
          { ...act('s1', 'RemoveServer'), args: { j: 's2' } },
        ],
        benign: [act('s1', 'AdvanceCommitIndex', { commitIndex: 3 })],
        nearMiss: [act('s1', 'AdvanceCommitIndex', { commitIndex: 4 })],
      },
      ...JOINT_COMMIT_CASES,
    ],
  },
  'acknowledged entries committed': {
    benign: ['commit-index-learned'],
    suspicious: ['commit-index-unverified'],
    cases: [
      {
        before: [...STORED_BY_S3, send(announceToS3)],
        benign: [receive(announceToS3, [accepted(announceToS3, 0)], { commitIndex: 2 })],
        nearMiss: [
          ...elect(voteRequest('s2', 's1', 2, [2, 1])),
          propose('s2'),
          ...replicate(ofS2(append('s1', [2, 1], [entry(2)])), { commitIndex: 3 }),
          send(unverified),
          receive(unverified, [accepted(unverified, 0)], { commitIndex: 2 }),
        ],
      },
    ],
  },
  'learners changed early': {
    benign: ['entry-appended'],
    cases: [
      {
        header: {
          initialVoters: ['s1', 's2'],
          options: ['SingleServerChanges', 'ConfigurationAppliedLate'],
        },
        before: [...ELECTED, propose('s1')],
        benign: [{ server: 's1', action: 'AddLearner', args: { j: 's3' } }],
        nearMissHeader: { initialVoters: ['s1', 's2'], options: ['SingleServerChanges'] },
      },
    ],
  },
  'commitIndex learned from vote': {
    benign: ['commit-index-learned'],
    suspicious: ['commit-index-unverified'],
    cases: [
      {
        before: STORED_BY_S3,
        benign: [...replicate(afterSecond), campaign(fromS2), learn(2)],
        nearMiss: [campaign(fromS2), learn(2)],
      },
      {
        variant: 'for the same entry only',
        before: [],
        benign: [...STORED_BY_S3, ...replicate(afterSecond), campaign(fromS2), learn(1)],
        nearMiss: [
          ...REPLACED,
          ...replicate(ownToS2, { commitIndex: 2 }),
          ...replicate(ofS3(append('s2', [2, 2], [], 2))),
          campaign(voteRequest('s2', 's1', 3, [2, 2])),
          { server: 's1', message: voteRequest('s2', 's1', 3, [2, 2]), state: { commitIndex: 2 } },
        ],
      },
    ],
  },
  'commitIndex recovered': {
    benign: ['commit-index-learned'],
    cases: [
      {
        before: FIRST_COMMITTED,
        benign: [act('s1', 'Restart', { commitIndex: 1 })],
        nearMiss: [act('s1', 'Restart', { commitIndex: 2 })],
      },
      {
        variant: 'unless the crash undoes the write',
        header: { options: ['AsynchronousStorage'] },
        before: [
          ...REPLACED,
          send(ownToS2),
          { server: 's2', message: ownToS2 },
          act('s2', 'CompleteWrite'),
          send(ownToS2),
          receive(ownToS2, [accepted(ownToS2, 2)]),
          receive(accepted(ownToS2, 2), [], { commitIndex: 2 }),
          send(overwrite),
          { server: 's1', message: overwrite, state: { commitIndex: 2 } },
        ],
        benign: [recover(2)],
        nearMiss: [recover(1)],
      },
    ],
  },
  'leader resumes after restart': {
    benign: ['leader-resumed'],
    cases: [
      {
        before: FIRST_COMMITTED,
        benign: [act('s1', 'Restart', { role: 'Leader' })],
        nearMiss: [act('s1', 'Restart', { role: 'Leader', lastLogIndex: 1 })],
      },
      {
        variant: 'but not without its disk',
        before: FIRST_COMMITTED,
        benign: [act('s1', 'Restart', { role: 'Leader' })],
        nearMiss: [{ ...act('s1', 'Restart', { role: 'Leader' }), diskLost: true }],
      },
    ],
  },
  'unwritten entries lost': {
    benign: [],
    cases: [
      {
        before: FIRST_COMMITTED,
        benign: [],
        nearMiss: [act('s1', 'Restart', { lastLogIndex: 1 })],
      },
    ],
  },
  'crash after truncation': {
    benign: ['log-repaired'],
    cases: [
      {
        before: SECOND_REPLACED,
        benign: [act('s1', 'Restart', { lastLogIndex: 1 })],
        nearMiss: [act('s1', 'Restart', { lastLogIndex: 0 })],
      },
      {
        variant: "after the leader's snapshot",
        header: { ...COMPACTION, initial: { s1: COMPACTED_LEADER, s2: followerWith(4) } },
        before: [propose('s1')],
        benign: [act('s2', 'Restart', { lastLogIndex: 2 })],
        nearMiss: [act('s2', 'Restart', { lastLogIndex: 0 })],
        nearMissHeader: { initial: { s1: COMPACTED_LEADER, s2: followerWith(1) } },
      },
    ],
  },
  'snapshot before lastApplied': {
    benign: ['snapshot-taken-freely'],
    cases: [
      {
        header: COMPACTION,
        before: [...APPLIED, propose('s1')],
        benign: [takeSnapshot('s1', 1)],
        nearMiss: [takeSnapshot('s1', 3)],
      },
      {
        variant: 'with client sessions',
        header: { options: ['Compaction', 'ClientSessions'] },
        before: APPLIED,
        benign: [takeSnapshot('s1', 1)],
      },
    ],
  },
} satisfies Record<string, Behavior>
