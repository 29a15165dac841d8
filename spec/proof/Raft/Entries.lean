import Raft.Safety
import Raft.Sending
/-!
# Every entry is well formed

The type `Entry` allows any combination of fields, but a leader creates only five kinds of entry.
All other actions copy entries between logs, writes in progress and messages.
-/
open Tla Classical
open Rules (Log)
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i : Node} {m : Message} {x y : Log}
  {k n : Nat}

/-- The entries that a leader creates. -/
inductive WellFormed : Entry → Prop
  | command (term v) : WellFormed { term, value? := some (some v) }
  | noOp (term) (option : LeaderNoOp) : WellFormed { term, value? := some none }
  | registration (term) : WellFormed { term, registration? := some True }
  | sessionRequest (term v c n) :
    WellFormed { term, value? := some (some v), clientId? := some c, sequenceNum? := some n }
  | configuration (term new) (option : JointConsensus ∨ SingleServerChanges) :
    WellFormed { term, configuration? := some new }

/-- Without a membership option, every valid log has the initial configuration. -/
theorem configurationAfter_of_fixed (fixed : ¬ (JointConsensus ∨ SingleServerChanges))
    (valid : a.ValidLog x) : configurationAfter x = InitialConfiguration := by
  obtain ⟨g, latest⟩ := exists_latestConfiguration x
  obtain rfl : g = [] := byContradiction fun nonempty =>
    have ⟨_, _, change, _⟩ := (valid g latest.1).validChange nonempty latest.2.1
    change.notFixed fixed
  exact configurationAfter_of_latest latest

def WellFormedLog (x : Log) : Prop := ∀ entry, entry ∈ x → WellFormed entry

namespace WellFormedLog

theorem nil : WellFormedLog [] := nofun

theorem append (left : WellFormedLog x) (right : WellFormedLog y) : WellFormedLog (x ++ y) :=
  List.forall_mem_append.2 ⟨left, right⟩

theorem concat {entry} (W : WellFormedLog x) (new : WellFormed entry) :
    WellFormedLog (x ++ [entry]) :=
  W.append (List.forall_mem_singleton.2 new)

theorem ite {p : Prop} {_ : Decidable p} (yes : p → WellFormedLog x) (no : WellFormedLog y) :
    WellFormedLog (if p then x else y) := by
  split
  · exact yes ‹_›
  · exact no

theorem suffix (W : WellFormedLog x) : WellFormedLog (subSeq x (k + 1) x.length) := by
  refine .ite (fun _ => nil) ?_
  rw [if_pos (by omega)]
  exact fun entry mem => W entry (List.mem_of_mem_take (List.mem_of_mem_drop mem))

/-- The entries after index `k` and through index `n` of a whole log. -/
private theorem slice (W : WellFormedLog (s.log i)) (R : Refines s a)
    (known : LastIncluded s i ≤ k) : WellFormedLog (((a.log i).take n).drop k) := by
  rw [show s.log i = _ from (R.server i).log] at W
  rw [List.drop_take]
  exact fun entry mem => W entry (List.drop_subset_drop_left _ known (List.mem_of_mem_take mem))

theorem entriesOf (W : WellFormedLog (s.log i)) (R : Refines s a) (known : LastIncluded s i ≤ k)
    (within : n ≤ LastIndex s i) : WellFormedLog (EntriesOf s i (k + 1) n) :=
  (R.server i).entriesOf_eq known ((R.server i).lastIndex_eq ▸ within) ▸ W.slice R known

theorem entriesUpTo (W : WellFormedLog (s.log i)) (R : Refines s a) (within : n ≤ LastIndex s i) :
    WellFormedLog (EntriesUpTo s i n) :=
  (R.server i).entriesUpTo_eq ((R.server i).lastIndex_eq ▸ within) ▸ W.slice R (Nat.le_refl _)

end WellFormedLog

/-- The entries in every server's memory and storage are well formed. -/
structure WellFormedServers (s : State) : Prop where
  log : ∀ i, WellFormedLog (s.log i)
  stored : ∀ i x, x ∈ s.stored i → WellFormedLog x

/-- The entries in every AppendEntries request are well formed. -/
def WellFormedMessages (s : State) : Prop :=
  ∀ m, m ∈ domain s.messages → m.type = "AppendEntriesRequest" → WellFormedLog m.entries

namespace WellFormedServers
variable (W : WellFormedServers s)
include W

