/** Why a goal has no vector. An excuse for which a vector is found all the same fails the generation. */
import type { Goal } from './Goals.ts'

/** Each reason, with the names of the goals that it holds for. */
const excuses: Readonly<Record<string, readonly RegExp[]>> = {
  'An input comes only under the options that have it.': [
    /^Timeout: `~PreVote`/,
    /IsNoOp: `LeaderNoOp`/,
    /^(?!UpdateTerm)\w+: `(PreVote|CheckQuorum|LeadershipTransfer|ClientSessions|Compaction|ReadIndex|CatchUp|JointConsensus|SingleServerChanges)` is false/,
    /`JointConsensus \\\/ SingleServerChanges`/,
    /^ChangeConfiguration, MayChange: .*commitIndex/,
    /^(Add|Remove)Server, IsSettled: `~IsJoint/,
  ],
  'A message goes to the handler of its type.': [
    /^Handle[\w, ]+: `m.type = /,
    /^HandleRequestVoteRequest, .*IsOfNoTerm/,
    /^HandlePreVoteResponse, .*IsDisregarded/,
  ],
  'A later term is taken before the handler runs: the vectors of UpdateTerm show that.': [
    /`m.term <= currentTerm\[i\]` (is false|only just fails)/,
    /^(?!HandlePreVote)Handle.*`m.term = currentTerm\[i\]` fails by one too many/,
    /^Handle\w+: `~TermComesFirst/,
    /^HandlePreVoteResponse, counts: `m.voteGranted`/,
    /^HandleRequestVoteRequest, IsDisregarded: `CheckQuorum/,
    /^HandlePreVoteResponse, IsOfNoTerm/,
  ],
  'It is an assumption about the clocks of other servers, which one server cannot see.': [
    /LeaseMayRestOn/,
  ],
  'A follower has no votes, and a pre-candidate with a quorum becomes a candidate first.': [
    /^BecomeLeader: `role/,
  ],
  'Next offers no N behind the log.': [/`N <= LastIndex\(i\)` (is false|only just fails)/],
  'A term has one leader.': [/`current => role\[i\] # "Leader"`/, /obeys: `role\[i\] # "Leader"`/],
  'In another role a second conjunct is false too, of a variable that only this role has.': [
    /^(AbortTransfer|TimeoutNow|ServeRead): `role\[i\] = "Leader"`/,
  ],
  'No entry is of a later term than its server, and no index lies outside its bounds.': [
    /`TermAt\(.*\) = currentTerm\[i\]` fails by one too many/,
    /^(TimeoutNow|InstallSnapshot|ServeLeaseRead): .* fails by one too many/,
    /`[\w.]+ = 0` fails by one too few/,
  ],
  'The neighbouring condition or branch gives the same result there.': [
    /^UpToDate: `m.lastLogTerm = LastTerm\(i\)` fails by one too many/,
    /GrantsPreVote: `m.term = currentTerm\[i\]` fails by one too many/,
    /(HasAll: `m.prevLogIndex \+ k <= .*|^Behind: `n <= .*) only just holds/,
    /refused: `~m.success`/,
    /continues: `~m.done`/,
    /^UpdateTerm, IsDisregarded: `m.term > /,
    /LogBehind: `m.lastIncludedIndex <= LastIndex\(i\)` only just holds/,
    /LogMatches: `m.prevLogIndex < LastIncluded\(i\)` only just fails/,
  ],
  'It is inside a CHOOSE, which picks the same value without it.': [
    /`least <= n` only just fails/,
    /ConflictIndex: (`l < k` only just holds|`\\A l|`TermAt.* one too many)/,
  ],
  'Snapshots are of committed entries: the same last index means the same last term.': [
    /ArrivedOf: `incoming\[i\].lastIncludedTerm/,
  ],
  'No answer is to a request that has not been sent yet.': [
    /^Handle\w+Response, .*`(m.term = currentTerm\[i\] \+ 1|m.readRound = readRound\[i\]|m.lastIncludedIndex = LastIncluded\(i\))` fails by one too many/,
  ],
  'Nobody asks for the term of an entry inside a snapshot.': [
    /^TermAt: `k = LastIncluded\(i\)` fails by one too few/,
  ],
  'A leader appends C-new as soon as C-old,new is committed, unless it is handing over, which is a second false conjunct.':
    [/^(\w+Learner|ChangeConfiguration), IsSettled: `~IsJoint/],
  'The leader of a joint configuration is one of its voters.': [/^StepDown, IsSettled: `~IsJoint/],
  'Entry 0 has term 0, which is no leader’s, so the next conjunct is false too.': [
    /`commitIndex\[i\] > 0` (is false|only just fails)/,
  ],
  'A leader without a vote steps down as soon as no change is under way.': [
    /MayChange: `i \\in Voters/,
  ],
  'It takes a crash between two writes of one step: the bug gallery has that.': [
    /^TermAndVoteApart/,
    /^CrashInCompaction/,
  ],
  'What a client is answered is not part of the specification.': [/^RepetitionAnsweredAnew$/],
}

export const excuseFor = ({ name }: Goal): string | undefined =>
  Object.entries(excuses).find(([, patterns]) =>
    patterns.some((pattern) => pattern.test(name)),
  )?.[0]
