/**
 * Mutants that differ from the core only in uncommon states, such as a message that arrives a term
 * late or a request that overlaps a snapshot.
 */
import { isSome, none } from 'fp-ts/lib/Option.js'
import { ApplyEntry } from '../../src/raft/Commitment.ts'
import {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  TakeSnapshot,
} from '../../src/raft/Compaction.ts'
import { membersOf, stable, withServer } from '../../src/raft/Configuration.ts'
import { persist } from '../../src/raft/Effect.ts'
import { AppendNewConfiguration, ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { beginElection, HandleRequestVoteRequest } from '../../src/raft/LeaderElection.ts'
import { AbortTransfer, HandleTimeoutNowRequest } from '../../src/raft/LeadershipTransfer.ts'
import { isSessionRequest, lastIndexOfTerm, slice, termAt } from '../../src/raft/Log.ts'
import {
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
} from '../../src/raft/LogReplication.ts'
import {
  AddLearner,
  appendConfiguration,
  hasCaughtUp,
  StepDown,
} from '../../src/raft/Membership.ts'
import { BeginReadRound } from '../../src/raft/ReadIndex.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import { defineMutant } from './Define.ts'
import { overrideRequest } from './LogReplication.ts'
import type { Mutant } from './Mutant.ts'
import { mapArgument, mapMessages, mapStep, withEffects, withOptions, withRole } from './Patch.ts'

const replication: readonly Mutant[] = [
  defineMutant({
    name: 'TermIncrementedInsteadOfAdopted',
    section: '5.1',
    describe:
      'a server that sees a higher term increments its own term instead of adopting that term',
    replaces: {
      UpdateTerm: mapStep(UpdateTerm, ({ server }, before) => {
        const change = { currentTerm: before.currentTerm + 1, votedFor: null }
        return { server: { ...server, ...change }, effects: [persist(change)] }
      }),
    },
  }),
  defineMutant({
    name: 'HigherPrevLogTermAccepted',
    section: '5.3',
    describe: 'the consistency check passes if the follower’s entry has a term above prevLogTerm',
    replaces: {
      HandleAppendEntriesRequest: overrideRequest(
        ({ prevLogIndex, prevLogTerm }, { log, snapshot }) =>
          prevLogIndex >= snapshot.lastIncludedIndex && prevLogIndex <= log.length
            ? { prevLogTerm: Math.max(prevLogTerm, termAt(log, prevLogIndex)) }
            : {},
      ),
    },
  }),
  defineMutant({
    name: 'HigherTermEntryKept',
    section: '5.3',
    describe:
      'a follower keeps a conflicting entry whose term is higher than that of the leader’s entry',
    replaces: {
      HandleAppendEntriesRequest: overrideRequest(({ prevLogIndex, entries }, { log }) => {
        const own = slice(log, prevLogIndex + 1, prevLogIndex + entries.length)
        return entries.every(({ term }, k) => (own[k]?.term ?? 0) >= term) ? { entries: own } : {}
      }),
    },
  }),
  defineMutant({
    name: 'BacksUpTooFarInConflictTerm',
    section: '5.3',
    options: { ConflictHint: true },
    describe: 'a leader backs up to its last entry from conflictTerm instead of the entry after it',
    replaces: {
      HandleAppendEntriesResponse: mapArgument(HandleAppendEntriesResponse, ({ m }, { log }) => {
        if (m.type !== 'AppendEntriesResponse' || m.conflictIndex === 0) return { m }
        const last = lastIndexOfTerm(log, m.conflictTerm)
        return { m: last === 0 ? m : { ...m, conflictTerm: Infinity, conflictIndex: last } }
      }),
    },
  }),
]

const snapshots: readonly Mutant[] = [
  defineMutant({
    name: 'UpToDateByUncompactedLength',
    section: '7',
    options: { Compaction: true },
    describe: 'the up-to-date check counts only the entries that the voter has not compacted',
    replaces: {
      HandleRequestVoteRequest: mapArgument(HandleRequestVoteRequest, ({ m }, { snapshot }) => ({
        m:
          m.type === 'RequestVoteRequest'
            ? { ...m, lastLogIndex: m.lastLogIndex + snapshot.lastIncludedIndex }
            : m,
      })),
    },
  }),
  defineMutant({
    name: 'SkipsOnlyOneCompactedEntry',
    section: '7',
    options: { Compaction: true },
    describe: 'a follower skips at most one of the entries in a request that its snapshot covers',
    replaces: {
      HandleAppendEntriesRequest: overrideRequest(({ prevLogIndex, entries }, { snapshot }) =>
        prevLogIndex + 1 < snapshot.lastIncludedIndex && entries.length > 1
          ? {
              prevLogIndex: snapshot.lastIncludedIndex,
              prevLogTerm: snapshot.lastIncludedTerm,
              entries: entries.slice(1),
            }
          : {},
      ),
    },
  }),
  defineMutant({
    name: 'StaleSnapshotResponseCounts',
    section: '7',
    options: { Compaction: true },
    describe: 'a leader counts an InstallSnapshot response from an earlier term',
    replaces: {
      HandleInstallSnapshotResponse: mapArgument(HandleInstallSnapshotResponse, ({ m }, s) => ({
        m: { ...m, term: Math.max(m.term, s.currentTerm) },
      })),
    },
  }),
  defineMutant({
    name: 'StaleLeadersSnapshotAcknowledged',
    section: '7',
    options: { Compaction: true },
    describe:
      'a server reports that it has installed a snapshot that it rejected for its stale term',
    replaces: {
      HandleInstallSnapshotRequest: mapStep(HandleInstallSnapshotRequest, (step, s, { m }) =>
        m.term < s.currentTerm
          ? mapMessages(step, (response) => ({ ...response, done: true }))
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'LatestSnapshotAssumedInstalled',
    section: '7',
    options: { Compaction: true },
    describe:
      'a leader takes the acknowledgment of an older snapshot for one of its latest snapshot',
    replaces: {
      HandleInstallSnapshotResponse: mapArgument(
        HandleInstallSnapshotResponse,
        ({ m }, { snapshot }) => ({
          m:
            m.type === 'InstallSnapshotResponse' && m.done
              ? { ...m, lastIncludedIndex: snapshot.lastIncludedIndex }
              : m,
        }),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotComparedWithLastApplied',
    section: '7',
    options: { Compaction: true },
    describe: 'a follower installs a snapshot of entries that it has committed but not yet applied',
    replaces: {
      HandleInstallSnapshotRequest: (constants, s, { m }) => {
        const isUnapplied =
          m.type === 'InstallSnapshotRequest' &&
          m.term === s.currentTerm &&
          m.lastIncludedIndex <= s.commitIndex &&
          m.lastIncludedIndex > s.lastApplied
        return HandleInstallSnapshotRequest(
          constants,
          isUnapplied ? { ...s, commitIndex: s.lastApplied } : s,
          { m },
        )
      },
    },
  }),
  defineMutant({
    name: 'SnapshotMakesLogDurable',
    section: 'D 10.2',
    options: { Compaction: true, AsynchronousStorage: true },
    describe: 'taking a snapshot marks the entries that are still being written as durable',
    replaces: {
      TakeSnapshot: mapStep(TakeSnapshot, ({ server, effects }) => ({
        server: { ...server, stored: server.stored.map(() => server.log) },
        effects,
      })),
    },
  }),
]

const membership: readonly Mutant[] = [
  defineMutant({
    name: 'CommitIndexPersistedWithoutEntries',
    section: 'D 4.1',
    options: { ConfigurationAppliedLate: true },
    describe: 'a follower that persists a new commitIndex omits the entries of the same request',
    replaces: {
      HandleAppendEntriesRequest: withEffects(HandleAppendEntriesRequest, (effects) =>
        effects.map((effect) =>
          effect._tag === 'Persist' && effect.change.commitIndex !== undefined
            ? persist({ commitIndex: effect.change.commitIndex })
            : effect,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'NonVoterObeysTimeoutNow',
    section: 'D 3.10',
    options: {
      LeadershipTransfer: true,
      SingleServerChanges: true,
      ConfigurationAppliedLate: true,
    },
    describe: 'a server that may not campaign starts an election when it receives TimeoutNow',
    replaces: {
      HandleTimeoutNowRequest: (constants, s, { m }) =>
        m.type === 'TimeoutNowRequest' && m.term === s.currentTerm && s.role._tag !== 'Leader'
          ? beginElection(s, true)
          : HandleTimeoutNowRequest(constants, s, { m }),
    },
  }),
  defineMutant({
    name: 'RemovedLeaderAddsLearner',
    section: '6',
    options: { SingleServerChanges: true },
    describe: 'a leader starts a membership change after its own removal is committed',
    replaces: {
      AddLearner: (constants, s, { j }) => {
        const configuration = configurationOf(constants, s)
        return isSome(StepDown(constants, s, {})) && !membersOf(configuration).includes(j)
          ? appendConfiguration(constants, s, {
              ...configuration,
              learners: withServer(configuration.learners, j),
            })
          : AddLearner(constants, s, { j })
      },
    },
  }),
  defineMutant({
    name: 'OneCaughtUpServerSuffices',
    section: 'D 4.2',
    options: { JointConsensus: true, CatchUp: true },
    describe: 'several servers become voters as soon as one of them has caught up',
    replaces: {
      ChangeConfiguration: (constants, s, { newVoters }) => {
        const { role } = s
        const configuration = configurationOf(constants, s)
        const isOneReady =
          role._tag === 'Leader' &&
          newVoters.some((j) => hasCaughtUp(constants, configuration, role, j))
        return withOptions(ChangeConfiguration, isOneReady ? { CatchUp: false } : {})(
          constants,
          s,
          { newVoters },
        )
      },
    },
  }),
  defineMutant({
    name: 'LearnersDroppedAfterJoint',
    section: '6',
    options: { JointConsensus: true },
    describe: 'C-new omits the learners of C-old,new',
    replaces: {
      AppendNewConfiguration: (constants, s, argument) =>
        isSome(AppendNewConfiguration(constants, s, argument))
          ? appendConfiguration(constants, s, stable(configurationOf(constants, s).newVoters))
          : none,
    },
  }),
]

const clients: readonly Mutant[] = [
  defineMutant({
    name: 'ReadIndexIsLastApplied',
    section: 'D 6.4',
    options: { ReadIndex: true },
    describe: 'a leader records lastApplied instead of commitIndex as the read index',
    replaces: {
      BeginReadRound: mapStep(BeginReadRound, (step) => {
        const { role, lastApplied } = step.server
        return role._tag === 'Leader' ? withRole(step, { ...role, readIndex: lastApplied }) : step
      }),
    },
  }),
  defineMutant({
    name: 'AbortedTransferRestoresLeases',
    section: 'D 6.4',
    options: { ReadIndex: true, CheckQuorum: true, LeaseRead: true, LeadershipTransfer: true },
    describe: 'a leader uses leases again after it aborts a transfer in which it sent TimeoutNow',
    replaces: {
      AbortTransfer: mapStep(AbortTransfer, (step) => {
        const { role } = step.server
        return role._tag === 'Leader' && role.leaseWindow === 'GivenUp'
          ? withRole(step, { ...role, leaseWindow: 'Closed' })
          : step
      }),
    },
  }),
  defineMutant({
    name: 'SupersededReportedAsExecuted',
    section: 'D 6.3',
    options: { ClientSessions: true },
    affectsOnlyApplication: true,
    describe: 'a superseded request gets the response of the session’s latest request',
    replaces: {
      ApplyEntry: withEffects(ApplyEntry, (effects, { machine }) =>
        effects.map((effect) => {
          if (effect._tag !== 'Apply' || effect.reply?._tag !== 'Superseded') return effect
          const { entry } = effect
          const session = machine.sessions.find(
            ({ clientId }) => isSessionRequest(entry) && clientId === entry.clientId,
          )
          return { ...effect, reply: { _tag: 'Executed', response: session?.response ?? null } }
        }),
      ),
    },
  }),
  defineMutant({
    name: 'SequenceNumberIncremented',
    section: 'D 6.3',
    options: { ClientSessions: true },
    describe: 'a session increments its sequence number instead of recording that of the request',
    replaces: {
      ApplyEntry: mapStep(ApplyEntry, ({ server, effects }, before) => {
        const sessions = server.machine.sessions.map((session) => {
          const old = before.machine.sessions.find(({ clientId }) => clientId === session.clientId)
          return old === undefined
            ? session
            : { ...session, sequenceNum: Math.min(session.sequenceNum, old.sequenceNum + 1) }
        })
        return { server: { ...server, machine: { ...server.machine, sessions } }, effects }
      }),
    },
  }),
]

export const cornerCaseMutants: readonly Mutant[] = [
  ...replication,
  ...snapshots,
  ...membership,
  ...clients,
]
