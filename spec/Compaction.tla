------------------------------ MODULE Compaction ------------------------------
(* Log compaction (§7, dissertation chapter 5). Each server independently      *)
(* replaces its applied entries with a snapshot of its state machine. If a     *)
(* follower needs an entry that the leader has discarded, the leader sends its *)
(* snapshot instead, in chunks.                                                *)
EXTENDS LogReplication, StateMachine, AsynchronousStorage

\* Server i takes a snapshot at lastApplied and discards the entries that it covers. The
\* snapshot includes the configuration as of that index. On a leader, any snapshot
\* transfer in progress restarts with the first chunk of the new snapshot.
TakeSnapshot(i) ==
  LET last == lastApplied[i] IN
  /\ Compaction
  /\ last > LastIncluded(i)
  /\ snapshot' = [snapshot EXCEPT ![i] =
       [lastIncludedIndex |-> last,
        lastIncludedTerm  |-> TermAt(i, last),
        configuration     |-> LatestConfiguration(i, last),
        machine           |-> machine[i]]]
  /\ log' = [log EXCEPT ![i] = EntriesOf(i, last + 1, LastIndex(i))]
  /\ CompactStored(i, last, TermAt(i, last))
  /\ snapshotOffset' = [snapshotOffset EXCEPT ![i] = NoOffsets(i)]
  /\ UNCHANGED <<messages, currentTerm, votedFor, incoming, commitVars, role, heardFromLeader,
                 candidateVars, nextIndex, matchIndex, roundEnd, transferTarget, readVars>>

\* Leader i sends the next n chunks of its snapshot to server j, because the entry at
\* nextIndex[i][j] has been compacted (Figure 13).
InstallSnapshot(i, j, n) ==
  LET data   == DataOf(snapshot[i].machine)
      offset == snapshotOffset[i][j]
  IN
  /\ Compaction
  /\ role[i] = "Leader"
  /\ j \in Members(ConfigurationOf(i)) \ {i}
  /\ nextIndex[i][j] <= LastIncluded(i)
  /\ n > 0
  /\ offset + n <= Len(data)
  /\ Send([type              |-> "InstallSnapshotRequest",
           source            |-> i,
           dest              |-> j,
           term              |-> currentTerm[i],
           lastIncludedIndex |-> LastIncluded(i),
           lastIncludedTerm  |-> snapshot[i].lastIncludedTerm,
           configuration     |-> snapshot[i].configuration,
           offset            |-> offset,
           data              |-> SubSeq(data, offset + 1, offset + n),
           done              |-> offset + n = Len(data)])
  /\ UNCHANGED serverVars

\* The chunks that server i has already received of the snapshot in request m. They count
\* only if they came from the same leader, which the term identifies. Two leaders may have
\* snapshots at the same index and still divide them differently: the first chunk of
\* <<a, b, c, d>> followed by the second chunk of <<ab, cd>> would install acd.
ReceivedChunks(m, i) ==
  IF /\ incoming[i].term = m.term
     /\ incoming[i].lastIncludedIndex = m.lastIncludedIndex
  THEN incoming[i].data ELSE <<>>

\* The log of server i after it installs the snapshot in request m. If the log contains
\* the snapshot's last entry, the entries after it are kept. Otherwise, the entire log is
\* discarded (Figure 13, steps 6 and 7).
LogAfterSnapshot(m, i) ==
  IF /\ m.lastIncludedIndex <= LastIndex(i)
     /\ TermAt(i, m.lastIncludedIndex) = m.lastIncludedTerm
  THEN EntriesOf(i, m.lastIncludedIndex + 1, LastIndex(i)) ELSE <<>>

