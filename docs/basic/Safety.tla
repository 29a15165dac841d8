------------------------------- MODULE Safety --------------------------------
(* Generated from spec/ with all options disabled by `npm run generate`. Do    *)
(* not edit.                                                                   *)
(*                                                                             *)
(* The five safety properties of Figure 3, under the paper's names, and some   *)
(* supporting invariants.                                                      *)
(*                                                                             *)
(* Three of the properties refer to the past, such as a leader that has since  *)
(* crashed. They use two history variables, leaders and committed, which only  *)
(* grow and do not affect any action.                                          *)
EXTENDS Raft

VARIABLES
  leaders,    \* the set of pairs <<term, server>> for every leader ever elected
  committed   \* the sequence of all entries ever committed. Each element is [entry, committedIn],
              \* where committedIn is the term in which the entry was first committed

safetyVars == <<leaders, committed>>

SafetyInit ==
  /\ Init
  /\ leaders   = {}
  /\ committed = <<>>

\* The records to append to committed for the entries that server i is the first to commit
\* in this step.
CommittedBy(i) ==
  LET first == Len(committed) + 1
      last  == Min(commitIndex'[i], Len(log'[i]))
      new   == SubSeq(log'[i], first, last)
  IN  [k \in 1..Len(new) |-> [entry |-> new[k], committedIn |-> currentTerm'[i]]]

\* Updates the history variables. A step changes only one server, so at most one server
\* can have committed more entries than the history contains.
Record ==
  LET lastIndex(i) == Len(log'[i])
      ahead == {i \in Server : Min(commitIndex'[i], lastIndex(i)) > Len(committed)}
  IN
  /\ leaders' = leaders \cup {<<currentTerm'[i], i>> : i \in {j \in Server : role'[j] = "Leader"}}
  /\ committed' = IF ahead = {} THEN committed
                                ELSE committed \o CommittedBy(CHOOSE i \in ahead : TRUE)

SafetyNext == Next /\ Record
SafetySpec == SafetyInit /\ [][SafetyNext]_<<vars, safetyVars>>

\* At most one leader can be elected in a given term (§5.2).
ElectionSafety ==
  \A a, b \in leaders : a[1] = b[1] => a[2] = b[2]

\* A leader never overwrites or deletes entries in its log, and only appends new entries
\* (§5.3).
LeaderAppendOnly ==
  [][\A i \in Server :
       /\ role[i] = "Leader" /\ role'[i] = "Leader"
       /\ currentTerm'[i] = currentTerm[i]
       => /\ Len(log'[i]) >= Len(log[i])
          /\ SubSeq(log'[i], 1, Len(log[i])) = log[i]]_<<vars, safetyVars>>

\* If two logs contain an entry with the same index and term, then the logs are identical
\* in all entries up through that index (§5.3).
LogMatching ==
  \A i, j \in Server :
    \A k \in 1..Min(Len(log[i]), Len(log[j])) :
      TermAt(i, k) = TermAt(j, k) => SubSeq(log[i], 1, k) = SubSeq(log[j], 1, k)

\* If an entry is committed in a given term, then it is present in the logs of the leaders
\* of all higher terms (§5.4).
LeaderCompleteness ==
  \A i \in Server : \A k \in 1..Len(committed) :
    role[i] = "Leader" /\ committed[k].committedIn < currentTerm[i]
      => k <= Len(log[i]) /\ log[i][k] = committed[k].entry

\* The state machine that results from applying the first n committed entries in order.
Replicated(n) ==
  LET after[k \in 0..n] ==
        IF k = 0 THEN InitialMachine ELSE Applied(after[Max(0, k - 1)], committed[k].entry)
  IN  after[n]

\* No two servers ever apply different entries at the same index (§5.4.3). This version is
\* stronger than the paper's: each state machine must equal the result of applying the
\* committed entries through lastApplied, once each and in order.
StateMachineSafety ==
  \A i \in Server :
    /\ \A k \in 1..Min(lastApplied[i], Len(log[i])) :
         log[i][k] = committed[k].entry
    /\ lastApplied[i] <= Len(committed)
    /\ machine[i] = Replicated(lastApplied[i])

\* The types of the main variables, and the invariants that each server's own state
\* satisfies.
TypeOK ==
  /\ currentTerm \in [Server -> Nat]
  /\ votedFor \in [Server -> Server \cup {Nil}]
  /\ \A i \in Server :
       /\ role[i] \in {"Follower", "Candidate", "Leader"}
       /\ log[i] \in Seq([term : Nat, value : Value])
       /\ \A k \in 1..Len(log[i]) : k < Len(log[i]) => TermAt(i, k) <= TermAt(i, k + 1)
       /\ lastApplied[i] <= commitIndex[i]
       /\ commitIndex[i] <= Len(log[i])
       /\ votesGranted[i] \subseteq Server
       /\ role[i] \in {"Follower", "Leader"} => votesGranted[i] = NoVotes
       /\ nextIndex[i] \in [Peers(i) -> Nat]
       /\ matchIndex[i] \in [Peers(i) -> Nat]
       /\ role[i] # "Leader" => /\ nextIndex[i] = FirstNextIndex(i)
                                /\ matchIndex[i] = NoMatchIndex(i)

\* A leader's nextIndex for a server is always greater than its matchIndex for that
\* server.
NextIndexAboveMatchIndex ==
  \A i \in Server : \A j \in Peers(i) : nextIndex[i][j] > matchIndex[i][j]

\* A server's commitIndex never decreases, except when the server restarts.
CommitIndexMonotonic ==
  [][\A i \in Server : commitIndex'[i] >= commitIndex[i] \/ Restart(i)]_<<vars, safetyVars>>

\* A leader's matchIndex values never decrease during its term.
MatchIndexMonotonic ==
  [][\A i \in Server : \A j \in Peers(i) :
       /\ role[i] = "Leader" /\ role'[i] = "Leader"
       /\ currentTerm'[i] = currentTerm[i]
       => matchIndex'[i][j] >= matchIndex[i][j]]_<<vars, safetyVars>>
==============================================================================
