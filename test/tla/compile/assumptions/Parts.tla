---- MODULE Parts ----
EXTENDS Naturals
List == /\ TRUE
        /\ FALSE
        /\ 1 + 2 = 3
Chain == TRUE /\ FALSE /\ TRUE
Single == /\ FALSE => FALSE
Pick(a) == IF a > 0 THEN <<a, a + 1>> ELSE {7}
THEOREM Named == 1 < 2
ASSUME List!1 /\ ~List!2 /\ List!3!1!2 = 2
ASSUME ~Chain!1 /\ Chain!2 /\ Chain!1!1
ASSUME Single!1 /\ ~Single!1!1
ASSUME Pick(4)!2!2 = 5 /\ Pick(4)!3!1 = 7
ASSUME Named!:
====
