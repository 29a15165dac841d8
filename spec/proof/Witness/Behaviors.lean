import Tla
/-!
# Behaviors that take an action

A safety theorem would hold trivially if the translation made its assumptions contradictory or its
actions impossible. The theorems in `Generated/Witnesses.lean` rule that out. They are written by
`test/proof/WitnessTheorems.ts`, and stated with `Takes`.
-/
open Tla
namespace Witness
variable {σ : Type} {init : σ → Prop} {next action : σ → σ → Prop} {s s' : σ}

/-- Some behavior of `spec` has a step that satisfies `action`. -/
def Takes (spec : (Nat → σ) → Prop) (action : σ → σ → Prop) : Prop :=
  ∃ run n, spec run ∧ action (run n) (run (n + 1))

/-- Some behavior of `spec` contains the state `s`. -/
def Reaches (spec : (Nat → σ) → Prop) (s : σ) : Prop := ∃ run n, spec run ∧ run n = s

/-- `spec` has the form `init /\ [][next]_vars`. -/
def HasForm (spec : (Nat → σ) → Prop) (init : σ → Prop) (next : σ → σ → Prop) : Prop :=
  ∃ unchanged : σ → σ → Prop,
    (∀ run, spec run ↔ initially run init ∧ always run fun s s' => next s s' ∨ unchanged s s') ∧
    ∀ s, unchanged s s

variable {spec : (Nat → σ) → Prop} (form : HasForm spec init next)
include form

theorem HasForm.start (initial : init s) : Reaches spec s :=
  have ⟨_, spec_iff, stutter⟩ := form
  ⟨fun _ => s, 0, (spec_iff _).2 ⟨initial, fun _ => .inr (stutter s)⟩, rfl⟩

/-- A behavior can continue with any step of `next`, and stutter from then on. -/
theorem HasForm.takes (reached : Reaches spec s) (step : next s s') (taken : action s s') :
    Takes spec action := by
  obtain ⟨unchanged, spec_iff, stutter⟩ := form
  obtain ⟨run, n, behavior, last⟩ := reached
  have ⟨initial, steps⟩ := (spec_iff run).1 behavior
  refine ⟨fun k => if k ≤ n then run k else s', n, (spec_iff _).2 ⟨?_, fun k => ?_⟩, by grind⟩
  · simpa [initially] using initial
  · have := steps k
    grind

theorem HasForm.extend (reached : Reaches spec s) (step : next s s') : Reaches spec s' :=
  have ⟨run, n, found⟩ := form.takes (action := fun _ after => after = s') reached step rfl
  ⟨run, n + 1, found⟩

end Witness
