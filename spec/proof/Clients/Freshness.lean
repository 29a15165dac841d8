import Raft.Reads
/-! # In the specification, a read or a write comes after all that was committed before it -/
open Tla Classical
namespace Raft.SafetySpec
variable [Sorts] [Constants] {run : Nat → State} {m n : Nat} {i j : Node} (spec : SafetySpec run)
include spec

theorem committed_grows (le : m ≤ n) : (run m).committedLog <+: (run n).committedLog := by
  induction le with
  | refl => exact List.prefix_refl _
  | @step n _ ih =>
    refine ih.trans ?_
    rcases spec.next_or_stutters n with step | same
    · refine List.IsPrefix.map _ ?_
      rw [Nat.succ_eq_add_one, Record.committed' step.Record]
      split <;> simp
    · rw [Nat.succ_eq_add_one, same]
      exact List.prefix_refl _

variable (assumptions : Assumptions)
include assumptions

/-- The rounds of a term only rise, and a later round needs all that was committed at `m`. -/
theorem later_round (leads : (run m).role i = "Leader") (le : m ≤ n) :
    ∃ a, Refines (run n) a ∧ Records (run n) a ∧ ValidReads (run n) a ∧
      Begun (run n) a ((run m).currentTerm i) ((run m).readRound i) ∧
      ∀ j, (run n).currentTerm j = (run m).currentTerm i → 0 < (run n).readIndex j →
        (run m).readRound i < (run n).readRound j →
        (run m).committed.length ≤ (run n).readsNeed j := by
  induction le with
  | refl =>
    obtain ⟨a, R, H, D⟩ := spec.validReads assumptions m
    refine ⟨a, R, H, D, R.begun leads, fun j term waits later => ?_⟩
    obtain ⟨_, W⟩ := D.waiting j waits
    have := (R.begun W.role).reached i leads term.symm
    omega
  | @step n le ih =>
    obtain ⟨a, R, H, D, B, needs⟩ := ih
    rw [Nat.succ_eq_add_one]
    rcases spec.next_or_stutters n with step | same
    · obtain ⟨k, a', J⟩ := R.next assumptions step.Next
      have S := D.next R step.Next
      refine ⟨a', R.step J, H.step R J step.Record, D.step R H J step.Record S, B.step R J S,
        fun j term waits later => ?_⟩
      have need : (run (n + 1)).readsNeed j = if (run n).readRound j < (run (n + 1)).readRound j
          then (run n).committed.length else (run n).readsNeed j :=
        (congrFun (Record.readsNeed' step.Record) j).trans (if_neg (Nat.ne_of_gt waits))
      rw [need]
      split
      · simpa using (spec.committed_grows le).length_le
      next old =>
        rcases S.servers j with keeps | begins
        · obtain ⟨index, stays⟩ := keeps.readIndex.resolve_left (by omega)
          obtain ⟨_, W⟩ := D.waiting j (by omega)
          obtain ⟨_, _, _⟩ := keeps.leader (stays W.role)
          exact needs j (by omega) (by omega) (by omega)
        · simp [begins.readRound'] at old
    · rw [same]
      exact ⟨a, { R with }, { H with }, ⟨D.ownCommits,
        fun m sent carries => { D.messages m sent carries with },
        fun i waits => (D.waiting i waits).imp fun _ W =>
          { W with inFlight := fun m C => W.inFlight m { C with } }⟩, { B with }, needs⟩

/-- The index of a confirmed round covers all that was committed during any earlier round. -/
theorem read_is_fresh (leads : (run m).role i = "Leader") (serves : (run n).role j = "Leader")
    (term : (run n).currentTerm j = (run m).currentTerm i) (waits : 0 < (run n).readIndex j)
    (later : (run m).readRound i < (run n).readRound j) (confirmed : IsConfirmed (run n) j) :
    (run m).committed.length ≤ (run n).readIndex j := by
  rcases Nat.le_total m n with le | le
  · obtain ⟨a, R, _, D, _, needs⟩ := spec.later_round assumptions leads le
    have V := R.server j
    obtain ⟨start, W⟩ := D.waiting j waits
    have ownLog : a.log j = a.leaderLog ((run n).currentTerm j) := (V.leader serves).2
    refine Nat.le_trans (needs j term waits later) (W.current ?_)
    refine W.precedes.no_later_leader R.invariant ⟨j, (V.leader serves).1⟩
      (ownLog ▸ V.configurationOf_mem R.invariant (by simp [W.role])) confirmed ?_
    rintro k ((rfl : k = j) | counted)
    · exact Nat.le_trans (W.precedes.currentTerm k) (Nat.le_of_eq V.currentTerm)
    · exact W.counted k counted
  · obtain ⟨_, _, _, _, B, _⟩ := spec.later_round assumptions serves le
    have := B.reached i leads term.symm
    omega

/-- No entry of a leader's term is committed before that leader has appended it. -/
theorem write_is_fresh {k} (leads : (run m).role i = "Leader")
    (within : k < (run m).committedLog.length)
    (term : (run m).committedLog[k].term = (run m).currentTerm i) : k < LastIndex (run m) i := by
  obtain ⟨a, R, H⟩ := spec.refines assumptions m
  obtain ⟨_, u, _, committed⟩ := H.committedLog
  have created := ((R.invariant.validLeaderLog u).of_prefix ((List.take_prefix (k + 1) _).trans
    (committed.trans (Rules.committed_prefix a u)))).inLeaderLog.length_le
  have ownLog : a.log i = a.leaderLog ((run m).currentTerm i) := ((R.server i).leader leads).2
  rw [Rules.lastTerm_take (by omega) within, app_list (by omega) within,
    length_take within] at created
  simp only [Nat.succ_eq_add_one, Nat.add_sub_cancel, term, ← ownLog] at created
  rwa [(R.server i).lastIndex_eq]

end Raft.SafetySpec
