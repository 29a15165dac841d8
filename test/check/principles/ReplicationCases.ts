/** Safe deviations in responses, logs and snapshots. */
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  campaign,
  type Behavior,
  type DeviationCase,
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
  voteRequest,
} from './TraceLines.ts'

export const COMPACTION = { options: ['Compaction'] } as const

type Response = ReturnType<typeof accepted> | ReturnType<typeof rejected>

/** Returns a case in which the follower logs its response, and one in which only the leader does. */
const onBothSides = (
  common: Pick<DeviationCase, 'header' | 'before'>,
  request: Parameters<typeof receive>[0],
  benign: Response,
  nearMiss: Response,
): readonly DeviationCase[] => [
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
const firstChunk = { ...toS3, done: false }
const lastChunk = { ...toS3, offset: 1 }
const needs = (offset: number) => ({ ...installed(toS3), offset, done: false })
const INSTALLED = { snapshot: { lastIncludedIndex: 2 } }
/** s1 has sent both chunks of its snapshot to s3, which has received the first one. */
const HALF_RECEIVED = [
  ...COMPACTED,
  sendSnapshot(firstChunk),
  { ...receive(firstChunk, [needs(1)]), action: 'HandleInstallSnapshotRequest' } as const,
  receive(needs(1)),
  sendSnapshot(lastChunk),
]
const bothToS3 = append('s3', [0, 0], TWO_ENTRIES)
const firstToS3 = append('s3', [0, 0], [entry(1)])
const bothWithCommit = append('s2', [0, 0], TWO_ENTRIES, 1)
const probe = { ...append('s3', [1, 1]), term: 2 }
const inherited = { ...firstToS3, term: 2 }
const fromSuccessor = { ...append('s3', [0, 0]), source: 's2', term: 2 }
export const afterSecond = append('s2', [2, 1], [], 2)
/** s1 proposes two entries and commits the first. s2 receives both with that commitIndex. */
const STORED_BY_S2 = [
  propose('s1'),
  propose('s1'),
  ...replicate(firstToS3, { commitIndex: 1 }),
  ...replicate(bothWithCommit),
]
/** s3 has both entries too, but does not know that they are committed. */
export const STORED_BY_S3 = [
  ...PROPOSED,
  send(bothToS3),
  receive(bothToS3, [accepted(bothToS3, 2)]),
  ...COMMITTED.slice(PROPOSED.length),
]

/** s3 leads term 2 with two entries, and s1 still has its two entries from term 1. */
export const REPLACED = [
  ...PROPOSED,
  act('s3', 'Timeout'),
  ...elect(voteRequest('s3', 's2', 2)),
  propose('s3'),
  propose('s3'),
]
export const ofS3 = (request: ReturnType<typeof append>) => ({ ...request, source: 's3', term: 2 })
/** s3 leads term 3 with the same log, so its first request follows entry 2. */
const REELECTED = [...REPLACED, act('s3', 'Restart'), ...elect(voteRequest('s3', 's2', 3, [2, 2]))]
const conflicting = { ...ofS3(append('s1', [2, 2])), term: 3 }

const committedToS3 = append('s3', [0, 0], TWO_ENTRIES, 2)
const installFirst = (lastLogIndex: number) =>
  receive(snapshot('s3', 1), [installed(snapshot('s3', 1))], {
    snapshot: { lastIncludedIndex: 1 },
    lastLogIndex,
  })

export const REPLICATION_CASES = {
  'rejection omitted': {
    benign: ['response-omitted'],
    suspicious: ['response-missing'],
    cases: [
      {
        before: [...ELECTED, campaign(rival), send(heartbeat)],
        benign: [receive(rival)],
        nearMiss: [receive(heartbeat)],
      },
    ],
  },
  'acknowledgment delayed': {
    benign: ['acknowledged-differently', 'response-omitted'],
    suspicious: ['message-unusual'],
    cases: [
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
  },
  'commitIndex acknowledged': {
    benign: ['acknowledged-differently'],
    suspicious: ['acknowledged-beyond-request'],
    cases: onBothSides(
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
  },
  'matchIndex understated': {
    benign: ['acknowledged-differently'],
    cases: onBothSides(
      { before: [...PROPOSED, send(both)] },
      both,
      accepted(both, 1),
      accepted(both, 3),
    ),
  },
  'append rejected in snapshot': {
    benign: ['request-rejected'],
    cases: [
      {
        variant: 'from the start of the log',
        header: COMPACTION,
        before: ANNOUNCED,
        benign: [takeSnapshot('s2', 2), receive(both, [rejected(both)])],
      },
      {
        header: COMPACTION,
        before: [...ANNOUNCED, send(afterSecond)],
        benign: [takeSnapshot('s2', 2), receive(afterSecond, [rejected(afterSecond)])],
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
      },
    ],
  },
  'snapshot acknowledged as entries': {
    benign: ['acknowledged-differently', 'request-rejected'],
    suspicious: ['message-unusual'],
    cases: [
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
  },
  'chunk response omitted': {
    benign: ['response-omitted'],
    suspicious: ['response-missing'],
    cases: [
      {
        header: COMPACTION,
        before: [...COMPACTED, sendSnapshot({ ...toS3, done: false }), sendSnapshot(toS3)],
        benign: [{ ...receive({ ...toS3, done: false }), action: 'HandleInstallSnapshotRequest' }],
        nearMiss: [{ ...receive(toS3), action: 'HandleInstallSnapshotRequest' }],
      },
    ],
  },
  'snapshot transfer restarted': {
    benign: ['request-rejected'],
    suspicious: ['message-unusual'],
    cases: [
      {
        header: COMPACTION,
        before: HALF_RECEIVED,
        benign: [receive(lastChunk, [needs(0)]), receive(needs(0))],
      },
      {
        variant: 'without sent',
        header: COMPACTION,
        before: omitSends('s3', HALF_RECEIVED),
        benign: omitSends('s3', [
          {
            ...receive(lastChunk, [], { snapshot: { lastIncludedIndex: 0 } }),
            action: 'HandleInstallSnapshotRequest',
          },
          receive(needs(0)),
        ]),
      },
      {
        variant: 'but not at the first chunk',
        header: COMPACTION,
        before: HALF_RECEIVED,
        benign: [receive(lastChunk, [needs(0)])],
        nearMiss: [receive(lastChunk, [needs(0)]), receive(firstChunk, [needs(0)])],
      },
    ],
  },
  'snapshot transfer resumed': {
    benign: ['snapshot-resumed', 'snapshot-sent-freely'],
    cases: [
      {
        variant: 'after a crash',
        header: COMPACTION,
        before: [...HALF_RECEIVED, act('s3', 'Restart')],
        benign: [receive(lastChunk, [installed(toS3)], INSTALLED)],
        nearMiss: [
          receive(lastChunk, [needs(0)]),
          receive(lastChunk, [installed(toS3)], INSTALLED),
        ],
      },
      {
        variant: 'under a new leader',
        header: COMPACTION,
        before: [
          ...HALF_RECEIVED,
          act('s1', 'Restart'),
          ...elect({ ...voteRequest('s1', 's2', 2), lastLogIndex: 2, lastLogTerm: 1 }),
        ],
        benign: [
          sendSnapshot({ ...lastChunk, term: 2 }),
          receive({ ...lastChunk, term: 2 }, [{ ...installed(toS3), term: 2 }], INSTALLED),
        ],
      },
      {
        variant: 'but not without the first chunk',
        header: COMPACTION,
        before: [...COMPACTED, sendSnapshot(firstChunk)],
        benign: [sendSnapshot(lastChunk)],
        nearMiss: [sendSnapshot(lastChunk), receive(lastChunk, [installed(toS3)], INSTALLED)],
      },
    ],
  },
  'conflict truncated on rejection': {
    benign: ['log-repaired'],
    suspicious: ['log-changed-without-cause'],
    cases: [
      {
        before: [...REELECTED, send(conflicting)],
        benign: [receive(conflicting, [rejected(conflicting)], { lastLogIndex: 1 })],
        nearMiss: [receive(conflicting, [rejected(conflicting)], { lastLogIndex: 0 })],
      },
    ],
  },
  'conflict hint different': {
    benign: ['request-rejected'],
    cases: [
      {
        header: { options: ['ConflictHint'] },
        before: [...REELECTED, send(conflicting)],
        benign: [receive(conflicting, [{ ...rejected(conflicting), conflictIndex: 2 }])],
      },
    ],
  },
  'snapshot only committed': {
    benign: ['acknowledged-differently', 'commit-index-learned'],
    cases: [
      {
        header: COMPACTION,
        before: [],
        benign: [
          ...STORED_BY_S3,
          takeSnapshot('s1', 2),
          sendSnapshot(toS3),
          receive(toS3, [accepted(toS3, 2)], {
            commitIndex: 2,
            snapshot: { lastIncludedIndex: 0 },
          }),
        ],
        nearMiss: [
          ...COMPACTED,
          sendSnapshot(toS3),
          receive(toS3, [accepted(toS3, 2)], {
            commitIndex: 2,
            snapshot: { lastIncludedIndex: 0 },
          }),
        ],
      },
    ],
  },
  'snapshot installed without need': {
    benign: ['snapshot-taken-freely'],
    cases: [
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
  },
} satisfies Record<string, Behavior>
