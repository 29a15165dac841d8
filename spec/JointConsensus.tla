--------------------------- MODULE JointConsensus ---------------------------
(* Membership changes by joint consensus (§6). The cluster first moves from    *)
(* C-old to the joint configuration C-old,new, which requires separate         *)
(* majorities of the old and new voters. Once C-old,new is committed, the      *)
(* cluster moves to C-new. There is no point at which C-old and C-new can make *)
(* decisions independently.                                                    *)
EXTENDS Membership

\* Leader i starts a membership change by appending C-old,new. Learners that are in
\* newVoters become voters.
ChangeConfiguration(i, newVoters) ==
  LET configuration == ConfigurationOf(i) IN
  /\ JointConsensus
  /\ MayChange(i)
  /\ newVoters # configuration.voters
  /\ \A j \in newVoters \ configuration.voters : HasCaughtUp(i, j)
  /\ AppendConfiguration(i, [voters    |-> configuration.voters,
                             newVoters |-> newVoters,
                             learners  |-> configuration.learners \ newVoters])
  /\ UNCHANGED roundEnd

\* Leader i appends C-new once C-old,new is committed. It completes the change even if an
\* earlier leader started it. This is an internal action.
AppendNewConfiguration(i) ==
  LET joint == ConfigurationOf(i) IN
  /\ role[i] = "Leader"
  /\ transferTarget[i] = Nil
  /\ IsJoint(joint)
  /\ LatestIsCommitted(i)
  /\ AppendConfiguration(i, [voters    |-> joint.newVoters,
                             newVoters |-> {},
                             learners  |-> joint.learners])
  /\ UNCHANGED roundEnd
=============================================================================
