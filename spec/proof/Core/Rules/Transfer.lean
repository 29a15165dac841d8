import Core.Rules.Elections
/-! # The rules of `LeadershipTransfer.ts` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {m : Message}

theorem Context.transferLeadership (C : Context w i v c) (argument) :
    Implements w i v c (Core.TransferLeadership constants (v.ts i) argument) := by
  cases role : v.role <;> simp [Core.TransferLeadership, role]
  case leader p =>
  intro enabled idle j target voter other
  have T := C.coherent.tracks role
  have tracked := T.members _ (Nat.le_refl _) j (.inl voter) other
  refine .role (.leader { p with transferTarget := j }) (.acts ?_)
    (C.leader rfl { T with transferTarget := by simpa }) (by simp [target])
  take_action TransferLeadership i j
  simp [TransferLeadership, C.facts.configurationOf_spec, role, enabled, idle, voter, other]

theorem Context.abortTransfer (C : Context w i v c) :
    Implements w i v c (Core.AbortTransfer constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.AbortTransfer, role]
  case leader p =>
  refine fun active => .role (.leader { p with transferTarget := none }) (.acts ?_)
    (C.leader rfl { C.coherent.tracks role with transferTarget := by simp }) rfl
  take_action AbortTransfer i
  simp [AbortTransfer, role, active]

theorem Context.timeoutNow (C : Context w i v c) :
    Implements w i v c (Core.TimeoutNow constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.TimeoutNow, role]
  case leader p =>
  intro active caughtUp
  obtain ⟨j, target⟩ := Option.ne_none_iff_exists'.1 active
  have T := C.coherent.tracks role
  have tracked := T.transferTarget j target
  have other : j ≠ i := fun same => T.notItself (same ▸ tracked)
  simp [target, T.matchIndex.ofPeer tracked] at caughtUp
  refine .intro { v with role := .leader { p with
      leaseWindow := if LeaseRead then "GivenUp" else p.leaseWindow
      tsLeaseWindow := if LeaseRead then "GivenUp" else p.tsLeaseWindow } }
    (Body.timeoutNow.message i j v.currentTerm) (.acts ?_) fun _ =>
    ⟨?_, C.leader rfl { T with leaseWindow := ?_, noLease := ?_ }, by simp [View.disk], by simp, ?_⟩
  · take_action TimeoutNow i
    simp [TimeoutNow, Send, Body.message, present, role, target, other]
    omega
  · by_cases lease : LeaseRead <;> simp [View.ts, lease]
  · by_cases lease : LeaseRead <;> simp [lease, T.leaseWindow]
  · simp +contextual [T.noLease]
  · exact List.forall_mem_singleton.2 (explained_send (by rw [target]; rfl))

theorem Context.handleTimeoutNowRequest (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandleTimeoutNowRequest constants (v.ts m.dest) ⟨m.ts⟩) := by
  simp [Core.HandleTimeoutNowRequest, C.facts.mayCampaign w (c.add m), C.ignores, Int.natCast_inj]
  refine fun type _ term role may => C.beginElection (.handles received ?_)
  take_action HandleTimeoutNowRequest m
  simp [HandleTimeoutNowRequest, BeginElection, Discard, Role.progress_eq, type, term, role, may]

end Simulation
