---- MODULE Primed ----
EXTENDS Naturals
\* An operator that primes its parameter reads the argument in the next state.
VARIABLES n, s
Init == n = 0 /\ s = {}
After(e) == e'
Next ==
  \/ n' \in 0..2 /\ After(n) < 2 /\ s' = s
  \/ n' \in 0..2 /\ s' = s \cup {After(n)}
  \/ n' = 0 /\ \E k \in s : s' = s \ {k + After(n)}
====
