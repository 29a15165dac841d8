------------------------------- MODULE Clock -------------------------------
EXTENDS Naturals

\* #region clock
VARIABLE hour
Init == hour = 12
Next == hour' = IF hour = 12 THEN 1 ELSE hour + 1
\* #endregion

\* Deliberately false, so that the model checker finds a counterexample.
NeverThree == hour # 3
=============================================================================
