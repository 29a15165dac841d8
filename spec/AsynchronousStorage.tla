------------------------- MODULE AsynchronousStorage -------------------------
(* Asynchronous log writes (dissertation §10.2.1). A server keeps running      *)
(* while its log is being written, so a leader can write an entry in parallel  *)
(* with its followers. A crash loses the writes in progress. A follower        *)
(* therefore acknowledges only durable entries, and a leader counts itself     *)
(* toward a majority only for durable entries (see the Storage module).        *)
(*                                                                             *)
(* The current term, the vote and snapshots are still written synchronously.   *)
EXTENDS Storage

\* The oldest write in progress on server i reaches stable storage. Writes complete in the
\* order in which they started.
CompleteWrite(i) ==
  /\ Len(stored[i]) > 1
  /\ stored' = [stored EXCEPT ![i] = Tail(@)]
  /\ UNCHANGED <<messages, currentTerm, votedFor, log, snapshotVars, commitVars, roleVars>>

-----------------------------------------------------------------------------
\* The log entries that remain after a snapshot whose last entry is at position n and has
\* the given term. If there is no such entry, none remain (Figure 13, steps 6 and 7).
DiscardThrough(entries, n, term) ==
  IF n <= Len(entries) /\ entries[n].term = term THEN SubSeq(entries, n + 1, Len(entries))
  ELSE <<>>

\* Discards the entries that a new snapshot covers, both from stable storage and from
\* every write in progress.
CompactStored(i, lastIndex, lastTerm) ==
  stored' = IF AsynchronousStorage
            THEN [stored EXCEPT ![i] =
                    [k \in DOMAIN @ |->
                       DiscardThrough(@[k], Max(0, lastIndex - LastIncluded(i)), lastTerm)]]
            ELSE stored
=============================================================================
