------------------------------ MODULE Promises ------------------------------
(* What every safe Raft owes, whatever else it does. Each promise says what a  *)
(* step may do to server i, or to the term that i leads; what none of them     *)
(* forbids is free.                                                            *)
(*                                                                             *)
(* There are no messages and no roles. What a server has said stays said (its  *)
(* votes, its acknowledgements, the log that it has led with), and may reach   *)
(* anyone at any time, or never. A restart is a step like any other, and no    *)
(* excuse. What a snapshot covers is still the beginning of a log.             *)
EXTENDS Naturals, FiniteSets, Sequences

CONSTANTS
  Server,                   \* the set of server ids
  Term,                     \* the set of terms, 1..n
  Nil,                      \* no vote
  InitialConfiguration,     \* [voters, newVoters], the latter empty unless it is joint
  ConfigurationAppliedLate  \* whether servers go by a configuration only once it is committed:
                            \* all of them, or none

VARIABLES
  currentTerm,   \* currentTerm[i]: the latest term that server i has seen
  log,           \* log[i]: its entries, [term, ...], with [configuration] in those that change it
  commitIndex,   \* commitIndex[i]: how many of them it takes for committed, and so may apply, and
                 \* cover by a snapshot
  votes,         \* votes[t][i]: its vote in term t, [candidate, end], with the end of the log that
                 \* the candidate asked with; or Nil. A candidate votes for itself first
  leaders,       \* the set of pairs <<term, server>>: the server has led that term
  leaderLog,     \* leaderLog[t]: the log of the leader of term t, as long as it has been there
  acknowledged,  \* acknowledged[t][i]: how much of that server i has acknowledged in term t
  leaderCommit   \* leaderCommit[t]: how much of it the leader has committed by counting

promisesVars == <<currentTerm, log, commitIndex, votes, leaders, leaderLog, acknowledged,
                  leaderCommit>>

Min(a, b)  == IF a < b THEN a ELSE b
Largest(S) == CHOOSE n \in S : \A m \in S : m <= n

\* How many entries two logs share, from the first one on.
Shared(a, b) ==
  LET n == Min(Len(a), Len(b))
  IN  IF SubSeq(a, 1, n) = SubSeq(b, 1, n) THEN n
      ELSE Cardinality({k \in 1..n : SubSeq(a, 1, k) = SubSeq(b, 1, k)})

IsBeginningOf(a, b) == Shared(a, b) = Len(a)

\* The term and the index of the last entry.
EndOf(a) == IF a = <<>> THEN <<0, 0>> ELSE <<a[Len(a)].term, Len(a)>>

UpToDate(end, other) == end[1] > other[1] \/ (end[1] = other[1] /\ end[2] >= other[2])

\* How much of a log is committed, by the leader of any term.
Committed(a) == Largest({0} \cup {Min(leaderCommit[t], Shared(a, leaderLog[t])) : t \in Term})

-----------------------------------------------------------------------------
(* Elections *)

\* The term of a server may jump, but never falls.
TermNeverFalls(i) == currentTerm'[i] >= currentTerm[i]

