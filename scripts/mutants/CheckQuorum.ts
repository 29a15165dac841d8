/** Mutants of CheckQuorum and leader stickiness (dissertation §6.2 and §4.2.3). */
import { none } from 'fp-ts/lib/Option.js'
import { LeaderContactLapsed, QuorumContactLapsed } from '../../src/raft/CheckQuorum.ts'
import { persist, send } from '../../src/raft/Effect.ts'
import { HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import type { Received } from '../../src/raft/Rule.ts'
import type { Server } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withOptions, mapArgument, withRole } from './Patch.ts'

const options = { CheckQuorum: true }

/** Clears the leadershipTransfer flag of a RequestVote request. */
const withoutTransferFlag = ({ m }: Received): Received => ({
  m: m.type === 'RequestVoteRequest' ? { ...m, leadershipTransfer: false } : m,
})

const stickiness: readonly Mutant[] = [
  defineMutant({
    name: 'RemovedServerDisrupts',
    catalogNumber: 39,
    section: 'D 4.2',
    options,
    describe:
      'a server that is in contact with its leader adopts the term of a RequestVote request',
    replaces: {
      UpdateTerm: withOptions(UpdateTerm, { CheckQuorum: false }),
      HandleRequestVoteRequest: withOptions(HandleRequestVoteRequest, { CheckQuorum: false }),
    },
  }),
  defineMutant({
    name: 'VoteRequestDeposesActiveLeader',
    catalogNumber: 39,
    section: 'D 4.2',
    options,
    describe: 'a leader adopts the term of a RequestVote request instead of disregarding it',
    replaces: {
      UpdateTerm: (constants, s, received) =>
        (s.role._tag === 'Leader' ? withOptions(UpdateTerm, { CheckQuorum: false }) : UpdateTerm)(
          constants,
          s,
          received,
        ),
    },
  }),
  defineMutant({
    name: 'VoteRequestDeniedNotDisregarded',
    catalogNumber: 39,
    section: 'D 4.2',
    options,
    describe: 'a server denies a RequestVote request that it should disregard',
    replaces: {
      HandleRequestVoteRequest: mapStep(HandleRequestVoteRequest, (step, s, { m }) =>
        step.effects.length > 0
          ? step
          : {
              ...step,
              effects: [
                send({
                  type: 'RequestVoteResponse',
                  source: s.id,
                  dest: m.source,
                  term: s.currentTerm,
                  voteGranted: false,
                }),
              ],
            },
      ),
    },
  }),
  defineMutant({
    name: 'TransferVoteRequestDisregarded',
    catalogNumber: 40,
    section: 'D 4.2',
    options: { ...options, LeadershipTransfer: true },
    describe: 'a server disregards a RequestVote request that is part of a leadership transfer',
    replaces: {
      UpdateTerm: mapArgument(UpdateTerm, withoutTransferFlag),
      HandleRequestVoteRequest: mapArgument(HandleRequestVoteRequest, withoutTransferFlag),
    },
  }),
  defineMutant({
    name: 'LeaderContactSurvivesNewTerm',
    catalogNumber: 13,
    section: 'D 6.2',
    options,
    describe: 'a server that adopts a new term stays in contact with the old term’s leader',
    replaces: {
      UpdateTerm: mapStep(UpdateTerm, (step, { role }) =>
        role._tag === 'Follower' ? withRole(step, role) : step,
      ),
    },
  }),
]

const withoutVote = (s: Server) => ({ server: { ...s, votedFor: null } })

const timeouts: readonly Mutant[] = [
  defineMutant({
    name: 'LeaderStaysWithoutQuorum',
    catalogNumber: 11,
    section: 'D 6.2',
    options,
    describe: 'a leader that has lost contact with a quorum never steps down',
    replaces: { QuorumContactLapsed: () => none },
  }),
  defineMutant({
    name: 'LeaderContactNeverExpires',
    catalogNumber: 13,
    section: 'D 6.2',
    options,
    describe: 'a follower’s contact with its leader never times out',
    replaces: { LeaderContactLapsed: () => none },
  }),
  defineMutant({
    name: 'VoteErasedOnQuorumLoss',
    catalogNumber: 7,
    section: 'D 6.2',
    options,
    describe: 'a leader clears votedFor when it steps down within its term',
    replaces: {
      QuorumContactLapsed: mapStep(QuorumContactLapsed, ({ server }) => ({
        ...withoutVote(server),
        effects: [persist({ votedFor: null })],
      })),
    },
  }),
  defineMutant({
    name: 'VoteErasedOnLeaderContactTimeout',
    catalogNumber: 7,
    section: 'D 6.2',
    options,
    describe: 'a follower clears votedFor when its contact with the leader times out',
    replaces: {
      LeaderContactLapsed: mapStep(LeaderContactLapsed, ({ server }) => ({
        ...withoutVote(server),
        effects: [persist({ votedFor: null })],
      })),
    },
  }),
]

export const checkQuorumMutants: readonly Mutant[] = [...stickiness, ...timeouts]
