import Step.Properties
/-!
# The theorems about `step` are not vacuous

Three hosts commit a batch, crash in the middle of a step, and answer a retry and a read on a new
leader. Every state carries a proof of `Stepped`. Lean's evaluator checks the values, because the
kernel cannot run the translated loops. `Clients/Example.lean` shows that linearizability can fail.
-/
namespace Core.StepExample

/-- Three servers, whose state machine holds the latest command and returns the previous one. -/
local instance deployment : Deployment where
  constants := {
    servers := ["a", "b", "c"], initialVoters := ["a", "b", "c"], maxSessions := 1
    options := { (default : Options) with ClientSessions := true, ReadIndex := true }
    machine := {
      initial := .string "initial"
      apply state command := { state := .string command, response := state }
      canSave _ := true, snapshot state := [state], restore chunks := chunks.headD .null } }
  ids := ["a", "b", "c"]
  someVoter := by decide
  votersAreServers := List.Subset.refl _
  serversAreIds := List.Subset.refl _
  someSession := by decide
  noConflict := by decide
  restores _ := rfl

/-! ## A scheduler that can only take the transitions of `Caller.Next` -/

structure Cluster where
  {hosts : String → Caller}
  {outputs : List Output}
  stepped : Stepped hosts outputs

/-- A sequence of transitions, which fails if one of them is not enabled. -/
abbrev Schedule := Cluster → Option Cluster

def inOrder (parts : List Schedule) : Schedule := parts.foldlM fun c part => part c

def Cluster.next (c : Cluster) (id : String) {host new}
    (next : Caller.Next id c.outputs (c.hosts id) host new) : Option Cluster :=
  if listed : id ∈ ids then some ⟨c.stepped.next listed next⟩ else none

def Cluster.step (c : Cluster) (id : String) (event : Event)
    (possible : event.Possible (IsSent c.outputs)) : Option Cluster :=
  if durable : event.inputs.count .written ≤ (c.hosts id).completed then
    c.next id (.step (policy := { maxEntries := 64, maxChunks := 1 }) possible
      (by simp [Policy.WellTyped]) durable rfl rfl)
  else none

/-- Passes an event without a message to `step`. -/
def raise (id : String) (event : Event)
    (possible : ∀ sent, event.Possible sent := by
      intro; constructor <;> simp [batchableTags, Js.present]) : Schedule :=
  fun c => c.step id event (possible _)

/-- Passes the latest message for the server to `step`. -/
def receive (id : String) : Schedule := fun c =>
  (effectsIn c.outputs).attach.reverse.findSome? fun ⟨e, performed⟩ => do
    let ⟨m, message⟩ ← e.message.attach
    if h : e._tag = "Send" ∧ m.dest = id ∧ m.type ∈ ["RequestVoteRequest", "RequestVoteResponse",
        "AppendEntriesRequest", "AppendEntriesResponse"] then
      c.step id { _tag := "Receive", message := m } ⟨by simp, by simp,
        fun _ => ⟨⟨e, performed, h.1, message⟩, by simp only [Js.present]; grind⟩, by simp, by simp⟩
    else none

def acceptRead (id : String) : Schedule := fun c =>
  if leads : (c.hosts id).server.role._tag = "Leader" then c.next id (.read leads rfl) else none

def perform (id : String) : Schedule := fun c =>
  match queue : (c.hosts id).queue with
  | _ :: _ => c.next id (.perform queue)
  | [] => none

def flush (id : String) : Schedule := fun c =>
  inOrder (.replicate (c.hosts id).queue.length (perform id)) c

def crash (id : String) : Schedule := fun c => c.next id (.crash rfl rfl)

/-! ## The history -/

/-- One server's request reaches another, and the response comes back. -/
def exchange (source dest : String) : Schedule :=
  inOrder [flush source, receive dest, flush dest, receive source, flush source]

/--
Leader a commits a registration and a request in one batch. It accepts another command, persists it,
and crashes before it sends it.
-/
def crashed : Option Cluster := ⟨.start⟩ |> inOrder [
  raise "a" { _tag := "ElectionTimeout" }, exchange "a" "b",
  raise "a" { _tag := "Batch", events := some [{ _tag := "RegisterClient" },
    { _tag := "SessionRequest", clientId := some 1, sequenceNum := some 1, value := "x" }] },
  exchange "a" "b", raise "a" { _tag := "ClientRequest", value := "y" }, perform "a", crash "a"]

/-- Server b wins with the vote of c, commits a retry of the request on a, and serves a read. -/
def finished : Option Cluster := crashed >>= inOrder [
  raise "b" { _tag := "ElectionTimeout" }, exchange "b" "c",
  raise "b" { _tag := "SessionRequest", clientId := some 1, sequenceNum := some 1, value := "x" },
  exchange "b" "a", acceptRead "b", raise "b" { _tag := "Read" }, exchange "b" "a"]

def describe : Response → String
  | .reply { _tag, response := some (.string value), .. } => s!"{_tag} {value}"
  | .reply r => r._tag
  | .state { state := .string value, .. } => value
  | .state _ => "another state"

/-- The responses that `AnsweredFrom` allows for a call, which its time identifies. -/
def Cluster.answers (x : Cluster) (c : Call) : List String :=
  ((x.outputs.flatMap (·.responses)).filter (·.1.time == c.time)).map (describe ·.2)

#guard !constants.options.LeaseRead

-- The third entry survives the crash, although no message has carried it.
#guard crashed.any fun x => (x.hosts "a").server.log.length == 3 &&
  (effectsIn x.outputs).all fun e =>
    ((e.message.bind (·.entries)).getD []).all (·.value.join != some "y")

-- Two terms have leaders, and both commit entries.
#guard finished.any fun x =>
  let leaders := (states (statesIn x.outputs)).filter (·.role._tag == "Leader")
  (leaders.map fun s => (s.id, s.currentTerm, s.commitIndex)).eraseDups ==
    [("a", 1, 0), ("a", 1, 2), ("b", 2, 0), ("b", 2, 3)]

-- A second execution of the request would have returned "x".
#guard finished.any fun x =>
  ((callsIn x.outputs).map fun c => (c.server.id, c.request, x.answers c)) == [
    ("a", .register, ["Registered"]),
    ("a", .session 1 1 "x", ["Executed initial"]),
    ("a", .command "y", []),
    ("b", .session 1 1 "x", ["Executed initial"]),
    ("b", .read, ["x"])]

/-- The theorems also cover a host that passes no policy. -/
example : defaultPolicy.WellTyped := by simp [Policy.WellTyped, defaultPolicy]

end Core.StepExample
