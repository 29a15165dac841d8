import Core.Obligation
/-! # The durable part of a log, and the rule that commits entries -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {k : Nat}

/-- The length of the longest prefix of `log` that is in all the `stored` logs. -/
def durableIn (stored : List (List Entry)) (log : List Entry) : Nat :=
  (stored.map (Rules.CommonPrefixLength · log)).foldl min log.length

private theorem le_durableIn {stored log} : k ≤ durableIn stored log ↔
    k ≤ log.length ∧ ∀ x, x ∈ stored → k ≤ Rules.CommonPrefixLength x log := by
  unfold durableIn
  generalize log.length = bound
  induction stored generalizing bound <;> simp [*, Nat.le_min, and_assoc]

/-- Starting to write a log does not change how much of it is durable. -/
theorem durableIn_append_self {stored log} :
    durableIn (stored ++ [log]) log = durableIn stored log := by
  have within := (le_durableIn.1 (Nat.le_refl (durableIn stored log))).1
  rw [durableIn, List.map_append, List.foldl_append]
  exact Nat.min_eq_left (Rules.le_commonPrefixLength.2 ⟨within, within, rfl⟩)

theorem Facts.durableIndex_ts (F : Facts v) : Core.durableIndex (v.ts i) =
    (v.snapshot.lastIncludedIndex + durableIn v.stored v.log : Nat) := by
  have matching := F.matching
  simp only [Core.durableIndex, Core.durableUpTo, View.ts_fields, length_logOf, durableIn]
  generalize v.stored = stored at *
  generalize v.log.length = bound
  induction stored generalizing bound with
  | nil => rfl
  | cons x _ ih =>
    rw [List.forall_mem_cons] at matching
    simp only [List.map_cons, List.foldl_cons, commonPrefixLength_logOf matching.1]
    rw [← ih matching.2]
    congr 1
    omega

/-- `CHOOSE` picks the only number that satisfies its condition. -/
theorem choose_only {S : Set Nat} {p : Nat → Prop} (mem : k ∈ S) (holds : p k)
    (unique : ∀ x, x ∈ S → p x → x = k) : choose S p = k :=
  (epsilon_spec (p := fun x => x ∈ S ∧ p x) ⟨k, mem, holds⟩).elim (unique _)

private theorem image_domain (stored : List (List Entry)) (f : List Entry → Nat) :
    (image (domain stored) fun k => f (app stored k)) = setOf (· ∈ stored.map f) := by
  refine Set.ext fun _ => ⟨fun ⟨k, ⟨low, high⟩, same⟩ => ?_, fun mem => ?_⟩
  · exact List.mem_map.2 ⟨app stored k, app_list low high ▸ List.getElem_mem _, same.symm⟩
  · obtain ⟨x, listed, rfl⟩ := List.mem_map.1 mem
    obtain ⟨k, lt, rfl⟩ := List.getElem_of_mem listed
    exact ⟨k + 1, ⟨by omega, lt⟩, by simp [app_list (Nat.le_add_left 1 k) lt]⟩

theorem durableUpTo_spec {log} : DurableUpTo (stateAt w i v c) i log =
    v.snapshot.lastIncludedIndex + durableIn v.stored log := by
  simp only [DurableUpTo, lastIncluded_eq, stateAt_variables, app_fun, put_self,
    Nat.add_left_cancel_iff, commonPrefixLength_eq,
    image_domain v.stored (Rules.CommonPrefixLength · log)]
  split
  next async =>
    have least : (v.stored.map (Rules.CommonPrefixLength · log)).min? =
        some (durableIn v.stored log) := by
      cases stored : v.stored with
      | nil => simp [View.stored, async] at stored
      | cons =>
        simp only [durableIn, List.map_cons, List.min?_cons', List.foldl_cons,
          Nat.min_eq_right Rules.commonPrefixLength_le.2]
    have ⟨mem, lower⟩ := List.min?_eq_some_iff.1 least
    exact choose_only mem lower fun _ other le => Nat.le_antisymm (le _ mem) (lower _ other)
  next sync => simp [View.stored, sync, durableIn]

theorem Context.advanceCommitIndex (C : Context w i v c) (argument) :
    Implements w i v c (Core.AdvanceCommitIndex constants (v.ts i) argument) := by
  obtain ⟨N⟩ := argument
  cases role : v.role <;> simp [Core.AdvanceCommitIndex, role]
  case leader p =>
  intro ahead within term quorum
  have T := C.coherent.tracks role
  have := C.facts.indexes
  obtain ⟨N, rfl⟩ := Int.eq_ofNat_of_zero_le (a := N) (by omega)
  rw [C.facts.termAt_ts (by omega) (by omega)] at term
  rw [isQuorum_ts (S := filter univ (N ≤ ReplicatedTo (stateAt w i v c) i ·)) fun j => ?replicas,
    decide_eq_true_eq] at quorum
  case replicas =>
    by_cases itself : j = i
    · simp [itself, ReplicatedTo, DurableIndex, durableUpTo_spec, C.facts.durableIndex_ts,
        T.matchIndex.mem_keys, T.notItself, -Int.natCast_add]
    by_cases tracked : j ∈ p.peers
    · simp [itself, tracked, ReplicatedTo, role, T.matchIndex.mem_keys, T.matchIndex.ofPeer]
    · simp [itself, tracked, ReplicatedTo, role, T.matchIndex.mem_keys, T.untracked]
      omega
  refine .intro { v with commitIndex := N } none (.acts ?_) fun _ =>
    ⟨by simp [View.ts, role], C.leader role { T with }, ?_, by split <;> simp, by simp⟩
  · have : N ∈ range 1 (LastIndex (stateAt w i v c) i) := by simp; omega
    take_action AdvanceCommitIndex i N
    simp [AdvanceCommitIndex, role, C.facts.configurationOf_spec, quorum,
      C.facts.termAt_spec (k := N) (by omega) (by omega)]
    omega
  · by_cases late : ConfigurationAppliedLate <;>
      simp [Core.applyChange, Core.logAfter, View.disk, late, Nat.not_lt.2 this.1]
    omega

end Simulation
