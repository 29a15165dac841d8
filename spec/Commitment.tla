----------------------------- MODULE Commitment -----------------------------
(* Committing and applying entries (§5.3, §5.4.2). A leader commits an entry   *)
(* from its own term once a majority of the servers store it, which also       *)
(* commits all earlier entries. Every server applies committed entries to its  *)
(* state machine in log order.                                                 *)
EXTENDS Terms, StateMachine

\* The highest index of its log that leader i knows to be durable on server j.
ReplicatedTo(i, j) == IF j = i THEN DurableIndex(i) ELSE matchIndex[i][j]

\* Leader i commits its log through index N. The entry at N must be from the current term,
\* because an entry from an earlier term can be overwritten even after it reaches a
\* majority (§5.4.2, Figure 8). This is an internal action.
\*
\* A leader that is being removed from the configuration does not count itself (§6).
AdvanceCommitIndex(i, N) ==
  /\ role[i] = "Leader"
  /\ N > commitIndex[i]
  /\ N <= LastIndex(i)
  /\ TermAt(i, N) = currentTerm[i]
  /\ IsQuorum({j \in Server : ReplicatedTo(i, j) >= N}, ConfigurationOf(i))
  /\ commitIndex' = [commitIndex EXCEPT ![i] = N]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, lastApplied, machine, roleVars>>

\* Server i applies its next committed entry to its state machine. This is an internal
\* action.
ApplyEntry(i) ==
  /\ lastApplied[i] < commitIndex[i]
  /\ LET index == lastApplied[i] + 1
     IN
     /\ lastApplied' = [lastApplied EXCEPT ![i] = index]
     /\ machine'     = [machine     EXCEPT ![i] = Applied(@, EntryAt(i, index), index)]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitIndex, roleVars>>
=============================================================================
