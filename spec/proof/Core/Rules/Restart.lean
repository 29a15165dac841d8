import Core.Obligation
import Core.StateMachine
/-! # Completed writes, restarts and the initial state (`Disk.ts`) -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts}

/-- `afterWrite` on the disk, and the rule `CompleteWrite` in memory, are the same action. -/
theorem Coherent.completeWrite (K : Coherent i v) (pending : 1 < v.disk.stored.length) (w c) :
    ∃ v', Moves w i v c v' c ∧ Coherent i v' ∧ Core.afterWrite v.disk = v'.disk ∧
      Core.CompleteWrite constants (v.ts i) () = some ⟨v'.ts i, []⟩ := by
  by_cases async : AsynchronousStorage <;> simp [View.disk, View.stored, async] at pending
  obtain ⟨_, rest, earlier⟩ := List.exists_cons_of_length_pos pending
  refine ⟨{ v with earlier := rest }, .acts ?_, ⟨fun role => { K.tracks role with }, K.compaction⟩,
    ?_, ?_⟩
  · take_action CompleteWrite i
    simp [CompleteWrite, View.stored, tail, async, earlier]
  · cases rest <;> simp [Core.afterWrite, View.disk, View.stored, async, earlier]
  · simp [Core.CompleteWrite, Core.taken, View.ts, View.stored, async, earlier]
    omega

/-- The server after a crash. -/
def View.restarted (v : View) : View :=
  { v with
    role := .follower LeaseRead, log := v.stored.headD v.log, earlier := [], incoming := none
    commitIndex := if ConfigurationAppliedLate then v.commitIndex else v.snapshot.lastIncludedIndex
    lastApplied := if ConfigurationAppliedLate then v.lastApplied else v.snapshot.lastIncludedIndex
    machine := if ConfigurationAppliedLate then v.machine else v.snapshot.machine }

theorem Moves.restart : Moves w i v c v.restarted c := by
  have first : AsynchronousStorage → head v.stored = v.stored.headD v.log := fun async => by
    rw [View.stored, if_pos async]
    cases v.earlier <;> rfl
  refine .acts ?_
  take_action Restart i
  simp +contextual [Restart, BecomeFollower, RecoverLog, OnStableStorage, View.restarted, first]
  by_cases async : AsynchronousStorage <;> simp [View.stored, async]

theorem afterCrash_disk : Core.afterCrash v.disk = v.restarted.disk := by
  by_cases async : AsynchronousStorage <;> cases earlier : v.earlier <;> simp +contextual
    [Core.afterCrash, Js.slice, Js.position, View.disk, View.stored, View.restarted, async, earlier]

/-- A server that starts from the disk that its effects built is the server after `Restart`. -/
theorem recover_disk {stored} :
    Core.recover constants (name i) { v.disk with stored } = v.restarted.ts i := by
  simp [Core.recover, View.disk, View.ts, View.restarted]
  and_intros <;> split <;> simp [View.stored, Core.follower, Core.followerWithLeaderContact, *]

/-- The rule `Restart`, which only tests and simulations run, has the same result as a crash. -/
theorem Facts.restart (F : Facts v) :
    Core.Restart constants (v.ts i) () = some ⟨v.restarted.ts i, []⟩ := by
  have disk : Core.diskOf constants (v.ts i) = v.disk := by
    by_cases late : ConfigurationAppliedLate <;> simp +contextual [Core.diskOf, View.disk, Js.index,
      List.head?_eq_getElem?, initialMachine_ts, F.noSnapshot, NoSnapshot, late]
  simp [Core.Restart, Core.taken, disk, ← recover_disk (stored := v.disk.stored)]

def View.initial : View where
  currentTerm := 0
  commitIndex := 0
  lastApplied := 0
  votedFor := none
  role := .follower LeaseRead
  log := []
  earlier := []
  snapshot := NoSnapshot
  incoming := none
  machine := InitialMachine

theorem emptyDisk_eq : Core.emptyDisk constants = View.initial.disk := by
  have voters : Core.serverSet constants.initialVoters = names InitialVoters :=
    serverSet_named (.trans Core.Deployment.votersAreServers Core.Deployment.serversAreIds)
  by_cases async : AsynchronousStorage <;>
    simp [Core.emptyDisk, Core.noSnapshot, Core.stable, Core.emptyLog, Core.appendAll, View.disk,
      View.stored, View.initial, NoSnapshot, InitialConfiguration, Snapshot.ts, Configuration.ts,
      logOf, initialMachine_ts, voters, async]

theorem initialServer_eq : Core.initialServer constants (name i) = View.initial.ts i := by
  have same : View.initial.restarted = View.initial := by
    by_cases async : AsynchronousStorage <;>
      simp [View.restarted, View.initial, View.stored, NoSnapshot, async]
  rw [Core.initialServer, emptyDisk_eq]
  exact recover_disk.trans (congrArg (·.ts i) same)

theorem Models.initial : Models [] (fun _ => .initial) ⟨fun _ => 0⟩ := by
  refine ⟨others fun _ => .initial, .init ⟨?_, rfl, rfl, rfl⟩⟩
  unfold Init
  and_intros <;> rfl

end Simulation
