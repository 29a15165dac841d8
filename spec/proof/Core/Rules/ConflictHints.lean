import Core.Rules.Commitment
/-!
# Conflict hints

The specification chooses the first or the last index of a term among all indexes. TypeScript finds
the same index with a search that relies on the order of the terms in a log.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {m : Message}
  {k l : Nat}

private theorem terms_ascend (F : Facts v) (le : k ≤ l)
    (high : l ≤ v.snapshot.lastIncludedIndex + v.log.length) : v.termAt k ≤ v.termAt l :=
  F.sorted _ _ (by omega) (by omega)

/-- Every entry is from a leader, and term 0 has no leader. -/
private theorem term_eq_zero (C : Context w i v c) (low : v.snapshot.lastIncludedIndex ≤ k)
    (high : k ≤ v.snapshot.lastIncludedIndex + v.log.length) : v.termAt k = 0 ↔ k = 0 := by
  obtain ⟨a, R⟩ := C.refines
  have within : k ≤ (a.log i).length := by rwa [← (R.server i).lastIndex_eq, lastIndex_eq]
  rw [← C.facts.termAt_spec (w := w) (i := i) (c := c) low high,
    (R.server i).termAt_eq (by simpa) within]
  refine ⟨fun zero => byContradiction fun positive => ?_, by simp +contextual⟩
  obtain ⟨_, leads⟩ := R.invariant.hasLeader
    ((R.invariant.validLog i).of_prefix (List.take_prefix k _)).inLeaderLog
    (List.ne_nil_of_length_pos (by rw [length_take within]; omega))
  obtain ⟨_, _, _, _, _, _, _, _⟩ := R.invariant.electedByQuorum _ _ leads
  omega

/-- The search stops at the last index with a term of at most `term`, or else at the snapshot. -/
private theorem search (F : Facts v) (term : Int) : ∃ stop : Nat,
    (Core.upToTerm (v.link v.log) term).length = stop ∧
    Core.lastTerm (Core.upToTerm (v.link v.log) term) = v.termAt stop ∧
    v.snapshot.lastIncludedIndex ≤ stop ∧ stop ≤ v.snapshot.lastIncludedIndex + v.log.length ∧
    (stop = v.snapshot.lastIncludedIndex ∨ v.termAt stop ≤ term) ∧
    ∀ k, stop < k → k ≤ v.snapshot.lastIncludedIndex + v.log.length → term < v.termAt k := by
  obtain ⟨kept, le, found, before, after⟩ :=
    upToTerm_logOf v.snapshot.lastIncludedIndex term F.sorted
  refine ⟨v.snapshot.lastIncludedIndex + kept, ?_, ?_, by omega, by omega, ?_,
    fun k _ _ => after _ (by omega) (by omega)⟩
  · simp [found, le]
  · simp [found, lastTerm_take le, View.termAt]
  · simpa [View.termAt] using before

/-- Index `k` is positive, and the server knows that it has this term. -/
private theorem known_with_term (F : Facts v) {term} :
    k ∈ KnownIndexes (stateAt w i v c) i ∧ TermAt (stateAt w i v c) i k = term ↔
      0 < k ∧ v.snapshot.lastIncludedIndex ≤ k ∧ k ≤ v.snapshot.lastIncludedIndex + v.log.length ∧
        v.termAt k = term := by
  simp +contextual [KnownIndexes, Nat.max_le, and_assoc, F.termAt_spec, Nat.succ_le_iff]

private theorem firstIndexOfTerm_least (C : Context w i v c) (positive : 0 < k)
    (low : v.snapshot.lastIncludedIndex ≤ k)
    (high : k ≤ v.snapshot.lastIncludedIndex + v.log.length) : ∃ first : Nat,
    Core.firstIndexOfTerm (v.link v.log) (v.termAt k) = first ∧ 0 < first ∧
      v.snapshot.lastIncludedIndex ≤ first ∧ v.termAt first = v.termAt k ∧
      ∀ l, v.snapshot.lastIncludedIndex ≤ l → v.termAt l = v.termAt k → first ≤ l := by
  obtain ⟨stop, length, term, known, within, before, after⟩ := search C.facts (v.termAt k - 1)
  simp only [Core.firstIndexOfTerm, length, term, decide_eq_true_eq]
  split
  · have := term_eq_zero C low high
    have := term_eq_zero C known within
    exact ⟨stop, rfl, by omega, known, by omega, by omega⟩
  · have later l (low : v.snapshot.lastIncludedIndex ≤ l) (same : v.termAt l = v.termAt k) :
        stop < l := Nat.lt_of_not_le fun le => by
      have := terms_ascend C.facts le within
      obtain rfl : l = stop := by omega
      omega
    have next := later k low rfl
    have := after (stop + 1) (by omega) (by omega)
    have := terms_ascend (k := stop + 1) C.facts next high
    exact ⟨stop + 1, rfl, by omega, by omega, by omega, later⟩

