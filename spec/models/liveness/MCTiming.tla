------------------------------ MODULE MCTiming ------------------------------
(* Section 5.6: Raft makes progress if time is on its side. This module has    *)
(* no rules of its own. It says when the actions of Raft are taken:            *)
(*                                                                             *)
(* - Time passes in rounds, each as long as the longest election timeout.      *)
(*   Leaders begin it with heartbeats. Whoever then neither hears from a       *)
(*   leader nor grants a vote times out within it, alone or with others.       *)
(* - broadcastTime << electionTimeout: what a timeout sets going, the agenda,  *)
(*   is done before the next timeout, in a fixed order.                        *)
(* - electionTimeout << MTBF: things fail once, at any round, and stay so.     *)
(* - Timeouts are drawn at random: see Randomised.                             *)
EXTENDS Raft

CONSTANTS
  Cut,      \* after the failure: the pairs of servers, as sets, that do not hear each other
  Deaf,     \* the servers that hear nobody, though they are heard
  Shaky,    \* the servers that are cut off now and then, for a round at a time
  Removed   \* the servers that a leader removes, unless it is one of them

VARIABLES
  phase,    \* "Whole", then "Failed", or "Shaking" while the shaky are cut off
  due,      \* the servers that have yet to time out in this round
  agenda    \* what is to be done at once: <<"Expire", i>>, <<"Send", i, j>>, <<"Count", i>>

clock == <<phase, due, agenda>>
all   == <<vars, clock>>

Arrives(i, j) ==
  \/ phase = "Whole"
  \/ {i, j} \notin Cut /\ j \notin Deaf /\ (phase = "Shaking" => {i, j} \cap Shaky = {})

\* A client has one request before the failure and one after it, and tries each leader.
Request  == IF phase = "Whole" THEN "x" ELSE "y"
IsServed == \E i \in Server : \E k \in 1..commitIndex[i] :
              ~IsConfigurationEntry(log[i][k]) /\ log[i][k].value = Request

Leaders == {i \in Server : role[i] = "Leader"}

RECURSIVE Joined(_, _)
Joined(servers, tasks) ==
  IF servers = {} THEN <<>>
  ELSE LET i == CHOOSE j \in servers : TRUE IN tasks[i] \o Joined(servers \ {i}, tasks)

Each(task, servers) == Joined(servers, [i \in Server |-> <<<<task, i>>>>])
Calls(i)            == Joined(Peers(i), [j \in Server |-> <<<<"Send", i, j>>>>])
Broadcast(i)        == Append(Calls(i), <<"Count", i>>)

IsNext(task) == messages = NoMessages /\ agenda # <<>> /\ Head(agenda) = task
IsQuiet      == messages = NoMessages /\ agenda = <<>>
IsRoundOver  == IsQuiet /\ due = {}
Then(tasks)  == agenda' = Tail(agenda) \o tasks /\ UNCHANGED <<phase, due>>

-----------------------------------------------------------------------------
Handled(m) ==
  \/ HandleRequestVoteRequest(m)   \/ HandleRequestVoteResponse(m)
  \/ HandlePreVoteRequest(m)       \/ HandlePreVoteResponse(m)
  \/ HandleAppendEntriesRequest(m) \/ HandleAppendEntriesResponse(m)

ResetsTimer(m) ==
  \/ m.type = "AppendEntriesRequest" /\ m.term = currentTerm[m.dest]
  \/ m.type = "RequestVoteRequest" /\ GrantsVote(m, m.dest)

Lose(m) == ~Arrives(m.source, m.dest) /\ DropMessage(m) /\ UNCHANGED clock

Deliver(m) ==
  /\ Arrives(m.source, m.dest)
  /\ IF TermComesFirst(m) THEN UpdateTerm(m) /\ UNCHANGED clock
     ELSE /\ Handled(m)
          /\ due' = IF ResetsTimer(m) THEN due \ {m.dest} ELSE due
          /\ agenda' = IF m.type = "AppendEntriesResponse" /\ ~m.success
                       THEN <<<<"Send", m.dest, m.source>>>> \o agenda ELSE agenda
          /\ UNCHANGED phase

Call(i, j) ==
  /\ IsNext(<<"Send", i, j>>)
  /\ IF role[i] = "Follower" \/ j \notin Voters(ConfigurationOf(i)) THEN UNCHANGED vars
     ELSE \/ RequestVote(i, j)
          \/ RequestPreVote(i, j)
          \/ AppendEntries(i, j, LastIndex(i) + 1 - nextIndex[i][j])
  /\ Then(<<>>)

Campaign(i) ==
  IsNext(<<"Expire", i>>) /\ (Timeout(i) \/ BecomePreCandidate(i)) /\ Then(<<>>)

Win(i) == IsNext(<<"Count", i>>) /\ BecomeLeader(i) /\ Then(Broadcast(i))

