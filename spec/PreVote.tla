------------------------------ MODULE PreVote ------------------------------
(* PreVote (dissertation §9.6). Before a server starts an election, it asks    *)
(* the other voters whether they would vote for it. This phase does not        *)
(* increment any term or record any vote. A server that cannot win, because    *)
(* its log is out of date or the others are in contact with a leader,          *)
(* therefore does not disrupt the cluster.                                     *)
EXTENDS LeaderElection

\* The election timer of server i expires, and i starts a pre-vote. A candidate or
\* pre-candidate that times out starts over in the same way.
BecomePreCandidate(i) ==
  /\ PreVote
  /\ role[i] # "Leader"
  /\ ~heardFromLeader[i]
  /\ MayCampaign(i)
  /\ role'               = [role               EXCEPT ![i] = "PreCandidate"]
  /\ votesGranted'       = [votesGranted       EXCEPT ![i] = {i}]
  /\ leadershipTransfer' = [leadershipTransfer EXCEPT ![i] = FALSE]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, heardFromLeader, commitVars, leaderVars>>

\* Pre-candidate i asks server j for a pre-vote. The request carries the term that i would
\* use in its election.
RequestPreVote(i, j) ==
  /\ role[i] = "PreCandidate"
  /\ j \in Voters(ConfigurationOf(i)) \ {i}
  /\ Send([type         |-> "PreVoteRequest",
           source       |-> i,
           dest         |-> j,
           term         |-> currentTerm[i] + 1,
           lastLogIndex |-> LastIndex(i),
           lastLogTerm  |-> LastTerm(i)])
  /\ UNCHANGED serverVars

\* TRUE if server i would vote for the sender of m in the proposed term, and is not in
\* contact with a leader.
GrantsPreVote(m, i) ==
  /\ \/ m.term > currentTerm[i]
     \/ m.term = currentTerm[i] /\ votedFor[i] \in {Nil, m.source}
  /\ UpToDate(m, i)
  /\ ~HearsFromLeader(i)

\* The recipient of PreVote request m replies without changing its own state. A granted
\* response carries the proposed term. A denial carries the recipient's current term, so
\* that a pre-candidate with a stale term can adopt it.
HandlePreVoteRequest(m) ==
  LET i     == m.dest
      grant == GrantsPreVote(m, i)
  IN
  /\ m.type = "PreVoteRequest"
  /\ Reply([type        |-> "PreVoteResponse",
            source      |-> i,
            dest        |-> m.source,
            term        |-> IF grant THEN m.term ELSE currentTerm[i],
            voteGranted |-> grant],
           m)
  /\ UNCHANGED serverVars

\* A pre-candidate records a pre-vote that was granted for its next term. Any other
\* response is discarded.
HandlePreVoteResponse(m) ==
  LET i == m.dest
      counts == /\ role[i] = "PreCandidate"
                /\ m.term = currentTerm[i] + 1
                /\ m.voteGranted
  IN
  /\ m.type = "PreVoteResponse"
  /\ ~TermComesFirst(m)
  /\ votesGranted' = [votesGranted EXCEPT ![i] = IF counts THEN @ \cup {m.source} ELSE @]
  /\ Discard(m)
  /\ UNCHANGED <<persistentVars, snapshotVars, role, heardFromLeader, commitVars,
                 leadershipTransfer, leaderVars>>

\* Pre-candidate i has pre-votes from a quorum and starts the real election. This is an
\* internal action.
BecomeCandidate(i) ==
  /\ role[i] = "PreCandidate"
  /\ IsQuorum(votesGranted[i], ConfigurationOf(i))
  /\ BeginElection(i, FALSE)
  /\ UNCHANGED messages
=============================================================================
