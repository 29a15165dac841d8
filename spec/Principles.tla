------------------------------ MODULE Principles ------------------------------
(* The steps that an implementation may safely take besides those of Raft.     *)
(* Each principle is one or more small actions, whose guards are what the      *)
(* safety argument needs. One step of an implementation may combine several.   *)
(* For example, a server rejects a valid request by DropMessage and Respond.   *)
(*                                                                             *)
(* `raft-conformance check` evaluates these actions for a line that Raft does  *)
(* not match. The theorem principles_are_safe shows that Raft keeps the        *)
(* properties of Figure 3 with them, and reads_are_current that ReadIndex      *)
(* serves no stale read. The conjuncts marked "Leases" protect LeaseRead, but  *)
(* are not proved to be sufficient.                                            *)
(*                                                                             *)
(* An action reads the variables of one server only, and takes any history as  *)
(* an argument. proof/AnyDeviation.tla gives the range of each argument:       *)
(*                                                                             *)
(*   leader    a present or past state of a leader, as [server, term, log,     *)
(*             commitIndex, readRound]. The log includes compacted entries     *)
(*   follower  a present or past state of a follower, as [server, term, log],  *)
(*             if it has lost none of that log in a crash since                *)
(*   kept      the number of those entries that it still has. The leader of a  *)
(*             later term has replaced the rest                                *)
(*   taken     a snapshot of a prefix of the committed entries                 *)
(*   replayed  the state machine after the entries that the action leaves      *)
(*             applied, or that its snapshot covers                            *)
EXTENDS Raft

Prefix(x, n)           == SubSeq(x, 1, n)
TermIn(x, k)           == IF k = 0 THEN 0 ELSE x[k].term
LastConfigurationIn(x) == SelectLastInSeq(x, IsConfigurationEntry)
MembershipMayChange    == JointConsensus \/ SingleServerChanges

\* TRUE if server i has the leader's entry at index n, and so all earlier ones too (§5.3).
Agrees(i, leader, n) ==
  /\ LastIncluded(i) <= n
  /\ n <= LastIndex(i)
  /\ n <= Len(leader.log)
  /\ TermAt(i, n) = TermIn(leader.log, n)

\* TRUE if all configuration entries after the first n entries of x have one configuration.
\* With ConfigurationAppliedLate, a log must never hold two uncommitted membership changes.
CoversEarlierChanges(x, n) ==
  ConfigurationAppliedLate =>
    LET latest == LastConfigurationIn(x) IN
    \A k \in (n + 1)..latest :
      IsConfigurationEntry(x[k]) => x[k].configuration = x[latest].configuration

-----------------------------------------------------------------------------
(* 1. Send any message that is true, to any server, whether or not it asked.   *)

\* A present or former leader sends any slice of its log, and may understate its commitIndex.
SendEntries(m, leader) ==
  LET last == m.prevLogIndex + Len(m.entries) IN
  /\ m.type = "AppendEntriesRequest"
  /\ m.source = leader.server
  /\ m.term = leader.term
  /\ last <= Len(leader.log)
  /\ m.prevLogTerm = TermIn(leader.log, m.prevLogIndex)
  /\ m.entries = SubSeq(leader.log, m.prevLogIndex + 1, last)
  /\ m.leaderCommit <= leader.commitIndex
  /\ CoversEarlierChanges(Prefix(leader.log, last), m.leaderCommit)
  /\ m.readRound <= leader.readRound
  /\ Send(m)
  /\ UNCHANGED serverVars

\* A present or former leader sends any chunks of a snapshot of entries that it has committed.
SendSnapshot(m, leader, taken) ==
  LET chunks == DataOf(taken.machine)
      last   == m.offset + Len(m.data)
  IN
  /\ m.type = "InstallSnapshotRequest"
  /\ m.source = leader.server
  /\ m.term = leader.term
  /\ m.lastIncludedIndex <= leader.commitIndex
  /\ m.lastIncludedIndex = taken.lastIncludedIndex
  /\ m.lastIncludedTerm = taken.lastIncludedTerm
  /\ m.configuration = taken.configuration
  /\ last <= Len(chunks)
  /\ m.data = SubSeq(chunks, m.offset + 1, last)
  /\ m.done => last = Len(chunks)
  /\ Send(m)
  /\ UNCHANGED serverVars

