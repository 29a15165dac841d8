/** Describes openraft, and builds its harness. */
import { runOrThrow } from '../../../scripts/running/Process.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { cargoReproducer } from '../runner/Cargo.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { mergeTraces } from '../runner/mergeTraces.ts'
import { cargoBuild } from '../runner/Tools.ts'

/** The number of scheduler steps in a run, which gives about 1,300 events. */
const STEPS = 3000

const reproducer = (name: string, ...flags: readonly string[]) =>
  cargoReproducer('openraft', 'openraft', name, ...flags)

const debugAssertions = (crate: string, areOn: boolean): string =>
  `--config=profile.dev.package.${crate}.debug-assertions=${areOn}`

/**
 * Returns true if the last line restarts a server to which a newer snapshot was sent, and whose log
 * is purged through that snapshot or truncated to its commitIndex.
 */
const crashedInInstall = (lines: readonly TraceLine[]): boolean => {
  const { server, state } = lines.at(-1) ?? {}
  const committed =
    lines.slice(0, -1).findLast((line) => line.server === server)?.state?.commitIndex ?? 0
  return lines
    .flatMap(({ sent = [] }) => sent)
    .some(
      ({ dest, lastIncludedIndex = 0 }) =>
        dest === server &&
        lastIncludedIndex > committed &&
        [lastIncludedIndex, committed].includes(state?.lastLogIndex ?? -1),
    )
}

/** Returns true if a server installed a snapshot whose second chunk of three bytes is all zeros. */
const installedGap = (lines: readonly TraceLine[]): boolean =>
  lines.some(
    ({ action, digest = '' }) =>
      action === 'HandleInstallSnapshotRequest' && /^(?!0{6}).{6}0{6}/.test(digest),
  )

export const openraft: Library = {
  id: 'openraft',
  name: 'openraft',
  url: 'https://github.com/databendlabs/openraft',
  language: 'Rust',
  version: '0.9.26',
  newerVersion: '0.10.2',
  released: '2026-11-09',
  isThreaded: true,
  harness:
    "Five whole nodes run on single-threaded Tokio runtimes with paused clocks, with our network and storage. openraft's log starts at index 0 with the initial membership, which the trace moves to its header. The trace shows a `Vote` as `votedFor` only if the node granted it, and shows each chunk as its whole snapshot. It treats a message as lost if it has no effect: a discarded response, a buffered chunk, or a vote request that a node denies without adopting its term.",
  lacks: {
    PreVote: '`RaftNetwork` has no such call, and the roadmap in the README lists it as open.',
    LeadershipTransfer: 'Neither `Raft` nor `Trigger` has such a method before version 0.10.',
    CheckQuorum:
      'A leader reports `millis_since_quorum_ack`, but does not step down because of it (`core/raft_core.rs`).',
    SingleServerChanges:
      'Every membership change goes through a joint configuration (`Membership::next_coherent`).',
    ConflictHint: '`AppendEntriesResponse::Conflict` has no fields.',
    LeaseRead: '`ensure_linearizable` contacts a quorum for every read.',
    AsynchronousStorage: '`RaftCore::append_to_log` waits until the entries are flushed.',
  },
  alwaysUses: { LeaderNoOp: '`Engine::establish_leader` appends a blank entry.' },
  restrictions: [
    "The `single-term-leader` feature is on, which gives standard Raft's one leader per term. openraft's default mode allows several, which the specification cannot express.",
    'A run has reads only if its store implements `save_committed` or its state machine is persistent, as the documentation of `save_committed` demands. Reads are checked only for freshness, because the messages do not identify a read round.',
    'A node gets one input at a time, because `RaftCore` is one task that waits for each log write. The state machine runs in another task, but only the building of a snapshot spans other steps, because the specification installs a snapshot in one step.',
    'A persistent state machine also keeps its snapshot, although openraft could rebuild it. The specification cannot express a lost snapshot.',
    "openraft's debug assertions are off, as in a release build.",
  ],
  accepted: {
    'AppendNewConfiguration.log-different':
      'On request, a leader leaves a committed joint configuration for the old voters, or for the joint configuration of another change. The line has only that entry. Going back is outside the proof, because it is unsafe together with the rule that any leader may complete the change. That is the first bug that we found.',
  },
  bugs: [
    {
      title: 'A new leader leaves a joint configuration before it has committed an entry',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'fixed',
      isPublic: false,
      details:
        'If a change is interrupted, one leader can go back to the old voters while the next one completes the change. Both groups then elect leaders. We found this by reading the source, and observed a lost write in a stand-alone program.',
      code: 'src/core/raft_core.rs:462-478',
      status: `No report found for 0.9. The source of 0.10.2 has the missing check, from ${issueLink('databendlabs/openraft', 2051)}.`,
      report: 'openraft-joint-rollback',
      reproduce: reproducer('joint_rollback'),
    },
    {
      title: 'A follower purges its log before the received snapshot is saved',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'fixed',
      isPublic: false,
      details:
        'After a crash between the two writes, the follower has the last log ID of the snapshot, but its old state machine and membership. It can win an election with the old voters, and we observed a lost write. If the snapshot conflicts with its log, it first deletes its uncommitted entries, as documented. The search counts a crash at that point under this bug, although we have not shown a lost write from it.',
      code: 'src/engine/handler/following_handler/mod.rs:310, 321-325, src/engine/command.rs:193',
      status: 'No report found. In the source of 0.10.2, the purge waits for the snapshot.',
      pattern: /^Restart\.(snapshot-higher|log-shorter|own-entries-lost)$/,
      traceCondition: crashedInInstall,
      report: 'openraft-early-purge',
      reproduce: reproducer('early_purge', debugAssertions('validit', false)),
    },
    {
      title: 'A follower installs a snapshot with a missing chunk',
      impact: 'other',
      foundBy: 'reading',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'The default transport accepts a chunk at any offset. If a delayed first chunk reaches a follower that has restarted during the transfer, the snapshot has a gap of zeros. We found this by reading the source, and observed a lost write in a stand-alone program whose state machine does not validate the snapshot.',
      code: 'src/network/snapshot_transport.rs:310, 403-412',
      status: 'No report found',
      pattern: /^StateMachineSafety$/,
      traceCondition: installedGap,
      report: 'openraft-chunk-gap',
      reproduce: reproducer('chunk_gap'),
    },
    {
      title: 'A removed leader fails a debug assertion in a membership change',
      impact: 'none',
      foundBy: 'unknown',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'A leader that has committed its own removal accepts `change_membership` until its next tick, and then panics in a debug build (observed). Release builds are not affected.',
      code: 'src/engine/handler/replication_handler/mod.rs:74',
      status: 'No report found',
      reproduce: reproducer('removed_leader', debugAssertions('openraft', true)),
    },
  ],
  build: async () => {
    const program = await cargoBuild('openraft', 'openraft-cluster')
    return {
      record: async (directory, seed) => {
        await runOrThrow('env', [`RAFT_TRACE=${directory}`, program, String(seed), String(STEPS)])
        mergeTraces(directory)
      },
    }
  },
}
