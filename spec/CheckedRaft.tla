---------------------------- MODULE CheckedRaft ----------------------------
(* The variant of Raft that `raft-conformance check` evaluates, one action at  *)
(* a time. The checker overrides five definitions with the operators below.    *)
(*                                                                             *)
(* NoMessages, WithMessage and WithoutMessage: messages holds only the set of  *)
(* messages that the current action sends. The checker itself tracks earlier   *)
(* messages, each of which can be received any number of times.                *)
(*                                                                             *)
(* LeaseMayDependOn: this timing assumption refers to several servers at the   *)
(* same instant. A trace has no global order, so the assumption is not         *)
(* checked.                                                                    *)
(*                                                                             *)
(* Execute: the state machine belongs to the system under test, so the checker *)
(* does not model its state or its responses.                                  *)
EXTENDS Principles

NothingSent                   == {}
AddSent(m, sent)              == sent \cup {m}
KeepSent(m, sent)             == sent
NoLeaseAssumption(j)          == FALSE
SkipExecution(state, command) == [state |-> Nil, response |-> Nil]
=============================================================================
