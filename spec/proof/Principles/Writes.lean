import Principles.Messages
/-!
# Principles 10 and 11: late acknowledgments, and partial writes

A late acknowledgment is no move of the safety rules. `Awaits` shows that the history may as well
have contained it already, and that history justifies the message as it is.
-/
open Tla Classical
open Rules (Log lastTerm Advances update)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i : Node} {m : Message} {n kept : Nat}
  {l : LeaderState} {f : FollowerState} {p : Log}

/-- The step is justified, if need be by a history that already has a late acknowledgment. -/
def Explained (a : Rules.State) (s s' : State) : Prop :=
  ∃ acknowledged, Tracks s { a with acknowledged } ∧ Justified { a with acknowledged } s s'

namespace Tracks
variable (T : Tracks s a)
include T

/-- An entry of a follower's earlier log is among the kept ones, or a later leader lacks it. -/
private theorem kept_or_superseded (h : HasKept s f kept) (has : p <+: f.log) :
    p <+: (a.log f.server).take kept ∨ a.Superseded f.term p := by
  have same := h.Prefix_WholeLog
  rw [prefix_eq h.Len_WholeLog, prefix_eq h.Len_follower_log, T.records.wholeLog_eq T.refines] at same
  by_cases short : p.length ≤ kept
  · exact .inl (same ▸ List.prefix_take_iff.2 ⟨has, short⟩)
  have inFollower : kept < f.log.length := by have := has.length_le; omega
  obtain ⟨l, known, later, inLeader, conflicts⟩ :=
    h.Len_follower_log_leader_LeaderStates_term_TermIn inFollower
  have L := T.leader known
  refine .inr ⟨l.term, later, L.elected, fun leaderHas => conflicts ?_⟩
  rw [termIn_eq inLeader, termIn_eq inFollower, take_eq_of_prefix has (by omega),
    ← take_eq_of_prefix L.log inLeader, take_eq_of_prefix leaderHas (by omega)]

theorem retains : a.Retains (HadIn (FollowerStates s)) := by
  rintro _ _ p ⟨f, ⟨_, _, _, kept⟩ | ⟨i, _, rfl⟩, rfl, rfl, has⟩ _
  · exact (T.kept_or_superseded kept has).imp_left (·.trans (List.take_prefix _ _))
  · exact .inl (T.records.wholeLog_eq T.refines ▸ has)

/-- The history may gain awaited acknowledgments of entries that no crash can lose. -/
private theorem acknowledge {acknowledged} (grows : ∀ t j, a.acknowledged t j ≤ acknowledged t j)
    (within : ∀ t j, acknowledged t j ≤ (a.leaderLog t).length)
    (new : ∀ {j t p}, Rules.State.Acked { a with acknowledged } j t p → a.Acked j t p ∨
      HadIn (FollowerStates s) j t p ∧ (AsynchronousStorage → ∀ x, x ∈ s.stored j →
        p <+: (a.log j).take (LastIncluded s j) ++ x ∨ a.Superseded t p)) :
    Tracks s { a with acknowledged } := by
  obtain ⟨I, W⟩ := T.followers.acknowledge T.refines.invariant T.retains grows within
    fun acked => (new acked).imp_right (·.1)
  have replica {t j n} (h : IsReplica a t j n) : IsReplica { a with acknowledged } t j n :=
    h.imp_left (Nat.le_trans · (grows t j))
  refine ⟨⟨I, fun j => ?server, fun m sent => ?message⟩, { T.records with },
    fun l past => { T.pastLeaders l past with }, W⟩
  case server =>
    have V := T.refines.server j
    exact { V with
      matchIndex := fun leads k other => (V.matchIndex leads k other).imp fun _ => And.imp_right replica
      stored := fun async => (V.stored async).imp_right fun all x mem =>
        ⟨(all x mem).valid.sameHistory, (all x mem).term, fun t p acked ownTerm =>
          (new acked).elim ((all x mem).keepsAcked t p · ownTerm) (·.2 async x mem)⟩ }
  case message =>
    have M := T.refines.messages m sent
    exact { M with
      appendResponse := fun type success => replica (M.appendResponse type success)
      snapshotResponse := fun type done => replica (M.snapshotResponse type done) }

theorem acknowledgeLate (leader : l ∈ LeaderStates s) (follower : f ∈ FollowerStates s)
    (keeps : kept ∈ KeptLengths s f) (h : AcknowledgeLate s s' m l f kept) : Explained a s s' := by
  have I := T.refines.invariant
  have L := T.leader leader
  have term : f.term = m.term := h.term_follower.symm
  have source : f.server = m.source := h.source_follower.symm
  have type := h.type_AppendEntriesResponse
  have sameEnd := h.TermIn_follower
  rw [termIn_eq h.Len_follower, termIn_eq h.Len_leader] at sameEnd
  -- By Log Matching, the follower had the leader's entries through matchIndex.
  have isLeaders : l.log.take m.matchIndex <+: a.leaderLog m.term :=
    h.term_leader ▸ (List.take_prefix _ _).trans L.log
  have length := length_take h.Len_leader
  have had : l.log.take m.matchIndex <+: f.log := .trans
    (prefix_of_shorter ((I.validLeaderLog _).of_prefix isLeaders).inLeaderLog
      (sameEnd ▸ (T.followers.valid ⟨f, follower, rfl, rfl, List.take_prefix _ _⟩).inLeaderLog)
      (by rw [length, length_take h.Len_follower]; exact Nat.le_refl _))
    (List.take_prefix m.matchIndex _)
  have T' := T.acknowledge (acknowledged := update a.acknowledged m.term
    (update (a.acknowledged m.term) m.source (max (a.acknowledged m.term m.source) m.matchIndex)))
    (fun t j => by rw [Rules.update₂_apply]; grind)
    (fun t j => by
      have := I.ackWithinLog t j
      have := isLeaders.length_le
      rw [Rules.update₂_apply]
      grind)
    fun {j t p} ⟨inLog, acked⟩ => or_iff_not_imp_left.2 fun new => by
      have fresh : ¬ p.length ≤ a.acknowledged t j := fun old => new ⟨inLog, old⟩
      obtain ⟨rfl, rfl, short⟩ : t = m.term ∧ j = m.source ∧ p.length ≤ m.matchIndex := by
        simp only [Rules.update₂_apply] at acked
        grind
      have has := (prefix_of_shorter inLog isLeaders (length.symm ▸ short)).trans had
      refine ⟨⟨f, follower, source, term, has⟩, fun async x mem => ?_⟩
      refine (source ▸ term ▸ T.kept_or_superseded keeps.2 has).imp_left fun stays => ?_
      have ⟨inOwnLog, within⟩ := List.prefix_take_iff.1 stays
      exact (List.prefix_take_iff.2 ⟨inOwnLog, Nat.le_min.2 ⟨short, within⟩⟩).trans
        (durable_prefix (s := s) async mem (Nat.le_trans (Min_eq ▸ h.Min_kept)
          (Nat.le_of_eq (congrArg (DurableUpTo s m.source) (T.refines.server m.source).log))))
  refine ⟨_, T', T'.refines.of_same_servers m.source (.of_send h.Send ?_) (by simp_step h [])⟩
  refine response_valid (.inl type) (.inl ?_)
  simp only [AcknowledgedIn, type, Rules.update₂_apply]
  grind

/-- An entry that survives a crash before and after a write also survives one during that write. -/
theorem completePartOfWrite (h : CompletePartOfWrite s s' i n) : Justified a s s' := by
  have V := T.refines.server i
  have pending : 1 < (s.stored i).length := h.Len_stored
  obtain ⟨old, new, rest, stored⟩ : ∃ old new rest, s.stored i = old :: new :: rest :=
    match s.stored i, pending with
    | old :: new :: rest, _ => ⟨old, new, rest, rfl⟩
  have common := h.CommonPrefixLength_Head
  have within := h.count_Len
  simp [stored, head, tail, app_list, commonPrefixLength_eq] at common within
  have W : ValidServer a i
      { s.server i with stored := new.take (n - LastIncluded s i) :: new :: rest } := by
    refine { V with stored := fun async => ⟨nofun, fun x mem => ?_⟩ }
    have all := (V.stored async).2
    simp only [State.server, stored, List.mem_cons] at all mem ⊢
    refine mem.elim ?_ (all x ∘ .inr)
    rintro rfl
    have before := all old (.inl rfl)
    have after := all new (.inr (.inl rfl))
    generalize (a.log i).take _ = base at before after ⊢
    have shorter := (List.prefix_append_right_inj base).2 (List.take_prefix (n - LastIncluded s i) new)
    refine ⟨after.valid.of_prefix shorter, Nat.le_trans (after.valid.sorted shorter) after.term,
      fun t p acked ownTerm => or_iff_not_imp_right.2 fun live => ?_⟩
    have inOld := (before.keepsAcked t p acked ownTerm).resolve_right live
    have inNew := (after.keepsAcked t p acked ownTerm).resolve_right live
    rcases prefix_comparable inNew (List.prefix_append base new) with compacted | ⟨q, rfl⟩
    · exact compacted.trans (List.prefix_append _ _)
    rw [List.prefix_append_right_inj] at inOld inNew ⊢
    exact List.prefix_take_iff.2
      ⟨inNew, Nat.le_trans ((Rules.le_commonPrefixLength_iff inOld).2 inNew) common⟩
  refine .of_update (.refl T.refines.invariant) W (.of_eq h.messages') fun j => ?_
  by_cases own : j = i <;> simp_step h [update, own, stored, head, tail, app_list, prefix_eq, within]

end Tracks
