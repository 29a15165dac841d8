------------------------------ MODULE TraceRaft ------------------------------
(* Trace validation with TLC: decides whether a trace in the raft-trace format *)
(* is a behavior of Raft. It serves as an oracle for `raft-conformance check`. *)
(*                                                                             *)
(* A trace line stands for one or more actions of one server. Each action is a *)
(* separate step here. A final step, EndLine, compares the logged state with   *)
(* the state of the specification. Unlogged fields may have any value. One TLC *)
(* run checks a batch of traces, and prints <<"accepted", trace, line>> for    *)
(* each line that some behavior matches. The first line that is never printed  *)
(* is the first one that does not conform.                                     *)
(*                                                                             *)
(* The TraceData module is generated for each run. It defines Traces, a        *)
(* sequence of records [lines, ordered]. (If Traces were a constant that the   *)
(* .cfg file overrides, TLC would evaluate all of it on every use.) Each line  *)
(* is a record of its logged fields and these derived fields:                  *)
(*                                                                             *)
(* - commands, requests: the commands and session requests that clients may    *)
(*   have submitted.                                                           *)
(* - older: the received message, if it may predate the trace.                 *)
(* - found: the term and log recovered in a restart, if earlier lines may have *)
(*   been lost.                                                                *)
(*                                                                             *)
(* TraceData also dispatches actions by name. ServerActions is the set of      *)
(* names of the actions whose only parameter is a server, and                  *)
(* ServerAction("Timeout", i) is Timeout(i). PeerActions and MessageActions do *)
(* the same for actions that take two servers or a message.                    *)
(*                                                                             *)
(* The .cfg file overrides NoMessages, WithMessage, WithoutMessage and         *)
(* LeaseMayDependOn with operators from this module.                           *)
EXTENDS Raft, TraceData

VARIABLES
  trace,      \* the index in Traces of the trace that this behavior follows
  line,       \* the index of the current line
  done,       \* the number of listed actions taken so far, or the stage of the line (see Before)
  received,   \* the message that the line receives, or Nil
  unmatched,  \* the indexes of the line's logged sends that no action has matched yet
  pending     \* for a line that does not log its sends, the possible sends still to be made,
              \* each as <<action, dest, number of entries or chunks>>

traceVars == <<trace, line, done, received, unmatched, pending>>

-----------------------------------------------------------------------------
(* The fields of the current line.                                             *)

Lines == Traces[trace].lines
Line  == Lines[line]
i     == Line.server

HasField(field)         == field \in DOMAIN Line
HasArg(name)            == HasField("args") /\ name \in DOMAIN Line.args
Argument(name, default) == IF HasArg(name) THEN Line.args[name] ELSE default

\* A line either lists all of its actions, or names at most one and leaves the others to
\* be inferred.
ListsActions == HasField("actions")

Named ==
  IF ListsActions THEN Line.actions ELSE IF HasField("action") THEN <<Line.action>> ELSE <<>>

NamesAnyOf(actions) == \E k \in 1..Len(Named) : Named[k] \in actions

SendActions == {"RequestVote", "RequestPreVote", "AppendEntries", "InstallSnapshot", "TimeoutNow"}
Handlers    == MessageActions \ {"UpdateTerm"}

\* The actions, such as AddServer, whose argument j is a target rather than a recipient.
TargetedInputs == PeerActions \ SendActions

Inputs ==
  (ServerActions \ (InternalActions \cup SendActions \cup {"LeaderContactLapsed"}))
    \cup TargetedInputs \cup {"ClientRequest", "SessionRequest", "ChangeConfiguration"}

\* The servers to which the current trace line may send. A logged argument j names the
\* only recipient, except for TargetedInputs, where j is the server being acted on.
Destinations ==
  IF HasArg("j") /\ ~NamesAnyOf(TargetedInputs) THEN Peers(i) \cap {Line.args.j} ELSE Peers(i)

Handles  == NamesAnyOf(Handlers \cup {"UpdateTerm"})
Receives == HasField("message") \/ Handles

