-------------------------------- MODULE Asked --------------------------------
(* A disjunction passed as an argument branches until its value is cached.     *)
EXTENDS Integers
VARIABLES n, f

Init == n = 0 /\ f = 0
Takes(b) == \E x \in {0, 1} : b /\ n' = x /\ f' = (IF b THEN x ELSE f)
Next == Takes(n <= 1 \/ n <= 2)
==============================================================================
