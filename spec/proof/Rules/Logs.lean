import Basics.Operators
import Generated.RulesConjuncts
/-!
# Quorums, logs and configurations

`SafetyRules.tla` refers to entries by index. The proof identifies an entry with the log that ends
in it, so "log `x` contains the entry `p`" is `p <+: x`. This file restates the operators of the
specification in that form. It also proves the two facts about quorums that safety depends on: a
superset of a quorum is a quorum, and any two quorums of one configuration intersect.
-/
open Tla Classical
noncomputable section
namespace Rules
variable [Sorts]

abbrev Log := List Entry

/-! ## Quorums -/

/-- Some list has each server exactly once. -/
theorem exists_node_list : ∃ l : List Node, l.Nodup ∧ ∀ i, i ∈ l := by
  have deduplicate (l : List Node) : ∃ m : List Node, m.Nodup ∧ ∀ i, i ∈ l → i ∈ m := by
    induction l with
    | nil => exact ⟨[], by simp⟩
    | cons x l ih =>
      obtain ⟨m, _⟩ := ih
      by_cases x ∈ m
      · exact ⟨m, by grind⟩
      · exact ⟨x :: m, by grind⟩
  obtain ⟨l, complete⟩ := Sorts.finite
  obtain ⟨m, nodup, subset⟩ := deduplicate l
  exact ⟨m, nodup, fun i => subset i (complete i)⟩

/-- The cardinality of every set of servers can be counted in one list. -/
theorem cardinality_count :
    ∃ l : List Node, ∀ a : Set Node, cardinality a = l.countP (fun x => x ∈ a) := by
  obtain ⟨l, nodup, complete⟩ := exists_node_list
  refine ⟨l, fun a => ?_⟩
  rw [List.countP_eq_length_filter]
  exact cardinality_eq (nodup.sublist List.filter_sublist) (by simp [complete])

variable [Constants]

theorem majorities_overlap {a b v : Set Node} (ha : IsMajority a v) (hb : IsMajority b v) :
    ∃ j, j ∈ a ∧ j ∈ b := by
  refine byContradiction fun disjoint => ?_
  obtain ⟨l, count⟩ := cardinality_count
  simp only [IsMajority, count] at ha hb
  have : l.countP (fun x => x ∈ a ∩ v) + l.countP (fun x => x ∈ b ∩ v) ≤
      l.countP (fun x => x ∈ v) := by
    clear count ha hb
    induction l with
    | nil => simp
    | cons x l ih =>
      simp only [List.countP_cons]
      grind
  omega

theorem majority_mono {a b v : Set Node} (ha : IsMajority a v) (subset : ∀ j, j ∈ a → j ∈ b) :
    IsMajority b v := by
  obtain ⟨l, count⟩ := cardinality_count
  have : l.countP (fun x => x ∈ a ∩ v) ≤ l.countP (fun x => x ∈ b ∩ v) :=
    List.countP_mono_left (by grind)
  simp only [IsMajority, count] at ha ⊢
  omega

/-- Every quorum of configuration `k` intersects every quorum of configuration `l`. -/
def QuorumsOverlap (k l : Configuration) :=
  ∀ a b, IsQuorum a k → IsQuorum b l → ∃ j, j ∈ a ∧ j ∈ b

theorem QuorumsOverlap.self (k) : QuorumsOverlap k k :=
  fun _ _ ha hb => majorities_overlap ha.IsMajority hb.IsMajority

theorem QuorumsOverlap.symm {k l} (h : QuorumsOverlap k l) : QuorumsOverlap l k :=
  fun a b ha hb => (h b a hb ha).imp fun _ => And.symm

theorem quorum_mono {a b k} (h : IsQuorum a k) (subset : ∀ j, j ∈ a → j ∈ b) : IsQuorum b k := by
  have := majority_mono h.IsMajority subset
  have := fun joint => majority_mono (h.IsJoint_configuration joint) subset
  constructor <;> assumption

/-- A set whose complement is not a quorum intersects every quorum. -/
theorem intersects_quorum {a b k} (h : ¬ IsQuorum (univ \ a) k) (hb : IsQuorum b k) :
    ∃ j, j ∈ a ∧ j ∈ b :=
  byContradiction fun _ => h (quorum_mono hb (by grind))

