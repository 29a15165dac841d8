import { leaderIsLeaving, removesLastVoter, waitsForNonVoter } from '../runner/FailedStep.ts'
import { issueLink, type LibraryBug } from '../runner/Library.ts'
import { REPOSITORY, reproducer } from './Build.ts'
import {
  acceptsStaleRequest,
  acknowledgesEarlierWrite,
  acknowledgesOwnEnd,
  acknowledgesUnwrittenSnapshot,
  campaignedDuringWrite,
  changesAgainAfterRestart,
  changesBeforeOwnCommit,
  commitsEarlierTerm,
  hidesLaterTerm,
  lostEntryAfterRestart,
  nonVoterKeepsLeader,
  resendsCompactedStart,
  rollsBackIntoSnapshot,
  snapshotsLaterConfiguration,
  soleVoterKeepsTerm,
  votesForTransferTarget,
} from './Conditions.ts'

const commit = (hash: string): string => `[${hash}](${REPOSITORY}/commit/${hash})`

const UNCHANGED = 'The code is the same in dqlite as of June 2026.'
const STILL_OCCURS = `The reproducer also fails on 0.18.1, the last release. ${UNCHANGED}`
const ROLLBACK_FIXED = `${issueLink('canonical/raft', 250)}, fixed in 0.17.1 (${commit('baa8f52')})`

const reported = (name: string) => ({ report: `dqlite-${name}`, reproduce: reproducer(name) })

/** The first symptoms of a server that uses another configuration than the latest one in its log. */
const WRONG_CONFIGURATION =
  /^(omitted-Become(Candidate|Leader)|(campaigned|pre-vote)-without-cause|message-unusual|(PreVote|RequestVote|AppendEntries)Request\.sent-unexpectedly|\w+\.configuration-different|Handle(PreVote|RequestVote)Response\.(currentTerm-higher|role-(Candidate|Leader)))$/

/** The symptoms of a membership change that begins before the previous one is committed. */
const SECOND_CHANGE = /^(OneChangeAtATime|(Add|Remove)(Server|Learner)\.disabled-by-commitIndex)$/

const anyOf = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'))

