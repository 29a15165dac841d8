import Core.Properties
/-!
# A history in which the premises of the core's properties occur

The theorems about the core would be vacuous if no `Deployment` existed, or if a cluster could never
do anything. This file runs three servers through two elections and a crash. Every state carries a
proof that it is `Reachable`. Lean's evaluator checks what the history contains, because the kernel
cannot run the translated loops.
-/
namespace Core.Example

/-- Basic Raft on three servers, whose state machine holds the latest command. -/
local instance deployment : Deployment where
  constants := {
    servers := ["a", "b", "c"], initialVoters := ["a", "b", "c"], maxSessions := 1
    options := default
    machine := {
      initial := .null, apply state command := { state := .string command, response := state }
      canSave _ := true, snapshot state := [state], restore chunks := chunks.headD .null } }
  ids := ["a", "b", "c"]
  someVoter := by decide
  votersAreServers := List.Subset.refl _
  serversAreIds := List.Subset.refl _
  someSession := by decide
  noConflict := by decide
  restores _ := rfl

/-! ## A scheduler that can only take the transitions of `Host.Next` -/

structure Cluster where
  {hosts : String → Host}
  {history : List Observation}
  reachable : Reachable hosts history

/-- A sequence of transitions, which fails if one of them is not enabled. -/
abbrev Schedule := Cluster → Option Cluster

def Cluster.next (c : Cluster) (id : String) {host new}
    (next : Host.Next id (WasSent c.history) (c.hosts id) host new) : Option Cluster :=
  if listed : id ∈ ids then some ⟨c.reachable.next listed next⟩ else none

def Cluster.run (c : Cluster) (id : String) (label : Label)
    (allowed : label.Allowed id (WasSent c.history)) : Option Cluster :=
  match enabled : runRule constants (c.hosts id).server label with
  | some _ => c.next id (.run allowed enabled)
  | none => none

/-- Runs a rule that takes no message. -/
def run (id : String) (label : Label)
    (allowed : ∀ sent, label.Allowed id sent := by simp [Label.Allowed]) : Schedule :=
  fun c => c.run id label (allowed _)

/-- Runs a rule on the latest message that was sent to the server. -/
def receive (id : String) (label : Received → Label)
    (allowed : ∀ sent m, sent m ∧ m.dest = id → (label ⟨m⟩).Allowed id sent := by
      exact fun _ _ received => received) : Schedule :=
  fun c => do
    let inbox : List { m // WasSent c.history m ∧ m.dest = id } :=
      c.history.attach.filterMap fun ⟨o, observed⟩ => do
        let ⟨effect, performed⟩ ← o.effect.attach
        let ⟨m, message⟩ ← effect.message.attach
        if h : effect._tag = "Send" ∧ m.dest = id then
          some ⟨m, ⟨o, observed, effect, performed, h.1, message⟩, h.2⟩
        else none
    let ⟨m, received⟩ ← inbox.getLast?
    c.run id (label ⟨m⟩) (allowed _ m received)

/-- Performs the host's oldest effect, or finishes its oldest rule. -/
def perform (id : String) : Schedule := fun c =>
  match queue : (c.hosts id).queue with
  | ⟨_, _ :: _⟩ :: _ => c.next id (.perform queue)
  | ⟨_, []⟩ :: _ => c.next id (.finish queue)
  | [] => none

def crash (id : String) : Schedule := fun c => c.next id (.crash rfl rfl)

def inOrder (parts : List Schedule) : Schedule := parts.foldlM fun c part => part c

/-- Empties the host's queue. -/
def flush (id : String) : Schedule := fun c =>
  inOrder (.replicate ((c.hosts id).queue.map (·.effects.length + 1)).sum (perform id)) c

/-! ## The history -/

def campaign (candidate voter : String) : Schedule := inOrder [
  run candidate (.Timeout ()), run candidate (.RequestVote { j := voter }), flush candidate,
  receive voter .UpdateTerm, flush voter]

def elect (candidate voter : String) : Schedule := inOrder [
  receive voter .HandleRequestVoteRequest, flush voter,
  receive candidate .HandleRequestVoteResponse, run candidate (.BecomeLeader ()), flush candidate]

def replicate (leader follower : String) (n : Nat) : Schedule := inOrder [
  run leader (.AppendEntries { j := follower, n }), flush leader,
  receive follower .HandleAppendEntriesRequest, flush follower,
  receive leader .HandleAppendEntriesResponse]

/-- Server b persists its vote for a, and crashes before it sends its response. -/
def crashed : Option Cluster := ⟨.start⟩ |> inOrder [
  campaign "a" "b", receive "b" .HandleRequestVoteRequest, perform "b", crash "b"]

/-- The request arrives again, a wins, a and b apply a command, and b wins the next term. -/
def finished : Option Cluster := crashed >>= inOrder [
  elect "a" "b", run "a" (.ClientRequest { v := "x" }), replicate "a" "b" 1,
  run "a" (.AdvanceCommitIndex { N := 1 }), run "a" (.ApplyEntry ()), replicate "a" "b" 0,
  run "b" (.ApplyEntry ()), campaign "b" "c", elect "b" "c"]

/-- The effects with this tag, each with the id of the server that performed it. -/
def Cluster.performed (c : Cluster) (tag : String) : List (String × Effect) :=
  c.history.filterMap fun o => (o.effect.filter (·._tag == tag)).map (o.server.id, ·)

-- The vote survives the crash, although b has sent nothing.
#guard crashed.any fun c =>
  (c.hosts "b").server.votedFor == some "a" && (c.performed "Send").map (·.1) == ["a"]

-- The leader of term 1 appends an entry and commits it, and then term 2 has another leader.
#guard finished.any fun c =>
  let leaders := (states c.history).filter (·.role._tag == "Leader")
  (leaders.map fun s => (s.id, s.currentTerm, s.log.length, s.commitIndex)).eraseDups ==
    [("a", 1, 0, 0), ("a", 1, 1, 0), ("a", 1, 1, 1), ("b", 2, 1, 1)]

-- Two logs have an entry with the same index and term.
#guard finished.any fun c => ["a", "b"].all fun id => (states c.history).any fun s =>
  s.id == id && s.snapshot.lastIncludedIndex == 0 && s.log.length == 1 &&
    (entryAt s.log 1).term == 1

-- Two servers apply the command.
#guard finished.any fun c =>
  (c.performed "Apply").map (fun (id, e) => (id, e.index, e.entry.bind (·.value.join))) ==
    [("a", some 1, some "x"), ("b", some 1, some "x")]

end Core.Example
