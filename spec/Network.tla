------------------------------- MODULE Network -------------------------------
(* An asynchronous network that can drop, duplicate, reorder and delay         *)
(* messages, but does not corrupt them. Raft tolerates these faults because    *)
(* its RPCs are idempotent and are retried (§5.5). Reordering and delay need   *)
(* no action of their own, because any message in the bag can be received      *)
(* next.                                                                       *)
EXTENDS RaftState

\* The bag with one more copy of m.
WithMessage(m, bag) ==
  IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = @ + 1] ELSE bag @@ (m :> 1)

\* The bag with one copy of m removed. Removing the last copy also removes m from the
\* domain, so DOMAIN messages is exactly the set of messages that can be received.
WithoutMessage(m, bag) ==
  IF bag[m] = 1 THEN [other \in DOMAIN bag \ {m} |-> bag[other]]
                ELSE [bag EXCEPT ![m] = Max(0, @ - 1)]

Send(m)                  == messages' = WithMessage(m, messages)
Discard(m)               == messages' = WithoutMessage(m, messages)
Reply(response, request) == messages' = WithoutMessage(request, WithMessage(response, messages))

DropMessage(m) ==
  /\ Discard(m)
  /\ UNCHANGED serverVars

DuplicateMessage(m) ==
  /\ Send(m)
  /\ UNCHANGED serverVars
=============================================================================
