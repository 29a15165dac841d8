import Generated.PrinciplesConjuncts
import Raft.Safety
import Rules.LateAcks
/-!
# The meaning of the guards

The guards compare a server's log with a present or past state of a leader. This file restates them
in terms of the history `a` of the safety rules.
-/
open Tla Classical
open Rules (Log lastTerm Advances EndsWithChange)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' : Rules.State} {i : Node} {x : Log} {n t : Nat}
  {l : LeaderState}

theorem prefix_eq (le : n ≤ x.length) : Prefix x n = x.take n := subSeq_take le

theorem termIn_eq (le : n ≤ x.length) : TermIn x n = lastTerm (x.take n) := by
  unfold TermIn
  split
  next zero => simp [zero]
  rw [Rules.lastTerm_take (by omega) le]

/-- `CoversEarlierChanges` may leave out the first `b` entries, if `n` covers them. -/
theorem CoversEarlierChanges.of_drop {b} (h : CoversEarlierChanges (x.drop b) (n - b)) (le : b ≤ n)
    (late : ConfigurationAppliedLate) : EarlierChangesWithin x n := by
  have same {g} (within : g <+: x) (ends : EndsWithChange g) (after : n < g.length) :
      Rules.configurationOf g = (app (x.drop b) (LastConfigurationIn (x.drop b))).configuration := by
    have bound := within.length_le
    have entry : IsConfigurationEntry (app x g.length) := ((Rules.endsWithChange_iff within
      (List.ne_nil_of_length_pos (by omega))).1 ends).IsConfigurationEntry
    have inSuffix : g.length - b ≤ (x.drop b).length := by rw [List.length_drop]; omega
    have shifted : app x g.length = app (x.drop b) (g.length - b) := by
      rw [app_list (by omega) bound, app_list (by omega) inSuffix, List.getElem_drop]
      congr 1
      omega
    rw [shifted] at entry
    rw [← Rules.configurationOf_eq within, Rules.ConfigurationAt, if_neg (by omega), shifted]
    exact h late _ ⟨by omega, le_selectLast (by omega) inSuffix entry⟩ entry
  intro p q before within distinct pEnds qEnds
  refine Nat.le_of_not_lt fun after => ?_
  -- The change `q` differs from the change `g` before it, but both come after index `n`.
  rcases List.eq_nil_or_concat q with rfl | ⟨y, entry, rfl⟩
  · exact distinct (List.prefix_nil.1 before)
  rw [List.concat_eq_append] at *
  obtain ⟨g, latest⟩ := exists_latestConfiguration y
  have hpg := prefix_of_latest latest ((List.prefix_concat_iff.1 before).resolve_left distinct) pEnds
  refine (endsWithChange_append.1 qEnds).2 ?_
  rw [configurationAfter_of_latest latest,
    same ((latest.1.trans (List.prefix_append _ _)).trans within) latest.2.1
      (Nat.lt_of_lt_of_le after hpg.length_le),
    ← same within qEnds (Nat.lt_of_lt_of_le after before.length_le)]
  simp [Rules.configurationOf, Rules.ConfigurationAt, app]

theorem CoversEarlierChanges.within (h : CoversEarlierChanges x n) :
    ConfigurationAppliedLate → EarlierChangesWithin x n :=
  CoversEarlierChanges.of_drop (b := 0) h (Nat.zero_le n)

theorem ValidServer.coversEarlierChanges (V : ValidServer a i (s.server i))
    (h : CoversEarlierChanges (app s.log i) (n - LastIncluded s i))
    (le : LastIncluded s i ≤ n) : ConfigurationAppliedLate → EarlierChangesWithin (a.log i) n := by
  have log : app s.log i = (a.log i).drop (LastIncluded s i) := V.log
  rw [log] at h
  exact h.of_drop le

theorem committedEntries_eq : CommittedEntries s = s.committedLog :=
  function_domain s.committed (·.entry)

/-- The history `a` justifies a present or past state of a leader. -/
structure ValidLeader (a : Rules.State) (l : LeaderState) : Prop where
  leads : (l.term, l.server) ∈ a.leaders
  log : l.log <+: a.leaderLog l.term
  within : l.commitIndex ≤ l.log.length
  committed : a.Committed l.term (l.log.take l.commitIndex)

theorem ValidLeader.elected (L : ValidLeader a l) : a.HasLeader l.term := ⟨_, L.leads⟩

