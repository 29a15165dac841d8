-------------------------------- MODULE Terms --------------------------------
(* Terms (§5.1). Terms act as a logical clock that lets servers detect stale   *)
(* leaders and candidates. Every message carries a term. A server that sees a  *)
(* higher term than its own adopts that term and becomes a follower.           *)
EXTENDS Network, Configuration, Storage

\* Makes server i a follower and resets its candidate and leader state. Sets
\* heardFromLeader[i] to hears, which can be TRUE only with LeaseRead.
BecomeFollower(i, hears) ==
  /\ role'               = [role               EXCEPT ![i] = "Follower"]
  /\ heardFromLeader'    = [heardFromLeader    EXCEPT ![i] = hears]
  /\ votesGranted'       = [votesGranted       EXCEPT ![i] = NoVotes]
  /\ leadershipTransfer' = [leadershipTransfer EXCEPT ![i] = FALSE]
  /\ nextIndex'          = [nextIndex          EXCEPT ![i] = FirstNextIndex(i)]
  /\ matchIndex'         = [matchIndex         EXCEPT ![i] = NoMatchIndex(i)]
  /\ snapshotOffset'     = [snapshotOffset     EXCEPT ![i] = NoOffsets(i)]
  /\ roundEnd'           = [roundEnd           EXCEPT ![i] = NoRounds(i)]
  /\ transferTarget'     = [transferTarget     EXCEPT ![i] = Nil]
  /\ readRound'          = [readRound          EXCEPT ![i] = 0]
  /\ readIndex'          = [readIndex          EXCEPT ![i] = 0]
  /\ readAcks'           = [readAcks           EXCEPT ![i] = NoAcks]
  /\ leaseWindow'        = [leaseWindow        EXCEPT ![i] = "Closed"]

\* TRUE if servers track leader contact in heardFromLeader. Only PreVote and CheckQuorum
\* need this information.
TracksLeaderContact == PreVote \/ CheckQuorum

\* TRUE if server i believes that there is a current leader: either i is the leader, or its
\* contact with a leader has not yet timed out.
HearsFromLeader(i) == role[i] = "Leader" \/ heardFromLeader[i]

\* TRUE if the recipient must disregard RequestVote request m, neither adopting its term nor
\* replying (§6, dissertation §4.2.3). With CheckQuorum, a server that believes there is a
\* current leader disregards requests with a higher term. This rule, also known as leader
\* stickiness, keeps a removed or partitioned server from deposing a healthy leader with
\* its requests. A leadership transfer is exempt because the leader asked for the election.
\*
\* With LeaseRead, the rule applies whatever the request's term. The recipient may already
\* have adopted the candidate's term from another message, and its vote could elect a new
\* leader while the old leader's lease is still valid.
IsDisregarded(m) ==
  /\ CheckQuorum
  /\ m.type = "RequestVoteRequest"
  /\ m.term > currentTerm[m.dest] \/ LeaseRead
  /\ HearsFromLeader(m.dest)
  /\ ~m.leadershipTransfer

\* TRUE if m is a PreVote request or a response that grants one. These messages carry the
\* term that the pre-candidate would use in its election. The pre-candidate has not started
\* that term, so the recipient must not adopt it (dissertation §9.6).
IsOfNoTerm(m) ==
  \/ m.type = "PreVoteRequest"
  \/ m.type = "PreVoteResponse" /\ m.voteGranted

\* TRUE if the recipient must adopt m's higher term before it handles m (§5.1).
TermComesFirst(m) ==
  /\ m.term > currentTerm[m.dest]
  /\ ~IsDisregarded(m)
  /\ ~IsOfNoTerm(m)

\* The recipient of m adopts m's higher term, clears its vote, and becomes a follower
\* (Figure 2, "All Servers"). The message stays in the network so that its handler can
\* process it in the new term. This is an internal action: the server takes it on its own.
\*
\* With LeaseRead, heardFromLeader is preserved. The higher term may come from a candidate
\* that has not won, and the leader's lease may still depend on this server withholding its
\* vote (dissertation §6.4.1).
UpdateTerm(m) ==
  LET i == m.dest IN
  /\ TermComesFirst(m)
  /\ currentTerm' = [currentTerm EXCEPT ![i] = m.term]
  /\ votedFor'    = [votedFor    EXCEPT ![i] = Nil]
  /\ BecomeFollower(i, LeaseRead /\ heardFromLeader[i])
  /\ UNCHANGED <<messages, logVars, snapshotVars, commitVars>>
=============================================================================
