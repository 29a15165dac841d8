----------------------------- MODULE MCPromises -----------------------------
(* Promises, bounded for model checking: a step tries every value, and may do  *)
(* whatever keeps every promise. A promise that a model replaces by NotKept    *)
(* breaks a property: expected.json says where, which, and in how many states. *)
EXTENDS Promises

CONSTANT
  MaxLog  \* bound on Len(log[i])

\* Who may lead a term, who has to do with that leader, and what its entries may bring. A model
\* says this beforehand, or it would be too large.
Campaigners(t)    == Server
InTouch(t)        == Server
Values(t)         == {"x"}
Configurations(t) == {}

None(t)              == {}
OnlyInTheFirst(t)    == IF t = 1 THEN {"x"} ELSE {}
OnlyInTheFirstTwo(t) == IF t <= 2 THEN {"x"} ELSE {}

\* s1 leads the first term and s3 the second, both by the vote of s2.
FirstThenThird(t)    == {IF t = 1 THEN "s1" ELSE "s3"}
TheSecondIsInBoth(t) == {"s2"} \cup FirstThenThird(t)

\* The same among four servers, of which s4 takes no entry: what is committed, s1 and s2 have alone.
AllButTheOther(t) == {"s2", "s4"} \cup FirstThenThird(t)
TheFourthOnlyVotes == log["s4"] = <<>>

OneEntryEach == \A t \in Term : Len(leaderLog[t]) <= t

\* The first leader makes the cluster consist of itself: at once, or by a joint configuration.
Simple(voters)           == [voters |-> voters, newVoters |-> {}]
Joint(voters, newVoters) == [voters |-> voters, newVoters |-> newVoters]
AllServers               == Simple(Server)
AloneAtOnce(t)           == IF t = 1 THEN {Simple({"s1"})} ELSE {}
AloneByJoint(t)          == IF t = 1 THEN {Simple({"s1"}), Joint(Server, {"s1"})} ELSE {}

\* s1 and s2 lead in turn, and keep what they have made; each term begins when the one before it has
\* a leader.
OddOrEven(t) == {IF t % 2 = 1 THEN "s1" ELSE "s2"}

