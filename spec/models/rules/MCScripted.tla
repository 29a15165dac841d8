----------------------------- MODULE MCScripted -----------------------------
(* Three runs that are too long for the bounded models to find. Each one       *)
(* violates Figure 3 if a single condition in the SafetyRules module is        *)
(* weakened, and is blocked if it is not. A script only chooses among the      *)
(* actions of MCSafetyRules.                                                   *)
EXTENDS MCSafetyRules

CONSTANT Script  \* a sequence of <<server, action, term, argument>>
VARIABLE next    \* the index in Script of the next step

Take(i, action, t, x) ==
  /\ CASE action = "Vote"           -> Vote(i, t) /\ votes'[t][i].candidate = x
       [] action = "Campaign"       -> Vote(i, t) /\ votes'[t][i] = [candidate |-> i, end |-> x]
       [] action = "BecomeLeader"   -> BecomeLeader(i, t)
       [] action = "CreateEntries"  -> CreateEntries(i, t) /\ log'[i] = x
       [] action = "ReplaceLog"     -> ReplaceLog(i, t) /\ log'[i] = x
       [] action = "Acknowledge"    -> Acknowledge(i, t) /\ acknowledged'[t][i] = x
       [] action = "Commit"         -> Commit(i, t) /\ leaderCommit'[t] = x
       [] action = "SetCommitIndex" -> SetCommitIndex(i) /\ commitIndex'[i] = x
  /\ currentTerm'[i] = SetMax({t, currentTerm[i]})
  /\ FollowsRules(i)

ScriptNext ==
  /\ next <= Len(Script)
  /\ next' = next + 1
  \* The quantifier keeps a primed expression in a rule from referring to the following step.
  /\ \E step \in {Script[next]} : Take(step[1], step[2], step[3], step[4])

ScriptSpec == Init /\ next = 1 /\ [][ScriptNext]_<<ruleVars, next>>

\* Weakened replacements for EndsBeforeTerm and CommittedThroughTerm.
EndsInAnyTerm(a, t)      == TRUE
CommittedInAnyTerm(a, t) == CommittedLength(a)

\* Script fragments. In Elect, the first voter is the candidate.
Votes(t, voters) == [k \in 1..Len(voters) |-> <<voters[k], "Vote", t, voters[1]>>]
Lead(i, t)       == << <<i, "BecomeLeader", t, Nil>> >>
Elect(t, voters) == Votes(t, voters) \o Lead(voters[1], t)
Create(i, t, a)  == << <<i, "CreateEntries", t, a>> >>
Receive(i, t, a) == << <<i, "ReplaceLog", t, a>> >>
Ack(i, t, a)     == << <<i, "Acknowledge", t, Len(a)>> >>
Store(i, t, a)   == Receive(i, t, a) \o Ack(i, t, a)
Propose(i, t, a) == Create(i, t, a) \o Ack(i, t, a)
Decide(i, t, n)  == << <<i, "Commit", t, n>> >>

X(t) == [term |-> t, value |-> "x"]

\* After term 2 has committed two entries, s2 is elected in term 1 and appends an entry.
\* Its log then appears less up to date than that of s3, which lacks a committed entry.
LeadsEarlierTerm ==
  LET two == <<X(2), X(2)>>
      three == <<X(2), X(3)>>
  IN  Elect(2, <<"s1", "s2">>) \o Propose("s1", 2, two) \o Store("s2", 2, two)
        \o Receive("s3", 2, <<X(2)>>) \o Decide("s1", 2, 2)
        \o Elect(1, <<"s2", "s1">>) \o Create("s2", 1, Append(two, X(1)))
        \o Elect(3, <<"s3", "s2">>) \o Propose("s3", 3, three) \o Store("s2", 3, three)
        \o Decide("s3", 3, 2)

\* The membership change of Figure 10, started in term 1.
OldVoters   == Simple({"s1", "s2", "s3"})
JointEntry  == [term |-> 1, configuration |-> Joint(OldVoters.voters, {"s3", "s4", "s5"})]
NewEntry    == [term |-> 1, configuration |-> Simple({"s3", "s4", "s5"})]
Figure10(t) == IF t = 1 THEN {JointEntry.configuration, NewEntry.configuration} ELSE {}

\* The deposed leader s1 leaves the joint configuration because term 3 has committed it.
\* s1 then commits with old acknowledgments that were not a joint quorum.
DeposedLeaderLeavesJoint ==
  LET one == <<JointEntry, X(1)>>
      three == <<JointEntry, X(3)>>
  IN  Elect(1, <<"s1", "s2">>) \o Create("s1", 1, one)
        \o Store("s4", 1, one) \o Store("s5", 1, one)
        \o Elect(2, <<"s2", "s3">>) \o Receive("s4", 2, <<>>) \o Receive("s3", 1, <<JointEntry>>)
        \o Elect(3, <<"s3", "s2", "s4">>) \o Propose("s3", 3, three)
        \o Store("s2", 3, three) \o Store("s4", 3, three) \o Decide("s3", 3, 2)
        \o Create("s1", 1, Append(one, NewEntry)) \o Decide("s1", 1, 2)

\* With ConfigurationAppliedLate, s5 becomes a second leader of term 2 by using a
\* configuration that was committed only in term 3.
CandidateUsesLaterCommit ==
  LET joint == <<JointEntry>>
      new == <<JointEntry, NewEntry>>
      three == Append(new, X(3))
  IN  Elect(1, <<"s3", "s2">>) \o Propose("s3", 1, joint) \o Store("s2", 1, joint)
        \o Decide("s3", 1, 1) \o Create("s3", 1, new) \o Receive("s5", 1, new)
        \o Elect(2, <<"s2", "s1">>) \o Votes(2, <<"s5", "s4">>)
        \o Elect(3, <<"s3", "s1", "s4">>) \o Propose("s3", 3, three)
        \o Store("s1", 3, three) \o Store("s4", 3, three) \o Decide("s3", 3, 3)
        \o Lead("s5", 2)
=============================================================================
