import Raft.Merging
import Raft.Storage
/-!
# Log replication

A follower that accepts a request merges a prefix of its leader's log into its own log. It then
acknowledges the part of that prefix that is durable.
-/
open Tla Classical
open Rules (Log lastTerm Advances update)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i j : Node} {m : Message} {p : Log}
  {n : Nat}

theorem Refines.appendEntries (R : Refines s a) (h : AppendEntries s s' i j n) :
    Justified a s s' := by
  have V := R.server i
  have ⟨leads, ownLog⟩ := V.leader h.role_Leader
  have known := h.prevLogIndex_LastIncluded
  have within := h.prevLogIndex_LastIndex
  have send := h.Send
  generalize app (app s.nextIndex i) j - 1 = prev at known within send
  rw [V.lastIndex_eq] at within
  rw [V.entriesOf_eq known within, V.termAt_eq known (by omega)] at send
  refine R.of_same_servers i (.of_send send ?_) fun _ => by simp_step h []
  constructor
  case appendRequest =>
    have sent : (a.log i).take prev ++ ((a.log i).take (prev + n)).drop prev <+: a.log i := by
      rw [List.drop_take, ← List.take_add]
      exact List.take_prefix _ _
    exact fun _ => ⟨⟨i, leads⟩, ⟨_, V.committed, length_take V.indexes.2.2⟩, (a.log i).take prev,
      sent.trans (ownLog ▸ List.prefix_refl _), length_take (by omega : prev ≤ _), rfl,
      fun late => (V.changesCommitted late).weaken sent (Nat.le_refl _)⟩
  all_goals simp

/-- If the server lacks an entry of the request, `NumPresent` counts those before the first one. -/
theorem numPresent_spec (lacks : ¬ HasAll s m i) : ∃ k, NumPresent s m i = k ∧
    Covered s m i ≤ k ∧ k < m.entries.length ∧ ¬ HasEntry s m i (k + 1) ∧
    ∀ l, Covered s m i < l → l ≤ k → HasEntry s m i l := by
  let Counts n := n ∈ range (Covered s m i) m.entries.length ∧ ¬ HasEntry s m i (n + 1) ∧
    forAll (range (Covered s m i + 1) n) (HasEntry s m i)
  simp only [HasAll, forAll_iff, mem_range] at lacks
  have chosen : Counts (NumPresent s m i) := by
    refine epsilon_spec (p := Counts) (byContradiction fun none => lacks fun k => ?_)
    simp only [Counts, forAll_iff, mem_range] at none
    induction k using Nat.strongRecOn with | _ k earlier
    intro mem
    obtain ⟨n, rfl⟩ := Nat.exists_eq_add_one.2 (by omega : 0 < k)
    exact byContradiction fun new =>
      none ⟨n, by omega, new, fun l _ => earlier l (by omega) (by omega)⟩
  simp only [Counts, forAll_iff, mem_range] at chosen
  obtain ⟨mem, new, earlier⟩ := chosen
  exact ⟨_, rfl, mem.1, Nat.lt_of_not_le fun _ => lacks fun l _ => earlier l (by omega), new,
    fun l low high => earlier l ⟨low, high⟩⟩

/-- The new entries leave no gap after the end of the log. -/
theorem numPresent_within {k} (matched : LogMatches s m i) (lacks : ¬ HasAll s m i)
    (first : NumPresent s m i = k) : m.prevLogIndex + k ≤ LastIndex s i := by
  obtain ⟨_, _, _, _, _, earlier⟩ := numPresent_spec lacks
  by_cases uncovered : Covered s m i < k
  · exact (earlier k uncovered (by omega)).1
  · simp only [LogMatches, LastIndex, Covered] at matched uncovered ⊢
    omega

/-- Request `m` is from the leader of server `i`, and its entries follow `p` in the leader's log. -/
private structure Follows (s : State) (a : Rules.State) (i : Node) (m : Message) (p : Log) :
    Prop where
  invariant : Rules.Invariant a
  server : ValidServer a i (s.server i)
  hasLeader : a.HasLeader (s.currentTerm i)
  isLeaders : p ++ m.entries <+: a.leaderLog (s.currentTerm i)
  index : p.length = m.prevLogIndex
  term : lastTerm p = m.prevLogTerm

namespace Follows
variable (F : Follows s a i m p)
include F

/-- The snapshot agrees with the leader's log. -/
private theorem has_compacted {q} (sent : q <+: p ++ m.entries)
    (le : q.length ≤ LastIncluded s i) : q <+: a.log i := by
  have bounds := F.server.indexes_ordered
  have committed : (a.log i).take (s.commitIndex i) <+: _ :=
    F.invariant.leader_has_committed F.server.committed (Nat.le_refl _) F.hasLeader
  exact (prefix_of_shorter (sent.trans F.isLeaders) committed (by simp; omega)).trans
    (List.take_prefix _ _)

private theorem has_of_termAt {q} (sent : q <+: p ++ m.entries)
    (test : LastIncluded s i ≤ q.length →
      q.length ≤ LastIndex s i ∧ TermAt s i q.length = lastTerm q) : q <+: a.log i := by
  by_cases known : LastIncluded s i ≤ q.length
  · have valid := (F.invariant.validLeaderLog _).of_prefix (sent.trans F.isLeaders)
    exact (F.server.prefix_iff_termAt F.invariant valid known).2 (test known)
  · exact F.has_compacted sent (by omega)

private theorem has_previous (matched : LogMatches s m i) : p <+: a.log i := by
  refine F.has_of_termAt (List.prefix_append _ _) ?_
  rw [F.index, F.term]
  exact fun known => Or.resolve_left matched (by omega)

private theorem covered_eq : Covered s m i = LastIncluded s i - p.length := by
  rw [Covered, F.index]

private theorem hasAll_iff (matched : LogMatches s m i) :
    HasAll s m i ↔ p ++ m.entries <+: a.log i := by
  simp only [HasAll, HasEntry, forAll_iff, mem_range, F.covered_eq, ← F.index]
  constructor
  · intro all
    by_cases empty : m.entries = []
    · simpa [empty] using F.has_previous matched
    by_cases compacted : (p ++ m.entries).length ≤ LastIncluded s i
    · exact F.has_compacted (List.prefix_refl _) compacted
    have pos := List.length_pos_iff.2 empty
    have last := all m.entries.length (by rw [List.length_append] at compacted; omega)
    rw [← lastTerm_take_append (p := p) pos (Nat.le_refl _), ← List.length_append,
      List.take_length] at last
    exact F.has_of_termAt (List.prefix_refl _) fun _ => last
  · intro has k ⟨uncovered, le⟩
    have sent : p.length + k ≤ (p ++ m.entries).length := by simpa using le
    have within := Nat.le_trans sent has.length_le
    rw [F.server.lastIndex_eq, F.server.termAt_eq (by omega) within, take_eq_of_prefix has sent]
    exact ⟨within, lastTerm_take_append (by omega) le⟩

private theorem logAfter_eq (matched : LogMatches s m i) :
    LogAfter s m i = (mergeLog (a.log i) (p ++ m.entries)).drop (LastIncluded s i) := by
  rw [LogAfter, mergeLog]
  by_cases has : p ++ m.entries <+: a.log i
  · rw [if_pos has, if_pos ((F.hasAll_iff matched).2 has)]
    exact F.server.log
  have lacks := mt (F.hasAll_iff matched).1 has
  obtain ⟨k, first, low, high, _, earlier⟩ := numPresent_spec lacks
  rw [F.covered_eq] at low earlier
  have length : ((p ++ m.entries).take (p.length + k)).length = p.length + k :=
    length_take (by rw [List.length_append]; omega)
  -- By Log Matching, the entries that the server keeps are the leader's.
  have kept : (p ++ m.entries).take (p.length + k) <+: a.log i := by
    by_cases zero : k = 0
    · simpa [zero] using F.has_previous matched
    by_cases compacted : p.length + k ≤ LastIncluded s i
    · exact F.has_compacted (List.take_prefix _ _) (by omega)
    refine F.has_of_termAt (List.take_prefix _ _) fun _ => ?_
    rw [length, lastTerm_take_append (by omega) (by omega), F.index]
    exact earlier k (by omega) (Nat.le_refl k)
  simp only [if_neg has, if_neg lacks, first, ← F.index]
  rw [← length, F.server.entriesUpTo_eq kept.length_le, take_of_prefix kept,
    subSeq_succ (Nat.le_refl _), List.take_length, ← List.drop_append_of_le_length (by omega),
    List.take_length_add_append, List.append_assoc, List.take_append_drop]

/-- The follower merges the entries and acknowledges those that are durable. -/
private theorem accept (matched : LogMatches s m i) (log : s'.log i = LogAfter s m i)
    (commit : ∃ c, a.Committed (s.currentTerm i) c ∧ c.length = m.leaderCommit)
    (changes : ConfigurationAppliedLate → EarlierChangesWithin (p ++ m.entries) m.leaderCommit) :
    ∃ a', Advances i a a' ∧ a'.leaderCommit = a.leaderCommit ∧
      Acknowledged s s' i (m.prevLogIndex + m.entries.length) ≤
        a'.acknowledged (s.currentTerm i) i ∧
      ValidServer a' i { s.server i with
        role := "Follower", votesGranted := NoVotes, log := LogAfter s m i,
        commitIndex :=
          max (s.commitIndex i) (min m.leaderCommit (m.prevLogIndex + m.entries.length)) } := by
  obtain ⟨c, committed, length⟩ := commit
  have isLeaders := F.isLeaders
  rw [F.logAfter_eq matched] at log ⊢
  rw [← F.index, ← List.length_append]
  generalize p ++ m.entries = y at isLeaders changes log ⊢
  have known : y.take (min m.leaderCommit y.length) <+: c :=
    prefix_of_shorter ((List.take_prefix _ _).trans isLeaders)
      (F.invariant.leader_has_committed committed (Nat.le_refl _) F.hasLeader) (by simp; omega)
  obtain ⟨a₁, A₁, commits₁, merged, V₁⟩ :=
    (F.server.set_follower NoVotes (s.matchIndex i)).merge F.invariant rfl F.hasLeader isLeaders
      (Nat.min_le_right _ _) (committed.mono (Nat.le_refl _) known)
      fun late p q pq qy ne hp hq =>
        Nat.le_min.2 ⟨changes late p q pq qy ne hp hq, (pq.trans qy).length_le⟩
  have stores : y <+: a₁.log i := merged ▸ prefix_mergeLog
  have le : Acknowledged s s' i y.length ≤ y.length := by
    unfold Acknowledged
    split <;> simp [Nat.min_le_left]
  obtain ⟨a₂, A₂, commits₂, _, votes, acked, V₂⟩ := V₁.acknowledge_durable
    (p := y.take (Acknowledged s s' i y.length)) A₁.invariant
    (F.hasLeader.imp fun _ => A₁.leaders _) ((List.take_prefix _ _).trans stores)
    ((List.take_prefix _ _).trans (isLeaders.trans (A₁.leaderLog _))) fun async x mem => by
      rw [← take_eq_of_prefix stores le]
      refine durable_prefix (s := s) async mem ?_
      simp [Acknowledged, async, log, merged, Nat.min_le_right]
  rw [length_take le] at acked
  exact ⟨a₂, A₁.trans A₂ (.inr votes), commits₂.trans commits₁, acked, V₂⟩

end Follows

/-- A rejected request can only make the server a follower. -/
private theorem Refines.rejectEntries (R : Refines s a) (h : HandleAppendEntriesRequest s s' m)
    (rejected : ¬ (m.term = s.currentTerm m.dest ∧ LogMatches s m m.dest)) : Justified a s s' := by
  have messages : SendsValid a s s' := .of_reply h.Reply <| by
    constructor
    case appendResponse => exact fun _ success => absurd success rejected
    all_goals simp
  have log : s'.log = s.log := by funext j; simp +contextual [h.log', rejected]
  have commitIndex : s'.commitIndex = s.commitIndex := by
    funext j
    simp +contextual [h.commitIndex', rejected]
  have stored := h.WriteLog.stored_of_same_log (congrFun log _)
  by_cases current : m.term = s.currentTerm m.dest
  · have hear : HearFromLeader s s' m.dest := (if_pos current).mp h.current_HearFromLeader
    refine .of_update (.refl R.invariant)
      ((R.server m.dest).set_follower NoVotes (s.matchIndex m.dest)) messages fun j => ?_
    by_cases own : j = m.dest <;>
      simp [State.server, update, own, h.currentTerm', h.votedFor', h.snapshot', h.incoming',
        h.lastApplied', h.machine', hear.role', hear.votesGranted', hear.matchIndex', log, stored,
        commitIndex]
  · have unchanged := (if_neg current).mp h.current_HearFromLeader
    refine R.of_same_servers m.dest messages fun j => ?_
    simp [State.server, h.currentTerm', h.votedFor', h.snapshot', h.incoming', h.lastApplied',
      h.machine', unchanged, log, stored, commitIndex]

theorem Refines.handleAppendEntriesRequest (R : Refines s a) (received : m ∈ domain s.messages)
    (h : HandleAppendEntriesRequest s s' m) : Justified a s s' := by
  by_cases accepted : m.term = s.currentTerm m.dest ∧ LogMatches s m m.dest
  case neg => exact R.rejectEntries h accepted
  have ⟨current, matched⟩ := accepted
  have hear : HearFromLeader s s' m.dest := (if_pos current).mp h.current_HearFromLeader
  have log : s'.log m.dest = LogAfter s m m.dest := by simp [h.log', accepted]
  have request := (R.messages m received).appendRequest h.type_AppendEntriesRequest
  rw [current] at request
  obtain ⟨hasLeader, commit, p, isLeaders, index, term, changes⟩ := request
  obtain ⟨a', A, commits, acked, V⟩ :=
    Follows.accept ⟨R.invariant, R.server _, hasLeader, isLeaders, index, term⟩ matched log commit
      changes
  refine .of_update A (V.write_log A.invariant h.WriteLog rfl log) (.of_reply h.Reply ?_)
    fun j => ?_
  · constructor
    case appendResponse =>
      exact fun _ _ => .inl (by simpa [Message.matchIndex, accepted] using acked)
    all_goals simp
  · by_cases own : j = m.dest <;>
      simp [State.server, update, own, h.currentTerm', h.votedFor', h.snapshot', h.incoming',
        h.lastApplied', h.machine', hear.role', hear.votesGranted', hear.matchIndex', h.log',
        h.commitIndex', h.WriteLog.stored_of_ne, accepted]

theorem Refines.handleAppendEntriesResponse (R : Refines s a) (received : m ∈ domain s.messages)
    (h : HandleAppendEntriesResponse s s' m) : Justified a s s' := by
  by_cases counted : (s.role m.dest = "Leader" ∧ m.term = s.currentTerm m.dest) ∧ m.success
  · have replica := (R.messages m received).appendResponse h.type_AppendEntriesResponse counted.2
    rw [counted.1.2] at replica
    refine .of_update (.refl R.invariant) ((R.server m.dest).raise_matchIndex replica)
      (.of_discard h.Discard) fun j => ?_
    by_cases own : j = m.dest <;> simp_step h [update, own, counted]
  · exact R.of_same_servers m.dest (.of_discard h.Discard) fun _ => by simp_step h [counted]
