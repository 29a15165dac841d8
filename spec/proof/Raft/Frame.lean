import Raft.Logs
/-!
# A step of one server keeps the others valid

The history only grows, so it continues to justify every message and the state of every server that
does not take part in the step.
-/
open Tla Classical
open Rules (Log Advances)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' : Rules.State} {i j : Node} {v : ServerState}

theorem IsReplica.advance {t n} (h : IsReplica a t j n) (A : Advances i a a') :
    IsReplica a' t j n :=
  h.imp (Nat.le_trans · (A.acknowledged t j)) fun ⟨c, committed, length⟩ =>
    ⟨c, A.committed committed, length⟩

theorem LostTo.advance {t c l} (h : LostTo a.leaders t c l) (A : Advances i a a') : LostTo a'.leaders t c l :=
  { h with leads := A.leaders _ h.leads }

/-- A vote is never withdrawn. -/
theorem Supports.advance {t c} (h : Supports a t j c) (A : Advances i a a') :
    Supports a' t j c := by
  rw [Supports, A.votes t j h.1]
  exact h.imp_right (Or.imp_right (Exists.imp fun _ => And.imp_left (·.advance A)))

theorem MayReportVote.advance {t c} (h : MayReportVote a t j c) (A : Advances i a a') :
    MayReportVote a' t j c :=
  h.imp (·.advance A) (A.leaders _)

theorem Recoverable.advance {x} (h : Recoverable a j x) (I : Rules.Invariant a)
    (A : Advances i a a') (term : a.currentTerm j ≤ a'.currentTerm j)
    (same : ∀ t, a'.acknowledged t j = a.acknowledged t j) : Recoverable a' j x :=
  ⟨A.validLog h.valid, Nat.le_trans h.term term, A.keepsAcked I same h.keepsAcked⟩

theorem ValidMessage.advance {m} (M : ValidMessage a m) (A : Advances i a a') :
    ValidMessage a' m where
  voteRequest type :=
    have ⟨positive, vote⟩ := M.voteRequest type
    ⟨positive, vote.imp (fun vote => (A.votes _ _ (vote ▸ Rules.ballot_ne_nil)).trans vote)
      (Exists.imp fun _ => (·.advance A))⟩
  voteResponse type granted := (M.voteResponse type granted).advance A
  appendRequest type :=
    have ⟨⟨l, leads⟩, ⟨c, committed, length⟩, p, within, rest⟩ := M.appendRequest type
    ⟨⟨l, A.leaders _ leads⟩, ⟨c, A.committed committed, length⟩, p, within.trans (A.leaderLog _),
      rest⟩
  appendResponse type success := (M.appendResponse type success).advance A
  snapshotRequest type :=
    have ⟨⟨l, leads⟩, c, before, after, committed, rest⟩ := M.snapshotRequest type
    ⟨⟨l, A.leaders _ leads⟩, c, before, after, A.committed committed, rest⟩
  snapshotResponse type done := (M.snapshotResponse type done).advance A

/-- The moves of server `i` keep the state of another server `j` valid. -/
theorem ValidServer.advance (V : ValidServer a j v) (I : Rules.Invariant a) (A : Advances i a a')
    (other : j ≠ i) : ValidServer a' j v :=
  have ⟨term, log⟩ := A.otherState j other
  have votes t := (A.otherHistory j t other).1
  have acks t := (A.otherHistory j t other).2
  have led t (leads : (t, j) ∈ a'.leaders) := (A.otherLeaders j t other leads).1
  { currentTerm := term.trans V.currentTerm
    notVoted := votes _ ▸ V.notVoted
    voted := fun c vote => (V.voted c vote).advance A
    ledTerms := fun t leads => V.ledTerms t (led t leads)
    logTerm := log ▸ V.logTerm
    candidate := fun role => (V.candidate role).imp (mt (led _))
      (Or.imp (log ▸ votes _ ▸ id) (Exists.imp fun _ => (·.advance A)))
    votesGranted := fun role k member => (V.votesGranted role k member).advance A
    leader := fun role =>
      have ⟨leads, own⟩ := V.leader role
      ⟨A.leaders _ leads, by rw [log, own, (A.otherLeaders j _ other (A.leaders _ leads)).2]⟩
    matchIndex := fun role k peer =>
      have ⟨n, value, replica⟩ := V.matchIndex role k peer
      ⟨n, value, replica.advance A⟩
    snapshot := log ▸ V.snapshot
    log := log ▸ V.log
    indexes := log ▸ V.indexes
    committed := log ▸ A.committed V.committed
    machine := log ▸ V.machine
    incoming :=
      have ⟨t, c, committed, rest⟩ := V.incoming
      ⟨t, c, A.committed committed, rest⟩
    stored := fun async => (V.stored async).imp_right fun recoverable x member =>
      log ▸ (recoverable x member).advance I A (Nat.le_of_eq term.symm) acks
    changesCommitted := log ▸ V.changesCommitted
    changesApplied := log ▸ V.changesApplied }

/-- A justified step preserves the refinement. -/
theorem Refines.step (R : Refines s a) (J : Justifies i a a' s s') : Refines s' a' where
  invariant := J.advances.invariant
  server j :=
    if self : j = i then self ▸ J.server
    else J.others j self ▸ (R.server j).advance R.invariant J.advances self
  messages m sent := (J.messages m sent).elim (fun old => (R.messages m old).advance J.advances) id