private theorem same (log : s'.log = s.log) (stored : s'.stored = s.stored) :
    WellFormedServers s' :=
  ⟨log ▸ W.log, stored ▸ W.stored⟩

private theorem set_log (h : s'.log = except s.log i x) (new : WellFormedLog x) (j) :
    WellFormedLog (s'.log j) :=
  h ▸ .ite (fun _ => new) (W.log j)

private theorem set_stored {writes} (h : s'.stored = except s.stored i writes)
    (new : ∀ x, x ∈ writes → WellFormedLog x) (j) : ∀ x, x ∈ s'.stored j → WellFormedLog x := by
  simp only [h, except_fun]
  split
  · exact new
  · exact W.stored j

private theorem write (h : WriteLog s s' i) (log : s'.log = except s.log i x)
    (new : WellFormedLog x) : WellFormedServers s' := by
  refine ⟨W.set_log log new, fun j => ?_⟩
  rw [h.stored_at]
  split
  · exact List.forall_mem_append.2 ⟨W.stored i, List.forall_mem_singleton.2 (W.set_log log new i)⟩
  · exact W.stored j

private theorem compactStored {t} (h : CompactStored s s' i n t) :
    ∀ j x, x ∈ s'.stored j → WellFormedLog x := by
  unfold CompactStored at h
  split at h
  · refine W.set_stored h ?_
    rw [id, function_domain (app s.stored i) (DiscardThrough · _ t)]
    exact List.forall_mem_map.2 fun x mem => .ite (fun _ => (W.stored i x mem).suffix) .nil
  · exact h ▸ W.stored

private theorem becomeLeader (h : BecomeLeader s s' i) : WellFormedServers s' :=
  W.write h.WriteLog h.log' (.ite (fun option => (W.log i).concat (.noOp _ option)) (W.log i))

private theorem appendNewConfiguration (R : Refines s a) (h : AppendNewConfiguration s s' i) :
    WellFormedServers s' := by
  refine W.write h.stored' h.log' ((W.log i).concat (.configuration _ _ ?_))
  refine byContradiction fun fixed => h.IsJoint ?_
  rw [(R.server i).configurationOf_eq_latest h.LatestIsCommitted,
    configurationAfter_of_fixed fixed (R.invariant.validLog i)]
  rfl

private theorem handleAppendEntriesRequest (R : Refines s a) (M : WellFormedMessages s)
    (mem : m ∈ domain s.messages) (h : HandleAppendEntriesRequest s s' m) :
    WellFormedServers s' := by
  refine W.write h.WriteLog h.log' (.ite (fun ⟨_, matching⟩ => ?_) (W.log _))
  by_cases has : HasAll s m m.dest
  · rw [LogAfter, if_pos has]
    exact W.log _
  obtain ⟨k, first, _⟩ := numPresent_spec has
  rw [LogAfter, if_neg has, first]
  exact ((W.log _).entriesUpTo R (numPresent_within matching has first)).append
    (M m mem h.type_AppendEntriesRequest).suffix

private theorem takeSnapshot (R : Refines s a) (h : TakeSnapshot s s' i) : WellFormedServers s' :=
  ⟨W.set_log h.log' ((W.log i).entriesOf R (Nat.le_of_lt h.last_LastIncluded) (Nat.le_refl _)),
    W.compactStored h.CompactStored⟩

private theorem handleInstallSnapshotRequest (R : Refines s a)
    (h : HandleInstallSnapshotRequest s s' m) : WellFormedServers s' := by
  refine ⟨W.set_log h.log' (.ite (fun complete => .ite (fun _ => ?_) .nil) (W.log _)), ?_⟩
  · have isNew : s.commitIndex m.dest < m.lastIncludedIndex := by select_conjunct complete
    have := (R.server m.dest).indexes_ordered
    exact (W.log _).entriesOf R (by omega) (Nat.le_refl _)
  · have stored := h.complete_CompactStored
    split at stored
    · exact W.compactStored stored
    · exact stored ▸ W.stored

private theorem completeWrite (h : CompleteWrite s s' i) : WellFormedServers s' := by
  refine ⟨h.log' ▸ W.log, W.set_stored h.stored' fun x mem => ?_⟩
  rw [id, tail, if_neg (List.ne_nil_of_length_pos (Nat.zero_lt_of_lt h.Len_stored))] at mem
  exact W.stored i x (List.mem_of_mem_tail mem)

private theorem restart (R : Refines s a) (h : Restart s s' i) : WellFormedServers s' := by
  have oldest (async : AsynchronousStorage) : WellFormedLog (head (s.stored i)) := by
    have nonempty : s.stored i ≠ [] := ((R.server i).stored async).1
    rw [head, app_list (Nat.le_refl 1) (List.length_pos_iff.2 nonempty)]
    exact W.stored i _ (List.getElem_mem _)
  refine ⟨W.set_log h.log' (.ite oldest (W.log i)), W.set_stored h.stored' ?_⟩
  split
  · exact List.forall_mem_singleton.2 (oldest ‹_›)
  · exact W.stored i

private theorem handleTimeoutNowRequest (h : HandleTimeoutNowRequest s s' m) :
    WellFormedServers s' := by
  have step := h.campaigns_BeginElection
  split at step
  · exact W.same step.log' step.stored'
  · exact W.same (by simp only [step]) (by simp only [step])

theorem next (R : Refines s a) (M : WellFormedMessages s) : Next s s' → WellFormedServers s' := by
  simp only [Next, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
  all_goals try with_reducible first
    | exact W.same action.log' action.stored'
    | exact W.appendNewConfiguration R action
    | exact W.becomeLeader action
    | exact W.completeWrite action
    | exact W.handleAppendEntriesRequest R M ‹_› action
    | exact W.handleInstallSnapshotRequest R action
    | exact W.handleTimeoutNowRequest action
    | exact W.restart R action
    | exact W.takeSnapshot R action
  -- In each remaining action, a leader appends one entry.
  all_goals
    refine W.write action.stored' action.log' ((W.log _).concat ?_)
    constructor
  all_goals exact action.MayChange.JointConsensus_SingleServerChanges

end WellFormedServers

theorem WellFormedMessages.next (M : WellFormedMessages s) (W : WellFormedServers s)
    (R : Refines s a) (h : Next s s') : WellFormedMessages s' := by
  refine fun m mem type => (h.sends m mem).elim (M m · type) fun sent => ?_
  obtain ⟨_, _, _, k, n, known, within, entries⟩ := sent.request type
  exact entries ▸ (W.log _).entriesOf R known within

namespace SafetySpec
variable {run : Nat → State} (spec : SafetySpec run) (assumptions : Assumptions) (n : Nat)
include spec assumptions

theorem wellFormed_everywhere : WellFormedServers (run n) ∧ WellFormedMessages (run n) ∧
    WellFormedLog (run n).committedLog := by
  induction n with
  | zero =>
    have h : SafetyInit (run 0) := spec.1
    refine ⟨⟨?_, ?_⟩, fun m sent => ?_, ?_⟩
    · simp [h.Init.log_Server, WellFormedLog.nil]
    · simp +contextual [h.Init.stored_Server, WellFormedLog.nil]
    · exact absurd rfl (h.Init.messages_NoMessages ▸ sent : m ∈ domain NoMessages)
    · simp [State.committedLog, h.committed, WellFormedLog.nil]
  | succ n ih =>
    obtain ⟨W, M, committed⟩ := ih
    rcases spec.next_or_stutters n with step | same
    · obtain ⟨a, R, H⟩ := spec.refines assumptions n
      obtain ⟨i, a', J⟩ := R.next assumptions step.Next
      have W' := W.next R M step.Next
      exact ⟨W', M.next W R step.Next, fun entry mem =>
        (H.mem_committedLog R J step.Record mem).elim (committed entry) (W'.log i entry)⟩
    · rw [same]
      exact ⟨{ W with }, M, committed⟩

/-- Every entry in a server's log is well formed. -/
theorem wellFormed : ∀ i e, e ∈ (run n).log i → WellFormed e :=
  (spec.wellFormed_everywhere assumptions n).1.log

/-- Every committed entry is well formed. -/
theorem wellFormed_committed : ∀ record, record ∈ (run n).committed → WellFormed record.entry :=
  List.forall_mem_map.1 (spec.wellFormed_everywhere assumptions n).2.2

/-- Without a membership option, every snapshot has the initial configuration. -/
theorem fixedMembership (fixed : ¬ (JointConsensus ∨ SingleServerChanges)) (i) :
    ((run n).snapshot i).configuration = InitialConfiguration := by
  obtain ⟨a, R, _⟩ := spec.refines assumptions n
  exact (congrArg Snapshot.configuration (R.server i).snapshot).trans <|
    configurationAfter_of_fixed fixed ((R.invariant.validLog i).of_prefix (List.take_prefix _ _))

end SafetySpec
