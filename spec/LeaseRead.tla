----------------------------- MODULE LeaseRead -----------------------------
(* Lease-based reads (dissertation §6.4.1). A server that confirms a read      *)
(* round does not vote for another candidate for the minimum election timeout. *)
(* Once a quorum has confirmed a round, no new leader can be elected for that  *)
(* long, measured from the start of the round. During this lease, the leader   *)
(* serves reads without contacting other servers.                              *)
(*                                                                             *)
(* Leases are safe only if clock drift is bounded. LeaseMayDependOn in the     *)
(* CheckQuorum module states this assumption.                                  *)
EXTENDS ReadIndex, CheckQuorum

\* The lease from the current read round of leader i expires.
LeaseLapsed(i) ==
  /\ leaseWindow[i] = "Open"
  /\ leaseWindow' = [leaseWindow EXCEPT ![i] = "Closed"]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd,
                 transferTarget, readRound, readIndex, readAcks>>

\* TRUE if a quorum has confirmed the current read round of leader i, and the lease from
\* that round has not expired.
HoldsLease(i) == leaseWindow[i] = "Open" /\ IsConfirmed(i)

\* Leader i serves a read immediately under its lease. Its commitIndex is up to date,
\* because a read round can begin only after the leader has committed an entry from its
\* own term.
ServeLeaseRead(i) ==
  /\ HoldsLease(i)
  /\ lastApplied[i] = commitIndex[i]
  /\ UNCHANGED vars
=============================================================================
