import Raft.Frame
/-!
# The history variables

`spec/Safety.tla` states its properties with the history variables `leaders` and `committed`. This
file relates them to the history of the safety rules.
-/
open Tla Classical
open Rules (Log)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' : Rules.State} {i j : Node} {t : Nat} {c : Log}

/-- The entries in the history variable `committed`. -/
def State.committedLog (s : State) : Log := s.committed.map (·.entry)

@[simp] theorem State.committedLog_length : s.committedLog.length = s.committed.length :=
  List.length_map _

/-- The history variables of `s` agree with the history `a`. -/
structure Records (s : State) (a : Rules.State) : Prop where
  /-- Every recorded leader was elected. -/
  leaders : ∀ l, l ∈ s.leaders → l ∈ a.leaders
  /-- Every recorded entry was committed, with its predecessors, in the recorded term or earlier. -/
  sound : ∀ k, (h : k < s.committed.length) →
    a.Committed s.committed[k].committedIn (s.committedLog.take (k + 1))
  /-- No leader has committed more entries than are recorded. -/
  complete : ∀ t, a.leaderCommit t ≤ s.committed.length

private theorem length_le_leaderCommit (h : a.Committed t c) : ∃ u, c.length ≤ a.leaderCommit u :=
  h.imp fun _ ⟨_, within⟩ => Nat.le_trans within.length_le (List.length_take_le _ _)

namespace ValidServer

/-- The limit that `Record` puts on commitIndex has no effect. -/
private theorem min_commitIndex (V : ValidServer a i (s.server i)) :
    Min (app s.commitIndex i) ((app s.snapshot i).lastIncludedIndex + (app s.log i).length) =
      s.commitIndex i :=
  Min_eq.trans (Nat.min_eq_left (Nat.le_trans V.indexes.2.2 (Nat.le_of_eq V.lastIndex_eq.symm)))

