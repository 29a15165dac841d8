import Principles.History
/-!
# Principle 1: any true message is safe

A true request is justified by the history as it is. A true acknowledgment first adds itself to the
history, with the same move as a response to AppendEntries.
-/
open Tla Classical
open Rules (Log lastTerm Advances)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i : Node} {m : Message} {n t : Nat}
  {l : LeaderState}

namespace Tracks

theorem sendEntries (T : Tracks s a) (known : l ∈ LeaderStates s) (h : SendEntries s s' m l) :
    Justified a s s' := by
  have L := T.leader known
  have type := h.type_AppendEntriesRequest
  refine T.refines.of_same_servers m.source (.of_send h.Send ?_) (by simp_step h [])
  constructor <;> simp only [type, String.reduceEq, false_imp_iff, true_imp_iff]
  have within := h.last_Len
  have entries := h.entries_SubSeq
  have covers := h.CoversEarlierChanges
  generalize m.entries.length = count at within entries covers
  have sent : l.log.take m.prevLogIndex ++ m.entries = l.log.take (m.prevLogIndex + count) := by
    rw [entries, subSeq_succ within, List.drop_take, ← List.take_add, Nat.add_sub_cancel_left]
  rw [h.term_leader]
  refine ⟨L.elected, ⟨_, L.committed_take h.leaderCommit_leader,
    length_take (Nat.le_trans h.leaderCommit_leader L.within)⟩, l.log.take m.prevLogIndex,
    sent ▸ (List.take_prefix _ _).trans L.log, length_take (by omega), ?_, ?_⟩
  · rw [h.prevLogTerm_TermIn, termIn_eq (by omega)]
  · rw [sent, ← prefix_eq within]
    exact covers.within

theorem sendSnapshot (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : SendSnapshot s s' m l (CommittedSnapshot s n)) : Justified a s s' := by
  have L := T.leader known
  have type := h.type_InstallSnapshotRequest
  refine T.refines.of_same_servers m.source (.of_send h.Send ?_) (by simp_step h [])
  constructor <;> simp only [type, String.reduceEq, false_imp_iff, true_imp_iff]
  obtain rfl : m.lastIncludedIndex = n := h.lastIncludedIndex_taken
  have committed := L.committed_take h.lastIncludedIndex_leader
  have le := Nat.le_trans h.lastIncludedIndex_leader L.within
  rw [T.committedSnapshot committed le] at h
  have within := h.last_Len
  have data := h.data_SubSeq
  have done := h.done_last
  generalize m.data.length = count at within data done
  generalize whole : DataOf (snapshotOf _).machine = chunks at within data done
  rw [h.term_leader]
  refine ⟨L.elected, _, chunks.take m.offset, chunks.drop (m.offset + count), committed,
    length_take le, h.lastIncludedTerm_taken.symm, h.configuration_taken.symm, .trans ?_ whole.symm,
    length_take (by omega), fun last => List.drop_eq_nil_of_le (Nat.le_of_eq (done last).symm)⟩
  rw [data, subSeq_succ within, List.drop_take, ← List.take_add, Nat.add_sub_cancel_left,
    List.take_append_drop]

theorem sendElectionMessage (T : Tracks s a) (h : SendElectionMessage s s' m) :
    Justified a s s' := by
  have V := T.refines.server m.source
  have types := h.type_PreVoteRequest_PreVoteResponse_RequestVoteRequest_RequestVoteResponse_TimeoutNowRequest
  refine T.refines.of_same_servers m.source (.of_send h.Send ?_) (by simp_step h [])
  refine ⟨fun type => ?request, fun type granted => ?response, ?_, ?_, ?_, ?_⟩
  case request =>
    have request := h.type_RequestVoteRequest type
    simp only [request]
    exact V.vote_request T.refines.invariant (by select_conjunct request)
  case response =>
    obtain ⟨term, vote⟩ := h.type_RequestVoteResponse ⟨type, granted⟩
    rw [term]
    exact V.voted _ vote
  all_goals exact fun type => by simp [type] at types

/-- A response is valid if its sender is a replica of the entries that it acknowledges. -/
theorem response_valid
    (type : m.type = "AppendEntriesResponse" ∨ m.type = "InstallSnapshotResponse")
    (replica : IsReplica a m.term m.source (AcknowledgedIn m)) : ValidMessage a m := by
  unfold AcknowledgedIn at replica
  rcases type with type | type <;> constructor <;> simp [type] at replica ⊢ <;>
    exact fun acknowledges => by rwa [if_pos acknowledges] at replica

/-- Any server counts as a replica of the entries that it knows to be committed. -/
private theorem replica_of_committed (T : Tracks s a) (le : n ≤ s.commitIndex i) :
    IsReplica a (s.currentTerm i) i n :=
  have V := T.refines.server i
  .inr ⟨_, V.committed_take le, length_take (Nat.le_trans le V.indexes.2.2)⟩

theorem respond (T : Tracks s a) (h : Respond s s' m) : Justified a s s' := by
  refine T.refines.of_same_servers m.source
    (.of_send h.Send (response_valid h.type_AppendEntriesResponse_InstallSnapshotResponse ?_))
    (by simp_step h [])
  by_cases positive : AcknowledgedIn m > 0
  · obtain ⟨term, committed⟩ := h.AcknowledgedIn_term positive
    exact term ▸ T.replica_of_committed committed
  · exact .inl (by omega)

theorem respondToLeader (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : RespondToLeader s s' m l) : Justified a s s' := by
  have V := T.refines.server m.source
  have L := T.leader known
  have type := h.type_AppendEntriesResponse_InstallSnapshotResponse
  have current : m.term = s.currentTerm m.source := h.term_currentTerm
  have term : l.term = s.currentTerm m.source := h.term_leader ▸ current
  rcases h.commitIndex_DurableIndex with committed | ⟨durable, agrees⟩ | ⟨covered, _⟩
  rotate_right
  · exact T.refines.of_same_servers m.source (.of_send h.Send (response_valid type
      (.inr ⟨_, h.term_leader ▸ L.committed_take covered,
        length_take (Nat.le_trans covered L.within)⟩)))
      (by simp_step h [])
  · exact T.refines.of_same_servers m.source
      (.of_send h.Send (response_valid type (current ▸ T.replica_of_committed committed)))
      (by simp_step h [])
  obtain ⟨a', A, commits, _, _, acked, V'⟩ :=
    V.acknowledge_durable (p := (a.log m.source).take (AcknowledgedIn m)) T.refines.invariant
      (show a.HasLeader (s.currentTerm m.source) from term ▸ L.elected) (List.take_prefix _ _)
      (show _ <+: a.leaderLog (s.currentTerm m.source) from
        T.take_eq_of_agrees L agrees ▸ term ▸ (List.take_prefix _ _).trans L.log)
      fun async x mem => durable_prefix (s := s) async mem
        (Nat.le_trans durable (Nat.le_of_eq (congrArg (DurableUpTo s m.source) V.log)))
  rw [length_take (V.lastIndex_eq ▸ agrees.LastIndex)] at acked
  exact .of_update A V' (.of_send h.Send (response_valid type (.inl (current ▸ acked))))
    (by only_changes h m.source [])

end Tracks