InTurn ==
  /\ log["s1"] = leaderLog[1]
  /\ log["s2"] = leaderLog[2]
  /\ \A t \in Term \ {1} :
       (\E i \in Server : votes[t][i] # Nil) => \E l \in leaders : l[1] = t - 1

AcknowledgedOnlyIn(term) ==
  \A t \in Term \ {term} : \A i \in Server : acknowledged[t][i] = 0

\* Figure 8: both lead by the vote of s3, who takes nothing before the third term.
TheThirdIsInAll(t) == {"s3"} \cup OddOrEven(t)

AsInFigure8 ==
  /\ InTurn
  /\ AcknowledgedOnlyIn(3)
  /\ log["s3"] # <<>> => currentTerm["s3"] >= 3

\* The bug of 2015: each removes the other from four servers, and the first one does not know of the
\* second one's change.
InTouchIn2015(t) == CASE t = 1 -> {"s1", "s3", "s4"}
                      [] t = 2 -> {"s2", "s3", "s4"}
                      [] OTHER -> {"s1", "s4"}
RemovesTheOther(t) == IF t <= 2 THEN {Simple(InTouchIn2015(t))} ELSE {}

AsIn2015 ==
  /\ InTurn
  /\ AcknowledgedOnlyIn(2)
  /\ log["s4"] = <<>>

\* What takes the place of a promise that is not kept; and of what a server goes by, if a snapshot
\* comes without its configuration, for one.
NotKept(i)     == TRUE
AnyOfItsLog(a) == {ConfigurationAt(a, LatestConfigurationIndex(a, n)) : n \in 0..Len(a)}

\* An action that a model leaves out.
Never(i) == FALSE

-----------------------------------------------------------------------------
\* A promise about what does not change is kept; to say so saves time.
Promises(i) ==
  /\ TermNeverFalls(i)
  /\ votes' # votes => OneVote(i) /\ VoteBinds(i) /\ VoteForUpToDate(i)
  /\ votes' # votes \/ leaders' # leaders => AsksTruly(i)
  /\ leaders' # leaders => LedByVotes(i)
  /\ log' # log => FromALeader(i) /\ KeepsAcknowledged(i)
  /\ leaderLog' # leaderLog =>
       MadeByLeader(i) /\ OneChangeAtATime(i) /\ QuorumsMeet(i) /\ OwnTermFirst(i)
  /\ acknowledged' # acknowledged => AcknowledgesWhatItHas(i)
  /\ leaderCommit' # leaderCommit => CommitsOwnTerm(i) /\ CommitsByQuorum(i)
  /\ commitIndex' # commitIndex \/ log' # log => KnowsCommitted(i)

Entries ==
  UNION {[term : {t}, value : Values(t)] \cup [term : {t}, configuration : Configurations(t)] :
           t \in Term}
Logs == UNION {[1..n -> Entries] : n \in 0..MaxLog}
Ends == {EndOf(a) : a \in Logs}

Init ==
  /\ currentTerm  = [i \in Server |-> 0]
  /\ log          = [i \in Server |-> <<>>]
  /\ commitIndex  = [i \in Server |-> 0]
  /\ votes        = [t \in Term |-> [i \in Server |-> Nil]]
  /\ leaders      = {}
  /\ leaderLog    = [t \in Term |-> <<>>]
  /\ acknowledged = [t \in Term |-> [i \in Server |-> 0]]
  /\ leaderCommit = [t \in Term |-> 0]

\* What has to do with term t leaves the server in its own, or takes it there.
MayTakeTerm(i, t) ==
  \E term \in {currentTerm[i], t} : currentTerm' = [currentTerm EXCEPT ![i] = term]

\* For itself, or as another one has asked.
Vote(i, t) ==
  /\ \E candidate \in Campaigners(t), end \in Ends :
       LET vote == [candidate |-> candidate, end |-> end] IN
       /\ candidate = i \/ votes[t][candidate] = vote
       /\ votes[t][i] # vote
       /\ votes' = [votes EXCEPT ![t][i] = vote]
  /\ MayTakeTerm(i, t)
  /\ UNCHANGED <<log, commitIndex, leaders, leaderLog, acknowledged, leaderCommit>>

Lead(i, t) ==
  /\ i \in Campaigners(t)
  /\ <<t, i>> \notin leaders
  /\ votes[t][i] # Nil
  /\ leaders'   = leaders \cup {<<t, i>>}
  /\ leaderLog' = [leaderLog EXCEPT ![t] = log[i]]
  /\ MayTakeTerm(i, t)
  /\ UNCHANGED <<log, commitIndex, votes, acknowledged, leaderCommit>>

\* What a leader makes it has.
Make(i, t) ==
  /\ <<t, i>> \in leaders
  /\ \E a \in Logs \ {leaderLog[t]} : /\ leaderLog' = [leaderLog EXCEPT ![t] = a]
                                      /\ log'       = [log       EXCEPT ![i] = a]
  /\ MayTakeTerm(i, t)
  /\ UNCHANGED <<commitIndex, votes, leaders, acknowledged, leaderCommit>>

\* What a server takes, loses or removes from its log.
Change(i, t) ==
  /\ \E a \in Logs \ {log[i]} : log' = [log EXCEPT ![i] = a]
  /\ MayTakeTerm(i, t)
  /\ UNCHANGED <<commitIndex, votes, leaders, leaderLog, acknowledged, leaderCommit>>

Acknowledge(i, t) ==
  /\ \E n \in (acknowledged[t][i] + 1)..MaxLog :
       acknowledged' = [acknowledged EXCEPT ![t][i] = n]
  /\ MayTakeTerm(i, t)
  /\ UNCHANGED <<log, commitIndex, votes, leaders, leaderLog, leaderCommit>>

Commit(i, t) ==
  /\ <<t, i>> \in leaders
  /\ \E n \in (leaderCommit[t] + 1)..Len(leaderLog[t]) :
       leaderCommit' = [leaderCommit EXCEPT ![t] = n]
  /\ UNCHANGED <<currentTerm, log, commitIndex, votes, leaders, leaderLog, acknowledged>>

Learn(i) ==
  /\ \E n \in 0..Len(log[i]) \ {commitIndex[i]} : commitIndex' = [commitIndex EXCEPT ![i] = n]
  /\ UNCHANGED <<currentTerm, log, votes, leaders, leaderLog, acknowledged, leaderCommit>>

Next ==
  \E i \in Server :
    /\ \/ \E t \in Term : /\ i \in InTouch(t)
                          /\ \/ Vote(i, t) \/ Lead(i, t) \/ Make(i, t) \/ Change(i, t)
                             \/ Acknowledge(i, t) \/ Commit(i, t)
       \/ Learn(i)
    /\ Promises(i)

Spec == Init /\ [][Next]_promisesVars

-----------------------------------------------------------------------------
(* Figure 3, and what reads are to see *)

ElectionSafety == \A a, b \in leaders : a[1] = b[1] => a[2] = b[2]

LeaderAppendOnly ==
  [][\A l \in leaders : IsBeginningOf(leaderLog[l[1]], leaderLog'[l[1]])]_promisesVars

LogMatching ==
  \A i, j \in Server : \A k \in 1..Min(Len(log[i]), Len(log[j])) :
    log[i][k].term = log[j][k].term => SubSeq(log[i], 1, k) = SubSeq(log[j], 1, k)

CommittedIn(t) == SubSeq(leaderLog[t], 1, leaderCommit[t])

LeaderCompleteness ==
  \A t \in Term : \A l \in leaders : t < l[1] => IsBeginningOf(CommittedIn(t), leaderLog[l[1]])

Agree(a, b) == IsBeginningOf(a, b) \/ IsBeginningOf(b, a)

\* What server i may have applied.
Applied(i) == SubSeq(log[i], 1, Min(commitIndex[i], Len(log[i])))

StateMachineSafety ==
  \A t \in Term :
    /\ \A u \in Term : Agree(CommittedIn(t), CommittedIn(u))
    /\ \A i \in Server : Agree(CommittedIn(t), Applied(i))

\* No read that a leader answers is older than what was committed when it began.
ReadsAreCurrent ==
  \A t \in {l[1] : l \in leaders} : ReadsByQuorum(t) /\ ReadsOwnTerm(t)
    => \A u \in Term : leaderCommit[u] <= leaderCommit[t]
=============================================================================
