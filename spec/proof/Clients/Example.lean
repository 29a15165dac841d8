import Clients.Retries
/-!
# The theorems about clients are not vacuous

The first history shows that their premises can hold: a write, its retry on another leader and a
read are all answered. As in `Core/Example.lean`, each state and response carries its proof, and
Lean's evaluator checks the values. The second history shows that their conclusions can fail.
-/
namespace Core.ClientExample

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

/-! ## A scheduler that can only take the transitions of `Serves` -/

structure Cluster where
  {hosts : String → Host}
  {history : List Observation}
  {calls : List Call}
  serves : Serves hosts history calls

abbrev Schedule := Cluster → Option Cluster

def inOrder (parts : List Schedule) : Schedule := parts.foldlM fun c part => part c

def check (p : Prop) [Decidable p] : Option (PLift p) := if h : p then some ⟨h⟩ else none

def perform {id} (listed : id ∈ ids) : Schedule := fun c =>
  match queue : (c.hosts id).queue with
  | ⟨_, _ :: _⟩ :: _ => some ⟨c.serves.other listed (.perform queue) (.inl nofun)⟩
  | ⟨_, []⟩ :: _ => some ⟨c.serves.other listed (.finish queue) (.inl nofun)⟩
  | [] => none

/-- Runs a rule and performs all its effects. -/
def Cluster.run (c : Cluster) (id : String) (label : Label)
    (allowed : label.Allowed id (WasSent c.history)) : Option Cluster :=
  (check (id ∈ ids)).bind fun ⟨listed⟩ =>
    match idle : (c.hosts id).queue, result : runRule constants (c.hosts id).server label with
    | [], some ⟨_, []⟩ => some ⟨c.serves.rule listed idle allowed result (.finish rfl)⟩
    | [], some ⟨_, _ :: rest⟩ => inOrder (.replicate (rest.length + 1) (perform listed))
      ⟨c.serves.rule listed idle allowed result (.perform rfl)⟩
    | _, _ => none

def run (id : String) (label : Label)
    (allowed : ∀ sent, label.Allowed id sent := by simp [Label.Allowed]) : Schedule :=
  fun c => c.run id label (allowed _)

/-- Runs a rule on the latest message to the server that enables it. -/
def receive (id : String) (label : Received → Label)
    (allowed : ∀ sent m, sent m ∧ m.dest = id → (label ⟨m⟩).Allowed id sent := by
      exact fun _ _ received => received) : Schedule :=
  fun c => c.history.attach.reverse.findSome? fun ⟨o, observed⟩ => do
    let ⟨effect, performed⟩ ← o.effect.attach
    let ⟨m, message⟩ ← effect.message.attach
    let ⟨h⟩ ← check (effect._tag = "Send" ∧ m.dest = id)
    c.run id (label ⟨m⟩) (allowed _ m ⟨⟨o, observed, effect, performed, h.1, message⟩, h.2⟩)

def acceptRead (id : String) : Schedule := fun c => do
  let ⟨h⟩ ← check (id ∈ ids ∧ (c.hosts id).queue.isEmpty ∧ (c.hosts id).server.role._tag = "Leader")
  some ⟨c.serves.read h.1 (List.isEmpty_iff.1 h.2.1) h.2.2⟩

