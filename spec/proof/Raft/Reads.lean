import Raft.ReadRounds
import Raft.Safety
import Raft.Sending
/-!
# ReadIndex never serves a stale read

The argument is that of dissertation §6.4. Let `start` be the history when a read round began.

1. No message carries the number of a round before the round begins. So a server that confirms the
   round had not left the leader's term at `start`.
2. A quorum of such servers overlaps the quorum that elects the next leader, even if the membership
   changes during the round. So there was no later leader at `start`.
3. The leader had committed an entry of its own term, so its read index covers every entry that was
   committed at `start`.
-/
open Tla Classical
open Rules (lastTerm Advances)
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' start : Rules.State} {i k : Node} {t round : Nat}

/-- The history `a` extends the history `start`. -/
structure Precedes (start a : Rules.State) : Prop where
  invariant : Rules.Invariant start
  committed : ∀ {t c}, start.Committed t c → a.Committed t c
  superseded : ∀ {t p}, lastTerm p = t → start.Superseded t p → a.Superseded t p
  validLog : ∀ {x}, start.ValidLog x → a.ValidLog x
  currentTerm : ∀ j, start.currentTerm j ≤ a.currentTerm j

theorem Precedes.refl (I : Rules.Invariant a) : Precedes a a :=
  ⟨I, id, fun _ => id, id, fun _ => Nat.le_refl _⟩