export const bugs: readonly LibraryBug[] = [
  {
    title: 'A leader changes the membership before committing an entry from its term',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'With four voters, two successive leaders each remove a server and find disjoint quorums. We observed the loss of an acknowledged write.',
    code: 'src/membership.c:13-33',
    status: `No report found. ${STILL_OCCURS}`,
    pattern:
      /^(ChangeAfterOwnCommit|membership-changed-early|entry-appended-without-cause|(Add|Remove)Server\.disabled-by-(commitIndex|currentTerm))$/,
    condition: changesBeforeOwnCommit,
    galleryTests: ['MembershipChangeBeforeCommitInTerm'],
    ...reported('change-too-early'),
  },
  {
    title: 'A former leader votes twice in one term during a leadership transfer',
    impact: 'safety',
    foundBy: 'reading',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'It votes for the target of its transfer even if it has voted for another server. We found this by reading the code, and observed two leaders in one term and the loss of an acknowledged write.',
    code: 'src/election.c:203-209',
    status: `No report found. ${STILL_OCCURS}`,
    pattern: /^SingleVote$/,
    condition: votesForTransferTarget,
    ...reported('transfer-double-vote'),
  },
  {
    title: 'A sole voter becomes leader without starting a new term',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'After a crash, it can reuse an index and term that a stand-by already stores. We observed the loss of an acknowledged write when that stand-by became leader.',
    code: 'src/convert.c:167-170',
    status: `${issueLink('canonical/dqlite', 689)}, which mentions no data loss. ${STILL_OCCURS}`,
    pattern:
      /^(ElectionSafety|LeaderAppendOnly|CommitOwnTerm|Restart\.role-Leader|(Timeout|BecomePreCandidate|HandleTimeoutNowRequest)\.(currentTerm-lower|role-Leader))$/,
    condition: soleVoterKeepsTerm,
    ...reported('sole-voter-term'),
  },
  {
    title: 'A follower acknowledges stale entries in its response to a heartbeat',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'fixed',
    isPublic: false,
    details:
      'It responds to a new leader’s heartbeat with the end of its own log, and the leader counts that index for its own entries. We observed the loss of an acknowledged write, with three voters and no crash.',
    code: 'src/recv_append_entries.c:128',
    status: `No report found. The line is unchanged, but since 0.17.1 a new leader first sends a barrier entry (${commit('29bb302')}), and the reproducer passes on 0.18.1.`,
    // The monitor takes an acknowledgment as evidence of the follower's log when it checks later steps.
    pattern:
      /^(AcknowledgedEntries(Held|Kept)|ElectionRestriction|AppendEntriesResponse\.matchIndex-higher)$/,
    condition: acknowledgesOwnEnd,
    galleryTests: ['AcknowledgesPastLastNewEntry'],
    ...reported('stale-entries-acknowledged'),
  },
  {
    title: 'The rejection of a stale request that starts at the first entry reads as a success',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'A rejection carries the request’s previous index, and 0 means success. The request is delayed until its sender leads a later term. We observed the loss of an acknowledged write.',
    code: 'src/recv_append_entries.c:39-55',
    status: `No report found. ${STILL_OCCURS}`,
    pattern:
      /^(AcknowledgedEntries(Held|Durable)|message-unusual|AppendEntriesResponse\.success-true)$/,
    condition: acceptsStaleRequest,
    ...reported('rejection-reads-as-success'),
  },
  {
    title: 'A leader commits entries from earlier terms by counting replicas',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'fixed',
    isPublic: true,
    details:
      'We observed the run of Figure 8 with three voters: a leader applies a command, and a later leader replaces it.',
    code: 'src/replication.c:1623-1658',
    status: `${issueLink('canonical/raft', 220)}, fixed in 0.17.1 (${commit('524f735')})`,
    pattern:
      /^(CommitOwnTerm|earlier-commit-repeated|AppendEntriesRequest\.leaderCommit-higher|HandleAppendEntriesResponse\.commitIndex-higher)$/,
    condition: commitsEarlierTerm,
    galleryTests: ['OldTermCommittedByCounting'],
    reproduce: reproducer('earlier-term-committed'),
  },
  {
    title: 'A follower acknowledges an earlier leader’s entries in its current term',
    impact: 'safety',
    foundBy: 'unknown',
    latestRelease: 'fixed',
    isPublic: false,
    details:
      'The term changes during the write, and the new leader counts the response for its own entries. We observed the loss of an acknowledged write.',
    code: 'src/replication.c:839, 908',
    status: `Fixed in 0.17.1 (${commit('35479fc')})`,
    pattern: /^(AcknowledgedEntriesHeld|message-unusual|AppendEntriesResponse\.sent-unexpectedly)$/,
    condition: acknowledgesEarlierWrite,
    reproduce: reproducer('earlier-write-acknowledged'),
  },
  {
    title: 'A snapshot contains an uncommitted configuration',
    impact: 'safety',
    foundBy: 'tool',
    latestRelease: 'fixed',
    isPublic: false,
    details:
      'A server that installs the snapshot keeps that configuration, even if it is never committed. We observed that it wins an election with it, and the loss of an acknowledged write.',
    code: 'src/replication.c:1523',
    status: ROLLBACK_FIXED,
    // The step also completes any pending write, which can commit entries.
    pattern: /^(SnapshotConfiguration|TakeSnapshot\.snapshot-different)$/,
    condition: snapshotsLaterConfiguration,
    galleryTests: ['SnapshotTakesLatestConfiguration'],
    reproduce: reproducer('snapshot-configuration'),
  },
  {
    title: 'A restarted server regards the last configuration in its log as committed',
    impact: 'safety',
    foundBy: 'reading',
    latestRelease: 'fixed',
    isPublic: false,
    details:
      'It keeps the configuration when a leader replaces that entry. We found this by reading the code, and observed the loss of an acknowledged write.',
    code: 'src/start.c:31',
    status: ROLLBACK_FIXED,
    // A completed write also raises commitIndex, and the failure is named after that difference.
    pattern: anyOf(WRONG_CONFIGURATION, SECOND_CHANGE, /^CompleteWrite\.commitIndex-higher$/),
    condition: (run) => lostEntryAfterRestart(run) || changesAgainAfterRestart(run),
    reproduce: reproducer('restart-configuration'),
  },
  {
    title: 'A server that campaigns during a write ignores the configuration in that write',
    impact: 'safety',
    foundBy: 'unknown',
    latestRelease: 'fixed',
    isPublic: false,
    details:
      'It uses the previous configuration until it restarts or receives the next one. We observed that a removed server elects it, and the loss of an acknowledged write.',
    code: 'src/replication.c:866-884',
    status: `Fixed in 0.18.0 (${commit('634cb11')}, ${commit('f65b6e7')})`,
    pattern: WRONG_CONFIGURATION,
    condition: campaignedDuringWrite,
    reproduce: reproducer('campaign-during-write'),
  },
  {
    title: 'A follower crashes when it rolls back to a configuration that it has compacted',
    impact: 'other',
    foundBy: 'reading',
    latestRelease: 'fixed',
    isPublic: true,
    details:
      'A leader replaces the follower’s uncommitted configuration entry. We found this by reading the code, and observed a segmentation fault.',
    code: 'src/membership.c:158-166',
    status: ROLLBACK_FIXED,
    pattern: /^crash$/,
    condition: rollsBackIntoSnapshot,
    reproduce: reproducer('rollback-crash'),
  },
  {
    title: 'A follower shuts down when it receives the first entry again after compacting it',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'It rejects a retry whose previous entry it has compacted, so a leader without a snapshot resends its whole log. The follower takes those entries for new ones. We observed the shutdown after one lost response, with one trailing entry.',
    code: 'src/replication.c:937-946, 1024-1028',
    status:
      'No report found. On 0.18.1, the last release, the reproducer ends in a segmentation fault.',
    pattern: /^crash$/,
    condition: resendsCompactedStart,
    reproduce: reproducer('compacted-entries-resent'),
  },
  {
    title: 'A follower acknowledges a snapshot whose entries it has not written',
    impact: 'none',
    foundBy: 'unknown',
    latestRelease: 'unknown',
    isPublic: false,
    details:
      'We observed that the leader counts entries that are not on the follower’s disk. They are already committed, so we infer that no write is lost.',
    code: 'src/replication.c:1277-1283',
    status: `No report found. ${UNCHANGED}`,
    pattern: /^AcknowledgedEntriesDurable$/,
    condition: acknowledgesUnwrittenSnapshot,
    reproduce: reproducer('unwritten-snapshot'),
  },
  {
    title: 'A denied pre-vote hides the voter’s later term, so no leader is elected',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'The denial repeats the term of the request. We observed two voters that denied each other’s pre-votes indefinitely: one had the longer log, and never learned the other’s later term.',
    code: 'src/recv_request_vote.c:83-86, 111-113',
    status: `No report found. ${issueLink('canonical/raft', 281)} proposed repeating the term to fix another deadlock. ${STILL_OCCURS}`,
    pattern: /^stuck$/,
    condition: hidesLaterTerm,
    reproduce: reproducer('pre-vote-deadlock'),
  },
  {
    title: 'A leader that is demoting itself counts itself when it checks for a quorum',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'We observed that the leader of two voters makes itself a spare, loses contact with the other, and does not step down. We infer that its clients keep waiting instead of trying another server. Commits and reads do not depend on this check.',
    code: 'src/tick.c:95-96',
    status: 'No report found. The reproducer also fails on 0.18.1, the last release.',
    pattern: /^QuorumContactLapsed\.role-Leader$/,
    condition: leaderIsLeaving,
    reproduce: reproducer('demoted-leader-stays'),
  },
  {
    title: 'A server that is not a voter in its own configuration neither votes nor campaigns',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'Its configuration may be out of date or uncommitted (dissertation §4.1 and §4.2.2). We observed that two of three voters elect no leader, because one has not received its promotion.',
    code: 'src/election.c:198-201, src/recv_request_vote.c:58-64, src/tick.c:26-43',
    status: `No report found. ${STILL_OCCURS}`,
    pattern:
      /^(stuck|message-(ignored|unusual)|RequestVoteResponse\.(sent-unexpectedly|term-lower)|HandleRequestVoteRequest\.currentTerm-lower)$/,
    condition: (run) => waitsForNonVoter(run) || nonVoterKeepsLeader(run),
    galleryTests: ['NonVoterIgnoresVoteRequests', 'UncommittedRemovalStopsCampaigns'],
    reproduce: reproducer('promoted-server-abstains'),
  },
  {
    title: 'A sole voter accepts its own removal',
    impact: 'other',
    foundBy: 'tool',
    latestRelease: 'affected',
    isPublic: false,
    details:
      'The only voter is asked to remove itself, as at the end of the golden trace `membership/sole-voter`. We observed that the cluster then neither commits nor elects a leader.',
    code: 'src/client.c:328-355',
    status: 'No report found. The reproducer also fails on 0.18.1, the last release.',
    pattern: /^entry-appended-without-cause$/,
    condition: removesLastVoter,
    reproduce: reproducer('last-voter'),
  },
]
