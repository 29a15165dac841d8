import Core.Behaviors
/-!
# The proof obligation of a rule

A rule that is enabled must match steps of the specification, and its effects must keep the disk up
to date. Only the first effect may change the disk, so no message can leave before the write.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v v' : View} {c c' : Counts} {m : Message}

/-- All that a rule may assume: server `i` is `v` in a reachable state. -/
structure Context (w : Node → View) (i : Node) (v : View) (c : Counts) : Prop where
  models : ∃ history, Models history (put w i v) c
  allCoherent : ∀ j, Coherent j (put w i v j)

namespace Context
variable (C : Context w i v c)
include C

theorem coherent : Coherent i v := by simpa using C.allCoherent i
theorem facts : Facts v := C.models.elim fun _ M => by simpa using M.facts i
theorem refines : ∃ a, Refines (stateAt w i v c) a := C.models.elim fun _ M => M.refines

end Context

/-- Zero or more steps of the specification change server `i` and the network. -/
inductive Moves (w : Node → View) (i : Node) : View → Counts → View → Counts → Prop
  | hidden {v v' c : _} : stateAt w i v c = stateAt w i v' c → Moves w i v c v' c
  | acts {v c v' c' : _} : Next (stateAt w i v c) (stateAt w i v' c') → Moves w i v c v' c'
  | trans {v c v' c' v'' c'' : _} :
    Moves w i v c v' c' → Moves w i v' c' v'' c'' → Moves w i v c v'' c''

theorem Moves.stutters : Moves w i v c v c := .hidden rfl

theorem Models.moves {history} (M : Models history (put w i v) c) (h : Moves w i v c v' c') :
    Models history (put w i v') c' := by
  induction h with
  | hidden same =>
    unfold stateAt at same
    rwa [Models, ← same]
  | acts step => exact M.next step
  | trans _ _ first second => exact second (first M)

/--
`take_action A x y` replaces the goal `Next s s'` with `A s s' x y`. Any bound on an argument that
is not obvious becomes a further goal.
-/
syntax "take_action " ident (ppSpace colGt term:max)* : tactic
macro_rules | `(tactic| take_action $action $arguments*) => do
  let witness ← arguments.foldrM (init := ← `(taken)) fun argument rest => `(⟨$argument, ?_, $rest⟩)
  `(tactic| (
    refine (?next : ∀ {s s'}, s = _ → s' = _ → $action s s' $arguments* → Next s s') rfl rfl ?action
    case' next =>
      intro _ _ before after taken
      subst before after
      unfold Next forSome
      repeat first
        | with_reducible refine .inl $witness
        | with_reducible refine $witness
        | with_reducible refine Or.inr ?_
      all_goals try first | exact mem_univ | exact mem_bag.2 add_self | assumption
    case' action => skip))

/-- The specification duplicates a message and handles the copy, so the message stays in flight. -/
theorem Moves.handles (received : c.Has m)
    (step : Next (stateAt w i v (c.add m)) (stateAt w i v' c')) : Moves w i v c v' c' := by
  refine .trans (.acts ?_) (.acts step)
  have := mem_bag.2 received.inFlight
  take_action DuplicateMessage m
  simp [DuplicateMessage, Send]

/-- The network after an action that sends at most one message. -/
@[simp] def Counts.sending (c : Counts) : Option Message → Counts
  | none => c
  | some m => c.add m

def LeavesDisk (effect : Core.Effect) : Prop := effect._tag ≠ "Persist" ∧ effect._tag ≠ "Write"

/-- The rule's result is the server `v'`, and effects that are right for the step from `v`. -/
structure Result (i : Node) (v v' : View) (c : Counts) (step : Core.Step) : Prop where
  server : step.server = v'.ts i
  coherent : Coherent i v'
  persists : Core.diskAfter v.disk (step.effects.take 1) = v'.disk
  persistsFirst : ∀ effect, effect ∈ step.effects.drop 1 → LeavesDisk effect
  explained : ∀ effect, effect ∈ step.effects → Explained i v' c effect

/--
The obligation for a rule's return value. The specification moves first, so the proof of the result
may use the facts about the new state too.
-/
def Implements (w : Node → View) (i : Node) (v : View) (c : Counts) (result : Option Core.Step) :=
  ∀ step, result = some step → ∃ v' sent, Moves w i v c v' (c.sending sent) ∧
    (Facts v' → Result i v v' (c.sending sent) step)

/-! ## Tools for the rules' lemmas -/

@[simp] theorem Implements.disabled : Implements w i v c none := by simp [Implements]

@[simp] theorem implements_ite {p : Prop} [Decidable p] {a b} :
    Implements w i v c (if p then a else b) ↔
      (p → Implements w i v c a) ∧ (¬ p → Implements w i v c b) := by
  split <;> simp [*]

theorem Implements.intro {server effects} (v' sent) (moves : Moves w i v c v' (c.sending sent))
    (result : Facts v' → Result i v v' (c.sending sent) ⟨server, effects⟩) :
    Implements w i v c (Core.taken server effects) :=
  fun _ same => Option.some.inj same ▸ ⟨v', sent, moves, result⟩

/-- A rule that ignores a message needs no step of the specification. -/
theorem Context.ignores (C : Context w i v c) : Implements w i v c (Core.taken (v.ts i) []) :=
  .intro v none .stutters fun _ => ⟨rfl, C.coherent, rfl, by simp, by simp⟩

/-- A step that keeps the snapshot, and does not end with a leader, is coherent. -/
theorem Context.notLeader (C : Context w i v c) (role : v'.role.tag ≠ "Leader" := by simp)
    (snapshot : v'.snapshot = v.snapshot := by rfl) : Coherent i v' :=
  ⟨fun leader => absurd (leader ▸ rfl) role, snapshot ▸ C.coherent.compaction⟩

/-- A step that keeps the snapshot, and ends with a leader that tracks its peers, is coherent. -/
theorem Context.leader {p} (C : Context w i v c) (role : v'.role = .leader p)
    (tracks : Tracks i v' p) (snapshot : v'.snapshot = v.snapshot := by rfl) : Coherent i v' :=
  ⟨fun leader => Role.leader.inj (role.symm.trans leader) ▸ tracks,
    snapshot ▸ C.coherent.compaction⟩

@[simp] theorem leavesDisk_send {x} : LeavesDisk (Core.send x) := by simp [LeavesDisk, Core.send]

@[simp] theorem leavesDisk_timer : LeavesDisk Core.resetElectionTimer := by
  simp [LeavesDisk, Core.resetElectionTimer]

@[simp] theorem diskAfter_nil {disk} : Core.diskAfter disk [] = disk := rfl

@[simp] theorem diskAfter_leaves {disk effect} (h : LeavesDisk effect) :
    Core.diskAfter disk [effect] = disk := by simp [Core.diskAfter, h.1, h.2]

@[simp] theorem diskAfter_persist {disk change} :
    Core.diskAfter disk [Core.persist change] = Core.applyChange disk change := by
  simp [Core.diskAfter, Core.persist]

@[simp] theorem explained_persist {change} : Explained i v c (Core.persist change) := by
  constructor <;> simp [Core.persist]

@[simp] theorem explained_timer : Explained i v c Core.resetElectionTimer := by
  constructor <;> simp [Core.resetElectionTimer]

/-- A rule may send the message that its action has added to the network. -/
theorem explained_send {body : Body} {j term x} (same : x = (body.message i j term).ts) :
    Explained i v (c.add (body.message i j term)) (Core.send x) :=
  ⟨fun _ => ⟨_, ⟨body.fields, add_self⟩, congrArg some same⟩, by simp [Core.send],
    by simp [Core.send]⟩

/-- The obligation for a rule that only sends a message. -/
theorem Context.sends {x} (C : Context w i v c) (j term) (body : Body)
    (moves : Moves w i v c v (c.add (body.message i j term)))
    (same : x = (body.message i j term).ts) :
    Implements w i v c (Core.taken (v.ts i) [Core.send x]) :=
  .intro v (some _) moves fun _ =>
    ⟨rfl, C.coherent, by simp, by simp, by simpa using explained_send same⟩

/-- The obligation for a rule that only changes the role, and has no effects. -/
theorem Implements.role {server} (role) (moves : Moves w i v c { v with role } c)
    (coherent : Coherent i { v with role }) (same : server = { v.ts i with role := role.ts }) :
    Implements w i v c (Core.taken server []) :=
  .intro _ none moves fun _ => ⟨same, coherent, rfl, by simp, by simp⟩

end Simulation
