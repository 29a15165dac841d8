-------------------------------- MODULE Raft ---------------------------------
(* What is left of spec where no option is on. Written by `npm run generate`.  *)
(*                                                                             *)
(* The state of a Raft cluster: Figure 2 of the extended Raft paper, box       *)
(* "State", one variable per row, each a function of the server.               *)
(*                                                                             *)
(* A variable that belongs to a role has a fixed value outside that role       *)
(* (NoVotes, FirstNextIndex, NoMatchIndex), so that a state says nothing that  *)
(* the server itself does not know.                                            *)
EXTENDS Naturals, FiniteSets, Sequences, TLC

CONSTANTS
  Server,  \* the set of server ids
  Value,   \* the set of commands that clients may send
  Nil      \* no vote, and no value

VARIABLES
  messages,  \* the network: a bag of messages, as a function from message to count

  \* Persistent state on all servers, updated on stable storage before responding to RPCs
  currentTerm,  \* latest term that the server has seen
  votedFor,     \* candidate that received its vote in the current term, or Nil
  log,          \* sequence of entries: [term, value]

  \* Volatile state on all servers
  role,         \* "Follower", "Candidate" or "Leader"
  commitIndex,  \* index of the highest log entry known to be committed
  lastApplied,  \* index of the highest log entry applied to the state machine
  machine,      \* the state machine

  \* Volatile state on candidates
  votesGranted,  \* the servers that granted their vote in the current term

  \* Volatile state on leaders, most of it a function of the other servers
  nextIndex,   \* index of the next log entry to send to that server
  matchIndex   \* index of the highest log entry known to be replicated there

persistentVars == <<currentTerm, votedFor, log>>
commitVars     == <<commitIndex, lastApplied, machine>>
leaderVars     == <<nextIndex, matchIndex>>
roleVars       == <<role, votesGranted, leaderVars>>
serverVars     == <<persistentVars, commitVars, roleVars>>
vars           == <<messages, serverVars>>

Peers(i) == Server \ {i}

\* The network before anything was sent.
NoMessages == <<>>

\* The state machine before anything was applied.
InitialMachine == [state |-> Nil]

\* The fixed values of role variables outside their role.
NoVotes           == {}
FirstNextIndex(i) == [j \in Peers(i) |-> 1]
NoMatchIndex(i)   == [j \in Peers(i) |-> 0]

Min(a, b) == IF a < b THEN a ELSE b
Max(a, b) == IF a > b THEN a ELSE b

Init ==
  /\ messages     = NoMessages
  /\ currentTerm  = [i \in Server |-> 0]
  /\ votedFor     = [i \in Server |-> Nil]
  /\ log          = [i \in Server |-> <<>>]
  /\ machine      = [i \in Server |-> InitialMachine]
  /\ role         = [i \in Server |-> "Follower"]
  /\ commitIndex  = [i \in Server |-> 0]
  /\ lastApplied  = [i \in Server |-> 0]
  /\ votesGranted = [i \in Server |-> NoVotes]
  /\ nextIndex    = [i \in Server |-> FirstNextIndex(i)]
  /\ matchIndex   = [i \in Server |-> NoMatchIndex(i)]

------------------------------------------------------------------------------
(* Section 5.3: the log of a server.                                           *)

\* The term of the entry at k; 0 before the first entry of all.
TermAt(i, k) == IF k = 0 THEN 0 ELSE log[i][k].term

LastTerm(i) == TermAt(i, Len(log[i]))

\* The entries from one index to another, both included.
EntriesOf(i, from, to) == SubSeq(log[i], from, to)

\* The entries that the log has up to an index.
EntriesUpTo(i, k) == SubSeq(log[i], 1, k)

------------------------------------------------------------------------------
(* What a majority decides stands: any two majorities share a server.          *)

IsMajority(servers) ==
  Cardinality(servers \cap Server) * 2 > Cardinality(Server)

------------------------------------------------------------------------------
(* The network: it may lose, duplicate, reorder and delay messages without     *)
(* bound (section 5.5: RPCs are retried and idempotent). Reordering and delay  *)
(* need no action, since any message of the bag may be received next.          *)

WithMessage(m, bag) ==
  IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = @ + 1] ELSE bag @@ (m :> 1)

\* A message whose last copy goes leaves the domain: what is in it can be received.
WithoutMessage(m, bag) ==
  IF bag[m] = 1 THEN [other \in DOMAIN bag \ {m} |-> bag[other]]
                ELSE [bag EXCEPT ![m] = @ - 1]

Send(m)                  == messages' = WithMessage(m, messages)
Discard(m)               == messages' = WithoutMessage(m, messages)
Reply(response, request) == messages' = WithoutMessage(request, WithMessage(response, messages))

