/**
 * The coverage goals that need no test vector, with reasons. Generation fails if a vector covers an
 * exempt goal.
 */
import type { CoverageGoal } from './Goals.ts'

/** Maps each reason to patterns that match the names of the exempt goals. */
const exemptions: Readonly<Record<string, readonly RegExp[]>> = {
  'An input is generated only when the options that it requires are enabled.': [
    /^Timeout: `~PreVote`/,
    /IsNoOp: `LeaderNoOp`/,
    /^(?!UpdateTerm)\w+: `(PreVote|CheckQuorum|LeadershipTransfer|ClientSessions|Compaction|ReadIndex|CatchUp|JointConsensus|SingleServerChanges)` is false/,
    /`JointConsensus \\\/ SingleServerChanges`/,
    /^ChangeConfiguration, MayChange: .*commitIndex/,
    /^(Add|Remove)Server, IsSettled: `~IsJoint/,
  ],
  'A message is passed only to the handler for its type.': [
    /^Handle[\w, ]+: `m.type = /,
    /^HandleRequestVoteRequest, .*IsOfNoTerm/,
    /^HandlePreVoteResponse, .*IsDisregarded/,
  ],
  'The server adopts a higher term before the handler runs. The UpdateTerm vectors cover this case.':
    [
      /`m.term <= currentTerm\[i\]` (is false|fails at the boundary)/,
      /^(?!HandlePreVote)Handle.*`m.term = currentTerm\[i\]` fails .* too high/,
      /^Handle\w+: `~TermComesFirst/,
      /^HandlePreVoteResponse, counts: `m.voteGranted`/,
      /^HandleRequestVoteRequest, IsDisregarded: `CheckQuorum/,
      /^HandlePreVoteResponse, IsOfNoTerm/,
    ],
  'The condition is an assumption about other servers’ clocks, which a single server cannot check.':
    [/LeaseMayDependOn/],
  'A follower has no votes, and a pre-candidate with a quorum becomes a candidate first.': [
    /^BecomeLeader: `role/,
  ],
  'Next never chooses an N past the end of the log.': [
    /`N <= LastIndex\(i\)` (is false|fails at the boundary)/,
  ],
  'The case requires two leaders in one term, which Election Safety rules out.': [
    /`current => role\[i\] # "Leader"`/,
    /campaigns: `role\[i\] # "Leader"`/,
  ],
  'In any other role, a second conjunct on a leader-only variable is also false.': [
    /^(AbortTransfer|TimeoutNow|ServeRead): `role\[i\] = "Leader"`/,
  ],
  'No entry has a higher term than the server that stores it, and indexes stay within their bounds.':
    [
      /`TermAt\(.*\) = currentTerm\[i\]` fails .* too high/,
      /^(TimeoutNow|InstallSnapshot|ServeLeaseRead): .* fails .* too high/,
      /`[\w.]+ = 0` fails .* too low/,
    ],
  'An adjacent condition or branch gives the same result in this case.': [
    /^UpToDate: `m.lastLogTerm = LastTerm\(i\)` fails .* too high/,
    /GrantsPreVote: `m.term = currentTerm\[i\]` fails .* too high/,
    /^DiscardThrough: `n <= .* holds at the boundary/,
    /rejected: `~m.success`/,
    /continues: `~m.done`/,
    /^UpdateTerm, IsDisregarded: `m.term > /,
    /LogAfterSnapshot: `m.lastIncludedIndex <= LastIndex\(i\)` holds at the boundary/,
    /LogMatches: `m.prevLogIndex < LastIncluded\(i\)` fails at the boundary/,
  ],
  'The change replaces an entry with itself. The vector for RewritesMatchingEntries covers this case.':
    [/HasEntry: `m.prevLogIndex \+ k <= .* holds at the boundary/, /NumPresent: `~HasEntry/],
  'The condition is inside a CHOOSE that picks the same value either way.': [
    /NumPresent: `\\A k/,
    /`least <= n` fails at the boundary/,
    /ConflictIndex: (`l < k` holds at the boundary|`\\A l|`TermAt.* too high)/,
  ],
  'A server accepts chunks only in its current term, and that term never decreases.': [
    /ReceivedChunks: `incoming\[i\].term = m.term` fails .* too high/,
  ],
  'The case requires a response to a request that has not been sent yet.': [
    /^Handle\w+Response, .*`(m.term = currentTerm\[i\] \+ 1|m.readRound = readRound\[i\]|m.lastIncludedIndex = LastIncluded\(i\))` fails .* too high/,
  ],
  'No action reads the term of an entry before the snapshot’s last index.': [
    /^TermAt: `k = LastIncluded\(i\)` fails .* too low/,
  ],
  'A leader appends C-new as soon as C-old,new is committed, except during a leadership transfer, which makes a second conjunct false.':
    [/^(\w+Learner|ChangeConfiguration), IsSettled: `~IsJoint/],
  'The leader of a joint configuration is always one of its voters.': [
    /^StepDown, IsSettled: `~IsJoint/,
  ],
  'Index 0 has term 0, in which there is no leader, so the next conjunct is also false.': [
    /`commitIndex\[i\] > 0` (is false|fails at the boundary)/,
  ],
  'A leader that is not a voter steps down as soon as no membership change is in progress.': [
    /MayChange: `i \\in Voters/,
    /^RemovedLeaderAddsLearner$/,
  ],
  'The bug requires a crash between two writes of the same step. The bug gallery covers this case.':
    [/^TermAndVoteNotAtomic/, /^CrashInCompaction/],
  'The bug shows only in steps whose outcome the paper leaves open, so its vector has the level `may`, and a runner prints “differed”.':
    [
      /^(SendsOneEntryTooMany|HeartbeatIgnoresNextIndex|StaleRejectionLowersNextIndex|RejectionLowersNextIndexToMatchIndex) with /,
      /^RestartKeepsLastAppliedWithoutState with /,
    ],
  'Responses to clients are not part of the specification.': [
    /^DuplicateGetsNewResponse$/,
    /^SupersededReportedAsExecuted$/,
  ],
  'The bug shows in clusters of four or more servers, and the search uses at most three with options.':
    [/^OneResponseConfirmsRead$/],
}

/** Returns the reason why a goal needs no vector, or undefined if the goal is not exempt. */
export const exemptionFor = ({ name }: CoverageGoal): string | undefined =>
  Object.entries(exemptions).find(([, patterns]) =>
    patterns.some((pattern) => pattern.test(name)),
  )?.[0]
