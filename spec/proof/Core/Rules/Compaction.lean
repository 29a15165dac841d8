import Core.Obligation
/-! # Replacing a prefix of the log with a snapshot, and the rule `TakeSnapshot` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {p : Progress}
  {snapshot : Snapshot} {entries : List Entry} {k : Nat}

/-- The entries of one of the server's logs that remain after a newer snapshot. -/
def View.remaining (v : View) (snapshot : Snapshot) (entries : List Entry) : List Entry :=
  let covered := snapshot.lastIncludedIndex - v.snapshot.lastIncludedIndex
  if covered ≤ entries.length ∧
    termOf v.snapshot.lastIncludedTerm entries covered = snapshot.lastIncludedTerm
  then entries.drop covered else []

/-- The server after it has saved a newer snapshot, and has compacted all of its logs. -/
@[simp] def View.withSnapshot (v : View) (snapshot : Snapshot) : View :=
  { v with
    snapshot, log := v.remaining snapshot v.log, earlier := v.earlier.map (v.remaining snapshot) }

@[simp] theorem View.stored_map {term commit applied vote role incoming machine} :
    stored ⟨term, commit, applied, vote, role, v.remaining snapshot v.log,
      v.earlier.map (v.remaining snapshot), snapshot, incoming, machine⟩ =
      v.stored.map (v.remaining snapshot) := by
  by_cases async : AsynchronousStorage <;> simp [stored, async]

theorem entriesOf_suffix (known : v.snapshot.lastIncludedIndex ≤ k) :
    EntriesOf (stateAt w i v c) i (k + 1) (v.snapshot.lastIncludedIndex + v.log.length) =
      v.log.drop (k - v.snapshot.lastIncludedIndex) := by
  simp [EntriesOf, Nat.sub_add_comm known, subSeq_succ]

section
variable (newer : v.snapshot.lastIncludedIndex < snapshot.lastIncludedIndex)
include newer

private theorem discardThrough_spec :
    DiscardThrough entries (snapshot.lastIncludedIndex - v.snapshot.lastIncludedIndex)
      snapshot.lastIncludedTerm = v.remaining snapshot entries := by
  obtain ⟨k, covered⟩ := Nat.exists_eq_add_one.2 (Nat.sub_pos_of_lt newer)
  simp only [DiscardThrough, View.remaining, covered]
  by_cases within : k + 1 ≤ entries.length
  · simp [app_list (Nat.le_add_left 1 k) within, termOf, List.getElem?_eq_getElem within,
      subSeq_succ]
  · simp [within]

