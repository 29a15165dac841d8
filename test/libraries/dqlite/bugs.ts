import { issueLink, type LibraryBug } from '../runner/Library.ts'
import { REPOSITORY, reproducer } from './build.ts'

const commit = (hash: string): string => `[${hash}](${REPOSITORY}/commit/${hash})`

const UNCHANGED = 'The code is the same in dqlite as of June 2026.'
const STILL_OCCURS = `The reproducer also fails on 0.18.1, the last release. ${UNCHANGED}`

const reported = (name: string) => ({ report: `dqlite-${name}`, reproduce: reproducer(name) })

export const bugs: readonly LibraryBug[] = [
  {
    title: 'A leader changes the membership before committing an entry from its term',
    losesData: true,
    details:
      'With four voters, two successive leaders each remove a server and find disjoint quorums. We observed the loss of an acknowledged write.',
    code: 'src/membership.c:13-33',
    status: `No report found. ${STILL_OCCURS}`,
    pattern: /^ChangeAfterOwnCommit$/,
    galleryTests: ['ChangeBeforeItsTermIsCommitted'],
    ...reported('change-too-early'),
  },
  {
    title: 'A former leader votes twice in one term during a leadership transfer',
    losesData: true,
    details:
      'It votes for the target of its transfer even if it has voted for another server. We found this by reading the code, and observed two leaders in one term and the loss of an acknowledged write.',
    code: 'src/election.c:203-209',
    status: `No report found. ${STILL_OCCURS}`,
    pattern: /^SingleVote$/,
    ...reported('transfer-double-vote'),
  },
  {
    title: 'A sole voter becomes leader without starting a new term',
    losesData: true,
    details:
      'After a crash, it can reuse an index and term that a stand-by already stores. We observed the loss of an acknowledged write when that stand-by became leader.',
    code: 'src/convert.c:167-170',
    status: `${issueLink('canonical/dqlite', 689)}, which mentions no data loss. ${STILL_OCCURS}`,
    pattern:
      /^(ElectionSafety|LeaderAppendOnly|Restart\..*role-Leader.*|(Timeout|BecomePreCandidate|HandleTimeoutNowRequest)\..*(currentTerm-lower|role-Leader).*)$/,
    ...reported('sole-voter-term'),
  },
  {
    title: 'A follower acknowledges entries that the leader does not have',
    losesData: true,
    details:
      'It responds to a new leader’s heartbeat with the end of its own log, and the leader counts that index for its own entries. We observed the loss of an acknowledged write, with three voters and no crash.',
    code: 'src/recv_append_entries.c:128',
    status: `No report found. The line is unchanged, but since 0.17.1 a new leader first sends a barrier entry (${commit('29bb302')}), and the reproducer passes on 0.18.1.`,
    pattern: /^AcknowledgedEntriesHeld$/,
    galleryTests: ['AcknowledgesItsLastIndex'],
    ...reported('stale-entries-acknowledged'),
  },
  {
    title: 'A leader commits entries from earlier terms by counting replicas',
    losesData: true,
    details: 'We observed the commit. The loss of the entry is inferred from Figure 8.',
    code: 'src/replication.c:1623-1658',
    status: `${issueLink('canonical/raft', 220)}, fixed in 0.17.1 (${commit('524f735')})`,
    pattern:
      /^(CommitOwnTerm|AppendEntriesRequest\.leaderCommit-higher|HandleAppendEntriesResponse\.commitIndex-higher\+lastApplied-higher.*)$/,
    galleryTests: ['OldTermCommittedByCounting'],
  },
  {
    title: 'A snapshot contains an uncommitted configuration',
    losesData: true,
    details:
      'We observed such snapshots. We infer that a server that restores one can count quorums in a configuration that was never committed.',
    code: 'src/replication.c:1523',
    status: `Fixed in 0.17.1 (${commit('baa8f52')})`,
    // The step also completes any pending write, which can commit entries.
    pattern:
      /^(SnapshotConfiguration|TakeSnapshot\.(commitIndex-higher\+lastApplied-higher\+)?snapshot-different)$/,
    galleryTests: ['LatestConfigurationCovered'],
  },
  {
    title: 'A server that campaigns during a write ignores the configuration in that write',
    losesData: true,
    details:
      'We observed candidates and leaders that use an older configuration than the latest one in their log. The loss of data is inferred.',
    code: 'src/replication.c:866-884',
    status: `Fixed in 0.18.0 (${commit('634cb11')}, ${commit('f65b6e7')})`,
    pattern:
      /^(omitted-BecomeLeader|PreVoteRequest\.sent-unexpectedly|(HandleRequestVoteResponse|CompleteWrite)\.configuration-different.*)$/,
  },
  {
    title: 'A follower acknowledges a snapshot whose entries it has not written',
    losesData: false,
    details:
      'We observed the acknowledgment. The entries are already committed, but we infer that the leader will not resend them if the follower crashes.',
    code: 'src/replication.c:1277-1283',
    status: `No report found. ${UNCHANGED}`,
    pattern: /^AcknowledgedEntriesDurable$/,
  },
  {
    title: 'The rejection of a stale request that starts at the first entry reads as a success',
    losesData: false,
    details:
      'A rejection carries the request’s previous index, and 0 means success. We observed the response. We infer that its recipient miscounts it if it leads the later term by then, but have not shown a loss.',
    code: 'src/recv_append_entries.c:39-55',
    status: `No report found. ${UNCHANGED}`,
    pattern: /^AppendEntriesResponse\.(matchIndex-higher\+)?success-true$/,
  },
  {
    title: 'A denied pre-vote hides the voter’s later term, so no leader is elected',
    losesData: false,
    details:
      'The denial repeats the term of the request. We observed two voters that denied each other’s pre-votes indefinitely: one had the longer log, and never learned the other’s later term.',
    code: 'src/recv_request_vote.c:83-86, 111-113',
    status: `No report found. ${issueLink('canonical/raft', 281)} proposed repeating the term to fix another deadlock. ${UNCHANGED}`,
    pattern: /^stuck$/,
  },
  {
    title: 'A leader that is removing itself counts itself when it checks for a quorum',
    losesData: false,
    details:
      'We observed that the leader of two voters removes itself, loses contact with the other, and does not step down. We infer that its clients keep waiting instead of trying another server. Commits and reads do not depend on this check.',
    code: 'src/tick.c:95-96',
    status: 'No report found',
    pattern: /^QuorumContactLapsed\..*role-Leader$/,
  },
  {
    title: 'A server that is not a voter in its own configuration neither votes nor campaigns',
    losesData: false,
    details:
      'We observed both during an uncommitted membership change. We infer that the cluster can then be unable to elect a leader (dissertation §4.1 and §4.2.2).',
    code: 'src/election.c:198-201, src/tick.c:26-43',
    status: `No report found. ${UNCHANGED}`,
    galleryTests: ['LearnerDoesNotVote', 'RemovedServerStandsNoMore'],
  },
]
