---- MODULE Loops ----
EXTENDS Naturals
\* Quantifier domains that depend on another bound variable, an argument, or a LET.
VARIABLES from, seen
Init == from = [i \in 1..2 |-> i] /\ seen = {}

See(i, b) == seen' = seen \cup {<<i, b>>} /\ UNCHANGED from
Each(i, k) == \E b \in from[k]..2 : See(i, b)

Next ==
  \/ \E i, j \in 1..2 : \E b \in from[j]..2 : See(i, b)
  \/ \E i \in 1..2 : (\E b \in from[i]..2 : See(i, b)) \/ (\E b \in from[3 - i]..2 : See(i, b))
  \/ \E i \in 1..2 : Each(i, i) \/ Each(i, 3 - i)
  \/ \E i \in 1..2 : LET rest == from[i]..2 IN \E b \in rest : See(i, b)
====