\* The values of done for a line that does not list its actions: before the action that
\* triggers the step (its input), after that action, and once the server starts sending.
Before  == 0
After   == 1
Sending == 2

\* TRUE if lines may be missing before the current one. A logger that crashes with its
\* server loses the lines that it has not yet written.
MayFollowLostLines == HasField("found") /\ done = Before

-----------------------------------------------------------------------------
(* The network. The messages variable holds every message ever sent, and       *)
(* separately the last one that the current line sent. With ordered links, it  *)
(* also records the line and position of each send, and which sends have       *)
(* arrived.                                                                    *)

Ordered == Traces[trace].ordered

Sent(m, at, nth) ==
  [message |-> m, line |-> IF Ordered THEN at ELSE 0, nth |-> IF Ordered THEN nth ELSE 0]

NothingSent == [sent |-> {}, arrived |-> {}, last |-> Nil, count |-> 0]

\* Records that m was sent. A line is written before its messages are sent, so the
\* messages of a lost line were never sent.
AddSent(m, network) ==
  IF MayFollowLostLines THEN network
  ELSE [network EXCEPT !.sent  = @ \cup {Sent(m, line, network.count)},
                       !.last  = m,
                       !.count = @ + 1]

KeepSent(m, network) == network

\* A trace has no clocks, so the timing assumption for leases is not checked.
NoLeaseAssumption(j) == FALSE

ForgetLast(network) == [network EXCEPT !.last = Nil, !.count = 0]

SameLink(one, other) ==
  one.message.source = other.message.source /\ one.message.dest = other.message.dest

\* TRUE if every line of the given server, from line k through the current line, lists its
\* sent messages. If not, the server may have resent any message without logging it.
LogsSendsSince(server, k) ==
  \A l \in Max(k, 1)..line : Lines[l].server = server => "sent" \in DOMAIN Lines[l]

\* TRUE if a sent message can no longer arrive on an ordered link, because it or a message
\* from a later line has arrived. Messages from the same line may arrive in any order.
IsOutOfOrder(send) ==
  \E other \in messages.arrived :
    /\ SameLink(send, other)
    /\ other = send \/ other.line > send.line
    /\ LogsSendsSince(send.message.source, other.line)

\* TRUE if the given send is the earliest copy of its message that can still arrive.
\* Choosing that copy rules out the fewest later deliveries.
IsFirst(send) ==
  ~\E other \in messages.sent :
     /\ other.message = send.message
     /\ \/ other.line < send.line
        \/ other.line = send.line /\ other.nth < send.nth
     /\ ~IsOutOfOrder(other)

Arrive(send) ==
  IF ~Ordered THEN UNCHANGED messages
  ELSE /\ ~IsOutOfOrder(send)
       /\ IsFirst(send)
       /\ messages' = [messages EXCEPT !.arrived =
            {send} \cup {other \in @ : SameLink(send, other) => other.line = send.line}]

-----------------------------------------------------------------------------
(* Matching logged values. A logged field must match exactly, and an absent    *)
(* field matches any value.                                                    *)

MatchesFields(record, observed) ==
  \A f \in DOMAIN observed : f \in DOMAIN record /\ record[f] = observed[f]

MatchesEntry(entry, observed) ==
  \A f \in DOMAIN observed :
    /\ f \in DOMAIN entry
    /\ IF f = "configuration" THEN MatchesFields(entry[f], observed[f])
                              ELSE entry[f] = observed[f]

MatchesEntries(entries, observed) ==
  /\ Len(entries) = Len(observed)
  /\ \A k \in 1..Len(observed) : MatchesEntry(entries[k], observed[k])

\* The contents of snapshot chunks depend on the state machine, so only their number is
\* compared.
MatchesMessage(m, observed) ==
  \A f \in DOMAIN observed :
    /\ f \in DOMAIN m
    /\ CASE f = "entries"       -> MatchesEntries(m.entries, observed.entries)
         [] f = "configuration" -> MatchesFields(m.configuration, observed.configuration)
         [] f = "data"          -> Len(m.data) = Len(observed.data)
         [] OTHER               -> m[f] = observed[f]

