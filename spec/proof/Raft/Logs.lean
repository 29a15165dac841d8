import Raft.Configurations
/-! # The operators on logs and messages, restated in terms of a server's whole log -/
open Tla Classical
open Rules (Log lastTerm IsLatestConfiguration)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s : State} {a : Rules.State} {i : Node} {k : Nat}

@[simp] theorem Min_eq {m n} : Min m n = min m n := by unfold Min; split <;> omega
@[simp] theorem Max_eq {m n} : Max m n = max m n := by unfold Max; split <;> omega

theorem mem_withMessage {m m' bag} (h : m' ∈ domain (WithMessage m bag)) :
    m' ∈ domain bag ∨ m' = m := by
  unfold WithMessage at h
  split at h <;> simp [domain, except, Map.merge, Map.single] at h ⊢ <;> grind

theorem mem_withoutMessage {m m' bag} (h : m' ∈ domain (WithoutMessage m bag)) :
    m' ∈ domain bag := by
  unfold WithoutMessage at h
  split at h <;> simp [domain, except, function] at h ⊢ <;> grind

theorem machineAfter_append {p entry} :
    machineAfter (p ++ [entry]) = Applied (machineAfter p) entry (p.length + 1) := by
  simp [machineAfter, List.zipIdx_append, Nat.add_comm]

