import Raft.Frame
/-!
# A server becomes leader, and a leader appends entries

`ValidServer.appendEntry` covers every action in which a leader appends an entry. The actions that
append a configuration are in `Raft/Membership.lean`.
-/
open Tla Classical
open Rules (Log lastTerm update Advances EndsWithChange)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' : Rules.State} {i : Node} {v : ServerState}
  {entry : Entry}

/-- The state of a server after it appends `entry` and starts to write its new log. -/
def ServerState.appendEntry (v : ServerState) (entry : Entry) : ServerState :=
  { v with
    log := v.log ++ [entry]
    stored := if AsynchronousStorage then v.stored ++ [v.log ++ [entry]] else v.stored }

/-- The state of candidate `i` after it wins its election. -/
def ServerState.elected (v : ServerState) (i : Node) : ServerState :=
  { v with role := "Leader", votesGranted := NoVotes, matchIndex := NoMatchIndex i }

/-- Server `i` can reach state `v` with moves that commit nothing. -/
def ReachesWithoutCommit (a : Rules.State) (i : Node) (v : ServerState) : Prop :=
  ∃ a', Advances i a a' ∧ ValidServer a' i v ∧ a'.leaderCommit = a.leaderCommit ∧
    a'.votes = a.votes

/-- Every change of the configuration in `x` has an index of at most `n`. -/
def AllChangesWithin (x : Log) (n : Nat) : Prop :=
  ∀ p, p <+: x → EndsWithChange p → p.length ≤ n

/-- The conditions under which leader `i`, in state `v`, may append `entry`. -/
structure MayAppendEntry (a : Rules.State) (i : Node) (v : ServerState) (entry : Entry) : Prop where
  role : v.role = "Leader"
  term : entry.term = v.currentTerm
  change : EndsWithChange (a.log i ++ [entry]) →
    a.MayAppendConfiguration v.currentTerm entry.configuration
  applied : EndsWithChange (a.log i ++ [entry]) → ConfigurationAppliedLate →
    AllChangesWithin (a.log i) v.lastApplied

/-- A leader may always append an entry of its term that is not a configuration. -/
theorem MayAppendEntry.of_no_configuration (role : v.role = "Leader")
    (term : entry.term = v.currentTerm) (plain : entry.configuration? = none) :
    MayAppendEntry a i v entry := by
  have noChange : ¬ EndsWithChange (a.log i ++ [entry]) := by
    simp [endsWithChange_append, IsConfigurationEntry, domain, plain]
  exact ⟨role, term, (absurd · noChange), (absurd · noChange)⟩

private theorem earlierChangesWithin_append {x n} (old : EarlierChangesWithin x n)
    (change : EndsWithChange (x ++ [entry]) → AllChangesWithin x n) :
    EarlierChangesWithin (x ++ [entry]) n := by
  intro p q before within distinct pEnds qEnds
  rcases List.prefix_concat_iff.1 within with rfl | shorter
  · have inOldLog := (List.prefix_concat_iff.1 before).resolve_left distinct
    exact change qEnds p inOldLog pEnds
  · exact old p q before shorter distinct pEnds qEnds

