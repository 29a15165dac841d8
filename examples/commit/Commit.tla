---------------------------- MODULE Commit ----------------------------
(* Two-phase commit: a transaction commits at every store or at none. *)
CONSTANT Store
VARIABLES status, decision

Init == status = [s \in Store |-> "open"] /\ decision = "none"

Vote(s, vote) ==
  /\ status[s] = "open"
  /\ status' = [status EXCEPT ![s] = vote]
  /\ UNCHANGED decision

Decide(outcome) ==
  /\ decision = "none"
  /\ outcome = "commit" => \A s \in Store : status[s] = "ready"
  /\ decision' = outcome
  /\ UNCHANGED status

Finish(s) ==
  /\ decision # "none"
  /\ status' = [status EXCEPT ![s] = decision]
  /\ UNCHANGED decision

Next == \/ \E s \in Store : Vote(s, "ready") \/ Vote(s, "abort") \/ Finish(s)
        \/ Decide("commit") \/ Decide("abort")

Atomic == ~\E s, t \in Store : status[s] = "commit" /\ status[t] = "abort"

\* Maps a line that toy.mjs logs to an action of this specification.
Step(line) ==
  CASE line.event = "voted"    -> [action |-> "Vote", args |-> <<line.store, line.vote>>]
    [] line.event = "decided"  -> [action |-> "Decide", args |-> <<line.outcome>>]
    [] line.event = "finished" -> [action |-> "Finish", args |-> <<line.store>>,
                                   state |-> [status |-> [s \in {line.store} |-> line.outcome]]]
=======================================================================
