---------------------------- MODULE StateMachine ----------------------------
(* The replicated state machine (§2). Raft treats commands as opaque and       *)
(* requires only that executing them is deterministic.                         *)
(*                                                                             *)
(* This specification uses a register: a command replaces the state and        *)
(* returns the previous state. Each response therefore reveals which command   *)
(* was applied before it. A model can override Execute to use a different      *)
(* state machine.                                                              *)
(*                                                                             *)
(* With ClientSessions, the replicated state also includes a table of client   *)
(* sessions (dissertation §6.3).                                               *)
EXTENDS Configuration

\* The new state and the client's response after executing command in state.
Execute(state, command) == [state |-> command, response |-> state]

\* DataOf splits a state machine into the chunks that InstallSnapshot sends (§7), and
\* MachineOf reassembles it.
DataOf(whole)   == <<[sessions |-> whole.sessions], [state |-> whole.state]>>
MachineOf(data) == [state |-> data[2].state, sessions |-> data[1].sessions]

-----------------------------------------------------------------------------
IsRegistration(entry)   == "registration" \in DOMAIN entry
IsSessionRequest(entry) == "clientId" \in DOMAIN entry
IsNoOp(entry)           == LeaderNoOp /\ entry.value = Nil

\* The session table without its least recently used session, if it has more than
\* MaxSessions. Recency is measured by log index rather than by time, so that every server
\* expires the same session.
WithoutExpired(sessions) ==
  LET ids == DOMAIN sessions
      expired == CHOOSE c \in ids : \A d \in ids : sessions[c].lastIndex <= sessions[d].lastIndex
  IN  IF Cardinality(ids) <= MaxSessions THEN sessions
      ELSE [c \in ids \ {expired} |-> sessions[c]]

\* The state machine after the registration entry at index opens a session. The index
\* becomes the client's id.
AfterRegistration(before, index) ==
  LET session == [sequenceNum |-> 0, response |-> Nil, lastIndex |-> index]
  IN  [before EXCEPT !.sessions = WithoutExpired((index :> session) @@ @)]

\* The state machine after a session request. The command is executed only if its sequence
\* number is higher than the last one executed in its session. A duplicate only marks the
\* session as recently used. A request for an unknown or expired session is ignored,
\* because the server cannot tell whether it was already executed.
AfterSessionRequest(before, entry, index) ==
  LET c == entry.clientId
      executed == Execute(before.state, entry.value)
  IN
  IF c \notin DOMAIN before.sessions THEN before
  ELSE IF entry.sequenceNum <= before.sessions[c].sequenceNum
  THEN [before EXCEPT !.sessions[c].lastIndex = index]
  ELSE [state    |-> executed.state,
        sessions |-> [before.sessions EXCEPT ![c] =
          [sequenceNum |-> entry.sequenceNum,
           response    |-> executed.response,
           lastIndex   |-> index]]]

\* The state machine that results from applying one log entry.
\* Configuration entries and no-op entries (§8) leave it unchanged.
Applied(before, entry, index) ==
  IF IsRegistration(entry) THEN AfterRegistration(before, index)
  ELSE IF IsSessionRequest(entry) THEN AfterSessionRequest(before, entry, index)
  ELSE IF IsConfigurationEntry(entry) \/ IsNoOp(entry) THEN before
  ELSE [before EXCEPT !.state = Execute(@, entry.value).state]
=============================================================================
