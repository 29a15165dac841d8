/** Describes hashicorp/raft, and builds its harness and its reproducers. Requires Go. */
import { cpSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { run } from '../../../scripts/running/Process.ts'
import { checkFiles } from '../runner/CheckOutput.ts'
import { compileGo, withRecorder } from '../runner/go.ts'
import { because, issueLink, type Library, type ThreadedHarness } from '../runner/Library.ts'
import { mergeTraces } from '../runner/mergeTraces.ts'
import { BUILD_ROOT, runOrThrow, SOURCES } from '../runner/tools.ts'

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

const accepted: Library['accepted'] = {
  'ClientRequest.log-different':
    'A membership change that has no effect still appends an entry, which repeats the configuration.',
  'RemoveServer.log-different':
    '`DemoteVoter` turns a voter into a learner in one step. It changes the quorum like a removal.',
  'QuorumContactLapsed.disabled':
    'A sole voter steps down without adopting the higher term in the response of a nonvoter.',
  'Restart.log-shorter':
    'A follower deletes conflicting entries and stores the new ones in separate writes. The deleted entries were not committed.',
  ...because(
    'A former leader can still send a snapshot under its old term. A snapshot has only committed entries.',
    'InstallSnapshot.disabled-by-role',
    'InstallSnapshotRequest.never-sent',
    'InstallSnapshotRequest.done-true+term-lower',
  ),
  ...because(
    'TimeoutNow has no term, so a late request still starts an election. Any server may do that.',
    'HandleTimeoutNowRequest.currentTerm-higher',
    'HandleTimeoutNowRequest.currentTerm-higher+role-Candidate',
    'HandleTimeoutNowRequest.currentTerm-higher+role-Candidate+votedFor-different',
    'HandleTimeoutNowRequest.currentTerm-higher+role-Candidate+votedFor-set',
    'RequestVoteRequest.sent-unexpectedly',
  ),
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
    "Up to five whole servers run with our recorder in virtual time, on the library's `NetworkTransport` with pipelining and the heartbeat fast path. The connections and the disks are simulated. The recorder logs a campaign's requests when it begins, omits denied votes that change nothing, and shows the bootstrap configuration as a no-op.",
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
    'Reads use `VerifyLeader`, once the leader has committed an entry in its term. They are checked for freshness, but not against the read rounds of the specification, so the table does not count them.',
    'Leadership is transferred only to voters. `LeadershipTransferToServer` also accepts a nonvoter, which then campaigns repeatedly; the specification cannot follow such a candidate.',
    "A server's outgoing requests wait while its main goroutine handles a request, so that the recorder can order them.",
    'The harness does not use `Restore`, `RecoverCluster`, `RestoreCommittedLogs`, a `MonotonicLogStore` or earlier protocol versions. Disk operations never return errors.',
  ],
  accepted,
  bugs: [
    {
      title: 'A heartbeat changes the term while the main goroutine acts on the old one',
      losesData: true,
      details:
        'A candidate that receives a heartbeat on the fast path can still count a delayed vote, and become a second leader of the new term. We observed a lost write and diverging state machines, with no crash or slow disk. We also observed a heartbeat that lowered a candidate’s term.',
      code: 'raft.go:320-385, 1449, 1480-1485',
      status: issueLink('hashicorp/raft', 695),
      pattern:
        /^((BecomeLeader|BecomeCandidate|ClientRequest|AdvanceCommitIndex)\.disabled-by-role|AppendEntriesResponse\.success-true\+term-lower)$/,
      report: 'hashicorp-fast-path',
      reproduce: reproducer('FastPath', 'fast-path'),
    },
    {
      title: "A deposed leader sends its successor's entries and commit index under its own term",
      losesData: true,
      details:
        'A replication goroutine keeps reading the log after its server steps down. Such requests are common and mostly harmless. With five voters and a slow log read, we observed a follower that applied uncommitted commands instead of an acknowledged write.',
      code: 'replication.go:570-583',
      status: `No report found. ${issueLink('hashicorp/raft', 74)} mentions that the goroutine keeps running.`,
      // `check` names a snapshot from such a goroutine `Server.disabled` if the server leads again.
      pattern: /^(AppendEntries(\.disabled(-by-role)?|Request\..*term-lower)|Server\.disabled)$/,
      report: 'hashicorp-deposed-leader',
      reproduce: reproducer('DeposedLeader', 'deposed-leader'),
    },
    {
      title: 'A crash between the two writes of a vote leaves a vote that was never granted',
      losesData: true,
      details:
        "The server restarts with a vote for an earlier term's candidate, and repeats it without comparing logs. With PreVote disabled, we observed a lost write. A candidate can also crash before it stores its own vote, which is harmless.",
      code: 'raft.go:1721-1728, 2153-2161',
      status: `${issueLink('hashicorp/raft', 661)} reports the separate writes.`,
      pattern: /^Restart\.votedFor-(set|different|cleared)$/,
      report: 'hashicorp-torn-vote',
      reproduce: reproducer('TornVote', 'torn-vote'),
    },
    {
      title: '`VerifyLeader` counts nonvoters toward its quorum',
      losesData: true,
      details:
        'A deposed leader that still reaches a nonvoter passes the check until its lease expires. We observed a stale read after a leadership transfer and a partition.',
      code: 'raft.go:971-987',
      status: 'No report found',
      pattern: /^ReadFreshness$/,
      report: 'hashicorp-nonvoter-read',
      reproduce: reproducer('NonvoterRead', 'nonvoter-read'),
    },
    {
      title: 'A follower keeps conflicting entries when it installs a snapshot',
      losesData: false,
      details:
        "The follower's log still has another term at the snapshot's last index. We observed it reject the next entries and receive the same snapshot again and again. We did not observe data loss.",
      code: 'raft.go:1494-1519, 1965-1971',
      status: issueLink('hashicorp/raft', 697),
      pattern: /^HandleInstallSnapshotRequest\.log-(different|longer)$/,
    },
    {
      title: 'A follower commits entries beyond those that the request has matched',
      losesData: false,
      details:
        "The follower limits the leader's commit index to the end of its own log instead of the request's last entry. We observed this only with entries that matched the leader's. We infer that it can apply a conflicting entry if a new leader's replication goroutine reads the last index before the no-op is stored, and the commit index after the no-op is committed.",
      code: 'raft.go:1589-1596, replication.go:170, 575',
      status: 'No report found',
      pattern: /^HandleAppendEntriesRequest\.commitIndex-higher$/,
    },
    {
      title: 'A follower installs a snapshot that is older than its own',
      losesData: false,
      details:
        'A follower rejects a request whose previous entry it has compacted, so the leader backs up until it sends a snapshot. We observed a follower go from a snapshot at index 22 to one at index 5, and reject entries until a newer snapshot arrived. We infer that its state machine and configuration go back too. We did not observe data loss.',
      code: 'raft.go:1494-1509, 1935-1961',
      status: 'No report found',
      pattern: /^HandleInstallSnapshotRequest\.snapshot-lower$/,
    },
  ],
  build,
}
