import Raft.Refinement
/-!
# The latest configuration in a log

Raft finds the latest configuration with `SelectLastInSeq`, the refinement with
`configurationAfter`, and the safety rules with `IsLatestConfiguration`, which skips the entries that
only repeat a configuration. All three find the same configuration.
-/
open Tla Classical
open Rules (Log EndsWithChange IsLatestConfiguration)
noncomputable section
namespace Raft

private theorem induction_from_end {α : Type} {P : List α → Prop} (nil : P [])
    (append : ∀ l x, P l → P (l ++ [x])) (l : List α) : P l := by
  rw [← l.reverse_reverse]
  induction l.reverse with
  | nil => exact nil
  | cons x rest ih => simpa using append _ x ih

/-- `SelectLastInSeq` is the length of the longest prefix that ends with a match. -/
theorem selectLast_append {α : Type} {l : List α} {x p} :
    selectLast (l ++ [x]) p = if p x then l.length + 1 else selectLast l p := by
  by_cases h : p x <;> simp [selectLast, h]

/-- A search that skips the first `n` elements finds the same match, unless it is among them. -/
theorem selectLast_drop {α : Type} {l : List α} {n p} :
    selectLast (l.drop n) p = selectLast l p - n := by
  induction l using induction_from_end with
  | nil => simp [selectLast]
  | append l x ih =>
    by_cases within : n ≤ l.length
    · rw [List.drop_append_of_le_length within, selectLast_append, selectLast_append, ih]
      split
      · rw [List.length_drop]
        omega
      · rfl
    · rw [List.drop_eq_nil_of_le (by omega)] at ih
      rw [List.drop_eq_nil_of_le (by simp; omega), selectLast_append]
      split
      · show 0 = _
        omega
      · exact ih

variable [Sorts] [Constants] {x y g : Log} {entry : Entry} {n : Nat}

private theorem app_last : app (x ++ [entry]) (x.length + 1) = entry := by simp [app]

private theorem selectLast_eq :
    selectLast x IsConfigurationEntry = Rules.LatestConfigurationIndex x x.length := by
  induction x using induction_from_end with
  | nil => exact (Nat.le_zero.1 (Rules.latestConfigurationIndex_spec [] 0).1).symm
  | append x entry ih =>
    rw [selectLast_append, ih, List.length_append, List.length_singleton,
      Rules.latestConfigurationIndex_succ, app_last,
      Rules.latestConfigurationIndex_prefix (List.prefix_append x [entry]) (Nat.le_refl _)]
    rfl

theorem selectLast_le : selectLast x IsConfigurationEntry ≤ x.length :=
  selectLast_eq ▸ (Rules.latestConfigurationIndex_spec x _).1

theorem le_selectLast (pos : 1 ≤ n) (le : n ≤ x.length) (h : IsConfigurationEntry (app x n)) :
    n ≤ selectLast x IsConfigurationEntry :=
  selectLast_eq ▸ (Rules.latestConfigurationIndex_spec x _).2 n pos le h

private theorem configurationAfter_append : configurationAfter (x ++ [entry]) =
    if IsConfigurationEntry entry then entry.configuration else configurationAfter x := by
  simp [configurationAfter]

theorem configurationAfter_eq :
    configurationAfter x = Rules.ConfigurationAt x (selectLast x IsConfigurationEntry) := by
  induction x using induction_from_end with
  | nil => rfl
  | append x entry ih =>
    rw [configurationAfter_append, selectLast_append]
    split
    · simp [Rules.ConfigurationAt, app_last]
    · rw [ih, selectLast_eq, Rules.configurationAt_prefix (List.prefix_append x [entry])
        (Nat.le_refl _), Rules.latestConfigurationIndex_prefix (List.prefix_append x [entry])
        (Nat.le_refl _)]

theorem endsWithChange_append : EndsWithChange (x ++ [entry]) ↔
    IsConfigurationEntry entry ∧ entry.configuration ≠ configurationAfter x := by
  rw [Rules.endsWithChange_iff (List.prefix_refl _) (by simp), List.length_append,
    List.length_singleton, Rules.IsChange, app_last,
    Nat.add_sub_cancel, ← Rules.configurationAt_prefix (List.prefix_append x [entry]) (Nat.le_refl _),
    ← selectLast_eq, ← configurationAfter_eq]
  rfl

private theorem latest_spec (x : Log) :
    ∃ g, IsLatestConfiguration x g ∧ configurationAfter x = Rules.configurationOf g := by
  induction x using induction_from_end with
  | nil => exact ⟨[], ⟨List.nil_prefix, .inl rfl, fun _ isPrefix _ => isPrefix⟩, rfl⟩
  | append x entry ih =>
    rw [configurationAfter_append]
    by_cases change : EndsWithChange (x ++ [entry])
    · refine ⟨x ++ [entry], ⟨List.prefix_refl _, change, fun _ isPrefix _ => isPrefix⟩, ?_⟩
      simp [(endsWithChange_append.1 change).1, Rules.configurationOf, Rules.ConfigurationAt,
        app_last]
    · obtain ⟨g, ⟨within, ends, longest⟩, configuration⟩ := ih
      refine ⟨g, ⟨within.trans (List.prefix_append _ _), ends, fun q isPrefix qEnds => ?_⟩, ?_⟩
      · exact longest q ((List.prefix_concat_iff.1 isPrefix).resolve_left (change <| · ▸ qEnds))
          qEnds
      · rw [endsWithChange_append] at change
        grind

