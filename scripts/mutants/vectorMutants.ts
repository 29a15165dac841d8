/**
 * Additional core mutants for selecting test vectors. None of these bugs corresponds to a single
 * wrong condition in the specification. `conform` compares every transition and does not need them,
 * but the vectors are a small sample that must be chosen to catch them.
 */
import { none } from 'fp-ts/lib/Option.js'
import { AdvanceCommitIndex, ApplyEntry } from '../../src/raft/Commitment.ts'
import { HandleInstallSnapshotRequest } from '../../src/raft/Compaction.ts'
import { isVoter } from '../../src/raft/Configuration.ts'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import { ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { HandleRequestVoteRequest, RequestVote, Timeout } from '../../src/raft/LeaderElection.ts'
import { truncate, type Entry, isSessionRequest, toEntries } from '../../src/raft/Log.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { RequestPreVote } from '../../src/raft/PreVote.ts'
import type { Rule, Step } from '../../src/raft/Rule.ts'
import { follower } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { durableIndex } from '../../src/raft/Storage.ts'
import { defineMutant } from './Define.ts'
import { mapAccepted } from './LogReplication.ts'
import type { Mutant } from './Mutant.ts'
import {
  accepts,
  mapStep,
  mapArgument,
  withAlteredState,
  mapMessages,
  withEffects,
  withEntries,
  withoutPersist,
  withRole,
} from './Patch.ts'
import { snapshotVectorMutants } from './snapshotVectorMutants.ts'

/**
 * Returns rules in which `logAfter` computes the follower's log after it accepts a request with
 * entries. If `logAfter` returns undefined, the correct log is used.
 */
const withLogAfter = (
  logAfter: (log: readonly Entry[], m: AppendEntriesRequest) => readonly Entry[] | undefined,
) => ({
  HandleAppendEntriesRequest: mapAccepted((step, before, m) => {
    const log = m.entries.length > 0 ? logAfter(toEntries(before.log), m) : undefined
    return log ? withEntries(step, before, log) : step
  }),
})

const usingCommittedLog = <A>(rule: Rule<A>): Rule<A> =>
  withAlteredState(
    rule,
    (s) => ({ ...s, log: truncate(s.log, s.commitIndex) }),
    ({ log }) => ({ log }),
  )

const withoutReset = (step: Step): Step => ({
  ...step,
  effects: step.effects.filter(({ _tag }) => _tag !== 'ResetElectionTimer'),
})

const timerMutants: readonly Mutant[] = [
  defineMutant({
    name: 'DenialResetsTimer',
    catalogNumber: 1,
    section: '5.2',
    describe: 'a server resets its election timer when it denies a vote',
    replaces: {
      HandleRequestVoteRequest: withEffects(HandleRequestVoteRequest, (effects) => [
        resetElectionTimer,
        ...effects,
      ]),
    },
  }),
  defineMutant({
    name: 'VoteKeepsTimer',
    section: '5.2',
    describe: 'a server does not reset its election timer when it grants a vote',
    replaces: { HandleRequestVoteRequest: mapStep(HandleRequestVoteRequest, withoutReset) },
  }),
  defineMutant({
    name: 'ElectionKeepsTimer',
    section: '5.2',
    describe: 'a server does not reset its election timer when it starts an election',
    replaces: { Timeout: mapStep(Timeout, withoutReset) },
  }),
  defineMutant({
    name: 'HeartbeatKeepsTimer',
    section: '5.2',
    describe: 'a follower does not reset its election timer when it accepts a heartbeat',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, before, m) =>
        m.entries.length === 0 && before.role._tag === 'Follower' ? withoutReset(step) : step,
      ),
    },
  }),
  defineMutant({
    name: 'RejectionKeepsTimer',
    section: '5.2',
    describe: 'a follower does not reset its election timer when the consistency check fails',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step) =>
        accepts(step) ? step : withoutReset(step),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotKeepsTimer',
    section: '7',
    options: { Compaction: true },
    describe: 'a follower does not reset its election timer when it receives a snapshot',
    replaces: { HandleInstallSnapshotRequest: mapStep(HandleInstallSnapshotRequest, withoutReset) },
  }),
]

