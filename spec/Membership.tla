----------------------------- MODULE Membership -----------------------------
(* The parts of membership changes that joint consensus and single-server      *)
(* changes share (§6, dissertation chapter 4). Only one change can be in       *)
(* progress at a time. A new server can first join as a learner (a non-voting  *)
(* member) and catch up with the leader's log in rounds (dissertation §4.2.1). *)
EXTENDS Terms

\* TRUE if server i knows that the latest configuration in its log is committed. With
\* ConfigurationAppliedLate, it must also have applied that configuration.
LatestIsCommitted(i) ==
  LatestConfigurationIndex(i, LastIndex(i)) <=
    IF ConfigurationAppliedLate THEN lastApplied[i] ELSE commitIndex[i]

\* TRUE if the log of server i shows no membership change in progress.
IsSettled(i) ==
  /\ LatestIsCommitted(i)
  /\ ~IsJoint(LatestConfiguration(i, LastIndex(i)))

\* TRUE if server i is a leader that may start a membership change.
\*
\* With SingleServerChanges, the leader must first commit an entry from its own term.
\* Otherwise, leaders of different terms could make competing changes whose quorums do not
\* intersect. The dissertation omits this condition, which Ongaro added on the raft-dev
\* mailing list in 2015.
MayChange(i) ==
  /\ JointConsensus \/ SingleServerChanges
  /\ role[i] = "Leader"
  /\ transferTarget[i] = Nil
  /\ i \in Voters(ConfigurationOf(i))
  /\ IsSettled(i)
  /\ SingleServerChanges =>
       commitIndex[i] > 0 /\ TermAt(i, commitIndex[i]) = currentTerm[i]

\* The first index that leader i knows to have its own term, or its last index + 1 if there
\* is none. BecomeLeader set nextIndex to this index, unless it has been compacted since.
TermStart(i) ==
  Max(0, (LastIndex(i) + 1) - Cardinality({k \in KnownIndexes(i) : TermAt(i, k) = currentTerm[i]}))

\* A per-peer variable of leader i, with the value n for each server that joins the cluster
\* in the given configuration.
ResetJoining(progress, i, configuration, n) ==
  LET joining == Members(configuration) \ Members(ConfigurationOf(i))
  IN  [progress EXCEPT ![i] = [j \in Peers(i) |-> IF j \in joining THEN n ELSE progress[i][j]]]

\* Leader i appends a configuration entry to its log. With ProgressReset, a server that
\* joins does not inherit the progress from an earlier membership.
AppendConfiguration(i, configuration) ==
  /\ log' = [log EXCEPT ![i] =
       Append(@, [term |-> currentTerm[i], configuration |-> configuration])]
  /\ WriteLog(i)
  /\ nextIndex' =
       IF ProgressReset THEN ResetJoining(nextIndex, i, configuration, TermStart(i)) ELSE nextIndex
  /\ matchIndex' =
       IF ProgressReset THEN ResetJoining(matchIndex, i, configuration, 0) ELSE matchIndex
  /\ snapshotOffset' =
       IF ProgressReset THEN ResetJoining(snapshotOffset, i, configuration, 0) ELSE snapshotOffset
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, commitVars, role,
                 heardFromLeader, candidateVars, transferTarget, readVars>>

\* Leader i adds server j as a learner. It clears roundEnd, so that a catch-up round from
\* an earlier membership of j does not count.
AddLearner(i, j) ==
  LET configuration == ConfigurationOf(i) IN
  /\ MayChange(i)
  /\ j \notin Members(configuration)
  /\ AppendConfiguration(i, [configuration EXCEPT !.learners = @ \cup {j}])
  /\ roundEnd' = [roundEnd EXCEPT ![i][j] = 0]

\* Leader i removes learner j from the cluster.
RemoveLearner(i, j) ==
  LET configuration == ConfigurationOf(i) IN
  /\ MayChange(i)
  /\ j \in configuration.learners
  /\ AppendConfiguration(i, [configuration EXCEPT !.learners = @ \ {j}])
  /\ UNCHANGED roundEnd

\* Leader i starts a catch-up round for learner j, once any previous round is complete.
\* The round ends when j has every entry that is now in the leader's log. The host, which
\* has the clock, decides how many rounds to run and how long the last one may take.
StartRound(i, j) ==
  /\ CatchUp
  /\ role[i] = "Leader"
  /\ j \in ConfigurationOf(i).learners \ {i}
  /\ matchIndex[i][j] >= roundEnd[i][j]
  /\ roundEnd' = [roundEnd EXCEPT ![i][j] = LastIndex(i)]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, transferTarget, readVars>>

\* TRUE if leader i may make server j a voter. With CatchUp, j must be a learner that has
\* completed its latest catch-up round.
HasCaughtUp(i, j) ==
  CatchUp => /\ j \in ConfigurationOf(i).learners
             /\ roundEnd[i][j] > 0
             /\ matchIndex[i][j] >= roundEnd[i][j]

\* Leader i steps down once a configuration in which it is not a voter is committed. Until
\* then, it manages the cluster without counting itself toward majorities (§6). This is an
\* internal action.
StepDown(i) ==
  /\ role[i] = "Leader"
  /\ IsSettled(i)
  /\ i \notin Voters(ConfigurationOf(i))
  /\ BecomeFollower(i, FALSE)
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars>>
=============================================================================