theorem exists_latestConfiguration (x : Log) : ∃ g, IsLatestConfiguration x g :=
  (latest_spec x).imp fun _ => And.left

/-- Every configuration entry of `x` is at or before the latest one. -/
theorem prefix_of_latest (latest : IsLatestConfiguration x g) (isPrefix : y <+: x)
    (ends : EndsWithChange y) : y <+: g :=
  latest.2.2 y isPrefix ends

private theorem latest_unique (first : IsLatestConfiguration x g)
    (second : IsLatestConfiguration x y) : g = y :=
  prefix_antisymm (prefix_of_latest second first.1 first.2.1)
    (prefix_of_latest first second.1 second.2.1)

theorem length_le_selectLast (latest : IsLatestConfiguration x g) :
    g.length ≤ selectLast x IsConfigurationEntry := by
  by_cases empty : g = []
  · simp [empty]
  exact le_selectLast (List.length_pos_iff.2 empty) latest.1.length_le
    ((Rules.endsWithChange_iff latest.1 empty).1 latest.2.1).IsConfigurationEntry

theorem configurationAfter_of_latest (latest : IsLatestConfiguration x g) :
    configurationAfter x = Rules.configurationOf g := by
  obtain ⟨_, other, configuration⟩ := latest_spec x
  rw [configuration, latest_unique latest other]

/-- Truncating a log after its latest configuration entry does not change the configuration. -/
theorem configurationAfter_take_of_latest (latest : IsLatestConfiguration x g)
    (kept : g.length ≤ n) : configurationAfter (x.take n) = Rules.configurationOf g :=
  configurationAfter_of_latest ⟨List.prefix_take_iff.2 ⟨latest.1, kept⟩, latest.2.1,
    fun _ isPrefix => prefix_of_latest latest (isPrefix.trans (List.take_prefix _ _))⟩

/-- The safety rules allow the latest configuration, if configurations apply immediately. -/
theorem configurationAfter_mem {a t} (early : ¬ ConfigurationAppliedLate) :
    configurationAfter x ∈ Rules.ConfigurationsOf a x t := by
  obtain ⟨g, latest, index⟩ := Rules.latest_index_spec (List.prefix_refl x)
  refine ⟨g.length, ?_, ?_⟩
  · rw [if_pos (.inl early)]
    exact index.symm
  · rw [configurationAfter_of_latest latest, ← Rules.configurationOf_eq latest.1]

/--
If configurations apply late, the safety rules allow the configuration at a committed index `n`,
provided that at most one configuration entry follows that index.
-/
theorem configurationAfter_take_mem {a t} (I : Rules.Invariant a) (late : ConfigurationAppliedLate)
    (committed : a.Committed t (x.take n)) (earlier : EarlierChangesWithin x n) :
    configurationAfter (x.take n) ∈ Rules.ConfigurationsOf a x t := by
  obtain ⟨g, latest, index⟩ := Rules.latest_index_spec (List.prefix_refl x)
  unfold Rules.ConfigurationsOf
  rw [index]
  by_cases applied : g.length ≤ n
  · refine ⟨g.length, ?_, ?_⟩
    · split
      · rfl
      · have known := committed.mono (Nat.le_refl t) (List.prefix_take_iff.2 ⟨latest.1, applied⟩)
        rw [if_pos (I.le_committedThroughTerm latest.1 known)]
        exact .inr rfl
    · rw [configurationAfter_take_of_latest latest applied, ← Rules.configurationOf_eq latest.1]
  · obtain ⟨p, ⟨before, distinct, ends, longest⟩, previousIndex⟩ :=
      Rules.previous_index_spec latest.1 (List.ne_nil_of_length_pos (by omega))
    have within := before.trans latest.1
    have previous : IsLatestConfiguration (x.take n) p := by
      have kept := earlier p g before latest.1 distinct ends latest.2.1
      refine ⟨List.prefix_take_iff.2 ⟨within, kept⟩, ends, fun q isPrefix qEnds => ?_⟩
      obtain ⟨inLog, short⟩ := List.prefix_take_iff.1 isPrefix
      exact (longest q (prefix_of_latest latest inLog qEnds) qEnds).resolve_right
        fun same => applied (same ▸ short)
    refine ⟨p.length, ?_, ?_⟩
    · rw [if_neg (not_or.2 ⟨not_not_intro (p := Rules.ConfigurationAppliedLate) late, by omega⟩)]
      exact .inl previousIndex.symm
    · rw [configurationAfter_of_latest previous, ← Rules.configurationOf_eq within]
