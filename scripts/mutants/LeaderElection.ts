/** Mutants of leader election (§5.2, §5.4.1). */
import { none } from 'fp-ts/lib/Option.js'
import { persist } from '../../src/raft/Effect.ts'
import {
  BecomeLeader,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  Timeout,
} from '../../src/raft/LeaderElection.ts'
import { lastTerm } from '../../src/raft/Log.ts'
import { type NoParameters, type Received, type Rule, taken } from '../../src/raft/Rule.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { forEachPeer, type Role, type Server } from '../../src/raft/Server.ts'
import { strikableRules } from '../../src/sim/scenario/StrikableRule.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, isHalf, mapArgument, onlyIf, withRole } from './Patch.ts'

/** Returns a RequestVote handler that overrides the candidate's lastLogIndex or lastLogTerm. */
const overrideRequest = (
  override: (s: Server, m: { lastLogIndex: number; lastLogTerm: number }) => object,
): Rule<Received> =>
  mapArgument(HandleRequestVoteRequest, ({ m }, s) => ({
    m: m.type === 'RequestVoteRequest' ? { ...m, ...override(s, m) } : m,
  }))

const voting: readonly Mutant[] = [
  defineMutant({
    name: 'VoteWithoutLogCheck',
    catalogNumber: 4,
    describe: 'a server grants its vote without the up-to-date check',
    section: '5.4.1',
    replaces: strikableRules.UpToDate.without,
  }),
  defineMutant({
    name: 'UpToDateByLengthAlone',
    catalogNumber: 4,
    section: '5.4.1',
    describe: 'the up-to-date check compares only log lengths and ignores the last term',
    replaces: {
      HandleRequestVoteRequest: overrideRequest((s) => ({ lastLogTerm: lastTerm(s.log) })),
    },
  }),
  defineMutant({
    name: 'UpToDateByTermAlone',
    catalogNumber: 4,
    section: '5.4.1',
    describe: 'the up-to-date check compares only last terms and ignores log lengths',
    replaces: { HandleRequestVoteRequest: overrideRequest(() => ({ lastLogIndex: Infinity })) },
  }),
  defineMutant({
    name: 'VoteDeniedForEqualLog',
    catalogNumber: 4,
    section: '5.4.1',
    describe: 'a server denies its vote to a candidate whose log is identical to its own',
    replaces: {
      HandleRequestVoteRequest: overrideRequest((_s, m) => ({ lastLogIndex: m.lastLogIndex - 1 })),
    },
  }),
  defineMutant({
    name: 'TwoVotesInOneTerm',
    catalogNumber: 52,
    section: '5.2',
    describe: 'a server votes for every up-to-date candidate in a term',
    replaces: strikableRules.SingleVote.without,
  }),
]

/** Returns a BecomeLeader rule in which `enough` replaces the quorum check. */
export const electedIf =
  (
    enough: (constants: Constants, s: Server, votes: readonly ServerId[]) => boolean,
  ): Rule<NoParameters> =>
  (constants, s, argument) =>
    s.role._tag === 'Candidate' && enough(constants, s, s.role.votesGranted)
      ? BecomeLeader(
          constants,
          { ...s, role: { ...s.role, votesGranted: constants.servers } },
          argument,
        )
      : none

const counting: readonly Mutant[] = [
  defineMutant({
    name: 'VoteOfAnEarlierTermCounts',
    catalogNumber: 5,
    describe: 'a candidate counts a vote from an earlier term',
    section: '5.2',
    replaces: {
      HandleRequestVoteResponse: mapArgument(HandleRequestVoteResponse, ({ m }, s) => ({
        m: m.term < s.currentTerm ? { ...m, term: s.currentTerm } : m,
      })),
    },
  }),
  defineMutant({
    name: 'DuplicateVoteCountedTwice',
    catalogNumber: 6,
    section: '5.2',
    describe: 'a candidate counts a duplicated vote twice',
    replaces: {
      HandleRequestVoteResponse: mapStep(HandleRequestVoteResponse, (step, { role }, { m }) =>
        role._tag === 'Candidate' && step.server.role !== role
          ? withRole(step, { ...role, votesGranted: [...role.votesGranted, m.source].toSorted() })
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'DeniedVoteCounts',
    section: '5.2',
    describe: 'a candidate counts a denial as a vote',
    replaces: {
      HandleRequestVoteResponse: mapArgument(HandleRequestVoteResponse, ({ m }) => ({
        m: m.type === 'RequestVoteResponse' ? { ...m, voteGranted: true } : m,
      })),
    },
  }),
  defineMutant({
    name: 'ElectedByHalfOfServers',
    catalogNumber: 53,
    section: '5.2',
    describe: 'a candidate becomes leader with votes from half of the servers, rounded down',
    replaces: {
      BecomeLeader: electedIf((constants, _s, votes) => isHalf(constants, votes.length)),
    },
  }),
  defineMutant({
    name: 'VotesOfTheLastElectionKept',
    catalogNumber: 2,
    section: '5.2',
    describe: 'a candidate keeps the votes from its previous election',
    replaces: {
      Timeout: mapStep(Timeout, (step, { role }) =>
        role._tag === 'Candidate' ? withRole(step, role) : step,
      ),
    },
  }),
]

const candidacy: readonly Mutant[] = [
  defineMutant({
    name: 'CandidateNeverRetriesElection',
    catalogNumber: 2,
    section: '5.2',
    describe:
      'a candidate that times out does not start a new election, so a split vote is never resolved',
    replaces: { Timeout: onlyIf(Timeout, ({ role }) => role._tag === 'Follower') },
  }),
  defineMutant({
    name: 'ElectionRetriedInSameTerm',
    catalogNumber: 2,
    section: '5.2',
    describe: 'a candidate that times out campaigns again without incrementing its term',
    replaces: {
      Timeout: (constants, s, argument) =>
        s.role._tag === 'Candidate'
          ? Timeout(constants, { ...s, currentTerm: s.currentTerm - 1 }, argument)
          : Timeout(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'LeaderStartsElection',
    section: '5.2',
    describe: 'a leader times out and starts an election',
    replaces: {
      Timeout: (_constants, s) => {
        const changes = { currentTerm: s.currentTerm + 1, votedFor: s.id }
        const role: Role = {
          _tag: 'Candidate',
          votesGranted: [s.id],
          leadershipTransfer: false,
        }
        return taken({ ...s, ...changes, role }, [persist(changes)])
      },
    },
  }),
]

const leadership: readonly Mutant[] = [
  defineMutant({
    name: 'MatchIndexInitializedToLastIndex',
    section: '5.3',
    describe: 'a new leader initializes matchIndex to its last log index instead of 0',
    replaces: {
      BecomeLeader: mapStep(BecomeLeader, (step, s, _none, constants) =>
        step.server.role._tag === 'Leader'
          ? withRole(step, {
              ...step.server.role,
              matchIndex: forEachPeer(constants, s.id, s.log.length),
            })
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'NextIndexInitializedPastNoOp',
    section: '8',
    options: { LeaderNoOp: true },
    describe:
      'a new leader initializes nextIndex past its no-op entry, so the first request omits the entry',
    replaces: {
      BecomeLeader: mapStep(BecomeLeader, (step, s, _none, constants) =>
        step.server.role._tag === 'Leader'
          ? withRole(step, {
              ...step.server.role,
              nextIndex: forEachPeer(constants, s.id, step.server.log.length + 1),
            })
          : step,
      ),
    },
  }),
]

export const electionMutants: readonly Mutant[] = [
  ...voting,
  ...counting,
  ...candidacy,
  ...leadership,
]
