----------------------------- MODULE AnyDeviation -----------------------------
(* The behaviors of Raft in which any server may also take any action of       *)
(* Principles. This module gives each argument of those actions its range. A   *)
(* trace checker that evaluates them must keep its arguments in these ranges.  *)
EXTENDS Principles, Safety

CONSTANTS
  AnyMessage,  \* the messages, entries and natural numbers that an implementation may come up
  AnyEntry,    \* with. The theorem holds for all such sets, including the infinite ones
  AnyNumber,
  AnyMachine   \* all values of a state machine, including its sessions

\* The theorems hold for any definitions of Execute, DataOf and MachineOf with this property.
ASSUME \A whole \in AnyMachine : MachineOf(DataOf(whole)) = whole

VARIABLES
  pastLeaders,   \* every earlier state of a leader
  pastFollowers  \* every earlier state of a follower whose log has survived since

pastStates == <<pastLeaders, pastFollowers>>

CommittedEntries == [k \in DOMAIN committed |-> committed[k].entry]

\* The log of server i, including the entries that its snapshot covers.
WholeLog(i) == Prefix(CommittedEntries, LastIncluded(i)) \o log[i]

\* The present and past states of all leaders.
LeaderStates ==
  pastLeaders \cup
    {[server |-> i, term |-> currentTerm[i], log |-> WholeLog(i), commitIndex |-> commitIndex[i],
      readRound |-> readRound[i]] : i \in {j \in Server : role[j] = "Leader"}}

\* TRUE if a server still has the first n entries of the log that it had as the given follower,
\* and the next entry, if any, conflicts with the leader of a later term. A server deletes only
\* conflicting entries (§5.3), so only a crash can make this false for every n.
HasKept(follower, n) ==
  /\ n <= Len(follower.log)
  /\ n <= Len(WholeLog(follower.server))
  /\ Prefix(WholeLog(follower.server), n) = Prefix(follower.log, n)
  /\ n < Len(follower.log) =>
       \E leader \in LeaderStates :
         /\ leader.term > follower.term
         /\ n < Len(leader.log)
         /\ TermIn(leader.log, n + 1) # TermIn(follower.log, n + 1)

KeptLengths(follower) == {n \in AnyNumber : HasKept(follower, n)}

\* The present and past states of all followers, as long as they have lost no entry in a crash.
FollowerStates ==
  {follower \in pastFollowers : \E n \in AnyNumber : HasKept(follower, n)} \cup
    {[server |-> i, term |-> currentTerm[i], log |-> WholeLog(i)] :
       i \in {j \in Server : AsynchronousStorage /\ role[j] = "Follower" /\ LastIndex(j) > 0}}

CommittedIndexes == 0..Len(committed)

\* The snapshot of the first n committed entries.
CommittedSnapshot(n) ==
  LET covered == Prefix(CommittedEntries, n)
      latest  == LastConfigurationIn(covered)
  IN  [lastIncludedIndex |-> n,
       lastIncludedTerm  |-> TermIn(CommittedEntries, n),
       configuration     |-> IF latest = 0 THEN InitialConfiguration
                             ELSE covered[latest].configuration,
       machine           |-> Replicated(n)]

Deviate ==
  \/ \E m \in AnyMessage, leader \in LeaderStates : SendEntries(m, leader)
  \/ \E m \in AnyMessage, leader \in LeaderStates, n \in CommittedIndexes :
       SendSnapshot(m, leader, CommittedSnapshot(n))
  \/ \E m \in AnyMessage : SendElectionMessage(m)
  \/ \E m \in AnyMessage : Respond(m)
  \/ \E m \in AnyMessage, leader \in LeaderStates : RespondToLeader(m, leader)
  \/ \E i, j \in Server, matched, next \in AnyNumber : SetProgress(i, j, matched, next)
  \/ \E i \in Server, t \in AnyNumber, heard \in {TRUE, FALSE} : Resign(i, t, heard)
  \/ \E i \in Server, leader \in LeaderStates : VoteForLeader(i, leader)
  \/ \E i \in Server, toldByLeader \in {TRUE, FALSE} : Campaign(i, toldByLeader)
  \/ \E i \in Server : PreCampaign(i)
  \/ \E i \in Server, leader \in LeaderStates : ResumeCampaign(i, leader)
  \/ \E i \in Server, entry \in AnyEntry : AppendAnyEntry(i, entry)
  \/ \E i \in Server, n, asOf \in AnyNumber : CommitByQuorum(i, n, asOf)
  \/ \E i \in Server, leader \in LeaderStates, n \in AnyNumber : LearnCommitIndex(i, leader, n)
  \/ \E i \in Server, n \in AnyNumber, applied \in CommittedIndexes :
       ForgetCommitIndex(i, n, applied, Replicated(applied))
  \/ \E i \in Server, leader \in LeaderStates, last, n \in AnyNumber :
       CopyEntries(i, leader, last, n)
  \/ \E i \in Server, leader \in LeaderStates, n \in AnyNumber : DiscardConflicting(i, leader, n)
  \/ \E i \in Server, n \in CommittedIndexes : SnapshotAt(i, n, Replicated(n))
  \/ \E m \in AnyMessage, leader \in LeaderStates, follower \in FollowerStates :
       \E kept \in KeptLengths(follower) : AcknowledgeLate(m, leader, follower, kept)
  \/ \E i \in Server, n \in AnyNumber : CompletePartOfWrite(i, n)

RecordStates == pastLeaders' = LeaderStates /\ pastFollowers' = FollowerStates

PrinciplesInit == SafetyInit /\ pastLeaders = {} /\ pastFollowers = {}
PrinciplesNext == (Next \/ Deviate) /\ Record /\ RecordStates
PrinciplesSpec == PrinciplesInit /\ [][PrinciplesNext]_<<vars, safetyVars, pastStates>>
=============================================================================
