import Core.Behaviors
import Core.Properties
import Core.Refinement
import Core.StateMachine
/-!
# A trace implies refinement and Figure 3

The specification's properties are about single states, but the core's compare states from different
times. The history of the safety rules only grows, so its last value accounts for all of them.
-/
open Tla Classical Raft
open Rules (Log lastTerm)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i j : Node} {w : Node → View} {v v' : View} {c : Counts} {s : State}
  {history : List Core.Observation} {o : Core.Observation} {a a' : Rules.State} {x y : Log}
  {index : Int} {entry : Core.Entry}

/-! ## Refinement -/

theorem configurationOf_withHistory {past} (applied : (w i).lastApplied ≤ (w i).lastIndex) :
    ConfigurationOf (withHistory (specOf w c) past) i = (w i).configuration := by
  suffices ConfigurationOf (stateAt w i (w i) c) i = (w i).configuration by
    rwa [stateAt, put_same] at this
  by_cases late : ConfigurationAppliedLate <;> simp [ConfigurationOf, View.configuration,
    View.effectiveIndex, late, latestConfiguration_spec, applied]

private theorem Tracks.represents {p past} (T : Tracks i (w i) p)
    (applied : (w i).lastApplied ≤ (w i).lastIndex) (role : (w i).role = .leader p) :
    Core.RepresentsLeader (withHistory (specOf w c) past) i (Role.leader p).ts := by
  constructor
  case peers =>
    intro j value known
    rw [configurationOf_withHistory applied] at known
    have tracked : j ∈ p.peers := by
      rcases known with key | ⟨member, other⟩
      · simpa using T.matchIndex.keys _ key
      · exact T.members _ (Nat.le_refl _) j member other
    have other : j ≠ i := fun same => T.notItself (same ▸ tracked)
    obtain ⟨next, stores, close⟩ := T.nextIndex
    simpa [value, withHistory, specOf, role, other, LastIncluded, Int.natCast_inj,
      T.matchIndex.lookup j tracked, T.snapshotOffset.lookup j tracked, T.roundEnd.lookup j tracked,
      stores.lookup j tracked] using (close j tracked).2
  all_goals simp [withHistory, specOf, role]

private theorem Coherent.represents {past} (coherent : Coherent i (w i))
    (applied : (w i).lastApplied ≤ (w i).lastIndex) :
    Core.RepresentsServer (withHistory (specOf w c) past) i ((w i).ts i) := by
  constructor
  case leader =>
    intro leads
    obtain ⟨p, role⟩ := Role.of_leader leads
    simpa only [View.ts_fields, role] using (coherent.tracks role).represents applied role
  all_goals dsimp only [withHistory, specOf, View.ts]
  case incoming => cases (w i).incoming <;> simp
  all_goals cases (w i).role <;> simp

private theorem Explained.represents {past effect} (E : Explained i (w i) c effect)
    (applied : (w i).lastApplied ≤ (w i).lastIndex) :
    Core.RepresentsEffect (withHistory (specOf w c) past) i effect where
  send tag := (E.send tag).imp fun _ => .imp_left fun sent => by
    simpa [withHistory, specOf] using sent.inFlight
  apply tag := by
    obtain ⟨k, entry, found, applied, index, same⟩ := E.apply tag
    obtain ⟨within, rfl⟩ := List.getElem?_eq_some_iff.1 found
    refine ⟨index, ?_⟩
    simp [same, EntryAt, LastIncluded, withHistory, specOf, applied, Nat.add_assoc,
      app_list (Nat.le_add_left 1 k) within]
  read tag := by
    obtain ⟨p, role, read⟩ := E.read tag
    rw [IsConfirmed, configurationOf_withHistory applied]
    simp [withHistory, specOf, role, read]

/-- Some behavior of the specification represents the observations, in order. -/
theorem Trace.represented (h : Trace history s) :
    ∃ (run : Nat → State) (time : Nat → Nat), SafetySpec run ∧ (∀ k l, k ≤ l → time k ≤ time l) ∧
      ∀ k o, history[k]? = some o → Core.Represents (run (time k)) o := by
  obtain ⟨run, _, spec, _, time, ordered, _, shows⟩ := h.behavior
  refine ⟨run, time, spec, ordered, fun k o observed => ?_⟩
  obtain ⟨w, c, i, ⟨past, state⟩, coherent, server, explained⟩ := shows k o observed
  obtain ⟨a, R, _⟩ := state ▸ spec.refines assumptions (time k)
  have ⟨_, committed, stored⟩ := (R.server i).indexes
  have applied := Nat.le_trans committed stored
  rw [← (R.server i).lastIndex_eq] at applied
  rw [state]
  exact ⟨i, server ▸ coherent.represents applied,
    fun e performed => (explained e performed).represents applied⟩

/-! ## The history accounts for past states -/

/-- What history `a` knows for good about a past state `v` of server `i`, with the whole log `x`. -/
structure Past (a : Rules.State) (i : Node) (v : View) (x : Log) : Prop where
  log : v.log = x.drop v.snapshot.lastIncludedIndex
  indexes : v.snapshot.lastIncludedIndex ≤ v.lastApplied ∧ v.lastApplied ≤ v.commitIndex ∧
    v.commitIndex ≤ x.length
  machine : v.machine = machineAfter (x.take v.lastApplied)
  snapshot : v.snapshot.machine = machineAfter (x.take v.snapshot.lastIncludedIndex)
  valid : a.ValidLog x
  committed : a.Committed v.currentTerm (x.take v.commitIndex)
  elected : (v.ts i).IsLeader → (v.currentTerm, i) ∈ a.leaders
  leaderLog : (v.ts i).IsLeader → x <+: a.leaderLog v.currentTerm
  /-- If a leader lacks an entry of an earlier term, then that term can never commit the entry. -/
  lacks : (v.ts i).IsLeader → ∀ p, lastTerm p < v.currentTerm → ¬ p <+: x →
    a.Superseded (lastTerm p) p

namespace Past

private theorem now (V : ValidServer a i ((specOf w c).server i)) (I : Rules.Invariant a) :
    Past a i (w i) (a.log i) :=
  have leader (leads : ((w i).ts i).IsLeader) := V.leader (Role.ts_tag.symm.trans leads)
  { V with
    snapshot := congrArg Snapshot.machine V.snapshot
    valid := I.validLog i
    elected leads := (leader leads).1
    leaderLog leads := (leader leads).2 ▸ List.prefix_refl _
    lacks leads _ earlier missing :=
      ⟨_, earlier, ⟨i, (leader leads).1⟩, (leader leads).2 ▸ missing⟩ }

private theorem advance (P : Past a i v x) (A : Rules.Advances j a a') : Past a' i v x :=
  { P with
    valid := A.validLog P.valid
    committed := A.committed P.committed
    elected leads := A.leaders _ (P.elected leads)
    leaderLog leads := (P.leaderLog leads).trans (A.leaderLog _)
    lacks leads p earlier missing := A.superseded rfl (P.lacks leads p earlier missing) }

/-- The linked log has the entries of the whole log that come after the snapshot. -/
private theorem has_iff (P : Past a i v x) : (v.ts i).Has index entry ↔
    ∃ (k : Nat) (_ : k < x.length), index = k + 1 ∧ v.snapshot.lastIncludedIndex ≤ k ∧
      x[k].ts = entry := by
  have read k (within : k < x.length) (kept : v.snapshot.lastIncludedIndex ≤ k) :
      Core.entryAt (v.link v.log) (k + 1) = x[k].ts := by
    obtain ⟨d, rfl⟩ := Nat.exists_eq_add_of_le kept
    rw [P.log, Int.natCast_add, View.link, entryAt_logOf (by simp; omega), List.getElem_drop]
  have length := (congrArg List.length P.log).trans List.length_drop
  simp only [Core.Server.Has, View.ts_fields, snapshot_fields, length_logOf]
  constructor
  · rintro ⟨_, _, rfl⟩
    obtain ⟨k, rfl⟩ : ∃ k : Nat, index = k + 1 := ⟨index.toNat - 1, by omega⟩
    exact ⟨k, by omega, rfl, by omega, (read k _ (by omega)).symm⟩
  · rintro ⟨k, within, rfl, kept, rfl⟩
    exact ⟨by omega, by omega, read k within kept⟩

/-- A whole log `y` that agrees with the server's through index `n` has the same entries there. -/
theorem entry_of_prefix {n : Nat} (P : Past a i v x) (agree : x.take n <+: y)
    (le : index ≤ n) (has : (v.ts i).Has index entry) :
    ∃ (k : Nat) (_ : k < y.length), index = k + 1 ∧ y[k].ts = entry := by
  obtain ⟨k, _, rfl, _, rfl⟩ := P.has_iff.1 has
  have within : k < (x.take n).length := by simp; omega
  exact ⟨k, Nat.lt_of_lt_of_le within agree.length_le, rfl,
    by rw [← agree.getElem within, List.getElem_take]⟩

private theorem hasOrCompacted {n : Nat} (P : Past a i v x) (Q : Past a j v' y)
    (agree : x.take n <+: y) (le : index ≤ n) (has : (v.ts i).Has index entry) :
    (v'.ts j).HasOrCompacted index entry := by
  obtain ⟨k, within, rfl, same⟩ := P.entry_of_prefix agree le has
  exact (Nat.lt_or_ge k v'.snapshot.lastIncludedIndex).symm.imp
    (fun kept => Q.has_iff.2 ⟨k, within, rfl, kept, same⟩) Int.ofNat_lt.2

/-- A past leader had all that earlier terms have committed, even if they did so afterward. -/
private theorem has_committed {t} (P : Past a i v x) (I : Rules.Invariant a)
    (leads : (v.ts i).IsLeader) (earlier : t < v.currentTerm) (committed : a.Committed t y) :
    y <+: x := by
  obtain ⟨u, _, within⟩ := committed
  refine within.trans (byContradiction fun missing => ?_)
  have ownTerm := I.commitOwnTerm u <| Nat.pos_of_ne_zero fun zero => by
    simp [Rules.State.committed, zero] at missing
  obtain ⟨later, _, elected, lacks⟩ := P.lacks leads _ (by omega) missing
  exact lacks (I.leaderCompleteness u later (by omega) elected)

end Past

/-- The history `a` of the last state accounts for every observed server. -/
theorem Trace.past (h : Trace history s) : ∃ a, Refines s a ∧ Records s a ∧
    (∀ server ∈ Core.states history, ∃ i v x, server = v.ts i ∧ Past a i v x) ∧
    Core.LeaderAppendOnly history := by
  induction h with
  | init init => exact ⟨_, .init init.Init, .init init, by simp [Core.states], .nil⟩
  | next _ step ih =>
    obtain ⟨a, R, H, past, appendOnly⟩ := ih
    obtain ⟨_, a', J⟩ := R.next assumptions step.Next
    refine ⟨a', R.step J, H.step R J step.Record, fun server observed => ?_, appendOnly⟩
    obtain ⟨i, v, x, same, P⟩ := past server observed
    exact ⟨i, v, x, same, P.advance J.advances⟩
  | observe _ shows ih =>
    obtain ⟨a, R, H, past, appendOnly⟩ := ih
    obtain ⟨w, c, j, ⟨_, rfl⟩, _, server, _⟩ := shows
    have Q : Past a j (w j) (a.log j) := .now (c := c) (R.server j) R.invariant
    simp only [Core.LeaderAppendOnly, Core.states, List.map_append, List.map_singleton, server,
      List.forall_mem_append, List.forall_mem_singleton, List.pairwise_append]
    refine ⟨a, R, H, ⟨past, _, _, _, rfl, Q⟩, appendOnly, List.pairwise_singleton _ _, ?_⟩
    intro earlier observed led leads sameTerm index entry
    obtain ⟨i, v, x, rfl, P⟩ := past earlier observed
    refine P.hasOrCompacted Q ((List.take_prefix _ x).trans ?_) (Int.self_le_toNat index)
    have own : a.log j = a.leaderLog (w j).currentTerm :=
      ((R.server j).leader (Role.ts_tag.symm.trans leads)).2
    rw [own, ← Int.ofNat_inj.1 sameTerm]
    exact P.leaderLog led

/-! ## Figure 3 -/

theorem Trace.electionSafety (h : Trace history s) : Core.ElectionSafety history := by
  obtain ⟨a, R, _, past, _⟩ := h.past
  intro _ first _ second firstLeads secondLeads sameTerm
  obtain ⟨i, v, _, rfl, P⟩ := past _ first
  obtain ⟨j, v', _, rfl, Q⟩ := past _ second
  exact congrArg name <| R.invariant.electionSafety _ i j (P.elected firstLeads)
    (Int.ofNat_inj.1 sameTerm ▸ Q.elected secondLeads)

theorem Trace.leaderAppendOnly (h : Trace history s) : Core.LeaderAppendOnly history :=
  have ⟨_, _, _, _, appendOnly⟩ := h.past
  appendOnly

theorem Trace.logMatching (h : Trace history s) : Core.LogMatching history := by
  obtain ⟨a, _, _, past, _⟩ := h.past
  intro _ first _ second last _ _ firstHas secondHas sameTerm index le entry
  obtain ⟨i, v, x, rfl, P⟩ := past _ first
  obtain ⟨j, v', y, rfl, Q⟩ := past _ second
  obtain ⟨k, inFirst, rfl, _, rfl⟩ := P.has_iff.1 firstHas
  obtain ⟨l, inSecond, _, _, rfl⟩ := Q.has_iff.1 secondHas
  obtain rfl : k = l := by omega
  have positive := Nat.le_add_left 1 k
  have agree := Rules.Invariant.matching P.valid Q.valid positive inFirst inSecond <| by
    rw [app_list positive inFirst, app_list positive inSecond]
    exact Int.ofNat_inj.1 sameTerm
  exact P.hasOrCompacted (n := k + 1) Q (agree ▸ List.take_prefix _ y) le

theorem Trace.leaderCompleteness (h : Trace history s) : Core.LeaderCompleteness history := by
  obtain ⟨a, R, _, past, _⟩ := h.past
  intro _ first _ second leads earlier index le entry
  obtain ⟨i, v, x, rfl, P⟩ := past _ first
  obtain ⟨j, v', y, rfl, Q⟩ := past _ second
  exact P.hasOrCompacted Q
    (Q.has_committed R.invariant leads (Int.ofNat_lt.1 earlier) P.committed) le

/-- The entries of a whole log, by index. -/
def byIndex (x : Log) (index : Int) : Core.Entry := (app x index.toNat).ts

theorem byIndex_succ {k : Nat} (within : k < x.length) : byIndex x (k + 1) = x[k].ts :=
  congrArg Entry.ts (app_list (Nat.le_add_left 1 k) within)

theorem replay_byIndex {n} (W : WellFormedLog x) (within : n ≤ x.length) :
    Core.replay (byIndex x) n = (machineAfter (x.take n)).ts := by
  induction n with
  | zero => exact initialMachine_ts
  | succ n ih =>
    rw [Core.replay, ih (by omega), byIndex_succ within, List.take_succ_eq_append_getElem within,
      machineAfter_append, ← applied_ts (W _ (List.getElem_mem within)), length_take (by omega)]

/-- An Apply effect has the entry at its server's lastApplied. -/
theorem Shows.applies {effect} (shows : Shows s o) (performed : o.effect = some effect)
    (tag : effect._tag = "Apply") : effect.index = some o.server.lastApplied ∧
      ∃ entry, effect.entry = some entry ∧ o.server.Has o.server.lastApplied entry := by
  obtain ⟨w, c, i, _, _, server, explained⟩ := shows
  obtain ⟨k, entry, found, applied, index, same⟩ := (explained effect performed).apply tag
  obtain ⟨within, rfl⟩ := List.getElem?_eq_some_iff.1 found
  refine server ▸ ⟨index, _, same, ?_⟩
  simp [Core.Server.Has, applied, entryAt_logOf within]
  omega

theorem Trace.stateMachineSafety (h : Trace history s) : Core.StateMachineSafety history := by
  obtain ⟨a, R, H, past, _⟩ := h.past
  obtain ⟨run, n, spec, now, _, _, _, shows⟩ := h.behavior
  have W : WellFormedLog s.committedLog := now ▸ (spec.wellFormed_everywhere assumptions n).2.2
  refine ⟨byIndex s.committedLog, fun server effect observed => ?_⟩
  obtain ⟨i, v, x, rfl, P⟩ := past server (List.mem_map_of_mem observed)
  have agree := H.covers R.invariant P.committed
  have ⟨compacted, applied, stored⟩ := P.indexes
  have entries (index : Int) (le : index ≤ v.commitIndex) entry (has : (v.ts i).Has index entry) :
      entry = byIndex s.committedLog index := by
    obtain ⟨k, within, rfl, rfl⟩ := P.entry_of_prefix agree le has
    exact (byIndex_succ within).symm
  have machines {k} (le : k ≤ v.commitIndex) :
      (machineAfter (x.take k)).ts = Core.replay (byIndex s.committedLog) k := by
    have part := (List.take_prefix_take_left le).trans agree
    have replayed := replay_byIndex W part.length_le
    rwa [take_of_prefix part, length_take (by omega), eq_comm] at replayed
  refine ⟨entries, fun e performed tag => ?_,
    (congrArg Machine.ts P.machine).trans (machines applied),
    (congrArg Machine.ts P.snapshot).trans (machines (Nat.le_trans compacted applied))⟩
  obtain ⟨k, found⟩ := List.getElem?_of_mem observed
  obtain ⟨index, entry, same, has⟩ := (shows k _ found).applies performed tag
  exact ⟨index, same.trans (congrArg some (entries _ (Int.ofNat_le.2 applied) entry has))⟩

end Simulation
