/**
 * The catalog of benign deviations: safe ways in which real implementations differ from the paper
 * (docs/reference/deviations.md). A line is benign only if the search matches all of it with
 * actions of the specification and entries of this catalog, so a benign deviation cannot hide a bug
 * on its line.
 *
 * This file describes the entries. Their conditions are in `*Variants.ts` (other outcomes of an
 * action), `TruthfulMessages.ts` (additional messages) and `../search/NextIndex.ts`.
 */

export interface BenignEntry {
  /** The behavior, as one sentence. */
  readonly summary: string
  /** The reason why the behavior is safe, as one sentence. */
  readonly rationale: string
  /** Implementations that behave this way, or the source that describes the behavior. */
  readonly seenIn: string
}

export const CATALOG = {
  // Elections
  'vote-denied-without-need': {
    summary: 'A server denies a vote or a pre-vote that it could grant.',
    rationale: 'No safety property depends on a vote being granted.',
    seenIn: 'raft-rs, hashicorp/raft',
  },
  'vote-repeated': {
    summary:
      'A server grants its vote again to the same candidate, although its own log is now ahead.',
    rationale: 'The candidate already has that vote.',
    seenIn: 'MicroRaft',
  },
  'vote-request-disregarded': {
    summary:
      'A server that knows the leader of its term ignores the higher term of a vote request, unless the candidate is a learner.',
    rationale: 'The effect is the same as losing the request (dissertation §4.2.3).',
    seenIn: 'hashicorp/raft',
  },
  'pre-vote-granted-without-need': {
    summary:
      'A server grants a pre-vote for an up-to-date log although it has a leader or has voted.',
    rationale: 'A pre-vote does not bind the server that grants it.',
    seenIn: 'etcd-io/raft, hashicorp/raft, raft-rs',
  },
  'pre-vote-denial-ignored': {
    summary: 'A server ignores the higher term of a denied pre-vote.',
    rationale: 'The effect is the same as losing the response.',
    seenIn: 'hashicorp/raft',
  },
  'pre-vote-term-adopted': {
    summary: 'A server adopts the term of a granted pre-vote whose sender is already in that term.',
    rationale: 'The effect is the same as receiving any other message from that term.',
    seenIn: 'raft-io',
  },
  'stale-pre-vote-counted': {
    summary:
      'A pre-candidate counts pre-votes that were granted for its current term instead of the next one, or older ones that arrived in its current term.',
    rationale: 'The election itself still needs a quorum of votes.',
    seenIn: 'raft-rs, raft-io',
  },
  'election-retried-without-pre-vote': {
    summary: 'A candidate whose election times out starts the next one without a pre-vote.',
    rationale: 'Basic Raft starts every election in this way.',
    seenIn: 'MicroRaft',
  },
  'candidate-steps-down': {
    summary: 'A candidate or pre-candidate becomes a follower when a vote is denied.',
    rationale: 'The server keeps its term and its vote.',
    seenIn: 'etcd-io/raft, raft-rs, dragonboat',
  },
  'leader-steps-down': {
    summary:
      'A leader steps down without a quorum although the header does not list CheckQuorum, which would also make it disregard vote requests.',
    rationale: 'The server keeps its term and its vote.',
    seenIn: 'SOFAJRaft, Apache Ratis',
  },
  'campaign-continues-after-snapshot': {
    summary:
      'A candidate or pre-candidate keeps its role when it receives a snapshot that leaves its configuration unchanged. For a candidate, the snapshot must cover no membership change from the current term.',
    rationale:
      "The term already has a leader, and the snapshot cannot win the candidate a quorum that is disjoint from the leader's.",
    seenIn: 'hashicorp/raft',
  },
  'term-starts-with-no-op': {
    summary: 'A new leader appends a no-op entry although the header does not list LeaderNoOp.',
    rationale: 'A leader may append any entry of its own term (§8).',
    seenIn: 'raft-io',
  },
  'term-starts-with-configuration': {
    summary: 'A new leader appends an entry that repeats its configuration.',
    rationale: 'The entry changes no quorum.',
    seenIn: 'NuRaft, raft-io',
  },

  // Requests of a leader
  'pipelined-append': {
    summary: 'A leader raises nextIndex without waiting for a response.',
    rationale: 'The follower still runs the consistency check (dissertation §10.2.2).',
    seenIn: 'etcd-io/raft, hashicorp/raft, raft-rs',
  },
  'next-index-lowered': {
    summary:
      'A leader lowers nextIndex further than the paper does, but not to matchIndex or below.',
    rationale: 'The leader only resends entries.',
    seenIn: 'etcd-io/raft, hashicorp/raft, raft-rs',
  },
  'pipelined-snapshot': {
    summary: 'A leader sends the next snapshot chunk without waiting for a response.',
    rationale: 'The follower still accepts chunks only in order.',
    seenIn: 'PySyncObj',
  },
  'append-before-match-index': {
    summary:
      'A leader sends a request whose prevLogIndex is below matchIndex, such as a heartbeat with prevLogIndex 0.',
    rationale: 'The effect is the same as delaying an earlier request.',
    seenIn: 'hashicorp/raft',
  },
  'append-of-compacted-entries': {
    summary: 'A leader sends entries that its snapshot covers.',
    rationale: 'The entries are committed, and the leader only kept them longer.',
    seenIn: 'etcd-io/raft, hashicorp/raft',
  },
  'append-to-non-member': {
    summary: 'A leader sends entries to a server outside its configuration.',
    rationale: 'That server counts toward no quorum.',
    seenIn: 'hashicorp/raft',
  },
  'append-after-step-down': {
    summary:
      'A former leader sends a request with the term, entries, snapshot and commitIndex that it had as leader.',
    rationale: 'The effect is the same as delaying the request in the network.',
    seenIn: 'hashicorp/raft, MicroRaft, openraft',
  },
  'leader-commit-understated': {
    summary:
      'A leader sends a leaderCommit below its commitIndex. With ConfigurationAppliedLate, a request that carries a membership change must still commit the earlier changes.',
    rationale: 'The follower learns of the commit later.',
    seenIn: 'hashicorp/raft, raft-rs',
  },
  'read-round-understated': {
    summary:
      'A leader sends a request with an earlier readRound, for example because only its heartbeats confirm reads.',
    rationale: 'The response does not count toward the current round.',
    seenIn: 'etcd-io/raft, dragonboat',
  },
  'change-before-own-commit': {
    summary:
      'With ConfigurationAppliedLate, a leader whose inherited entries are all committed appends a membership change before it has committed an entry from its term.',
    rationale:
      'The change takes effect only once it is committed, and it is itself an entry from that term.',
    seenIn: 'etcd-io/raft',
  },
  'change-replaced-by-no-op': {
    summary: 'A leader appends a no-op entry instead of a requested membership change.',
    rationale: 'A leader may append any entry of its own term.',
    seenIn: 'etcd-io/raft',
  },
  'configuration-repeated': {
    summary:
      'With JointConsensus, a leader that is asked for its current voters appends its configuration again.',
    rationale: 'The entry changes no quorum.',
    seenIn: 'openraft',
  },
  'change-by-non-voter': {
    summary:
      'With JointConsensus, a leader starts a membership change after it has committed the loss of its own vote.',
    rationale:
      'The previous change is complete, and the leader counts itself only where it is a voter (§6).',
    seenIn: 'openraft',
  },
  'removed-voters-kept-as-learners': {
    summary: 'The entry that ends a joint configuration turns the removed voters into learners.',
    rationale: 'Learners count toward no quorum.',
    seenIn: 'openraft',
  },
  'joint-change-ended-in-transfer': {
    summary:
      'A leader appends the entry that ends a joint configuration during a leadership transfer.',
    rationale:
      'The target may lack that entry and lose its election, which only fails the transfer.',
    seenIn: 'raft-rs',
  },
  'voter-added-after-catch-up': {
    summary:
      'A leader postpones adding a voter that lacks entries, and adds it in the step that handles its acknowledgment.',
    rationale:
      'The change meets the usual conditions when it is appended (dissertation §4.2.1), except that it may interrupt a leadership transfer.',
    seenIn: 'dqlite raft',
  },
  'server-registered-first': {
    summary:
      'A leader that is asked to add a non-member only records its address, in an entry that repeats the voters and learners.',
    rationale: 'The entry changes no quorum.',
    seenIn: 'dqlite raft',
  },
  'transfer-aborted-on-removal': {
    summary: 'A leader abandons a transfer when it applies the removal of the target.',
    rationale: 'A leader may abandon a transfer at any time.',
    seenIn: 'etcd-io/raft, dragonboat',
  },
  'timeout-now-sent-early': {
    summary: 'A leader sends TimeoutNow before the target of the transfer has its whole log.',
    rationale: 'Voters still apply the election restriction.',
    seenIn: 'MicroRaft, openraft',
  },
  'snapshot-sent-without-need': {
    summary:
      'A leader sends one of its snapshots although it could send entries or a newer snapshot.',
    rationale: 'A snapshot contains only committed entries.',
    seenIn: 'no tested library',
  },

  // Responses
  'rejection-omitted': {
    summary: 'A server does not respond to a request that it rejects.',
    rationale: 'The effect is the same as losing the response.',
    seenIn: 'raftos, PySyncObj',
  },
  'chunk-response-omitted': {
    summary: 'A follower does not respond to a snapshot chunk other than the last one.',
    rationale: 'The effect is the same as losing the response.',
    seenIn: 'PySyncObj',
  },
  'acknowledgment-delayed': {
    summary: 'A follower acknowledges entries in a later step, when they are on stable storage.',
    rationale: 'The follower has every entry that it acknowledges.',
    seenIn: 'Ra',
  },
  'commit-index-acknowledged': {
    summary:
      'A follower responds with its commitIndex, or the last index of its snapshot, if prevLogIndex is below that index.',
    rationale: 'The leader has every committed entry, so the two logs match through that index.',
    seenIn: 'etcd-io/raft, raft-rs, raft-io',
  },
  'match-index-understated': {
    summary: 'A follower acknowledges fewer entries than it accepted.',
    rationale: 'The leader commits later.',
    seenIn: 'no tested library',
  },
  'append-rejected-in-snapshot': {
    summary: 'A follower rejects a request whose prevLogIndex is covered by its snapshot.',
    rationale: 'The leader retries.',
    seenIn: 'hashicorp/raft, MicroRaft',
  },
  'snapshot-acknowledged-as-entries': {
    summary:
      'A server acknowledges a snapshot, or rejects one from an earlier term, with an AppendEntries response.',
    rationale: 'The follower has every entry that it acknowledges.',
    seenIn: 'etcd-io/raft, raft-rs, MicroRaft',
  },

  // Logs, commitment and snapshots
  'conflict-truncated-on-rejection': {
    summary: 'A follower deletes the conflicting entry at prevLogIndex when it rejects a request.',
    rationale: 'The leader of the current term lacks that entry, so it is not committed.',
    seenIn: 'NATS',
  },
  'conflict-hint-different': {
    summary:
      'With ConflictHint, a follower puts another conflictTerm or conflictIndex in a rejection.',
    rationale: 'A hint only chooses the next request, which goes through the consistency check.',
    seenIn: 'no tested library',
  },
  'snapshot-only-committed': {
    summary:
      "A follower that has a snapshot's last entry commits and acknowledges that entry instead of installing the snapshot.",
    rationale: 'Its log matches the committed entries in the snapshot.',
    seenIn: 'raft-rs',
  },
  'snapshot-installed-without-need': {
    summary:
      'A follower installs a snapshot that is newer than its own although it has committed those entries.',
    rationale: 'It keeps its commitIndex and the entries after the snapshot.',
    seenIn: 'hashicorp/raft',
  },
  'earlier-term-committed-by-all': {
    summary:
      'With a fixed membership, a leader commits an entry from an earlier term that every voter has acknowledged.',
    rationale: 'Every possible future leader has the entry (§5.4.2).',
    seenIn: 'the Raft paper, §5.4.2',
  },
  'second-voter-committed-alone': {
    summary:
      'A sole voter commits the entry that adds a second voter without waiting for that voter.',
    rationale: 'Every majority of the two voters includes the first one.',
    seenIn: 'hashicorp/raft',
  },
  'committed-by-previous-voters': {
    summary:
      'A leader commits an entry from its term that precedes its latest configuration, with a quorum of the configuration in which it appended the entry.',
    rationale:
      'The leader could have committed the entry before the change, and every server that uses the new configuration has the entry.',
    seenIn: 'hashicorp/raft, SOFAJRaft',
  },
  'acknowledged-entries-committed': {
    summary:
      'A follower commits entries after the end of a request, up to leaderCommit, if it has acknowledged them in the current term.',
    rationale: "Its log matches the leader's through those entries.",
    seenIn: 'openraft',
  },
  'learners-changed-early': {
    summary:
      'With ConfigurationAppliedLate, a leader adds or removes a learner before it has committed an entry from its term.',
    rationale: 'The entry changes no quorum.',
    seenIn: 'raft-rs',
  },
  'commit-index-learned-from-vote': {
    summary:
      "A server raises its commitIndex, at most to the sender's, when it handles a vote or pre-vote message.",
    rationale: 'A leader has committed that very entry.',
    seenIn: 'raft-rs',
  },
  'commit-index-recovered': {
    summary: 'A restarted server recovers a commitIndex that it had before the restart.',
    rationale: 'Committed entries stay committed.',
    seenIn: 'raft-rs, MicroRaft, openraft',
  },
  'leader-resumes-after-restart': {
    summary:
      'Without ReadIndex or AsynchronousStorage, a leader that restarts with its whole log keeps leading its term.',
    rationale: 'No other server can win that term, and the leader reuses no index.',
    seenIn: 'openraft',
  },
  'unwritten-entries-lost': {
    summary:
      'A server that has led its current term loses uncommitted entries from that term in a crash.',
    rationale: 'It has not counted its own copies toward a commit (dissertation §10.2.1).',
    seenIn: 'MicroRaft',
  },
  'crash-after-truncation': {
    summary:
      "A follower crashes after it deletes the entries that conflict with its leader's log, and before it appends any others.",
    rationale: 'The leader of the current term lacks those entries, so they are not committed.',
    seenIn: 'hashicorp/raft, openraft',
  },
  'snapshot-before-last-applied': {
    summary: 'A server takes a snapshot at an index below lastApplied.',
    rationale: 'The log keeps the entries after the snapshot.',
    seenIn: 'hashicorp/raft, raft-rs, MicroRaft',
  },
} as const satisfies Readonly<Record<string, BenignEntry>>

export type BenignDeviation = keyof typeof CATALOG

export const isBenign = (name: string): name is BenignDeviation => Object.hasOwn(CATALOG, name)
