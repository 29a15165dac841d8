---------------------------- MODULE MCRandomRuns ----------------------------
(* The steps of MCSafetyRules, for random runs with bounds that are too large  *)
(* to explore. A test converts the runs to traces, in which the safety monitor *)
(* must find no violation.                                                     *)
EXTENDS MCSafetyRules

CONSTANT
  OnlyUsualSteps  \* TRUE if every step must satisfy IsUsual

\* Replacements for LogEnds, LogsToCreate and LogsToStore. The set Logs is too large to
\* enumerate here, and the rules reject nearly all of its members.
ActualLogEnds ==
  {LastTermAndIndex(log[i]) : i \in Server} \cup
  UNION {{votes[t][i].end : i \in {j \in Server : votes[t][j] # Nil}} : t \in Term}
OneMoreEntry(t) ==
  IF Len(leaderLog[t]) = MaxLog THEN {}
  ELSE {Append(leaderLog[t], entry) : entry \in {e \in Entries : e.term = t}}
PrefixesOfLeaderLogs(i) ==
  UNION {{SubSeq(leaderLog[t], 1, n) : n \in 0..Len(leaderLog[t])} : t \in Term}

\* Replacements for Values and Configurations.
TwoValues(t) == {"x", "y"}
VoterSets    == {{"s1", "s2"}, {"s1", "s2", "s3"}, {"s2", "s3", "s4"}, Server}
SimpleOrJoint(t) ==
  {Simple(voters) : voters \in VoterSets} \cup
  {Joint(voters, newVoters) : voters, newVoters \in VoterSets}

\* A leader appends a configuration only if it knows that the previous one is committed. The
\* monitor is stricter than the rules in this condition (docs/internals/safety-monitor.md).
LeaderKnowsOfCommit(i) ==
  \A t \in AppendTerms(i) : \A change \in NewChanges(i, t) :
    change.oldIndex <= SetMax({commitIndex[i], leaderCommit[t]})

\* TRUE if server i acts in its current term, and does not lower its commitIndex as a
\* leader. The monitor assumes this of a step that is not fully logged.
IsUsual(i, t) ==
  /\ currentTerm'[i] = t
  /\ <<t, i>> \in leaders => commitIndex'[i] >= commitIndex[i]

\* Some server takes the named action for term t. Grant, Replicate and AcknowledgeAll are
\* the special cases that lead to commits, so that a run can choose them more often.
Step(action, t) ==
  \E i \in Server :
    /\ CASE action = "Vote"           -> Vote(i, t)
         [] action = "Grant"          -> Vote(i, t) /\ votes'[t][i].candidate # i
         [] action = "BecomeLeader"   -> BecomeLeader(i, t)
         [] action = "CreateEntries"  -> CreateEntries(i, t)
         [] action = "ReplaceLog"     -> ReplaceLog(i, t)
         [] action = "Replicate"      -> ReplaceLog(i, t) /\ log'[i] = leaderLog[t]
         [] action = "Acknowledge"    -> Acknowledge(i, t)
         [] action = "AcknowledgeAll" -> Acknowledge(i, t) /\ acknowledged'[t][i] = Len(log[i])
         [] action = "Commit"         -> Commit(i, t)
         [] action = "SetCommitIndex" -> SetCommitIndex(i)
    /\ OnlyUsualSteps => IsUsual(i, t)
    /\ FollowsRules(i)
    /\ LeaderKnowsOfCommit(i)
=============================================================================