theorem Precedes.advance (P : Precedes start a) (A : Advances i a a') : Precedes start a' where
  invariant := P.invariant
  committed h := A.committed (P.committed h)
  superseded term h := A.superseded term (P.superseded term h)
  validLog h := A.validLog (P.validLog h)
  currentTerm j := Nat.le_trans (P.currentTerm j) <|
    if own : j = i then own ▸ A.currentTerm else Nat.le_of_eq (A.otherState j own).1.symm

/-- Step 2: there was no later leader while a quorum `Q` had not left term `t`. -/
theorem Precedes.no_later_leader {K Q} (P : Precedes start a) (I : Rules.Invariant a)
    (leader : a.HasLeader t) (allowed : K ∈ Rules.ConfigurationsOf a (a.leaderLog t) t)
    (quorum : Rules.IsQuorum Q K) (stayed : ∀ j, j ∈ Q → start.currentTerm j ≤ t) (u) :
    t < u → ¬ start.HasLeader u := by
  obtain ⟨g, c, rfl, uses, v, _, committed⟩ :=
    I.usesConfiguration (I.validLeaderLog t) (I.leaderLogTerms t) allowed
  induction u using Nat.strongRecOn with | _ u ih
  intro later ⟨i, leads⟩
  obtain ⟨e, _, d, _, ⟨_, has, older⟩, laterUses, _, ⟨w, _, laterCommitted⟩, elected, voted⟩ :=
    P.invariant.electedByQuorum u i leads
  -- Each of the two leaders has the committed entries that justify the other's configuration.
  have earlierHas : d <+: a.leaderLog t := by
    by_cases empty : d = []
    · simp [empty]
    have led := P.invariant.hasLeader (laterCommitted.trans (Rules.committed_prefix start w)) empty
    exact I.leader_has_committed (P.committed ⟨w, Nat.le_refl _, laterCommitted⟩)
      (Nat.le_of_not_lt (ih w (by omega) · led)) leader
  have laterHas : c <+: e := by
    refine committed.trans ?_
    by_cases zero : a.leaderCommit v = 0
    · simp [Rules.State.committed, zero]
    have ownTerm := I.commitOwnTerm v (by omega)
    refine older _ (byContradiction fun lacks => ?_) (by omega)
    obtain ⟨_, after, led, stillLacks⟩ := P.superseded ownTerm ⟨u, by omega, ⟨i, leads⟩, lacks⟩
    exact stillLacks (I.leaderCompleteness v _ after led)
  obtain ⟨j, confirmed, voter⟩ := uses.overlap laterUses (I.validLeaderLog t)
    (P.validLog ((P.invariant.validLeaderLog u).of_prefix has)) laterHas earlierHas _ _ quorum
    elected
  have := (P.invariant.vote u j (voted j voter).1).1
  have := stayed j confirmed
  omega

private theorem Refines.leads (R : Refines s a) (role : s.role i = "Leader") :
    (s.currentTerm i, i) ∈ a.leaders :=
  ((R.server i).leader role).1

private theorem Refines.same_leader (R : Refines s a) (first : s.role i = "Leader")
    (second : s.role k = "Leader") (term : s.currentTerm i = s.currentTerm k) : i = k :=
  R.invariant.electionSafety _ _ _ (R.leads first) (term ▸ R.leads second)

/-! ## The invariant -/

/-- The leader of term `t` has begun the given round, or has stepped down. -/
structure Begun (s : State) (a : Rules.State) (t round : Nat) : Prop where
  elected : a.HasLeader t
  reached : ∀ i, s.role i = "Leader" → s.currentTerm i = t → round ≤ s.readRound i

theorem Begun.of_le {earlier} (B : Begun s a t round) (le : earlier ≤ round) :
    Begun s a t earlier :=
  ⟨B.elected, fun i role term => Nat.le_trans le (B.reached i role term)⟩

theorem Refines.begun (R : Refines s a) (role : s.role i = "Leader") :
    Begun s a (s.currentTerm i) (s.readRound i) :=
  ⟨⟨i, R.leads role⟩, fun _ other term => R.same_leader other role term ▸ Nat.le_refl _⟩

/-- Leader `i` has waiting reads, and `start` was the history when their round began. -/
structure Waiting (s : State) (a start : Rules.State) (i : Node) : Prop where
  role : s.role i = "Leader"
  precedes : Precedes start a
  /-- The read index is high enough, unless the leader had already been replaced. -/
  current : (∀ u, s.currentTerm i < u → ¬ start.HasLeader u) → s.readsNeed i ≤ s.readIndex i
  /-- The servers that the leader counts had not left its term. -/
  counted : ∀ j, j ∈ s.readAcks i → start.currentTerm j ≤ s.currentTerm i
  /-- Neither had the servers whose confirmations are still in the network. -/
  inFlight : ∀ m, IsConfirmation s i m → start.currentTerm m.source ≤ s.currentTerm i

/-- The history `a` justifies the read rounds of all leaders and messages. -/
structure ValidReads (s : State) (a : Rules.State) : Prop where
  /-- A leader does not forget which entries it has committed. -/
  ownCommits : ReadIndex → ∀ i, s.role i = "Leader" →
    a.leaderCommit (s.currentTerm i) ≤ s.commitIndex i
  /-- No message carries a round that is yet to begin. -/
  messages : ∀ m, m ∈ domain s.messages →
    m.type = "AppendEntriesRequest" ∨ m.type = "AppendEntriesResponse" ∧ 0 < m.readRound →
    Begun s a m.term m.readRound
  waiting : ∀ i, 0 < s.readIndex i → ∃ start, Waiting s a start i

/-- The conditions on the read round of a new message. -/
structure MaySendRound (s : State) (a : Rules.State) (m : Message) : Prop where
  request : m.type = "AppendEntriesRequest" → Begun s a m.term m.readRound
  response : m.type = "AppendEntriesResponse" → 0 < m.readRound →
    m.term = s.currentTerm m.source ∧ Begun s a m.term m.readRound

/-- The proof obligation for each action, in addition to `Justified`. -/
structure RespectsReads (a : Rules.State) (s s' : State) : Prop where
  servers : ∀ i, KeepsRound s s' i ∨ BeginReadRound s s' i
  messages : SendsOnly (MaySendRound s a) s s'

/-! ## Every step preserves the invariant -/

/-- A leader keeps its term, round and commits, and a new leader is the first of its term. -/
private theorem RespectsReads.leader (S : RespectsReads a s s') (R : Refines s a)
    (J : Justifies k a a' s s') (role : s'.role i = "Leader") :
    s'.currentTerm i = s.currentTerm i ∧ s.readRound i ≤ s'.readRound i ∧
      (ReadIndex → s.commitIndex i ≤ s'.commitIndex i) ∧
      (a.HasLeader (s.currentTerm i) → s.role i = "Leader") := by
  rcases S.servers i with keeps | h
  · obtain ⟨term, round, before, commits⟩ := keeps.leader role
    refine ⟨term, by omega, commits, fun ⟨j, leads⟩ => before.resolve_right fun candidate => ?_⟩
    obtain rfl := J.advances.invariant.electionSafety _ j i (J.advances.leaders _ leads)
      (term ▸ (R.step J).leads role)
    exact ((R.server j).candidate candidate).1 leads
  · exact ⟨by rw [h.currentTerm'], by simp [h.readRound'], by simp [h.commitIndex'],
      fun _ => h.role_Leader⟩

theorem Begun.step (B : Begun s a t round) (R : Refines s a) (J : Justifies k a a' s s')
    (S : RespectsReads a s s') : Begun s' a' t round := by
  refine ⟨B.elected.imp fun _ => J.advances.leaders _, fun i role term => ?_⟩
  obtain ⟨sameTerm, grows, _, led⟩ := S.leader R J role
  obtain rfl := sameTerm.symm.trans term
  exact Nat.le_trans (B.reached i (led B.elected) rfl) grows

private theorem Record.readsNeed_at (h : Record s s') (waits : 0 < s'.readIndex i) :
    s'.readsNeed i =
      if s.readRound i < s'.readRound i then s.committed.length else s.readsNeed i :=
  (congrFun h.readsNeed' i).trans (if_neg (Nat.ne_of_gt waits))

namespace ValidReads

theorem init (h : Init s) : ValidReads s emptyHistory where
  ownCommits _ _ _ := Nat.zero_le _
  messages m sent := absurd rfl (h.messages_NoMessages ▸ sent : m ∈ domain NoMessages)
  waiting := by simp [h.readIndex_Server]

variable (D : ValidReads s a) (R : Refines s a)
include D R

/-- Step 3: the latest leader knows of every commit once it has committed in its own term. -/
theorem knows_commits (H : Records s a) (option : ReadIndex) (role : s.role i = "Leader")
    (ownTerm : TermAt s i (s.commitIndex i) = s.currentTerm i)
    (latest : ∀ u, s.currentTerm i < u → ¬ a.HasLeader u) :
    s.committed.length ≤ s.commitIndex i := by
  have V := R.server i
  have I := R.invariant
  have ordered := V.indexes_ordered
  obtain ⟨_, u, _, within⟩ := H.committedLog
  rw [← s.committedLog_length]
  by_cases empty : s.committedLog = []
  · simp [empty]
  have inLog := within.trans (Rules.committed_prefix a u)
  have le : u ≤ s.currentTerm i := Nat.le_of_not_lt (latest u · (I.hasLeader inLog empty))
  by_cases same : u = s.currentTerm i
  · exact Nat.le_trans (List.prefix_take_iff.1 within).2 (same ▸ D.ownCommits option i role)
  have has : s.committedLog <+: a.log i :=
    (V.leader role).2 ▸ I.leader_has_committed ⟨u, Nat.le_refl _, within⟩ le ⟨i, R.leads role⟩
  rw [V.termAt_eq (by omega) (by omega)] at ownTerm
  have := I.lastTerm_le inLog
  exact (List.prefix_take_iff.1
    ((I.validLog i).earlier has (List.take_prefix (s.commitIndex i) _) (by omega))).2

private theorem begin_round (H : Records s a) (A : Advances k a a') (record : Record s s')
    (h : BeginReadRound s s' i) (waits : 0 < s'.readIndex i) : Waiting s' a' a i where
  role := h.role' ▸ h.role_Leader
  precedes := (Precedes.refl R.invariant).advance A
  current := by
    simpa [record.readsNeed_at waits, h.readRound', h.readIndex', h.currentTerm']
      using D.knows_commits R H h.ReadIndex h.role_Leader h.TermAt_commitIndex
  counted := by simp [h.readAcks', NoAcks]
  inFlight m C := by
    have old := (D.messages m (h.messages' ▸ C.sent) (.inr ⟨C.type, C.positive⟩)).reached i
      h.role_Leader (by rw [C.term, h.currentTerm'])
    have new : m.readRound = s.readRound i + 1 := by simp [C.round, h.readRound']
    omega

private theorem keep_round (A : Advances k a a') (record : Record s s') (S : RespectsReads a s s')
    (h : KeepsRound s s' i) (waits : 0 < s'.readIndex i) : ∃ start, Waiting s' a' start i := by
  obtain ⟨index, stays⟩ := h.readIndex.resolve_left (by omega)
  obtain ⟨start, W⟩ := D.waiting i (by omega)
  obtain ⟨term, round, _⟩ := h.leader (stays W.role)
  refine ⟨start, stays W.role, W.precedes.advance A, ?_, fun j counted => ?_, fun m C => ?_⟩
  · rw [record.readsNeed_at waits, if_neg (by omega), term, index]
    exact W.current
  · rcases h.readAcks j counted with old | ⟨m, C, rfl⟩
    · exact term ▸ W.counted j old
    · exact term ▸ W.inFlight m C
  rcases S.messages m C.sent with old | new
  · exact term ▸ W.inFlight m ⟨old, C.type, C.term.trans term, C.round.trans round, C.positive⟩
  · rw [← C.term, (new.response C.type C.positive).1]
    exact Nat.le_trans (W.precedes.currentTerm _) (Nat.le_of_eq (R.server _).currentTerm)

theorem step (H : Records s a) (J : Justifies k a a' s s') (record : Record s s')
    (S : RespectsReads a s s') : ValidReads s' a' where
  ownCommits option i role := by
    obtain ⟨term, _, commits, led⟩ := S.leader R J role
    by_cases same : a'.leaderCommit (s'.currentTerm i) = a.leaderCommit (s'.currentTerm i)
    · rw [same, term]
      by_cases elected : a.HasLeader (s.currentTerm i)
      · exact Nat.le_trans (D.ownCommits option i (led elected)) (commits option)
      · exact Nat.le_trans (R.invariant.commitWithinLog _)
          (by simp [R.invariant.noLeaderNoLog _ elected])
    · have ⟨committer, sameTerm⟩ := (J.committer _).resolve_left same
      obtain rfl := (R.step J).same_leader role committer sameTerm
      exact ((J.commits _).resolve_left same).1
  messages m sent carries := by
    refine Begun.step ?_ R J S
    rcases S.messages m sent with old | new
    · exact D.messages m old carries
    · exact carries.elim new.request fun ⟨type, positive⟩ => (new.response type positive).2
  waiting i waits := (S.servers i).elim (D.keep_round R J.advances record S · waits)
    fun h => ⟨a, D.begin_round R H J.advances record h waits⟩

theorem next (h : Next s s') : RespectsReads a s s' := by
  refine ⟨(KeepsRound.next · h), fun m sent => (h.sends m sent).imp_right fun new => ⟨?_, ?_⟩⟩
  · intro type
    obtain ⟨role, term, round, _⟩ := new.request type
    exact term ▸ round ▸ R.begun role
  · intro type positive
    obtain ⟨current, request, received, isRequest, term, round⟩ := new.response type positive
    exact ⟨current, term ▸ round ▸ D.messages request received (.inl isRequest)⟩

/-- The invariant implies `ReadsAreCurrent`. -/
theorem serveRead (h : ServeRead s s' i) : s.readsNeed i ≤ s.lastApplied i := by
  have V := R.server i
  obtain ⟨start, W⟩ := D.waiting i h.readIndex
  have ownLog : a.log i = a.leaderLog (s.currentTerm i) := (V.leader W.role).2
  refine Nat.le_trans (W.current ?_) h.lastApplied_readIndex
  refine W.precedes.no_later_leader R.invariant ⟨i, R.leads W.role⟩
    (ownLog ▸ V.configurationOf_mem R.invariant (by simp [W.role])) h.IsConfirmed ?_
  rintro j ((rfl : j = i) | counted)
  · exact Nat.le_trans (W.precedes.currentTerm j) (Nat.le_of_eq V.currentTerm)
  · exact W.counted j counted

end ValidReads

variable {run : Nat → State}

theorem SafetySpec.validReads (spec : SafetySpec run) (assumptions : Assumptions) (n) :
    ∃ a, Refines (run n) a ∧ Records (run n) a ∧ ValidReads (run n) a := by
  induction n with
  | zero =>
    have init : SafetyInit (run 0) := spec.1
    exact ⟨emptyHistory, .init init.Init, .init init, .init init.Init⟩
  | succ n ih =>
    obtain ⟨a, R, H, D⟩ := ih
    rcases spec.next_or_stutters n with step | same
    · obtain ⟨i, a', J⟩ := R.next assumptions step.Next
      exact ⟨a', R.step J, H.step R J step.Record, D.step R H J step.Record (D.next R step.Next)⟩
    · rw [same]
      exact ⟨a, { R with }, { H with }, D.ownCommits,
        fun m sent carries => { D.messages m sent carries with },
        fun i waits => (D.waiting i waits).imp fun _ W =>
          { W with inFlight := fun m C => W.inFlight m { C with } }⟩

theorem SafetySpec.readsAreCurrent (spec : SafetySpec run) (assumptions : Assumptions) :
    ReadsAreCurrent run := fun n =>
  have ⟨_, R, _, D⟩ := spec.validReads assumptions n
  .inl fun _ _ => D.serveRead R