DropMessage(m) ==
  /\ Discard(m)
  /\ UNCHANGED serverVars

DuplicateMessage(m) ==
  /\ Send(m)
  /\ UNCHANGED serverVars

------------------------------------------------------------------------------
(* Section 5.1: terms are a logical clock. Whoever learns of a later term      *)
(* takes it, and is a follower from then on, whatever it was before.           *)

\* What a server forgets when it returns to follower, whatever the reason.
ForgetRole(i) ==
  /\ role'         = [role         EXCEPT ![i] = "Follower"]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = NoVotes]
  /\ nextIndex'    = [nextIndex    EXCEPT ![i] = FirstNextIndex(i)]
  /\ matchIndex'   = [matchIndex   EXCEPT ![i] = NoMatchIndex(i)]

\* Whoever gets a message of a later term takes the term before it handles the message.
TermComesFirst(m) == m.term > currentTerm[m.dest]

\* Internal. The message stays in the network: its handler comes next.
UpdateTerm(m) ==
  LET i == m.dest IN
  /\ TermComesFirst(m)
  /\ currentTerm' = [currentTerm EXCEPT ![i] = m.term]
  /\ votedFor'    = [votedFor    EXCEPT ![i] = Nil]
  /\ ForgetRole(i)
  /\ UNCHANGED <<messages, log, commitVars>>

------------------------------------------------------------------------------
(* Sections 5.2 and 5.4.1: a follower that hears from no leader starts an      *)
(* election; a candidate that gathers the votes of a majority leads its term.  *)

\* To begin an election, a server increments its term and votes for itself.
BeginElection(i) ==
  /\ currentTerm'  = [currentTerm  EXCEPT ![i] = @ + 1]
  /\ votedFor'     = [votedFor     EXCEPT ![i] = i]
  /\ role'         = [role         EXCEPT ![i] = "Candidate"]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = {i}]
  /\ UNCHANGED <<log, commitVars, leaderVars>>

\* A candidate whose election timed out begins another one.
Timeout(i) ==
  /\ role[i] \in {"Follower", "Candidate"}
  /\ BeginElection(i)
  /\ UNCHANGED messages

\* A candidate asks for a vote, and asks again as often as it likes.
RequestVote(i, j) ==
  /\ role[i] = "Candidate"
  /\ j \in Server \ {i}
  /\ Send([type         |-> "RequestVoteRequest",
           source       |-> i,
           dest         |-> j,
           term         |-> currentTerm[i],
           lastLogIndex |-> Len(log[i]),
           lastLogTerm  |-> LastTerm(i)])
  /\ UNCHANGED serverVars

\* Of two logs, the one with the later last term is more up to date; with the
\* same last term, the longer one is (5.4.1).
UpToDate(m, i) ==
  \/ m.lastLogTerm > LastTerm(i)
  \/ /\ m.lastLogTerm = LastTerm(i)
     /\ m.lastLogIndex >= Len(log[i])

\* One vote per term, first come first served, to a candidate whose log is at least as up
\* to date.
GrantsVote(m, i) ==
  /\ m.term = currentTerm[i]
  /\ UpToDate(m, i)
  /\ votedFor[i] \in {Nil, m.source}

HandleRequestVoteRequest(m) ==
  LET i     == m.dest
      grant == GrantsVote(m, i)
  IN
  /\ m.type = "RequestVoteRequest"
  /\ ~TermComesFirst(m)
  /\ votedFor' = [votedFor EXCEPT ![i] = IF grant THEN m.source ELSE @]
  /\ Reply([type        |-> "RequestVoteResponse",
            source      |-> i,
            dest        |-> m.source,
            term        |-> currentTerm[i],
            voteGranted |-> grant],
           m)
  /\ UNCHANGED <<currentTerm, log, commitVars, roleVars>>

\* A vote counts in the term that it was given in, once for each server.
HandleRequestVoteResponse(m) ==
  LET i == m.dest
      counts == /\ role[i] = "Candidate"
                /\ m.term = currentTerm[i]
                /\ m.voteGranted
  IN
  /\ m.type = "RequestVoteResponse"
  /\ m.term <= currentTerm[i]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = IF counts THEN @ \cup {m.source} ELSE @]
  /\ Discard(m)
  /\ UNCHANGED <<persistentVars, role, commitVars, leaderVars>>