private theorem committedBy_eq (V : ValidServer a' i (s'.server i))
    (known : LastIncluded s' i ≤ s.committed.length) :
    CommittedBy s s' i = (((a'.log i).take (s'.commitIndex i)).drop s.committed.length).map
      (⟨·, s'.currentTerm i⟩) := by
  rw [← V.entriesOf_eq (n := s'.commitIndex i) known V.indexes.2.2, ← function_domain, CommittedBy,
    V.min_commitIndex]
  rfl

end ValidServer

namespace Records

theorem committedLog (H : Records s a) : ∃ t, a.Committed t s.committedLog := by
  by_cases empty : s.committed.length = 0
  · exact ⟨0, List.length_eq_zero_iff.1 (s.committedLog_length.trans empty) ▸ Rules.committed_nil⟩
  · have last := H.sound (s.committed.length - 1) (by omega)
    exact ⟨_, by rwa [List.take_of_length_le (by simp; omega)] at last⟩

/-- The history variable `committed` has every committed entry. -/
theorem covers (H : Records s a) (I : Rules.Invariant a) (h : a.Committed t c) :
    c <+: s.committedLog := by
  obtain ⟨u, le⟩ := length_le_leaderCommit h
  obtain ⟨_, recorded⟩ := H.committedLog
  refine (I.committed_comparable h recorded).elim id fun longer => ?_
  rw [longer.eq_of_length_le (by simpa using Nat.le_trans le (H.complete u))]
  exact List.prefix_refl _

theorem commitIndex_le (H : Records s a) (R : Refines s a) (i) :
    s.commitIndex i ≤ s.committed.length := by
  have := (H.covers R.invariant (R.server i).committed).length_le
  rwa [length_take (R.server i).indexes.2.2, s.committedLog_length] at this

/-- A server's log agrees with the history variable `committed` through commitIndex. -/
theorem take_eq (H : Records s a) (R : Refines s a) {k} (le : k ≤ s.commitIndex i) :
    (a.log i).take k = s.committedLog.take k := by
  have V := R.server i
  have within := (List.take_prefix_take_left le).trans (H.covers R.invariant V.committed)
  rw [← take_of_prefix within, length_take (Nat.le_trans le V.indexes.2.2)]

/-- Only the server that takes a step can commit new entries, and it keeps its snapshot. -/
private theorem of_ahead (H : Records s a) (R : Refines s a) (J : Justifies i a a' s s')
    (ahead : s.committed.length < s'.commitIndex j) :
    j = i ∧ LastIncluded s' i ≤ s.committed.length := by
  obtain rfl : j = i := byContradiction fun other => by
    have : s'.commitIndex j = s.commitIndex j := congrArg (·.commitIndex) (J.others j other)
    have := H.commitIndex_le R j
    omega
  obtain ⟨u, le⟩ := length_le_leaderCommit J.server.committed
  rw [length_take J.server.indexes.2.2] at le
  rcases J.commits u with same | ⟨_, snapshot⟩
  · exact absurd (Nat.le_trans le (same ▸ H.complete u)) (Nat.not_le_of_lt ahead)
  · have ⟨compacted, applied, _⟩ := (R.server j).indexes
    rw [LastIncluded, app_fun, snapshot]
    exact ⟨rfl, Nat.le_trans compacted (Nat.le_trans applied (H.commitIndex_le R j))⟩

/-- `Record` appends the entries that the server of the step is the first to commit. -/
private theorem committed_eq (H : Records s a) (R : Refines s a) (J : Justifies i a a' s s')
    (h : Record s s') :
    s'.committed = s.committed ++ (((a'.log i).take (s'.commitIndex i)).drop s.committed.length).map
      (⟨·, s'.currentTerm i⟩) := by
  simp only [h.committed', fun j => ((R.step J).server j).min_commitIndex]
  split
  next none =>
    have : ¬ s.committed.length < s'.commitIndex i := fun ahead =>
      mem_empty (x := i) (none ▸ ⟨trivial, ahead⟩)
    rw [List.drop_of_length_le (Nat.le_trans (List.length_take_le _ _) (by omega))]
    simp
  next some =>
    generalize defined : filter univ _ = ahead at some ⊢
    have chosen : choose ahead (fun _ => True) ∈ ahead ∧ True :=
      epsilon_spec (p := fun j => j ∈ ahead ∧ True)
        (byContradiction fun no => some (Set.ext (by simpa using no)))
    generalize choose ahead _ = j at chosen ⊢
    subst defined
    obtain ⟨rfl, known⟩ := H.of_ahead R J chosen.1.2
    rw [J.server.committedBy_eq known]

/-- `Record` copies each new entry from the log of the server that takes the step. -/
theorem mem_committedLog {entry} (H : Records s a) (R : Refines s a) (J : Justifies i a a' s s')
    (h : Record s s') (mem : entry ∈ s'.committedLog) :
    entry ∈ s.committedLog ∨ entry ∈ s'.log i := by
  simp only [State.committedLog, H.committed_eq R J h, List.map_append, List.map_map,
    Function.comp_def, List.map_id', List.mem_append, List.drop_take] at mem
  refine mem.imp_right fun new => ?_
  have nonempty := List.length_pos_of_mem new
  rw [List.length_take] at nonempty
  rw [show s'.log i = _ from J.server.log]
  exact List.drop_subset_drop_left _ (H.of_ahead R J (j := i) (by omega)).2
    (List.mem_of_mem_take new)

/-- `Record` keeps the history variables in agreement with the history. -/
theorem step (H : Records s a) (R : Refines s a) (J : Justifies i a a' s s') (h : Record s s') :
    Records s' a' := by
  have appended := H.committed_eq R J h
  have committed : a'.Committed (s'.currentTerm i) ((a'.log i).take (s'.commitIndex i)) :=
    J.server.committed
  have size : ((a'.log i).take (s'.commitIndex i)).length = s'.commitIndex i :=
    length_take J.server.indexes.2.2
  generalize (a'.log i).take (s'.commitIndex i) = c at appended committed size
  have entries : s'.committedLog = s.committedLog ++ c.drop s.committedLog.length := by
    simp [State.committedLog, appended, Function.comp_def]
  have length : s'.committed.length = max s.committed.length c.length := by
    simp only [appended, List.length_append, List.length_map, List.length_drop]
    omega
  refine ⟨fun l member => ?_, fun k within => ?_, fun t => ?_⟩
  · rcases h.leaders' ▸ member with old | ⟨j, ⟨_, role⟩, rfl⟩
    · exact J.advances.leaders l (H.leaders l old)
    · exact (((R.step J).server j).leader role).1
  · simp only [appended, entries, List.getElem_append]
    split
    next old =>
      rw [List.take_append_of_le_length (s.committedLog_length ▸ old)]
      exact J.advances.committed (H.sound k old)
    next new =>
      obtain ⟨_, recorded⟩ := H.committedLog
      have isPrefix : s.committedLog <+: c :=
        (J.advances.invariant.committed_comparable (J.advances.committed recorded)
          committed).resolve_right fun shorter => absurd shorter.length_le (by simp; omega)
      rw [List.prefix_iff_eq_append.1 isPrefix, List.getElem_map]
      exact committed.mono (Nat.le_refl _) (List.take_prefix _ _)
  · have := H.complete t
    rcases J.commits t with same | ⟨le, _⟩ <;> omega

end Records
