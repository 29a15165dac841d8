import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { ignoresLeader } from '../etcd/IgnoredLeader.ts'
import { followsRemovedLeader, UNCONFIRMED_READ } from '../etcd/RemovedLeader.ts'
import { cargoReproducer } from '../runner/Cargo.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { cargoBuild } from '../runner/Tools.ts'

const STALE_REJECTION = `A delayed rejection can lower \`nextIndex\` to \`matchIndex\` or below, and the leader only resends entries (${issueLink('tikv/raft-rs', 555)}). It was fixed in December 2024, after this release.`

/** Returns true if the last line receives a vote or pre-vote request, and keeps its server's term. */
const keepsTermOnVoteRequest = (lines: readonly TraceLine[]): boolean => {
  const own = lines.filter(({ server, state }) => state && server === lines.at(-1)?.server)
  const [before, after] = own.slice(-2).map(({ state }) => state?.currentTerm)
  return lines.at(-1)?.message?.lastLogIndex !== undefined && before === after
}

export const raftRs: Library = {
  id: 'raft-rs',
  name: 'raft-rs',
  url: 'https://github.com/tikv/raft-rs',
  language: 'Rust',
  version: '0.7.0',
  released: '2023-03-07',
  harness:
    'An adapter steps `RawNode` through our recorder, with its own `Storage` and `Ready` loop. It adds read rounds to the recorded messages, and shows a heartbeat as an empty AppendEntries request whose response acknowledges no entries. The adapter makes a removed leader step down at a random later time. A server can crash in the middle of a step. Some commands reach the leader through a follower. Followers also forward reads, whose messages travel unseen with the next message to the same server, and every served read is checked for freshness.',
  lacks: {
    ClientSessions: '`propose` takes opaque bytes, and the library does not deduplicate them.',
    chunks: '`MsgSnapshot` carries the whole snapshot.',
  },
  alwaysUses: {
    ConfigurationAppliedLate: 'A change takes effect in `apply_conf_change`.',
    LeaderNoOp: '`become_leader` appends an empty entry.',
  },
  restrictions: [
    'If a voter denies its vote and then grants it in the same campaign, the grant is lost, because the library counts only the first response.',
    'Each `Ready` is written before the next input, because the specification cannot combine asynchronous writes with configurations that take effect when applied. A snapshot is written together with the hard state, because `load_state` panics unless the commit index lies within the stored log.',
    'Committed entries are applied at once, because the adapter has no separate step for that. It writes the commit index first, as the documentation advises (“persisting commit index with or before applying entries”).',
    'Lease-based reads are not tested. The search has no clock, and `Config` offers them only “if you don’t care about the read consistency”.',
    'A membership change is not proposed while `has_pending_conf` is true, because the library would replace it with an empty entry.',
    'A `MsgReadIndexResp` is dropped if it would advance the follower’s commit index, because the trace cannot show that message.',
    'Election priorities, group commit, `request_snapshot` and the demotion of voters are not tested, because the specification has no actions for them.',
  ],
  accepted: {
    'next-index-too-low': STALE_REJECTION,
    'stepped-down-without-cause':
      'A candidate steps down if a vote request shows that a membership change is committed (`maybe_commit_by_vote`). It keeps its term and its vote.',
    StaleRejectionLowersNextIndex: STALE_REJECTION,
    ResponseFromBeforeRemovalCounts: `This is harmful only if a removed server rejoins under its old ID with an empty disk (${issueLink('tikv/raft-rs', 571)}).`,
  },
  acceptedIf: { 'stepped-down-without-cause': keepsTermOnVoteRequest },
  bugs: [
    {
      title: 'A sole voter sends entries before its new term is persisted',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A sole voter with a learner campaigns and crashes before it writes that `Ready`. With asynchronous writes, we observed that the learner applies a different command.',
      code: 'src/raw_node.rs:546',
      status: 'No report found',
      pattern: /^TermMonotonicity$/,
      report: 'raft-rs-unpersisted-term',
      reproduce: cargoReproducer('raft-rs', 'raft', 'unpersisted_term'),
    },
    {
      title: 'A removed leader serves reads without confirmation if one voter remains',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader of two voters removes itself, and the application keeps it running. We observed a stale read with `ReadOnlyOption::Safe`.',
      code: 'src/raft.rs:2111',
      status: `No report found. ${issueLink('etcd-io/raft', 536)} describes and fixes the same bug in etcd-io/raft.`,
      pattern: UNCONFIRMED_READ,
      condition: followsRemovedLeader,
      report: 'raft-rs-removed-leader-read',
      reproduce: cargoReproducer('raft-rs', 'raft', 'removed_leader_read'),
    },
    {
      title:
        'A crash between writing entries and their commit index lets a server campaign with an outdated configuration',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The application writes the entries and then the hard state of a `Ready`, as the documentation does, and a follower that is two membership changes behind crashes in between. With a stand-alone program, we observed two leaders that applied different entries at one index. The search has not reached this case.',
      code: 'src/raft.rs:1516, src/lib.rs:312-337',
      status: `No report found. ${issueLink('etcd-io/etcd', 7625)} describes the requirement for etcd.`,
      report: 'raft-rs-lost-commit-index',
      reproduce: cargoReproducer('raft-rs', 'raft', 'lost_commit_index'),
    },
    {
      title:
        'A forwarded read that arrives twice lets an old heartbeat response confirm later reads',
      impact: 'safety',
      foundBy: 'reading',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A deposed leader receives a duplicate of an old `MsgReadIndex`, and then a delayed heartbeat response with its context. With a stand-alone program, we observed a stale read with `ReadOnlyOption::Safe`. A retry with the same context has the same effect (inferred). The search has not reached this case.',
      code: 'src/read_only.rs:86-127',
      status: `No report found. ${issueLink('etcd-io/etcd', 20418)} describes the same bug in etcd, where it is fixed.`,
      report: 'raft-rs-repeated-read',
      reproduce: cargoReproducer('raft-rs', 'raft', 'repeated_read'),
    },
    {
      title: 'A removed leader panics when it commits another entry',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader applies its own removal while later entries are in flight, and the application keeps it running. We observed the panic.',
      code: 'src/raft.rs:943',
      status: `No report found. ${issueLink('tikv/raft-rs', 584)} proposes an option that makes a removed leader step down.`,
      pattern: /^crash$/,
      condition: ({ failure }) =>
        failure?.kind === 'crash' && /raft-0\.7\.0\/src\/raft\.rs:943:/.test(failure.stderr),
      reproduce: cargoReproducer('raft-rs', 'raft', 'removed_leader_panic'),
    },
    {
      title: 'A new voter with a higher term ignores the leader that needs it',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'Without `pre_vote` and `check_quorum`, a server does not respond to a leader from an earlier term, and relies on its own election to depose it. A server that does not yet know that it is a voter never campaigns. We observed a connected majority that commits nothing while the third voter is down.',
      code: 'src/raft.rs:1393-1420',
      status: 'No report found',
      pattern: /^stuck$/,
      condition: ignoresLeader,
      reproduce: cargoReproducer('raft-rs', 'raft', 'silent_new_voter'),
    },
    {
      title: 'A server panics if it denies a pre-vote in term 0',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'A new server writes its first entry, as the documentation does, and crashes before it writes the hard state. It restarts in term 0 with a log that makes it deny a pre-vote. We observed the panic.',
      code: 'src/raft.rs:640, src/lib.rs:312-337',
      status: `${issueLink('tikv/raft-rs', 511)} reports the same panic with election priorities.`,
      pattern: /^crash$/,
      condition: ({ failure }) =>
        failure?.kind === 'crash' &&
        failure.stderr.includes('term should be set when sending MsgRequestPreVoteResponse'),
      reproduce: cargoReproducer('raft-rs', 'raft', 'term_zero_panic'),
    },
  ],
  build: async () => ({
    adapter: await cargoBuild('raft-rs', 'raft-rs-adapter'),
    hasRecorder: true,
  }),
}