\* Internal. A leader initialises nextIndex to the index just after the last entry that it
\* had when elected.
BecomeLeader(i) ==
  /\ role[i] = "Candidate"
  /\ IsMajority(votesGranted[i])
  /\ role'         = [role         EXCEPT ![i] = "Leader"]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = NoVotes]
  /\ nextIndex'  = [nextIndex  EXCEPT ![i] = [j \in Peers(i) |-> Len(log[i]) + 1]]
  /\ matchIndex' = [matchIndex EXCEPT ![i] = NoMatchIndex(i)]
  /\ UNCHANGED <<messages, currentTerm, votedFor, commitVars, log>>

------------------------------------------------------------------------------
(* Section 5.3: the leader appends the client's command to its log and         *)
(* replicates it with AppendEntries; a follower accepts entries only after one *)
(* that it shares with the leader.                                             *)

ClientRequest(i, v) ==
  /\ role[i] = "Leader"
  /\ log' = [log EXCEPT ![i] = Append(@, [term |-> currentTerm[i], value |-> v])]
  /\ UNCHANGED <<messages, currentTerm, votedFor, commitVars, roleVars>>

\* The leader sends n entries from nextIndex on; none makes it a heartbeat, which carries
\* the same consistency check.
AppendEntries(i, j, n) ==
  /\ role[i] = "Leader"
  /\ j \in Server \ {i}
  /\ LET prevLogIndex == nextIndex[i][j] - 1 IN
     /\ prevLogIndex + n <= Len(log[i])
     /\ Send([type         |-> "AppendEntriesRequest",
              source       |-> i,
              dest         |-> j,
              term         |-> currentTerm[i],
              prevLogIndex |-> prevLogIndex,
              prevLogTerm  |-> TermAt(i, prevLogIndex),
              entries      |-> EntriesOf(i, prevLogIndex + 1, prevLogIndex + n),
              leaderCommit |-> commitIndex[i]])
  /\ UNCHANGED serverVars

\* The log has the entry that the new ones are to follow.
LogMatches(m, i) ==
  /\ m.prevLogIndex <= Len(log[i])
  /\ TermAt(i, m.prevLogIndex) = m.prevLogTerm

\* Every entry of the request is in the log already: a repeated or delayed request, which
\* must not shorten a log that has grown since.
HasAll(m, i) ==
  \A k \in 1..Len(m.entries) :
    /\ m.prevLogIndex + k <= Len(log[i])
    /\ TermAt(i, m.prevLogIndex + k) = m.entries[k].term

\* The log after an accepted request: only a conflict removes what follows.
LogAfter(m, i) ==
  IF HasAll(m, i) THEN log[i]
  ELSE EntriesUpTo(i, m.prevLogIndex) \o m.entries

\* Whoever hears from the leader of its term follows it.
HearFromLeader(i) ==
  /\ role'         = [role         EXCEPT ![i] = "Follower"]
  /\ votesGranted' = [votesGranted EXCEPT ![i] = NoVotes]
  /\ UNCHANGED leaderVars

\* The whole of the receiver's rules in Figure 2. There is no leader of its own term that
\* a leader could hear from (Election Safety).
HandleAppendEntriesRequest(m) ==
  LET i       == m.dest
      current == m.term = currentTerm[i]
      success == current /\ LogMatches(m, i)
      lastNew == m.prevLogIndex + Len(m.entries)
  IN
  /\ m.type = "AppendEntriesRequest"
  /\ m.term <= currentTerm[i]
  /\ current => role[i] # "Leader"
  /\ IF current THEN HearFromLeader(i) ELSE UNCHANGED roleVars
  /\ log'         = [log         EXCEPT ![i] = IF success THEN LogAfter(m, i) ELSE @]
  /\ commitIndex' = [commitIndex EXCEPT ![i] =
                       IF success THEN Max(@, Min(m.leaderCommit, lastNew)) ELSE @]
  /\ Reply([type       |-> "AppendEntriesResponse",
            source     |-> i,
            dest       |-> m.source,
            term       |-> currentTerm[i],
            success    |-> success,
            matchIndex |-> IF success THEN lastNew ELSE 0],
           m)
  /\ UNCHANGED <<currentTerm, votedFor, lastApplied, machine>>

\* matchIndex never goes back within one leadership, and nextIndex stays above
\* it, however old the response is.
HandleAppendEntriesResponse(m) ==
  LET i       == m.dest
      j       == m.source
      counts  == role[i] = "Leader" /\ m.term = currentTerm[i]
      success == counts /\ m.success
      refused == counts /\ ~m.success
  IN
  /\ m.type = "AppendEntriesResponse"
  /\ m.term <= currentTerm[i]
  /\ matchIndex' = IF success
                   THEN [matchIndex EXCEPT ![i][j] = Max(@, m.matchIndex)]
                   ELSE matchIndex
  /\ nextIndex'  = IF success
                   THEN [nextIndex EXCEPT ![i][j] = Max(@, m.matchIndex + 1)]
                   ELSE IF refused
                   THEN [nextIndex EXCEPT ![i][j] =
                           Max(@ - 1, matchIndex[i][j] + 1)]
                   ELSE nextIndex
  /\ Discard(m)
  /\ UNCHANGED <<persistentVars, role, commitVars, votesGranted>>

