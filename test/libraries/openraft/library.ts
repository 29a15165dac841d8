/** Describes openraft, and builds its harness and its reproducer. */
import { cpSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { run } from '../../../scripts/running/Process.ts'
import { because, issueLink, type Library } from '../runner/Library.ts'
import { mergeTraces } from '../runner/mergeTraces.ts'
import { BUILD_ROOT, cargoBuild, emptyDirectory, runOrThrow, SOURCES } from '../runner/tools.ts'

const SOURCE = join(SOURCES, 'openraft')

/** The number of scheduler steps in a run, which gives about 1,400 events. */
const STEPS = 3000

/** Builds the reproducer against a copy of openraft that has the fix. Returns the executable. */
const buildWithFix = async (): Promise<string> => {
  const { packages } = JSON.parse(
    await runOrThrow('cargo', [
      ...['metadata', '--locked', '--format-version=1'],
      ...['--manifest-path', join(SOURCE, 'Cargo.toml')],
    ]),
  ) as { readonly packages: readonly { name: string; manifest_path: string }[] }
  const released = packages.find(({ name }) => name === 'openraft')?.manifest_path ?? ''
  const directory = emptyDirectory(resolve(BUILD_ROOT, 'openraft-fixed'))
  const [library, program] = [join(directory, 'library'), join(directory, 'program')]
  cpSync(dirname(released), library, { recursive: true })
  cpSync(SOURCE, program, { recursive: true })
  const fix = join(program, 'reproducers', 'joint_rollback.patch')
  await runOrThrow('patch', ['-p1', '-d', library, '-i', fix])
  const target = join(BUILD_ROOT, 'cargo')
  await runOrThrow('cargo', [
    ...['build', '--bin', 'joint-rollback', '--manifest-path', join(program, 'Cargo.toml')],
    ...['--config=profile.dev.debug=false', '--config=profile.dev.incremental=false'],
    ...[`--config=patch.crates-io.openraft.path='${library}'`, '--target-dir', target],
  ])
  return join(target, 'debug', 'joint-rollback')
}

const accepted = {
  ...because(
    'A node that denies a vote keeps its own term, role and vote. The effect is the same as losing the request.',
    'HandleRequestVoteRequest.currentTerm-lower',
    ...['', 'role-Candidate+', 'role-Leader+'].flatMap((role) =>
      ['set', 'different'].map(
        (vote) => `HandleRequestVoteRequest.currentTerm-lower+${role}votedFor-${vote}`,
      ),
    ),
    'RequestVoteResponse.term-lower',
    'RequestVoteResponse.term-lower+voteGranted-false',
    'RequestVoteResponse.sent-unexpectedly',
  ),
  ...because(
    'A follower commits up to the last entry that it has accepted from the current leader, even if a delayed request ends earlier.',
    'HandleAppendEntriesRequest.commitIndex-higher+lastApplied-higher',
  ),
  ...because(
    'With `retain`, the entry that ends a joint configuration turns the removed voters into learners, and the leader keeps replicating to them. Learners count toward no quorum.',
    ...['HandleAppendEntriesResponse', 'HandleInstallSnapshotResponse', 'AppendEntries']
      .concat('InstallSnapshot', 'AppendNewConfiguration')
      .map((action) => `${action}.configuration-different+log-different`),
    'AppendEntriesRequest.entries-different',
    'AppendEntriesRequest.sent-unexpectedly',
  ),
  ...because(
    'A leader may repeat its configuration, change it while it is not a voter, and go from a joint configuration back to the old voters or on to another joint one. The last two are safe only without the first bug that we found.',
    'ChangeConfiguration.disabled',
    'AddLearner.disabled',
    'RemoveLearner.disabled',
  ),
  ...because(
    'A crash between deleting conflicting entries and appending their replacements leaves a shorter log. The leader lacks those entries, so they are not committed.',
    ...['', 'configuration-different+'].flatMap((configuration) =>
      ['log-shorter', 'currentTerm-higher+log-shorter']
        .concat('currentTerm-higher+log-shorter+votedFor-cleared')
        .map((rest) => `Restart.${configuration}${rest}`),
    ),
  ),
}

export const openraft: Library = {
  id: 'openraft',
  name: 'openraft',
  url: 'https://github.com/databendlabs/openraft',
  language: 'Rust',
  version: '0.9.26',
  released: '2026-11-09',
  isThreaded: true,
  harness:
    "Five whole nodes run on single-threaded Tokio runtimes with paused clocks, with our network and storage. openraft's log starts at index 0 with the initial membership, which the trace moves to its header. The trace shows a `Vote` as `votedFor` only if the node granted it, and treats a response that has no effect as lost.",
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
    'Only runs whose store implements `save_committed` have reads. Its documentation warns that the state machine can otherwise revert in a restart. Reads are checked for freshness, but not against the read rounds of the specification, so the table does not count them.',
    'Snapshots are sent whole (`generic-snapshot-data`), so the default transport in chunks does not run.',
    'A node gets one input at a time, and a write takes no time. Only the building of a snapshot spans other steps.',
    'The state machine is rebuilt from its snapshot after a crash. A persistent state machine is not tested.',
    'Debug assertions are off, as in a release build.',
  ],
  accepted,
  bugs: [
    {
      title: 'A new leader leaves a joint configuration before it has committed an entry',
      losesData: true,
      details:
        'If a change is interrupted, one leader can go back to the old voters while the next one completes the change. Both groups then elect leaders. We found this by reading the source, and observed a lost write in a stand-alone program.',
      code: 'src/core/raft_core.rs:462-478',
      status: `No report found for 0.9. The source of 0.10.2 has the missing check, from ${issueLink('databendlabs/openraft', 2051)}.`,
      report: 'openraft-joint-rollback',
      reproduce: async (isFixed) =>
        run(await (isFixed ? buildWithFix() : cargoBuild('openraft', 'joint-rollback')), []),
    },
    {
      title: 'A follower purges its log before the received snapshot is saved',
      losesData: false,
      details:
        'After a crash between the two writes, the follower has neither the snapshot nor the entries that it acknowledged (observed). With `save_committed`, `Raft::new` then fails on the missing entries (observed). Its last log ID does not go back, so the cluster loses no committed entry (inferred).',
      code: 'src/engine/handler/following_handler/mod.rs:321-325, src/engine/command.rs:193',
      status: 'No report found. In the source of 0.10.2, the purge waits for the snapshot.',
      pattern: /^Restart\..*snapshot-/,
    },
    {
      title: 'A removed leader fails a debug assertion in a membership change',
      losesData: false,
      details:
        'A leader that has committed its own removal accepts `change_membership` until its next tick, and then panics in a debug build (observed). Release builds are not affected.',
      code: 'src/engine/handler/replication_handler/mod.rs:74',
      status: 'No report found',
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