/-- The response to a call that a host may take from an observation, if any. -/
def answer (history : List Observation) (c : Call) (o : Observation) (observed : o ∈ history) :
    Option { r // Answers history c o r } := do
  let ⟨e, performed⟩ ← o.effect.attach
  if reads : c.request = .read then
    let ⟨h⟩ ← check (e._tag = "AnswerRead" ∧ o.server.currentTerm = c.server.currentTerm ∧
      Js.present c.server.role.readRound < Js.present e.round ∧
      Js.present e.index ≤ o.server.lastApplied)
    some ⟨_, .read (leader := o.server) (effect := e) reads (by rwa [← performed])
      h.1 h.2.1 h.2.2.1 h.2.2.2⟩
  else
    let ⟨entry, hasEntry⟩ ← e.entry.attach
    let ⟨_, hasReply⟩ ← e.reply.join.attach
    let ⟨h⟩ ← check (e._tag = "Apply" ∧ e.index = some (c.server.log.length + 1) ∧
      entry.term = c.server.currentTerm)
    some ⟨_, .write reads performed h.1 h.2.1 hasEntry h.2.2 (Option.join_eq_some_iff.1 hasReply)⟩

/-- Answers each call as early as possible. -/
def Cluster.results (x : Cluster) : Results := fun c =>
  ((List.finRange x.history.length).filter (c.time < ·.val)).findSome? fun t =>
    (answer x.history c x.history[t.val] (List.getElem_mem _)).map fun r => (t.val, r.val)

theorem Cluster.keepsContract (x : Cluster) : HostContract x.history x.calls x.results := by
  intro c _ _ _ result
  obtain ⟨t, later, found⟩ := List.exists_of_findSome?_eq_some result
  obtain ⟨r, _, ⟨⟩⟩ := Option.map_eq_some_iff.1 found
  exact ⟨by simpa using later, _, List.getElem?_eq_getElem _, r.property⟩

/-! ## A write, its retry on another leader, and a read -/

def elect (candidate voter : String) : Schedule := inOrder [
  run candidate (.Timeout ()), run candidate (.RequestVote { j := voter }),
  receive voter .UpdateTerm, receive voter .HandleRequestVoteRequest,
  receive candidate .HandleRequestVoteResponse, run candidate (.BecomeLeader ())]

def replicate (leader follower : String) (n : Nat) : Schedule := inOrder [
  run leader (.AppendEntries { j := follower, n }), receive follower .HandleAppendEntriesRequest,
  receive leader .HandleAppendEntriesResponse]

/-- Commits the leader's last entry, which has index `N`, and applies it on both servers. -/
def commit (leader follower : String) (N : Int) : Schedule := inOrder [
  replicate leader follower 1, run leader (.AdvanceCommitIndex { N }), run leader (.ApplyEntry ()),
  replicate leader follower 0, run follower (.ApplyEntry ())]

def finished : Option Cluster := ⟨.start⟩ |> inOrder [
  elect "a" "b", run "a" (.RegisterClient ()), commit "a" "b" 1,
  run "a" (.SessionRequest ⟨1, 1, "x"⟩), commit "a" "b" 2,
  elect "b" "a", run "b" (.SessionRequest ⟨1, 1, "x"⟩), commit "b" "a" 3,
  acceptRead "b", run "b" (.BeginReadRound ()), replicate "b" "a" 0, run "b" (.ServeRead ())]

def describe : Option (Nat × Response) → Option String
  | some (_, .reply { _tag, response := some (.string value), .. }) => s!"{_tag} {value}"
  | some (_, .reply r) => r._tag
  | some (_, .state { state := .string value, .. }) => value
  | _ => none

#guard !constants.options.LeaseRead

-- A second execution of the write would have returned "x".
#guard finished.any fun x =>
  (x.calls.map fun c => (c.server.id, c.request, describe (x.results c))) == [
    ("a", .register, some "Registered"),
    ("a", .session 1 1 "x", some "Executed initial"),
    ("b", .session 1 1 "x", some "Executed initial"),
    ("b", .read, some "x")]

/-! ## A stale read -/

def write : Call := ⟨0, default, .command "x"⟩
def lateRead : Call := ⟨2, default, .read⟩

/-- The write returns at time 1, but the read that begins at time 2 returns the initial state. -/
def stale : Results := fun c =>
  if c.request = .read then some (3, .state { state := .string "initial", sessions := [] })
  else some (1, .reply { _tag := "Executed", response := some (.string "initial") })

theorem state_after_write {order : List Call} {state} (called : order ⊆ [write, lateRead])
    (written : write ∈ order ∨ state = .string "x") : order.foldl execute state = .string "x" := by
  induction order generalizing state with
  | nil => simpa using written
  | cons c _ ih =>
    obtain ⟨first, rest⟩ := List.cons_subset.1 called
    obtain rfl | rfl : c = write ∨ c = lateRead := by simpa using first
    · exact ih rest (.inr rfl)
    · exact ih rest (by simpa [write, lateRead, execute] using written)

theorem stale_read_has_no_linearization :
    ¬ ∃ order, Linearization [write, lateRead] stale order := by
  intro ⟨order, L⟩
  have wrote : Succeeds stale write 1 (.reply ⟨"Executed", some (.string "initial"), none⟩) :=
    ⟨rfl, by simp [Response.IsRejection]⟩
  have executed : write ∈ order := by
    obtain ⟨_, c, _, rfl, same, _⟩ := L.responses write (by simp) _ _ wrote
    simp [eq_of_single (c := write) same]
  obtain ⟨before, c, after, rfl, same, correct⟩ :=
    L.responses lateRead (by simp) 3 (.state ⟨.string "initial", []⟩) ⟨rfl, id⟩
  obtain rfl := eq_of_single (c := lateRead) same
  obtain early | late : write ∈ before ∨ write ∈ after := by simpa [write, lateRead] using executed
  · rw [stateAfter, state_after_write (List.append_subset.1 L.called).1 (.inl early)] at correct
    simp [Correct, lateRead] at correct
  · exact List.rel_of_pairwise_cons (List.pairwise_append.1 L.realTime).2.1 late
      ⟨write, by simp, _, _, rfl, wrote, by simp [Call.operation, write, lateRead]⟩

theorem stale_read_is_not_linearizable : ¬ Linearizable [write, lateRead] stale := fun h =>
  stale_read_has_no_linearization
    (h.operations (by simp [NumberedFromOne, Call.operation, write, lateRead]))

/--
info: 'Core.ClientExample.stale_read_is_not_linearizable' depends on axioms:
[propext, Classical.choice, Quot.sound]
-/
#guard_msgs (whitespace := lax) in #print axioms stale_read_is_not_linearizable

end Core.ClientExample
