/** Describes hashicorp/raft, and builds its harness and its reproducers. Requires Go. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run, runOrThrow } from '../../../scripts/running/Process.ts'
import { namesOf, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkFiles } from '../../../test/integrations/recorders/suites/CheckOutput.ts'
import {
  BUILD_ROOT,
  compileGo,
  withRecorder,
} from '../../../test/integrations/recorders/suites/Tools.ts'
import { receivedAs, sendsTimeoutNow } from '../runner/FailedStep.ts'
import { because, issueLink, type Library, type ThreadedHarness } from '../runner/Library.ts'
import { mergeTraces } from '../runner/mergeTraces.ts'
import { SOURCES } from '../runner/Tools.ts'

const MODULE = join(SOURCES, 'hashicorp')
const PACKAGE = 'github.com/hashicorp/raft'

const build = async (): Promise<ThreadedHarness> => {
  const module = await withRecorder(MODULE, 'hashicorp-faults', '--recorder=hashicorp')
  const program = await compileGo(module, 'tests', '.')
  return {
    record: async (directory, seed) => {
      const args = [`RAFT_TRACE=${directory}`, program, '-test.run=Faults', `-seed=${seed}`]
      const { status, output } = await run('env', args)
      const trace = mergeTraces(directory)
      if (status === 0) return
      // The library can panic after a bug has corrupted its state. The trace must show that bug.
      const [result] = await checkFiles([trace], Object.keys(accepted))
      if (result?.verdict !== 'failed') throw new Error(`seed ${seed}: ${output.slice(0, 4000)}`)
    },
  }
}

/** Returns a function that runs one test in `reproducers`, with or without the named patch. */
const reproducer = (test: string, patch: string) => async (isFixed: boolean) => {
  const module = resolve(BUILD_ROOT, 'hashicorp-reproducers')
  const go = (...args: readonly string[]) => runOrThrow('go', ['-C', module, ...args])
  rmSync(module, { recursive: true, force: true })
  cpSync(MODULE, module, { recursive: true, filter: (path) => !/hashicorp.\w+\.go$/.test(path) })
  if (isFixed) {
    await go('mod', 'vendor')
    const file = join(module, 'reproducers', `${patch}.patch`)
    await runOrThrow('patch', ['-d', join(module, 'vendor', PACKAGE), '-p1', '-i', file])
  }
  return run(await compileGo(module, 'tests', 'reproducers'), [`-test.run=${test}`])
}

/** Returns true if the last line sends a request under a term that its server has left. */
const sendsOldTerm = (lines: readonly TraceLine[]): boolean => {
  const { sent = [], state } = lines.at(-1) ?? {}
  return sent.some(({ term = Infinity }) => term < (state?.currentTerm ?? 0))
}

const handlesHeartbeat = ({ message }: TraceLine): boolean =>
  message?.prevLogIndex === 0 && message.entries?.length === 0

/** Returns true if the last line handles a heartbeat, or a heartbeat has made its server a follower. */
const racesWithHeartbeat = (lines: readonly TraceLine[]): boolean => {
  const own = lines.filter(({ server }) => server === lines.at(-1)?.server)
  const stepDown = own.slice(0, -1).findLastIndex(({ state }) => state?.role !== 'Follower') + 1
  return [own.at(-1), own[stepDown]].some((line) => line !== undefined && handlesHeartbeat(line))
}

/**
 * Returns true if the last line overwrites its server's term with an earlier one. Every write of a term
 * follows a comparison, so only a concurrent heartbeat can do that. Its line may come later.
 */
const lowersTerm = (lines: readonly TraceLine[]): boolean => {
  const [before, last] = lines.filter(({ server }) => server === lines.at(-1)?.server).slice(-2)
  return (
    last?.action === 'UpdateTerm' &&
    (last.state?.currentTerm ?? Infinity) < (before?.state?.currentTerm ?? 0)
  )
}

/** Returns true if the last line is a restart that has restored entries after the snapshot. */
const restoresCommittedLogs = (lines: readonly TraceLine[]): boolean => {
  const { commitIndex = 0, snapshot } = lines.at(-1)?.state ?? {}
  return commitIndex > (snapshot?.lastIncludedIndex ?? 0)
}

/** Returns true if no leader has appended a configuration entry in the last line's term. */
const hasNoChangeInTerm = (lines: readonly TraceLine[]): boolean =>
  !lines
    .flatMap(({ state }) => state?.logTail?.entries ?? [])
    .some(({ term, configuration }) => configuration && term === lines.at(-1)?.state?.currentTerm)

const CANDIDATE_STAYS = 'HandleInstallSnapshotRequest.role-Candidate'

