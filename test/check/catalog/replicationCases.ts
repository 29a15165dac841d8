/** The test cases for the catalog's entries about responses, logs, commitment and snapshots. */
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  campaign,
  type CatalogCase,
  COMMITTED,
  COMPACTED,
  elect,
  ELECTED,
  entry,
  installed,
  omitSends,
  propose,
  PROPOSED,
  receive,
  rejected,
  replicate,
  send,
  sendSnapshot,
  snapshot,
  takeSnapshot,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from './catalogLines.ts'
import { JOINT_COMMIT_CASES } from './jointCases.ts'

const COMPACTION = { options: ['Compaction'] } as const

type Response = ReturnType<typeof accepted> | ReturnType<typeof rejected>

/** Returns a case in which the follower logs its response, and one in which only the leader does. */
const onBothSides = (
  common: Pick<CatalogCase, 'header' | 'before'>,
  request: Parameters<typeof receive>[0],
  benign: Response,
  nearMiss: Response,
): readonly CatalogCase[] => [
  { ...common, benign: [receive(request, [benign])], nearMiss: [receive(request, [nearMiss])] },
  {
    ...common,
    variant: 'without sent',
    before: omitSends(request.dest, [...common.before, receive(request)]),
    benign: [receive(benign)],
    nearMiss: [receive(nearMiss)],
  },
]

const both = append('s2', [0, 0], TWO_ENTRIES)
const heartbeat = append('s2', [0, 0])
const rival = voteRequest('s3', 's2', 1)
const toS3 = snapshot('s3', 2)
const bothToS3 = append('s3', [0, 0], TWO_ENTRIES)
const firstToS3 = append('s3', [0, 0], [entry(1)])
const bothWithCommit = append('s2', [0, 0], TWO_ENTRIES, 1)
const probe = { ...append('s3', [1, 1]), term: 2 }
const inherited = { ...firstToS3, term: 2 }
const fromSuccessor = { ...append('s3', [0, 0]), source: 's2', term: 2 }
const afterSecond = append('s2', [2, 1], [], 2)

/** s2 has the first entry, and s1 has committed it. */
const FIRST_COMMITTED = [
  ...PROPOSED,
  ...replicate(append('s2', [0, 0], [entry(1)]), { commitIndex: 1 }),
]
/** s1 proposes two entries and commits the first. s2 receives both with that commitIndex. */
const STORED_BY_S2 = [
  propose('s1'),
  propose('s1'),
  ...replicate(firstToS3, { commitIndex: 1 }),
  ...replicate(bothWithCommit),
]
/** s3 has both entries too, but does not know that they are committed. */
const STORED_BY_S3 = [
  ...PROPOSED,
  send(bothToS3),
  receive(bothToS3, [accepted(bothToS3, 2)]),
  ...COMMITTED.slice(PROPOSED.length),
]

/** s3 leads term 2 with two entries, and s1 still has its two entries from term 1. */
const REPLACED = [
  ...PROPOSED,
  act('s3', 'Timeout'),
  ...elect(voteRequest('s3', 's2', 2)),
  propose('s3'),
  propose('s3'),
]
const ofS3 = (request: ReturnType<typeof append>) => ({ ...request, source: 's3', term: 2 })
/** s3 leads term 3 with the same log, so its first request follows entry 2. */
const REELECTED = [...REPLACED, act('s3', 'Restart'), ...elect(voteRequest('s3', 's2', 3, [2, 2]))]
const conflicting = { ...ofS3(append('s1', [2, 2])), term: 3 }

/** s2 leads term 2 with the two entries from term 1, which s1 has acknowledged. */
const ofS2 = (request: ReturnType<typeof append>) => ({ ...request, source: 's2', term: 2 })
const INHERITED = [
  ...STORED_BY_S3,
  ...elect(voteRequest('s2', 's1', 2, [2, 1])),
  ...replicate(ofS2(append('s1', [2, 1]))),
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

const committedToS3 = append('s3', [0, 0], TWO_ENTRIES, 2)
const installFirst = (lastLogIndex: number) =>
  receive(snapshot('s3', 1), [installed(snapshot('s3', 1))], {
    snapshot: { lastIncludedIndex: 1 },
    lastLogIndex,
  })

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
  ...{ currentTerm: 2, votedFor: 's1', commitIndex: 2, lastApplied: 2 },
  snapshot: { lastIncludedIndex: 2, lastIncludedTerm: 1 },
  ...{
    nextIndex: { s2: 3, s3: 3 },
    matchIndex: { s2: 0, s3: 0 },
    snapshotOffset: { s2: 0, s3: 0 },
  },
} as const

