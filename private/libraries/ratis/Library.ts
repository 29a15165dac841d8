import { because, type Library } from '../runner/Library.ts'
import { buildHarness, reproducer, VERSION } from './Build.ts'
import {
  adoptsConfigurationEarly,
  adoptsStaleConfiguration,
  conflictsWithSnapshot,
  dropsLoggedConfiguration,
  dropsSnapshotConfiguration,
  followsEarlierRead,
  startsTerm,
  winsInSingleMode,
} from './Causes.ts'

const NO_REPORT = 'No report found in the pull requests; we did not search the JIRA project'
const SNAPSHOT_CONFIGURATION = 'HandleInstallSnapshotRequest.configuration-different'

export const ratis: Library = {
  id: 'ratis',
  name: 'Apache Ratis',
  url: 'https://github.com/apache/ratis',
  language: 'Java',
  version: VERSION,
  newerVersion: '3.3.1',
  released: '2026-06-25',
  isThreaded: true,
  harness: [
    "Five servers run with the library's segmented log, snapshot files and default log appender. The harness replaces the transport, and rewrites the library's blocking calls so that its threads run one at a time, in virtual time.",
    'The network duplicates and reorders messages, which gRPC and Netty do only across connections. Some settings differ from the defaults.',
    'The trace adds one to each index. It logs metadata entries, and configuration entries that change nothing, as commands, and a joint configuration that changes only listeners as a stable one.',
    "It derives the pre-candidate role, pre-vote terms and read rounds, and shows a transfer only while the leader sends TimeoutNow. A follower's response gets the request's term, although Ratis sends the term from before the request, which the leader ignores. A rejection of committed entries is logged as an acknowledgment of the follower's commitIndex.",
    'The trace omits forwarded reads, TimeoutNow responses, and messages that a server disregards.',
  ].join(' '),
  lacks: {
    SingleServerChanges:
      'Every membership change goes through a joint configuration (`LeaderStateImpl.applyOldNewConf`).',
    ClientSessions:
      'Retries are detected by a cache in memory that expires by time (`RetryCacheImpl`). No entry opens a session.',
    ConfigurationAppliedLate:
      'A server uses a configuration as soon as it appends it (`ServerState.updateConfiguration`).',
  },
  restrictions: [
    'A server gets its next input only when its threads are blocked, and a thread is never preempted. Races between handlers, log writes that outlast a step, and crashes within a step are not tested.',
    "A candidate's outstanding vote requests fail as soon as it steps down. Otherwise, the handler that ends the campaign would wait for them and outlast its step.",
    'A membership change affects either the voters or one listener, and never demotes a voter, because the specification has no action for other changes.',
    'The pipelined log appender of the gRPC transport, snapshots of several chunks, snapshot notifications, leases and priorities are not used.',
  ],
  accepted: {
    ...because(
      'A server that is not a voter starts a campaign, and shuts down before it sends a request. A sole voter that is adding a second one needs no pre-vote from it.',
      'campaigned-without-cause',
      'pre-vote-without-cause',
    ),
    'BecomeLeader.disabled':
      'A sole voter that is adding a second one elects itself (`RaftConfigurationImpl.isSingleMode`). Every other quorum includes it, so it has all committed entries. The proof requires a quorum of both sides of a joint configuration. The name is accepted only in that configuration.',
    [SNAPSHOT_CONFIGURATION]:
      "A snapshot request carries the leader's latest configuration, so a follower can use a configuration before it has the entry. The previous one is committed, and their quorums overlap. The proof assumes that a server takes its configuration from its own log or snapshot. The name is accepted only if the request is up to date.",
  },
  acceptedIf: {
    'campaigned-without-cause': (lines) =>
      lines.at(-1)?.action !== 'BecomeCandidate' || winsInSingleMode(lines),
    'BecomeLeader.disabled': winsInSingleMode,
    [SNAPSHOT_CONFIGURATION]: adoptsConfigurationEarly,
  },
  bugs: [
    {
      title: 'A leader confirms only the first linearizable read at each commit index',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'With `raft.server.read.option=LINEARIZABLE`, which is not the default, and no lease, later reads at that index send no heartbeats. Until it steps down, a deposed leader serves reads that miss acknowledged writes. A plain partition is enough (observed over gRPC).',
      code: 'ReadIndexHeartbeats.java:136, 176-178',
      status: NO_REPORT,
      pattern: /^(ServeRead\.(disabled|unconfirmed)|ReadFreshness)$/,
      traceCondition: followsEarlierRead,
      report: 'ratis-stale-read',
      reproduce: reproducer('StaleRead'),
    },
    {
      title: 'A new leader leaves a joint configuration that is not committed',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'The first entry of a term has only the new peers, so it commits without the old ones. If a majority of the old peers is disjoint from a majority of the new ones, it can elect a second leader, and both leaders acknowledge writes (observed, also over gRPC).',
      code: 'LeaderStateImpl.java:298-301',
      status: NO_REPORT,
      pattern: /^AppendNewConfiguration\.disabled-by-commitIndex$/,
      traceCondition: startsTerm,
      report: 'ratis-joint-skipped',
      reproduce: reproducer('JointSkipped'),
    },
    {
      title: 'A follower forgets a configuration that is in its log',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'An AppendEntries request that arrives after its retry removes every later configuration, but no entries. The old peers can then elect the follower, and acknowledged writes are lost (observed). With gRPC or Netty, that takes a request from an abandoned connection (inferred). A request that replaces a conflicting entry also loses the configurations that it carries, without any reordering.',
      code: 'ServerState.java:397-406, RaftServerImpl.java:1691, 1981',
      status: NO_REPORT,
      pattern: /^HandleAppendEntriesRequest\.configuration-different$/,
      traceCondition: dropsLoggedConfiguration,
      report: 'ratis-configuration-forgotten',
      reproduce: reproducer('StaleAppend'),
    },
    {
      title: 'A follower adopts the configuration in a snapshot request that it rejects',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'A late request from a deposed leader restores an old configuration. The old peers can then elect the follower, and acknowledged writes are lost (observed with `raft.server.log.purge.upto.snapshot.index`, which is off by default).',
      code: 'SnapshotInstallationHandler.java:149-161',
      status: NO_REPORT,
      pattern: /^HandleInstallSnapshotRequest\.configuration-different$/,
      traceCondition: adoptsStaleConfiguration,
      report: 'ratis-stale-snapshot',
      reproduce: reproducer('StaleSnapshot'),
    },
    {
      title: 'A follower returns to a configuration from before the snapshot that it installed',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        "A snapshot request carries the leader's latest configuration instead of the snapshot's, and the next AppendEntries request removes it. Until the follower catches up, removed peers can elect it, and acknowledged writes are lost (observed with one entry per request and `raft.server.log.purge.upto.snapshot.index`, which are not the defaults).",
      code: 'LeaderProtoUtils.java:66-67, ServerState.java:401',
      status: NO_REPORT,
      pattern: /^HandleAppendEntriesRequest\.configuration-different$/,
      traceCondition: dropsSnapshotConfiguration,
      report: 'ratis-snapshot-forgotten',
      reproduce: reproducer('SnapshotForgotten'),
    },
    {
      title: 'A follower keeps conflicting entries when it installs a snapshot',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'unknown',
      isPublic: false,
      details:
        'The log keeps a segment that extends past the snapshot. If the follower later leads, it replicates uncommitted entries from that segment in place of committed ones, and the state machines diverge (observed with `raft.server.log.purge.upto.snapshot.index`, which is off by default).',
      code: 'ServerState.java:425-430, SegmentedRaftLog.java:507-530',
      status: NO_REPORT,
      pattern: /^HandleInstallSnapshotRequest\.log-longer$/,
      traceCondition: conflictsWithSnapshot,
      report: 'ratis-conflict-kept',
      reproduce: reproducer('ConflictKept'),
    },
  ],
  build: buildHarness,
}
