import Core.Obligation
/-!
# The rules of `ReadIndex.ts` and `LeaseRead.ts`

The specification takes `LeaseLapsed` right after it opens a lease, and stutters when the lease
lapses in TypeScript. These lemmas therefore hold for any clocks, but they do not show that a read
under a lease is current.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {p : Progress}

/-- The leader's state at the start of a read round, apart from the lease. -/
@[simp] private def newRound (v : View) (p : Progress) : Progress :=
  { p with readRound := p.readRound + 1, readIndex := v.commitIndex, readAcks := ∅ }

theorem Context.beginReadRound (C : Context w i v c) :
    Implements w i v c (Core.BeginReadRound constants (v.ts i) ()) := by
  have ⟨applied, committed, high⟩ := C.facts.indexes
  have low := Nat.le_trans applied committed
  cases role : v.role <;>
    simp [Core.BeginReadRound, role, C.facts.termAt_ts low high, Int.natCast_inj]
  case leader p =>
  intro enabled ownTerm
  have T := C.coherent.tracks role
  have begins : Moves w i v c { v with role := .leader { newRound v p with leaseWindow :=
      if LeaseRead ∧ ¬ p.tsLeaseWindow = "GivenUp" then "Open" else p.leaseWindow } } c := by
    refine .acts ?_
    take_action BeginReadRound i
    simp [BeginReadRound, C.facts.termAt_spec low high, role, enabled, ownTerm, T.leaseWindow]
  by_cases opens : LeaseRead ∧ ¬ p.tsLeaseWindow = "GivenUp"
  · simp only [if_pos opens] at begins ⊢
    have closed : p.leaseWindow = "Closed" := by simp [T.leaseWindow, opens]
    refine .intro { v with role := .leader { newRound v p with tsLeaseWindow := "Open" } } none
      (begins.trans (.acts ?_)) fun _ => ⟨by simp [View.ts],
        C.leader rfl { T with leaseWindow := by simpa, noLease := absurd opens.1 },
        by simp [Core.diskAfter, View.disk], by simp, ?_⟩
    · take_action LeaseLapsed i
      simp [LeaseLapsed, closed]
    · exact List.forall_mem_singleton.2 (by constructor <;> simp)
  · simp only [if_neg opens] at begins ⊢
    exact .role _ begins (C.leader rfl { T with }) (by simp)

private theorem explained_read {index : Nat} (role : v.role = .leader p)
    (confirmed : IsQuorum (setOf (· = i) ∪ p.readAcks) v.configuration)
    (applied : index ≤ v.lastApplied) :
    ∀ effect, effect ∈ [Core.answerRead p.readRound index] → Explained i v c effect :=
  List.forall_mem_singleton.2 ⟨by simp [Core.answerRead], by simp [Core.answerRead],
    fun _ => ⟨p, role, rfl, confirmed, index, rfl, applied⟩⟩

@[simp] private theorem isQuorum_cons {K : Configuration} {S} :
    Core.isQuorum K.ts (name i :: names S) = decide (IsQuorum (setOf (· = i) ∪ S) K) :=
  isQuorum_ts (by simp)

theorem Context.serveRead (C : Context w i v c) :
    Implements w i v c (Core.ServeRead constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.ServeRead, Core.isConfirmed, role]
  case leader p =>
  intro waiting applied confirmed
  refine .intro { v with role := .leader { p with readIndex := 0 } } none (.acts ?_) fun _ =>
    ⟨rfl, C.leader rfl { C.coherent.tracks role with },
      by simp [Core.diskAfter, Core.answerRead, View.disk], by simp,
      explained_read (p := { p with readIndex := 0 }) rfl confirmed applied⟩
  take_action ServeRead i
  simp [ServeRead, IsConfirmed, C.facts.configurationOf_spec, Nat.pos_iff_ne_zero, role, waiting,
    applied, confirmed]

theorem Context.leaseLapsed (C : Context w i v c) :
    Implements w i v c (Core.LeaseLapsed constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.LeaseLapsed, role]
  case leader p =>
  intro isOpen
  have T := C.coherent.tracks role
  refine .role (.leader { p with tsLeaseWindow := "Closed" }) (.hidden ?_) (C.leader rfl
    { T with leaseWindow := by simp [T.leaseWindow, isOpen], noLease := fun _ => rfl }) rfl
  simp only [stateAt, specOf, State.mk.injEq, true_and, and_true]
  and_intros <;> funext j <;> by_cases same : j = i <;> simp [same, role]

theorem Context.serveLeaseRead (C : Context w i v c) :
    Implements w i v c (Core.ServeLeaseRead constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.ServeLeaseRead, Core.isConfirmed, role]
  exact fun _ confirmed _ => .intro v none .stutters fun _ =>
    ⟨rfl, C.coherent, by simp [Core.diskAfter, Core.answerRead], by simp,
      explained_read role confirmed (Nat.le_refl _)⟩

end Simulation
