/** Mutants of taking, sending, and installing snapshots (§7). */
import { isSome } from 'fp-ts/lib/Option.js'
import {
  HandleInstallSnapshotRequest,
  HandleInstallSnapshotResponse,
  InstallSnapshot,
  TakeSnapshot,
} from '../../src/raft/Compaction.ts'
import { emptyDisk, recover } from '../../src/raft/Disk.ts'
import { persist } from '../../src/raft/Effect.ts'
import { appendAll, startAfter, termAt, toEntries } from '../../src/raft/Log.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import type { InstallSnapshotRequest } from '../../src/raft/Message.ts'
import { type Received, type Rule, type Step, taken } from '../../src/raft/Rule.ts'
import type { Leader, Server, Snapshot } from '../../src/raft/Server.ts'
import { configurationOf } from '../../src/raft/ServerConfiguration.ts'
import { initialMachine } from '../../src/raft/StateMachine.ts'
import { defineMutant } from './Define.ts'
import type { Mutant } from './Mutant.ts'
import {
  mapStep,
  mapArgument,
  persistLast,
  mapMessages,
  withEffects,
  withoutPersist,
  withRole,
} from './Patch.ts'

const compaction = { Compaction: true }

/** Returns the step with a modified snapshot, both in memory and on disk. */
const withSnapshot = (step: Step, changes: Partial<Snapshot>): Step => {
  const snapshot = { ...step.server.snapshot, ...changes }
  return {
    server: { ...step.server, snapshot },
    effects: [persist({ snapshot }), ...withoutPersist(step.effects)],
  }
}

const isInstalled = ({ server }: Step, before: Server): boolean =>
  server.snapshot.lastIncludedIndex > before.commitIndex

/**
 * Returns an InstallSnapshot handler that applies `change` to each step that installs a snapshot.
 */
const mapInstall = (
  change: (step: Step, before: Server, m: InstallSnapshotRequest) => Step,
): Rule<Received> =>
  mapStep(HandleInstallSnapshotRequest, (step, before, { m }) =>
    m.type === 'InstallSnapshotRequest' && isInstalled(step, before)
      ? change(step, before, m)
      : step,
  )

/** Returns an InstallSnapshot handler that overrides fields of the request before handling it. */
const overrideRequest = (
  override: (m: InstallSnapshotRequest, s: Server) => Partial<InstallSnapshotRequest>,
): Rule<Received> =>
  mapArgument(HandleInstallSnapshotRequest, ({ m }, s) => ({
    m: m.type === 'InstallSnapshotRequest' ? { ...m, ...override(m, s) } : m,
  }))

/**
 * Returns an InstallSnapshot handler that continues a partial snapshot even if the request differs
 * from it in `field`.
 */
const withoutComparing =
  (field: 'term' | 'lastIncludedIndex'): Rule<Received> =>
  (constants, s, { m }) => {
    if (s.incoming === null || m.type !== 'InstallSnapshotRequest')
      return HandleInstallSnapshotRequest(constants, s, { m })
    const incoming = { ...s.incoming, [field]: m[field] }
    const handle = mapStep(HandleInstallSnapshotRequest, (step) =>
      step.server.incoming === incoming
        ? { ...step, server: { ...step.server, incoming: s.incoming } }
        : step,
    )
    return handle(constants, { ...s, incoming }, { m })
  }

/**
 * Changes a step so that the log keeps its old entries past the snapshot's last index, even if they
 * conflict with the snapshot.
 */
const keepSuffix = (step: Step, before: Server): Step => {
  const { lastIncludedIndex, lastIncludedTerm } = step.server.snapshot
  const following = toEntries(before.log).slice(
    Math.max(0, lastIncludedIndex - before.snapshot.lastIncludedIndex),
  )
  const log = appendAll(startAfter(lastIncludedIndex, lastIncludedTerm), following)
  return { ...step, server: { ...step.server, log } }
}

