------------------------------- MODULE Restart -------------------------------
(* Crash recovery (§5.5, Figure 2). A server that crashes loses its volatile   *)
(* state, keeps its persistent state, and restarts as a follower.              *)
EXTENDS Terms

\* Server i crashes and restarts in a single step. It keeps currentTerm, votedFor and its
\* log. It must learn again which entries are committed, and apply them again to rebuild
\* its state machine.
\*
\* With Compaction, it starts from its snapshot. With ConfigurationAppliedLate, commitVars
\* are durable, so that a restart cannot revert the server to an older configuration. With
\* LeaseRead, the server assumes that it has just heard from a leader, whose lease may
\* depend on it.
Restart(i) ==
  /\ BecomeFollower(i, LeaseRead)
  /\ IF ConfigurationAppliedLate
     THEN UNCHANGED commitVars
     ELSE /\ commitIndex' = [commitIndex EXCEPT ![i] = LastIncluded(i)]
          /\ lastApplied' = [lastApplied EXCEPT ![i] = LastIncluded(i)]
          /\ machine'     = [machine     EXCEPT ![i] = snapshot[i].machine]
  /\ incoming' = [incoming EXCEPT ![i] = NoIncomingSnapshot]
  /\ RecoverLog(i)
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>
=============================================================================
