import Core.Operators
import Raft.Safety
/-!
# The behavior of the specification that explains a cluster's observations

The proof builds this behavior step by step. Its current state is reachable in the specification,
so it has the invariant that the specification's own proof established.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w w' : Node → View} {v : View} {c c' : Counts} {s : State}
  {history : List Core.Observation}

/-- The state `s` with the history variables of `past`. -/
def withHistory (s past : State) : State :=
  { s with leaders := past.leaders, committed := past.committed, readsNeed := past.readsNeed }

/-- State `s` has the servers `w` and the network `c`. -/
def Describes (s : State) (w : Node → View) (c : Counts) :=
  ∃ past, s = withHistory (specOf w c) past

/-- The specification accounts for an effect of server `i`, which is `v` after the effect's rule. -/
structure Explained (i : Node) (v : View) (c : Counts) (effect : Core.Effect) : Prop where
  send : effect._tag = "Send" → ∃ m, c.Has m ∧ effect.message = some m.ts
  apply : effect._tag = "Apply" → ∃ k entry, v.log[k]? = some entry ∧
    v.lastApplied = v.snapshot.lastIncludedIndex + k + 1 ∧
    effect.index = some ↑v.lastApplied ∧ effect.entry = some entry.ts
  read : effect._tag = "AnswerRead" → ∃ p, v.role = .leader p ∧ effect.round = some ↑p.readRound ∧
    IsQuorum (setOf (· = i) ∪ p.readAcks) v.configuration ∧
    ∃ index : Nat, effect.index = some ↑index ∧ index ≤ v.lastApplied

/-- The observed server is one of the servers in `s`, and `s` accounts for the observed effect. -/
def Shows (s : State) (o : Core.Observation) : Prop :=
  ∃ w c i, Describes s w c ∧ Coherent i (w i) ∧ o.server = (w i).ts i ∧
    ∀ effect, o.effect = some effect → Explained i (w i) c effect

/-- A finite behavior of the specification shows the observations in order, and ends in a state. -/
inductive Trace : List Core.Observation → State → Prop
  | init {s : State} : SafetyInit s → Trace [] s
  | next {history s s' : _} : Trace history s → SafetyNext s s' → Trace history s'
  | observe {history s o : _} : Trace history s → Shows s o → Trace (history ++ [o]) s

/-- A behavior can be cut off after state `n`, and continued with one step and then stuttering. -/
theorem continues {run n} (spec : SafetySpec run) (step : SafetyNext (run n) s) :
    SafetySpec fun k => if k ≤ n then run k else s := by
  refine ⟨spec.1, fun k => ?_⟩
  rcases Nat.lt_trichotomy k n with lt | rfl | gt
  · simpa only [if_pos (Nat.le_of_lt lt), if_pos (Nat.succ_le_of_lt lt)] using spec.2 k
  · simpa only [if_pos (Nat.le_refl k), if_neg (Nat.not_succ_le_self k)] using .inl step
  · simp (disch := omega) only [if_neg, and_self, or_true]

/-- A trace extends to an infinite behavior, which shows observation `k` in state `time k`. -/
theorem Trace.behavior (h : Trace history s) : ∃ run n, SafetySpec run ∧ run n = s ∧
    ∃ time : Nat → Nat, (∀ k l, k ≤ l → time k ≤ time l) ∧ (∀ k, time k ≤ n) ∧
      ∀ k o, history[k]? = some o → Shows (run (time k)) o := by
  induction h with
  | @init s init =>
    exact ⟨fun _ => s, 0, ⟨init, fun _ => .inr (by simp only [and_self])⟩, rfl, fun _ => 0, by simp⟩
  | next _ step ih =>
    obtain ⟨run, n, spec, rfl, time, ordered, bound, shows⟩ := ih
    exact ⟨_, n + 1, continues spec step, if_neg (by omega), time, ordered,
      fun k => Nat.le_succ_of_le (bound k), by simpa only [bound, if_true] using shows⟩
  | @observe history _ _ _ _ ih =>
    obtain ⟨run, n, spec, rfl, time, _, _, _⟩ := ih
    exact ⟨run, n, spec, rfl, fun k => if k < history.length then time k else n,
      by grind, by grind, by grind⟩

/-- A trace of the observations ends with the servers `w` and the network `c`. -/
def Models (history : List Core.Observation) (w : Node → View) (c : Counts) : Prop :=
  ∃ past, Trace history (withHistory (specOf w c) past)

/-- `Next` does not mention the history variables. -/
private theorem next_withHistory {s' past past'} (h : Next s s') :
    Next (withHistory s past) (withHistory s' past') := by
  cases s; cases s'; cases past; cases past'
  dsimp only [withHistory]
  exact h

/-- Any step of `Next` extends a trace, because `Record` only computes the history variables. -/
theorem Models.next (M : Models history w c) (h : Next (specOf w c) (specOf w' c')) :
    Models history w' c' := by
  obtain ⟨past, trace⟩ := M
  let s' := specOf w' c'
  let ahead := filter univ fun i => Min (s'.commitIndex i) (LastIndex s' i) > past.committed.length
  exact ⟨{ s' with
    leaders := past.leaders ∪
      image (filter univ fun j => s'.role j = "Leader") fun i => (s'.currentTerm i, i)
    committed := if ahead = ∅ then past.committed
      else past.committed ++ CommittedBy past s' (choose ahead fun _ => True)
    readsNeed := fun i => if s'.readIndex i = 0 then 0
      else if s'.readRound i > (specOf w c).readRound i then past.committed.length
      else past.readsNeed i }, trace.next ⟨next_withHistory h, rfl, rfl, rfl⟩⟩

theorem Models.refines (M : Models history w c) : ∃ a, Refines (specOf w c) a := by
  obtain ⟨past, trace⟩ := M
  obtain ⟨run, n, spec, now, _⟩ := trace.behavior
  obtain ⟨a, R, _⟩ := now ▸ spec.refines assumptions n
  exact ⟨a, { R with }⟩

theorem lastTerm_append_take {p x : List Entry} {k} (le : k ≤ x.length) :
    Rules.lastTerm (p ++ x.take k) = termOf (Rules.lastTerm p) x k := by
  cases k with
  | zero => simp [termOf]
  | succ k =>
    rw [← List.take_length_add_append, Rules.lastTerm_take (by omega) (by simp; omega),
      app_list (by omega) (by simp; omega)]
    simp [termOf, List.getElem?_eq_getElem le]

/-- The whole log of a server is the prefix that its snapshot replaces, and then its log. -/
theorem compacted_prefix {a} (R : Refines (specOf w c) a) (i) :
    ∃ p, (w i).snapshot = snapshotOf p ∧ a.log i = p ++ (w i).log :=
  ⟨_, (R.server i).snapshot,
    (List.take_append_drop _ _).symm.trans (congrArg _ (R.server i).log.symm)⟩

theorem Models.facts (M : Models history w c) (i) : Facts (w i) := by
  obtain ⟨a, R⟩ := M.refines
  obtain ⟨p, snapshot, whole⟩ := compacted_prefix R i
  have valid := whole ▸ R.invariant.validLog i
  have part {x} (k) (h : a.ValidLog (p ++ x)) : a.ValidLog (p ++ x.take k) :=
    h.of_prefix (by simp [List.take_prefix])
  have index : (w i).snapshot.lastIncludedIndex = p.length := snapshot ▸ rfl
  have term : (w i).snapshot.lastIncludedTerm = Rules.lastTerm p := snapshot ▸ rfl
  refine ⟨?_, fun zero => ?_, fun k l le high => ?_, fun x mem k inStored inLog same => ?_⟩
  · simpa [State.server, specOf, whole, index] using (R.server i).indexes
  · rw [snapshot, List.length_eq_zero_iff.1 (index.symm.trans zero)]
    simp [snapshotOf, NoSnapshot, configurationAfter, machineAfter]
  · rw [term, ← lastTerm_append_take high, ← lastTerm_append_take (by omega)]
    exact (part l valid).sorted (by simp [List.take_prefix_take_left le])
  · have stored : a.ValidLog (p ++ x) := by
      simpa [State.server, specOf, whole, index] using
        (((R.server i).stored (by grind [View.stored])).2 x mem).valid
    rw [term, ← lastTerm_append_take inStored, ← lastTerm_append_take inLog] at same
    have length : (p ++ x.take k).length = (p ++ (w i).log.take k).length := by simp [*]
    exact List.append_cancel_left ((prefix_of_shorter (part k stored).inLeaderLog
      (same ▸ (part k valid).inLeaderLog) (Nat.le_of_eq length)).eq_of_length length)

end Simulation