omit [Sorts] [Constants] in
/-- `[k \in DOMAIN l |-> f(l[k])]` maps `f` over `l`. -/
theorem function_domain {α β : Type} [Nonempty α] (l : List α) (f : α → β) :
    (function (domain l) fun k => f (app l k) : List β) = l.map f := by
  have size : cardinality (range 1 l.length) = l.length := by
    simpa using cardinality_eq (a := range 1 l.length) (List.nodup_range' (s := 1) (n := l.length))
      (by simp; omega)
  simp only [function, domain, size, if_true]
  refine List.ext_getElem (by simp) fun k _ lt => ?_
  rw [List.length_map] at lt
  simp [app_list (Nat.le_add_left 1 k) lt]

namespace ValidServer
variable (V : ValidServer a i (s.server i))
include V

/-- The field `log`, in the terms of the specification. -/
private theorem log_eq_drop : s.log i = (a.log i).drop (LastIncluded s i) := V.log

/-- The field `snapshot`, in the terms of the specification. -/
private theorem snapshot_eq_take : s.snapshot i = snapshotOf ((a.log i).take (LastIncluded s i)) :=
  V.snapshot

/-- The field `indexes`, in the terms of the specification. -/
theorem indexes_ordered : LastIncluded s i ≤ s.lastApplied i ∧ s.lastApplied i ≤ s.commitIndex i ∧
    s.commitIndex i ≤ (a.log i).length := V.indexes

theorem lastIndex_eq : LastIndex s i = (a.log i).length := by
  have := V.indexes_ordered
  rw [LastIndex, app_fun, V.log_eq_drop, List.length_drop]
  omega

theorem entryAt_eq (after : LastIncluded s i < k) (le : k ≤ (a.log i).length) :
    EntryAt s i k = app (a.log i) k := by
  rw [EntryAt, app_fun, V.log_eq_drop,
    app_list (by omega) (by rw [List.length_drop]; omega), app_list (by omega) le,
    List.getElem_drop]
  congr 1
  omega

theorem termAt_eq (known : LastIncluded s i ≤ k) (le : k ≤ (a.log i).length) :
    TermAt s i k = lastTerm ((a.log i).take k) := by
  unfold TermAt
  split
  next zero => simp [zero]
  split
  next compacted => exact compacted ▸ congrArg Snapshot.lastIncludedTerm V.snapshot_eq_take
  rw [V.entryAt_eq (by omega) le, Rules.lastTerm_take (by omega) le]

theorem lastTerm_eq : LastTerm s i = lastTerm (a.log i) := by
  have := V.indexes_ordered
  rw [LastTerm, V.lastIndex_eq, V.termAt_eq (by omega) (Nat.le_refl _), List.take_length]

/-- The entries after index `k` and through index `n`. -/
theorem entriesOf_eq {n} (known : LastIncluded s i ≤ k) (le : n ≤ (a.log i).length) :
    EntriesOf s i (k + 1) n = ((a.log i).take n).drop k := by
  rw [EntriesOf, app_fun, V.log_eq_drop, subSeq]
  split
  · rw [List.drop_eq_nil_of_le (by rw [List.length_take]; omega)]
  · rw [if_pos (by rw [List.length_drop]; omega), ← List.drop_take, List.drop_drop]
    congr 1
    omega

theorem entriesUpTo_eq (le : k ≤ (a.log i).length) :
    EntriesUpTo s i k = ((a.log i).take k).drop (LastIncluded s i) := by
  rw [EntriesUpTo, app_fun, V.log_eq_drop, subSeq_take (by rw [List.length_drop]; omega),
    List.drop_take]

/-- `LatestConfigurationIndex` is 0 if the latest configuration entry has been compacted. -/
private theorem latestConfigurationIndex_eq (le : k ≤ (a.log i).length) :
    LatestConfigurationIndex s i k =
      if selectLast ((a.log i).take k) IsConfigurationEntry ≤ LastIncluded s i then 0
      else selectLast ((a.log i).take k) IsConfigurationEntry := by
  rw [LatestConfigurationIndex, V.entriesUpTo_eq le, selectLast_drop]
  split <;> split <;> omega

/-- The latest change has been compacted, or is at or before the latest configuration entry. -/
theorem latest_le {g} (le : k ≤ (a.log i).length)
    (latest : IsLatestConfiguration ((a.log i).take k) g) :
    g.length ≤ LastIncluded s i ∨ g.length ≤ LatestConfigurationIndex s i k := by
  have := length_le_selectLast latest
  rw [V.latestConfigurationIndex_eq le]
  split <;> omega

theorem latestConfiguration_eq (known : LastIncluded s i ≤ k) (le : k ≤ (a.log i).length) :
    LatestConfiguration s i k = configurationAfter ((a.log i).take k) := by
  rw [LatestConfiguration, V.latestConfigurationIndex_eq le]
  by_cases compacted : selectLast ((a.log i).take k) IsConfigurationEntry ≤ LastIncluded s i
  · obtain ⟨g, latest⟩ := exists_latestConfiguration ((a.log i).take k)
    rw [if_pos compacted, if_pos rfl, configurationAfter_of_latest latest,
      ← configurationAfter_take_of_latest latest
        (Nat.le_trans (length_le_selectLast latest) compacted),
      List.take_take, Nat.min_eq_left known]
    exact congrArg Snapshot.configuration V.snapshot_eq_take
  · have within := selectLast_le (x := (a.log i).take k)
    have := length_take le
    rw [if_neg compacted, if_neg (by omega), V.entryAt_eq (by omega) (by omega),
      configurationAfter_eq, Rules.ConfigurationAt, if_neg (by omega),
      app_prefix (List.take_prefix k _) (by omega) within]

/-- The configuration that the server uses. -/
theorem configurationOf_eq : ConfigurationOf s i = configurationAfter
    (if ConfigurationAppliedLate then (a.log i).take (s.lastApplied i) else a.log i) := by
  have := V.indexes_ordered
  rw [ConfigurationOf, app_fun]
  split
  · exact V.latestConfiguration_eq (by omega) (by omega)
  · rw [V.lastIndex_eq, V.latestConfiguration_eq (by omega) (Nat.le_refl _), List.take_length]

/-- A candidate or leader uses a configuration that the safety rules allow. -/
theorem configurationOf_mem (I : Rules.Invariant a) (role : s.role i ≠ "Follower") :
    ConfigurationOf s i ∈ Rules.ConfigurationsOf a (a.log i) (s.currentTerm i) := by
  rw [V.configurationOf_eq]
  split
  next late =>
    have committed := V.committed.mono (Nat.le_refl _) (List.take_prefix_take_left V.indexes.2.1)
    exact configurationAfter_take_mem I late committed (V.changesApplied late role)
  next early => exact configurationAfter_mem early

/-- A server that may campaign has applied every configuration entry except for the latest. -/
theorem changesApplied_of_mayCampaign (h : MayCampaign s i) (late : ConfigurationAppliedLate) :
    EarlierChangesWithin (a.log i) (s.lastApplied i) := by
  intro p q before within distinct pEnds qEnds
  have ordered := V.indexes_ordered
  have committed : p <+: (a.log i).take (s.commitIndex i) := List.prefix_take_iff.2
    ⟨before.trans within, V.changesCommitted late p q before within distinct pEnds qEnds⟩
  obtain ⟨g, latest⟩ := exists_latestConfiguration ((a.log i).take (s.commitIndex i))
  have := (prefix_of_latest latest committed pEnds).length_le
  have applied : LatestConfigurationIndex s i (s.commitIndex i) ≤ s.lastApplied i :=
    h.ConfigurationAppliedLate_LatestConfigurationIndex late
  have := V.latest_le (by omega) latest
  omega

end ValidServer
