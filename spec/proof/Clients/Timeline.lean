import Clients.Origin
import Clients.Freshness
import Core.Safety
/-! # The committed log, and how it relates to real time, on TypeScript values -/
open Tla Classical Raft
open Core (constants Observation)
noncomputable section
namespace Simulation
variable [Core.Deployment] {history : List Observation}

/-- The server is consistent with the committed log. -/
structure Agrees (log : Int → Core.Entry) (s : Core.Server) : Prop where
  linked : ∀ x ∈ s.log :: s.stored, Core.Claims.Linked s.snapshot.lastIncludedIndex x
  indexes : 0 ≤ s.snapshot.lastIncludedIndex ∧ s.snapshot.lastIncludedIndex ≤ s.lastApplied ∧
    s.lastApplied ≤ s.commitIndex ∧ s.commitIndex ≤ s.log.length
  entries : ∀ index ≤ s.commitIndex, ∀ e, s.Has index e → e = log index
  machine : s.machine = Core.replay log s.lastApplied.toNat
  noLease : ¬ LeaseRead → s.IsLeader → Js.present s.role.leaseWindow ≠ "Open"

/-- `log` is the committed log, and `size k` is its length at time `k`. -/
structure Timeline (history : List Observation) (log : Int → Core.Entry) (size : Nat → Nat) :
    Prop where
  agrees : ∀ o ∈ history, Agrees log o.server
  applies : ∀ o ∈ history, ∀ e, o.effect = some e → e._tag = "Apply" →
    e.index = some o.server.lastApplied ∧ ∃ entry, e.entry = some entry ∧
      o.server.Has o.server.lastApplied entry
  committed : ∀ {k l : Nat} {o : Observation}, history[k]? = some o → k ≤ l →
    o.server.commitIndex ≤ size l
  /-- If a leader's next entry ever commits, it comes after all that is committed now. -/
  write : ∀ {k : Nat} {o : Observation}, history[k]? = some o → o.server.IsLeader →
    (log (o.server.log.length + 1)).term = o.server.currentTerm → size k ≤ o.server.log.length
  /-- The index of a later confirmed round covers all that is committed now. -/
  read : ∀ {k : Nat} {o : Observation}, history[k]? = some o → o.server.IsLeader → ∀ p ∈ history,
    p.server.IsLeader →
    p.server.currentTerm = o.server.currentTerm → Js.present p.server.role.readIndex ≠ 0 →
    Js.present o.server.role.readRound < Js.present p.server.role.readRound →
    Core.isConfirmed constants p.server p.server.role → size k ≤ Js.present p.server.role.readIndex

theorem Trace.timeline {s} (h : Trace history s) : ∃ log size, Timeline history log size := by
  obtain ⟨a, R, H, past, _⟩ := h.past
  obtain ⟨run, n, spec, rfl, time, ordered, bound, shows⟩ := h.behavior
  have W : WellFormedLog (run n).committedLog := (spec.wellFormed_everywhere assumptions n).2.2
  refine ⟨byIndex (run n).committedLog, fun k => (run (time k)).committed.length, fun o mem => ?_,
    fun o mem e => ?_, fun {k l o} found le => ?_, fun {k o} found leads term => ?_,
    fun {k o} found leads p mem serves term waits later confirmed => ?_⟩
  · have noLease (off : ¬ LeaseRead) (leads : o.server.IsLeader) :
        Js.present o.server.role.leaseWindow ≠ "Open" := by
      obtain ⟨k, found⟩ := List.getElem?_of_mem mem
      obtain ⟨w, _, i, _, coherent, server, _⟩ := shows k o found
      rw [server] at leads ⊢
      obtain ⟨p, role⟩ := Role.of_leader (Role.ts_tag.symm.trans leads)
      simp [role, (coherent.tracks role).noLease off]
    obtain ⟨i, v, x, server, P⟩ := past o.server (List.mem_map_of_mem mem)
    rw [server] at noLease ⊢
    have agree := H.covers R.invariant P.committed
    have ⟨compacted, applied, stored⟩ := P.indexes
    refine ⟨List.forall_mem_cons.2
      ⟨⟨_, _, _, rfl, rfl⟩, List.forall_mem_map.2 fun _ _ => ⟨_, _, _, rfl, rfl⟩⟩,
      by simp [P.log]; omega, fun index le e has => ?_, ?_, noLease⟩
    · obtain ⟨k, within, rfl, rfl⟩ := P.entry_of_prefix agree le has
      exact (byIndex_succ within).symm
    · have part := (List.take_prefix_take_left applied).trans agree
      have replayed := replay_byIndex W part.length_le
      rw [take_of_prefix part, length_take (by omega)] at replayed
      exact (congrArg Machine.ts P.machine).trans replayed.symm
  · obtain ⟨k, found⟩ := List.getElem?_of_mem mem
    exact (shows k o found).applies
  · obtain ⟨w, c, i, ⟨_, state⟩, _, server, _⟩ := shows k o found
    obtain ⟨_, R, H⟩ := spec.refines assumptions (time k)
    have known := H.commitIndex_le R i
    have same : (run (time k)).commitIndex i = (w i).commitIndex := by rw [state]; rfl
    have grows := (spec.committed_grows (ordered k l le)).length_le
    simp only [server, View.ts_fields, State.committedLog_length] at grows ⊢
    omega
  · obtain ⟨w, c, i, ⟨_, state⟩, _, server, _⟩ := shows k o found
    rw [server] at leads term ⊢
    simp only [View.ts_fields, length_logOf] at term ⊢
    refine Int.ofNat_le.2 (Nat.le_of_not_lt fun within => ?_)
    rw [← State.committedLog_length] at within
    have grows := spec.committed_grows (bound k)
    rw [byIndex_succ (Nat.lt_of_lt_of_le within grows.length_le), ← grows.getElem within] at term
    have := spec.write_is_fresh assumptions (i := i)
      (by rw [state]; exact Role.ts_tag.symm.trans leads)
      within ((Int.ofNat_inj.1 term).trans (by rw [state]; rfl))
    rw [state] at this
    exact Nat.lt_irrefl _ this
  · obtain ⟨l, served⟩ := List.getElem?_of_mem mem
    obtain ⟨w, c, i, ⟨_, state⟩, _, server, _⟩ := shows k o found
    obtain ⟨w', c', j, ⟨_, state'⟩, _, server', _⟩ := shows l p served
    simp only [server, server'] at leads serves term waits later confirmed ⊢
    obtain ⟨q, role⟩ := Role.of_leader (Role.ts_tag.symm.trans leads)
    obtain ⟨q', role'⟩ := Role.of_leader (Role.ts_tag.symm.trans serves)
    obtain ⟨_, R, _⟩ := state' ▸ spec.refines assumptions (time l)
    have applied := Nat.le_trans (R.server j).indexes.2.1 (R.server j).indexes.2.2
    rw [← (R.server j).lastIndex_eq] at applied
    have fresh := spec.read_is_fresh assumptions (m := time k) (n := time l) (i := i) (j := j)
    generalize (run (time k)).committed.length = size at fresh ⊢
    rw [state, state', IsConfirmed, configurationOf_withHistory applied] at fresh
    have quorum {K : Configuration} {S} : Core.isQuorum K.ts (name j :: names S) =
      decide (IsQuorum (setOf (· = j) ∪ S) K) := isQuorum_ts (by simp)
    simp [withHistory, specOf, role, role'] at fresh
    simp [role, role', Core.isConfirmed, quorum] at term waits later confirmed ⊢
    exact fresh (by omega) (by omega) later confirmed

end Simulation
