----------------------------- MODULE CheckQuorum -----------------------------
(* CheckQuorum (dissertation §6.2, §4.2.3). A leader that stops getting        *)
(* responses from a quorum steps down, so that its clients can look for a new  *)
(* leader. A server that is in contact with a leader disregards RequestVote    *)
(* requests (see IsDisregarded in the Terms module).                           *)
(*                                                                             *)
(* The specification has no clock, so contact with a leader or a quorum can    *)
(* time out at any moment. Safety does not depend on the length of a timeout.  *)
(* Only leases need a timing assumption, which LeaseMayDependOn states.        *)
EXTENDS Terms

\* TRUE if a leader's unexpired lease depends on a response from server j, or would once a
\* response that is in flight arrives.
\*
\* This operator models the bound on clock drift (dissertation §6.4.1). A lease is timed
\* from before the leader sends its request, and the contact timeout of j from when j
\* receives that request, so the lease expires first. Server j cannot evaluate this
\* condition, which is an assumption about the environment.
LeaseMayDependOn(j) ==
  \E i \in Server :
    /\ leaseWindow[i] = "Open"
    /\ \/ j \in readAcks[i]
       \/ \E m \in DOMAIN messages :
            /\ m.type = "AppendEntriesResponse"
            /\ m.source = j
            /\ m.dest = i
            /\ m.term = currentTerm[i]
            /\ m.readRound = readRound[i]

\* The minimum election timeout has passed since server i last heard from a leader.
LeaderContactLapsed(i) ==
  /\ heardFromLeader[i]
  /\ ~LeaseMayDependOn(i)
  /\ heardFromLeader' = [heardFromLeader EXCEPT ![i] = FALSE]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, role, commitVars, candidateVars,
                 leaderVars>>

\* Leader i steps down because an election timeout has passed without responses from a
\* quorum. A leader that forms a quorum by itself never times out.
QuorumContactLapsed(i) ==
  /\ CheckQuorum
  /\ role[i] = "Leader"
  /\ ~IsQuorum({i}, ConfigurationOf(i))
  /\ BecomeFollower(i, FALSE)
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars>>
=============================================================================