const followerWith = (length: number) =>
  ({
    ...{ currentTerm: 2, votedFor: 's1', commitIndex: 0 },
    role: 'Follower',
    log: Array.from({ length }, () => entry(1)),
  }) as const

const APPLIED = [...COMMITTED, act('s1', 'ApplyEntry', { lastApplied: 2 })]

export const REPLICATION_CASES = {
  'rejection-omitted': [
    {
      before: [...ELECTED, campaign(rival), send(heartbeat)],
      benign: [receive(rival)],
      nearMiss: [receive(heartbeat)],
    },
  ],
  'acknowledgment-delayed': [
    {
      header: { options: ['AsynchronousStorage'] },
      before: [...PROPOSED, send(both)],
      benign: [receive(both), act('s2', 'CompleteWrite', {}, [accepted(both, 2)])],
      nearMiss: [receive(both), act('s2', 'CompleteWrite', {}, [accepted(both, 3)])],
    },
    {
      variant: 'of entries from an earlier term',
      header: { options: ['AsynchronousStorage'] },
      before: [...ELECTED, propose('s1'), send(firstToS3)],
      benign: [
        act('s1', 'CompleteWrite'),
        act('s1', 'Restart'),
        ...elect(voteRequest('s1', 's2', 2, [1, 1])),
        send(probe),
        receive(probe, [rejected(probe)]),
        receive(rejected(probe)),
        send(inherited),
        receive(inherited),
        act('s3', 'CompleteWrite', {}, [accepted(inherited, 1)]),
      ],
      nearMiss: [
        receive(firstToS3),
        act('s1', 'Restart', { log: [] }),
        ...elect(voteRequest('s2', 's1', 2)),
        send(fromSuccessor),
        receive(fromSuccessor, [accepted(fromSuccessor, 0)]),
        act('s3', 'CompleteWrite', {}, [accepted(fromSuccessor, 1)]),
      ],
    },
    {
      variant: 'not by a candidate',
      header: { options: ['AsynchronousStorage'] },
      before: [
        ...ELECTED,
        propose('s1'),
        send(firstToS3),
        receive(firstToS3, [accepted(firstToS3, 0)]),
      ],
      benign: [act('s3', 'CompleteWrite', {}, [accepted(firstToS3, 1)])],
      nearMiss: [
        act('s1', 'CompleteWrite'),
        act('s1', 'Restart'),
        ...elect(voteRequest('s1', 's2', 2, [1, 1])),
        act('s3', 'Timeout'),
        act('s3', 'CompleteWrite', {}, [accepted(inherited, 1)]),
      ],
    },
  ],
  'commit-index-acknowledged': onBothSides(
    { before: [...ELECTED, send(heartbeat), ...STORED_BY_S2] },
    heartbeat,
    accepted(heartbeat, 1),
    accepted(heartbeat, 3),
  ).concat(
    {
      variant: 'but not its last index',
      before: [...ELECTED, send(heartbeat), ...STORED_BY_S2],
      benign: [receive(heartbeat, [accepted(heartbeat, 1)])],
      nearMiss: [receive(heartbeat, [accepted(heartbeat, 2)])],
    },
    {
      variant: 'or the end of its snapshot',
      header: COMPACTION,
      before: [
        ...ELECTED,
        send(heartbeat),
        ...ANNOUNCED.slice(ELECTED.length),
        takeSnapshot('s2', 1),
      ],
      benign: [receive(heartbeat, [accepted(heartbeat, 1)])],
      nearMiss: [receive(heartbeat, [accepted(heartbeat, 3)])],
    },
  ),
  'match-index-understated': onBothSides(
    { before: [...PROPOSED, send(both)] },
    both,
    accepted(both, 1),
    accepted(both, 3),
  ),
  'append-rejected-in-snapshot': [
    {
      variant: 'from the start of the log',
      header: COMPACTION,
      before: ANNOUNCED,
      benign: [takeSnapshot('s2', 2), receive(both, [rejected(both)])],
      nearMiss: [receive(both, [rejected(both)])],
    },
    {
      header: COMPACTION,
      before: [...ANNOUNCED, send(afterSecond)],
      benign: [takeSnapshot('s2', 2), receive(afterSecond, [rejected(afterSecond)])],
      nearMiss: [takeSnapshot('s2', 1), receive(afterSecond, [rejected(afterSecond)])],
    },
    {
      variant: 'without sent',
      header: COMPACTION,
      before: omitSends('s2', [...ANNOUNCED, send(afterSecond)]),
      benign: omitSends('s2', [
        takeSnapshot('s2', 2),
        receive(afterSecond),
        receive(rejected(afterSecond)),
      ]),
      nearMiss: omitSends('s2', [receive(afterSecond), receive(rejected(afterSecond))]),
    },
  ],
  'snapshot-acknowledged-as-entries': [
    ...onBothSides(
      { header: COMPACTION, before: [...COMPACTED, sendSnapshot(toS3)] },
      toS3,
      accepted(toS3, 2),
      accepted(toS3, 3),
    ),
    {
      variant: 'from an earlier term',
      header: COMPACTION,
      before: [...COMPACTED, sendSnapshot(toS3), act('s3', 'Timeout')],
      benign: [act('s3', 'Timeout'), receive(toS3, [rejected(toS3, 2)])],
      nearMiss: [receive(toS3, [rejected(toS3)])],
    },
  ],
  'chunk-response-omitted': [
    {
      header: COMPACTION,
      before: [...COMPACTED, sendSnapshot({ ...toS3, done: false }), sendSnapshot(toS3)],
      benign: [{ ...receive({ ...toS3, done: false }), action: 'HandleInstallSnapshotRequest' }],
      nearMiss: [{ ...receive(toS3), action: 'HandleInstallSnapshotRequest' }],
    },
  ],
  'conflict-truncated-on-rejection': [
    {
      before: [...REELECTED, send(conflicting)],
      benign: [receive(conflicting, [rejected(conflicting)], { lastLogIndex: 1 })],
      nearMiss: [receive(conflicting, [rejected(conflicting)], { lastLogIndex: 0 })],
    },
  ],
  'conflict-hint-different': [
    {
      header: { options: ['ConflictHint'] },
      before: [...REELECTED, send(conflicting)],
      benign: [receive(conflicting, [{ ...rejected(conflicting), conflictIndex: 2 }])],
      nearMiss: [
        receive(conflicting, [{ ...rejected(conflicting), conflictIndex: 2, matchIndex: 2 }]),
      ],
    },
  ],
  'snapshot-only-committed': [
    {
      header: COMPACTION,
      before: [],
      benign: [
        ...STORED_BY_S3,
        takeSnapshot('s1', 2),
        sendSnapshot(toS3),
        receive(toS3, [accepted(toS3, 2)], { commitIndex: 2, snapshot: { lastIncludedIndex: 0 } }),
      ],
      nearMiss: [
        ...COMPACTED,
        sendSnapshot(toS3),
        receive(toS3, [accepted(toS3, 2)], { commitIndex: 2, snapshot: { lastIncludedIndex: 0 } }),
      ],
    },
  ],
  'snapshot-installed-without-need': [
    {
      header: COMPACTION,
      before: [
        ...COMMITTED,
        send(committedToS3),
        takeSnapshot('s1', 1),
        sendSnapshot(snapshot('s3', 1)),
        receive(committedToS3, [accepted(committedToS3, 2)]),
      ],
      benign: [installFirst(2)],
      nearMiss: [installFirst(1)],
    },
  ],
  'earlier-term-committed-by-all': [
    { before: INHERITED, benign: COMMITTED_BY_ALL, nearMiss: [commitInherited] },
    {
      variant: 'except with membership changes',
      before: INHERITED,
      benign: COMMITTED_BY_ALL,
      nearMissHeader: { options: ['SingleServerChanges'] },
    },
  ],
  'second-voter-committed-alone': [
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
  'committed-by-previous-voters': [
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
  'acknowledged-entries-committed': [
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
  'learners-changed-early': [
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
  'commit-index-learned-from-vote': [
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
  'commit-index-recovered': [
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
  'leader-resumes-after-restart': [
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
  'unwritten-entries-lost': [
    {
      before: FIRST_COMMITTED,
      benign: [act('s1', 'Restart', { lastLogIndex: 1 })],
      nearMiss: [act('s1', 'Restart', { lastLogIndex: 0 })],
    },
    {
      variant: 'by the leader only',
      before: STORED_BY_S3.slice(0, PROPOSED.length + 2),
      benign: [act('s1', 'Restart', { lastLogIndex: 1 })],
      nearMiss: [act('s3', 'Restart', { lastLogIndex: 1 })],
    },
  ],
  'crash-after-truncation': [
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
  'snapshot-before-last-applied': [
    {
      header: COMPACTION,
      before: [...APPLIED, propose('s1')],
      benign: [takeSnapshot('s1', 1)],
      nearMiss: [takeSnapshot('s1', 3)],
    },
    {
      variant: 'except with client sessions',
      header: COMPACTION,
      before: APPLIED,
      benign: [takeSnapshot('s1', 1)],
      nearMissHeader: { options: ['Compaction', 'ClientSessions'] },
    },
  ],
} satisfies Record<string, readonly CatalogCase[]>
