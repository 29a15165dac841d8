import Raft.Frame
/-!
# Changes to the variables of one server

Each lemma in this file changes a few variables of a server and shows that the history still
justifies its state. The actions on logs and snapshots are sequences of these changes.
-/
open Tla Classical
open Rules (Log lastTerm Advances update)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a a' : Rules.State} {i j : Node} {v : ServerState}
  {m : Message} {x y : Log} {t k n : Nat}

/-- The history `a` justifies every message that the step from `s` to `s'` sends. -/
def SendsValid (a : Rules.State) (s s' : State) : Prop :=
  ∀ m, m ∈ domain s'.messages → m ∈ domain s.messages ∨ ValidMessage a m

theorem SendsValid.of_eq (h : s'.messages = s.messages) : SendsValid a s s' :=
  fun _ mem => .inl (h ▸ mem)

theorem SendsValid.of_send (h : Send s s' m) (valid : ValidMessage a m) : SendsValid a s s' := by
  intro other mem
  rw [h] at mem
  exact (mem_withMessage mem).imp_right fun (same : other = m) => same ▸ valid

theorem SendsValid.of_discard (h : Discard s s' m) : SendsValid a s s' := by
  intro other mem
  rw [h] at mem
  exact .inl (mem_withoutMessage mem)

theorem SendsValid.of_reply {request} (h : Reply s s' m request) (valid : ValidMessage a m) :
    SendsValid a s s' := by
  intro other mem
  rw [h] at mem
  exact (mem_withMessage (mem_withoutMessage mem)).imp_right
    fun (same : other = m) => same ▸ valid

/-- A step is justified if it gives one server a valid state. -/
theorem Justified.of_update (A : Advances i a a') (V : ValidServer a' i v)
    (messages : SendsValid a' s s') (step : ∀ j, s'.server j = update s.server i v j)
    (snapshot : LastIncluded s i ≤ v.snapshot.lastIncludedIndex := by exact Nat.le_refl _)
    (commits : a'.leaderCommit = a.leaderCommit := by first | rfl | assumption) :
    Justified a s s' := by
  obtain rfl : s'.server i = v := (step i).trans (if_pos rfl)
  exact ⟨i, a', A, fun j other => (step j).trans (if_neg other), V, messages, snapshot,
    fun t => .inl (congrFun commits t), fun t => .inl (congrFun commits t)⟩

/-- A step is justified if it changes only messages and variables that safety ignores. -/
theorem Refines.of_same_servers (R : Refines s a) (i : Node) (messages : SendsValid a s s')
    (same : ∀ j, s'.server j = s.server j) : Justified a s s' := by
  refine .of_update (.refl R.invariant) (R.server i) messages fun j => ?_
  by_cases own : j = i <;> simp [update, same, own]

theorem EarlierChangesWithin.weaken (h : EarlierChangesWithin x k) (pre : y <+: x) (le : k ≤ n) :
    EarlierChangesWithin y n :=
  fun p q pq qy ne hp hq => Nat.le_trans (h p q pq (qy.trans pre) ne hp hq) le

theorem earlierChangesWithin_length : EarlierChangesWithin x x.length :=
  fun _ _ pq qx _ _ _ => (pq.trans qx).length_le

namespace ValidServer
variable (V : ValidServer a i v)
include V

theorem committed_take (le : n ≤ v.commitIndex) : a.Committed v.currentTerm ((a.log i).take n) :=
  V.committed.mono (Nat.le_refl _) (List.take_prefix_take_left le)

theorem recoverable_log (I : Rules.Invariant a) : Recoverable a i (a.log i) :=
  ⟨I.validLog i, V.currentTerm ▸ V.logTerm, I.keepsAcked i⟩

theorem set_follower (votes matched) :
    ValidServer a i { v with role := "Follower", votesGranted := votes, matchIndex := matched } :=
  { V with
    candidate := by simp
    votesGranted := by simp
    leader := by simp
    matchIndex := by simp
    changesApplied := by simp }

theorem raise_matchIndex (replica : IsReplica a v.currentTerm j n) :
    ValidServer a i
      { v with matchIndex := except v.matchIndex j (max (app v.matchIndex j) n) } := by
  refine { V with matchIndex := fun leads peer other => ?_ }
  obtain ⟨old, found, oldReplica⟩ := V.matchIndex leads peer other
  by_cases same : peer = j
  · subst same
    refine ⟨max old n, by simp [except, app, found], ?_⟩
    dsimp only
    rw [Nat.max_def]
    split <;> assumption
  · exact ⟨old, by simp [except, same, found], oldReplica⟩

theorem raise_commitIndex (ge : v.commitIndex ≤ n) (le : n ≤ (a.log i).length)
    (committed : a.Committed v.currentTerm ((a.log i).take n)) :
    ValidServer a i { v with commitIndex := n } :=
  { V with
    indexes := ⟨V.indexes.1, Nat.le_trans V.indexes.2.1 ge, le⟩
    committed
    changesCommitted := fun late => (V.changesCommitted late).weaken (List.prefix_refl _) ge }

theorem raise_lastApplied (ge : v.lastApplied ≤ n) (le : n ≤ v.commitIndex) :
    ValidServer a i { v with lastApplied := n, machine := machineAfter ((a.log i).take n) } :=
  { V with
    indexes := ⟨Nat.le_trans V.indexes.1 ge, le, V.indexes.2.2⟩
    machine := rfl
    changesApplied := fun late role => (V.changesApplied late role).weaken (List.prefix_refl _) ge }

/-- The server forgets which entries after its snapshot are committed. -/
theorem reset_commitIndex (early : ¬ ConfigurationAppliedLate) :
    ValidServer a i { v with
      commitIndex := v.snapshot.lastIncludedIndex, lastApplied := v.snapshot.lastIncludedIndex,
      machine := v.snapshot.machine } :=
  have ⟨compacted, applied, committed⟩ := V.indexes
  { V with
    indexes := ⟨Nat.le_refl _, Nat.le_refl _, by dsimp only; omega⟩
    committed := V.committed_take (Nat.le_trans compacted applied)
    machine := congrArg Snapshot.machine V.snapshot
    changesCommitted := fun late => absurd late early
    changesApplied := fun late => absurd late early }

theorem set_incoming {incoming : PartialSnapshot}
    (valid : ∃ t c, a.Committed t c ∧ c.length = incoming.lastIncludedIndex ∧
      incoming.data <+: DataOf (machineAfter c)) : ValidServer a i { v with incoming } :=
  { V with incoming := valid }

theorem clear_incoming : ValidServer a i { v with incoming := NoIncomingSnapshot } :=
  V.set_incoming ⟨0, [], Rules.committed_nil, rfl, List.nil_prefix⟩

/-- The server starts to write its log, or drops writes that are in progress. -/
theorem set_stored (I : Rules.Invariant a) (stored : List Log)
    (known : AsynchronousStorage → stored ≠ [] ∧ ∀ x, x ∈ stored → x ∈ v.stored ∨ x = v.log) :
    ValidServer a i { v with stored } := by
  refine { V with stored := fun async => ⟨(known async).1, fun x mem => ?_⟩ }
  rcases (known async).2 x mem with old | rfl
  · exact (V.stored async).2 x old
  · simpa [V.log] using V.recoverable_log I

/-- A follower replaces its whole log with a log `x` that has its committed entries. -/
theorem set_log (I : Rules.Invariant a) (follower : v.role = "Follower")
    (recoverable : Recoverable a i x) (keeps : (a.log i).take v.commitIndex <+: x)
    (ge : v.commitIndex ≤ n) (le : n ≤ x.length) (committed : a.Committed v.currentTerm (x.take n))
    (changes : ConfigurationAppliedLate → EarlierChangesWithin x n) :
    ∃ a', Advances i a a' ∧ a'.leaderCommit = a.leaderCommit ∧ a'.log i = x ∧
      ValidServer a' i { v with log := x.drop v.snapshot.lastIncludedIndex, commitIndex := n } := by
  obtain ⟨logs, rfl, A⟩ : ∃ logs : Node → Log, logs i = x ∧
      Advances i a { a with log := logs, commitIndex := update a.commitIndex i 0 } :=
    ⟨update a.log i x, if_pos rfl, .replaceLog I recoverable.valid recoverable.keepsAcked⟩
  have ⟨compacted, applied, within⟩ := V.indexes
  have same (k) (le : k ≤ v.commitIndex) : (logs i).take k = (a.log i).take k := by
    have := take_of_prefix ((List.take_prefix_take_left le).trans keeps)
    rwa [length_take (by omega)] at this
  have base := same _ (Nat.le_trans compacted applied)
  refine ⟨_, A, rfl, rfl, ?_⟩
  exact { V with
    logTerm := V.currentTerm ▸ recoverable.term
    candidate := by simp [follower]
    leader := by simp [follower]
    snapshot := V.snapshot.trans (congrArg snapshotOf base.symm)
    log := rfl
    indexes := ⟨compacted, Nat.le_trans applied ge, le⟩
    committed
    machine := V.machine.trans (congrArg machineAfter (same _ applied).symm)
    stored := fun async => (V.stored async).imp_right fun all y mem => by
      dsimp only
      rw [base]
      exact ⟨A.validLog (all y mem).valid, (all y mem).term, (all y mem).keepsAcked⟩
    changesCommitted := changes
    changesApplied := by simp [follower] }

/-- The history gains acknowledgments and commits, and every stored log keeps what it must. -/
theorem extend_history {acknowledged leaderCommit}
    (A : Advances i a { a with acknowledged, leaderCommit })
    (keeps : AsynchronousStorage → ∀ x, x ∈ v.stored →
      Rules.State.KeepsAcked { a with acknowledged, leaderCommit } i
        ((a.log i).take v.snapshot.lastIncludedIndex ++ x)) :
    ValidServer { a with acknowledged, leaderCommit } i v :=
  { V with
    matchIndex := fun leads j other => (V.matchIndex leads j other).imp fun _ =>
      And.imp_right (·.advance A)
    committed := A.committed V.committed
    incoming := have ⟨t, c, committed, rest⟩ := V.incoming; ⟨t, c, A.committed committed, rest⟩
    stored := fun async => (V.stored async).imp_right fun all x mem =>
      ⟨A.validLog (all x mem).valid, (all x mem).term, keeps async x mem⟩ }

/-- The server acknowledges a prefix `p` of its leader's log that is in every stored log. -/
theorem acknowledge_durable {p} (I : Rules.Invariant a) (hasLeader : a.HasLeader v.currentTerm)
    (stores : p <+: a.log i) (isLeaders : p <+: a.leaderLog v.currentTerm)
    (durable : AsynchronousStorage → ∀ x, x ∈ v.stored →
      p <+: (a.log i).take v.snapshot.lastIncludedIndex ++ x) :
    ∃ a', Advances i a a' ∧ a'.leaderCommit = a.leaderCommit ∧ a'.log = a.log ∧
      a'.votes = a.votes ∧ p.length ≤ a'.acknowledged v.currentTerm i ∧ ValidServer a' i v := by
  have A := Advances.acknowledge I hasLeader V.currentTerm stores isLeaders
  refine ⟨_, A, rfl, rfl, rfl, by simp [update, Nat.le_max_right], V.extend_history A ?_⟩
  intro async x mem t q ⟨inLog, acked⟩ ownTerm
  by_cases old : q.length ≤ a.acknowledged t i
  · exact ((V.stored async).2 x mem).keepsAcked t q ⟨inLog, old⟩ ownTerm
  obtain ⟨current, shorter⟩ : t = v.currentTerm ∧ q.length ≤ p.length := by
    by_cases current : t = v.currentTerm
    · simp [update, current] at acked old
      omega
    · simp [update, current, old] at acked
  exact .inl ((prefix_of_shorter (current ▸ inLog) isLeaders shorter).trans (durable async x mem))

end ValidServer