const receivers: readonly Mutant[] = [
  defineMutant({
    name: 'InstallKeepsOldConfiguration',
    catalogNumber: 30,
    describe: 'a follower keeps its old configuration when it installs a snapshot',
    section: '7',
    options: { ...compaction, JointConsensus: true },
    replaces: {
      HandleInstallSnapshotRequest: (constants, s, argument) =>
        mapInstall((step, before) =>
          withSnapshot(step, { configuration: configurationOf(constants, before) }),
        )(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'InstallKeepsConflictingEntry',
    catalogNumber: 26,
    describe: 'a follower keeps an entry that conflicts with the snapshot’s last entry',
    section: '7',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step, before, m) =>
        m.lastIncludedIndex <= before.log.length &&
        termAt(before.log, m.lastIncludedIndex) !== m.lastIncludedTerm
          ? { ...step, server: { ...step.server, log: before.log, snapshot: before.snapshot } }
          : step,
      ),
    },
  }),
  defineMutant({
    name: 'InstallKeepsConflictingSuffix',
    catalogNumber: 26,
    section: '7',
    describe: 'a follower keeps the entries after a snapshot that conflicts with its log',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: (constants, s, argument) =>
        mapInstall(keepSuffix)(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'InstallDropsMatchingSuffix',
    catalogNumber: 27,
    section: '7',
    describe: 'a follower discards the entries after a snapshot that matches its log',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step) => {
        const { lastIncludedIndex, lastIncludedTerm } = step.server.snapshot
        return {
          ...step,
          server: { ...step.server, log: startAfter(lastIncludedIndex, lastIncludedTerm) },
        }
      }),
    },
  }),
  defineMutant({
    name: 'SnapshotLowersTheTerm',
    catalogNumber: 28,
    section: '7',
    describe: 'installing a snapshot sets currentTerm to lastIncludedTerm',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step, _before, m) => ({
        server: { ...step.server, currentTerm: m.lastIncludedTerm },
        effects: [
          persist({ snapshot: step.server.snapshot, currentTerm: m.lastIncludedTerm }),
          ...withoutPersist(step.effects),
        ],
      })),
    },
  }),
  defineMutant({
    name: 'CompactedEntriesAppendedAgain',
    catalogNumber: 29,
    section: '7',
    describe: 'a follower appends the entries of a request with prevLogIndex 0 after its snapshot',
    options: compaction,
    replaces: {
      HandleAppendEntriesRequest: mapStep(HandleAppendEntriesRequest, (step, before, { m }) => {
        const again =
          m.type === 'AppendEntriesRequest' &&
          m.term === before.currentTerm &&
          m.prevLogIndex === 0 &&
          before.snapshot.lastIncludedIndex > 0
        if (!again) return step
        const log = appendAll(before.log, m.entries)
        return {
          server: { ...step.server, log },
          effects: [
            persist({ log: { keep: before.log.length, append: m.entries } }),
            ...withoutPersist(step.effects),
          ],
        }
      }),
    },
  }),
  defineMutant({
    name: 'ChunksOutOfOrder',
    catalogNumber: 32,
    section: '7',
    describe: 'a follower accepts a snapshot chunk regardless of its offset',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: overrideRequest((_m, { incoming }) => ({
        offset: incoming?.data.length ?? 0,
      })),
    },
  }),
  defineMutant({
    name: 'ChunksOfTwoSnapshotsMixed',
    catalogNumber: 32,
    section: '7',
    describe: 'a follower combines chunks from different snapshots',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: withoutComparing('lastIncludedIndex'),
    },
  }),
  defineMutant({
    name: 'ChunksOfTwoLeadersMixed',
    catalogNumber: 32,
    section: '7',
    describe:
      'a follower combines chunks from two leaders whose snapshots have the same last index',
    options: compaction,
    replaces: { HandleInstallSnapshotRequest: withoutComparing('term') },
  }),
  defineMutant({
    name: 'StaleSnapshotInstalled',
    catalogNumber: 28,
    section: '7',
    describe: 'a follower installs a snapshot that ends at or before its commitIndex',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: (constants, s, argument) => {
        const forgetful = { ...s, commitIndex: s.snapshot.lastIncludedIndex }
        return HandleInstallSnapshotRequest(constants, forgetful, argument)
      },
    },
  }),
  defineMutant({
    name: 'InstallKeepsOldLastApplied',
    section: '7',
    describe: 'installing a snapshot does not update lastApplied or the state machine',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step, { lastApplied, machine }) => ({
        ...step,
        server: { ...step.server, lastApplied, machine },
      })),
    },
  }),
  defineMutant({
    name: 'InstallRestoresOnlyLastSession',
    section: '7',
    describe: 'installing a snapshot restores only the last client session',
    options: { ...compaction, ClientSessions: true },
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step) => {
        const { machine } = step.server
        const restored = { ...machine, sessions: machine.sessions.slice(-1) }
        const { server, effects } = withSnapshot(step, { machine: restored })
        return { server: { ...server, machine: restored }, effects }
      }),
    },
  }),
  defineMutant({
    name: 'InstallKeepsOldCommitIndex',
    section: '7',
    describe: 'installing a snapshot does not advance commitIndex',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: mapInstall((step, { commitIndex }) => ({
        ...step,
        server: { ...step.server, commitIndex },
      })),
    },
  }),
]

const leaderOf = ({ role }: Server): Leader | null => (role._tag === 'Leader' ? role : null)

