----------------------------- MODULE ReadIndex -----------------------------
(* Linearizable read-only queries that do not append to the log (§8,           *)
(* dissertation §6.4). A leader may have been replaced without knowing it, so  *)
(* before it serves a read, it must hear from a quorum in response to requests *)
(* sent after the read arrived. One such exchange is called a read round.      *)
(* Every AppendEntries request carries the current round number, and the       *)
(* response echoes it.                                                         *)
EXTENDS Terms

\* Leader i starts a read round and records its commitIndex as the read index. It must
\* already have committed an entry from its own term, because until then its commitIndex
\* may lag behind entries that earlier leaders committed (dissertation §6.4, step 1).
\* Reads that were waiting for the previous round now wait for this one.
BeginReadRound(i) ==
  /\ ReadIndex
  /\ role[i] = "Leader"
  /\ TermAt(i, commitIndex[i]) = currentTerm[i]
  /\ readRound'   = [readRound   EXCEPT ![i] = @ + 1]
  /\ readIndex'   = [readIndex   EXCEPT ![i] = commitIndex[i]]
  /\ readAcks'    = [readAcks    EXCEPT ![i] = NoAcks]
  /\ leaseWindow' = [leaseWindow EXCEPT ![i] = IF LeaseRead /\ @ = "Closed" THEN "Open" ELSE @]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd,
                 transferTarget>>

\* TRUE if a quorum has acknowledged i as leader since its current read round began.
IsConfirmed(i) == IsQuorum({i} \cup readAcks[i], ConfigurationOf(i))

\* Leader i serves all waiting reads from its state machine, once the round is confirmed
\* and it has applied its log through the read index. This is an internal action.
ServeRead(i) ==
  /\ role[i] = "Leader"
  /\ readIndex[i] > 0
  /\ lastApplied[i] >= readIndex[i]
  /\ IsConfirmed(i)
  /\ readIndex' = [readIndex EXCEPT ![i] = 0]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd,
                 transferTarget, readRound, readAcks, leaseWindow>>
=============================================================================