const accepted: Library['accepted'] = {
  'stepped-down-without-cause':
    'A sole voter steps down without adopting the higher term in the response of a nonvoter.',
  ...because(
    'TimeoutNow has no term, so the target starts an election in its own next term, even if the request is late or the target is behind. A former leader can still send the request.',
    'campaigned-without-cause',
    'message-unusual',
  ),
  [CANDIDATE_STAYS]:
    'A candidate keeps its role when it installs a snapshot from the leader of its term. That is outside the proof, because a membership change in the snapshot could let it win too. The name is accepted only if the term has had no such change.',
  'pre-vote-without-cause':
    'A pre-candidate keeps its role when it installs a snapshot from the leader of its term.',
}

const acceptedIf: Library['acceptedIf'] = {
  'stepped-down-without-cause': (lines) => lines.at(-1)?.action === 'QuorumContactLapsed',
  'campaigned-without-cause': (lines) =>
    lines.slice(-1).some((line) => receivedAs(line, 'TimeoutNowRequest')),
  'pre-vote-without-cause': (lines) =>
    lines
      .slice(-1)
      .some(
        (line) =>
          receivedAs(line, 'TimeoutNowRequest') ?? receivedAs(line, 'InstallSnapshotRequest'),
      ),
  'message-unusual': sendsTimeoutNow,
  [CANDIDATE_STAYS]: hasNoChangeInTerm,
}

