/** Safe deviations in elections. */
import {
  accepted,
  act,
  append,
  campaign,
  type Behavior,
  COMMITTED,
  COMPACTED,
  elect,
  ELECTED,
  FIRST_REQUEST,
  installed,
  omitSends,
  preCampaign,
  preVote,
  preVoteRequest,
  receive,
  PROPOSED,
  rejected,
  send,
  replicate,
  sendSnapshot,
  snapshot,
  vote,
  voteRequest,
} from './TraceLines.ts'

const PRE_VOTE = { options: ['PreVote'] } as const
const rival = voteRequest('s3', 's2', 1)
const inThirdTerm = voteRequest('s3', 's2', 3)
const heartbeat = append('s2', [0, 0])
const probe = { ...append('s2', [2, 1]), term: 2 }
const later = voteRequest('s3', 's2', 2)
const challenge = voteRequest('s3', 's1', 2)
const poll = preVoteRequest('s1', 's2', 1)
const slowPoll = preVoteRequest('s1', 's3', 1)
const rivalPoll = preVoteRequest('s3', 's2', 1)
const laterPoll = preVoteRequest('s2', 's3', 2)

/** With PreVote, s1 becomes a candidate of term 1. */
const POLLED = [
  act('s1', 'BecomePreCandidate', {}, [poll, slowPoll]),
  receive(poll, [preVote(poll, true)]),
  receive(preVote(poll, true), [FIRST_REQUEST], { role: 'Candidate' }),
]
const VOTED = [...POLLED, receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)])]
const SECOND_ROUND = act('s1', 'BecomePreCandidate')
const adoptTerm = receive(preVote(slowPoll, true), [], { currentTerm: 1, votedFor: null })

const firstEntry = (first: object) => ({ logTail: { from: 1, entries: [{ term: 1, ...first }] } })
const configuration = (...voters: readonly string[]) => ({
  configuration: { voters, newVoters: [], learners: [] },
})
const receiveFirst = (first: object) => {
  const request = append('s2', [0, 0], firstEntry(first).logTail.entries)
  return receive(request, [accepted(request, 1)])
}

/** s2 is a candidate in term 1, which s1 has won. */
const LOST = [act('s2', 'Timeout'), ...elect(voteRequest('s1', 's3', 1)), send(heartbeat)]
const asCandidate = (sent: Parameters<typeof receive>[1]) =>
  receive(heartbeat, sent, { role: 'Candidate' })
const lateRequest = voteRequest('s1', 's3', 1)
const toLoser = append('s3', [0, 0])
const FOR_WINNER = { role: 'Follower', votedFor: 's1' } as const
/** s3 has voted for itself in the term that s1 has won, and s1's request to it is still in flight. */
const OUTVOTED = [
  act('s3', 'Timeout'),
  act('s1', 'Timeout', {}, [FIRST_REQUEST, lateRequest]),
  ...ELECTED.slice(1),
]

const toS3 = snapshot('s3', 2)

const fromDemoted = voteRequest('s3', 's1', 2)

/** Returns initial states in which s1 leads and s3 has missed the loss of its vote. */
const demoted = (learners: readonly string[]) =>
  ({
    s1: {
      currentTerm: 1,
      role: 'Leader',
      votedFor: 's1',
      log: [{ term: 1, configuration: { voters: ['s1', 's2'], newVoters: [], learners } }],
      nextIndex: { s2: 2, s3: 1 },
      matchIndex: { s2: 0, s3: 0 },
    },
    s3: { currentTerm: 1, role: 'Follower', votedFor: null, log: [] },
  }) as const