\* What else a server does when its answers are in.
Conclusion(i) ==
  \/ BecomeCandidate(i)
  \/ AdvanceCommitIndex(i, LastIndex(i))
  \/ /\ ~IsServed
     /\ \A k \in 1..Len(log[i]) : log[i][k] # [term |-> currentTerm[i], value |-> Request]
     /\ ClientRequest(i, Request)
  \/ phase # "Whole" /\ i \notin Removed /\ \E j \in Removed : RemoveServer(i, j)
  \/ /\ ~IsQuorum({i} \cup {j \in Peers(i) : Arrives(i, j) /\ Arrives(j, i)}, ConfigurationOf(i))
     /\ QuorumContactLapsed(i)

Conclude(i) == IsNext(<<"Count", i>>) /\ Conclusion(i) /\ Then(Broadcast(i))

Rest(i) ==
  /\ IsNext(<<"Count", i>>)
  /\ ~ENABLED (BecomeLeader(i) \/ Conclusion(i))
  /\ UNCHANGED vars
  /\ Then(<<>>)

Lapse(i) == IsQuiet /\ i \in due /\ LeaderContactLapsed(i) /\ UNCHANGED clock

Together == (SUBSET Server) \ {{}}
Alone    == {{i} : i \in Server}

\* These servers time out at the same moment: all have asked before one counts its answers.
Expire(servers) ==
  /\ IsQuiet /\ servers \subseteq due /\ \A i \in due : ~heardFromLeader[i]
  /\ due' = due \ servers
  /\ agenda' = Each("Expire", servers) \o Joined(servers, [i \in Server |-> Calls(i)])
                 \o Each("Count", servers)
  /\ UNCHANGED <<vars, phase>>

-----------------------------------------------------------------------------
(* Terms only rise, so no behaviour of Raft with elections has a loop. But the *)
(* rules only compare terms, and add one: a term that occurs nowhere, and that *)
(* nobody can come to any more, may be taken out of the count.                 *)

\* With PreVote, who hears nobody asks for the next term for ever.
IsStuck(i) == PreVote /\ phase # "Whole" /\ i \in Deaf

IsSpare(t) ==
  \A i \in Server :
    /\ t < currentTerm[i] \/ (IsStuck(i) /\ t > currentTerm[i] + 1)
    /\ \A k \in 1..Len(log[i]) : log[i][k].term # t

Spare == {t \in UNION {1..currentTerm[i] : i \in Server} : IsSpare(t)}

Renumbered(t)   == t - Cardinality({spare \in Spare : spare < t})
RenumberedTerms == [i \in Server |-> Renumbered(currentTerm[i])]
RenumberedLogs  ==
  [i \in Server |-> [k \in 1..Len(log[i]) |-> [log[i][k] EXCEPT !.term = Renumbered(@)]]]

MustRenumber == Spare # {}

Renumber ==
  /\ IsRoundOver /\ MustRenumber
  /\ currentTerm' = RenumberedTerms
  /\ log' = RenumberedLogs
  /\ UNCHANGED <<messages, votedFor, stored, snapshotVars, commitVars, roleVars, clock>>

\* With the failure a leader may crash, too.
Round ==
  /\ IsRoundOver /\ ~MustRenumber
  /\ phase' \in CASE phase = "Whole" -> {"Whole", "Failed"}
                  [] phase = "Failed" /\ Shaky # {} -> {"Failed", "Shaking"}
                  [] OTHER -> {"Failed"}
  /\ \/ UNCHANGED vars
     \/ phase = "Whole" /\ phase' = "Failed" /\ \E i \in Leaders : Restart(i)
  /\ due' = {i \in Server \ Leaders : MayCampaign(i)}
  /\ agenda' = Joined(Leaders, [i \in Server |-> Broadcast(i)])

-----------------------------------------------------------------------------
TimedNext ==
  \/ \E m \in DOMAIN messages : Deliver(m) \/ Lose(m)
  \/ \E i \in Server : \E j \in Peers(i) : Call(i, j)
  \/ \E i \in Server : Campaign(i) \/ Win(i) \/ Conclude(i) \/ Rest(i) \/ Lapse(i)
  \/ \E servers \in Together : Expire(servers)
  \/ Renumber
  \/ Round

\* Time does not stop.
Timed ==
  /\ Init /\ phase = "Whole" /\ due = {} /\ agenda = <<>>
  /\ [][TimedNext]_all
  /\ WF_all(TimedNext)

\* Who has the chance again and again is at some time the first, and the only one (5.2).
Randomised == Timed /\ \A i \in Server : SF_all(Expire({i}))

LeaderStays      == \E i \in Server : <>[](role[i] = "Leader")
RequestCommitted == <>[]IsServed

\* Each step is one of Raft, or only counts terms anew.
StepsOfRaft == [][Next \/ Renumber]_vars
=============================================================================
