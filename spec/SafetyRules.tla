----------------------------- MODULE SafetyRules ----------------------------
(* Safety rules for Raft implementations. Each rule restricts how one step may *)
(* change the state of server i, or the history of a term that i leads. Any    *)
(* step that satisfies all of the rules is allowed, whether or not it is an    *)
(* action of the Raft module.                                                  *)
(*                                                                             *)
(* The rules are sufficient for the safety properties of Figure 3, as the      *)
(* proof in spec/proof shows for any cluster size. They are not necessary:     *)
(* an algorithm that violates a rule may be safe for other reasons.            *)
(* docs/reference/safety-rules.md relates them to the safety monitor's rules.  *)
(*                                                                             *)
(* There are no messages and no roles. Instead, history variables record every *)
(* vote, acknowledgment and leader's log, any of which may reach any server at *)
(* any time, or never. The rules apply to a restart as to any other step. A    *)
(* server's log includes the entries that its snapshot covers.                 *)
EXTENDS Naturals, FiniteSets, Sequences

CONSTANTS
  Server,                   \* the set of server ids
  Term,                     \* the set of terms, 1..n
  Nil,                      \* a placeholder for "no vote"
  InitialConfiguration,     \* [voters, newVoters], where newVoters is empty unless it is joint
  ConfigurationAppliedLate  \* TRUE if all servers wait for a configuration to be committed
                            \* before they use it, FALSE if none do

VARIABLES
  currentTerm,   \* currentTerm[i]: the latest term that server i has seen
  log,           \* log[i]: the entries of server i. Each has a term field, and a configuration
                 \* entry also has a configuration field
  commitIndex,   \* commitIndex[i]: the highest index that server i treats as committed, and may
                 \* therefore apply or include in a snapshot
  votes,         \* votes[t][i]: the vote of server i in term t, or Nil. A vote is [candidate,
                 \* end], where end is the <<lastLogTerm, lastLogIndex>> of the candidate's
                 \* request. A candidate votes for itself before it receives any other vote
  leaders,       \* the set of pairs <<term, server>> for every leader ever elected
  leaderLog,     \* leaderLog[t]: the longest log that the leader of term t has had in that term
  acknowledged,  \* acknowledged[t][i]: the highest index of leaderLog[t] that server i has
                 \* acknowledged in term t
  leaderCommit   \* leaderCommit[t]: the highest index that the leader of term t has committed by
                 \* counting replicas

ruleVars == <<currentTerm, log, commitIndex, votes, leaders, leaderLog, acknowledged,
              leaderCommit>>

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b
SetMax(S) == CHOOSE n \in S : \A m \in S : m <= n

\* The length of the longest common prefix of logs a and b.
CommonPrefixLength(a, b) ==
  LET n == Min(Len(a), Len(b))
  IN  IF SubSeq(a, 1, n) = SubSeq(b, 1, n) THEN n
      ELSE Cardinality({k \in 1..n : SubSeq(a, 1, k) = SubSeq(b, 1, k)})

IsPrefix(a, b) == CommonPrefixLength(a, b) = Len(a)

\* The pair <<term, index>> of the last entry in log a, or <<0, 0>> if a is empty.
LastTermAndIndex(a) == IF a = <<>> THEN <<0, 0>> ELSE <<a[Len(a)].term, Len(a)>>

\* TRUE if one log is at least as up-to-date as another (§5.4.1). Each of the two
\* arguments is the pair <<term, index>> of a log's last entry.
UpToDate(end, other) == end[1] > other[1] \/ (end[1] = other[1] /\ end[2] >= other[2])

\* The length of the longest prefix of log a that the leader of one of the given terms has
\* committed.
CommittedInTerms(a, terms) ==
  SetMax({0} \cup {Min(leaderCommit[t], CommonPrefixLength(a, leaderLog[t])) : t \in terms})

CommittedLength(a) == CommittedInTerms(a, Term)

\* The committed prefix of log a that a candidate or leader in term t may rely on. A commit
\* in a later term does not count, because the quorums of term t did not have to know of it.
CommittedThroughTerm(a, t) == CommittedInTerms(a, {u \in Term : u <= t})

-----------------------------------------------------------------------------
(* Leader election (§5.1, §5.2, §5.4.1)                                        *)

\* The terms in which server i casts a vote in this step.
VoteTerms(i) == {t \in Term : votes'[t][i] # votes[t][i]}

TermNeverDecreases(i) == currentTerm'[i] >= currentTerm[i]

VoteAdoptsTerm(i) == \A t \in VoteTerms(i) : currentTerm'[i] >= t

\* A server's term never decreases, and it is at least every term in which the server has
\* voted. It may increase by any amount.
TermMonotonicity(i) == TermNeverDecreases(i) /\ VoteAdoptsTerm(i)

\* A server votes at most once per term. A vote for a leader that is already elected can no
\* longer be counted, so it need not be recorded in votes (see VoteForLeader in Principles).
SingleVote(i) == \A t \in VoteTerms(i) : votes[t][i] = Nil

\* A server votes only for a candidate whose log is at least as up-to-date as its own (the
\* election restriction).
ElectionRestriction(i) ==
  \A t \in VoteTerms(i) : UpToDate(votes'[t][i].end, LastTermAndIndex(log[i]))

\* TRUE if server i becomes the leader of term t in this step.
BecomesLeader(i, t) == <<t, i>> \in leaders' \ leaders

EndsBeforeTerm(a, t) == LastTermAndIndex(a)[1] < t

\* A candidate requests votes with the actual last term and index of its log. Its log has
\* the same last term and index when it becomes leader, and that term is lower than the
\* term that it leads.
CandidateLogClaim(i) ==
  /\ \A t \in VoteTerms(i) :
       votes'[t][i].candidate = i => votes'[t][i].end = LastTermAndIndex(log[i])
  /\ \A t \in Term : BecomesLeader(i, t) =>
       votes[t][i].end = LastTermAndIndex(log[i]) /\ EndsBeforeTerm(log[i], t)

-----------------------------------------------------------------------------
(* Configurations and quorums (§6)                                             *)

IsConfigurationEntry(entry) == "configuration" \in DOMAIN entry

IsMajority(servers, voters) == Cardinality(servers \cap voters) * 2 > Cardinality(voters)

IsJoint(configuration) == configuration.newVoters # {}

IsQuorum(servers, configuration) ==
  /\ IsMajority(servers, configuration.voters)
  /\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)

\* The index of the latest configuration entry among the first n entries of log a, or 0 if
\* there is none.
LatestConfigurationIndex(a, n) == SetMax({0} \cup {k \in 1..n : IsConfigurationEntry(a[k])})

ConfigurationAt(a, k) == IF k = 0 THEN InitialConfiguration ELSE a[k].configuration

\* TRUE if the entry at index k of log a changes the configuration. An entry that repeats the
\* configuration before it is treated like any other entry.
IsChange(a, k) ==
  /\ IsConfigurationEntry(a[k])
  /\ a[k].configuration # ConfigurationAt(a, LatestConfigurationIndex(a, Max(0, k - 1)))

\* The index of the latest change among the first n entries of log a, or 0 if there is none.
LatestChangeIndex(a, n) == SetMax({0} \cup {k \in 1..n : IsChange(a, k)})

\* The configurations that a server with log a may use in term t. Normally, this is only
\* the latest one. With ConfigurationAppliedLate, the server may use the previous
\* configuration, and may use the latest one only if it is committed.
ConfigurationsOf(a, t) ==
  LET latest == LatestChangeIndex(a, Len(a))
      before == LatestChangeIndex(a, Max(0, latest - 1))
  IN  {ConfigurationAt(a, k) :
         k \in IF ~ConfigurationAppliedLate \/ latest = 0 THEN {latest}
               ELSE {before} \cup (IF latest <= CommittedThroughTerm(a, t) THEN {latest} ELSE {})}

\* A server becomes the leader of a term only if a quorum voted for it in that term.
ElectionQuorum(i) ==
  \A t \in Term : BecomesLeader(i, t) =>
    LET voters == {j \in Server : votes[t][j] # Nil /\ votes[t][j].candidate = i}
    IN  \E configuration \in ConfigurationsOf(log[i], t) : IsQuorum(voters, configuration)

-----------------------------------------------------------------------------
(* Log replication (§5.3)                                                      *)

\* The terms that server i leads and whose leaderLog changes in this step.
AppendTerms(i) == {t \in Term : <<t, i>> \in leaders' /\ leaderLog'[t] # leaderLog[t]}

\* The log of server i as the leader of term t before this step. If i is only now becoming
\* leader, this is its current log.
PriorLog(i, t) == IF <<t, i>> \in leaders THEN leaderLog[t] ELSE log[i]

\* A leader only appends to its log, and every entry that it appends has the leader's
\* term. It therefore creates at most one entry per index in that term.
LeaderAppendsOwnTerm(i) ==
  \A t \in AppendTerms(i) :
    /\ IsPrefix(PriorLog(i, t), leaderLog'[t])
    /\ \A k \in (Len(PriorLog(i, t)) + 1)..Len(leaderLog'[t]) : leaderLog'[t][k].term = t

\* Only leaders create entries: a server's new log must be a prefix of some leader's log.
EntriesFromLeader(i) == log'[i] # log[i] => \E t \in Term : IsPrefix(log'[i], leaderLog'[t])

\* A server keeps every entry that it has acknowledged, unless the leader of its current
\* term lacks one of them. In that case, it keeps all entries that match that leader's
\* log.
AcknowledgedEntriesKept(i) ==
  log'[i] # log[i] =>
    LET kept == CommonPrefixLength(log[i], log'[i])
    IN  \/ \A t \in Term :
             kept >= Min(acknowledged[t][i], CommonPrefixLength(log[i], leaderLog[t]))
        \/ \E l \in leaders :
             l[1] = currentTerm'[i] /\ kept >= CommonPrefixLength(log[i], leaderLog[l[1]])

\* A server acknowledges entries only in its current term, and only as far as its log
\* matches the log of that term's leader.
AcknowledgedEntriesHeld(i) ==
  \A t \in Term : acknowledged'[t][i] # acknowledged[t][i] =>
    /\ currentTerm'[i] = t
    /\ acknowledged'[t][i] <= CommonPrefixLength(log'[i], leaderLog'[t])

-----------------------------------------------------------------------------
(* Commitment (§5.3, §5.4.2)                                                   *)

\* The terms that server i has led and whose leaderCommit changes in this step.
CommitTerms(i) == {t \in Term : <<t, i>> \in leaders /\ leaderCommit'[t] # leaderCommit[t]}

\* A model with no membership changes may set this to TRUE, which relaxes IsCommitQuorum.
MembershipIsFixed == FALSE

\* TRUE if acknowledgments from the given servers are enough to commit an entry. With
\* fixed membership, these servers only have to intersect every election quorum, so
\* exactly half of an even number of servers is enough.
IsCommitQuorum(servers, configuration) ==
  IF MembershipIsFixed THEN ~IsQuorum(Server \ servers, configuration)
  ELSE IsQuorum(servers, configuration)

\* A leader commits only entries that a quorum has acknowledged in the leader's term. It may
\* use the configuration of its log as of any index from just before the last of those entries.
CommitQuorum(i) ==
  \A t \in CommitTerms(i) : \E n \in 0..Len(leaderLog[t]) :
    /\ leaderCommit'[t] <= n + 1
    /\ \E configuration \in ConfigurationsOf(SubSeq(leaderLog[t], 1, n), t) :
         IsCommitQuorum({j \in Server : acknowledged[t][j] >= leaderCommit'[t]}, configuration)

\* The last entry that a leader commits by counting replicas is from the leader's own term
\* (Figure 8).
CommitOwnTerm(i) == \A t \in CommitTerms(i) : leaderLog[t][leaderCommit'[t]].term = t

\* A server's commitIndex covers only entries that some leader has committed. It may lag
\* behind, and may decrease at any time.
CommitIndexBound(i) ==
  commitIndex'[i] # commitIndex[i] \/ log'[i] # log[i] =>
    (commitIndex[i] <= CommittedLength(log[i]))'

-----------------------------------------------------------------------------
(* Membership changes (§6, dissertation chapter 4)                             *)

\* The membership changes that server i appends in this step as the leader of term t. Each
\* is a record of the old configuration, its index, and the new configuration.
NewChanges(i, t) ==
  LET appended == {k \in (Len(PriorLog(i, t)) + 1)..Len(leaderLog'[t]) : IsChange(leaderLog'[t], k)}
      before(k) == LatestChangeIndex(leaderLog'[t], Max(0, k - 1))
  IN  {[old |-> ConfigurationAt(leaderLog'[t], before(k)), oldIndex |-> before(k),
        new |-> leaderLog'[t][k].configuration] : k \in appended}

\* A leader appends a configuration only after the previous one is committed.
OneChangeAtATime(i) ==
  \A t \in AppendTerms(i) : \A change \in NewChanges(i, t) :
    change.oldIndex <= CommittedThroughTerm(PriorLog(i, t), t)

\* Every quorum of a new configuration intersects every quorum of the previous one.
QuorumOverlap(i) ==
  \A t \in AppendTerms(i) : \A change \in NewChanges(i, t) : \A quorum \in SUBSET Server :
    IsQuorum(quorum, change.old) => ~IsQuorum(Server \ quorum, change.new)

\* A leader commits an entry from its own term before it appends a configuration, unless
\* every quorum of the new configuration is also a quorum of the old one. A joint
\* configuration can be followed only by its own C-new, which any leader may append
\* without committing an entry first. The rule is not needed with ConfigurationAppliedLate,
\* where only a committed change takes effect.
ChangeAfterOwnCommit(i) ==
  \A t \in AppendTerms(i) : \A change \in NewChanges(i, t) : ~ConfigurationAppliedLate =>
    IF IsJoint(change.old)
    THEN change.new.voters = change.old.newVoters /\ ~IsJoint(change.new)
    ELSE \/ leaderCommit[t] > 0
         \/ \A quorum \in SUBSET Server :
              IsQuorum(quorum, change.new) => IsQuorum(quorum, change.old)

-----------------------------------------------------------------------------
(* Read-only queries (§8, dissertation §6.4). A read changes no variable, so   *)
(* these two rules are state predicates. They must hold at the start of any    *)
(* read that the leader of term t serves, and the result must reflect every    *)
(* entry that the leader had committed by then.                                *)

\* TRUE if there is a quorum in which no server has voted in a term after t. A leader
\* learns this from heartbeat responses (ReadIndex) or from an unexpired lease.
ReadQuorum(t) ==
  \E configuration \in ConfigurationsOf(leaderLog[t], t) :
    IsQuorum({i \in Server : \A u \in Term : u > t => votes[u][i] = Nil}, configuration)

\* TRUE if the leader of term t has committed an entry from its own term.
ReadAfterOwnCommit(t) == leaderCommit[t] > 0

-----------------------------------------------------------------------------
(* Well-formed steps. These conditions define the meaning of the variables.    *)
(* The rules above are sufficient for safety only in steps that meet them.     *)

\* Server i changes only its own state, and only the history of term t.
ChangesOwnState(i, t) ==
  /\ currentTerm'  = [currentTerm  EXCEPT ![i]    = currentTerm'[i]]
  /\ log'          = [log          EXCEPT ![i]    = log'[i]]
  /\ commitIndex'  = [commitIndex  EXCEPT ![i]    = commitIndex'[i]]
  /\ votes'        = [votes        EXCEPT ![t][i] = votes'[t][i]]
  /\ acknowledged' = [acknowledged EXCEPT ![t][i] = acknowledged'[t][i]]
  /\ leaderLog'    = [leaderLog    EXCEPT ![t]    = leaderLog'[t]]
  /\ leaderCommit' = [leaderCommit EXCEPT ![t]    = leaderCommit'[t]]
  /\ leaders' = leaders \/ leaders' = leaders \cup {<<t, i>>}

\* TRUE if the step is a well-formed step of server i that concerns term t.
IsWellFormed(i, t) ==
  /\ ChangesOwnState(i, t)
  \* A vote for another server records the log end that the candidate claimed.
  /\ votes'[t][i] # votes[t][i] =>
       votes'[t][i].candidate = i \/ votes'[t][i] = votes[t][votes'[t][i].candidate]
  \* Only a term's leader appends and commits in that term, starting from its own log.
  /\ <<t, i>> \notin leaders' => leaderLog'[t] = leaderLog[t]
  /\ <<t, i>> \notin leaders => leaderCommit'[t] = leaderCommit[t]
  /\ BecomesLeader(i, t) => IsPrefix(log[i], leaderLog'[t])
  \* Acknowledgments and commits cannot be withdrawn.
  /\ acknowledged'[t][i] >= acknowledged[t][i]
  /\ leaderCommit'[t] >= leaderCommit[t]
  /\ leaderCommit'[t] <= Len(leaderLog[t])
  /\ MembershipIsFixed /\ t \in AppendTerms(i) => NewChanges(i, t) = {}

StepsAreWellFormed == [][\E i \in Server, t \in Term : IsWellFormed(i, t)]_ruleVars
=============================================================================
