/** Mutants of PreVote (dissertation §9.6). */
import { type Effect, persist } from '../../src/raft/Effect.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { Message, PreVoteResponse } from '../../src/raft/Message.ts'
import {
  BecomeCandidate,
  BecomePreCandidate,
  HandlePreVoteRequest,
  HandlePreVoteResponse,
  RequestPreVote,
} from '../../src/raft/PreVote.ts'
import type { Received, Rule, Step } from '../../src/raft/Rule.ts'
import { follower, type Role, type Server } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import {
  accepts,
  mapStep,
  mapArgument,
  withAlteredState,
  onlyIf,
  mapMessages,
  adoptTerm,
  withRole,
} from './Patch.ts'

const section = 'D 9.6'
const options = { PreVote: true }

const grantsPreVote = ({ effects }: Step): boolean =>
  effects.some(
    (effect: Effect) =>
      effect._tag === 'Send' &&
      effect.message.type === 'PreVoteResponse' &&
      effect.message.voteGranted,
  )

/** Returns a PreVote request handler that decides as if the server had the given role. */
const decideAsRole = (role: (s: Server) => Role): Rule<Received> =>
  withAlteredState(
    HandlePreVoteRequest,
    (s) => ({ ...s, role: role(s) }),
    ({ role: own }) => ({ role: own }),
  )

/** Returns a PreVote request handler that overrides fields of the request before handling it. */
const overrideRequest = (override: object): Rule<Received> =>
  mapArgument(HandlePreVoteRequest, ({ m }) => ({
    m: m.type === 'PreVoteRequest' ? { ...m, ...override } : m,
  }))

const respondWithTerm = (term: (m: PreVoteResponse, s: Server, request: Message) => number) =>
  mapStep(HandlePreVoteRequest, (step, s, { m: request }) =>
    mapMessages(step, (m) =>
      m.type === 'PreVoteResponse' ? { ...m, term: term(m, s, request) } : m,
    ),
  )

