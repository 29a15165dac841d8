------------------------- MODULE SingleServerChanges -------------------------
(* Single-server membership changes (dissertation §4.1). Each change adds or   *)
(* removes one voter. Every majority of the old configuration then intersects  *)
(* every majority of the new one, so no joint configuration is needed.         *)
EXTENDS Membership

\* Leader i adds server j as a voter, promoting it if it is a learner.
AddServer(i, j) ==
  LET configuration == ConfigurationOf(i) IN
  /\ SingleServerChanges
  /\ MayChange(i)
  /\ j \notin configuration.voters
  /\ HasCaughtUp(i, j)
  /\ AppendConfiguration(i, [configuration EXCEPT !.voters   = @ \cup {j},
                                                  !.learners = @ \ {j}])
  /\ UNCHANGED roundEnd

\* Leader i removes voter j, which may be i itself. The last voter cannot be removed.
RemoveServer(i, j) ==
  LET configuration == ConfigurationOf(i) IN
  /\ SingleServerChanges
  /\ MayChange(i)
  /\ j \in configuration.voters
  /\ configuration.voters # {j}
  /\ AppendConfiguration(i, [configuration EXCEPT !.voters = @ \ {j}])
  /\ UNCHANGED roundEnd
=============================================================================