theorem ValidLeader.advance (L : ValidLeader a l) (A : Advances i a a') : ValidLeader a' l :=
  ⟨A.leaders _ L.leads, L.log.trans (A.leaderLog _), L.within, A.committed L.committed⟩

theorem ValidLeader.committed_take (L : ValidLeader a l) (le : n ≤ l.commitIndex) :
    a.Committed l.term (l.log.take n) :=
  L.committed.mono (Nat.le_refl _) (List.take_prefix_take_left le)

theorem Records.wholeLog_eq (H : Records s a) (R : Refines s a) : WholeLog s i = a.log i := by
  have V := R.server i
  have ordered := V.indexes_ordered
  have recorded := H.commitIndex_le R i
  have log : app s.log i = (a.log i).drop (LastIncluded s i) := V.log
  rw [WholeLog, committedEntries_eq, prefix_eq (by rw [s.committedLog_length]; omega),
    ← H.take_eq R (i := i) (by omega), log, List.take_append_drop]

/-- In one of the given states, server `j` was a follower in term `t` and had the entry `p`. -/
def HadIn (states : Set FollowerState) (j : Node) (t : Nat) (p : Log) : Prop :=
  ∃ f, f ∈ states ∧ f.server = j ∧ f.term = t ∧ p <+: f.log

/-- The present states of the followers may join their past ones. -/
theorem Records.awaits (H : Records s a) (R : Refines s a)
    (past : Rules.Awaits a (HadIn s.pastFollowers)) : Rules.Awaits a (HadIn (FollowerStates s)) := by
  refine past.add R.invariant ?_
  rintro _ _ p ⟨f, ⟨old, _⟩ | ⟨i, _, rfl⟩, rfl, rfl, has⟩
  · exact .inl ⟨f, old, rfl, rfl, has⟩
  · exact .inr ⟨(R.server i).currentTerm.symm, H.wholeLog_eq R ▸ has⟩

/-- The inductive invariant: that of Raft, and one clause for each new history variable. -/
structure Tracks (s : State) (a : Rules.State) : Prop where
  refines : Refines s a
  records : Records s a
  pastLeaders : ∀ l, l ∈ s.pastLeaders → ValidLeader a l
  followers : Rules.Awaits a (HadIn (FollowerStates s))

namespace Tracks
variable (T : Tracks s a)
include T

theorem leader (known : l ∈ LeaderStates s) : ValidLeader a l := by
  rcases known with past | ⟨i, ⟨_, role⟩, rfl⟩
  · exact T.pastLeaders l past
  have V := T.refines.server i
  have ⟨leads, own⟩ := V.leader role
  simp only [T.records.wholeLog_eq T.refines]
  exact ⟨leads, own ▸ List.prefix_refl _, V.indexes.2.2, V.committed⟩

/-- By Log Matching, `Agrees` tells whether a server has all of a leader's first `n` entries. -/
theorem agrees_iff (L : ValidLeader a l) (known : LastIncluded s i ≤ n) (le : n ≤ l.log.length) :
    Agrees s i l n ↔ l.log.take n <+: a.log i := by
  have I := T.refines.invariant
  have length := length_take le
  rw [(T.refines.server i).prefix_iff_termAt I
    ((I.validLeaderLog _).of_prefix ((List.take_prefix n _).trans L.log)) (length.symm ▸ known),
    length, ← termIn_eq le]
  exact ⟨fun h => ⟨h.LastIndex, h.TermAt_TermIn⟩, fun ⟨_, _⟩ => by simp only [Agrees, and_self, *]⟩

theorem take_eq_of_agrees (L : ValidLeader a l) (h : Agrees s i l n) :
    (a.log i).take n = l.log.take n := by
  have same := take_of_prefix ((T.agrees_iff L h.LastIncluded h.Len_leader).1 h)
  rwa [length_take h.Len_leader] at same

/-- `CommittedSnapshot` is the snapshot of any committed log. -/
theorem committedSnapshot (committed : a.Committed t (x.take n)) (le : n ≤ x.length) :
    CommittedSnapshot s n = snapshotOf (x.take n) := by
  have within := T.records.covers T.refines.invariant committed
  have same := take_of_prefix within
  have bound := within.length_le
  rw [length_take le] at same bound
  rw [CommittedSnapshot, committedEntries_eq, prefix_eq bound, termIn_eq bound,
    replicated_eq (s.committedLog_length ▸ bound), same, snapshotOf, length_take le,
    configurationAfter_eq]
  rfl

/-- `Replicated` is the state machine after any committed log. -/
theorem replicated (committed : a.Committed t (x.take n)) (le : n ≤ x.length) :
    Replicated s n = machineAfter (x.take n) :=
  congrArg Snapshot.machine (T.committedSnapshot committed le)

end Tracks

/-- Proves the hypothesis `step` of `Justified.of_update` from action `h` of server `i`. -/
macro "only_changes" h:ident i:term:max "[" extra:Lean.Parser.Tactic.simpLemma,* "]" : tactic =>
  `(tactic| (intro j; by_cases self : j = $i <;> simp_step $h [Rules.update, self, $extra,*]))
