/** Mutants of leadership transfer (dissertation §3.10). */
import { AppendNewConfiguration, ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { RequestVote } from '../../src/raft/LeaderElection.ts'
import {
  AbortTransfer,
  HandleTimeoutNowRequest,
  TimeoutNow,
  TransferLeadership,
} from '../../src/raft/LeadershipTransfer.ts'
import { ClientRequest } from '../../src/raft/LogReplication.ts'
import { BecomePreCandidate } from '../../src/raft/PreVote.ts'
import { type Rule, taken } from '../../src/raft/Rule.ts'
import { follower, type Leader, type Server } from '../../src/raft/Server.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, mapArgument, withAlteredState, mapMessages, withRole } from './Patch.ts'

const section = 'D 3.10'
const options = { LeadershipTransfer: true }

const asLeader = (s: Server, fields: (role: Leader) => Partial<Leader>): Server =>
  s.role._tag === 'Leader' ? { ...s, role: { ...s.role, ...fields(s.role) } } : s

const originalRole = ({ role }: Server) => ({ role })

/** Returns a rule that runs as if no leadership transfer were in progress. */
const ignoringTransfer = <A>(rule: Rule<A>): Rule<A> =>
  withAlteredState(rule, (s) => asLeader(s, () => ({ transferTarget: null })), originalRole)

export const transferMutants: readonly Mutant[] = [
  defineMutant({
    name: 'AbortedTransferBlocksCommands',
    catalogNumber: 40,
    describe: 'a leader keeps rejecting commands after a leadership transfer is aborted',
    section,
    options,
    replaces: {
      AbortTransfer: mapStep(AbortTransfer, (step, before) => ({ ...step, server: before })),
    },
  }),
  defineMutant({
    name: 'CommandsDuringATransfer',
    catalogNumber: 40,
    section,
    options,
    describe:
      'a leader accepts commands during a leadership transfer, so the target may never catch up',
    replaces: { ClientRequest: ignoringTransfer(ClientRequest) },
  }),
  defineMutant({
    name: 'MembershipChangeDuringTransfer',
    catalogNumber: 40,
    section,
    options: { ...options, JointConsensus: true },
    describe: 'a leader starts a membership change during a leadership transfer',
    replaces: { ChangeConfiguration: ignoringTransfer(ChangeConfiguration) },
  }),
  defineMutant({
    name: 'NewConfigurationDuringTransfer',
    catalogNumber: 40,
    section,
    options: { ...options, JointConsensus: true },
    describe: 'a leader appends C-new during a leadership transfer',
    replaces: { AppendNewConfiguration: ignoringTransfer(AppendNewConfiguration) },
  }),
  defineMutant({
    name: 'TimeoutNowBeforeTargetCatchesUp',
    catalogNumber: 40,
    section,
    options,
    describe: 'a leader sends TimeoutNow before the target has caught up',
    replaces: {
      TimeoutNow: withAlteredState(
        TimeoutNow,
        (s) =>
          asLeader(s, ({ matchIndex }) => ({
            matchIndex: Object.fromEntries(Object.keys(matchIndex).map((j) => [j, s.log.length])),
          })),
        originalRole,
      ),
    },
  }),
  defineMutant({
    name: 'LateTimeoutNowObeyed',
    catalogNumber: 40,
    section,
    options,
    describe: 'a server obeys a TimeoutNow request from an earlier term',
    replaces: {
      HandleTimeoutNowRequest: mapArgument(HandleTimeoutNowRequest, ({ m }, { currentTerm }) => ({
        m: m.term < currentTerm ? { ...m, term: currentTerm } : m,
      })),
    },
  }),
  defineMutant({
    name: 'TransferAsksForPreVotes',
    catalogNumber: 40,
    section,
    options: { ...options, PreVote: true },
    describe:
      'the transfer target requests pre-votes, which servers in contact with the leader deny',
    replaces: {
      HandleTimeoutNowRequest: (constants, s, received) =>
        received.m.type === 'TimeoutNowRequest' &&
        received.m.term === s.currentTerm &&
        s.role._tag !== 'Leader'
          ? BecomePreCandidate(constants, { ...s, role: follower }, {})
          : HandleTimeoutNowRequest(constants, s, received),
    },
  }),
  defineMutant({
    name: 'TransferFlagNotSet',
    catalogNumber: 40,
    section,
    options,
    describe: 'the transfer target does not set leadershipTransfer in its RequestVote requests',
    replaces: {
      RequestVote: mapStep(RequestVote, (step) =>
        mapMessages(step, (m) =>
          m.type === 'RequestVoteRequest' ? { ...m, leadershipTransfer: false } : m,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'TransferToItself',
    section,
    options,
    describe: 'a leader starts a leadership transfer to itself',
    replaces: {
      TransferLeadership: (constants, s, argument) =>
        constants.options.LeadershipTransfer &&
        s.role._tag === 'Leader' &&
        s.role.transferTarget === null &&
        argument.j === s.id
          ? taken({ ...s, role: { ...s.role, transferTarget: s.id } }, [])
          : TransferLeadership(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'LeaderStepsDownAtTransferStart',
    catalogNumber: 40,
    section,
    options,
    describe: 'a leader steps down as soon as it starts a leadership transfer',
    replaces: {
      TransferLeadership: mapStep(TransferLeadership, (step) => withRole(step, follower)),
    },
  }),
]
