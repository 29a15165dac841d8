import Principles.History
/-! # Principles 8 and 9: a follower's log, and snapshots -/
open Tla Classical
open Rules (Log lastTerm Advances update)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i : Node} {n k : Nat} {l : LeaderState}

namespace Tracks

theorem copyEntries (T : Tracks s a) (known : l ∈ LeaderStates s) (h : CopyEntries s s' i l k n) :
    Justified a s s' := by
  have L := T.leader known
  have term : l.term = (s.server i).currentTerm := h.leader_term
  have lacks := mt (T.agrees_iff L (Nat.le_of_lt h.LastIncluded_last) h.last_Len).2 h.Agrees_leader
  have covers := h.CoversEarlierChanges
  rw [prefix_eq h.last_Len] at covers
  obtain ⟨a', A, commits, _, V⟩ := (T.refines.server i).merge (y := l.log.take k) (k := n)
    T.refines.invariant h.role_Follower (term ▸ L.elected)
    (term ▸ (List.take_prefix _ _).trans L.log) ((length_take h.last_Len).symm ▸ h.last)
    (by
      rw [List.take_take, Nat.min_eq_left h.last]
      exact term ▸ L.committed_take h.leader_commitIndex)
    covers.within
  rw [mergeLog, if_neg lacks] at V
  have log : s'.log i = (l.log.take k).drop (LastIncluded s i) := by
    simp [h.log', subSeq_succ h.last_Len]
  refine .of_update A (V.write_log A.invariant h.WriteLog rfl log) (.of_eq h.messages') fun j => ?_
  by_cases own : j = i <;>
    simp [State.server, update, own, h.currentTerm', h.votedFor', h.snapshot', h.incoming',
      h.lastApplied', h.machine', h.role', h.votesGranted', h.matchIndex', h.log', h.commitIndex',
      h.WriteLog.stored_of_ne, subSeq_succ h.last_Len, LastIncluded]

theorem discardConflicting (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : DiscardConflicting s s' i l n) : Justified a s s' := by
  have V := T.refines.server i
  have I := T.refines.invariant
  have L := T.leader known
  have term : l.term = s.currentTerm i := h.leader_term
  have within : n < (a.log i).length := V.lastIndex_eq ▸ h.LastIndex
  have kept : s.commitIndex i ≤ n := h.commitIndex
  have inLeader : n < l.log.length := h.Len_leader
  have ordered := V.indexes_ordered
  -- The leader lacks every discarded entry, so none of them can still be committed.
  have keeps : a.KeepsAcked i ((a.log i).take n) := fun t p acked ownTerm => by
    refine (I.keepsAcked i t p acked ownTerm).elim (fun has => ?_) .inr
    by_cases short : p.length ≤ n
    · exact .inl (List.prefix_take_iff.2 ⟨has, short⟩)
    have lacks (leaderHas : p <+: a.leaderLog l.term) := h.TermAt_TermIn <| by
      rw [V.termAt_eq (by omega) within, termIn_eq inLeader, take_eq_of_prefix has (by omega),
        ← take_eq_of_prefix L.log inLeader, take_eq_of_prefix leaderHas (by omega)]
    have reached := I.ackNotAboveTerm t i (Nat.lt_of_lt_of_le (by omega) acked.2)
    have current : a.currentTerm i = l.term := V.currentTerm.trans term.symm
    exact .inr ⟨l.term, Nat.lt_of_le_of_ne (current ▸ reached) fun same => lacks (same ▸ acked.1),
      L.elected, lacks⟩
  have shorter := List.take_prefix n (a.log i)
  have old := V.recoverable_log I
  obtain ⟨a', A, commits, _, W⟩ := V.set_log (x := (a.log i).take n) I h.role_Follower
    ⟨old.valid.of_prefix shorter, Nat.le_trans (old.valid.sorted shorter) old.term, keeps⟩
    (List.take_prefix_take_left kept) (Nat.le_refl _)
    ((length_take (Nat.le_of_lt within)).symm ▸ kept)
    (V.committed.mono (Nat.le_refl _) (List.prefix_take_iff.2
      ⟨(List.take_prefix _ _).trans shorter, List.length_take_le _ _⟩))
    fun late => (V.changesCommitted late).weaken shorter (Nat.le_refl _)
  have entries := V.entriesUpTo_eq (Nat.le_of_lt within)
  have log : s'.log i = ((a.log i).take n).drop (LastIncluded s i) := by simp [h.log', entries]
  refine .of_update A (W.write_log A.invariant h.WriteLog rfl log) (.of_eq h.messages') fun j => ?_
  by_cases own : j = i <;>
    simp [State.server, update, own, h.currentTerm', h.votedFor', h.snapshot', h.incoming',
      h.lastApplied', h.machine', h.role', h.votesGranted', h.matchIndex', h.log', h.commitIndex',
      h.WriteLog.stored_of_ne, entries, LastIncluded]

theorem snapshotAt (T : Tracks s a) (h : SnapshotAt s s' i n (Replicated s n)) :
    Justified a s s' := by
  have V := T.refines.server i
  have bounds := V.indexes_ordered
  have new : LastIncluded s i < n := h.LastIncluded
  have applied : n ≤ s.lastApplied i := h.lastApplied
  have known := Nat.le_of_lt new
  have within : n ≤ (a.log i).length := by omega
  have length := length_take within
  have machine := T.replicated (V.committed_take (Nat.le_trans applied bounds.2.1)) within
  have compact := V.compact T.refines.invariant (List.take_prefix n _) (length.symm ▸ new)
    (length.symm ▸ applied)
  refine .of_update (.refl T.refines.invariant) compact (.of_eq h.messages') (fun j => ?_)
    (Nat.le_trans known (Nat.le_of_eq length.symm))
  by_cases own : j = i <;>
    simp [State.server, update, own, h.currentTerm', h.votedFor', h.role', h.votesGranted',
      h.matchIndex', h.log', h.snapshot', h.incoming', h.commitIndex', h.lastApplied', h.machine',
      h.CompactStored.stored_eq, snapshotOf, within, machine, LastIncluded,
      V.termAt_eq known within, V.latestConfiguration_eq known within, V.lastIndex_eq,
      V.entriesOf_eq known (Nat.le_refl _)]

end Tracks