/-- A leader appends an entry. -/
theorem ValidServer.appendEntry (V : ValidServer a i v) (I : Rules.Invariant a)
    (may : MayAppendEntry a i v entry) : ReachesWithoutCommit a i (v.appendEntry entry) := by
  obtain ⟨leads, own⟩ := V.leader may.role
  have A := Advances.append I leads own may.term may.change
  have ordered := V.indexes
  have notCandidate : v.role ≠ "Candidate" := by simp [may.role]
  have take {n} (le : n ≤ (a.log i).length) :
      (update a.log i (a.log i ++ [entry]) i).take n = (a.log i).take n := by
    simp [update, List.take_append_of_le_length le]
  have logTerm : lastTerm (a.log i ++ [entry]) ≤ v.currentTerm :=
    A.invariant.lastTerm_le (by simp [update])
  have changes {n} (le : v.lastApplied ≤ n) (late : ConfigurationAppliedLate)
      (old : EarlierChangesWithin (a.log i) n) :
      EarlierChangesWithin (update a.log i (a.log i ++ [entry]) i) n := by
    rw [update, if_pos rfl]
    exact earlierChangesWithin_append old fun change p within ends =>
      Nat.le_trans (may.applied change late p within ends) le
  refine ⟨_, A, ?_, rfl, rfl⟩
  exact {
    currentTerm := V.currentTerm
    notVoted := V.notVoted
    voted := V.voted
    ledTerms := V.ledTerms
    logTerm := by simpa [update, ServerState.appendEntry] using logTerm
    candidate := (absurd · notCandidate)
    votesGranted := V.votesGranted
    leader := fun _ => ⟨leads, by simp [update, ServerState.appendEntry]⟩
    matchIndex := fun role j other =>
      have ⟨n, matched, replica⟩ := V.matchIndex role j other
      ⟨n, matched, replica.advance A⟩
    snapshot := V.snapshot.trans (congrArg snapshotOf (take (by omega)).symm)
    log := by
      have within : v.snapshot.lastIncludedIndex ≤ (a.log i).length := by omega
      simp [update, ServerState.appendEntry, List.drop_append_of_le_length within, ← V.log]
    indexes := by
      simp [update, ServerState.appendEntry]
      omega
    committed := by
      dsimp only [ServerState.appendEntry]
      rw [take (by omega)]
      exact A.committed V.committed
    machine := V.machine.trans (congrArg machineAfter (take (by omega)).symm)
    incoming :=
      have ⟨t, c, committed, chunks⟩ := V.incoming
      ⟨t, c, A.committed committed, chunks⟩
    stored := fun async => by
      dsimp only [ServerState.appendEntry]
      rw [if_pos async, take (by omega)]
      refine ⟨by simp, fun x written => ?_⟩
      rcases List.mem_append.1 written with old | new
      · exact ((V.stored async).2 x old).advance I A A.currentTerm fun _ => rfl
      · rw [List.mem_singleton.1 new, V.log, ← List.append_assoc, List.take_append_drop]
        refine ⟨?_, Nat.le_trans logTerm (Nat.le_of_eq V.currentTerm.symm), fun t p => ?_⟩
        · simpa [update] using A.invariant.validLog i
        · simpa [update] using A.invariant.keepsAcked i t p
    changesCommitted := fun late => changes ordered.2.1 late (V.changesCommitted late)
    changesApplied := fun late role => changes (Nat.le_refl _) late (V.changesApplied late role) }

/-- A candidate that has lost has no quorum, because some member of each elected the winner. -/
private theorem LostTo.no_quorum {t l K Q} (lost : LostTo a.leaders t i l) (I : Rules.Invariant a)
    (older : lastTerm (a.log i) ≤ t) (allowed : K ∈ Rules.ConfigurationsOf a (a.log i) t)
    (quorum : IsQuorum Q K) (supports : ∀ j, j ∈ Q → Supports a t j i) : False := by
  obtain ⟨_, _, rfl, uses, _⟩ := I.usesConfiguration (I.validLog i) older allowed
  obtain ⟨_, _, _, A, _, leaderUses, _, _, elected, voted⟩ := I.electedByQuorum t l lost.leads
  rw [uses.fixed lost.fixed] at quorum
  rw [leaderUses.fixed lost.fixed] at elected
  obtain ⟨j, inA, inQ⟩ := Rules.QuorumsOverlap.self _ A Q elected quorum
  rcases (supports j inQ).2 with same | ⟨k, lostTo, other⟩
  · exact lost.other ((voted j inA).2.symm.trans same)
  · exact other ((voted j inA).2.trans (I.electionSafety t l k lost.leads lostTo.leads))

/-- A candidate with a quorum of votes becomes leader. -/
theorem ValidServer.elected {K} (V : ValidServer a i v) (I : Rules.Invariant a)
    (role : v.role = "Candidate") (uses : K ∈ Rules.ConfigurationsOf a (a.log i) v.currentTerm)
    (quorum : IsQuorum v.votesGranted K) : ReachesWithoutCommit a i (v.elected i) := by
  have notLost : ¬ ∃ l, LostTo a.leaders v.currentTerm i l := fun ⟨_, lost⟩ =>
    lost.no_quorum I V.logTerm uses quorum (V.votesGranted role)
  have fresh := (V.candidate role).1
  obtain ⟨ownVote, older⟩ := (V.candidate role).2.resolve_right notLost
  have A := Advances.becomeLeader I (Nat.zero_lt_of_lt older) fresh (by rw [ownVote]; rfl) older
    uses quorum fun j member => (V.votesGranted role j member).imp_right
      (·.resolve_right fun ⟨l, lost, _⟩ => notLost ⟨l, lost⟩)
  refine ⟨_, A, ?_, rfl, rfl⟩
  exact {
    currentTerm := V.currentTerm
    notVoted := V.notVoted
    voted := fun c vote => (V.voted c vote).advance A
    ledTerms := fun t led =>
      led.elim (V.ledTerms t) fun now => Nat.le_of_eq (congrArg Prod.fst now)
    logTerm := V.logTerm
    candidate := by simp [ServerState.elected]
    votesGranted := by simp [ServerState.elected]
    leader := fun _ => ⟨.inr rfl, by simp [update, ServerState.elected]⟩
    matchIndex := fun _ j other =>
      ⟨0, by simp [ServerState.elected, NoMatchIndex, Peers, function, other], .inl (Nat.zero_le _)⟩
    snapshot := V.snapshot
    log := V.log
    indexes := V.indexes
    committed := A.committed V.committed
    machine := V.machine
    incoming :=
      have ⟨t, c, committed, chunks⟩ := V.incoming
      ⟨t, c, A.committed committed, chunks⟩
    stored := fun async => (V.stored async).imp_right fun recoverable x written =>
      (recoverable x written).advance I A A.currentTerm fun _ => rfl
    changesCommitted := V.changesCommitted
    changesApplied := fun late _ => V.changesApplied late (by simp [role]) }

