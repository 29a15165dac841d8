import Raft.Entries
/-!
# A session executes each request at most once

After the state machine applies a request, it rejects that sequence number and all lower ones for
that client. Only a new session with the same ID could undo this, but an ID is the index of its
registration, so it is never reused.
-/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s : State} {machine : Machine} {entry : Entry} {c n k : Nat}

/-- The state machine would not execute request number `n` of client `c`. -/
private def Rejects (machine : Machine) (c n : Nat) : Prop :=
  ∀ session, machine.sessions.get c = some session → n ≤ session.sequenceNum

private theorem Rejects.same_state (h : Rejects machine entry.clientId entry.sequenceNum) :
    (AfterSessionRequest machine entry k).state = machine.state := by
  unfold AfterSessionRequest
  cases found : machine.sessions.get entry.clientId
  · simp [domain, found]
  · simp [domain, found, app, h _ found]

private theorem rejects_after_request
    (h : Rejects machine c n ∨ entry.clientId = c ∧ n ≤ entry.sequenceNum) :
    Rejects (AfterSessionRequest machine entry k) c n := by
  unfold AfterSessionRequest
  cases found : machine.sessions.get entry.clientId <;> repeat' split
  all_goals simp_all [Rejects, domain, except, app] <;> grind

private theorem Rejects.applied (h : Rejects machine c n) (other : c ≠ k) :
    Rejects (Applied machine entry k) c n := by
  unfold Applied
  repeat' split
  · unfold AfterRegistration WithoutExpired
    split <;> cases found : machine.sessions.get c <;>
      simp_all [Rejects, Map.merge, Map.single, function, domain, app]
  · exact rejects_after_request (.inl h)
  all_goals exact h

private theorem WellFormed.applied_request (W : WellFormed entry) (h : IsSessionRequest entry) :
    Applied machine entry k = AfterSessionRequest machine entry k := by
  have : ¬ IsRegistration entry := by
    cases W <;> simp [IsRegistration, IsSessionRequest, domain] at h ⊢
  rw [Applied, if_neg this, if_pos h]

private theorem replicated_succ (within : k < s.committed.length) : Replicated s (k + 1) =
    Applied (Replicated s k) (app s.committed (k + 1)).entry (k + 1) := by
  have inLog : k < s.committedLog.length := s.committedLog_length ▸ within
  rw [replicated_eq within, replicated_eq (by omega), List.take_succ_eq_append_getElem inLog,
    machineAfter_append, length_take (by omega), app_list (by omega) within]
  simp [State.committedLog]

/-- `AppliedOnce` holds for any sequence of well-formed entries. -/
theorem appliedOnce (wellFormed : ∀ record, record ∈ s.committed → WellFormed record.entry) :
    AppliedOnce s := by
  have wellFormedAt {k} (within : k < s.committed.length) :
      WellFormed (app s.committed (k + 1)).entry :=
    app_list (Nat.le_add_left 1 k) within ▸ wellFormed _ (List.getElem_mem _)
  rintro (_ | k) ⟨positive, within⟩ ⟨request, (_ | l), ⟨registered, before⟩, earlier, duplicate⟩ <;>
    try omega
  rw [Nat.add_sub_cancel] at before ⊢
  rw [replicated_succ within, (wellFormedAt within).applied_request request]
  generalize (app s.committed (k + 1)).entry = entry at registered duplicate ⊢
  refine Rejects.same_state ?_
  clear request positive
  induction before with
  | refl =>
    rw [replicated_succ (by omega), (wellFormedAt (by omega)).applied_request earlier]
    exact rejects_after_request (.inr duplicate)
  | @step k before ih =>
    have : l < k := before
    rw [replicated_succ (by omega)]
    exact (ih (by omega)).applied (by omega)
