import Core.Obligation
import Core.StateMachine
/-! # The rule `ApplyEntry` of `Commitment.ts` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {entry : Entry}

/-- On a reachable server, TypeScript applies an entry of the log as the specification does. -/
private theorem Context.applied (C : Context w i v c) (mem : entry ∈ v.log) :
    (Core.applied constants v.machine.ts entry.ts (v.lastApplied + 1)).machine =
      (Applied v.machine entry (v.lastApplied + 1)).ts := by
  obtain ⟨_, _, trace⟩ := C.models
  obtain ⟨run, n, spec, now, _⟩ := trace.behavior
  have wellFormed := spec.wellFormed assumptions n i entry
    (by simpa [now, withHistory, specOf] using mem)
  obtain ⟨a, R⟩ := C.refines
  have machine := (R.server i).machine
  have indexes := (R.server i).indexes
  simp [State.server] at machine indexes
  have same := applied_ts (p := (a.log i).take v.lastApplied) wellFormed
  rwa [← machine, length_take (by omega)] at same

theorem Context.applyEntry (C : Context w i v c) :
    Implements w i v c (Core.ApplyEntry constants (v.ts i) ()) := by
  simp [Core.ApplyEntry]
  intro committed
  have indexes := C.facts.indexes
  obtain ⟨k, position⟩ := Nat.exists_eq_add_of_le indexes.1
  have within : k < v.log.length := by omega
  have entry : Core.entryAt (v.link v.log) (v.lastApplied + 1) = v.log[k].ts :=
    position ▸ entryAt_logOf within
  rw [entry, C.applied (List.getElem_mem within)]
  refine .intro { v with
      lastApplied := v.lastApplied + 1, machine := Applied v.machine v.log[k] (v.lastApplied + 1) }
    none (.acts ?_) fun _ => ⟨rfl, ⟨fun role => ?_, C.coherent.compaction⟩, ?_, ?_, ?_⟩
  · take_action ApplyEntry i
    simp [ApplyEntry, EntryAt, committed, app_list (Nat.le_add_left 1 k) within,
      show v.lastApplied + 1 - v.snapshot.lastIncludedIndex = k + 1 by omega]
  · have T := C.coherent.tracks role
    refine { T with members := fun index later => T.members index (Nat.le_trans ?_ later) }
    by_cases late : ConfigurationAppliedLate <;> simp [View.effectiveIndex, late]
  · by_cases late : ConfigurationAppliedLate <;>
      simp [View.disk, Core.diskAfter, Core.persist, Core.applyChange, Core.logAfter, late]
    omega
  · split <;> simp [LeavesDisk]
  · split <;> simp <;>
      exact ⟨by simp, fun _ => ⟨k, v.log[k], by simp [position]⟩, by simp⟩

omit [Core.Deployment] in
/-- Each step of `ApplyEntry` tells the host about exactly one entry. -/
theorem applyEntry_once {k server step} (taken : Core.ApplyEntry k server () = some step) :
    step.effects.countP (·._tag = "Apply") = 1 := by
  simp [Core.ApplyEntry, Core.taken] at taken
  obtain ⟨_, rfl⟩ := taken
  split <;> simp [Core.persist]

end Simulation
