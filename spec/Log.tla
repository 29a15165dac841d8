--------------------------------- MODULE Log ---------------------------------
(* Operators for reading a server's log (§5.3). Log indexes start at 1.        *)
(*                                                                             *)
(* With Compaction, a snapshot replaces a prefix of the log (§7). Entries keep *)
(* their original indexes, so the entry with index k is at position k -        *)
(* LastIncluded(i) of log[i].                                                  *)
EXTENDS RaftState, SequencesExt

\* The last index that the snapshot of server i covers, or 0 if it has no snapshot.
LastIncluded(i) == snapshot[i].lastIncludedIndex

LastIndex(i) == LastIncluded(i) + Len(log[i])

\* The entry at index k, where LastIncluded(i) < k <= LastIndex(i).
EntryAt(i, k) == log[i][k - LastIncluded(i)]

\* The term of the entry at index k in the log of server i, or 0 if k is 0. With
\* Compaction, k must be 0 or at least LastIncluded(i).
TermAt(i, k) ==
  IF k = 0 THEN 0
  ELSE IF k = LastIncluded(i) THEN snapshot[i].lastIncludedTerm
  ELSE EntryAt(i, k).term

LastTerm(i) == TermAt(i, LastIndex(i))

\* The entries of server i with indexes in from..to.
EntriesOf(i, from, to) == SubSeq(log[i], from - LastIncluded(i), to - LastIncluded(i))

\* The entries in the log of server i up to and including index k.
EntriesUpTo(i, k) == SubSeq(log[i], 1, k - LastIncluded(i))

\* The indexes whose terms server i knows: those of its log entries, and the last index
\* that its snapshot covers.
KnownIndexes(i) == Max(1, LastIncluded(i))..LastIndex(i)
=============================================================================
