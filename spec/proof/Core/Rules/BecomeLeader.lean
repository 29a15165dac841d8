import Core.Rules.Appending
import Raft.Entries
/-! # The rule `BecomeLeader`, which establishes `Tracks` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {k : Nat}

/-! ## The configurations and terms in a candidate's log -/

private theorem configurationAt_whole {a} (R : Refines (stateAt w i v c) a)
    (known : v.snapshot.lastIncludedIndex ≤ k) :
    v.configurationAt k = configurationAfter ((a.log i).take k) := by
  obtain ⟨compacted, snapshot, whole⟩ := compacted_prefix R i
  rw [put_self] at snapshot whole
  rw [snapshot] at known
  rw [View.configurationAt, whole, snapshot, List.take_append,
    List.take_of_length_le (l := compacted) known]
  exact configurationIn_append.symm

private theorem Facts.effectiveIndex_known (F : Facts v) :
    v.snapshot.lastIncludedIndex ≤ v.effectiveIndex := by
  unfold View.effectiveIndex
  split <;> simp [F.indexes]

/-- Without a membership option, a server's configuration is and stays the initial one. -/
theorem Context.configurationAt_fixed (C : Context w i v c)
    (fixed : ¬ (JointConsensus ∨ SingleServerChanges)) (later : v.effectiveIndex ≤ k) :
    v.configurationAt k = InitialConfiguration := by
  obtain ⟨a, R⟩ := C.refines
  rw [configurationAt_whole R (Nat.le_trans C.facts.effectiveIndex_known later)]
  exact configurationAfter_of_fixed fixed
    ((R.invariant.validLog i).of_prefix (List.take_prefix _ _))

/-- A candidate has at most one configuration that has not taken effect. -/
private theorem Context.effective_or_latest (C : Context w i v c) (role : v.role.tag = "Candidate")
    (later : v.effectiveIndex ≤ k) : v.configurationAt k = v.configuration ∨
      v.configurationAt k = v.configurationAt v.lastIndex := by
  obtain ⟨a, R⟩ := C.refines
  have known := C.facts.effectiveIndex_known
  have length : v.lastIndex = (a.log i).length := by simpa using (R.server i).lastIndex_eq
  rw [View.configuration, configurationAt_whole R known, configurationAt_whole R (by omega),
    configurationAt_whole R (Nat.le_add_right _ _), ← View.lastIndex, length, List.take_length]
  by_cases late : ConfigurationAppliedLate <;>
    simp only [View.effectiveIndex, late, if_true, if_false] at later ⊢
  · have applied : EarlierChangesWithin (a.log i) v.lastApplied := by
      simpa [State.server, role] using (R.server i).changesApplied late
    obtain ⟨last, isLast⟩ := exists_latestConfiguration (a.log i)
    obtain ⟨change, isChange⟩ := exists_latestConfiguration ((a.log i).take k)
    rw [configurationAfter_of_latest isLast, configurationAfter_of_latest isChange]
    refine (em (change = last)).symm.imp (fun other => ?_) (congrArg _)
    have before := prefix_of_latest isLast (isChange.1.trans (List.take_prefix _ _)) isChange.2.1
    have within := applied change last before isLast.1 other isChange.2.1 isLast.2.1
    rw [← configurationAfter_take_of_latest isChange within, List.take_take, Nat.min_eq_left later]
  · exact .inr (by rw [List.take_of_length_le (by omega)])

/-- With a membership option, all entries of a candidate are from earlier terms. -/
private theorem Context.termAt_candidate (C : Context w i v c) (role : v.role.tag = "Candidate")
    (changes : JointConsensus ∨ SingleServerChanges) (within : k ≤ v.lastIndex) :
    v.termAt k < v.currentTerm := by
  obtain ⟨a, R⟩ := C.refines
  obtain ⟨_, ⟨_, earlier⟩ | ⟨_, lost⟩⟩ := (R.server i).candidate (by simp [State.server, role])
  · rw [← (R.server i).lastTerm_eq, C.facts.lastTerm_spec] at earlier
    have sorted : v.termAt k ≤ v.termAt v.lastIndex := C.facts.sorted _ _ (by omega) (by simp)
    exact Nat.lt_of_le_of_lt sorted (by simpa [State.server] using earlier)
  · exact absurd changes lost.fixed

