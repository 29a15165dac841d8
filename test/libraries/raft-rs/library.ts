import { cargoReproducer } from '../runner/cargo.ts'
import { issueLink, type Library } from '../runner/Library.ts'
import { cargoBuild } from '../runner/tools.ts'

const STALE_REJECTION = `A delayed rejection can lower \`nextIndex\` to \`matchIndex\` or below, and the leader only resends entries (${issueLink('tikv/raft-rs', 555)}). It was fixed in December 2024, after this release.`

const COMMIT_BY_VOTE =
  'A candidate steps down if a vote request shows that a membership change is committed (`maybe_commit_by_vote`). It keeps its term and its vote.'

export const raftRs: Library = {
  id: 'raft-rs',
  name: 'raft-rs',
  url: 'https://github.com/tikv/raft-rs',
  language: 'Rust',
  version: '0.7.0',
  released: '2023-03-07',
  harness:
    'An adapter steps `RawNode` through our recorder, with its own `Storage` and `Ready` loop. It adds read rounds to the recorded messages, and shows a heartbeat as an empty AppendEntries request. The library never makes a removed leader step down, so the adapter does that at a random later time.',
  lacks: {
    ClientSessions: '`propose` takes opaque bytes, and the library does not deduplicate them.',
    chunks: '`MsgSnapshot` carries the whole snapshot.',
  },
  alwaysUses: {
    ConfigurationAppliedLate: 'A change takes effect in `apply_conf_change`.',
    LeaderNoOp: '`become_leader` appends an empty entry.',
  },
  restrictions: [
    'Each `Ready` is written synchronously and in one atomic batch, and committed entries are applied at once. The specification cannot combine asynchronous writes with configurations that take effect when applied.',
    'Lease-based reads are not used, because the library’s lease rests on CheckQuorum and the specification’s on read rounds.',
    'The search requests a single-server change only after the leader has committed an entry from its term, although the library accepts one earlier.',
    'A membership change is not proposed while `has_pending_conf` is true, because the library would replace it with an empty entry.',
    'Only leaders receive proposals and reads, so forwarding is not tested. Neither are election priorities, group commit, `request_snapshot` and the demotion of voters.',
  ],
  accepted: {
    'HandleAppendEntriesResponse.nextIndex-lower': STALE_REJECTION,
    'HandleRequestVoteRequest.role-Follower': COMMIT_BY_VOTE,
    'HandlePreVoteRequest.role-Follower': COMMIT_BY_VOTE,
    RefusalBelowMatchIndex: STALE_REJECTION,
    AnswerFromBeforeTheRemovalCounts: `This is harmful only if a removed server rejoins under its old ID with an empty disk (${issueLink('tikv/raft-rs', 571)}).`,
  },
  bugs: [
    {
      title: 'A sole voter sends entries before its new term is persisted',
      losesData: true,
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
      losesData: true,
      details:
        'The leader of two voters removes itself, and the application keeps it running. We observed a stale read with `ReadOnlyOption::Safe`.',
      code: 'src/raft.rs:2111',
      status: 'No report found',
      pattern: /^BeginReadRound\.readIndex-lower$/,
      report: 'raft-rs-removed-leader-read',
      reproduce: cargoReproducer('raft-rs', 'raft', 'removed_leader_read'),
    },
    {
      title: 'A removed leader panics when it commits another entry',
      losesData: false,
      details:
        'The leader applies its own removal while later entries are in flight, and the application keeps it running. We observed the panic.',
      code: 'src/raft.rs:943',
      status: 'No report found',
      pattern: /^crash$/,
    },
  ],
  build: async () => ({
    adapter: await cargoBuild('raft-rs', 'raft-rs-adapter'),
    hasRecorder: true,
  }),
}
