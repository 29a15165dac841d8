---- MODULE Tested ----
\* After the last assignment, a disjunction is a single guard and adds no steps.
EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\ y = 0
Next == \/ y' = y /\ x' \in {1, 2} /\ (x' >= 2 \/ x = x)
        \/ x' = x /\ (\E z \in {0, 1} : x' + z >= x) /\ y' = 1
        \/ UNCHANGED <<x, y>> /\ \E z \in {0, 1} : x' + z >= x
====