------------------------------------------------------------------------------
(* Section 2: the state machine that every server replicates. Its commands are *)
(* opaque to Raft, which needs no more of it than that it is deterministic.    *)
(* The one here is a register: a command replaces its state, and is answered   *)
(* by the state before it; so each answer tells what was applied last, and a   *)
(* model may put any other machine in its place.                               *)

Execute(state, command) == [state |-> command, response |-> state]

\* The machine after an entry.
Applied(before, entry) ==
  [before EXCEPT !.state = Execute(@, entry.value).state]

------------------------------------------------------------------------------
(* Sections 5.3 and 5.4.2: an entry of the leader's own term that is on a      *)
(* majority is committed, and with it every entry before it; each server       *)
(* applies committed entries in order.                                         *)

\* How much of the log of leader i is known to be on stable storage at j.
ReplicatedTo(i, j) == IF j = i THEN Len(log[i]) ELSE matchIndex[i][j]

\* Internal. Only an entry of the current term is committed by counting replicas (Figure 8
\* shows why).
AdvanceCommitIndex(i, N) ==
  /\ role[i] = "Leader"
  /\ N > commitIndex[i]
  /\ N <= Len(log[i])
  /\ TermAt(i, N) = currentTerm[i]
  /\ IsMajority({j \in Server : ReplicatedTo(i, j) >= N})
  /\ commitIndex' = [commitIndex EXCEPT ![i] = N]
  /\ UNCHANGED <<messages, persistentVars, lastApplied, machine, roleVars>>

\* Internal. One entry at a time, so that each is applied once and in order.
ApplyEntry(i) ==
  /\ lastApplied[i] < commitIndex[i]
  /\ LET index == lastApplied[i] + 1
     IN
     /\ lastApplied' = [lastApplied EXCEPT ![i] = index]
     /\ machine'     = [machine     EXCEPT ![i] = Applied(@, log[i][index])]
  /\ UNCHANGED <<messages, persistentVars, commitIndex, roleVars>>

------------------------------------------------------------------------------
(* Section 5.5 and Figure 2: a server that crashes and restarts knows what is  *)
(* on stable storage and nothing else. It resumes as a follower.               *)

\* What is committed has to be learnt again, and is applied again to a new state machine.
Restart(i) ==
  /\ ForgetRole(i)
  /\ commitIndex' = [commitIndex EXCEPT ![i] = 0]
  /\ lastApplied' = [lastApplied EXCEPT ![i] = 0]
  /\ machine'     = [machine     EXCEPT ![i] = InitialMachine]
  /\ UNCHANGED <<messages, currentTerm, votedFor, log>>

------------------------------------------------------------------------------
(* The Raft consensus algorithm: "In Search of an Understandable Consensus     *)
(* Algorithm (Extended Version)", Ongaro and Ousterhout 2014. Each action is a *)
(* disjunct of Next, and each of a server has a rule of the same name in       *)
(* src/raft.                                                                   *)

Next ==
  \/ \E i \in Server : Timeout(i)
  \/ \E i, j \in Server : RequestVote(i, j)
  \/ \E i \in Server : BecomeLeader(i)
  \/ \E i \in Server, v \in Value : ClientRequest(i, v)
  \/ \E i, j \in Server : \E n \in 0..Len(log[i]) : AppendEntries(i, j, n)
  \/ \E i \in Server : \E N \in 1..Len(log[i]) : AdvanceCommitIndex(i, N)
  \/ \E i \in Server : ApplyEntry(i)
  \/ \E i \in Server : Restart(i)
  \/ \E m \in DOMAIN messages : UpdateTerm(m)
  \/ \E m \in DOMAIN messages : HandleRequestVoteRequest(m)
  \/ \E m \in DOMAIN messages : HandleRequestVoteResponse(m)
  \/ \E m \in DOMAIN messages : HandleAppendEntriesRequest(m)
  \/ \E m \in DOMAIN messages : HandleAppendEntriesResponse(m)
  \/ \E m \in DOMAIN messages : DropMessage(m)
  \/ \E m \in DOMAIN messages : DuplicateMessage(m)

Spec == Init /\ [][Next]_vars
==============================================================================