export const ELECTION_CASES = {
  'leader contact that lapses after a granted pre-vote': {
    benign: ['contact-already-lapsed'],
    cases: [
      {
        header: PRE_VOTE,
        before: [
          ...VOTED,
          receive(vote(FIRST_REQUEST, true), [], { role: 'Leader' }),
          ...replicate(heartbeat),
          receive(poll, [preVote(poll, true)]),
        ],
        benign: [act('s2', 'LeaderContactLapsed')],
        nearMiss: [act('s1', 'LeaderContactLapsed')],
      },
    ],
  },
  'vote denied without need': {
    benign: ['request-rejected'],
    cases: [
      {
        before: [campaign(FIRST_REQUEST), campaign(rival)],
        benign: [receive(FIRST_REQUEST, [vote(FIRST_REQUEST, false)])],
        nearMiss: [
          receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)]),
          receive(rival, [vote(rival, true)]),
        ],
      },
      {
        variant: 'without sent',
        before: omitSends('s2', [
          campaign(FIRST_REQUEST),
          campaign(rival),
          receive(FIRST_REQUEST, [], { votedFor: 's1' }),
          receive(rival),
        ]),
        benign: [receive(vote(FIRST_REQUEST, false))],
        nearMiss: [receive(vote(rival, true))],
      },
    ],
  },
  'candidate that follows the leader': {
    benign: ['campaign-continued'],
    suspicious: ['message-ignored'],
    cases: [
      {
        variant: 'with membership changes',
        before: LOST,
        benign: [asCandidate([accepted(heartbeat, 0)])],
        nearMissHeader: { options: ['SingleServerChanges'] },
      },
      {
        variant: 'request ignored',
        before: LOST,
        benign: [asCandidate([accepted(heartbeat, 0)])],
        nearMiss: [asCandidate([])],
      },
      {
        variant: 'request rejected',
        before: LOST,
        benign: [asCandidate([accepted(heartbeat, 0)])],
        nearMiss: [asCandidate([rejected(heartbeat)])],
      },
    ],
  },
  'vote repeated': {
    benign: ['vote-granted-freely'],
    cases: [
      {
        before: [campaign(rival), ...COMMITTED],
        benign: [receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)])],
        nearMiss: [receive(rival, [vote(rival, true)])],
      },
    ],
  },
  'leader recorded as the vote': {
    benign: ['voted-for-leader'],
    cases: [
      {
        before: [...OUTVOTED, send(toLoser)],
        benign: [receive(toLoser, [accepted(toLoser, 0)], { votedFor: 's1' })],
        nearMiss: [receive(toLoser, [accepted(toLoser, 0)], { votedFor: 's2' })],
      },
      {
        variant: 'only on a line that shows its cause',
        before: [...OUTVOTED, send(toLoser)],
        benign: [{ server: 's3', action: 'HandleAppendEntriesRequest', state: FOR_WINNER }],
        nearMiss: [{ server: 's3', state: FOR_WINNER }],
      },
      {
        variant: 'seen only in a late grant',
        before: OUTVOTED,
        benign: [...replicate(toLoser), receive(lateRequest, [vote(lateRequest, true)])],
        nearMiss: [receive(lateRequest, [vote(lateRequest, true)])],
      },
    ],
  },
  'vote request disregarded': {
    benign: ['term-disregarded'],
    suspicious: ['higher-term-ignored'],
    cases: [
      {
        variant: 'not after a request from an earlier term',
        before: [
          ...ELECTED,
          send(heartbeat),
          act('s3', 'Timeout'),
          act('s3', 'Timeout'),
          campaign(inThirdTerm),
        ],
        benign: [
          receive(heartbeat, [accepted(heartbeat, 0)]),
          receive(inThirdTerm, [vote(inThirdTerm, false, 1)], { currentTerm: 1 }),
        ],
        nearMiss: [
          act('s2', 'Timeout'),
          receive(heartbeat, [rejected(heartbeat, 2)]),
          receive(inThirdTerm, [vote(inThirdTerm, false, 2)], { currentTerm: 2 }),
        ],
      },
      {
        before: [...ELECTED, act('s3', 'Timeout'), campaign(later)],
        benign: [
          ...replicate(append('s2', [0, 0])),
          receive(later, [vote(later, false, 1)], { currentTerm: 1 }),
        ],
        nearMiss: [receive(later, [vote(later, false, 1)], { currentTerm: 1 })],
      },
      {
        variant: 'after rejecting a request of the leader',
        before: [
          ...PROPOSED,
          act('s1', 'Restart'),
          ...elect(voteRequest('s1', 's3', 2, [2, 1])),
          campaign(inThirdTerm),
          send(probe),
        ],
        benign: [
          receive(probe, [rejected(probe)]),
          receive(inThirdTerm, [vote(inThirdTerm, false, 2)], { currentTerm: 2 }),
        ],
        nearMiss: [receive(inThirdTerm, [vote(inThirdTerm, false, 1)], { currentTerm: 1 })],
      },
      {
        variant: 'from a former voter',
        header: { options: ['JointConsensus'], initial: demoted([]) },
        before: [campaign(fromDemoted)],
        benign: [receive(fromDemoted, [vote(fromDemoted, false, 1)], { currentTerm: 1 })],
        nearMissHeader: { initial: demoted(['s3']) },
      },
    ],
  },
  'pre-vote granted without need': {
    benign: ['vote-granted-freely'],
    suspicious: ['pre-vote-for-outdated-log'],
    cases: [
      {
        header: PRE_VOTE,
        before: [...VOTED, preCampaign(rivalPoll)],
        benign: [receive(rivalPoll, [preVote(rivalPoll, true)])],
        nearMiss: [
          receive(vote(FIRST_REQUEST, true), [], { role: 'Leader' }),
          ...COMMITTED.slice(ELECTED.length),
          receive(rivalPoll, [preVote(rivalPoll, true)]),
        ],
      },
    ],
  },
  'pre-vote denial ignored': {
    benign: ['term-disregarded'],
    cases: [
      {
        header: PRE_VOTE,
        before: [...VOTED, preCampaign(rivalPoll), receive(rivalPoll, [preVote(rivalPoll, false)])],
        benign: [receive(preVote(rivalPoll, false), [], { currentTerm: 0, role: 'PreCandidate' })],
        nearMiss: [
          preCampaign(laterPoll),
          receive(preVote(rivalPoll, false), [], { currentTerm: 0, role: 'Candidate' }),
        ],
      },
    ],
  },
  'pre-vote term adopted': {
    benign: ['stepped-down'],
    suspicious: ['stepped-down-without-cause'],
    cases: [
      {
        header: PRE_VOTE,
        before: [preCampaign(slowPoll)],
        benign: [
          preCampaign(rivalPoll),
          receive(rivalPoll, [preVote(rivalPoll, true)]),
          receive(slowPoll, [preVote(slowPoll, true)]),
          receive(preVote(rivalPoll, true), [], { role: 'Candidate' }),
          adoptTerm,
        ],
        nearMiss: [receive(slowPoll, [preVote(slowPoll, true)]), adoptTerm],
      },
    ],
  },
  'stale pre-vote counted': {
    benign: ['campaigned-early'],
    suspicious: ['campaigned-without-cause'],
    cases: [
      {
        header: PRE_VOTE,
        before: [
          act('s3', 'BecomePreCandidate'),
          ...POLLED,
          receive(slowPoll, [preVote(slowPoll, true)]),
          SECOND_ROUND,
        ],
        benign: [receive(preVote(slowPoll, true), [], { currentTerm: 2, role: 'Candidate' })],
        nearMiss: [
          receive(preVote(slowPoll, true), [], { currentTerm: 2, role: 'Candidate' }),
          SECOND_ROUND,
          act('s1', 'BecomeCandidate', { currentTerm: 3, role: 'Candidate' }),
        ],
      },
      {
        variant: 'not from a later round',
        header: {
          ...PRE_VOTE,
          initial: { s1: { currentTerm: 2, role: 'Follower' } },
          inFlight: 'unknown',
        },
        before: [SECOND_ROUND],
        benign: [receive(preVote(poll, true), [], { role: 'Candidate' })],
        nearMiss: [receive(preVote(poll, true, 4), [], { role: 'Candidate' })],
      },
      {
        variant: 'from an older round',
        header: {
          ...PRE_VOTE,
          servers: ['s1', 's2', 's3', 's4'],
          initial: { s1: { currentTerm: 2, role: 'Follower' } },
          inFlight: 'unknown',
        },
        before: [SECOND_ROUND],
        benign: [
          receive(preVote(slowPoll, true), [], { role: 'PreCandidate' }),
          receive(preVote(poll, true), [], { currentTerm: 3, role: 'Candidate' }),
        ],
        nearMiss: [
          receive(preVote(poll, true), [], { role: 'PreCandidate' }),
          receive(preVote(poll, true), [], { currentTerm: 3, role: 'Candidate' }),
        ],
      },
    ],
  },
  'election retried without pre-vote': {
    benign: ['campaigned-early'],
    suspicious: ['campaigned-without-cause'],
    cases: [
      {
        header: {
          ...PRE_VOTE,
          initial: {
            s1: { currentTerm: 1, votedFor: 's1', role: 'Candidate', votesGranted: ['s1'] },
          },
        },
        before: [],
        benign: [{ ...SECOND_ROUND, state: { currentTerm: 2, role: 'Candidate' } }],
        nearMiss: [SECOND_ROUND, { ...SECOND_ROUND, state: { currentTerm: 2, role: 'Candidate' } }],
      },
    ],
  },
  'candidate steps down': {
    benign: ['stepped-down'],
    cases: [
      {
        before: [...ELECTED, campaign(rival), receive(rival, [vote(rival, false)])],
        benign: [receive(vote(rival, false), [], { role: 'Follower', votedFor: 's3' })],
        nearMiss: [receive(vote(rival, false), [], { role: 'Follower', votedFor: null })],
      },
    ],
  },
  'leader steps down': {
    benign: ['stepped-down'],
    suspicious: ['stepped-down-without-cause'],
    cases: [
      {
        before: ELECTED,
        benign: [act('s1', 'QuorumContactLapsed', { role: 'Follower', currentTerm: 1 })],
        nearMiss: [act('s1', 'QuorumContactLapsed', { role: 'Follower', votedFor: null })],
      },
      {
        variant: 'unless it is a quorum by itself',
        header: { options: ['SingleServerChanges'], initialVoters: ['s1', 's2'] },
        before: COMMITTED,
        benign: [act('s1', 'QuorumContactLapsed')],
        nearMiss: [
          { ...act('s1', 'RemoveServer'), args: { j: 's2' } },
          act('s1', 'QuorumContactLapsed'),
        ],
      },
    ],
  },
  'leader yields to a candidate': {
    benign: ['stepped-down'],
    suspicious: ['stickiness-ignored'],
    cases: [
      {
        header: { options: ['CheckQuorum', 'ReadIndex', 'LeaseRead'] },
        nearMissHeader: { options: ['CheckQuorum'] },
        before: [...ELECTED, campaign(rival), campaign(challenge)],
        benign: [receive(challenge, [vote(challenge, true)], { role: 'Follower', currentTerm: 2 })],
      },
    ],
  },
  'campaign continues after snapshot': {
    benign: [],
    suspicious: ['message-ignored'],
    cases: [
      {
        header: { options: ['Compaction', 'SingleServerChanges'] },
        before: [act('s3', 'Timeout'), ...COMPACTED, sendSnapshot(toS3)],
        benign: [],
        nearMiss: [receive(toS3, [installed(toS3)], { role: 'Candidate' })],
      },
    ],
  },
  'term starts with no-op': {
    benign: ['entry-appended'],
    cases: [
      {
        before: [],
        benign: elect(FIRST_REQUEST, firstEntry({ value: null })),
        nearMiss: elect(FIRST_REQUEST, firstEntry({ value: null, term: 2 })),
      },
    ],
  },
  'term starts with configuration': {
    benign: ['entry-appended'],
    cases: [
      {
        before: [],
        benign: elect(FIRST_REQUEST, firstEntry(configuration('s1', 's2', 's3'))),
        nearMiss: elect(FIRST_REQUEST, firstEntry(configuration('s1', 's2'))),
      },
      {
        variant: 'without sent',
        before: omitSends('s1', ELECTED),
        benign: [receiveFirst(configuration('s1', 's2', 's3'))],
        nearMiss: [receiveFirst(configuration('s1', 's2'))],
      },
    ],
  },
} satisfies Record<string, Behavior>
