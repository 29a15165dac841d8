---------------------------- MODULE SequencesExt ----------------------------
(* The one operator that the specification needs from the SequencesExt         *)
(* community module, for a TLC that lacks the community modules. Put this      *)
(* directory last on TLC's class path, so that it does not hide the real one.  *)
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences

\* The largest index of s whose element satisfies Test, or 0 if there is none.
SelectLastInSeq(s, Test(_)) ==
  LET found == {index \in 1..Len(s) : Test(s[index])}
  IN  IF found = {} THEN 0
      ELSE CHOOSE last \in found : \A index \in found : index <= last
=============================================================================