export const hashicorp: Library = {
  id: 'hashicorp',
  name: 'hashicorp/raft',
  url: 'https://github.com/hashicorp/raft',
  language: 'Go',
  version: '1.8.0',
  released: '2026-09-16',
  isThreaded: true,
  harness:
    "Up to five whole servers run with our recorder in virtual time, on the library's `NetworkTransport` with pipelining and the heartbeat fast path. The connections and the disks are simulated, and the storage settings vary between runs. The recorder logs a campaign's requests when it begins, omits denied votes that change nothing, logs an installed snapshot both when it is stored and when it is acknowledged, and shows the bootstrap configuration as a no-op.",
  lacks: {
    JointConsensus: 'Each configuration entry changes one server (`nextConfiguration`).',
    CatchUp: '`AddVoter` adds a voter at once, and the `Staging` suffrage is deprecated.',
    ClientSessions: '`Apply` takes no client ID or sequence number.',
    LeaseRead: '`LeaderLeaseTimeout` only makes a leader step down, and serves no reads.',
    AsynchronousStorage: 'The main goroutine waits for `StoreLogs`.',
    ConfigurationAppliedLate:
      'A configuration takes effect when it is appended (`appendConfigurationEntry`).',
    chunks: 'One InstallSnapshot request streams the whole snapshot.',
  },
  alwaysUses: {
    LeaderNoOp: '`runLeader` always appends a no-op.',
    CheckQuorum: '`ValidateConfig` requires a `LeaderLeaseTimeout`.',
  },
  restrictions: [
    'Reads use `VerifyLeader`, once the leader has committed an entry in its term. They are checked for freshness, but not against the read rounds of the specification.',
    'Leadership is transferred only to voters. `LeadershipTransferToServer` also accepts a nonvoter, which then campaigns repeatedly; the specification cannot follow such a candidate.',
    "A server's outgoing requests wait while its main goroutine handles a request, so that the recorder can order them.",
    'The harness does not use `Restore` or `RecoverCluster`, which replace committed state by design, or the protocol versions for upgrading old clusters.',
    'Disks crash, but do not return I/O errors. The library continues after most failed writes, and the specification has no step for one.',
  ],
  accepted,
  acceptedIf,
  bugs: [
    {
      title: 'A heartbeat changes the term while the main goroutine acts on the old one',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: true,
      details:
        'The transport handles heartbeats concurrently with the main goroutine, so a server can act as the leader of a term that another server won. We observed diverging state machines.',
      code: 'raft.go:1449, 1480-1485',
      status: issueLink('hashicorp/raft', 695),
      pattern:
        /^(message-unusual|(BecomeLeader|BecomeCandidate|ClientRequest|AdvanceCommitIndex)\.disabled-by-role|AppendEntriesResponse\.term-lower|UpdateTerm\.disabled-by-currentTerm)$/,
      traceCondition: (lines) => racesWithHeartbeat(lines) || lowersTerm(lines),
      report: 'hashicorp-fast-path',
      reproduce: reproducer('FastPath', 'fast-path'),
    },
    {
      title: "A deposed leader sends its successor's entries and commit index under its own term",
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A replication goroutine keeps reading the log after its server steps down. Such requests are common and mostly harmless. With five voters and a slow log read, we observed a follower that applied uncommitted commands instead of an acknowledged write.',
      code: 'replication.go:570-583',
      status: `No report found. ${issueLink('hashicorp/raft', 74)} mentions that the goroutine keeps running.`,
      pattern:
        /^((AppendEntries|InstallSnapshot)\.disabled(-by-(role|nextIndex))?|(AppendEntries|InstallSnapshot)Request\.term-lower)$/,
      traceCondition: sendsOldTerm,
      report: 'hashicorp-deposed-leader',
      reproduce: reproducer('DeposedLeader', 'deposed-leader'),
    },
    {
      title: 'A vote is not persisted atomically',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: true,
      details:
        'The term and the candidate of a vote are stored separately, so a crash can leave them inconsistent.',
      code: 'raft.go:2153-2161',
      status: `${issueLink('hashicorp/raft', 661)} reports the separate writes.`,
      pattern: /^(stepped-down-without-cause|Restart\.votedFor-(set|different|cleared))$/,
      traceCondition: (lines) => lines.slice(-1).flatMap(namesOf).includes('Restart'),
      report: 'hashicorp-torn-vote',
      reproduce: reproducer('TornVote', 'torn-vote'),
    },
    {
      title: '`VerifyLeader` counts nonvoters toward its quorum',
      impact: 'safety',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A deposed leader that still reaches a nonvoter passes the check until its lease expires. We observed a stale read after a leadership transfer and a partition.',
      code: 'raft.go:971-987',
      status: 'No report found',
      pattern: /^(ServeRead\.unconfirmed|ReadFreshness)$/,
      report: 'hashicorp-nonvoter-read',
      reproduce: reproducer('NonvoterRead', 'nonvoter-read'),
    },
    {
      title: 'A follower keeps conflicting entries when it installs a snapshot',
      impact: 'safety',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'If the server later leads, it replicates those entries as committed. With five voters, the default settings, network faults and two leadership transfers, we observed a follower that applied an uncommitted command instead of an acknowledged write. A conflict at the last index of the snapshot also makes the follower receive the snapshot again and again.',
      code: 'raft.go:1965-1971, replication.go:614-630',
      status: `${issueLink('hashicorp/raft', 697)} reports the repeated snapshots.`,
      pattern: /^HandleInstallSnapshotRequest\.log-(different|longer)$/,
      report: 'hashicorp-conflicting-log',
      reproduce: reproducer('ConflictingLog', 'conflicting-log'),
    },
    {
      title: 'A follower with a `MonotonicLogStore` deletes acknowledged entries after a snapshot',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The follower deletes its whole log, even the entries after a snapshot that it already has. With three voters, a delayed request and a restart, we observed a lost write. Without a restart, we observed a panic.',
      code: 'raft.go:1965-1968, snapshot.go:265-279',
      status: `A comment on ${issueLink('hashicorp/raft', 697)} reports the panic.`,
      pattern: /^HandleInstallSnapshotRequest\.log-shorter$/,
      report: 'hashicorp-monotonic-log',
      reproduce: reproducer('MonotonicLog', 'conflicting-log'),
    },
    {
      title: 'A follower commits entries beyond those that the request has matched',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        "The follower limits the leader's commit index to the end of its own log instead of the request's last entry. Those entries usually match the leader's. With five voters, the default settings and only network faults, we observed a follower that applied an uncommitted command. That needs a snapshot, a leader change and about nine minutes of retries.",
      code: 'raft.go:1589-1596',
      status: 'No report found',
      pattern: /^(commit-index-unverified|HandleAppendEntriesRequest\.commitIndex-higher)$/,
      report: 'hashicorp-commit-bound',
      reproduce: reproducer('CommitBound', 'commit-bound'),
    },
    {
      title: 'A follower installs a stale snapshot, and goes back to its configuration',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The follower ignores the later configuration entries in its log. Such a snapshot is delayed, or comes from a leader that backed up because the follower had compacted the previous entry. With the default settings and only network faults, we observed two leaders that acknowledged different writes.',
      code: 'raft.go:1494-1509, 1935-1961',
      status: 'No report found',
      pattern: /^HandleInstallSnapshotRequest\.(snapshot-lower|configuration-different)$/,
      report: 'hashicorp-stale-snapshot',
      reproduce: reproducer('StaleSnapshot', 'stale-snapshot'),
    },
    {
      title: 'With `RestoreCommittedLogs`, a restart skips the committed configuration entries',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The server goes back to the configuration in its snapshot, or to none. After one restart and a partition, we observed two leaders that acknowledged different writes. The option is off by default.',
      code: 'api.go:606-622, 752-753',
      status: 'No report found',
      pattern: /^Restart\.configuration-different$/,
      traceCondition: restoresCommittedLogs,
      report: 'hashicorp-restore-committed',
      reproduce: reproducer('RestoreCommitted', 'restore-committed'),
    },
  ],
  build,
}
