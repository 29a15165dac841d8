------------------------------- MODULE MCRaft --------------------------------
(* Generated from spec/ with all options disabled by `npm run generate`. Do    *)
(* not edit.                                                                   *)
(*                                                                             *)
(* Bounded models of Raft. Each model is a .cfg file that sets the bounds, and *)
(* may disable an action by replacing it with Never. For each model,           *)
(* spec/models/expected.json lists the expected state counts and the reason    *)
(* for each action that does not occur.                                        *)
EXTENDS Raft

CONSTANTS
  MaxTerm,      \* bound on currentTerm[i]
  MaxLog,       \* bound on the last index of a log
  MaxMessages,  \* bound on the number of distinct messages in flight
  MaxCopies     \* bound on the number of copies of each message

\* The servers that may be candidate or leader in a term. A model with several terms
\* overrides this definition with one of the alternatives below it, to keep its state
\* space small.
Campaigners(term)     == Server
OddOrEven(term)       == {IF term % 2 = 1 THEN "s1" ELSE "s2"}
FirstThenSecond(term) == {IF term = 1 THEN "s1" ELSE "s2"}
FirstThenThird(term)  == {IF term = 1 THEN "s1" ELSE "s3"}
EachInTurn(term)      == {CASE term = 1 -> "s1" [] term = 2 -> "s2" [] OTHER -> "s3"}

\* The state constraint that keeps a model finite.
Bounded ==
  /\ \A i \in Server : currentTerm[i] <= MaxTerm /\ Len(log[i]) <= MaxLog
  /\ \A i \in Server :
       role[i] \in {"Candidate", "Leader"} => i \in Campaigners(currentTerm[i])
  /\ Cardinality(DOMAIN messages) <= MaxMessages
  /\ \A m \in DOMAIN messages : messages[m] <= MaxCopies

\* Replacements for the actions that a model disables, one for each number of parameters.
Never(a)        == FALSE
Never2(a, b)    == FALSE
Never3(a, b, c) == FALSE
==============================================================================