theorem compactStored_spec {v' c'} (stored : v'.stored = v.stored.map (v.remaining snapshot)) :
    CompactStored (stateAt w i v c) (stateAt w i v' c') i snapshot.lastIncludedIndex
      snapshot.lastIncludedTerm := by
  simp [CompactStored, discardThrough_spec newer, function_domain _ (v.remaining snapshot), stored]
  simp +contextual [View.stored]

private theorem Facts.discardThrough_ts (F : Facts v) :
    Core.discardThrough (v.link entries) snapshot.lastIncludedIndex snapshot.lastIncludedTerm =
      (v.withSnapshot snapshot).link (v.remaining snapshot entries) := by
  by_cases within : snapshot.lastIncludedIndex ≤ v.snapshot.lastIncludedIndex + entries.length <;>
    simp only [Core.discardThrough, View.remaining, length_logOf, Int.ofNat_le,
      Nat.sub_le_iff_le_add', within]
  case neg => simp [logOf, Core.appendAll]
  have first (a b : Nat) : ((a : Int) + 1 - b - 1).toNat = a - b := by omega
  simp only [Core.discardUpTo, termAt_logOf F.firstTerm (Nat.le_of_lt newer) within, slice_logOf,
    first, length_logOf, Int.toNat_sub]
  simp +contextual [Int.natCast_inj, -List.map_drop]
  split <;> rfl

theorem Facts.withSnapshot_ts (F : Facts v) :
    Core.withSnapshot (v.ts i) snapshot.ts = (v.withSnapshot snapshot).ts i := by
  simp [Core.withSnapshot, View.ts, F.discardThrough_ts newer]

/-- Saving a snapshot that covers all applied entries also saves its index and state machine. -/
theorem Facts.applyChange_snapshot (F : Facts v)
    (covers : v.lastApplied < snapshot.lastIncludedIndex ∨
      v.lastApplied = snapshot.lastIncludedIndex ∧ v.machine = snapshot.machine) :
    Core.applyChange v.disk { snapshot := snapshot.ts } = View.disk { v.withSnapshot snapshot with
      commitIndex := max v.commitIndex snapshot.lastIncludedIndex,
      lastApplied := snapshot.lastIncludedIndex, machine := snapshot.machine } := by
  by_cases late : ConfigurationAppliedLate <;>
    simp [Core.applyChange, Core.logAfter, View.disk, F.discardThrough_ts newer, late] <;> grind
end

/-! ## Taking a snapshot -/

/-- The snapshot of the entries that the server has applied. -/
private abbrev View.applied (v : View) : Snapshot :=
  ⟨v.lastApplied, v.termAt v.lastApplied, v.configurationAt v.lastApplied, v.machine⟩

private theorem Facts.remaining_applied (F : Facts v) :
    v.remaining v.applied v.log = v.log.drop (v.lastApplied - v.snapshot.lastIncludedIndex) :=
  if_pos ⟨by have := F.indexes; dsimp only; omega, rfl⟩

/-- Compaction does not change the terms and configurations at the indexes that remain. -/
private theorem Facts.after_compaction (F : Facts v) (kept : v.lastApplied ≤ k) :
    (v.withSnapshot v.applied).termAt k = v.termAt k ∧
      (v.withSnapshot v.applied).configurationAt k = v.configurationAt k := by
  obtain ⟨distance, rfl⟩ := Nat.exists_eq_add_of_le kept
  rw [View.withSnapshot, F.remaining_applied]
  simp only [View.termAt, View.configurationAt, Nat.add_sub_cancel_left,
    Nat.sub_add_comm F.indexes.1, List.take_add, configurationIn_append, and_true]
  cases distance <;> simp [termOf]

private theorem Tracks.compact (T : Tracks i v p) (F : Facts v) :
    Tracks i (v.withSnapshot v.applied) p := by
  have indexes := F.indexes
  have last : (v.withSnapshot v.applied).lastIndex = v.lastIndex := by
    simp [F.remaining_applied]
    omega
  refine { T with nextIndex := ?_, members := fun k later => ?_, termStart := fun changes => ?_ }
  · refine T.nextIndex.imp fun next => .imp_right fun agree j tracked => ?_
    have := agree j tracked
    dsimp only [View.withSnapshot]
    omega
  · rw [View.effectiveIndex, last] at later
    rw [(F.after_compaction (by split at later <;> simp at later <;> omega)).2]
    exact T.members k later
  · rw [last]
    refine (T.termStart changes).imp_right <| .imp_right fun terms k low => ?_
    rw [(F.after_compaction low).1]
    exact terms k (Nat.le_trans indexes.1 low)

/-- A leader sends a new snapshot to each peer from its first chunk. -/
private def Role.restartTransfers : Role → Role
  | leader p => leader { p with
      snapshotOffset := fun _ => 0
      tsSnapshotOffset := Core.withPeers [] (Js.keys p.tsSnapshotOffset) 0 }
  | role => role

theorem Context.takeSnapshot (C : Context w i v c) :
    Implements w i v c (Core.TakeSnapshot constants (v.ts i) ()) := by
  have F := C.facts
  have indexes := F.indexes
  have within := Nat.le_trans indexes.2.1 indexes.2.2
  have snapshot : ⟨v.lastApplied, v.termAt v.lastApplied, (v.configurationAt v.lastApplied).ts,
    v.machine.ts⟩ = v.applied.ts := rfl
  simp [Core.TakeSnapshot, F.termAt_ts indexes.1 within, snapshot]
  intro enabled newer
  rw [F.withSnapshot_ts newer]
  refine .intro { v.withSnapshot v.applied with role := v.role.restartTransfers } none (.acts ?_)
    fun _ => ⟨?_, ⟨fun leader => ?_, fun _ => enabled⟩, ?_, by simp, by simp⟩
  · take_action TakeSnapshot i
    simp [TakeSnapshot, enabled, newer, F.termAt_spec indexes.1 within,
      latestConfiguration_spec within, entriesOf_suffix indexes.1,
      compactStored_spec (snapshot := v.applied) newer]
    cases v.role <;> simp [Role.restartTransfers, F.remaining_applied]
  · cases v.role <;> simp [View.ts, Role.restartTransfers, Core.restartTransfers]
  · cases role : v.role <;> rw [role] at leader <;> cases leader
    have T := (C.coherent.tracks role).compact F
    exact { T with
      snapshotOffset := ((Stores.empty (f := fun _ => 0)).withPeers
        (fun _ => T.snapshotOffset.mem_keys) 0).congr (by simp) (by simp)
      untracked := fun j untracked other => by simp [T.untracked j untracked other] }
  · simp [F.applyChange_snapshot (snapshot := v.applied) newer, Nat.max_eq_left indexes.2.1]
    rfl

end Simulation