\* The recipient of InstallSnapshot request m handles it and replies (Figure 13). It
\* accepts chunks only in order, and installs the snapshot when the last chunk arrives.
\* A first chunk from a new leader, or of a different snapshot, replaces any partially
\* received snapshot (step 2). The response reports the next offset that the recipient
\* expects, so chunks can safely be lost, duplicated or reordered.
\*
\* A snapshot that ends at or before commitIndex is acknowledged but not installed,
\* because the recipient already has everything that it covers. With AsynchronousStorage,
\* it is acknowledged only once those entries are durable, or else a crash could lose
\* entries that the leader would never send again.
HandleInstallSnapshotRequest(m) ==
  LET i        == m.dest
      current  == m.term = currentTerm[i]
      isNew    == m.lastIncludedIndex > commitIndex[i]
      present  == ~isNew /\ IsDurable(i, m.lastIncludedIndex)
      received == ReceivedChunks(m, i)
      fits     == current /\ isNew /\ m.offset = Len(received)
      data     == received \o m.data
      complete == fits /\ m.done
  IN
  /\ m.type = "InstallSnapshotRequest"
  /\ m.term <= currentTerm[i]
  /\ current => role[i] # "Leader"
  /\ IF current THEN HearFromLeader(i) ELSE UNCHANGED roleVars
  /\ incoming' = [incoming EXCEPT ![i] =
       IF complete THEN NoIncomingSnapshot
       ELSE IF fits THEN [term              |-> m.term,
                          lastIncludedIndex |-> m.lastIncludedIndex,
                          data              |-> data]
       ELSE @]
  /\ snapshot' = [snapshot EXCEPT ![i] =
       IF complete THEN [lastIncludedIndex |-> m.lastIncludedIndex,
                         lastIncludedTerm  |-> m.lastIncludedTerm,
                         configuration     |-> m.configuration,
                         machine           |-> MachineOf(data)]
       ELSE @]
  /\ log'         = [log         EXCEPT ![i] = IF complete THEN LogAfterSnapshot(m, i) ELSE @]
  /\ IF complete THEN CompactStored(i, m.lastIncludedIndex, m.lastIncludedTerm)
                 ELSE UNCHANGED stored
  /\ commitIndex' = [commitIndex EXCEPT ![i] = IF complete THEN m.lastIncludedIndex ELSE @]
  /\ lastApplied' = [lastApplied EXCEPT ![i] = IF complete THEN m.lastIncludedIndex ELSE @]
  /\ machine'     = [machine     EXCEPT ![i] = IF complete THEN MachineOf(data) ELSE @]
  /\ Reply([type              |-> "InstallSnapshotResponse",
            source            |-> i,
            dest              |-> m.source,
            term              |-> currentTerm[i],
            lastIncludedIndex |-> m.lastIncludedIndex,
            offset            |-> IF ~current \/ ~isNew \/ complete THEN 0
                                  ELSE Len(IF fits THEN data ELSE received),
            done              |-> current /\ (complete \/ present)],
           m)
  /\ UNCHANGED <<currentTerm, votedFor>>

\* A leader handles InstallSnapshot response m. If the snapshot transfer is done, the
\* leader advances matchIndex and nextIndex past that snapshot. Otherwise, it continues
\* from the reported offset, unless it has taken a newer snapshot in the meantime.
HandleInstallSnapshotResponse(m) ==
  LET i         == m.dest
      j         == m.source
      counts    == role[i] = "Leader" /\ m.term = currentTerm[i]
      installed == counts /\ m.done
      continues == counts /\ ~m.done /\ m.lastIncludedIndex = LastIncluded(i)
  IN
  /\ m.type = "InstallSnapshotResponse"
  /\ m.term <= currentTerm[i]
  /\ matchIndex' = IF installed
                   THEN [matchIndex EXCEPT ![i][j] = Max(@, m.lastIncludedIndex)]
                   ELSE matchIndex
  /\ nextIndex'  = IF installed
                   THEN [nextIndex EXCEPT ![i][j] = Max(@, m.lastIncludedIndex + 1)]
                   ELSE nextIndex
  /\ snapshotOffset' = IF installed \/ continues
                       THEN [snapshotOffset EXCEPT ![i][j] = m.offset]
                       ELSE snapshotOffset
  /\ Discard(m)
  /\ UNCHANGED <<persistentVars, snapshotVars, role, heardFromLeader, commitVars, candidateVars,
                 roundEnd, transferTarget, readVars>>
=============================================================================