\* TRUE if server i has the observed configuration as of index k. A server that joins with
\* an empty disk does not know the initial configuration, so it may log an empty one.
MatchesConfiguration(k, observed) ==
  \/ MatchesFields(LatestConfiguration(i, k), observed)
  \/ /\ i \notin InitialVoters
     /\ LastIncluded(i) = 0
     /\ LatestConfigurationIndex(i, k) = 0
     /\ \A f \in DOMAIN observed : observed[f] = {}

MatchesSnapshot(observed) ==
  \A f \in DOMAIN observed :
    IF f = "configuration" THEN MatchesConfiguration(LastIncluded(i), observed.configuration)
                           ELSE snapshot[i][f] = observed[f]

\* TRUE if the log of server i ends with exactly the observed entries, which start at
\* index observed.from.
MatchesTail(observed) ==
  /\ LastIndex(i) = observed.from - 1 + Len(observed.entries)
  /\ observed.from > LastIncluded(i)
  /\ MatchesEntries(EntriesOf(i, observed.from, LastIndex(i)), observed.entries)

MatchesPeers(function, observed) ==
  \A j \in DOMAIN observed : j \in DOMAIN function /\ function[j] = observed[j]

MatchesField(f, observed) ==
  CASE f = "currentTerm"        -> currentTerm[i] = observed
    [] f = "votedFor"           -> votedFor[i] = observed
    [] f = "role"               -> role[i] = observed
    [] f = "log"                -> MatchesEntries(log[i], observed)
    [] f = "logTail"            -> MatchesTail(observed)
    [] f = "snapshot"           -> MatchesSnapshot(observed)
    [] f = "logLength"          -> LastIndex(i) = observed
    [] f = "lastLogIndex"       -> LastIndex(i) = observed
    [] f = "lastLogTerm"        -> LastTerm(i) = observed
    [] f = "durableIndex"       -> DurableIndex(i) = observed
    [] f = "commitIndex"        -> commitIndex[i] = observed
    [] f = "lastApplied"        -> lastApplied[i] = observed
    [] f = "configuration"      ->
         MatchesConfiguration(IF ConfigurationAppliedLate THEN lastApplied[i] ELSE LastIndex(i),
                              observed)
    [] f = "heardFromLeader"    -> heardFromLeader[i] = observed
    [] f = "votesGranted"       -> votesGranted[i] = observed
    [] f = "leadershipTransfer" -> leadershipTransfer[i] = observed
    [] f = "nextIndex"          -> MatchesPeers(nextIndex[i], observed)
    [] f = "matchIndex"         -> MatchesPeers(matchIndex[i], observed)
    [] f = "snapshotOffset"     -> MatchesPeers(snapshotOffset[i], observed)
    [] f = "roundEnd"           -> MatchesPeers(roundEnd[i], observed)
    [] f = "transferTarget"     -> transferTarget[i] = observed
    [] f = "readRound"          -> readRound[i] = observed
    [] f = "readIndex"          -> readIndex[i] = observed
    [] f = "readAcks"           -> readAcks[i] = observed
    [] f = "leaseWindow"        -> leaseWindow[i] = observed

MatchesState(observed) == \A f \in DOMAIN observed : MatchesField(f, observed[f])

-----------------------------------------------------------------------------
(* Initial states. If a server does not start in the initial state, TraceData  *)
(* inserts a Start line before its first line, with the state from the trace   *)
(* header. Fields that the header omits get a default or any consistent value. *)
(* Entries after the snapshot are applied by ordinary ApplyEntry steps after   *)
(* Start.                                                                      *)

Logged(field, default)       == IF field \in DOMAIN Line.state THEN Line.state[field] ELSE default
SetLogged(variable, field)   == [variable EXCEPT ![i] = Logged(field, @)]
MergeLogged(function, field) == [function EXCEPT ![i] = Logged(field, <<>>) @@ @]

\* The initial value of stored for a log whose first `written` entries are durable. Each
\* later entry is a separate write in progress.
Writes(entries, written) ==
  [k \in 1..(Len(entries) - written + 1) |-> SubSeq(entries, 1, written + k - 1)]

