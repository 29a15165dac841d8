import { cargoReproducer } from '../runner/Cargo.ts'
import { leaderIsLeaving, removesLastVoter, waitsForNonVoter } from '../runner/FailedStep.ts'
import type { Library } from '../runner/Library.ts'
import { cargoBuild } from '../runner/Tools.ts'
import {
  changesBeforeOwnCommit,
  commitsOnlyTheRequest,
  countsFormerVoter,
  echoesStaleProbe,
  noOpOmitsLearners,
  snapshotsItself,
} from './Conditions.ts'

const reproducer = (name: string) => cargoReproducer('raft-io', 'raft-io', name)

const ONLY_SINGLE_CHANGES = 'The membership changes one server at a time (PROTOCOL.md, section 6).'
const NO_LEADER_TIMEOUT =
  'A leader does not step down when it loses its quorum, and every read is confirmed by a quorum.'

export const raftIo: Library = {
  id: 'raft-io',
  name: 'raft-io',
  url: 'https://github.com/jamesgober/raft-io',
  language: 'Rust',
  version: '1.0.0',
  released: '2026-06-08',
  harness:
    'An adapter steps `RaftNode` over a `MemoryLog` that loses unsynced writes in a crash. It infers the pre-candidate role, pending transfers and pending reads from the node’s actions, and shows a read probe as an empty AppendEntries request. A vote request that leader stickiness ignores counts as lost. The library does not expose `nextIndex` or `matchIndex`.',
  lacks: {
    JointConsensus: ONLY_SINGLE_CHANGES,
    ConfigurationAppliedLate: 'A configuration takes effect on append (PROTOCOL.md, section 6).',
    CheckQuorum: NO_LEADER_TIMEOUT,
    LeaseRead: NO_LEADER_TIMEOUT,
    ClientSessions: '`Event::Propose` takes only the bytes of a command.',
    AsynchronousStorage: 'A step syncs the log before it returns (PROTOCOL.md, section 3.8).',
    chunks: '`InstallSnapshot` carries the whole snapshot.',
  },
  alwaysUses: { PreVote: 'Every election timeout starts a pre-vote (`src/node.rs:753`).' },
  restrictions: ['The optional `WalLog` storage and wire framing are not used.'],
  accepted: {},
  bugs: [
    {
      title: 'A leader changes the membership before committing an entry from its term',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'Two successive leaders each remove a server during a partition. We observed the loss of a committed write.',
      code: 'src/node.rs:884, 1824',
      status: 'No report found',
      pattern: /^(ChangeAfterOwnCommit|membership-changed-early|entry-appended-without-cause)$/,
      condition: changesBeforeOwnCommit,
      galleryTests: ['MembershipChangeBeforeCommitInTerm'],
      report: 'raft-io-change-too-early',
      reproduce: reproducer('change_too_early'),
    },
    {
      title: 'A leader that is removing itself counts itself toward a read quorum',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader of an even number of voters removes itself and is partitioned. We observed a stale read.',
      code: 'src/node.rs:1458',
      status: 'No report found',
      pattern: /^(BeginReadRound|HandleAppendEntriesResponse|RemoveServer)\.readIndex-lower$/,
      condition: leaderIsLeaving,
      report: 'raft-io-removed-leader-read',
      reproduce: reproducer('removed_leader_read'),
    },
    {
      title: 'A read probe from an earlier term confirms later reads',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A probe is delayed until its sender has restarted and been elected again. We observed a stale read.',
      code: 'src/node.rs:1432',
      status: 'No report found',
      pattern: /^(message-unusual|AppendEntriesResponse\.readRound-higher)$/,
      condition: echoesStaleProbe,
      report: 'raft-io-stale-probe',
      reproduce: reproducer('stale_probe'),
    },
    {
      title: 'A server stops campaigning before its removal is committed',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader of two servers removes itself and restarts. We observed that no leader is elected again. The library’s PROTOCOL.md prescribes this rule.',
      code: 'src/node.rs:752',
      status: 'No report found',
      pattern: /^stuck$/,
      condition: waitsForNonVoter,
      galleryTests: ['UncommittedRemovalStopsCampaigns'],
      report: 'raft-io-removal-deadlock',
      reproduce: reproducer('removal_deadlock'),
    },
    {
      title: 'A sole voter removes itself, and nothing commits again',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The only voter is asked to remove itself. We observed that the cluster commits nothing afterward, even after a request to add the server back and a restart.',
      code: 'src/node.rs:1860',
      status: 'No report found',
      pattern: /^entry-appended-without-cause$/,
      condition: removesLastVoter,
      reproduce: reproducer('last_voter'),
    },
    {
      title: 'A leadership transfer never times out',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'If the target is unreachable and lagging, we observed that the leader keeps rejecting proposals.',
      code: 'src/node.rs:756, 1903',
      status: 'No report found',
      pattern: /^AbortTransfer\.transferTarget-(set|different)$/,
      galleryTests: ['AbortedTransferBlocksCommands'],
      reproduce: reproducer('endless_transfer'),
    },
    {
      title: 'A new leader’s no-op drops the learners',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A leader is elected with entries that it does not know to be committed. We observed that its followers forget all learners.',
      code: 'src/node.rs:888',
      status: 'No report found',
      pattern:
        /^(entry-appended-without-cause|AppendEntriesRequest\.sent-unexpectedly|HandleRequestVoteResponse\.log-longer)$/,
      condition: noOpOmitsLearners,
      report: 'raft-io-learner-dropped',
      reproduce: reproducer('learner_dropped'),
    },
    {
      title: 'A joining server can record itself as a voter in a snapshot',
      impact: 'none',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A new server counts itself as a voter until it receives a configuration entry. We observed that an earlier snapshot keeps this configuration, but no harm from it.',
      code: 'src/node.rs:421, 1168',
      status: 'No report found',
      pattern: /^(SnapshotConfiguration|TakeSnapshot\.snapshot-different)$/,
      condition: snapshotsItself,
      reproduce: reproducer('joiner_snapshot'),
      // A server cannot tell that it is joining, so a fix must change the API or the initial log.
      lacksFix: true,
    },
    {
      title: 'A follower’s commit index decreases',
      impact: 'none',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A follower receives an old batch with a higher commit index. We found no harmful effect.',
      code: 'src/node.rs:1532, 1582',
      status: 'No report found',
      pattern: /^(commit-index-lowered|HandleAppendEntriesRequest\.commitIndex-lower)$/,
      condition: commitsOnlyTheRequest,
      galleryTests: ['CommitIndexLoweredToLastNewEntry'],
      report: 'raft-io-commit-index-decreases',
      reproduce: reproducer('commit_index_decreases'),
    },
    {
      title: 'A pre-candidate counts the pre-vote of a removed server',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The pre-vote is delayed until its sender has been removed. We observed that a partitioned server starts an election, whose term later deposes the leader.',
      code: 'src/node.rs:1343',
      status: 'No report found',
      pattern:
        /^(campaigned-without-cause|RequestVoteRequest\.sent-unexpectedly|HandlePreVoteResponse\.currentTerm-higher)$/,
      condition: countsFormerVoter,
      reproduce: reproducer('removed_pre_vote'),
    },
  ],
  build: async () => ({ adapter: await cargoBuild('raft-io', 'raft-io-adapter') }),
}