/-- A request for the start of the log has no previous term, so it always matches. -/
private theorem prevLogTerm_zero (C : Context w i v c) (received : c.Has m)
    (type : m.type = "AppendEntriesRequest") (zero : m.prevLogIndex = 0) : m.prevLogTerm = 0 := by
  obtain ⟨a, R⟩ := C.refines
  obtain ⟨_, _, p, _, index, term, _⟩ :=
    (R.messages m (mem_bag.2 received.inFlight)).appendRequest type
  rw [← term, List.length_eq_zero_iff.1 (index.trans zero), Rules.lastTerm_nil]

theorem Context.conflictHint_ts {c'} (C : Context w i v c) (received : c.Has m)
    (type : m.type = "AppendEntriesRequest") (mismatch : ¬ LogMatches (stateAt w i v c') m i) :
    Core.conflictHint m.ts (v.link v.log) =
      { conflictTerm := ConflictTerm (stateAt w i v c') m i,
        conflictIndex := ConflictIndex (stateAt w i v c') m i } := by
  have F := C.facts
  by_cases beyond : v.snapshot.lastIncludedIndex + v.log.length < m.prevLogIndex <;>
    simp only [Core.conflictHint, ConflictTerm, ConflictIndex, received.append type, present_some,
      length_logOf, lastIndex_eq, GT.gt, Int.ofNat_lt, decide_eq_true_eq, View.lastIndex, beyond,
      ↓reduceIte]
  · rfl
  have high := Nat.le_of_not_lt beyond
  have low : v.snapshot.lastIncludedIndex ≤ m.prevLogIndex := by simpa using mt Or.inl mismatch
  have positive : 0 < m.prevLogIndex := Nat.pos_of_ne_zero fun zero =>
    mismatch (by simp [LogMatches, TermAt, zero, prevLogTerm_zero C received type zero])
  obtain ⟨first, found, _, _, _, least⟩ := firstIndexOfTerm_least C positive low high
  have := least _ low rfl
  have inTerm k := known_with_term (w := w) (i := i) (c := c') (k := k)
    (term := v.termAt m.prevLogIndex) F
  have ⟨known, term⟩ := (inTerm first).2 (by omega)
  have least l h : first ≤ l := have ⟨_, low, _, same⟩ := (inTerm l).1 h; least l low same
  rw [F.termAt_ts low high, F.termAt_spec low high, found, choose_only known]
  · exact ⟨term, fun l known lt same => Nat.not_le.2 lt (least l ⟨known, same⟩)⟩
  · exact fun l other ⟨same, isFirst⟩ =>
      Nat.le_antisymm (Nat.le_of_not_lt (isFirst first known · term)) (least l ⟨other, same⟩)

/-- `lastIndexOfTerm` finds the greatest known index of a term, or 0 if there is none. -/
private theorem lastIndexOfTerm_greatest (F : Facts v) {term : Nat} {S : Set Nat}
    (inTerm : ∀ k, k ∈ S ↔ 0 < k ∧ v.snapshot.lastIncludedIndex ≤ k ∧
      k ≤ v.snapshot.lastIncludedIndex + v.log.length ∧ v.termAt k = term) : ∃ last : Nat,
    Core.lastIndexOfTerm (v.link v.log) term = last ∧ (last ≠ 0 → last ∈ S) ∧
      ∀ k, k ∈ S → 0 < k ∧ k ≤ last := by
  obtain ⟨stop, length, lastTerm, known, within, before, after⟩ := search F term
  simp only [Core.lastIndexOfTerm, length, lastTerm, decide_eq_true_eq, inTerm]
  split
  · exact ⟨stop, rfl, by omega, fun k _ => by have := after k; omega⟩
  · refine ⟨0, rfl, by omega, fun k _ => ?_⟩
    have := after k
    have := terms_ascend (k := k) F (by omega) within
    obtain rfl : k = stop := by omega
    omega

theorem Facts.backOff_ts {next : Nat} (F : Facts v) (fields : Fields m)
    (type : m.type = "AppendEntriesResponse") (positive : 0 < next) (w i c) :
    Core.backOff m.ts (v.link v.log) next = BackOff (stateAt w i v c) m i next := by
  unfold BackOff
  generalize indexes : filter (KnownIndexes _ _) _ = S
  obtain ⟨last, found, mem, greatest⟩ :=
    lastIndexOfTerm_greatest (S := S) (term := m.conflictTerm) F fun _ =>
      indexes ▸ known_with_term F
  by_cases zero : last = 0
  · have empty : S = ∅ := Set.ext fun k => ⟨fun h => by have := greatest k h; omega, False.elim⟩
    simp [Core.backOff, fields.appended type, found, zero, empty]
    split <;> omega
  · have nonempty : S ≠ ∅ := fun empty => mem_empty (empty ▸ mem zero)
    rw [choose_only (mem zero) (fun k h => (greatest k h).2)
      fun k h isLast => Nat.le_antisymm (greatest k h).2 (isLast _ (mem zero))]
    simp [Core.backOff, fields.appended type, found, zero, nonempty]
    split <;> omega

end Simulation