Start ==
  LET entries == Line.state.log
      covered == Line.state.snapshot.lastIncludedIndex
      last    == covered + Len(entries)
      follows == Logged("role", "Follower") = "Follower"
  IN
  /\ currentTerm' = SetLogged(currentTerm, "currentTerm")
  /\ role'        = SetLogged(role, "role")
  /\ \E vote \in Server \cup {Nil} :
       /\ currentTerm'[i] = 0 => vote = Nil
       /\ role'[i] \in {"Candidate", "Leader"} => vote = i
       /\ votedFor' = [votedFor EXCEPT ![i] = vote]
  /\ log'         = SetLogged(log, "log")
  /\ stored'      = IF ~AsynchronousStorage THEN stored
                    ELSE LET written == Logged("durableIndex", last) - covered
                         IN  [stored EXCEPT ![i] = Writes(entries, written)]
  /\ snapshot'    = MergeLogged(snapshot, "snapshot")
  /\ \E index \in covered..last : commitIndex' = [commitIndex EXCEPT ![i] = index]
  /\ lastApplied' = [lastApplied EXCEPT ![i] = covered]
  /\ heardFromLeader' =
       [heardFromLeader EXCEPT ![i] = follows /\ Logged("heardFromLeader", TracksLeaderContact)]
  /\ votesGranted'    = SetLogged(votesGranted, "votesGranted")
  /\ \E transfer \in {FALSE, LeadershipTransfer /\ role'[i] = "Candidate"} :
       leadershipTransfer' = [leadershipTransfer EXCEPT ![i] = transfer]
  /\ nextIndex'       = MergeLogged(nextIndex, "nextIndex")
  /\ matchIndex'      = MergeLogged(matchIndex, "matchIndex")
  /\ snapshotOffset'  = MergeLogged(snapshotOffset, "snapshotOffset")
  /\ roundEnd'        = MergeLogged(roundEnd, "roundEnd")
  /\ transferTarget'  = SetLogged(transferTarget, "transferTarget")
  /\ readRound'       = SetLogged(readRound, "readRound")
  /\ readIndex'       = SetLogged(readIndex, "readIndex")
  /\ readAcks'        = SetLogged(readAcks, "readAcks")
  /\ leaseWindow'     = SetLogged(leaseWindow, "leaseWindow")
  /\ UNCHANGED <<messages, machine, incoming>>

-----------------------------------------------------------------------------
(* Taking the actions of a trace line.                                         *)

HasCountArg == HasArg("n") /\ ~NamesAnyOf({"SessionRequest"})

\* The numbers of entries that an AppendEntries request may carry. If the line does not
\* log its sends, one choice is enough, because SendUnlogged later makes every possible
\* send.
EntryCounts ==
  IF HasCountArg THEN {Line.args.n} ELSE IF HasField("sent") THEN 0..Len(log[i]) ELSE {0}

ChunkCounts == IF HasCountArg THEN {Line.args.n} ELSE 1..Len(DataOf(snapshot[i].machine))

TakeSend(action) ==
  \/ action \in SendActions /\ \E j \in Destinations : PeerAction(action, i, j)
  \/ action = "AppendEntries" /\ \E j \in Destinations, n \in EntryCounts : AppendEntries(i, j, n)
  \/ /\ action = "InstallSnapshot"
     /\ \E j \in Destinations, n \in ChunkCounts : InstallSnapshot(i, j, n)

Take(action) ==
  \/ action = "Start" /\ Start
  \/ ServerAction(action, i)
  \/ action = "ClientRequest" /\ \E v \in Line.commands : ClientRequest(i, v)
  \/ /\ action = "SessionRequest"
     /\ \E request \in Line.requests : SessionRequest(i, request[1], request[2], request[3])
  \/ /\ action = "ChangeConfiguration"
     /\ \E newVoters \in IF HasArg("newVoters") THEN {Line.args.newVoters}
                                                ELSE (SUBSET Server) \ {{}} :
          ChangeConfiguration(i, newVoters)
  \/ /\ action \in TargetedInputs
     /\ \E j \in Server : j = Argument("j", j) /\ PeerAction(action, i, j)
  \/ /\ action = "AdvanceCommitIndex"
     /\ \E N \in 1..LastIndex(i) : N = Argument("N", N) /\ AdvanceCommitIndex(i, N)
  \/ TakeSend(action)
  \/ received # Nil /\ MessageAction(action, received)

\* If the line logs its sends, a message that the action sends must match a logged message
\* that no earlier action has matched.
MatchSend ==
  IF messages'.count = messages.count \/ ~HasField("sent")
  THEN unmatched' = unmatched
  ELSE \E k \in unmatched :
         /\ MatchesMessage(messages'.last, Line.sent[k])
         /\ unmatched' = unmatched \ {k}

Step(action, doneAfter) ==
  /\ Take(action)
  /\ MatchSend
  /\ done' = doneAfter
  /\ UNCHANGED <<trace, line, received, pending>>

\* Chooses the message that the line receives from all sent messages that match its logged
\* fields. In a trace that starts in the middle of a run, a fully logged message may also
\* predate the trace.
Receive ==
  /\ done = Before
  /\ received = Nil
  /\ Handles \/ Named = <<>>
  /\ \E send \in messages.sent
                 \cup (IF HasField("older") THEN {Sent(Line.older, 0, line)} ELSE {}) :
       /\ send.message.dest = i
       /\ HasField("message") => MatchesMessage(send.message, Line.message)
       /\ Arrive(send)
       /\ received' = send.message
  /\ UNCHANGED <<serverVars, trace, line, done, unmatched, pending>>

\* A step that does not have to be logged. An internal action may occur before the line's
\* actions, or after the input of a line that does not list its actions.
\* LeaderContactLapsed and CompleteWrite may occur before the line's actions.
UnloggedStep ==
  /\ pending = {}
  /\ \/ /\ done = Before \/ (~ListsActions /\ done = After)
        /\ \E action \in InternalActions \ {"UpdateTerm"} : Step(action, done)
     \/ /\ done = Before
        /\ Step("LeaderContactLapsed", done) \/ Step("CompleteWrite", done)

\* TRUE if entry k of the current log could be part of the log that the server recovers
\* after its crash, as logged in Line.found.
MayBeRecovered(k) ==
  LET n == k - Line.found.from + 1
  IN  n <= Len(Line.found.entries) /\ (n > 0 => MatchesEntry(EntryAt(i, k), Line.found.entries[n]))

\* A step whose line was lost in a crash. Two restrictions keep the state space small.
\* Read rounds are skipped, because they leave no persistent state, and a leader appends
\* only entries that are consistent with the recovered log.
LostStep ==
  /\ MayFollowLostLines
  /\ currentTerm[i] <= Line.found.term
  /\ \/ \E action \in (Inputs \cup InternalActions) \ {"UpdateTerm", "BeginReadRound"} :
          Take(action)
     \/ \E send \in messages.sent, action \in Handlers \cup {"UpdateTerm"} :
          send.message.dest = i /\ MessageAction(action, send.message)
  /\ UNCHANGED traceVars
  /\ role[i] = "Leader" /\ LastIndex(i)' > LastIndex(i) => MayBeRecovered(LastIndex(i))'

\* The last log index after the line, or 0 if the line does not log it.
LoggedLastIndex ==
  LET HasState(field) == HasField("state") /\ field \in DOMAIN Line.state IN
  CASE HasState("logTail")      -> Line.state.logTail.from - 1 + Len(Line.state.logTail.entries)
    [] HasState("lastLogIndex") -> Line.state.lastLogIndex
    [] HasState("logLength")    -> Line.state.logLength
    [] HasState("log")          -> LastIncluded(i) + Len(Line.state.log)
    [] OTHER                    -> 0

\* One trace line can cover several client commands if its logged last index grows by more
\* than one. This action appends one of those commands other than the last.
EarlierRequest ==
  /\ IF ListsActions THEN done < Len(Named) /\ Named[done + 1] = "ClientRequest"
                     ELSE done = Before /\ Named \in {<<>>, <<"ClientRequest">>}
  /\ received = Nil
  /\ ~HasArg("v")
  /\ LastIndex(i) + 1 < LoggedLastIndex
  /\ Step("ClientRequest", done)

\* Takes the next action that the current trace line lists, or repeats the previous one if
\* it is AdvanceCommitIndex, ApplyEntry or a logged send. An unlogged send could repeat
\* forever, and SendUnlogged makes all such sends anyway.
ListedStep ==
  /\ ListsActions
  /\ \/ /\ done < Len(Named)
        /\ Step(Named[done + 1], done + 1)
     \/ /\ done > 0
        /\ \/ Named[done] \in {"AdvanceCommitIndex", "ApplyEntry"}
           \/ Named[done] \in SendActions /\ HasField("sent")
        /\ Step(Named[done], done)

\* Takes the action that triggered a trace line that does not list its actions, such as a
\* timeout or a message handler. UpdateTerm may precede a message handler.
InferredInput ==
  /\ done = Before
  /\ \/ /\ received # Nil
        /\ \/ Step("UpdateTerm", IF Named = <<"UpdateTerm">> THEN After ELSE Before)
           \/ /\ Named # <<"UpdateTerm">>
              /\ \E action \in Handlers : Named \in {<<>>, <<action>>} /\ Step(action, After)
     \/ /\ ~Receives
        /\ received = Nil
        /\ \/ /\ Named # <<>>
              /\ Step(Named[1], IF Named[1] \in SendActions THEN Sending ELSE After)
           \/ /\ Named = <<>>
              /\ \/ \E action \in Inputs : Step(action, After)
                 \/ done' = After /\ UNCHANGED <<vars, trace, line, received, unmatched, pending>>

InferredSend ==
  /\ done \in {After, Sending}
  /\ HasField("sent")
  /\ \E action \in SendActions : Step(action, Sending)

InferredStep == ~ListsActions /\ (InferredInput \/ InferredSend)

-----------------------------------------------------------------------------
(* Finishing a trace line: check its state, make its unlogged sends, advance.  *)

AllDone ==
  /\ IF ListsActions THEN done = Len(Named) ELSE done # Before
  /\ Receives => received # Nil

\* With Pipelining, the effect on nextIndex of any number of requests to server j.
AdvanceNextIndex(j) ==
  /\ nextIndex[i][j] > LastIncluded(i)
  /\ \E next \in nextIndex[i][j]..(LastIndex(i) + 1) :
       nextIndex' = [nextIndex EXCEPT ![i][j] = next]
  /\ UNCHANGED <<persistentVars, snapshotVars, role, heardFromLeader, commitVars, candidateVars,
                 matchIndex, snapshotOffset, roundEnd, transferTarget, readVars>>

\* With Pipelining, the state of a line that does not log its sends may already include
\* their effect on nextIndex.
AdvanceBeforeEnd ==
  /\ Pipelining /\ ~HasField("sent") /\ role[i] = "Leader"
  /\ pending = {}
  /\ AllDone
  /\ \E j \in Members(ConfigurationOf(i)) \ {i} : AdvanceNextIndex(j)
  /\ UNCHANGED <<messages, traceVars>>

\* With Pipelining, sends server j every request that starts above matchIndex. Taking
\* AppendEntries for each one would not work, because the first would advance nextIndex.
SendPipelined(j) ==
  LET indexes == Max(matchIndex[i][j], LastIncluded(i))..LastIndex(i)
      Request(prev, last) ==
        [type |-> "AppendEntriesRequest", source |-> i, dest |-> j, term |-> currentTerm[i],
         prevLogIndex |-> prev, prevLogTerm |-> TermAt(i, prev),
         entries |-> EntriesOf(i, prev + 1, last),
         leaderCommit |-> commitIndex[i], readRound |-> readRound[i]]
      requests == UNION {{Request(prev, last) : last \in prev..LastIndex(i)} : prev \in indexes}
  IN
  /\ messages' = [messages EXCEPT !.sent = @ \cup {Sent(m, line, 0) : m \in requests}]
  /\ AdvanceNextIndex(j)

\* Every request that leader i could send, as <<action, dest, number of entries or
\* chunks>>. With Pipelining, one element stands for all AppendEntries requests to a server.
SendsOfLeader ==
  {send \in {"AppendEntries"} \X (Members(ConfigurationOf(i)) \ {i})
             \X (IF Pipelining THEN {0} ELSE 0..Len(log[i])) :
     /\ nextIndex[i][send[2]] > LastIncluded(i)
     /\ nextIndex[i][send[2]] - 1 + send[3] <= LastIndex(i)}
  \cup
  {send \in {"InstallSnapshot"} \X (Members(ConfigurationOf(i)) \ {i})
             \X (1..Len(DataOf(snapshot[i].machine))) :
     /\ nextIndex[i][send[2]] <= LastIncluded(i)
     /\ snapshotOffset[i][send[2]] + send[3] <= Len(DataOf(snapshot[i].machine))}
  \cup
  {send \in {"TimeoutNow"} \X (Peers(i) \cap {transferTarget[i]}) \X {0} :
     matchIndex[i][send[2]] = LastIndex(i)}

\* The requests assumed to be sent by a line that does not log its sends: all that the
\* server's role allows. Extra messages can only allow more behaviors.
UnloggedSends ==
  LET voters == Voters(ConfigurationOf(i)) \ {i} IN
  IF HasField("sent") THEN {}
  ELSE CASE role[i] = "Follower"     -> {}
         [] role[i] = "PreCandidate" -> {"RequestPreVote"} \X voters \X {0}
         [] role[i] = "Candidate"    -> {"RequestVote"} \X voters \X {0}
         [] role[i] = "Leader"       -> SendsOfLeader

SendIndexes(observed) == IF "sent" \in DOMAIN observed THEN DOMAIN observed.sent ELSE {}

NextLine(remaining) ==
  /\ line' = IF remaining = {} THEN line + 1 ELSE line
  /\ pending' = remaining
  /\ done' = IF remaining = {} THEN Before ELSE done
  /\ received' = Nil
  /\ unmatched' = IF remaining = {} /\ line < Len(Lines)
                  THEN SendIndexes(Lines[line + 1]) ELSE {}

EndLine ==
  /\ pending = {}
  /\ AllDone
  /\ unmatched = {}
  /\ HasField("state") => MatchesState(Line.state)
  /\ IF NamesAnyOf({"Start"}) THEN TRUE ELSE PrintT(<<"accepted", trace, line>>)
  /\ NextLine(UnloggedSends)
  /\ messages' = ForgetLast(messages)
  /\ UNCHANGED <<serverVars, trace>>

\* Makes one of the pending unlogged sends. A fixed order avoids needless interleavings.
SendUnlogged ==
  /\ pending # {}
  /\ LET send == CHOOSE any \in pending : TRUE
     IN
     /\ \/ send[1] = "RequestVote" /\ RequestVote(i, send[2])
        \/ send[1] = "RequestPreVote" /\ RequestPreVote(i, send[2])
        \/ /\ send[1] = "AppendEntries"
           /\ IF Pipelining THEN SendPipelined(send[2]) ELSE AppendEntries(i, send[2], send[3])
        \/ send[1] = "InstallSnapshot" /\ InstallSnapshot(i, send[2], send[3])
        \/ send[1] = "TimeoutNow" /\ TimeoutNow(i)
     /\ NextLine(pending \ {send})
  /\ UNCHANGED trace

-----------------------------------------------------------------------------

TraceInit ==
  /\ Init
  /\ trace \in DOMAIN Traces
  /\ line = 1
  /\ done = Before
  /\ received = Nil
  /\ unmatched = SendIndexes(Lines[1])
  /\ pending = {}

TraceNext ==
  /\ line <= Len(Lines)
  /\ \/ /\ pending = {}
        /\ Receive \/ UnloggedStep \/ LostStep \/ EarlierRequest \/ ListedStep \/ InferredStep
     \/ AdvanceBeforeEnd
     \/ EndLine
     \/ SendUnlogged

TraceSpec == TraceInit /\ [][TraceNext]_<<vars, traceVars>>
=============================================================================
