/** Safe deviations in heartbeats that have no consistency check. */
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  type Behavior,
  COMMITTED,
  elect,
  entry,
  propose,
  replicate,
  heartbeat,
  omitSends,
  receive,
  send,
  type TraceLines,
  TWO_ENTRIES,
  voteRequest,
} from './TraceLines.ts'

const toS3 = append('s3', [0, 0], TWO_ENTRIES, 2)
/** s3 has acknowledged the committed entries, but s1 has not received the response. */
const ACKNOWLEDGED = [...COMMITTED, send(toS3), receive(toS3, [accepted(toS3, 2)])]
const withoutPositions = (lines: TraceLines): TraceLines =>
  JSON.parse(JSON.stringify(lines).replaceAll(/"prevLog\w+":\d+,/g, '')) as TraceLines

const removal = { term: 1, configuration: { voters: ['s2', 's3'], newVoters: [], learners: [] } }
const removalToS2 = append('s2', [2, 1], [removal], 2)
/** s1 has appended its own removal, and needs only the response of s2 to commit it. */
const REMOVING = [
  ...COMMITTED,
  { ...act('s1', 'RemoveServer'), args: { j: 's1' } },
  ...replicate(append('s3', [0, 0], [...TWO_ENTRIES, removal], 2)),
  send(removalToS2),
  receive(removalToS2, [accepted(removalToS2, 3)]),
]

const thirdEntryTo = (dest: string) => append(dest, [2, 1], [entry(1)], 2)
/** s1 is transferring to s2. Both followers have acknowledged entry 3, but s1 has received neither response. */
const TRANSFERRING = [
  ...COMMITTED,
  ...replicate(toS3),
  propose('s1'),
  { ...act('s1', 'TransferLeadership'), args: { j: 's2' } },
  ...['s2', 's3'].map(thirdEntryTo).flatMap((m) => [send(m), receive(m, [accepted(m, 3)])]),
]
const TIMEOUT_NOW = { type: 'TimeoutNowRequest', source: 's1', dest: 's2', term: 1 } as const

/** Returns the line on which s2's response makes s1 commit entry 3, send messages, and step down. */
const lastStep = (...sent: Parameters<typeof receive>[0][]) =>
  receive(accepted(thirdEntryTo('s2'), 3), sent, { role: 'Follower', commitIndex: 3 })

export const HEARTBEAT_CASES = {
  'separate heartbeat': {
    benign: ['entries-sent-freely'],
    suspicious: ['heartbeat-uncapped'],
    cases: [
      {
        before: ACKNOWLEDGED,
        benign: [send(heartbeat('s2', 2)), send(heartbeat('s3', 0))],
        nearMiss: [send(heartbeat('s3', 2))],
      },
      {
        variant: 'with matchIndex',
        before: COMMITTED,
        benign: [send(heartbeat('s3', 0))],
        nearMiss: [act('s1', 'AppendEntries', { matchIndex: { s3: 0 } }, [heartbeat('s3', 1)])],
      },
      {
        variant: 'without sent',
        before: omitSends('s1', COMMITTED),
        benign: [receive(heartbeat('s2', 1), [{ source: 's2', dest: 's1', term: 1 }])],
        nearMiss: [{ server: 's3', message: heartbeat('s3', 2) }],
      },
      {
        variant: 'from a new leader that has sent no entries',
        before: [...ANNOUNCED, ...elect(voteRequest('s2', 's3', 2, [2, 1]))],
        benign: [send({ ...heartbeat('s3', 0), source: 's2', term: 2 })],
        nearMiss: [send({ ...heartbeat('s3', 2), source: 's2', term: 2 })],
      },
      {
        variant: 'no request shows prevLogIndex',
        before: withoutPositions(COMMITTED),
        benign: [send(heartbeat('s3', 2)), send(heartbeat('s3', 0))],
      },
    ],
  },
  'separate heartbeat from a leader that steps down': {
    benign: ['stepped-down'],
    suspicious: ['heartbeat-uncapped'],
    cases: [
      {
        variant: 'after its removal',
        header: { options: ['SingleServerChanges'] },
        before: REMOVING,
        benign: [lastStep(heartbeat('s2', 3), heartbeat('s3', 3))],
      },
      {
        variant: 'as it sends TimeoutNow',
        header: { options: ['LeadershipTransfer'] },
        before: TRANSFERRING,
        benign: [lastStep(heartbeat('s2', 3), TIMEOUT_NOW)],
        nearMiss: [lastStep(heartbeat('s3', 3), TIMEOUT_NOW)],
      },
    ],
  },
} satisfies Record<string, Behavior>