/-! ## The new leader -/

private theorem withMembers_listed : (Core.withMembers constants (v.ts i)).servers ⊆ ids := by
  intro id
  have := @Core.Deployment.serversAreIds _ id
  unfold Core.withMembers
  split
  · simp [mem_names]
    grind [mem_ids]
  · exact this

private theorem Context.mem_withMembers {j} (C : Context w i v c) (role : v.role.tag = "Candidate")
    (later : v.effectiveIndex ≤ k) (member : j ∈ Members (v.configurationAt k)) :
    name j ∈ (Core.withMembers constants (v.ts i)).servers := by
  by_cases changes : JointConsensus ∨ SingleServerChanges
  · rcases C.effective_or_latest role later with same | same <;> rw [same] at member <;>
      simp [Core.withMembers, changes, member, -Int.natCast_add]
  · simp [C.configurationAt_fixed changes later, Members, Voters, InitialConfiguration] at member
    simpa [Core.withMembers, changes] using Core.Deployment.votersAreServers member

/-- The state of leader `i` at its election. -/
private def elected (i : Node) (v : View) : Progress :=
  let known := Core.withMembers constants (v.ts i)
  let all (n : Nat) : Js.Record Int := Core.forEachPeer known (name i) n
  { nextIndex := fun _ => v.lastIndex + 1, tsNextIndex := all (v.lastIndex + 1),
    tsMatchIndex := all 0, tsSnapshotOffset := all 0, tsRoundEnd := all 0,
    peers := named known.servers \ setOf (· = i), termStart := v.lastIndex + 1 }

private theorem Context.tracks_elected (C : Context w i v c) (role : v.role.tag = "Candidate") :
    Tracks i { v with role := .leader (elected i v) } (elected i v) where
  nextIndex := ⟨_, .forEachPeer withMembers_listed i _, fun _ _ => ⟨Nat.succ_pos _, rfl⟩⟩
  matchIndex := .forEachPeer withMembers_listed i 0
  snapshotOffset := .forEachPeer withMembers_listed i 0
  roundEnd := .forEachPeer withMembers_listed i 0
  notItself tracked := tracked.2 rfl
  members _ later _ member other := ⟨C.mem_withMembers role later member, other⟩
  transferTarget := by simp [elected]
  untracked _ _ _ := ⟨rfl, rfl, rfl, rfl⟩
  termStart changes := ⟨Nat.le_refl _, Nat.succ_pos _, fun _ _ within =>
    (if_pos (Nat.lt_succ_of_le within)).mpr (C.termAt_candidate role changes within)⟩
  noRounds _ _ := rfl
  leaseWindow := by simp [elected]
  noLease _ := rfl

theorem Context.becomeLeader (C : Context w i v c) :
    Implements w i v c (Core.BecomeLeader constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.BecomeLeader, role]
  have T := C.tracks_elected (role ▸ rfl)
  refine fun quorum => ⟨fun noOp => ?_, fun noOp => ?_⟩
  · refine C.appendEntry (.leader (elected i v)) { term := v.currentTerm, value? := some none }
      (.acts ?_) (C.leader rfl (T.append rfl (by simp [IsConfigurationEntry, domain])))
      (by simp [elected]) rfl
    take_action BecomeLeader i
    by_cases async : AsynchronousStorage <;> simp [BecomeLeader, WriteLog, View.stored, elected,
      mapOf, C.facts.configurationOf_spec, role, quorum, noOp, async]
  · refine .role (.leader (elected i v)) (.acts ?_) (C.leader rfl T) (by simp [elected])
    take_action BecomeLeader i
    simp [BecomeLeader, WriteLog, elected, mapOf, C.facts.configurationOf_spec, role, quorum, noOp]

end Simulation