const senders: readonly Mutant[] = [
  defineMutant({
    name: 'OlderSnapshotAcknowledgmentIgnored',
    catalogNumber: 57,
    section: '7',
    describe:
      'a leader ignores a follower’s installed snapshot unless it equals the leader’s current one',
    options: compaction,
    replaces: {
      HandleInstallSnapshotResponse: (constants, s, argument) => {
        const { m } = argument
        return m.type === 'InstallSnapshotResponse' &&
          m.done &&
          m.term <= s.currentTerm &&
          m.lastIncludedIndex !== s.snapshot.lastIncludedIndex
          ? taken(s, [])
          : HandleInstallSnapshotResponse(constants, s, argument)
      },
    },
  }),
  defineMutant({
    name: 'PrevLogTermZeroAfterSnapshot',
    catalogNumber: 29,
    describe: 'a leader sends prevLogTerm 0 when prevLogIndex is the snapshot’s last index',
    section: '7',
    options: compaction,
    replaces: {
      AppendEntries: mapStep(AppendEntries, (step, { snapshot }) =>
        mapMessages(step, (message) =>
          message.type === 'AppendEntriesRequest' &&
          snapshot.lastIncludedIndex > 0 &&
          message.prevLogIndex === snapshot.lastIncludedIndex
            ? { ...message, prevLogTerm: 0 }
            : message,
        ),
      ),
    },
  }),
  defineMutant({
    name: 'NewSnapshotSentFromOldOffset',
    section: '7',
    describe:
      'a leader sends a new snapshot starting at the offset that it had reached in the old one',
    options: compaction,
    replaces: {
      TakeSnapshot: mapStep(TakeSnapshot, (step, before) => {
        const [was, is] = [leaderOf(before), leaderOf(step.server)]
        return was === null || is === null
          ? step
          : withRole(step, { ...is, snapshotOffset: was.snapshotOffset })
      }),
    },
  }),
  defineMutant({
    name: 'LastChunkNotMarkedDone',
    section: '7',
    describe: 'a leader never sets done on the last chunk of a snapshot',
    options: compaction,
    replaces: {
      InstallSnapshot: mapStep(InstallSnapshot, (step) =>
        mapMessages(step, (message) =>
          message.type === 'InstallSnapshotRequest' ? { ...message, done: false } : message,
        ),
      ),
    },
  }),
]

const snapshotting: readonly Mutant[] = [
  defineMutant({
    name: 'SnapshotKeepsPreviousConfiguration',
    catalogNumber: 30,
    section: '7',
    describe: 'a new snapshot copies the previous snapshot’s configuration',
    options: { ...compaction, JointConsensus: true },
    replaces: {
      TakeSnapshot: mapStep(TakeSnapshot, (step, { snapshot: { configuration } }) =>
        withSnapshot(step, { configuration }),
      ),
    },
  }),
  defineMutant({
    name: 'SnapshotCoversUnappliedEntries',
    section: '7',
    describe: 'a snapshot claims to cover committed entries that have not been applied',
    options: compaction,
    replaces: {
      TakeSnapshot: (constants, s) =>
        TakeSnapshot(constants, { ...s, lastApplied: s.commitIndex }, {}),
    },
  }),
  defineMutant({
    name: 'SnapshotTakesLatestConfiguration',
    catalogNumber: 30,
    section: '7',
    describe:
      'a snapshot contains the log’s latest configuration even if it does not cover that entry',
    options: { ...compaction, JointConsensus: true },
    replaces: {
      TakeSnapshot: (constants, s) => {
        const step = TakeSnapshot(constants, s, {})
        return isSome(step)
          ? taken(
              withSnapshot(step.value, { configuration: configurationOf(constants, s) }).server,
              withSnapshot(step.value, { configuration: configurationOf(constants, s) }).effects,
            )
          : step
      },
    },
  }),
  defineMutant({
    name: 'StateMachineNotInSnapshot',
    section: '7',
    describe: 'a snapshot records its last index but omits the state machine’s state',
    options: compaction,
    replaces: {
      TakeSnapshot: mapStep(TakeSnapshot, (step, _before, _argument, constants) =>
        withSnapshot(step, { machine: initialMachine(constants) }),
      ),
    },
  }),
]

const durable: readonly Mutant[] = [
  defineMutant({
    name: 'SnapshotNotOnDisk',
    section: '7',
    describe: 'a server compacts its log without persisting the snapshot',
    options: compaction,
    replaces: { TakeSnapshot: withEffects(TakeSnapshot, withoutPersist) },
  }),
  defineMutant({
    name: 'SnapshotAcknowledgedBeforeOnDisk',
    section: '7',
    describe: 'a follower acknowledges a snapshot before persisting it',
    options: compaction,
    replaces: {
      HandleInstallSnapshotRequest: withEffects(HandleInstallSnapshotRequest, persistLast),
    },
  }),
  defineMutant({
    name: 'SnapshotForgottenAtRestart',
    section: '7',
    describe: 'a server restarts with a compacted log but no snapshot',
    options: compaction,
    replaces: {
      Restart: (constants, s) =>
        taken(
          recover(constants, s.id, {
            ...emptyDisk(constants),
            currentTerm: s.currentTerm,
            votedFor: s.votedFor,
            log: s.log,
          }),
          [],
        ),
    },
  }),
]

export const compactionMutants: readonly Mutant[] = [
  ...snapshotting,
  ...senders,
  ...receivers,
  ...durable,
]
