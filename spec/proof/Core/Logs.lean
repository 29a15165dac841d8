import Core.Settings
import Raft.Configurations
/-!
# The linked log of `Log.ts` behaves like a list

Throughout, a log starts after index `n` and term `t`. Each of its nodes is the log of the first `k`
entries, and points to shorter prefixes. Each loop over the nodes is therefore proved by induction
on `k`, which also shows that the loop ends.
-/
open Tla Classical
open Raft (IsConfigurationEntry)
noncomputable section
namespace Simulation
variable [Core.Deployment] {n t k : Nat} {es xs : List Entry}

/-! ## The nodes of a log -/

@[simp] theorem ts_term {e : Entry} : e.ts.term = e.term := rfl

/-- The term of the log's `k`th entry, or `t` for 0. -/
def termOf (t : Nat) (es : List Entry) : Nat → Nat
  | 0 => t
  | k + 1 => (es[k]?.map (·.term)).getD 0

theorem termOf_take {j} (le : j ≤ k) : termOf t (es.take k) j = termOf t es j := by
  cases j <;> simp [termOf, Nat.lt_of_succ_le, *]

@[simp] theorem appendAll_logOf :
    Core.appendAll (logOf n t es) (xs.map Entry.ts) = logOf n t (es ++ xs) := by
  simp [logOf, Core.appendAll]

@[simp] theorem append_logOf {e : Entry} :
    Core.append (logOf n t es) e.ts = logOf n t (es ++ [e]) := appendAll_logOf (xs := [e])

private theorem logOf_succ (h : k < es.length) :
    logOf n t (es.take (k + 1)) = Core.append (logOf n t (es.take k)) es[k].ts := by simp

@[simp] theorem entry_nil : (logOf n t []).entry = none := rfl

theorem length_take_logOf (h : k ≤ es.length) : (logOf n t (es.take k)).length = n + k := by
  induction k with
  | zero => rfl
  | succ k ih =>
    simp only [logOf_succ h, Core.append, ih (Nat.le_of_succ_le h)]
    rfl

@[simp] theorem length_logOf : (logOf n t es).length = (n + es.length : Nat) := by
  simpa using length_take_logOf (Nat.le_refl es.length)

theorem lastTerm_take (h : k ≤ es.length) :
    Core.lastTerm (logOf n t (es.take k)) = termOf t es k := by
  cases k with
  | zero => rfl
  | succ k =>
    rw [logOf_succ h]
    simp [Core.lastTerm, Core.append, termOf, List.getElem?_eq_getElem h]

/-- A jump leads to an earlier prefix, whose length depends only on the length of the log. -/
private theorem exists_jump (n t k : Nat) : ∃ j, j ≤ k - 1 ∧ ∀ es : List Entry, k ≤ es.length →
    Core.jumpOf (logOf n t (es.take k)) = logOf n t (es.take j) := by
  induction k using Nat.strongRecOn with | _ k ih =>
  cases k with
  | zero => exact ⟨0, Nat.le_refl _, fun _ _ => rfl⟩
  | succ k =>
    obtain ⟨near, _, once⟩ := ih k (by omega)
    obtain ⟨far, _, twice⟩ := ih near (by omega)
    refine ⟨if k - near = near - far then far else k, by split <;> omega, fun es h => ?_⟩
    rw [logOf_succ h, Core.jumpOf]
    simp only [Core.append, once es (by omega), twice es (by omega)]
    simp (disch := omega) only [length_take_logOf]
    grind only [present_some, Option.isNone_some]

/-- The fields of the node that holds entry `k + 1`. -/
private theorem node_fields (n t k : Nat) : ∃ j, j ≤ k ∧ ∀ (es : List Entry) (h : k < es.length),
    (logOf n t (es.take (k + 1))).entry = some es[k].ts ∧ es[k].term = termOf t es (k + 1) ∧
    (logOf n t (es.take (k + 1))).previous = some (logOf n t (es.take k)) ∧
    Js.present (logOf n t (es.take (k + 1))).jump = logOf n t (es.take j) := by
  refine (exists_jump n t (k + 1)).imp fun j ⟨le, jump⟩ => ⟨le, fun es h => ?_⟩
  rw [← jump es h, logOf_succ h]
  exact ⟨rfl, by simp [termOf, h], rfl, rfl⟩

