/**
 * The catalog of common Raft bugs. Gallery runs, mutants, test titles (`bug N:`), and the reports in
 * disclosure all refer to a bug by its number here. docs/results/common-bugs.md explains
 * each bug. Numbers are stable, so add new bugs at the end.
 */

export interface CatalogEntry {
  readonly number: number
  readonly title: string
  /** The mistake, in one sentence. */
  readonly mistake: string
  /**
   * Where the bug was seen or described: an issue or pull request (`owner/repo#123`), a commit
   * (`owner/repo@abc1234`), a library version in which we found it, or another source.
   */
  readonly seenIn: readonly string[]
}

const STUDENTS_GUIDE = 'Students’ Guide to Raft'

const bug = (
  title: string,
  mistake: string,
  seenIn: readonly string[] = [],
): Omit<CatalogEntry, 'number'> => ({ title, mistake, seenIn })

const byNumber = {
  1: bug(
    'Election timer reset too often',
    'A server resets its election timer on any message, even a stale one or a vote request that it denies.',
    [STUDENTS_GUIDE],
  ),
  2: bug(
    'Candidate does not start a new election',
    'A candidate that times out keeps waiting, or campaigns again in the same term.',
    [STUDENTS_GUIDE],
  ),
  3: bug(
    'Higher term not adopted first',
    'A server handles a message with a higher term before it adopts the term and clears its vote.',
    [STUDENTS_GUIDE, 'raftos 0.2.6'],
  ),
  4: bug(
    'Wrong up-to-date check',
    'A voter skips the up-to-date check, or does not compare last terms first and lengths second.',
    [STUDENTS_GUIDE, 'ktoso/akka-raft#30', 'eBay/NuRaft#668', 'hashicorp/raft#94'],
  ),
  5: bug('Stale vote counted', 'A candidate counts a delayed vote from an earlier election.', [
    'xnnyygn/xraft#33',
    'andreev-io/little-raft#44',
    'raftos 0.2.6',
  ]),
  6: bug(
    'Duplicate vote counted',
    'A candidate counts responses instead of voters, so a duplicated response counts twice.',
    ['xnnyygn/xraft#27', 'ktoso/akka-raft#45', 'raftos 0.2.6'],
  ),
  7: bug(
    'Vote cleared within a term',
    'A server clears votedFor when it steps down without changing its term.',
    ['redpanda-data/redpanda#19', 'ktoso/akka-raft#56', 'raftos 0.2.6'],
  ),
  8: bug(
    'Term or vote not persisted',
    'A server does not persist currentTerm and votedFor atomically before it sends messages.',
    [
      'robustmq/robustmq#2039',
      'camunda/camunda#5356',
      'hashicorp/raft#661',
      'sofastack/sofa-jraft#1241',
      'sofa-jraft electSelf',
      'PySyncObj 0.3.12',
      'raftos 0.2.6',
      'dqlite raft 0.15.0',
      'hashicorp/raft 1.8.0',
      'raft-rs 0.7.0',
    ],
  ),
  9: bug(
    'Pre-vote changes state',
    'A server records a vote, adopts a term, or resets its timer because of a pre-vote.',
    ['rabbitmq/ra#608'],
  ),
  10: bug(
    'Pre-vote granted despite an active leader',
    'A server grants a pre-vote while it is in contact with a leader.',
    ['etcd without CheckQuorum'],
  ),
  11: bug(
    'PreVote without CheckQuorum',
    'A leader that cannot reach a quorum stays in office, and its followers deny all pre-votes.',
    ['Howard and Abraham 2020'],
  ),
  12: bug(
    'Pre-vote deadlock',
    'A server ignores a pre-vote request with a stale term, or denies pre-votes while it campaigns.',
    ['rabbitmq/ra#439', 'etcd'],
  ),
  13: bug(
    'Stale leader remembered',
    'A server keeps its record of the old leader after it moves to a new term.',
  ),
  14: bug(
    'Heartbeat skips the consistency check',
    'A follower accepts a heartbeat without checking prevLogIndex and prevLogTerm.',
    [STUDENTS_GUIDE, 'gaggle 2.1.4'],
  ),
  15: bug(
    'Log truncated incorrectly',
    'A follower truncates its log when there is no conflict, or keeps entries that do conflict.',
    [STUDENTS_GUIDE, 'zhebrak/raftos#26', 'PySyncObj 0.3.17', 'gaggle 2.1.4'],
  ),
  16: bug(
    'Wrong commitIndex on a follower',
    'A follower commits past the last entry that a request verified, or lowers its commitIndex.',
    [
      STUDENTS_GUIDE,
      'microsoft/CCF#8172',
      'scylladb/scylladb#9965',
      'scylladb/scylladb#10578',
      'atomix/copycat#265',
      'etcd-io/raft#515',
      'bakwc/PySyncObj#166',
      'PySyncObj 0.3.17',
      'MicroRaft 0.7',
      'gaggle 2.1.4',
      'raft-io 1.0.0',
      'hashicorp/raft 1.8.0',
    ],
  ),
  17: bug(
    'Entry from an earlier term committed by counting',
    'A leader commits an entry from an earlier term because a majority stores it.',
    ['logcabin/logcabin#44', 'bakwc/PySyncObj#169'],
  ),
  18: bug(
    'Commitment stalls at an earlier term',
    'The leader’s search for a new commitIndex stops at the first entry from an earlier term.',
    ['zhebrak/raftos#30'],
  ),
  19: bug(
    'Wrong matchIndex',
    'matchIndex is not set to the last index that a successful request covered, or it decreases.',
    [
      STUDENTS_GUIDE,
      'microsoft/CCF#6016',
      'microsoft/CCF#5325',
      'zhebrak/raftos#25',
      'bakwc/PySyncObj#167',
      'gaggle 2.1.4',
      'dqlite raft 0.15.0',
      'dqlite raft 0.15.0',
    ],
  ),
  20: bug(
    'nextIndex falls to matchIndex',
    'A delayed rejection lowers nextIndex to matchIndex or below.',
    [
      'microsoft/CCF#5991',
      'etcd-io/raft#149',
      'bakwc/PySyncObj#167',
      'tikv/raft-rs#555',
      'raft-rs 0.7.0',
      'dragonboat 3.3.8',
    ],
  ),
  21: bug(
    'Term of a response ignored',
    'A leader handles an AppendEntries response without comparing its term to currentTerm.',
    [STUDENTS_GUIDE, 'hashicorp/raft#666', 'MicroRaft 0.7', 'PySyncObj 0.3.17', 'raftos 0.2.6'],
  ),
  22: bug(
    'Entries acknowledged before they are durable',
    'A follower acknowledges entries that are not yet on stable storage.',
    ['yugabyte/yugabyte-db#32875', 'cloud-software-foundation/c5#263', 'rostamlabs/rostam#94'],
  ),
  23: bug(
    'Leader counts its own unwritten entry',
    'A leader counts itself toward a majority before its own copy of the entry is durable.',
    ['etcd-io/etcd#14370', 'dragonboat 3.3.8'],
  ),
  24: bug(
    'Stale write marks a newer entry durable',
    'The completed write of a replaced entry is taken as proof that its replacement is durable.',
    ['etcd'],
  ),
  25: bug(
    'Reliable network assumed',
    'A handler assumes that messages are never lost, duplicated, or reordered.',
    ['PySyncObj 0.3.17'],
  ),
  26: bug(
    'Conflicting log kept after a snapshot',
    'A follower keeps its log although its entry at lastIncludedIndex has a different term.',
    ['hashicorp/raft#704', 'hashicorp/raft#697', 'hashicorp/raft 1.8.0', 'Apache Ratis 3.3.0'],
  ),
  27: bug(
    'Matching log discarded after a snapshot',
    'A follower discards the entries after a snapshot that matches a prefix of its log.',
    ['camunda/camunda#6092', 'hashicorp/raft 1.8.0'],
  ),
  28: bug('Snapshot rolls back state', 'Installing a snapshot lowers commitIndex or currentTerm.', [
    'willemt/raft#118',
    'SandTable study',
    'PySyncObj 0.3.17',
    'hashicorp/raft 1.8.0',
  ]),
  29: bug(
    'AppendEntries mishandled at the snapshot boundary',
    'A follower appends compacted entries again, or a leader sends the wrong term for a compacted entry.',
    ['willemt/raft#118', 'RedisLabs/raft#49', 'etcd-io/raft@76f1249', 'SandTable study'],
  ),
  30: bug(
    'Wrong configuration in a snapshot',
    'A snapshot does not store, or does not restore, the configuration as of its last index.',
    ['databendlabs/openraft#1808', 'PySyncObj 0.3.17', 'Apache Ratis 3.3.0', 'Apache Ratis 3.3.0'],
  ),
  31: bug('Sessions missing from a snapshot', 'A snapshot omits the client sessions.'),
  32: bug(
    'Snapshot chunks assembled incorrectly',
    'A follower accepts snapshot chunks out of order, or combines chunks from different snapshots.',
    ['openraft 0.9.26'],
  ),
  33: bug(
    'Membership changed too early in a term',
    'A leader starts a membership change before it has committed an entry from its own term.',
    [
      'raft-dev mailing list (2015)',
      'atomix/copycat#23',
      'hydro-project/hydro#3192',
      'raft-io 1.0.0',
      'dqlite raft 0.15.0',
      'openraft 0.9.26',
    ],
  ),
  34: bug(
    'Latest configuration not used',
    'A server uses a configuration other than the latest one in its log.',
    [
      'eBay/NuRaft#67',
      'scylladb/scylladb#30936',
      'PySyncObj 0.3.17',
      'hashicorp/raft 1.8.0',
      'Apache Ratis 3.3.0',
    ],
  ),
  35: bug(
    'Concurrent membership changes',
    'A leader starts a membership change before the previous one is committed.',
    ['PySyncObj 0.3.17'],
  ),
  36: bug(
    'Joint consensus mishandled',
    'A leader does not require both majorities, or does not append C-new exactly once after C-old,new commits.',
    [
      'microsoft/CCF#3948',
      'camunda/camunda#60086',
      'camunda/camunda#61854',
      'etcd-io/etcd#12136',
      'etcd-io/raft@bd3c759',
      'SOFAJRaft 1.4.1',
      'SOFAJRaft 1.4.1',
      'Apache Ratis 3.3.0',
    ],
  ),
  37: bug(
    'Requests filtered by configuration',
    'A server ignores requests because it or the sender is not a voter in its own configuration.',
    ['microsoft/CCF#5973', 'tikv/raft-rs#57', 'etcd'],
  ),
  38: bug(
    'Removed server mishandled',
    'A server that is being removed counts itself in a majority, or leaves too early or too late.',
    [
      'microsoft/CCF#5973',
      'RedisLabs/raft#5',
      'RedisLabs/raft#13',
      'MicroRaft 0.7',
      'MicroRaft 0.9',
      'raft-io 1.0.0',
      'raft-io 1.0.0',
      'raft-rs 0.7.0',
      'etcd-io/raft 3.7.0',
    ],
  ),
  39: bug(
    'Removed server disrupts the cluster',
    'A server adopts a candidate’s term while it is in contact with a leader.',
    ['Raft paper §6'],
  ),
  40: bug(
    'Leadership transfer mishandled',
    'A transfer is blocked by PreVote, leader stickiness, or new commands, or it outlives its timeout or term.',
    [
      'canonical/raft#203',
      'hashicorp/raft#487',
      'hashicorp/raft#696',
      'redpanda-data/redpanda#2606',
      'tikv/raft-rs#234',
    ],
  ),
  41: bug(
    'New server counts before it catches up',
    'A new server becomes a voter, or counts toward a majority, before it has caught up.',
  ),
  42: bug(
    'Read served too early in a term',
    'A leader serves a read before it has committed an entry from its own term.',
    ['etcd-io/etcd#7331', 'tikv/tikv#6340', 'etcd-io/raft 3.7.0'],
  ),
  43: bug(
    'Stale response confirms a read',
    'A leader confirms a read with a response from an earlier read round or an earlier term.',
    [
      'etcd-io/etcd#20418',
      'hashicorp/raft#666',
      'hashicorp/raft 1.8.0',
      'raft-io 1.0.0',
      'raft-rs 0.7.0',
      'Apache Ratis 3.3.0',
    ],
  ),
  44: bug(
    'Lease outlives its guarantee',
    'A leader keeps its lease after sending TimeoutNow, or a follower votes while a lease depends on it.',
    ['tikv/raft-rs#234', 'SOFAJRaft 1.4.1'],
  ),
  45: bug(
    'Session expiry mishandled',
    'Sessions expire nondeterministically, or a request for an expired session is executed.',
  ),
  46: bug(
    'lastApplied out of sync after a restart',
    'Only one of lastApplied and the state machine survives a restart.',
    ['dissertation errata'],
  ),
  47: bug(
    'Off-by-one error in SubSeq',
    'A specification sends one entry too many, because SubSeq includes both of its bounds.',
    ['ongardie/raft.tla@8098acb'],
  ),
  48: bug(
    'Vacuous specification',
    'An action is disabled by mistake, so the properties hold for the wrong reason.',
    ['ongardie/raft.tla@1828598'],
  ),
  49: bug(
    'Message with no copies left is received',
    'A specification keeps a consumed message in the bag with count 0 and receives it again.',
    ['ongardie/raft.tla@fb894bd'],
  ),
  50: bug(
    'Specification without properties',
    'A specification states no properties, so model checking cannot find a violation.',
    ['ongardie/raft.tla'],
  ),
  51: bug('Term decreases', 'A server adopts the lower term of a delayed message.', [
    'eBay/NuRaft#407',
  ]),
  52: bug(
    'Two votes in one term',
    'A server grants a vote without checking whether it has already voted in the term.',
    ['camunda/camunda#5356', 'dqlite raft 0.15.0'],
  ),
  53: bug('Majority miscalculated', 'The quorum size is off by one.', [
    'raftos 0.2.6',
    'gaggle 2.1.4',
    'MicroRaft 0.9',
  ]),
  54: bug(
    'Race between handlers',
    'A concurrent handler changes the term or the log between a check and the action that depends on it.',
    ['hashicorp/raft#695', 'ravendb/ravendb#9325', 'hashicorp/raft 1.8.0', 'hashicorp/raft 1.8.0'],
  ),
  55: bug(
    'Server rejoins with an empty disk',
    'A server that has lost its persistent state rejoins under its old ID.',
    ['Vanlightly/raft-tlaplus'],
  ),
  56: bug(
    'Compaction is not crash-safe',
    'A crash during log compaction loses entries that the snapshot does not cover.',
    ['PySyncObj 0.3.17', 'openraft 0.9.26'],
  ),
  57: bug(
    'Installed snapshot ignored by the leader',
    'A leader credits a follower for a snapshot only if it equals the leader’s current snapshot.',
    ['etcd-io/raft#124'],
  ),
  58: bug(
    'Election before a configuration is applied',
    'A server that uses its applied configuration campaigns while a committed one is still unapplied.',
    ['etcd-io/etcd#7280', 'etcd-io/raft#456', 'etcd-io/raft 3.7.0', 'raft-rs 0.7.0'],
  ),
  59: bug(
    'Response from a removed server counted',
    'After a server is removed and added again, the leader counts a response from before the removal.',
    ['tikv/raft-rs#571'],
  ),
  60: bug(
    'Learners dropped from the configuration',
    'A new leader appends a copy of the configuration that omits the learners.',
    ['raft-io 1.0.0'],
  ),
  61: bug(
    'Retried command executed twice',
    'The state machine executes a command again when a client retries it.',
  ),
}

/** The number of a cataloged bug. A reference to any other number is a type error. */
export type CatalogNumber = keyof typeof byNumber

/** All cataloged bugs, in numerical order. */
export const catalog: readonly CatalogEntry[] = Object.entries(byNumber).map(([number, entry]) => ({
  number: Number(number),
  ...entry,
}))
