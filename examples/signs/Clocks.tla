------------------------------- MODULE Clocks -------------------------------
(* Two tower clocks, and an example of each TLA+ operator used in the docs.  *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

Tower == {"north", "south"}

VARIABLES hour, strikes

Init ==
  /\ hour    = [t \in Tower |-> 0]
  /\ strikes = <<>>

Tick(t) ==
  /\ hour[t] < 2
  /\ hour' = [hour EXCEPT ![t] = @ + 1]
  /\ UNCHANGED strikes

Strike(t) ==
  /\ hour[t] = 2
  /\ hour'    = [hour EXCEPT ![t] = 0]
  /\ strikes' = Append(strikes, t)

Next ==
  \/ \E t \in Tower : Tick(t)
  \/ \E t \in Tower : Strike(t)

\* A state constraint. Without this bound on strikes, the state space would be infinite.
FewStrikes == Len(strikes) < 2

StrikesStay == [][Len(strikes') >= Len(strikes)]_strikes

Truths ==
  /\ TRUE /\ ~FALSE
  /\ 1 # 2 /\ 1 <= 2 /\ 3 - 1 >= 2
  /\ 1 = 2 \/ 1 < 2

Choices ==
  /\ (IF 1 < 2 THEN "yes" ELSE "no") = "yes"
  /\ (CASE 1 > 2 -> "more" [] 1 = 2 -> "same" [] OTHER -> "less") = "less"
  /\ (LET two == 1 + 1 IN two * two) = 4

Functions ==
  LET hours == [t \in {"north", "south"} |-> 7] IN
  /\ hours["north"] = 7
  /\ hours = [north |-> 7, south |-> 7]
  /\ DOMAIN hours = {"north", "south"}
  /\ [hours EXCEPT !["north"] = 1] = [north |-> 1, south |-> 7]
  /\ [hours EXCEPT !["north"] = @ + 1] = [north |-> 8, south |-> 7]
  /\ ("east" :> 3) @@ hours = [east |-> 3, north |-> 7, south |-> 7]

Records ==
  LET entry == [term |-> 3, value |-> "x"] IN
  /\ entry.term = 3
  /\ [entry EXCEPT !.term = 4] = [term |-> 4, value |-> "x"]
  /\ entry \in [term : {1, 2, 3}, value : {"x", "y"}]

Tuples ==
  LET log == <<"a", "b", "c">> IN
  /\ log[1] = "a"
  /\ Len(log) = 3
  /\ Append(log, "d") = <<"a", "b", "c", "d">>
  /\ <<"z">> \o log = <<"z", "a", "b", "c">>
  /\ SubSeq(log, 2, 3) = <<"b", "c">>
  /\ Head(log) = "a" /\ Tail(log) = <<"b", "c">>
  /\ log \in Seq({"a", "b", "c"})

Sets ==
  /\ 2 \in {1, 2} /\ 3 \notin {1, 2}
  /\ {1, 2} \cup {2, 3} = {1, 2, 3}
  /\ {1, 2} \cap {2, 3} = {2}
  /\ {1, 2} \ {2, 3} = {1}
  /\ {1} \subseteq {1, 2}
  /\ 1..3 = {1, 2, 3}
  /\ {n \in 1..9 : n > 7} = {8, 9}
  /\ {n * n : n \in 1..3} = {1, 4, 9}
  /\ SUBSET {1, 2} = {{}, {1}, {2}, {1, 2}}
  /\ Cardinality({"north", "south"}) = 2

Quantifiers ==
  /\ \A n \in 1..3 : n < 4
  /\ \E n \in 1..3 : n > 2
  /\ \A n \in 1..9 : n > 7 => n \in {8, 9}
  /\ (CHOOSE n \in 1..3 : n > 2) = 3

ASSUME Truths
ASSUME Choices
ASSUME Functions
ASSUME Records
ASSUME Tuples
ASSUME Sets
ASSUME Quantifiers
=============================================================================