\* A candidate describes its own log, and a voter reports only the vote that it has cast. A
\* pre-vote binds no server, so its messages may say anything.
SendElectionMessage(m) ==
  LET i == m.source IN
  /\ m.type \in {"PreVoteRequest", "PreVoteResponse", "RequestVoteRequest",
                 "RequestVoteResponse", "TimeoutNowRequest"}
  /\ m.type \in {"PreVoteRequest", "PreVoteResponse"} \/ m.term <= currentTerm[i]
  /\ m.type = "RequestVoteRequest" =>
       /\ role[i] = "Candidate"
       /\ m.term = currentTerm[i]
       /\ m.lastLogIndex = LastIndex(i)
       /\ m.lastLogTerm = LastTerm(i)
       /\ LeaseRead /\ m.leadershipTransfer => leadershipTransfer[i]                  \* Leases
  /\ m.type = "RequestVoteResponse" /\ m.voteGranted =>
       m.term = currentTerm[i] /\ votedFor[i] = m.dest
  /\ m.type = "TimeoutNowRequest" => ~LeaseRead                                       \* Leases
  /\ Send(m)
  /\ UNCHANGED serverVars

\* The last index that response m acknowledges, or 0 if it acknowledges nothing.
AcknowledgedIn(m) ==
  IF m.type = "AppendEntriesResponse" THEN (IF m.success THEN m.matchIndex ELSE 0)
  ELSE (IF m.done THEN m.lastIncludedIndex ELSE 0)

\* A server rejects any request, or acknowledges entries that it knows to be committed.
Respond(m) ==
  LET i == m.source IN
  /\ m.type \in {"AppendEntriesResponse", "InstallSnapshotResponse"}
  /\ m.term <= currentTerm[i]
  /\ AcknowledgedIn(m) > 0 => m.term = currentTerm[i] /\ AcknowledgedIn(m) <= commitIndex[i]
  /\ m.type = "AppendEntriesResponse" => m.readRound = 0
  /\ Send(m)
  /\ UNCHANGED serverVars

\* A server acknowledges any durable entries that the leader of its term has too, and
\* confirms any read round that this leader has begun. It may acknowledge a snapshot that it
\* has not installed, because the leader has already committed those entries.
RespondToLeader(m, leader) ==
  LET i == m.source
      n == AcknowledgedIn(m)
  IN
  /\ m.type \in {"AppendEntriesResponse", "InstallSnapshotResponse"}
  /\ m.term = currentTerm[i]
  /\ m.term = leader.term
  /\ \/ n <= commitIndex[i]
     \/ n <= DurableIndex(i) /\ Agrees(i, leader, n)
     \/ n <= leader.commitIndex /\ m.type = "InstallSnapshotResponse"
  /\ m.type = "AppendEntriesResponse" /\ m.readRound > 0 =>
       /\ m.readRound <= leader.readRound
       /\ LeaseRead => heardFromLeader[i]                                             \* Leases
  /\ Send(m)
  /\ UNCHANGED serverVars