/-! ## Minimum and maximum -/

@[simp] theorem Min_eq {a b} : Min a b = min a b := by
  unfold Min
  split <;> omega

/-- `SetMax` returns the largest element of a bounded set that contains 0. -/
theorem setMax_spec {S : Set Nat} (zero : 0 ∈ S) (n) (bound : ∀ m, m ∈ S → m ≤ n) :
    SetMax S ∈ S ∧ ∀ m, m ∈ S → m ≤ SetMax S :=
  epsilon_spec (p := fun k => k ∈ S ∧ ∀ m, m ∈ S → m ≤ k)
    (exists_largest (S := (· ∈ S)) zero n bound)

/-! ## Common prefixes -/

variable {a b p q : Log}

theorem le_commonPrefixLength {k} :
    k ≤ CommonPrefixLength a b ↔ k ≤ a.length ∧ k ≤ b.length ∧ a.take k = b.take k := by
  obtain ⟨m, ⟨_, _, common⟩, maximal⟩ := exists_largest
    (S := fun k => k ≤ a.length ∧ k ≤ b.length ∧ a.take k = b.take k) (by simp) a.length (by grind)
  have le_iff (k) : k ≤ m ↔ k ≤ a.length ∧ k ≤ b.length ∧ a.take k = b.take k := by
    refine ⟨fun le => ⟨by omega, by omega, ?_⟩, maximal k⟩
    simpa [List.take_take, Nat.min_eq_left le] using congrArg (List.take k) common
  suffices CommonPrefixLength a b = m by rw [this, le_iff]
  unfold CommonPrefixLength
  rw [Min_eq, subSeq_take (by omega), subSeq_take (by omega)]
  split
  next equal =>
    have := maximal _ ⟨by omega, by omega, equal⟩
    omega
  rw [cardinality_eq (l := List.range' 1 m) List.nodup_range', List.length_range']
  intro k
  simp only [List.mem_range'_1, mem_filter, mem_range]
  by_cases within : k ≤ a.length ∧ k ≤ b.length
  · rw [subSeq_take within.1, subSeq_take within.2]
    have := le_iff k
    grind
  · omega

theorem commonPrefixLength_le :
    CommonPrefixLength a b ≤ a.length ∧ CommonPrefixLength a b ≤ b.length := by
  have := le_commonPrefixLength.1 (Nat.le_refl (CommonPrefixLength a b))
  omega

/-- A prefix of `a` is within the common prefix exactly if it is also a prefix of `b`. -/
theorem le_commonPrefixLength_iff (h : p <+: a) : p.length ≤ CommonPrefixLength a b ↔ p <+: b := by
  rw [le_commonPrefixLength, take_of_prefix h]
  exact ⟨fun ⟨_, _, equal⟩ => equal ▸ List.take_prefix _ _,
    fun hb => ⟨h.length_le, hb.length_le, (take_of_prefix hb).symm⟩⟩

theorem commonPrefixLength_comm : CommonPrefixLength a b = CommonPrefixLength b a := by
  have le (a b : Log) : CommonPrefixLength a b ≤ CommonPrefixLength b a :=
    have ⟨ha, hb, equal⟩ := le_commonPrefixLength.1 (Nat.le_refl (CommonPrefixLength a b))
    le_commonPrefixLength.2 ⟨hb, ha, equal.symm⟩
  exact Nat.le_antisymm (le a b) (le b a)

@[simp] theorem isPrefix_iff : IsPrefix a b ↔ a <+: b := by
  rw [← le_commonPrefixLength_iff (List.prefix_refl a), IsPrefix]
  have := commonPrefixLength_le (a := a) (b := b)
  omega

/-! ## The last term -/

/-- The term of the last entry, or 0 if the log is empty. -/
def lastTerm (p : Log) : Nat := (LastTermAndIndex p).1

@[simp, grind =] theorem lastTerm_nil : lastTerm [] = 0 := by simp [lastTerm, LastTermAndIndex]

theorem lastTermAndIndex_eq : LastTermAndIndex p = (lastTerm p, p.length) := by
  unfold lastTerm LastTermAndIndex
  split <;> simp_all

theorem lastTerm_eq (h : p <+: a) (nonempty : p ≠ []) : lastTerm p = (app a p.length).term := by
  rw [← app_prefix h (List.length_pos_iff.2 nonempty) (Nat.le_refl _)]
  simp [lastTerm, LastTermAndIndex, nonempty]

theorem lastTerm_take {k} (pos : 1 ≤ k) (le : k ≤ a.length) :
    lastTerm (a.take k) = (app a k).term := by
  have length := length_take le
  rw [lastTerm_eq (List.take_prefix k a) (List.ne_nil_of_length_pos (by omega)), length]

/-! ## Configurations -/

/--
Log `p` ends in a change of the configuration, or is empty and stands for the initial configuration.
From here on, a "configuration" of a log is such an entry, and never one that only repeats it.
-/
def EndsWithChange (p : Log) := p = [] ∨ IsChange p p.length

/-- The configuration that `p` ends with, given `EndsWithChange p`. -/
def configurationOf (p : Log) := ConfigurationAt p p.length

/-- `g` is the latest configuration in log `x`. -/
def IsLatestConfiguration (x g : Log) :=
  g <+: x ∧ EndsWithChange g ∧ ∀ q, q <+: x → EndsWithChange q → q <+: g

/-- `a` is the latest configuration before the last entry of `b`. -/
def IsPreviousConfiguration (b a : Log) :=
  a <+: b ∧ a ≠ b ∧ EndsWithChange a ∧
    ∀ q, q <+: b → EndsWithChange q → q <+: a ∨ q = b

theorem latestConfigurationIndex_spec (a : Log) (n) : LatestConfigurationIndex a n ≤ n ∧
    ∀ k, 1 ≤ k → k ≤ n → IsConfigurationEntry (app a k) → k ≤ LatestConfigurationIndex a n := by
  unfold LatestConfigurationIndex
  generalize indexes : (_ ∪ _ : Set Nat) = S
  have ⟨mem, maximal⟩ := setMax_spec (S := S) (by simp [← indexes]) n (by grind)
  exact ⟨by grind, fun k pos le entry => maximal k (indexes ▸ .inr ⟨⟨pos, le⟩, entry⟩)⟩

theorem latestConfigurationIndex_succ {n} : LatestConfigurationIndex a (n + 1) =
    if IsConfigurationEntry (app a (n + 1)) then n + 1 else LatestConfigurationIndex a n := by
  have ⟨le, maximal⟩ := latestConfigurationIndex_spec a (n + 1)
  split
  next entry => exact Nat.le_antisymm le (maximal _ (by omega) (Nat.le_refl _) entry)
  refine congrArg SetMax (Set.ext ?_)
  grind

theorem latestConfigurationIndex_prefix {n} (h : p <+: a) (le : n ≤ p.length) :
    LatestConfigurationIndex p n = LatestConfigurationIndex a n := by
  refine congrArg (fun S => SetMax (_ ∪ S)) (Set.ext fun k => and_congr_right fun ⟨pos, _⟩ => ?_)
  simp only [app_prefix h pos (by omega)]

/-- The configuration as of index `n` depends only on the first `n` entries. -/
theorem configurationAt_prefix {n} (h : p <+: a) (le : n ≤ p.length) :
    ConfigurationAt p (LatestConfigurationIndex p n) =
      ConfigurationAt a (LatestConfigurationIndex a n) := by
  have := (latestConfigurationIndex_spec a n).1
  rw [latestConfigurationIndex_prefix h le]
  exact ite_congr rfl (fun _ => rfl) fun _ => by rw [app_prefix h (by omega) (by omega)]

theorem endsWithChange_iff (h : p <+: a) (nonempty : p ≠ []) :
    EndsWithChange p ↔ IsChange a p.length := by
  have pos := List.length_pos_iff.2 nonempty
  simp only [EndsWithChange, nonempty, false_or, IsChange,
    app_prefix h pos (Nat.le_refl _), configurationAt_prefix h (Nat.sub_le _ 1)]

theorem configurationOf_eq (h : p <+: a) : ConfigurationAt a p.length = configurationOf p := by
  unfold configurationOf ConfigurationAt
  split
  · rfl
  · rw [app_prefix h (by omega) (Nat.le_refl _)]

/-- `LatestChangeIndex` finds the latest configuration in a prefix. -/
theorem latest_index_spec (h : p <+: a) :
    ∃ g, IsLatestConfiguration p g ∧ LatestChangeIndex a p.length = g.length := by
  have ⟨mem, maximal⟩ := setMax_spec
    (S := (setOf fun x => x = 0) ∪
      filter (range 1 p.length) fun k => IsChange a k)
    (by simp) p.length (by grind)
  change LatestChangeIndex a p.length ∈ _ at mem
  change ∀ m, _ → m ≤ LatestChangeIndex a p.length at maximal
  generalize LatestChangeIndex a p.length = k at *
  obtain ⟨g, hg, rfl⟩ : ∃ g, g <+: p ∧ g.length = k :=
    ⟨p.take k, List.take_prefix k p, length_take (by grind)⟩
  refine ⟨g, ⟨hg, ?_, fun q hq isConfiguration => prefix_of_shorter hq hg ?_⟩, rfl⟩
  · by_cases empty : g = []
    · exact .inl empty
    simp [empty] at mem
    exact (endsWithChange_iff (hg.trans h) empty).2 mem.2
  · by_cases empty : q = []
    · simp [empty]
    exact maximal _ (.inr ⟨⟨List.length_pos_iff.2 empty, hq.length_le⟩,
      (endsWithChange_iff (hq.trans h) empty).1 isConfiguration⟩)

/-- `LatestChangeIndex` finds the previous configuration if it starts one index earlier. -/
theorem previous_index_spec (h : p <+: a) (nonempty : p ≠ []) :
    ∃ g, IsPreviousConfiguration p g ∧
      LatestChangeIndex a (p.length - 1) = g.length := by
  have pos := List.length_pos_iff.2 nonempty
  have shorter := List.dropLast_prefix p
  have length : p.dropLast.length = p.length - 1 := by simp
  obtain ⟨g, ⟨hg, isConfiguration, maximal⟩, index⟩ := latest_index_spec (shorter.trans h)
  refine ⟨g, ⟨hg.trans shorter, ?_, isConfiguration, fun q hq ends => ?_⟩, ?_⟩
  · rintro rfl
    have := hg.length_le
    omega
  · by_cases le : p.length ≤ q.length
    · exact .inr (hq.eq_of_length_le le)
    · exact .inl (maximal q (prefix_of_shorter hq shorter (by omega)) ends)
  · rw [← length, index]

/-! ## Committed entries -/

/-- The entries that the leader of term `t` has committed by counting replicas. -/
def State.committed (s : State) (t : Nat) : Log := (s.leaderLog t).take (s.leaderCommit t)

/-- `CommittedInTerms` covers exactly the prefixes that the leader of a term in `T` committed. -/
theorem committedInTerms_spec {s : State} {T} :
    CommittedInTerms s a T ≤ a.length ∧ ∀ p, p <+: a →
      (p.length ≤ CommittedInTerms s a T ↔ p = [] ∨ ∃ u, u ∈ T ∧ p <+: s.committed u) := by
  have bound : ∀ m, m ∈ (setOf fun x => x = 0) ∪
      image T (fun t => Min (app s.leaderCommit t) (CommonPrefixLength a (app s.leaderLog t))) →
      m ≤ a.length := by
    rintro m (equal | ⟨t, _, equal⟩) <;> simp at equal
    · omega
    · have := commonPrefixLength_le (a := a) (b := s.leaderLog t)
      omega
  have ⟨mem, maximal⟩ := setMax_spec (by simp) _ bound
  refine ⟨bound _ mem, fun p hp => ?_⟩
  unfold CommittedInTerms
  generalize SetMax _ = k at *
  simp only [State.committed, List.prefix_take_iff]
  simp only [← le_commonPrefixLength_iff hp]
  constructor
  · intro le
    rcases mem with equal | ⟨t, ht, equal⟩ <;> simp at equal
    · exact .inl (List.length_eq_zero_iff.1 (by omega))
    · exact .inr ⟨t, ht, by omega⟩
  · rintro (rfl | ⟨u, hu, _⟩)
    · simp
    · have := maximal _ (.inr ⟨u, hu, rfl⟩)
      simp at this
      omega

end Rules
