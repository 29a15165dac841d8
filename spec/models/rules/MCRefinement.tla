---------------------------- MODULE MCRefinement ----------------------------
(* Checks that the Raft specification follows the rules of the SafetyRules     *)
(* module. This module extends a model of Raft with the history variables that *)
(* the rules need, and states each rule as an action property.                 *)
EXTENDS MCSafety

VARIABLES
  votes, leaderLog, acknowledged, leaderCommit,  \* as in SafetyRules
  readRulesHeld  \* readRulesHeld[i]: TRUE if the rules for reads held when
                 \* the current read round of server i began

historyVars == <<votes, leaderLog, acknowledged, leaderCommit, readRulesHeld>>
allVars     == <<vars, safetyVars, historyVars>>

Term == 1..(MaxTerm + 1)

\* The log of each server, including the entries that its snapshot covers. Those entries
\* are committed, so they can be read from the committed history variable.
FullLog ==
  [i \in Server |->
     IF LastIncluded(i) = 0 THEN log[i]
     ELSE [k \in 1..LastIndex(i) |->
             IF k <= LastIncluded(i) THEN committed[k].entry ELSE EntryAt(i, k)]]

Rules == INSTANCE SafetyRules WITH log <- FullLog

RefinementInit ==
  /\ SafetyInit
  /\ votes         = [t \in Term |-> [i \in Server |-> Nil]]
  /\ leaderLog     = [t \in Term |-> <<>>]
  /\ acknowledged  = [t \in Term |-> [i \in Server |-> 0]]
  /\ leaderCommit  = [t \in Term |-> 0]
  /\ readRulesHeld = [i \in Server |-> FALSE]

\* The last log term and index of the candidate that server i votes for in this step. If i
\* votes for another server, these values come from that candidate's request.
CandidateLogEnd(i) ==
  IF votedFor'[i] = i THEN Rules!LastTermAndIndex(FullLog[i])
                      ELSE votes[currentTerm'[i]][votedFor'[i]].end

\* The acknowledgments made in this step, as triples <<term, server, index>>. Each of the
\* given leaders implicitly acknowledges its own durable entries.
Acknowledgments(leading) ==
  LET sent == DOMAIN messages' \ DOMAIN messages IN
  {<<m.term, m.source, m.matchIndex>> :
     m \in {n \in sent : n.type = "AppendEntriesResponse" /\ n.success}} \cup
  {<<m.term, m.source, m.lastIncludedIndex>> :
     m \in {n \in sent : n.type = "InstallSnapshotResponse" /\ n.done}} \cup
  {<<currentTerm'[i], i, DurableIndex(i)'>> : i \in leading}

MayServeRead(t) == Rules!ReadQuorum(t) /\ Rules!ReadAfterOwnCommit(t)

\* Updates the history variables. A step changes only one server, so at most one server
\* has anything to record.
RecordHistory ==
  LET leading  == {i \in Server : role'[i] = "Leader"}
      votesNow == {i \in Server : /\ votedFor'[i] # Nil
                                  /\ \/ votedFor'[i] # votedFor[i]
                                     \/ currentTerm'[i] # currentTerm[i]}
      extends  == {i \in leading : FullLog'[i] # leaderLog[currentTerm'[i]]}
      acks     == {a \in Acknowledgments(leading) : a[3] > acknowledged[a[1]][a[2]]}
      commits  == {i \in leading : commitIndex'[i] > commitIndex[i]}
      reads    == {i \in leading : readRound'[i] > readRound[i]}
  IN
  /\ votes' = IF votesNow = {} THEN votes ELSE
       LET i == CHOOSE j \in votesNow : TRUE
       IN  [votes EXCEPT ![currentTerm'[i]][i] =
              [candidate |-> votedFor'[i], end |-> CandidateLogEnd(i)]]
  /\ leaderLog' = IF extends = {} THEN leaderLog ELSE
       LET i == CHOOSE j \in extends : TRUE
       IN  [leaderLog EXCEPT ![currentTerm'[i]] = FullLog'[i]]
  /\ acknowledged' = IF acks = {} THEN acknowledged ELSE
       LET a == CHOOSE b \in acks : TRUE
       IN  [acknowledged EXCEPT ![a[1]][a[2]] = a[3]]
  /\ leaderCommit' = IF commits = {} THEN leaderCommit ELSE
       LET i == CHOOSE j \in commits : TRUE
       IN  [leaderCommit EXCEPT ![currentTerm[i]] = commitIndex'[i]]
  /\ readRulesHeld' = [i \in Server |->
       IF i \in reads THEN MayServeRead(currentTerm[i])
                      ELSE readRulesHeld[i] /\ readIndex'[i] > 0]

RefinementSpec == RefinementInit /\ [][SafetyNext /\ RecordHistory]_allVars

-----------------------------------------------------------------------------
TermMonotonicity        == [][\A i \in Server : Rules!TermMonotonicity(i)]_allVars
SingleVote              == [][\A i \in Server : Rules!SingleVote(i)]_allVars
ElectionRestriction     == [][\A i \in Server : Rules!ElectionRestriction(i)]_allVars
CandidateLogClaim       == [][\A i \in Server : Rules!CandidateLogClaim(i)]_allVars
ElectionQuorum          == [][\A i \in Server : Rules!ElectionQuorum(i)]_allVars
LeaderAppendsOwnTerm    == [][\A i \in Server : Rules!LeaderAppendsOwnTerm(i)]_allVars
EntriesFromLeader       == [][\A i \in Server : Rules!EntriesFromLeader(i)]_allVars
AcknowledgedEntriesKept == [][\A i \in Server : Rules!AcknowledgedEntriesKept(i)]_allVars
AcknowledgedEntriesHeld == [][\A i \in Server : Rules!AcknowledgedEntriesHeld(i)]_allVars
CommitQuorum            == [][\A i \in Server : Rules!CommitQuorum(i)]_allVars
CommitOwnTerm           == [][\A i \in Server : Rules!CommitOwnTerm(i)]_allVars
CommitIndexBound        == [][\A i \in Server : Rules!CommitIndexBound(i)]_allVars
OneChangeAtATime        == [][\A i \in Server : Rules!OneChangeAtATime(i)]_allVars
QuorumOverlap           == [][\A i \in Server : Rules!QuorumOverlap(i)]_allVars
ChangeAfterOwnCommit    == [][\A i \in Server : Rules!ChangeAfterOwnCommit(i)]_allVars

\* The two rules for reads hold whenever a leader may serve a read, either because its
\* read round is confirmed or because it holds a lease.
ReadsFollowRules ==
  \A i \in Server :
    /\ readIndex[i] > 0 /\ IsConfirmed(i) => readRulesHeld[i]
    /\ HoldsLease(i) => MayServeRead(currentTerm[i])
=============================================================================
