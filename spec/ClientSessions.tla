--------------------------- MODULE ClientSessions ---------------------------
(* Client sessions (§8, dissertation §6.3). A client that gets no response     *)
(* retries its request, possibly at a new leader, so the same command can be   *)
(* committed twice. To get exactly-once semantics, the client opens a session  *)
(* and numbers its requests. For each session, the state machine remembers the *)
(* latest sequence number and its response.                                    *)
(*                                                                             *)
(* This module defines how a leader accepts these requests. Duplicates are     *)
(* detected when entries are applied (see the StateMachine module).            *)
EXTENDS StateMachine, Storage

\* Leader i appends an entry that opens a session. The entry's index becomes the client's
\* id.
RegisterClient(i) ==
  /\ ClientSessions
  /\ role[i] = "Leader"
  /\ transferTarget[i] = Nil
  /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i], registration |-> TRUE])]
  /\ WriteLog(i)
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, commitVars, roleVars>>

\* Leader i appends command v as request number n of client c. The leader does not check
\* for a duplicate or an unknown session, because every server does so when it applies the
\* entry.
SessionRequest(i, c, n, v) ==
  /\ ClientSessions
  /\ role[i] = "Leader"
  /\ transferTarget[i] = Nil
  /\ log' = [log EXCEPT ![i] = Append(@, [term        |-> currentTerm[i],
                                          value       |-> v,
                                          clientId    |-> c,
                                          sequenceNum |-> n])]
  /\ WriteLog(i)
  /\ UNCHANGED <<messages, currentTerm, votedFor, snapshotVars, commitVars, roleVars>>
=============================================================================
