import Principles.History
/-! # Principles 6 and 7: committing, and learning or forgetting commits -/
open Tla Classical
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i : Node} {n k : Nat}
  {l : LeaderState}

private theorem IsEnoughToCommit.quorum {Q K} (h : IsEnoughToCommit Q K) :
    Rules.IsCommitQuorum Q K := by
  by_cases changes : MembershipMayChange
  · exact (if_neg (not_not_intro changes)).mpr ((if_pos changes).mp h)
  · exact (if_pos changes).mpr ((if_neg changes).mp h)

namespace Tracks

theorem commitByQuorum (T : Tracks s a) (h : CommitByQuorum s s' i n k) : Justified a s s' := by
  have ahead : s.commitIndex i < n := h.commitIndex
  have recent : n ≤ k + 1 := h.asOf
  refine T.refines.commit ⟨h.role_Leader, ahead, h.LastIndex, h.TermAt_currentTerm, recent,
    fun V _ => ?_, h.IsEnoughToCommit.quorum⟩ h.messages' (by simp_step h [])
    fun j other => by simp_step h [other]
  have ordered := V.indexes_ordered
  rw [V.latestConfiguration_eq (by omega) (V.lastIndex_eq ▸ h.asOf_LastIndex)]
  exact configurationAfter_mem h.ConfigurationAppliedLate

theorem learnCommitIndex (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : LearnCommitIndex s s' i l n) : Justified a s s' := by
  have V := T.refines.server i
  have L := T.leader known
  have committed : a.Committed (s.currentTerm i) ((a.log i).take n) :=
    T.take_eq_of_agrees L h.Agrees ▸
      (L.committed_take h.leader_commitIndex).mono h.leader_term (List.prefix_refl _)
  exact .of_update (.refl T.refines.invariant)
    (V.raise_commitIndex (Nat.le_of_lt h.commitIndex) (V.lastIndex_eq ▸ h.Agrees.LastIndex) committed)
    (.of_eq h.messages') (by only_changes h i [])

theorem forgetCommitIndex (T : Tracks s a) (h : ForgetCommitIndex s s' i n k (Replicated s k)) :
    Justified a s s' := by
  have V := T.refines.server i
  have within : n ≤ (a.log i).length := Nat.le_trans h.commitIndex V.indexes.2.2
  refine .of_update (i := i)
    (v := { s.server i with commitIndex := n, lastApplied := k, machine := Replicated s k })
    (.refl T.refines.invariant) ?_ (.of_eq h.messages') (by only_changes h i [])
  exact { V with
    indexes := ⟨h.LastIncluded_applied, h.applied, within⟩
    committed := V.committed_take h.commitIndex
    machine := T.replicated (V.committed_take (Nat.le_trans h.applied h.commitIndex))
      (Nat.le_trans h.applied within)
    changesCommitted :=
      V.coversEarlierChanges h.CoversEarlierChanges (Nat.le_trans h.LastIncluded_applied h.applied)
    changesApplied := fun late role =>
      V.coversEarlierChanges (h.role_Follower role) h.LastIncluded_applied late }

end Tracks