/-- A step is justified if it only takes server `i` to a state that it can reach. -/
theorem ReachesWithoutCommit.justified (reaches : ReachesWithoutCommit a i v)
    (messages : s'.messages = s.messages) (snapshot : s'.snapshot = s.snapshot)
    (server : s'.server i = v) (others : ∀ j, j ≠ i → s'.server j = s.server j) :
    Justified a s s' := by
  obtain ⟨a', A, V, commits, _⟩ := reaches
  exact ⟨i, a', A, others, server ▸ V, fun _ sent => .inl (messages ▸ sent),
    by rw [snapshot]; exact Nat.le_refl _,
    fun t => .inl (congrFun commits t), fun t => .inl (congrFun commits t)⟩

/-- The next value of `stored` for each server `j`. -/
theorem WriteLog.stored_at (h : WriteLog s s' i) (j : Node) : s'.stored j =
    if j = i ∧ AsynchronousStorage ∧ s'.log i ≠ s.log i then s.stored i ++ [s'.log i]
    else s.stored j := by
  rw [show s'.stored = _ from h]
  by_cases writes : AsynchronousStorage ∧ s'.log i ≠ s.log i
  · rw [if_pos (by exact writes)]
    simp [append, writes]
  · rw [if_neg (by exact writes), if_neg (mt And.right writes)]

namespace Refines

theorem becomeLeader (R : Refines s a) (h : BecomeLeader s s' i) : Justified a s s' := by
  have role : s.role i = "Candidate" := h.role_Candidate
  have uses := (R.server i).configurationOf_mem R.invariant (by simp [role])
  have elected := (R.server i).elected R.invariant role uses h.IsQuorum
  have others (j) (other : j ≠ i) : s'.server j = s.server j := by
    simp_step h [h.WriteLog.stored_at, other]
  by_cases noOp : LeaderNoOp
  · obtain ⟨a', first, V, firstCommits, firstVotes⟩ := elected
    obtain ⟨a'', second, V', secondCommits, secondVotes⟩ := V.appendEntry first.invariant
      (entry := { term := s.currentTerm i, value? := some nil }) (.of_no_configuration rfl rfl rfl)
    refine ReachesWithoutCommit.justified ⟨a'', first.trans second (.inr secondVotes), V',
      secondCommits.trans firstCommits, secondVotes.trans firstVotes⟩
      h.messages' h.snapshot' ?_ others
    simp_step h [h.WriteLog.stored_at, ServerState.elected, ServerState.appendEntry, append, noOp]
  · refine elected.justified h.messages' h.snapshot' ?_ others
    simp_step h [h.WriteLog.stored_at, ServerState.elected, noOp]

theorem clientRequest {command} (R : Refines s a) (h : ClientRequest s s' i command) :
    Justified a s s' := by
  have appended := (R.server i).appendEntry R.invariant
    (entry := { term := s.currentTerm i, value? := some command })
    (.of_no_configuration h.role_Leader rfl rfl)
  refine appended.justified h.messages' h.snapshot' ?_ fun j other => ?_
  · simp_step h [h.WriteLog.stored_at, ServerState.appendEntry, append]
  · simp_step h [h.WriteLog.stored_at, other]

theorem registerClient (R : Refines s a) (h : RegisterClient s s' i) : Justified a s s' := by
  have appended := (R.server i).appendEntry R.invariant
    (entry := { term := s.currentTerm i, registration? := some True })
    (.of_no_configuration h.role_Leader rfl rfl)
  refine appended.justified h.messages' h.snapshot' ?_ fun j other => ?_
  · simp_step h [h.WriteLog.stored_at, ServerState.appendEntry, append]
  · simp_step h [h.WriteLog.stored_at, other]

theorem sessionRequest {c n command} (R : Refines s a) (h : SessionRequest s s' i c n command) :
    Justified a s s' := by
  have appended := (R.server i).appendEntry R.invariant
    (entry :=
      { term := s.currentTerm i, value? := some command, clientId? := c, sequenceNum? := n })
    (.of_no_configuration h.role_Leader rfl rfl)
  refine appended.justified h.messages' h.snapshot' ?_ fun j other => ?_
  · simp_step h [h.WriteLog.stored_at, ServerState.appendEntry, append]
  · simp_step h [h.WriteLog.stored_at, other]

end Refines