-----------------------------------------------------------------------------
(* 2. Track a follower's progress in any way, but never raise its matchIndex.  *)

SetProgress(i, j, matched, next) ==
  /\ role[i] = "Leader"
  /\ j \in Peers(i)
  /\ matched <= matchIndex[i][j]
  /\ matchIndex' = [matchIndex EXCEPT ![i][j] = matched]
  /\ nextIndex'  = [nextIndex  EXCEPT ![i][j] = next]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, role, heardFromLeader,
                 candidateVars, snapshotOffset, roundEnd, transferTarget, readVars>>

-----------------------------------------------------------------------------
(* 3. Become a follower at any time, in the current term or in any later one,  *)
(*    and vote for that term's leader once it is elected.                      *)

\* The argument heard is TRUE if server i now believes that there is a leader.
Resign(i, t, heard) ==
  /\ t >= currentTerm[i]
  /\ LeaseRead /\ heardFromLeader[i] => heard                                         \* Leases
  /\ currentTerm' = [currentTerm EXCEPT ![i] = t]
  /\ votedFor'    = [votedFor    EXCEPT ![i] = IF t > currentTerm[i] THEN Nil ELSE @]
  /\ BecomeFollower(i, heard)
  /\ UNCHANGED <<messages, logVars, snapshotVars, commitVars>>

\* Server i records the leader of its term as its vote, whatever their logs, and even if it
\* has voted for another server. It may then grant that leader's late request. The vote decides
\* nothing in any configuration, because the leader is never a candidate in that term again.
VoteForLeader(i, leader) ==
  /\ leader.term = currentTerm[i]
  /\ votedFor' = [votedFor EXCEPT ![i] = leader.server]
  /\ UNCHANGED <<messages, currentTerm, logVars, snapshotVars, commitVars, roleVars>>

-----------------------------------------------------------------------------
(* 4. Start an election or a pre-vote at any time, even as a non-voter, or     *)
(*    remain a candidate in an election that is lost.                          *)

MayStand(i) ==
  /\ role[i] # "Leader"
  /\ CoversEarlierChanges(log[i], Max(0, lastApplied[i] - LastIncluded(i)))
  /\ LeaseRead => ~heardFromLeader[i]                                                 \* Leases

Campaign(i, toldByLeader) ==
  /\ MayStand(i)
  /\ LeaseRead => ~toldByLeader                                                       \* Leases
  /\ BeginElection(i, toldByLeader)
  /\ UNCHANGED messages

PreCampaign(i) ==
  /\ MayStand(i)
  /\ role'               = [role               EXCEPT ![i] = "PreCandidate"]
  /\ heardFromLeader'    = [heardFromLeader    EXCEPT ![i] = FALSE]
  /\ votesGranted'       = [votesGranted       EXCEPT ![i] = {i}]
  /\ leadershipTransfer' = [leadershipTransfer EXCEPT ![i] = FALSE]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, leaderVars>>

\* Server i is a candidate again after it has followed the leader of its term. It cannot win,
\* unless the leader's entries give it a configuration with other quorums.
ResumeCampaign(i, leader) ==
  /\ MayStand(i)
  /\ ~MembershipMayChange
  /\ leader.term = currentTerm[i]
  /\ leader.server # i
  /\ votedFor[i] = i
  /\ role'         = [role         EXCEPT ![i] = "Candidate"]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = {i}]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars, heardFromLeader,
                 leadershipTransfer, leaderVars>>

-----------------------------------------------------------------------------
(* 5. As leader, append any entry of the current term.                         *)

\* TRUE if leader i may append the given configuration. The learners do not matter. The last
\* condition keeps leaders of different terms from making competing changes. It is not
\* needed with ConfigurationAppliedLate, where only a committed change takes effect.
MayChangeTo(i, configuration) ==
  LET old    == ConfigurationOf(i)
      voters == Voters(old) \cup Voters(configuration)
  IN
  /\ MembershipMayChange
  /\ LatestIsCommitted(i)
  /\ \A servers \in SUBSET voters :
       IsQuorum(servers, old) => ~IsQuorum(voters \ servers, configuration)
  /\ ~ConfigurationAppliedLate =>
       IF IsJoint(old)
       THEN configuration.voters = old.newVoters /\ ~IsJoint(configuration)
       ELSE \/ commitIndex[i] > 0 /\ TermAt(i, commitIndex[i]) = currentTerm[i]
            \/ \A servers \in SUBSET voters :
                 IsQuorum(servers, configuration) => IsQuorum(servers, old)

AppendAnyEntry(i, entry) ==
  /\ role[i] = "Leader"
  /\ entry.term = currentTerm[i]
  /\ IsConfigurationEntry(entry) =>
       \/ entry.configuration = LatestConfiguration(i, LastIndex(i))
       \/ MayChangeTo(i, entry.configuration)
  /\ log' = [log EXCEPT ![i] = Append(@, entry)]
  /\ WriteLog(i)
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, commitVars, roleVars>>

-----------------------------------------------------------------------------
(* 6. As leader, commit an entry of the current term with a quorum of any      *)
(*    configuration that has been in effect since just before that entry.      *)

\* With a fixed membership, the servers only have to intersect every election quorum, so
\* half of an even number of voters is enough.
IsEnoughToCommit(servers, configuration) ==
  IF MembershipMayChange THEN IsQuorum(servers, configuration)
  ELSE ~IsQuorum(Server \ servers, configuration)

\* Leader i commits index n with the configuration as of index asOf.
CommitByQuorum(i, n, asOf) ==
  /\ ~ConfigurationAppliedLate
  /\ role[i] = "Leader"
  /\ n > commitIndex[i]
  /\ n <= LastIndex(i)
  /\ n <= asOf + 1
  /\ asOf <= LastIndex(i)
  /\ TermAt(i, n) = currentTerm[i]
  /\ IsEnoughToCommit({j \in Server : ReplicatedTo(i, j) >= n}, LatestConfiguration(i, asOf))
  /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, lastApplied, machine, roleVars>>

-----------------------------------------------------------------------------
(* 7. Learn, recover or forget which entries are committed.                    *)

\* A commit in a later term does not count, because the quorums of the server's own term did
\* not have to know of it.
LearnCommitIndex(i, leader, n) ==
  /\ n > commitIndex[i]
  /\ leader.term <= currentTerm[i]
  /\ n <= leader.commitIndex
  /\ Agrees(i, leader, n)
  /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, lastApplied, machine, roleVars>>

\* Server i falls back to commitIndex n, with the entries through index applied in its state
\* machine.
ForgetCommitIndex(i, n, applied, replayed) ==
  /\ LastIncluded(i) <= applied
  /\ applied <= n
  /\ n <= commitIndex[i]
  /\ CoversEarlierChanges(log[i], Max(0, n - LastIncluded(i)))
  /\ role[i] # "Follower" => CoversEarlierChanges(log[i], Max(0, applied - LastIncluded(i)))
  /\ ReadIndex /\ role[i] = "Leader" => n = commitIndex[i]
  /\ commitIndex' = [commitIndex EXCEPT ![i] = n]
  /\ lastApplied' = [lastApplied EXCEPT ![i] = applied]
  /\ machine'     = [machine     EXCEPT ![i] = replayed]
  /\ UNCHANGED <<messages, persistentVars, snapshotVars, roleVars>>

-----------------------------------------------------------------------------
(* 8. As follower, make the log more like that of the current term's leader.   *)

\* Follower i adopts the leader's log through index last, and commits through index n. For
\* example, it may have stored only part of a request before a crash.
CopyEntries(i, leader, last, n) ==
  /\ role[i] = "Follower"
  /\ leader.term = currentTerm[i]
  /\ LastIncluded(i) < last
  /\ last <= Len(leader.log)
  /\ ~Agrees(i, leader, last)
  /\ n <= last
  /\ n <= leader.commitIndex
  /\ CoversEarlierChanges(Prefix(leader.log, last), n)
  /\ log' = [log EXCEPT ![i] = SubSeq(leader.log, LastIncluded(i) + 1, last)]
  /\ WriteLog(i)
  /\ commitIndex' = [commitIndex EXCEPT ![i] = Max(@, n)]
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, lastApplied, machine, roleVars>>

\* Follower i deletes the entries after index n, the first of which conflicts with the leader's.
DiscardConflicting(i, leader, n) ==
  /\ role[i] = "Follower"
  /\ leader.term = currentTerm[i]
  /\ commitIndex[i] <= n
  /\ n < LastIndex(i)
  /\ n < Len(leader.log)
  /\ TermAt(i, n + 1) # TermIn(leader.log, n + 1)
  /\ log' = [log EXCEPT ![i] = EntriesUpTo(i, n)]
  /\ WriteLog(i)
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, commitVars, roleVars>>

-----------------------------------------------------------------------------
(* 9. Take a snapshot at any applied index.                                    *)

SnapshotAt(i, n, replayed) ==
  /\ LastIncluded(i) < n
  /\ n <= lastApplied[i]
  /\ snapshot' = [snapshot EXCEPT ![i] =
       [lastIncludedIndex |-> n,
        lastIncludedTerm  |-> TermAt(i, n),
        configuration     |-> LatestConfiguration(i, n),
        machine           |-> replayed]]
  /\ log' = [log EXCEPT ![i] = EntriesOf(i, n + 1, LastIndex(i))]
  /\ CompactStored(i, n, TermAt(i, n))
  /\ UNCHANGED <<messages, currentTerm, votedFor, incoming, commitVars, roleVars>>

-----------------------------------------------------------------------------
(* 10. Acknowledge a write in the term in which it began, however late.        *)

\* A server acknowledges entries that it had as a follower in m.term, although it may have left
\* that term before they were durable. Every vote that it has cast since took them into account.
\* That would not be true of entries that it received only later, or lost in a crash in between.
AcknowledgeLate(m, leader, follower, kept) ==
  LET n == m.matchIndex IN
  /\ m.type = "AppendEntriesResponse"
  /\ m.source = follower.server
  /\ m.term = follower.term
  /\ m.term = leader.term
  /\ n <= Len(follower.log)
  /\ n <= Len(leader.log)
  /\ TermIn(follower.log, n) = TermIn(leader.log, n)
  /\ Min(n, kept) <= DurableIndex(m.source)
  /\ m.readRound = 0
  /\ Send(m)
  /\ UNCHANGED serverVars

-----------------------------------------------------------------------------
(* 11. Make a write durable in parts.                                          *)

\* The oldest write in progress on server i reaches stable storage through index n. The write
\* stays in progress, and a crash now leaves exactly the entries through n.
CompletePartOfWrite(i, n) ==
  LET pending == Tail(stored[i])
      count   == Max(0, n - LastIncluded(i))
  IN
  /\ Len(stored[i]) > 1
  /\ CommonPrefixLength(Head(stored[i]), Head(pending)) <= count
  /\ count <= Len(Head(pending))
  /\ stored' = [stored EXCEPT ![i] = <<Prefix(Head(pending), count)>> \o pending]
  /\ UNCHANGED <<messages, currentTerm, votedFor, log, snapshotVars, commitVars, roleVars>>
=============================================================================
