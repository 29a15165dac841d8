---------------------------- MODULE SequencesExt ----------------------------
(* The one operator that this specification needs from the SequencesExt        *)
(* community module, for TLC installations that lack the community modules.    *)
(* The built-in model checker has a faster native version and does not read    *)
(* this file.                                                                  *)
LOCAL INSTANCE Naturals
LOCAL INSTANCE Sequences

\* The largest index of s whose element satisfies Test, or 0 if there is none.
SelectLastInSeq(s, Test(_)) ==
  LET found == {index \in 1..Len(s) : Test(s[index])}
  IN  IF found = {} THEN 0
      ELSE CHOOSE last \in found : \A index \in found : index <= last
=============================================================================