export const vectorMutants: readonly Mutant[] = [
  ...timerMutants,
  ...snapshotVectorMutants,
  defineMutant({
    name: 'SameLengthOverwriteNotPersisted',
    section: '5.3',
    describe:
      'a follower does not persist replaced entries if the length of its log stays the same',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, { log }) =>
        step.server.log.length === log.length
          ? { ...step, effects: withoutPersist(step.effects) }
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'NonVoterDeniesVote',
    catalogNumber: 37,
    section: 'D 4.1',
    options: { SingleServerChanges: true },
    describe: 'a server denies its vote unless it is a voter in its own configuration',
    replaces: {
      HandleRequestVoteRequest: (constants, s, { m }) =>
        HandleRequestVoteRequest(constants, s, {
          m:
            m.type === 'RequestVoteRequest' && !isVoter(configurationOf(constants, s), s.id)
              ? { ...m, lastLogTerm: -1 }
              : m,
        }),
    },
  }),
  defineMutant({
    name: 'VoteRequestUsesCommitIndex',
    section: '5.4.1',
    describe: 'a candidate advertises its last committed entry instead of its last log entry',
    replaces: { RequestVote: usingCommittedLog(RequestVote) },
  }),
  defineMutant({
    name: 'PreVoteRequestUsesCommitIndex',
    section: 'D 9.6',
    options: { PreVote: true },
    describe: 'a pre-candidate advertises its last committed entry instead of its last log entry',
    replaces: { RequestPreVote: usingCommittedLog(RequestPreVote) },
  }),
  defineMutant({
    name: 'ReadRoundNotSent',
    section: 'D 6.4',
    options: { ReadIndex: true },
    describe: 'a leader omits the read round from its AppendEntries requests',
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step) =>
        mapMessages(step, (m) => ({ ...m, readRound: 0 })),
      ),
    },
  }),
  defineMutant({
    name: 'StaleTermRequestDeposesLeader',
    section: '5.1',
    describe: 'a leader steps down when it receives a request from an earlier term',
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, follower) : step,
      ),
    },
  }),
  defineMutant({
    name: 'VoteErasedByAHeartbeat',
    catalogNumber: 7,
    section: '5.2',
    describe: 'a follower clears votedFor when it accepts an AppendEntries request',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, { role }) =>
        role._tag === 'Follower' ? { ...step, server: { ...step.server, votedFor: null } } : step,
      ),
    },
  }),
  defineMutant({
    name: 'VoteDeniedForShorterNewerLog',
    catalogNumber: 4,
    section: '5.4.1',
    describe: 'a server denies its vote to a candidate with a shorter log but a higher last term',
    replaces: {
      HandleRequestVoteRequest: mapArgument(HandleRequestVoteRequest, ({ m }, { log }) => ({
        m:
          m.type === 'RequestVoteRequest' && m.lastLogIndex < log.length
            ? { ...m, lastLogTerm: 0 }
            : m,
      })),
    },
  }),
  defineMutant({
    name: 'OverwritesWithoutTruncating',
    catalogNumber: 15,
    section: '5.3',
    describe: 'a follower overwrites a conflicting entry but keeps the entries after it',
    replaces: withLogAfter((log, m) =>
      log.toSpliced(m.prevLogIndex, m.entries.length, ...m.entries),
    ),
  }),
  defineMutant({
    name: 'DelayedEntriesTruncateLog',
    catalogNumber: 15,
    section: '5.3',
    describe:
      'a delayed request with entries truncates the follower’s log, although a heartbeat does not',
    replaces: withLogAfter((log, m) => [...log.slice(0, m.prevLogIndex), ...m.entries]),
  }),
  defineMutant({
    name: 'SkipsAllEntriesIfFirstMatches',
    section: '5.3',
    describe: 'a follower ignores all entries of a request if it already has the first one',
    replaces: withLogAfter((log, m) =>
      log[m.prevLogIndex]?.term === m.entries[0]?.term ? log : undefined,
    ),
  }),
  defineMutant({
    name: 'OlderRequestExecuted',
    section: 'D 6.3',
    options: { ClientSessions: true },
    describe: 'a session recognizes only its latest sequence number, and executes older requests',
    replaces: {
      ApplyEntry: mapStep(ApplyEntry, (step) => {
        const apply = step.effects.find((effect) => effect._tag === 'Apply')
        if (apply?.reply?._tag !== 'Superseded' || !isSessionRequest(apply.entry)) return step
        const machine = { ...step.server.machine, state: apply.entry.value }
        return { ...step, server: { ...step.server, machine } }
      }),
    },
  }),
  defineMutant({
    name: 'VoterReplacementIgnored',
    section: '6',
    options: { JointConsensus: true },
    describe:
      'a leader ignores a membership change that keeps the first voter and the number of voters',
    replaces: {
      ChangeConfiguration: (constants, s, { newVoters }) => {
        const { voters } = configurationOf(constants, s)
        const looksSame = voters.length === newVoters.length && voters[0] === newVoters[0]
        return looksSame ? none : ChangeConfiguration(constants, s, { newVoters })
      },
    },
  }),
  defineMutant({
    name: 'VotesRequestedOnlyFromOldVoters',
    section: '6',
    options: { JointConsensus: true },
    describe: 'a candidate in a joint configuration requests votes only from the old voters',
    replaces: {
      RequestVote: (constants, s, { j }) =>
        configurationOf(constants, s).voters.includes(j) ? RequestVote(constants, s, { j }) : none,
    },
  }),
  defineMutant({
    name: 'LeaderCountsReplacedEntry',
    section: 'D 10.2',
    options: { AsynchronousStorage: true },
    describe: 'a leader counts itself for an entry whose index holds an older entry on its disk',
    replaces: {
      AdvanceCommitIndex: withAlteredState(
        AdvanceCommitIndex,
        (s) => ({
          ...s,
          stored: s.stored.slice(0, 1).map(({ length }) => truncate(s.log, length)),
        }),
        ({ stored }) => ({ stored }),
      ),
    },
  }),
  defineMutant({
    name: 'AcknowledgesEntryBeingDeleted',
    section: 'D 10.2',
    options: { AsynchronousStorage: true },
    describe: 'a follower acknowledges an entry on its disk that a write in progress will delete',
    replaces: {
      HandleAppendEntriesRequest: mapAccepted((step, { stored }, { prevLogIndex, entries }) => {
        const onDisk = durableIndex({ ...step.server, stored: stored.slice(0, 1) })
        const matchIndex = Math.min(prevLogIndex + entries.length, onDisk)
        return mapMessages(step, (m) => ({ ...m, matchIndex }))
      }),
    },
  }),
]
