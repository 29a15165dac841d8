/** For each rule, a faulty trace and a correct one that differs only in the fault. */
import { type SafetyRule } from '../../src/safety/Rules.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { acknowledge, candidate, follower, grantVote, leader } from './ScriptedTraces.ts'

export const configuration = (...voters: readonly string[]) => ({ voters, newVoters: [] })
export const change = (...voters: readonly string[]) => ({
  term: 1,
  configuration: configuration(...voters),
})

const READ = { begun: ['r'], served: ['r'] }
export const ELECTION = [
  candidate('s1', 1, []),
  grantVote(follower('s2', 1, []), 's1'),
  leader('s1', 1, []),
]

export const TRACES: Readonly<Record<SafetyRule, (faulty: boolean) => readonly TraceLine[]>> = {
  StateMachineSafety: (faulty) => [
    follower('s1', 1, [1], { commitIndex: 1 }),
    follower('s2', 2, [faulty ? 2 : 1], { commitIndex: 1 }),
  ],
  LeaderCompleteness: (faulty) => [
    leader('s1', 1, [1], { commitIndex: 1 }),
    leader('s2', 2, faulty ? [2] : [1, 2]),
  ],
  ElectionSafety: (faulty) => [leader('s1', 1, []), leader('s2', faulty ? 1 : 2, [])],
  LogMatching: (faulty) => [
    follower('s1', 1, [1]),
    follower('s2', 1, [{ term: 1, value: faulty ? 'y' : 'x' }]),
  ],
  LeaderAppendOnly: (faulty) => [
    leader('s1', 1, [1, 1]),
    leader('s1', 1, faulty ? [1] : [1, 1, 1]),
  ],
  StateMachineDigest: (faulty) => [
    { ...follower('s1', 1, [1], { lastApplied: 1 }), digest: 'a' },
    { ...follower('s2', 1, [1], { lastApplied: 1 }), digest: faulty ? 'b' : 'a' },
  ],
  ReadFreshness: (faulty) => [
    leader('s1', 1, [1], { commitIndex: 1 }),
    { ...follower('s2', 1, [1], { lastApplied: faulty ? 0 : 1 }), reads: READ },
  ],
  SucceededCommandCommitted: (faulty) => [
    leader('s1', 1, [{ term: 1, value: 'y' }]),
    {
      ...follower('s1', 2, [2], { commitIndex: 1 }),
      results: { succeeded: [faulty ? 'y' : 'x'] },
    },
  ],
  FailedCommandNotCommitted: (faulty) => [
    leader('s1', 1, [1]),
    {
      ...follower('s1', 2, [faulty ? 1 : { term: 2, value: 'y' }], { commitIndex: 1 }),
      results: { failed: ['x'] },
    },
  ],
  ExecutedAtMostOnce: (faulty) => [
    {
      ...follower(
        's1',
        1,
        [1, faulty ? 1 : 2].map((sequenceNum) => ({
          term: 1,
          value: 'x',
          clientId: 1,
          sequenceNum,
        })),
        { commitIndex: 2 },
      ),
      applied: [{ index: 1 }, { index: 2 }],
    },
  ],
  ResponseMatchesEntry: (faulty) => [
    {
      ...leader('s1', 1, [1], { commitIndex: 1 }),
      applied: [{ index: 1, response: 'a' }],
      results: { succeeded: [{ command: 'x', value: faulty ? 'b' : 'a' }] },
    },
  ],
  ReadMatchesState: (faulty) => [
    {
      ...leader('s1', 1, [1], { commitIndex: 1, lastApplied: 1 }),
      applied: [{ index: 1, writes: { '': 'x' } }],
    },
    {
      ...leader('s1', 1, [1], { commitIndex: 1, lastApplied: 1 }),
      reads: { begun: ['r'], served: [{ id: 'r', value: faulty ? null : 'x' }] },
    },
  ],
  AnsweredAtMostOnce: (faulty) => [
    { ...follower('s1', 1, []), results: { arrived: faulty ? ['x'] : ['x', 'x'] } },
    { ...follower('s1', 1, []), results: { unknown: ['x', 'x'] } },
  ],
  TermMonotonicity: (faulty) => [
    follower('s1', 2, []),
    { ...follower('s1', faulty ? 1 : 2, []), action: 'Restart' },
  ],
  SingleVote: (faulty) => [
    grantVote(follower('s1', 1, []), 's2'),
    grantVote(follower('s1', faulty ? 1 : 2, []), 's3'),
  ],
  VoteRetention: (faulty) => [
    grantVote(follower('s1', 1, []), 's2'),
    { ...follower('s1', 1, [], { votedFor: faulty ? null : 's2' }), action: 'Restart' },
  ],
  ElectionRestriction: (faulty) => [
    follower('s1', 1, [1, 1]),
    grantVote(follower('s1', 2, [1, 1]), 's2', faulty ? 1 : 2, 1),
  ],
  CandidateLogClaim: (faulty) => [
    follower('s1', 1, [1]),
    {
      ...candidate('s1', 2, [1]),
      action: 'Timeout',
      sent: [
        {
          type: 'RequestVoteRequest',
          dest: 's2',
          term: 2,
          lastLogIndex: faulty ? 2 : 1,
          lastLogTerm: 1,
        },
      ],
    },
    leader('s1', 2, [1]),
  ],
  ElectionQuorum: (faulty) => [
    candidate('s1', 1, []),
    faulty
      ? { ...candidate('s2', 1, []), action: 'Timeout' }
      : grantVote(follower('s2', 1, []), 's1'),
    leader('s1', 1, []),
  ],
  AcknowledgedEntriesHeld: (faulty) => [acknowledge(follower('s2', 1, faulty ? [] : [1]), [1])],
  AcknowledgedEntriesDurable: (faulty) => [
    acknowledge(follower('s2', 1, [1], { durableIndex: faulty ? 0 : 1 }), [1]),
  ],
  AcknowledgedEntriesKept: (faulty) => [
    acknowledge(follower('s2', 1, [1]), [1]),
    { ...follower('s2', 1, faulty ? [] : [1]), action: 'Restart' },
  ],
  CommitQuorum: (faulty) => [
    ...ELECTION,
    leader('s1', 1, [1, 1]),
    acknowledge(follower('s2', 1, [1]), [1]),
    leader('s1', 1, [1, 1], { commitIndex: faulty ? 2 : 1 }),
  ],
  CommitOwnTerm: (faulty) => {
    const replicated = faulty ? [1] : [1, 2]
    return [
      ...ELECTION,
      leader('s1', 1, [1]),
      candidate('s1', 2, [1]),
      grantVote(follower('s2', 2, []), 's1', 1, 1),
      leader('s1', 2, [1, 2]),
      acknowledge(follower('s2', 2, replicated), replicated),
      leader('s1', 2, [1, 2], { commitIndex: replicated.length }),
    ]
  },
  ApplyOrder: (faulty) => [
    follower('s1', 1, [1], { lastApplied: 1 }),
    { ...candidate('s1', 2, [1], { lastApplied: faulty ? 0 : 1 }), action: 'Timeout' },
  ],
  ReadAfterOwnCommit: (faulty) => [
    { ...leader('s1', 2, [1, 2], { commitIndex: faulty ? 0 : 2 }), reads: READ },
  ],
  QuorumOverlap: (faulty) => [
    leader('s1', 1, [1, faulty ? change('s1') : change('s1', 's2')], { commitIndex: 1 }),
  ],
  OneChangeAtATime: (faulty) => [
    leader('s1', 1, [1, change('s1', 's2'), change('s1')], { commitIndex: faulty ? 1 : 2 }),
  ],
  ChangeAfterOwnCommit: (faulty) => [
    leader('s1', 1, [1, change('s1', 's2', 's3')], { commitIndex: faulty ? 0 : 1 }),
  ],
  SnapshotConfiguration: (faulty) => {
    const voters = faulty ? configuration('s1', 's2', 's3') : configuration('s1', 's2')
    const snapshot = { lastIncludedIndex: 1, lastIncludedTerm: 1, configuration: voters }
    return [
      follower('s1', 1, [change('s1', 's2')], { commitIndex: 1 }),
      follower('s1', 1, [], { commitIndex: 1, snapshot }),
    ]
  },
}

export const HEADERS: Readonly<Partial<Record<SafetyRule, Partial<TraceHeader>>>> = {
  AnsweredAtMostOnce: { servers: ['s1'], complete: ['arrivals'] },
  ReadFreshness: { order: 'real-time' },
  ElectionQuorum: { complete: ['steps'] },
  CommitQuorum: { complete: ['steps'] },
  CommitOwnTerm: { complete: ['steps'] },
  ChangeAfterOwnCommit: { initialVoters: ['s1', 's2'] },
}