\* The terms in which server i votes now.
VotesIn(i) == {t \in Term : votes'[t][i] # votes[t][i]}

\* A vote stays the only one that the server gives in that term.
OneVote(i) == \A t \in VotesIn(i) : votes[t][i] = Nil

\* Who votes in a term has that term, or a later one, from then on.
VoteBinds(i) == \A t \in VotesIn(i) : currentTerm'[i] >= t

\* It votes only for a log that is at least as up to date as its own.
VoteForUpToDate(i) == \A t \in VotesIn(i) : UpToDate(votes'[t][i].end, EndOf(log[i]))

\* Server i leads term t from now on.
BeginsToLead(i, t) == <<t, i>> \in leaders' \ leaders

\* A candidate tells the true end of its log, and leads with that log.
AsksTruly(i) ==
  /\ \A t \in VotesIn(i) : votes'[t][i].candidate = i => votes'[t][i].end = EndOf(log[i])
  /\ \A t \in Term : BeginsToLead(i, t) => votes[t][i].end = EndOf(log[i])

-----------------------------------------------------------------------------
(* Who votes: majorities of the voters, and of the new ones in a joint configuration *)

IsConfigurationEntry(entry) == "configuration" \in DOMAIN entry

IsMajority(servers, voters) == Cardinality(servers \cap voters) * 2 > Cardinality(voters)

IsJoint(configuration) == configuration.newVoters # {}

IsQuorum(servers, configuration) ==
  /\ IsMajority(servers, configuration.voters)
  /\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)

\* Where a log has its latest configuration among its first n entries; 0 is the initial one.
LatestConfigurationIndex(a, n) == Largest({0} \cup {k \in 1..n : IsConfigurationEntry(a[k])})

ConfigurationAt(a, k) == IF k = 0 THEN InitialConfiguration ELSE a[k].configuration

\* The configurations that a server with this log may go by: the latest. If they are applied late,
\* the latest if it is committed, or else the one before.
ConfigurationsOf(a) ==
  LET latest == LatestConfigurationIndex(a, Len(a))
      before == LatestConfigurationIndex(a, latest - 1)
  IN  {ConfigurationAt(a, k) :
         k \in IF ~ConfigurationAppliedLate \/ latest = 0 THEN {latest}
               ELSE {before} \cup (IF latest <= Committed(a) THEN {latest} ELSE {})}

\* A term is led by the votes that a quorum gave in it.
LedByVotes(i) ==
  \A t \in Term : BeginsToLead(i, t) =>
    LET voters == {j \in Server : votes[t][j] # Nil /\ votes[t][j].candidate = i}
    IN  \E configuration \in ConfigurationsOf(log[i]) : IsQuorum(voters, configuration)

-----------------------------------------------------------------------------
(* Logs *)

\* The terms that i leads and makes entries in, and what it has led them with before.
MakesIn(i) == {t \in Term : <<t, i>> \in leaders' /\ leaderLog'[t] # leaderLog[t]}

LedWith(i, t) == IF <<t, i>> \in leaders THEN leaderLog[t] ELSE log[i]

\* A leader makes entries of its term, behind all that it has led with: each index once.
MadeByLeader(i) ==
  \A t \in MakesIn(i) :
    /\ IsBeginningOf(LedWith(i, t), leaderLog'[t])
    /\ \A k \in (Len(LedWith(i, t)) + 1)..Len(leaderLog'[t]) : leaderLog'[t][k].term = t

\* Nobody else makes any: a log is always the beginning of some leader's log.
FromALeader(i) == log'[i] # log[i] => \E t \in Term : IsBeginningOf(log'[i], leaderLog'[t])

\* A server keeps what it has acknowledged, but for what the leader of its term does not have.
KeepsAcknowledged(i) ==
  log'[i] # log[i] =>
    LET kept == Shared(log[i], log'[i])
    IN  \/ \A t \in Term : kept >= Min(acknowledged[t][i], Shared(log[i], leaderLog[t]))
        \/ \E l \in leaders : l[1] = currentTerm'[i] /\ kept >= Shared(log[i], leaderLog[l[1]])

\* It acknowledges in its own term only, and only what it has as the leader has it.
AcknowledgesWhatItHas(i) ==
  \A t \in Term : acknowledged'[t][i] # acknowledged[t][i] =>
    /\ currentTerm'[i] = t
    /\ acknowledged'[t][i] <= Shared(log'[i], leaderLog'[t])

-----------------------------------------------------------------------------
(* Commitment *)

\* The terms that i has led and commits entries in.
CommitsIn(i) == {t \in Term : <<t, i>> \in leaders /\ leaderCommit'[t] # leaderCommit[t]}

\* A model in which no entry has a configuration may say so.
MembershipIsFixed == FALSE

\* Then it is enough that nobody is elected without one of the servers: half of an even number will do.
Commits(servers, configuration) ==
  IF MembershipIsFixed THEN ~IsQuorum(Server \ servers, configuration)
  ELSE IsQuorum(servers, configuration)

\* A leader commits what a quorum has acknowledged in its term,
CommitsByQuorum(i) ==
  \A t \in CommitsIn(i) : \E configuration \in ConfigurationsOf(leaderLog[t]) :
    Commits({j \in Server : acknowledged[t][j] >= leaderCommit'[t]}, configuration)

\* up to an entry of that term.
CommitsOwnTerm(i) == \A t \in CommitsIn(i) : leaderLog[t][leaderCommit'[t]].term = t

\* What any server takes for committed a leader has committed. Less is allowed at any time.
KnowsCommitted(i) ==
  commitIndex'[i] # commitIndex[i] \/ log'[i] # log[i] => (commitIndex[i] <= Committed(log[i]))'

-----------------------------------------------------------------------------
(* Changes of the membership *)

\* The configurations that i makes in term t, each as [old, new], with the index of the old one.
ChangesIn(i, t) ==
  LET made == {k \in (Len(LedWith(i, t)) + 1)..Len(leaderLog'[t]) :
                 IsConfigurationEntry(leaderLog'[t][k])}
      before(k) == LatestConfigurationIndex(leaderLog'[t], k - 1)
  IN  {[old |-> ConfigurationAt(leaderLog'[t], before(k)), oldIndex |-> before(k),
        new |-> leaderLog'[t][k].configuration] : k \in made}

\* A leader makes a configuration only when the one before it is committed,
OneChangeAtATime(i) ==
  \A t \in MakesIn(i) : \A change \in ChangesIn(i, t) :
    change.oldIndex <= Committed(LedWith(i, t))

\* whose quorums all meet those of the new one;
QuorumsMeet(i) ==
  \A t \in MakesIn(i) : \A change \in ChangesIn(i, t) : \A quorum \in SUBSET Server :
    IsQuorum(quorum, change.old) => ~IsQuorum(Server \ quorum, change.new)

\* and when it has committed an entry of its own term, unless each new quorum is an old one too.
\* A joint configuration is completed, by whoever leads then, and nothing else follows it.
OwnTermFirst(i) ==
  \A t \in MakesIn(i) : \A change \in ChangesIn(i, t) :
    IF IsJoint(change.old)
    THEN change.new.voters = change.old.newVoters /\ ~IsJoint(change.new)
    ELSE \/ leaderCommit[t] > 0
         \/ \A quorum \in SUBSET Server :
              IsQuorum(quorum, change.new) => IsQuorum(quorum, change.old)

-----------------------------------------------------------------------------
(* Reads. They change nothing, so these two speak of the moment when a read began, *)
(* which the leader of term t answers with all that it had committed then.         *)

\* A quorum had voted in no later term. (The leader learns that from answers, or from clocks.)
ReadsByQuorum(t) ==
  \E configuration \in ConfigurationsOf(leaderLog[t]) :
    IsQuorum({i \in Server : \A u \in Term : u > t => votes[u][i] = Nil}, configuration)

\* It had committed an entry of its own term.
ReadsOwnTerm(t) == leaderCommit[t] > 0
=============================================================================
