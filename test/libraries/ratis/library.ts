import { because, type Library } from '../runner/Library.ts'
import { buildHarness, reproducer, VERSION } from './build.ts'

const NO_REPORT = 'No report found in the pull requests; we did not search the JIRA project'

export const ratis: Library = {
  id: 'ratis',
  name: 'Apache Ratis',
  url: 'https://github.com/apache/ratis',
  language: 'Java',
  version: VERSION,
  released: '2026-06-25',
  isThreaded: true,
  harness: [
    "Five servers run with the library's segmented log, snapshot files and default log appender. The harness replaces the transport, and rewrites the library's blocking calls so that its threads run one at a time, in virtual time.",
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
    'Server.role-Follower':
      'A candidate becomes a follower when its requests are denied or fail, or when it repeats a vote. It keeps its term and its vote.',
    ...because(
      'A server that is not a voter starts a campaign, and shuts down before it sends a request.',
      'BecomePreCandidate.disabled-by-heardFromLeader',
      'BecomePreCandidate.disabled-by-commitIndex',
      'Timeout.disabled-by-commitIndex',
    ),
    ...because(
      'A sole voter that is adding a second one elects itself (`RaftConfigurationImpl.isSingleMode`). Every other quorum includes it, so it has all committed entries. The safety monitor still reports `ElectionQuorum`.',
      'BecomeCandidate.disabled',
      'BecomeLeader.disabled',
    ),
  },
  bugs: [
    {
      title: 'A leader confirms only the first linearizable read at each commit index',
      losesData: true,
      details:
        'With `raft.server.read.option=LINEARIZABLE` and no lease, later reads at that index send no heartbeats. A deposed leader serves reads that miss acknowledged writes (observed).',
      code: 'ReadIndexHeartbeats.java:136, 176-178',
      status: NO_REPORT,
      pattern: /^(ServeRead\.disabled|ReadFreshness)$/,
      report: 'ratis-stale-read',
      reproduce: reproducer('StaleRead'),
    },
    {
      title: 'A new leader leaves a joint configuration that is not committed',
      losesData: true,
      details:
        'The first entry of a term has only the new peers, so it commits without the old ones. They can elect a second leader, and both leaders acknowledge writes (observed).',
      code: 'LeaderStateImpl.java:298-301',
      status: NO_REPORT,
      pattern: /^AppendNewConfiguration\.disabled-by-commitIndex\+disabled-by-lastApplied$/,
      report: 'ratis-joint-skipped',
      reproduce: reproducer('JointSkipped'),
    },
    {
      title: 'A follower forgets a configuration that is in its log',
      losesData: true,
      details:
        'A late copy of an AppendEntries request removes every later configuration, but no entries. The old peers can then elect the follower, and acknowledged writes are lost (observed). A request that replaces a conflicting entry also loses the configurations that it carries. After that, we observed a commit without a quorum.',
      code: 'ServerState.java:397-406, RaftServerImpl.java:1691, 1981',
      status: NO_REPORT,
      pattern: /^HandleAppendEntriesRequest\.configuration-different$/,
      report: 'ratis-configuration-forgotten',
      reproduce: reproducer('StaleAppend'),
    },
    {
      title: 'A follower adopts the configuration in a snapshot request that it rejects',
      losesData: true,
      details:
        "A late request from a deposed leader restores an old configuration. The old peers can then elect the follower, and acknowledged writes are lost (observed). A request also carries the leader's latest configuration instead of the snapshot's. The search counts that under this bug, although we saw no damage from it.",
      code: 'SnapshotInstallationHandler.java:149-161, LeaderProtoUtils.java:66',
      status: NO_REPORT,
      pattern: /^HandleInstallSnapshotRequest\.configuration-different$/,
      report: 'ratis-stale-snapshot',
      reproduce: reproducer('StaleSnapshot'),
    },
    {
      title: 'A follower keeps conflicting entries when it installs a snapshot',
      losesData: true,
      details:
        'The log keeps a segment that extends past the snapshot. If the follower later leads, it replicates uncommitted entries from that segment in place of committed ones, and the state machines diverge (observed).',
      code: 'ServerState.java:425-430, SegmentedRaftLog.java:507-530',
      status: NO_REPORT,
      pattern: /^HandleInstallSnapshotRequest\.(configuration-different\+)?log-longer$/,
      report: 'ratis-conflict-kept',
      reproduce: reproducer('ConflictKept'),
    },
  ],
  build: buildHarness,
}
