/** Safe deviations in a leader's record of its followers, and in a follower's pace. */
import {
  accepted,
  act,
  ANNOUNCED,
  append,
  type Behavior,
  COMMITTED,
  elect,
  entry,
  omitSends,
  PROPOSED,
  receive,
  rejected,
  replicate,
  send,
  TWO_ENTRIES,
  voteRequest,
} from './TraceLines.ts'

const first = append('s2', [0, 0], [entry(1)])
const both = append('s2', [0, 0], TWO_ENTRIES)
const announcement = append('s2', [2, 1], [], 2)
const probe = { ...append('s1', [0, 0]), source: 's3', term: 2 }

/** s1 has handled the acknowledgment of both entries, while that of the first one is still in flight. */
const OVERTAKEN = [
  ...PROPOSED,
  send(first),
  receive(first, [accepted(first, 1)]),
  ...replicate(both),
]
const REFUSAL = receive(both, [rejected(both)])
const inherited = { ...announcement, term: 2 }
/** s1 leads the next term too, and s2 does not commit the entries from the first one. */
const DELAYED = [
  act('s1', 'Restart', { commitIndex: 2 }),
  ...elect(voteRequest('s1', 's2', 2, [2, 1])),
  send(inherited),
  receive(inherited, [accepted(inherited, 2)], { commitIndex: 0 }),
]
const withoutSource = ({ source: _, ...request }: ReturnType<typeof append>) => request
const lateResponse = (matchIndex: number) =>
  receive(accepted(first, 1), [], { matchIndex: { s2: matchIndex } })

const tooFar = append('s2', [2, 1])
/** s2 has only the first entry and has rejected a later request. s1 has seen neither response. */
const LOST_ACKNOWLEDGMENT = [
  ...OVERTAKEN.slice(0, PROPOSED.length + 2),
  send(tooFar),
  receive(tooFar, [rejected(tooFar)]),
]
const inferred = (matchIndex: number) =>
  receive(rejected(tooFar), [], { matchIndex: { s2: matchIndex } })

const bothEntries = append('s2', [0, 0], TWO_ENTRIES)
const hiddenRejection = receive(
  bothEntries,
  [{ type: 'AppendEntriesResponse', source: 's2', dest: 's1', term: 1 }],
  { log: [] },
)

export const PROGRESS_CASES = {
  'rejection without success': {
    benign: ['request-rejected'],
    suspicious: ['message-ignored'],
    cases: [
      {
        before: [...PROPOSED, send(bothEntries)],
        benign: [hiddenRejection],
        nearMiss: [hiddenRejection, hiddenRejection, hiddenRejection],
      },
    ],
  },
  'matchIndex set by a late response': {
    benign: ['match-index-lowered'],
    suspicious: ['match-index-forgotten'],
    cases: [
      { before: OVERTAKEN, benign: [lateResponse(1)], nearMiss: [lateResponse(0)] },
      {
        variant: 'seen only in nextIndex',
        before: OVERTAKEN,
        benign: [receive(accepted(first, 1), [], { nextIndex: { s2: 2 } })],
        nearMiss: [lateResponse(3)],
      },
    ],
  },
  'matchIndex inferred from the end of the log': {
    benign: [],
    suspicious: ['match-index-inferred'],
    cases: [{ before: LOST_ACKNOWLEDGMENT, benign: [], nearMiss: [inferred(1)] }],
  },
  'matchIndex inferred beyond the end of the log': {
    benign: [],
    cases: [{ before: LOST_ACKNOWLEDGMENT, benign: [], nearMiss: [inferred(2)] }],
  },
  'acknowledgment ignored': {
    benign: [],
    suspicious: ['message-ignored'],
    cases: [
      { before: OVERTAKEN.slice(0, PROPOSED.length + 2), benign: [], nearMiss: [lateResponse(0)] },
    ],
  },
  'valid request rejected by a busy follower': {
    benign: ['request-rejected'],
    suspicious: ['message-ignored', 'message-unusual'],
    cases: [
      {
        before: [...PROPOSED, send(both)],
        benign: [receive(both, [rejected(both)], { lastLogIndex: 0 })],
        nearMiss: [receive(both, [rejected(both)], { lastLogIndex: 2 })],
      },
      {
        variant: 'but not three times in a row',
        before: [...PROPOSED, send(both)],
        benign: [REFUSAL, REFUSAL],
        nearMiss: [REFUSAL, REFUSAL, REFUSAL],
      },
      {
        variant: 'unless its log needs repair',
        before: [...PROPOSED, act('s3', 'Timeout'), ...elect(voteRequest('s3', 's2', 2))],
        benign: [
          send({ ...probe, dest: 's2' }),
          receive({ ...probe, dest: 's2' }, [rejected({ ...probe, dest: 's2' })]),
        ],
        nearMiss: [send(probe), receive(probe, [rejected(probe)])],
      },
    ],
  },
  'commitIndex behind leaderCommit': {
    benign: ['commit-index-delayed', 'commit-index-learned'],
    suspicious: ['commit-index-behind', 'commit-index-lowered'],
    cases: [
      {
        before: [...COMMITTED, send(announcement)],
        benign: DELAYED,
        nearMiss: [receive(announcement, [accepted(announcement, 2)], { commitIndex: 1 })],
      },
      {
        variant: 'after a delayed request',
        before: [...ANNOUNCED, { server: 's2', state: { commitIndex: 2 } }],
        benign: [act('s2', 'Restart'), ...DELAYED],
        nearMiss: [receive(both, [accepted(both, 2)], { commitIndex: 0 })],
      },
    ],
  },
  'request without a source': {
    benign: ['next-index-moved'],
    cases: [
      {
        before: omitSends('s1', PROPOSED),
        benign: [{ server: 's2', message: withoutSource(append('s2', [1, 1])) }],
        nearMiss: [{ server: 's2', message: withoutSource(append('s2', [1, 1], [], 1)) }],
      },
    ],
  },
  'vote requested from a non-voter, or late': {
    benign: ['vote-requested-freely'],
    suspicious: ['message-unusual'],
    cases: [
      {
        variant: 'during the next election',
        before: [act('s1', 'Timeout')],
        benign: [act('s1', 'Timeout'), act('s1', 'RequestVote', {}, [voteRequest('s1', 's3', 1)])],
        nearMiss: [act('s1', 'Timeout', {}, [voteRequest('s1', 's3', 1)])],
      },
      {
        variant: 'after the election',
        before: PROPOSED,
        benign: [act('s1', 'RequestVote', {}, [voteRequest('s1', 's3', 1)])],
        nearMiss: [act('s1', 'RequestVote', {}, [voteRequest('s1', 's3', 1, [2, 1])])],
      },
      {
        header: { initialVoters: ['s1', 's2'], options: ['SingleServerChanges'] },
        before: [],
        benign: [act('s1', 'Timeout', {}, [voteRequest('s1', 's3', 1)])],
        nearMiss: [act('s1', 'Timeout', {}, [voteRequest('s1', 's3', 1, [1, 1])])],
      },
    ],
  },
} satisfies Record<string, Behavior>