const requests: readonly Mutant[] = [
  defineMutant({
    name: 'PreVoteSetsVotedFor',
    catalogNumber: 9,
    describe: 'granting a pre-vote sets votedFor',
    section,
    options,
    replaces: {
      HandlePreVoteRequest: mapStep(HandlePreVoteRequest, (step, _s, { m: { source } }) =>
        grantsPreVote(step)
          ? {
              server: { ...step.server, votedFor: source },
              effects: [persist({ votedFor: source }), ...step.effects],
            }
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'CandidatesDenyAllPreVotes',
    catalogNumber: 12,
    describe: 'candidates and pre-candidates deny all pre-votes, so they block each other',
    section,
    options,
    replaces: {
      HandlePreVoteRequest: decideAsRole(({ role }) =>
        role._tag === 'PreCandidate' || role._tag === 'Candidate'
          ? { _tag: 'Follower', heardFromLeader: true }
          : role,
      ),
    },
  }),
  defineMutant({
    name: 'PreVoteOfAnEarlierTermIgnored',
    catalogNumber: 12,
    section,
    options,
    describe:
      'a server ignores a pre-vote request with a stale term, so the sender never learns the new term',
    replaces: {
      HandlePreVoteRequest: onlyIf(HandlePreVoteRequest, (s, { m }) => m.term >= s.currentTerm),
    },
  }),
  defineMutant({
    name: 'PreVoteGrantedDespiteLeaderContact',
    catalogNumber: 10,
    section,
    options,
    describe: 'a server grants a pre-vote while it is in contact with its leader',
    replaces: {
      HandlePreVoteRequest: decideAsRole(() => follower),
    },
  }),
  defineMutant({
    name: 'PreVoteWithoutLogCheck',
    section,
    options,
    describe: 'a server grants a pre-vote without the up-to-date check',
    replaces: { HandlePreVoteRequest: overrideRequest({ lastLogTerm: Infinity }) },
  }),
  defineMutant({
    name: 'PreVoteRequestTermAdopted',
    catalogNumber: 9,
    section,
    options,
    describe: 'a server adopts the term of a pre-vote request',
    replaces: {
      UpdateTerm: (constants, s, received) =>
        received.m.type === 'PreVoteRequest'
          ? adoptTerm(constants, s, received)
          : UpdateTerm(constants, s, received),
    },
  }),
  defineMutant({
    name: 'PreVoteGrantCarriesVoterTerm',
    catalogNumber: 9,
    section,
    options,
    describe: 'a granted pre-vote carries the voter’s term instead of the requested term',
    replaces: {
      HandlePreVoteRequest: respondWithTerm(({ term, voteGranted }, { currentTerm }) =>
        voteGranted ? currentTerm : term,
      ),
    },
  }),
  defineMutant({
    name: 'PreVoteDenialCarriesRequestedTerm',
    catalogNumber: 9,
    section,
    options,
    describe: 'a denied pre-vote carries the requested term instead of the voter’s term',
    replaces: { HandlePreVoteRequest: respondWithTerm((_m, _s, request) => request.term) },
  }),
]

const responses: readonly Mutant[] = [
  defineMutant({
    name: 'PreVoteGrantTermAdopted',
    catalogNumber: 9,
    section,
    options,
    describe: 'a pre-candidate adopts the term of a granted pre-vote',
    replaces: {
      UpdateTerm: (constants, s, received) =>
        received.m.type === 'PreVoteResponse'
          ? adoptTerm(constants, s, received)
          : UpdateTerm(constants, s, received),
    },
  }),
  defineMutant({
    name: 'PreVoteOfAnyTermCounts',
    catalogNumber: 9,
    section,
    options,
    describe: 'a pre-candidate counts pre-votes that it requested in an earlier term',
    replaces: {
      HandlePreVoteResponse: mapArgument(HandlePreVoteResponse, ({ m }, s) => ({
        m: m.type === 'PreVoteResponse' && m.voteGranted ? { ...m, term: s.currentTerm + 1 } : m,
      })),
    },
  }),
  defineMutant({
    name: 'DeniedPreVoteCounts',
    section,
    options,
    describe: 'a pre-candidate counts a denial as a pre-vote',
    replaces: {
      HandlePreVoteResponse: mapArgument(HandlePreVoteResponse, ({ m }, s) => ({
        m:
          m.type === 'PreVoteResponse' && m.term <= s.currentTerm
            ? { ...m, voteGranted: true, term: s.currentTerm + 1 }
            : m,
      })),
    },
  }),
]

const campaigns: readonly Mutant[] = [
  defineMutant({
    name: 'PreVotesCountAsVotes',
    catalogNumber: 9,
    section,
    options,
    describe: 'a candidate counts its pre-votes as real votes',
    replaces: {
      BecomeCandidate: mapStep(BecomeCandidate, (step, { role }) =>
        role._tag === 'PreCandidate'
          ? withRole(step, { ...role, _tag: 'Candidate', leadershipTransfer: false })
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'ElectionWithoutPreVotes',
    section,
    options,
    describe: 'a pre-candidate starts an election without a quorum of pre-votes',
    replaces: {
      BecomeCandidate: (constants, s, argument) =>
        s.role._tag === 'PreCandidate'
          ? BecomeCandidate(
              constants,
              { ...s, role: { ...s.role, votesGranted: constants.servers } },
              argument,
            )
          : BecomeCandidate(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'PreVoteForCurrentTerm',
    catalogNumber: 9,
    section,
    options,
    describe: 'a pre-candidate requests pre-votes for its current term instead of the next term',
    replaces: {
      RequestPreVote: mapStep(RequestPreVote, (step, { currentTerm }) =>
        mapMessages(step, (m) => ({ ...m, term: currentTerm })),
      ),
    },
  }),
  defineMutant({
    name: 'PreCandidateIncrementsTerm',
    catalogNumber: 9,
    section,
    options,
    describe: 'a server increments its term when it becomes a pre-candidate',
    replaces: {
      BecomePreCandidate: mapStep(BecomePreCandidate, ({ server, effects }) => {
        const currentTerm = server.currentTerm + 1
        return {
          server: { ...server, currentTerm },
          effects: [persist({ currentTerm }), ...effects],
        }
      }),
    },
  }),
  defineMutant({
    name: 'PreCandidateDespiteLeaderContact',
    catalogNumber: 10,
    section,
    options,
    describe: 'a follower requests pre-votes while it is in contact with its leader',
    replaces: {
      BecomePreCandidate: withAlteredState(
        BecomePreCandidate,
        (s) => (s.role._tag === 'Follower' ? { ...s, role: follower } : s),
        () => ({}),
      ),
    },
  }),
  defineMutant({
    name: 'PreCandidateIgnoresTheLeader',
    catalogNumber: 10,
    section,
    options,
    describe: 'a pre-candidate does not step down when it hears from the leader of its term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, { role }) =>
        role._tag === 'PreCandidate' ? withRole(step, role) : step,
      ),
    },
  }),
  defineMutant({
    name: 'RejectedRequestIsNotLeaderContact',
    catalogNumber: 10,
    section,
    options,
    describe: 'a request that fails the consistency check does not count as leader contact',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, s, { m }) =>
        m.term === s.currentTerm && !accepts(step) ? withRole(step, follower) : step,
      ),
    },
  }),
]

export const preVoteMutants: readonly Mutant[] = [...requests, ...responses, ...campaigns]
