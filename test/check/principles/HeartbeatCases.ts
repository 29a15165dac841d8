/** Safe deviations in heartbeats that have no consistency check. */
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  type Behavior,
  COMMITTED,
  elect,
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
} satisfies Record<string, Behavior>
