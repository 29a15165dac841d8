------------------------------ MODULE MCSafety -------------------------------
(* Generated from spec/ with all options disabled by `npm run generate`. Do    *)
(* not edit.                                                                   *)
(*                                                                             *)
(* Bounded models for checking the safety properties of Figure 3. Every model  *)
(* checks all five properties. Each property also has a model named after it,  *)
(* which is large enough for mutants of the specification to violate that      *)
(* property.                                                                   *)
EXTENDS MCRaft, Safety

\* Replacements for WithMessage and WithoutMessage that model FIFO links, such as TCP
\* connections. The function named links maps the first message on each link, which is the
\* only one that can be received, to the sequence of messages queued after it.
InOrder(m, links) ==
  LET first == {other \in DOMAIN links : other.source = m.source /\ other.dest = m.dest}
  IN IF first = {} THEN links @@ (m :> <<>>)
     ELSE [links EXCEPT ![CHOOSE other \in first : TRUE] = Append(@, m)]

WithoutFirst(m, links) ==
  LET others == [other \in DOMAIN links \ {m} |-> links[other]]
  IN IF links[m] = <<>> THEN others ELSE others @@ (Head(links[m]) :> Tail(links[m]))

\* The state constraint for FIFO links. MaxMessages bounds the number of nonempty links,
\* and MaxCopies bounds the number of messages on each link. s1 leads term 1 with the vote
\* of s3 and replicates its log to s2. Then s3 leads term 2 with the vote of s2.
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
