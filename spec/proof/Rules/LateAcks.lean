import Rules.Moves
/-!
# Acknowledgments in a term that the server has left

The safety rules allow an acknowledgment only in the server's current term. The invariant also
survives a later one, provided that the server has behaved as if it had already sent it. `Awaits`
repeats the invariant's clauses about acknowledged entries for entries that may yet be acknowledged.
-/
open Tla Classical
noncomputable section
namespace Rules
variable [Sorts] [Constants] {a a' : State} {i j : Node} {t : Nat} {p : Log}
  {Had Had' : Node → Nat → Log → Prop}

/-- Each server `j` may still acknowledge `p` in term `t` if `Had j t p`. -/
structure Awaits (a : State) (Had : Node → Nat → Log → Prop) : Prop where
  valid : ∀ {j t p}, Had j t p → a.ValidLog p
  reached : ∀ {j t p}, Had j t p → t ≤ a.currentTerm j
  voteUpToDate : ∀ {j t p} u, Had j t p → lastTerm p = t → t < u → a.votes u j ≠ nil →
    UpToDate (a.votes u j).end (LastTermAndIndex p) ∨ a.Superseded t p
  blocked : ∀ t p, lastTerm p = t → a.Superseded t p →
    ∃ Q, a.Blocks t p Q ∧ ∀ j, j ∈ Q → ¬ a.Acked j t p ∧ ¬ Had j t p

/-- The servers still have the entries, except those that can no longer be committed. -/
def State.Retains (a : State) (Had : Node → Nat → Log → Prop) : Prop :=
  ∀ {j t p}, Had j t p → lastTerm p = t → p <+: a.log j ∨ a.Superseded t p

/-- A server that blocks `p` has voted for a log that is less up-to-date than `p`. -/
private theorem State.Blocks.vote {Q} (h : a.Blocks t p Q) (I : Invariant a) (valid : a.ValidLog p)
    (ownTerm : lastTerm p = t) (inQ : j ∈ Q) :
    ∃ u, t < u ∧ a.votes u j ≠ nil ∧ ¬ UpToDate (a.votes u j).end (LastTermAndIndex p) := by
  obtain ⟨u, e, _, _, later, ⟨_, has, _⟩, _, _, _, lacks, older, voted⟩ := h
  refine ⟨u, later, (voted j inQ).1, fun upToDate => lacks ?_⟩
  simp only [(voted j inQ).2, lastTermAndIndex_eq, UpToDate, component1_pair, component2_pair]
    at upToDate
  have sameTerm : lastTerm e = lastTerm p := by omega
  exact prefix_of_shorter valid.inLeaderLog
    (sameTerm ▸ ((I.validLeaderLog u).of_prefix has).inLeaderLog) (by omega)

namespace Awaits

theorem none (I : Invariant a) (empty : ∀ j t p, ¬ Had j t p) : Awaits a Had where
  valid had := (empty _ _ _ had).elim
  reached had := (empty _ _ _ had).elim
  voteUpToDate _ had := (empty _ _ _ had).elim
  blocked t p ownTerm superseded := (I.supersededIsBlocked t p ownTerm superseded).imp fun _ =>
    And.imp_right fun never j inQ => ⟨never j inQ, empty _ _ _⟩

/-- A server may later acknowledge any entries that it has now, in its current term. -/
theorem add (W : Awaits a Had) (I : Invariant a)
    (new : ∀ {j t p}, Had' j t p → Had j t p ∨ t = a.currentTerm j ∧ p <+: a.log j) :
    Awaits a Had' where
  valid had := (new had).elim W.valid fun ⟨_, has⟩ => (I.validLog _).of_prefix has
  reached had := (new had).elim W.reached (Nat.le_of_eq ·.1)
  voteUpToDate u had ownTerm later voted := W.voteUpToDate u
    ((new had).resolve_right fun ⟨_, _⟩ => by have := (I.vote u _ voted).1; omega)
    ownTerm later voted
  blocked t p ownTerm superseded :=
    have ⟨Q, blocks, never⟩ := W.blocked t p ownTerm superseded
    ⟨Q, blocks, fun j inQ => (never j inQ).imp_right fun old had =>
      (new had).elim old (Nat.ne_of_lt (blocks.left_term I inQ) ·.1)⟩

/-- A server that has retained an entry votes only for a log that is at least as up-to-date. -/
private theorem upToDate {u} (W : Awaits a Had) (I : Invariant a) (retains : a.Retains Had)
    (A : Advances i a a') (had : Had j t p) (ownTerm : lastTerm p = t) (later : t < u)
    (voted : a'.votes u j ≠ nil) (live : ¬ a.Superseded t p) :
    UpToDate (a'.votes u j).end (LastTermAndIndex p) := by
  by_cases same : a'.votes u j = a.votes u j
  · rw [same] at voted ⊢
    exact (W.voteUpToDate u had ownTerm later voted).resolve_right live
  obtain rfl : j = i := byContradiction fun other => same (A.otherHistory j u other).1
  have upToDate := (A.newVotes u).resolve_left same
  have has := (retains had ownTerm).resolve_right live
  have := (I.validLog j).sorted has
  have := has.length_le
  simp only [UpToDate, lastTermAndIndex_eq, component1_pair, component2_pair] at upToDate ⊢
  omega

/-- Every move preserves `Awaits`, as long as the servers retain the entries. -/
theorem advance (W : Awaits a Had) (I : Invariant a) (retains : a.Retains Had)
    (A : Advances i a a') : Awaits a' Had where
  valid had := A.validLog (W.valid had)
  reached {j _ _} had := Nat.le_trans (W.reached had) <|
    if own : j = i then own ▸ A.currentTerm else Nat.le_of_eq (A.otherState j own).1.symm
  voteUpToDate u had ownTerm later voted := or_iff_not_imp_right.2 fun live =>
    W.upToDate I retains A had ownTerm later voted (mt (A.superseded ownTerm) live)
  blocked t p ownTerm superseded := by
    by_cases already : a.Superseded t p
    · obtain ⟨Q, blocks, never⟩ := W.blocked t p ownTerm already
      refine ⟨Q, A.blocks blocks, fun j inQ => (never j inQ).imp_left (mt (A.acked_same I ?_))⟩
      by_cases own : j = i
      · exact own ▸ A.pastAcks t (own ▸ blocks.left_term I inQ)
      · exact (A.otherHistory j t own).2
    -- These moves elect the first leader that lacks `p`.
    obtain ⟨Q, blocks, never⟩ := A.invariant.supersededIsBlocked t p ownTerm superseded
    refine ⟨Q, blocks, fun j inQ => ⟨never j inQ, fun had => ?_⟩⟩
    obtain ⟨u, later, voted, behind⟩ :=
      blocks.vote A.invariant (A.validLog (W.valid had)) ownTerm inQ
    exact behind (W.upToDate I retains A had ownTerm later voted already)

/-- The history gains acknowledgments, each of which was awaited. -/
theorem acknowledge {acknowledged} (W : Awaits a Had) (I : Invariant a) (retains : a.Retains Had)
    (grows : ∀ t j, a.acknowledged t j ≤ acknowledged t j)
    (within : ∀ t j, acknowledged t j ≤ (a.leaderLog t).length)
    (awaited : ∀ {j t p}, State.Acked { a with acknowledged } j t p → a.Acked j t p ∨ Had j t p) :
    Invariant { a with acknowledged } ∧ Awaits { a with acknowledged } Had := by
  have blocked (t p) (ownTerm : lastTerm p = t) (superseded : a.Superseded t p) :
      ∃ Q, a.Blocks t p Q ∧
        ∀ j, j ∈ Q → ¬ State.Acked { a with acknowledged } j t p ∧ ¬ Had j t p :=
    (W.blocked t p ownTerm superseded).imp fun _ => And.imp_right fun never j inQ =>
      ⟨fun acked => (awaited acked).elim (never j inQ).1 (never j inQ).2, (never j inQ).2⟩
  refine ⟨?_, fun had => (W.valid had).sameHistory, W.reached, W.voteUpToDate, blocked⟩
  exact { I with
    ackWithinLog := within
    ackNotAboveTerm := fun t j positive =>
      (awaited ⟨List.take_prefix (acknowledged t j) _, List.length_take_le _ _⟩).elim
        (fun ⟨_, le⟩ => I.ackNotAboveTerm t j
          (Nat.lt_of_lt_of_le positive (by rwa [length_take (within t j)] at le)))
        W.reached
    validLeaderLog := fun t => (I.validLeaderLog t).sameHistory
    validLog := fun j => (I.validLog j).sameHistory
    voteUpToDate := fun u j t p voted later acked ownTerm => (awaited acked).elim
      (I.voteUpToDate u j t p voted later · ownTerm) (W.voteUpToDate u · ownTerm later voted)
    keepsAcked := fun j t p acked ownTerm =>
      (awaited acked).elim (I.keepsAcked j t p · ownTerm) (retains · ownTerm)
    supersededIsBlocked := fun t p ownTerm superseded =>
      (blocked t p ownTerm superseded).imp fun _ => And.imp_right fun never j inQ => (never j inQ).1
    firstCommit := fun w q committed nonempty =>
      have ⟨t, p, m, g, c, Q, le, hqp, pCommitted, ownTerm, hpm, has, uses, cCommitted, first,
        quorum, acked⟩ := I.firstCommit w q committed nonempty
      ⟨t, p, m, g, c, Q, le, hqp, pCommitted, ownTerm, hpm, has, uses, cCommitted, first, quorum,
        fun j inQ => (acked j inQ).imp_right (Nat.le_trans · (grows t j))⟩ }

end Awaits
