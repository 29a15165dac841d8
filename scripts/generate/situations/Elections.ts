/** The scenarios of PreVote and leadership transfer (dissertation §9.6 and §3.10). */
import type { ServerId } from '../../../src/raft/Scalars.ts'
import {
  acknowledge,
  command,
  FIRST_COMMIT,
  receive,
  replicate,
  requestVote,
  send,
  timeout,
  win,
  type SituationTraces,
} from './Goals.ts'

/** Has a voter grant or deny its pre-vote. The response stays in flight. */
const requestPreVote = (i: ServerId, voter: ServerId): readonly string[] => [
  `RequestPreVote("${i}", "${voter}")`,
  receive(i, 'PreVoteRequest', voter),
]

/** Has a voter grant or deny its pre-vote, and delivers the response. */
const poll = (i: ServerId, voter: ServerId): readonly string[] => [
  ...requestPreVote(i, voter),
  receive(voter, 'PreVoteResponse', i),
]

export const ELECTION_TRACES: SituationTraces = {
  'elections/outdated-pre-vote': {
    shows:
      'A pre-candidate denies its pre-vote to a shorter log, and then wins (dissertation §9.6).',
    options: ['PreVote'],
    goals: [
      'BecomeCandidate("s1")',
      win('s1', 's3'),
      command('s1', 'x'),
      replicate('s1', 's2'),
      'BecomePreCandidate("s2")',
      receive('s3', 'PreVoteRequest', 's2', 'm.term = 2'),
      receive('s2', 'PreVoteResponse', 's3'),
      'BecomeCandidate("s2")',
      win('s2', 's3'),
    ],
  },
  'elections/late-pre-vote': {
    shows:
      'A late pre-vote counts neither as a vote nor in the next pre-vote. A leader and its follower then deny their pre-votes (dissertation §9.6).',
    options: ['PreVote'],
    goals: [
      'BecomePreCandidate("s1")',
      requestPreVote('s1', 's3'),
      requestPreVote('s1', 's3'),
      poll('s1', 's2'),
      'BecomeCandidate("s1")',
      receive('s3', 'PreVoteResponse', 's1'),
      requestVote('s1', 's2'),
      'BecomePreCandidate("s1")',
      receive('s2', 'RequestVoteResponse', 's1'),
      receive('s3', 'PreVoteResponse', 's1'),
      poll('s1', 's2'),
      'BecomeCandidate("s1")',
      win('s1', 's2'),
      replicate('s1', 's2'),
      replicate('s1', 's3'),
      'BecomePreCandidate("s3")',
      poll('s3', 's2'),
      poll('s3', 's1'),
    ],
  },
  'elections/transfer': {
    shows:
      'A leader hands over once its target has caught up, and later takes over again. A TimeoutNow request from its first term is then ignored (dissertation §3.10).',
    options: ['LeadershipTransfer'],
    goals: [
      FIRST_COMMIT,
      command('s1', 'y'),
      'TransferLeadership("s1", "s3")',
      send('s1', 's3', 'LastIndex("s1") - 1'),
      'matchIndex["s1"]["s3"] = LastIndex("s1") - 1',
      acknowledge('s1', 's3'),
      // Some leaders send TimeoutNow only with their heartbeats. To get the following request to s2, a replay
      // must fire the heartbeat timer.
      'AdvanceCommitIndex("s1", LastIndex("s1"))',
      send('s1', 's2'),
      // One of these two requests is delayed until term 3.
      'TimeoutNow("s1")',
      'TimeoutNow("s1")',
      receive('s1', 'TimeoutNowRequest', 's3'),
      win('s3', 's2'),
      acknowledge('s3', 's1'),
      'TransferLeadership("s3", "s1")',
      'TimeoutNow("s3")',
      receive('s3', 'TimeoutNowRequest', 's1'),
      win('s1', 's3'),
      receive('s1', 'TimeoutNowRequest', 's3'),
      command('s1', 'x'),
      // A replay ends by requesting membership changes, which a leader must refuse during a transfer.
      'TransferLeadership("s1", "s2")',
    ],
  },
  'elections/pre-vote-during-transfer': {
    shows:
      'A leader that has been replaced starts a transfer, and then receives a pre-vote request from the later term (dissertation §3.10 and §9.6).',
    options: ['PreVote', 'LeadershipTransfer'],
    goals: [
      'BecomePreCandidate("s1")',
      poll('s1', 's2'),
      'BecomeCandidate("s1")',
      win('s1', 's2'),
      'BecomePreCandidate("s2")',
      poll('s2', 's3'),
      'BecomeCandidate("s2")',
      win('s2', 's3'),
      // The target lacks this entry, so the transfer stays pending.
      command('s1', 'x'),
      'TransferLeadership("s1", "s3")',
      'BecomePreCandidate("s3")',
      requestPreVote('s3', 's1'),
    ],
  },
  'elections/abandoned-transfer': {
    shows:
      'A leader abandons a transfer, but its target campaigns anyway. One voter has already voted, and the other has a longer log (dissertation §3.10).',
    options: ['LeadershipTransfer'],
    goals: [
      FIRST_COMMIT,
      replicate('s1', 's3'),
      'TransferLeadership("s1", "s2")',
      'TimeoutNow("s1")',
      'AbortTransfer("s1")',
      command('s1', 'y'),
      timeout('s3'),
      receive('s1', 'TimeoutNowRequest', 's2'),
      'RequestVote("s2", "s3")',
      receive('s2', 'RequestVoteRequest', 's3'),
      requestVote('s2', 's1'),
      receive('s1', 'RequestVoteResponse', 's2'),
    ],
  },
}
