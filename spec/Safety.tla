------------------------------- MODULE Safety -------------------------------
(* The five safety properties of Figure 3, under the paper's names, and some   *)
(* supporting invariants.                                                      *)
(*                                                                             *)
(* Three of the properties refer to the past, such as a leader that has since  *)
(* crashed. They use two history variables, leaders and committed, which only  *)
(* grow and do not affect any action. A third history variable, readsNeed, is  *)
(* used to check read-only queries (§8).                                       *)
EXTENDS Raft

VARIABLES
  leaders,    \* the set of pairs <<term, server>> for every leader ever elected
  committed,  \* the sequence of all entries ever committed. Each element is [entry, committedIn],
              \* where committedIn is the term in which the entry was first committed
  readsNeed   \* for each server, Len(committed) at the start of its current read round, or 0 if no
              \* reads are waiting

safetyVars == <<leaders, committed, readsNeed>>

SafetyInit ==
  /\ Init
  /\ leaders   = {}
  /\ committed = <<>>
  /\ readsNeed = [i \in Server |-> 0]

\* The records to append to committed for the entries that server i is the first to commit
\* in this step.
CommittedBy(i) ==
  LET offset == snapshot'[i].lastIncludedIndex
      first  == Len(committed) + 1
      last   == Min(commitIndex'[i], offset + Len(log'[i]))
      new    == SubSeq(log'[i], first - offset, last - offset)
  IN  [k \in 1..Len(new) |-> [entry |-> new[k], committedIn |-> currentTerm'[i]]]

\* Updates the history variables. A step changes only one server, so at most one server
\* can have committed more entries than the history contains.
Record ==
  LET lastIndex(i) == snapshot'[i].lastIncludedIndex + Len(log'[i])
      ahead == {i \in Server : Min(commitIndex'[i], lastIndex(i)) > Len(committed)}
  IN
  /\ leaders' = leaders \cup {<<currentTerm'[i], i>> : i \in {j \in Server : role'[j] = "Leader"}}
  /\ committed' = IF ahead = {} THEN committed
                                ELSE committed \o CommittedBy(CHOOSE i \in ahead : TRUE)
  /\ readsNeed' = [i \in Server |-> IF readIndex'[i] = 0 THEN 0
                                    ELSE IF readRound'[i] > readRound[i] THEN Len(committed)
                                    ELSE readsNeed[i]]

SafetyNext == Next /\ Record
SafetySpec == SafetyInit /\ [][SafetyNext]_<<vars, safetyVars>>

-----------------------------------------------------------------------------
\* At most one leader can be elected in a given term (§5.2).
ElectionSafety ==
  \A a, b \in leaders : a[1] = b[1] => a[2] = b[2]

\* A leader never overwrites or deletes entries in its log, and only appends new entries
\* (§5.3). With Compaction, it may also discard the prefix that its snapshot covers.
LeaderAppendOnly ==
  [][\A i \in Server :
       /\ role[i] = "Leader" /\ role'[i] = "Leader"
       /\ currentTerm'[i] = currentTerm[i]
       => LET discarded == Max(0, snapshot'[i].lastIncludedIndex - LastIncluded(i))
              kept      == SubSeq(log[i], discarded + 1, Len(log[i]))
          IN  /\ Len(log'[i]) >= Len(kept)
              /\ SubSeq(log'[i], 1, Len(kept)) = kept]_<<vars, safetyVars>>

\* If two logs contain an entry with the same index and term, then the logs are identical
\* in all entries up through that index (§5.3). With Compaction, only the entries that
\* both servers still have are compared.
LogMatching ==
  \A i, j \in Server :
    LET first == Max(LastIncluded(i), LastIncluded(j)) + 1 IN
    \A k \in first..Min(LastIndex(i), LastIndex(j)) :
      TermAt(i, k) = TermAt(j, k) => EntriesOf(i, first, k) = EntriesOf(j, first, k)

\* If an entry is committed in a given term, then it is present in the logs of the leaders
\* of all higher terms (§5.4).
LeaderCompleteness ==
  \A i \in Server : \A k \in (LastIncluded(i) + 1)..Len(committed) :
    role[i] = "Leader" /\ committed[k].committedIn < currentTerm[i]
      => k <= LastIndex(i) /\ EntryAt(i, k) = committed[k].entry

\* The state machine that results from applying the first n committed entries in order.
Replicated(n) ==
  LET after[k \in 0..n] ==
        IF k = 0 THEN InitialMachine ELSE Applied(after[Max(0, k - 1)], committed[k].entry, k)
  IN  after[n]

\* No two servers ever apply different entries at the same index (§5.4.3). This version is
\* stronger than the paper's: each state machine must equal the result of applying the
\* committed entries through lastApplied, once each and in order. The same must hold for
\* the state machine in each snapshot.
StateMachineSafety ==
  \A i \in Server :
    /\ \A k \in (LastIncluded(i) + 1)..Min(lastApplied[i], LastIndex(i)) :
         EntryAt(i, k) = committed[k].entry
    /\ lastApplied[i] <= Len(committed)
    /\ machine[i] = Replicated(lastApplied[i])
    /\ LastIncluded(i) > 0 => snapshot[i].machine = Replicated(LastIncluded(i))

IsCommittedConfiguration(record) == IsConfigurationEntry(record.entry)

\* A snapshot covers only committed entries, and records the correct term and
\* configuration for its last index (§7).
SnapshotSafety ==
  \A i \in Server : LastIncluded(i) > 0 =>
    LET covered == SubSeq(committed, 1, LastIncluded(i))
        latest  == SelectLastInSeq(covered, IsCommittedConfiguration)
    IN
    /\ LastIncluded(i) <= Len(committed)
    /\ snapshot[i].lastIncludedTerm = covered[LastIncluded(i)].entry.term
    /\ snapshot[i].configuration =
         IF latest = 0 THEN InitialConfiguration ELSE covered[latest].entry.configuration

\* TRUE if the entry with index k and the given term would survive a crash of server i.
SurvivesCrash(i, k, term) ==
  \/ k <= LastIncluded(i)
  \/ /\ k - LastIncluded(i) <= Len(OnStableStorage(i))
     /\ OnStableStorage(i)[k - LastIncluded(i)].term = term

\* Every committed entry is on stable storage on a majority of the servers. This invariant
\* applies only to models without membership changes.
CommittedIsStored ==
  \A k \in 1..Len(committed) :
    IsQuorum({i \in Server : SurvivesCrash(i, k, committed[k].entry.term)}, InitialConfiguration)

\* If a leader's matchIndex says that a follower has an entry, then the entry is on that
\* follower's stable storage for as long as the follower stays in the leader's term.
ReplicatedIsStored ==
  \A i, j \in Server :
    role[i] = "Leader" /\ i # j /\ currentTerm[j] = currentTerm[i]
      => \/ matchIndex[i][j] <= LastIncluded(i)
         \/ SurvivesCrash(j, matchIndex[i][j], TermAt(i, matchIndex[i][j]))

\* A session request is executed at most once (§8, dissertation §6.3). It must not change
\* the state if the same session already has an earlier entry with an equal or higher
\* sequence number.
AppliedOnce ==
  \A k \in 1..Len(committed) :
    LET entry == committed[k].entry IN
    (/\ IsSessionRequest(entry)
     /\ \E l \in (entry.clientId + 1)..Max(0, k - 1) :
          LET earlier == committed[l].entry IN
          /\ IsSessionRequest(earlier)
          /\ earlier.clientId = entry.clientId
          /\ earlier.sequenceNum >= entry.sequenceNum)
    => Replicated(k).state = Replicated(Max(0, k - 1)).state

-----------------------------------------------------------------------------
\* Further properties, which are not in Figure 3.

Entry ==
  [term : Nat, value : Value] \cup
    IF Options = {} THEN {}
    ELSE [term : Nat, value : {Nil}] \cup
         [term : Nat, value : Value, clientId : Nat, sequenceNum : Nat] \cup
         [term : Nat, registration : {TRUE}] \cup
         [term : Nat, configuration :
            [voters : SUBSET Server, newVoters : SUBSET Server, learners : SUBSET Server]]

\* The types of the main variables, and the invariants that each server's own state
\* satisfies.
TypeOK ==
  /\ currentTerm \in [Server -> Nat]
  /\ votedFor \in [Server -> Server \cup {Nil}]
  /\ \A i \in Server :
       /\ role[i] \in {"Follower", "PreCandidate", "Candidate", "Leader"}
       /\ log[i] \in Seq(Entry)
       \* Terms never decrease along a log, starting from the snapshot's last entry.
       /\ \A k \in KnownIndexes(i) : k < LastIndex(i) => TermAt(i, k) <= TermAt(i, k + 1)
       \* Once all writes complete, stable storage equals the in-memory log.
       /\ IF AsynchronousStorage THEN Len(stored[i]) > 0 /\ stored[i][Len(stored[i])] = log[i]
                                 ELSE stored[i] = <<>>
       /\ 0 <= lastApplied[i]
       /\ lastApplied[i] <= commitIndex[i]
       /\ commitIndex[i] <= LastIndex(i)
       /\ LastIncluded(i) <= lastApplied[i]
       /\ DOMAIN machine[i].sessions \subseteq 1..lastApplied[i]
       /\ Cardinality(DOMAIN machine[i].sessions) <= MaxSessions
       /\ votesGranted[i] \subseteq Server
       /\ heardFromLeader[i] => role[i] = "Follower"
       /\ role[i] \in {"Follower", "Leader"} => votesGranted[i] = NoVotes
       /\ leadershipTransfer[i] => role[i] = "Candidate"
       /\ nextIndex[i] \in [Peers(i) -> Nat]
       /\ matchIndex[i] \in [Peers(i) -> Nat]
       /\ snapshotOffset[i] \in [Peers(i) -> Nat]
       /\ roundEnd[i] \in [Peers(i) -> Nat]
       /\ transferTarget[i] \in Peers(i) \cup {Nil}
       /\ readRound[i] \in Nat
       /\ readIndex[i] \in 0..commitIndex[i]
       /\ readAcks[i] \subseteq Peers(i)
       /\ leaseWindow[i] \in {"Closed", "Open", "GivenUp"}
       /\ role[i] # "Leader" => /\ nextIndex[i] = FirstNextIndex(i)
                                /\ matchIndex[i] = NoMatchIndex(i)
                                /\ snapshotOffset[i] = NoOffsets(i)
                                /\ roundEnd[i] = NoRounds(i)
                                /\ transferTarget[i] = Nil
                                /\ readRound[i] = 0
                                /\ readIndex[i] = 0
                                /\ readAcks[i] = NoAcks
                                /\ leaseWindow[i] = "Closed"

\* No stale reads: a read reflects every entry that any server had committed when the read
\* round began. A read arrives before its round begins, so the read also reflects every
\* entry committed before it arrived.
ReadsAreCurrent ==
  [][\A i \in Server : ServeRead(i) => lastApplied[i] >= readsNeed[i]]_<<vars, safetyVars>>

\* While a leader holds a lease, no leader has been elected in a higher term.
LeaseIsExclusive ==
  \A i \in Server : HoldsLease(i) => \A l \in leaders : l[1] <= currentTerm[i]

\* A leader that holds a lease knows about every committed entry, so its reads are not
\* stale. This is a state invariant because ServeLeaseRead is a stuttering step, which an
\* action property cannot constrain.
LeaseReadsAreCurrent ==
  \A i \in Server : HoldsLease(i) => commitIndex[i] = Len(committed)

\* A leader's nextIndex for a server is always greater than its matchIndex for that
\* server.
NextIndexAboveMatchIndex ==
  \A i \in Server : \A j \in Peers(i) : nextIndex[i][j] > matchIndex[i][j]

\* A server's commitIndex never decreases, except when the server restarts.
CommitIndexMonotonic ==
  [][\A i \in Server : commitIndex'[i] >= commitIndex[i] \/ Restart(i)]_<<vars, safetyVars>>

\* A leader's matchIndex values never decrease during its term. With ProgressReset, this
\* applies only to the members of its configuration.
MatchIndexMonotonic ==
  [][\A i \in Server : \A j \in Peers(i) :
       /\ role[i] = "Leader" /\ role'[i] = "Leader"
       /\ currentTerm'[i] = currentTerm[i]
       /\ ProgressReset => j \in Members(ConfigurationOf(i))
       => matchIndex'[i][j] >= matchIndex[i][j]]_<<vars, safetyVars>>
=============================================================================
