------------------------------- MODULE Storage -------------------------------
(* Writing the log to stable storage. By default, a write completes within the *)
(* action that changes the log, so the whole log is always durable.            *)
(*                                                                             *)
(* With AsynchronousStorage, a write completes in a later step, and stored[i]  *)
(* tracks the writes in progress. The operators in this module hide that       *)
(* difference from the actions that use them.                                  *)
EXTENDS Log

\* Starts a write if the current action changes the log of server i. The action must
\* define log' before it uses WriteLog.
WriteLog(i) ==
  stored' = IF AsynchronousStorage /\ log'[i] # log[i]
            THEN [stored EXCEPT ![i] = Append(@, log'[i])]
            ELSE stored

\* The log that server i would recover if it crashed now.
OnStableStorage(i) == IF AsynchronousStorage THEN Head(stored[i]) ELSE log[i]

\* Reloads the log of server i from stable storage. Writes in progress are lost.
RecoverLog(i) ==
  /\ log'    = [log    EXCEPT ![i] = OnStableStorage(i)]
  /\ stored' = [stored EXCEPT ![i] = IF AsynchronousStorage THEN <<Head(@)>> ELSE @]

-----------------------------------------------------------------------------
\* The length of the longest common prefix of the sequences a and b.
CommonPrefixLength(a, b) ==
  LET n == Min(Len(a), Len(b))
  IN  IF SubSeq(a, 1, n) = SubSeq(b, 1, n) THEN n
      ELSE Cardinality({k \in 1..n : \A l \in 1..k : a[l] = b[l]})

\* The highest index through which the given log entries of server i are durable. An entry
\* is durable only if it is on stable storage and every write in progress preserves it.
\* Comparing lengths is not enough, because an older write may put a different entry at
\* the same index.
DurableUpTo(i, entries) ==
  LET shared == {CommonPrefixLength(stored[i][k], entries) : k \in DOMAIN stored[i]}
  IN  LastIncluded(i) + IF AsynchronousStorage
                        THEN CHOOSE least \in shared : \A n \in shared : least <= n
                        ELSE Len(entries)

\* The highest index through which the current log of server i is durable.
DurableIndex(i) == DurableUpTo(i, log[i])

\* TRUE if the entries through the given index, which server i has, would survive a crash.
IsDurable(i, index) == AsynchronousStorage => index <= DurableIndex(i)

\* The matchIndex that follower i reports after it accepts entries through index lastNew.
\* With AsynchronousStorage, it is capped at the durable index of the updated log.
Acknowledged(i, lastNew) ==
  IF AsynchronousStorage THEN Min(lastNew, DurableUpTo(i, log'[i])) ELSE lastNew
=============================================================================
