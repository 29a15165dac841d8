------------------------------ MODULE MCSafety -------------------------------
(* What is left of spec where no option is on. Written by `npm run generate`.  *)
(*                                                                             *)
(* The properties of Figure 3, bounded for model checking: one model for each  *)
(* property, in which the mutants of the specification break it by name. Every *)
(* model checks every property.                                                *)
EXTENDS MCRaft, Safety

\* Links that keep the order of messages, as TCP does: only the first message of each can be
\* received. It is in the domain; its value are those that wait behind it.
InOrder(m, links) ==
  LET first == {other \in DOMAIN links : other.source = m.source /\ other.dest = m.dest}
  IN IF first = {} THEN links @@ (m :> <<>>)
     ELSE [links EXCEPT ![CHOOSE other \in first : TRUE] = Append(@, m)]

WithoutFirst(m, links) ==
  LET others == [other \in DOMAIN links \ {m} |-> links[other]]
  IN IF links[m] = <<>> THEN others ELSE others @@ (Head(links[m]) :> Tail(links[m]))

\* s1 leads by the vote of s3 and sends its log to s2; then s3 leads with s2.
BoundedLinks ==
  /\ \A i \in Server : currentTerm[i] <= MaxTerm /\ Len(log[i]) <= MaxLog
  /\ \A i \in Server : role[i] # "Follower" => i \in Campaigners(currentTerm[i])
  /\ Cardinality(DOMAIN messages) <= MaxMessages
  /\ \A m \in DOMAIN messages :
       /\ Len(messages[m]) < MaxCopies
       /\ {m.source, m.dest} =
            CASE m.term = 2 -> {"s2", "s3"}
              [] m.type \in {"RequestVoteRequest", "RequestVoteResponse"} -> {"s1", "s3"}
              [] OTHER -> {"s1", "s2"}
==============================================================================
