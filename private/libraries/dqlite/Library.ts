import { because, type Library } from '../runner/Library.ts'
import { bugs } from './bugs.ts'
import { buildAdapter, REPOSITORY, VERSION } from './Build.ts'
import {
  commitsPastShortenedRequest,
  deniesPreVoteOrKeepsFlag,
  ignoresTimeoutNowOrRejection,
  retriesWithFlag,
} from './Conditions.ts'

const accepted = {
  'acknowledged-beyond-request':
    'A follower acknowledges its whole log. The name covers this only if the leader has those entries. The other case is a safety bug.',
  ...because(
    'A follower raises commitIndex only when its write completes, and not for a snapshot that it does not need. A leader commits only when a quorum has its whole stored log. Version 0.17.1 commits sooner.',
    'commit-index-behind',
    'commit-index-unverified',
  ),
  'message-unusual':
    'A denied pre-vote has the term of the request instead of the voter’s term, and a candidate that times out keeps the flag of a leadership transfer. The name is accepted only for these messages. A run in which the term prevents every election is reported as a bug.',
  'campaigned-without-cause':
    'The target of a leadership transfer retries a failed election with the flag of the transfer, and without a pre-vote (`src/convert.c:158-159`, `tickCandidate`). That can depose a leader, but the library has no leases that depend on it. The name is accepted only for such a retry.',
  ...because(
    'A delayed rejection can lower nextIndex to matchIndex. The leader only resends entries.',
    'next-index-too-low',
    'StaleRejectionLowersNextIndex',
  ),
  ...because(
    'A second delayed rejection leaves such a nextIndex as it is. A server that learns of a term from TimeoutNow adopts the term, but does not campaign if its log is behind (`src/recv_timeout_now.c:47-61`). The name is accepted only for these messages.',
    'message-ignored',
    'higher-term-ignored',
  ),
  FollowerCommitsPastLastNewEntry:
    'The test shortens a request. The library always sends through the end of its log (`src/replication.c:83`), so leaderCommit never exceeds the last entry of a real request.',
}

const NO_READS = '`raft.h` has no read API. A linearizable read appends a barrier entry.'

export const dqlite: Library = {
  id: 'dqlite',
  name: 'dqlite raft',
  url: REPOSITORY,
  language: 'C',
  version: VERSION,
  newerVersion: '0.18.1',
  released: '2022-08-23',
  harness:
    'The adapter links Debian 12’s static library, and implements `raft_io` with a simulated disk, network and clock. It subtracts 1 from terms and indexes to hide the bootstrap entry, reports stand-bys as learners, spares as non-members and barriers as commands, and does not report every variable in every step. A vote request that a voter disregards because it follows a leader counts as lost. The adapter calls private functions to read the log and to take a snapshot on request.',
  lacks: {
    JointConsensus: '`raft_add`, `raft_assign` and `raft_remove` each change one server.',
    ConfigurationAppliedLate:
      'A configuration takes effect before it is committed (`src/client.c:144-148`).',
    LeaderNoOp: '`convertToLeader` appends no entry before version 0.17.1.',
    ReadIndex: NO_READS,
    LeaseRead: NO_READS,
    ClientSessions: '`raft_apply` takes no client ID or sequence number.',
    chunks: '`struct raft_install_snapshot` holds the whole snapshot.',
  },
  alwaysUses: {
    CheckQuorum: '`tickLeader` and `recvRequestVote` have no setting that turns it off.',
  },
  restrictions: [
    'A cluster starts with at least two voters, because a sole voter is already leader when `raft_start` returns. It may shrink to one.',
    'A server that joins later is bootstrapped too, because a trace cannot show a log without the bootstrap entry. Only a reproducer starts a server with an empty disk.',
    'A leader’s `nextIndex` and `matchIndex` are not compared for a server that joins with `raft_add` or leaves with `raft_remove`.',
    'A promotion that is still catching up times out before the next membership change is requested, because the library would reject that change.',
    'A snapshot is saved within one step, after any pending writes, and keeps one trailing entry.',
    'The search can shorten a request so that it ends before its leaderCommit, which the library never does (`src/replication.c:83`). A run that fails because a follower commits past the end of such a request does not count as a bug.',
    'The libuv backend does not run, because it uses real files, sockets and timers. Disk operations never fail.',
  ],
  accepted,
  acceptedIf: {
    'message-unusual': deniesPreVoteOrKeepsFlag,
    'higher-term-ignored': ignoresTimeoutNowOrRejection,
    'message-ignored': ignoresTimeoutNowOrRejection,
    'campaigned-without-cause': retriesWithFlag,
  },
  isCausedByHarness: commitsPastShortenedRequest,
  bugs,
  build: async () => ({ adapter: await buildAdapter(), hasRecorder: true }),
}
