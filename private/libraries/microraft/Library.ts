import { because, type Library } from '../runner/Library.ts'
import { buildAdapter, reproducer } from './Build.ts'
import * as conditions from './Conditions.ts'

export const microRaft: Library = {
  id: 'microraft',
  name: 'MicroRaft',
  url: 'https://github.com/MicroRaft/MicroRaft',
  language: 'Java',
  version: '0.9',
  released: '2026-12-15',
  harness:
    'Whole nodes run on a simulated executor, clock, transport and store. The results come from the adapter, which reports every step. The shipped recorder runs alongside it until the first crash in the middle of a step, because it delays sends and would hide a late write. The adapter fires a timer by running its task, numbers the read rounds itself, and converts pre-votes to the trace format. It shortens the tail of entries that a node keeps after a snapshot by setting a private field.',
  lacks: {
    JointConsensus: '`RaftNode.changeMembership` takes one endpoint.',
    ConflictHint:
      '`AppendEntriesFailureResponseHandler` lowers `nextIndex` by one, and the response has no hint.',
    CatchUp:
      'The documentation of `changeMembership` leaves it to the caller to wait for a learner.',
    ClientSessions: '`RaftNode.replicate` takes no client ID or sequence number.',
    LeaseRead:
      'The documentation of `QueryPolicy.LEADER_LEASE` says that it does not guarantee linearizability.',
    AsynchronousStorage:
      'A follower flushes its log before it responds, on the thread of the node. Only a leader sends entries before it flushes them, which the crashes exercise.',
    ConfigurationAppliedLate: 'A node uses a member list as soon as it appends the entry.',
  },
  alwaysUses: {
    PreVote: '`RaftConfig` has no setting for it.',
    CheckQuorum: '`RaftConfig` has no setting for it.',
  },
  restrictions: [
    'The pre-vote that a node begins when it starts is lost, and a node that has always been the only member starts at its first timeout. A step of the specification cannot both restart a server and campaign.',
    'A follower fetches both chunks of a snapshot in one step, and the adapter responds in place of the leader. The chunks are therefore never reordered, and never come from another follower.',
    'The adapter declines some membership changes, to meet a precondition that the documentation leaves to the caller.',
    'All queries are `LINEARIZABLE`. The documentation allows stale results under the other policies.',
    'Each flush of the store is atomic, and includes all earlier writes.',
  ],
  accepted: {
    'committed-by-unusual-quorum':
      'With an even number of voters above two, half of them can commit an entry. This is safe while the membership is fixed. Otherwise, the run counts as a bug.',
    ...because(
      'During a leadership transfer, a leader accepts a membership change, and also commands while a change is uncommitted (`RaftNodeImpl.canReplicateNewOperation`). This can disrupt only the transfer. The names are accepted only in these two cases, and only if the request would be allowed without the transfer.',
      'entry-appended-without-cause',
      'membership-changed-early',
    ),
    'Restart.own-entries-lost':
      'A leader sends entries before it flushes them, and loses them in a crash. It has not counted its own copies toward a commit (dissertation §10.2.1). The proof covers this only with `AsynchronousStorage`, and the adapter does not report flushes as steps.',
    'HandleAppendEntriesResponse.readIndex-lower':
      'The response to a snapshot can confirm a read, and so can the half of the voters that commits an entry. The proof does not cover such reads. The adapter reports the start and the end of every read, so a stale result still violates `ReadFreshness`. A read that is served too early but is not stale still deviates with `ServeRead.unconfirmed`.',
    'ServeRead.unconfirmed':
      'The name is accepted only if exactly half of four or more voters confirmed the read after it began, and the voters have never changed. Every majority then includes one of them, but the proof does not cover such a quorum. After a change, the run counts as a bug.',
    ResponseFromBeforeRemovalCounts:
      'The old response is still true unless a server rejoins under its ID with an empty store, and `RaftEndpoint` requires unique IDs.',
  },
  acceptedIf: {
    'ServeRead.unconfirmed': conditions.halfOfFixedVotersConfirmRead,
    'membership-changed-early': (lines) => conditions.appendsDuringTransfer({ lines }),
    'entry-appended-without-cause': (lines) => conditions.appendsDuringTransfer({ lines }),
  },
  bugs: [
    {
      title: 'Half of the voters commit while the other half elects a leader',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'Two of four voters can commit, but a node with an uncommitted removal needs only the other two to win an election. We observed two leaders that both acknowledge writes, without any crash.',
      code: 'RaftState.java:563-580',
      status: 'No report found',
      pattern:
        /^(CommitQuorum$|ServeRead\.unconfirmed|AppendEntriesRequest\.leaderCommit-higher|HandleAppendEntriesResponse\.commitIndex-higher)/,
      condition: (run) => conditions.halfCommits(run) || conditions.halfConfirmsRead(run),
      traceCondition: (lines) => conditions.halfCommits({ lines }),
      report: 'microraft-split-brain',
      reproduce: reproducer('SplitBrain'),
    },
    {
      title: 'A removed server counts its own vote',
      impact: 'safety',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader of an even number of voters removes itself, and campaigns before it knows that the removal is committed. If one voter remains, it wins even if that voter denies its request. We observed two leaders in one term and a lost write.',
      code: 'RaftState.java:522, 638',
      status: 'No report found',
      pattern:
        /^(Election(Quorum|Safety)|LeaderCompleteness|campaigned-without-cause|Handle\w+VoteResponse\.(currentTerm-higher|role-(Candidate|Leader)))$/,
      condition: conditions.countsOwnVote,
      galleryTests: ['RemovedServerCountsItsOwnVote'],
      report: 'microraft-own-vote',
      reproduce: reproducer('OwnVote'),
    },
    {
      title: 'A crash after installing a snapshot restores conflicting entries',
      impact: 'none',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The snapshot is flushed before the conflicting entries are truncated. We observed a restarted node whose log continued after the snapshot with entries from a lower term. We infer that the next leader replaces them, and that no write is lost.',
      code: 'RaftNodeImpl.java:1373-1421, RaftLog.java:99-103',
      status: 'No report found',
      pattern: /^(LogMatching|Restart\.log-longer)$/,
      condition: conditions.restoresConflict,
      reproduce: reproducer('RestoredConflict'),
    },
    {
      title: 'A member that is removed and added again terminates',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The leader accepts the change, but the node terminates when it applies its earlier removal. We observed groups that then had no quorum.',
      code: 'RaftNodeImpl.java:1099-1123',
      status: 'No report found',
      pattern: /^(stuck|rejected-BecomePreCandidate)$/,
      condition: conditions.needsTerminatedMember,
      reproduce: reproducer('ReturningMember'),
    },
    {
      title: 'A voter that is removed and added again cannot restart from an earlier snapshot',
      impact: 'other',
      foundBy: 'tool',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'If the latest snapshot of an initial voter dates from between its removal and its return, the constructor of `RaftState` demotes it before `store` and `modelFactory` are set. We observed that `RaftNodeBuilder.build` throws, and infer that every later restart fails too.',
      code: 'RaftState.java:228-235, 544, 747',
      status: 'No report found',
      pattern: /^crash$/,
      condition: conditions.failsInConstructor,
      reproduce: reproducer('FailedRestart'),
    },
    {
      title: 'A node does not learn the term from a denied pre-vote',
      impact: 'other',
      foundBy: 'unknown',
      latestRelease: 'affected',
      isPublic: false,
      details:
        'The node with the longest log is denied for its term, and a restarted candidate is denied for its log. We observed two voters that never elect a leader.',
      code: 'PreVoteResponseHandler.java:61-84',
      status: 'No report found',
      pattern: /^stuck$/,
      condition: conditions.missesHigherTerm,
      reproduce: reproducer('DeniedPreVote'),
    },
  ],
  uncountedFindings: [{ pattern: /^crash$/, condition: conditions.transfersToRemovedMember }],
  build: buildAdapter,
}