/-- Replaces the fields of nodes with their values, and Boolean tests with propositions. -/
local macro "read_nodes " "[" fields:Lean.Parser.Tactic.simpLemma,* "]" : tactic =>
  `(tactic| simp (disch := omega) only [length_take_logOf, lastTerm_take, present_some, ts_term,
    Option.isNone_some, Bool.not_false, Bool.true_and, Bool.not_eq_true', decide_eq_true_eq,
    decide_eq_false_iff_not, $fields,*])

/-! ## Access by index -/

private theorem truncate_loop {log keep} (h : k ≤ es.length) :
    Core.truncate.loop log keep (logOf n t (es.take k)) =
      logOf n t (es.take (min k (keep - n).toNat)) := by
  induction k using Nat.strongRecOn with | _ k ih =>
  rw [Core.truncate.loop]
  cases k with
  | zero => simp
  | succ k =>
    obtain ⟨j, _, fields⟩ := node_fields n t k
    read_nodes [fields es h]
    repeat' split
    all_goals
      try rw [ih _ (by omega) (by omega)]
      exact congrArg (fun k => logOf n t (es.take k)) (by omega)

@[simp] theorem truncate_logOf {keep} :
    Core.truncate (logOf n t es) keep = logOf n t (es.take (keep - n).toNat) := by
  rw [List.take_eq_take_min, Nat.min_comm, ← truncate_loop (log := logOf n t es) (Nat.le_refl _),
    List.take_length, Core.truncate]

private theorem slice_loop {log first last seen} (h : k ≤ es.length) :
    Core.slice.loop log first last seen (logOf n t (es.take k)) =
      ((es.take k).drop (first - n - 1).toNat).map Entry.ts ++ seen.reverse := by
  induction k generalizing seen with rw [Core.slice.loop]
  | zero => simp
  | succ k ih =>
    obtain ⟨j, _, fields⟩ := node_fields n t k
    read_nodes [fields es h, ih]
    split
    · rw [List.take_succ_eq_append_getElem h,
        List.drop_append_of_le_length (by rw [List.length_take]; omega)]
      simp
    · rw [List.drop_eq_nil_of_le (by rw [length_take h]; omega)]
      rfl

/-- A slice has those entries from index `first` through index `last` that are in the log. -/
theorem slice_logOf {first last} : Core.slice (logOf n t es) first last =
    ((es.take (last - n).toNat).drop (first - n - 1).toNat).map Entry.ts := by
  simp only [Core.slice, truncate_logOf]
  rw [List.take_eq_take_min, slice_loop (Nat.min_le_right _ _)]
  exact List.append_nil _

/-- `termAt` does not throw for the index of an entry, or for the index before the first entry. -/
theorem termAt_logOf (zero : n = 0 → t = 0) (low : n ≤ k) (high : k ≤ n + es.length) :
    Core.termAt (logOf n t es) k = termOf t es (k - n) := by
  read_nodes [Core.termAt, truncate_logOf, Int.toNat_sub]
  split
  · rw [show k - n = 0 by omega, zero (by omega)]
    rfl
  · exact if_pos (by omega)

theorem entryAt_logOf (h : k < es.length) : Core.entryAt (logOf n t es) (n + k + 1) = es[k].ts := by
  obtain ⟨j, _, fields⟩ := node_fields n t k
  have position : ((n : Int) + k + 1 - n).toNat = k + 1 := by omega
  read_nodes [Core.entryAt, truncate_logOf, position, fields es h]
  exact if_pos rfl

/-! ## The searches that rely on the protocol's invariants -/

/-- The terms of the log never decrease. -/
def Sorted (t : Nat) (es : List Entry) :=
  ∀ a b, a ≤ b → b ≤ es.length → termOf t es a ≤ termOf t es b

private theorem upToTerm_loop {log} {term : Int} (sorted : Sorted t es) (h : k ≤ es.length) :
    ∃ stop, stop ≤ k ∧
      Core.upToTerm.loop log term (logOf n t (es.take k)) = logOf n t (es.take stop) ∧
      (stop = 0 ∨ termOf t es stop ≤ term) ∧ (stop = k ∨ term < termOf t es (stop + 1)) := by
  induction k using Nat.strongRecOn with | _ k ih =>
  rw [Core.upToTerm.loop]
  cases k with
  | zero => simp
  | succ k =>
    obtain ⟨j, _, fields⟩ := node_fields n t k
    read_nodes [fields es h]
    repeat' split
    · obtain ⟨stop, _, same, before, after⟩ := ih j (by omega) (by omega)
      have := sorted j (j + 1) (by omega) (by omega)
      exact ⟨stop, by omega, same, before, .inr (after.elim (by rintro rfl; omega) id)⟩
    · obtain ⟨stop, _, same, before, after⟩ := ih k (by omega) (by omega)
      exact ⟨stop, by omega, same, before, .inr (after.elim (by rintro rfl; omega) id)⟩
    · exact ⟨k + 1, Nat.le_refl _, rfl, .inr (by omega), .inl rfl⟩

/-- `upToTerm` splits the log into the entries with terms of at most `term` and the rest. -/
theorem upToTerm_logOf (n) (term : Int) (sorted : Sorted t es) :
    ∃ r, r ≤ es.length ∧ Core.upToTerm (logOf n t es) term = logOf n t (es.take r) ∧
      (r = 0 ∨ termOf t es r ≤ term) ∧ ∀ q, r < q → q ≤ es.length → term < termOf t es q := by
  obtain ⟨stop, le, same, before, _⟩ :=
    upToTerm_loop (n := n) (log := logOf n t es) (term := term) sorted (Nat.le_refl _)
  refine ⟨stop, le, by rwa [List.take_length] at same, before, fun q later within => ?_⟩
  have := sorted (stop + 1) q later within
  omega

/-- Log Matching, for two logs with the same start. -/
def Matching (t : Nat) (xs es : List Entry) :=
  ∀ k, k ≤ xs.length → k ≤ es.length → termOf t xs k = termOf t es k → xs.take k = es.take k

/-- Two matching logs have the same terms exactly within their common prefix. -/
private theorem Matching.same_term (matching : Matching t xs es) (inLeft : k ≤ xs.length)
    (inRight : k ≤ es.length) :
    termOf t xs k = termOf t es k ↔ k ≤ Rules.CommonPrefixLength xs es := by
  rw [Rules.le_commonPrefixLength]
  refine ⟨fun same => ⟨inLeft, inRight, matching k inLeft inRight same⟩, fun ⟨_, _, same⟩ => ?_⟩
  rw [← termOf_take (Nat.le_refl k), same, termOf_take (Nat.le_refl k)]

private theorem commonPrefix_loop {a b} (matching : Matching t xs es) (inLeft : k ≤ xs.length)
    (inRight : k ≤ es.length) (above : Rules.CommonPrefixLength xs es ≤ k) :
    Core.commonPrefixLength.loop a b (logOf n t (xs.take k)) (logOf n t (es.take k)) =
      n + Rules.CommonPrefixLength xs es := by
  induction k using Nat.strongRecOn with | _ k ih =>
  rw [Core.commonPrefixLength.loop]
  cases k with
  | zero => simp [Nat.le_zero.1 above]
  | succ k =>
    obtain ⟨j, _, fields⟩ := node_fields n t k
    read_nodes [fields xs inLeft, fields es inRight, Int.natCast_inj, matching.same_term]
    split
    · split <;> apply ih <;> omega
    · omega

/-- `commonPrefixLength` compares only terms, which is enough for matching logs. -/
theorem commonPrefixLength_logOf (matching : Matching t xs es) :
    Core.commonPrefixLength (logOf n t xs) (logOf n t es) =
      (n + Rules.CommonPrefixLength xs es : Nat) := by
  simp only [Core.commonPrefixLength, truncate_logOf, length_logOf, Int.toNat_sub,
    Nat.add_sub_cancel_left]
  rw [List.take_eq_take_min (l := xs), List.take_eq_take_min (l := es), Nat.min_comm]
  exact commonPrefix_loop matching (Nat.min_le_left _ _) (Nat.min_le_right _ _)
    (Nat.le_min.2 Rules.commonPrefixLength_le)

/-! ## The cached configuration -/

theorem isConfigurationEntry_ts {e : Entry} :
    Core.isConfigurationEntry e.ts ↔ IsConfigurationEntry e := by
  simp [Core.isConfigurationEntry, Entry.ts, IsConfigurationEntry, domain,
    Option.isSome_iff_ne_none]

/-- Each node points to the prefix that ends with its latest configuration entry, if any. -/
private theorem configurationPart_take (h : k ≤ es.length) : ∃ latest, latest ≤ k ∧
    selectLast (es.take k) IsConfigurationEntry = latest ∧
    Core.configurationPart (logOf n t (es.take k)) = logOf n t (es.take latest) ∧
    ∀ q (lt : q < es.length), latest = q + 1 → IsConfigurationEntry es[q] := by
  induction k with
  | zero => exact ⟨0, by omega, rfl, rfl, by omega⟩
  | succ k ih =>
    obtain ⟨latest, _, selected, part, ends⟩ := ih (by omega)
    rw [logOf_succ h, Core.configurationPart, List.take_succ_eq_append_getElem h,
      Raft.selectLast_append, selected, length_take (by omega)]
    by_cases changes : IsConfigurationEntry es[k]
    · refine ⟨k + 1, by omega, if_pos changes, ?_, by rintro _ _ ⟨⟩; exact changes⟩
      rw [logOf_succ h]
      simp [Core.append, isConfigurationEntry_ts, changes]
    · refine ⟨latest, by omega, if_neg changes, ?_, ends⟩
      simp [Core.append, isConfigurationEntry_ts, changes, part]

/-- The cached index and configuration are those of the entry that the specification selects. -/
theorem latestConfiguration_take {before : Configuration} (h : k ≤ es.length) :
    ∃ r, r ≤ k ∧ selectLast (es.take k) IsConfigurationEntry = r ∧
    Core.latestConfigurationIndex (logOf n t (es.take k)) = (if r = 0 then 0 else n + r : Nat) ∧
    Core.latestConfiguration (logOf n t (es.take k)) before.ts =
      (if r = 0 then before else (app es r).configuration).ts := by
  obtain ⟨latest, le, selected, part, ends⟩ := configurationPart_take (n := n) (t := t) h
  refine ⟨latest, le, selected, ?_⟩
  simp only [Core.latestConfigurationIndex, Core.latestConfiguration, part]
  cases latest with
  | zero => simp
  | succ r =>
    have lt : r < es.length := by omega
    obtain ⟨j, _, fields⟩ := node_fields n t r
    have changes := isConfigurationEntry_ts.2 (ends r lt rfl)
    read_nodes [fields es lt, app_list, changes]
    cases found : es[r].configuration? <;>
      simp [Core.isConfigurationEntry, Entry.ts, Entry.configuration, found] at changes ⊢

end Simulation
