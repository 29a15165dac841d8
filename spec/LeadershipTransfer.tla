------------------------- MODULE LeadershipTransfer -------------------------
(* Leadership transfer (dissertation §3.10). The leader stops accepting new    *)
(* entries, brings the target's log up to date, and sends it a TimeoutNow      *)
(* request. The target starts an election immediately, skipping PreVote. Other *)
(* servers consider its RequestVote requests even if they are still in contact *)
(* with the leader.                                                            *)
EXTENDS LeaderElection

\* Leader i starts transferring leadership to voter j.
TransferLeadership(i, j) ==
  /\ LeadershipTransfer
  /\ role[i] = "Leader"
  /\ transferTarget[i] = Nil
  /\ j \in Voters(ConfigurationOf(i)) \ {i}
  /\ transferTarget' = [transferTarget EXCEPT ![i] = j]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, role, heardFromLeader, commitVars,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd, readVars>>

\* Leader i abandons a transfer that did not complete in time, and accepts new entries
\* again.
AbortTransfer(i) ==
  /\ role[i] = "Leader"
  /\ transferTarget[i] # Nil
  /\ transferTarget' = [transferTarget EXCEPT ![i] = Nil]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, role, heardFromLeader, commitVars,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd, readVars>>

\* Leader i tells the target, whose log is now up to date, to start an election.
\*
\* With LeaseRead, the leader gives up leases for the rest of its term. The request can be
\* delayed indefinitely, and the election that it triggers bypasses the leader stickiness
\* that leases depend on (dissertation §6.4.1).
TimeoutNow(i) ==
  /\ role[i] = "Leader"
  /\ transferTarget[i] # Nil
  /\ matchIndex[i][transferTarget[i]] = LastIndex(i)
  /\ Send([type   |-> "TimeoutNowRequest",
           source |-> i,
           dest   |-> transferTarget[i],
           term   |-> currentTerm[i]])
  /\ leaseWindow' = [leaseWindow EXCEPT ![i] = IF LeaseRead THEN "GivenUp" ELSE @]
  /\ UNCHANGED <<persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, snapshotOffset, roundEnd,
                 transferTarget, readRound, readIndex, readAcks>>

\* The recipient of TimeoutNow request m starts an election. It ignores the request if m
\* has an earlier term, or if the recipient is the leader or may not campaign.
HandleTimeoutNowRequest(m) ==
  LET i == m.dest
      campaigns == /\ m.term = currentTerm[i]
                   /\ role[i] # "Leader"
                   /\ MayCampaign(i)
  IN
  /\ m.type = "TimeoutNowRequest"
  /\ m.term <= currentTerm[i]
  /\ IF campaigns THEN BeginElection(i, TRUE) ELSE UNCHANGED serverVars
  /\ Discard(m)
=============================================================================
