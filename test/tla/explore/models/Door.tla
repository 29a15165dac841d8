---------------------------- MODULE Door ----------------------------
(* A door keeps opening and closing. Will a waiting person get in? *)
VARIABLES open, inside
vars == <<open, inside>>

Init  == open = FALSE /\ inside = FALSE
Swing == open' = ~open /\ UNCHANGED inside
Enter == open /\ inside' = TRUE /\ UNCHANGED open
Next  == Swing \/ Enter

Weak   == Init /\ [][Next]_vars /\ WF_vars(Swing) /\ WF_vars(Enter)
Strong == Init /\ [][Next]_vars /\ WF_vars(Swing) /\ SF_vars(Enter)
GetsIn == <>inside
=====================================================================
