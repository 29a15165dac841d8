-------------------------------- MODULE Raft --------------------------------
(* The Raft consensus algorithm, as described in "In Search of an              *)
(* Understandable Consensus Algorithm (Extended Version)" by Ongaro and        *)
(* Ousterhout (2014). A citation such as §5.2 or Figure 2 refers to that       *)
(* paper. Most optional extensions come from Ongaro's dissertation,            *)
(* "Consensus: Bridging Theory and Practice" (2014), and are cited as          *)
(* "dissertation §6.4".                                                        *)
(*                                                                             *)
(* Each disjunct of Next is one action. Every action that a server takes has a *)
(* TypeScript function of the same name in src/raft.                           *)
EXTENDS PreVote, LeaseRead, LeadershipTransfer, LogReplication, Commitment,
        Compaction, JointConsensus, SingleServerChanges, ClientSessions,
        AsynchronousStorage, Restart

Next ==
  \/ \E i \in Server : Timeout(i)
  \/ \E i, j \in Server : RequestVote(i, j)
  \/ \E i \in Server : BecomeLeader(i)
  \/ \E i \in Server : BecomePreCandidate(i)
  \/ \E i, j \in Server : RequestPreVote(i, j)
  \/ \E i \in Server : BecomeCandidate(i)
  \/ \E i \in Server : LeaderContactLapsed(i)
  \/ \E i \in Server : QuorumContactLapsed(i)
  \/ \E i, j \in Server : TransferLeadership(i, j)
  \/ \E i \in Server : AbortTransfer(i)
  \/ \E i \in Server : TimeoutNow(i)
  \/ \E i \in Server, v \in Value : ClientRequest(i, v)
  \/ \E i \in Server : RegisterClient(i)
  \/ \E i \in Server, c \in ClientId, n \in SequenceNum, v \in Value : SessionRequest(i, c, n, v)
  \/ \E i, j \in Server : \E n \in 0..Len(log[i]) : AppendEntries(i, j, n)
  \/ \E i \in Server : \E N \in 1..LastIndex(i) : AdvanceCommitIndex(i, N)
  \/ \E i \in Server : ApplyEntry(i)
  \/ \E i \in Server : TakeSnapshot(i)
  \/ \E i \in Server : CompleteWrite(i)
  \/ \E i, j \in Server : \E n \in 1..Len(DataOf(snapshot[i].machine)) : InstallSnapshot(i, j, n)
  \/ \E i \in Server : BeginReadRound(i)
  \/ \E i \in Server : ServeRead(i)
  \/ \E i \in Server : LeaseLapsed(i)
  \/ \E i \in Server : ServeLeaseRead(i)
  \/ \E i, j \in Server : AddLearner(i, j)
  \/ \E i, j \in Server : RemoveLearner(i, j)
  \/ \E i, j \in Server : StartRound(i, j)
  \/ \E i \in Server, newVoters \in VoterSets : ChangeConfiguration(i, newVoters)
  \/ \E i \in Server : AppendNewConfiguration(i)
  \/ \E i, j \in Server : AddServer(i, j)
  \/ \E i, j \in Server : RemoveServer(i, j)
  \/ \E i \in Server : StepDown(i)
  \/ \E i \in Server : Restart(i)
  \/ \E m \in DOMAIN messages : UpdateTerm(m)
  \/ \E m \in DOMAIN messages : HandleRequestVoteRequest(m)
  \/ \E m \in DOMAIN messages : HandleRequestVoteResponse(m)
  \/ \E m \in DOMAIN messages : HandlePreVoteRequest(m)
  \/ \E m \in DOMAIN messages : HandlePreVoteResponse(m)
  \/ \E m \in DOMAIN messages : HandleTimeoutNowRequest(m)
  \/ \E m \in DOMAIN messages : HandleAppendEntriesRequest(m)
  \/ \E m \in DOMAIN messages : HandleAppendEntriesResponse(m)
  \/ \E m \in DOMAIN messages : HandleInstallSnapshotRequest(m)
  \/ \E m \in DOMAIN messages : HandleInstallSnapshotResponse(m)
  \/ \E m \in DOMAIN messages : DropMessage(m)
  \/ \E m \in DOMAIN messages : DuplicateMessage(m)

Spec == Init /\ [][Next]_vars

\* The actions that a server takes on its own, without an outside event. The step function
\* in src/raft tries them in the order listed here until none is enabled.
InternalActions ==
  {"UpdateTerm", "BecomeCandidate", "BecomeLeader", "AdvanceCommitIndex",
   "AppendNewConfiguration", "StepDown", "ApplyEntry", "ServeRead"}
=============================================================================
