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

VARIABLE
  pastLeaders  \* every earlier state of a leader

CommittedEntries == [k \in DOMAIN committed |-> committed[k].entry]

\* The log of server i, including the entries that its snapshot covers.
WholeLog(i) == Prefix(CommittedEntries, LastIncluded(i)) \o log[i]

\* The present and past states of all leaders.
LeaderStates ==
  pastLeaders \cup
    {[server |-> i, term |-> currentTerm[i], log |-> WholeLog(i), commitIndex |-> commitIndex[i],
      readRound |-> readRound[i]] : i \in {j \in Server : role[j] = "Leader"}}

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

RecordLeaders == pastLeaders' = LeaderStates

PrinciplesInit == SafetyInit /\ pastLeaders = {}
PrinciplesNext == (Next \/ Deviate) /\ Record /\ RecordLeaders
PrinciplesSpec == PrinciplesInit /\ [][PrinciplesNext]_<<vars, safetyVars, pastLeaders>>
=============================================================================
