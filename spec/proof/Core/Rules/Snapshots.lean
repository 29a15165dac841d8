import Core.Rules.Commitment
import Core.Rules.Compaction
import Core.Rules.Terms
import Core.StateMachine
/-! # The rules of `Compaction.ts` that send a snapshot to a follower -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {m : Message}

/-! ## The leader -/

theorem Context.installSnapshot (C : Context w i v c) (argument) :
    Implements w i v c (Core.InstallSnapshot constants (v.ts i) argument) := by
  obtain ⟨dest, count⟩ := argument
  cases role : v.role <;> simp [Core.InstallSnapshot, Core.isOtherMember, dataOf_ts, role]
  case leader p =>
  intro other listed
  obtain ⟨j, member, rfl⟩ := mem_names.1 listed
  rw [name_inj] at other
  have T := C.coherent.tracks role
  have tracked := T.members _ (Nat.le_refl _) j member other
  obtain ⟨next, stores, agree⟩ := T.nextIndex
  have := agree j tracked
  rw [stores.ofPeer tracked, T.snapshotOffset.ofPeer tracked]
  intro compacted positive within
  obtain ⟨n, rfl⟩ := Int.eq_ofNat_of_zero_le (Int.le_of_lt positive)
  norm_cast at positive within
  have enabled := C.coherent.compaction (by omega)
  let data := DataOf v.snapshot.machine
  refine C.sends j v.currentTerm (.install enabled v.snapshot.lastIncludedIndex
    v.snapshot.lastIncludedTerm v.snapshot.configuration (p.snapshotOffset j)
    ((data.take (p.snapshotOffset j + n)).drop (p.snapshotOffset j))
    (p.snapshotOffset j + n = data.length)) (.acts ?_) ?_
  · have : n ∈ range 1 (DataOf (app (stateAt w i v c).snapshot i).machine).length := by simp; omega
    take_action InstallSnapshot i j n
    simp [InstallSnapshot, Send, Body.message, C.facts.configurationOf_spec, role, enabled, member,
      other, positive, within, subSeq_succ, data]
    omega
  · have position (l : List Core.SnapshotChunk) (k : Nat) : Js.position l k = k := by
      grind [Js.position]
    simp only [Js.slice, ← Int.natCast_add, position, Int.natCast_inj]
    simp [Body.message, Message.ts, data]

theorem Context.handleInstallSnapshotResponse (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c
      (Core.HandleInstallSnapshotResponse constants (v.ts m.dest) ⟨m.ts⟩) := by
  cases role : v.role <;> simp +contextual [Core.HandleInstallSnapshotResponse, Core.tracks, role,
    C.ignores, received.installed, Int.natCast_inj]
  case leader p =>
  intro type _ term tracked relevant
  have T := C.coherent.tracks role
  rw [T.matchIndex.mem_keys, name_mem_names] at tracked
  have other : m.source ≠ m.dest := fun same => T.notItself (same ▸ tracked)
  obtain ⟨next, stores, agree⟩ := T.nextIndex
  let j := m.source
  let covered := if m.done then m.lastIncludedIndex else 0
  refine .role (.leader { p with
      nextIndex := put p.nextIndex j
        (if m.done then max (p.nextIndex j) (m.lastIncludedIndex + 1) else p.nextIndex j)
      matchIndex := put p.matchIndex j (max (p.matchIndex j) covered)
      snapshotOffset := put p.snapshotOffset j m.offset
      tsNextIndex := Js.set p.tsNextIndex (name j) (max (next j) (covered + 1) : Nat)
      tsMatchIndex := Js.set p.tsMatchIndex (name j) (max (p.matchIndex j) covered : Nat)
      tsSnapshotOffset := Js.set p.tsSnapshotOffset (name j) m.offset })
    (.handles received ?_) (C.leader rfl { T with
      nextIndex := ⟨_, stores.set tracked _, fun peer mem => ?_⟩
      matchIndex := T.matchIndex.set tracked _
      snapshotOffset := T.snapshotOffset.set tracked _
      untracked := fun peer untracked => ?_ }) ?_
  · take_action HandleInstallSnapshotResponse m
    by_cases done : m.done <;>
      simp [HandleInstallSnapshotResponse, Discard, role, type, term, other, done, relevant, j,
        covered]
  · replace agree := agree peer mem
    simp only [put, j, covered]
    grind
  · have distinct : peer ≠ m.source := (ne_of_mem_of_not_mem tracked untracked).symm
    simpa [j, distinct] using T.untracked peer untracked
  · simp [stores.ofPeer tracked, T.matchIndex.ofPeer tracked, j, covered]
    constructor <;> congr 1 <;> split <;> omega

/-! ## The follower -/

/-- The chunks that the server already has of the snapshot in request `m`. -/
private def View.chunks (v : View) (m : Message) : List Chunk :=
  let incoming := v.incoming.getD NoIncomingSnapshot
  if incoming.term = m.term ∧ incoming.lastIncludedIndex = m.lastIncludedIndex
  then incoming.data else []

private theorem receivedChunks_spec : ReceivedChunks (stateAt w i v c) m i = v.chunks m := by
  simp [ReceivedChunks, View.chunks]

/-- The server's response to request `m`. -/
private abbrev View.response (v : View) (m : Message) (offset : Nat) (done : Prop) : Message :=
  (Body.installed m.lastIncludedIndex offset done).message m.dest m.source v.currentTerm

private theorem Facts.logAfterSnapshot_spec (F : Facts v) (configuration machine)
    (known : v.snapshot.lastIncludedIndex ≤ m.lastIncludedIndex) :
    LogAfterSnapshot (stateAt w i v c) m i =
      v.remaining ⟨m.lastIncludedIndex, m.lastIncludedTerm, configuration, machine⟩ v.log := by
  simp only [LogAfterSnapshot, View.remaining, Nat.sub_le_iff_le_add']
  by_cases within : m.lastIncludedIndex ≤ v.snapshot.lastIncludedIndex + v.log.length <;>
    simp [within, F.termAt_spec known, entriesOf_suffix known, View.termAt]

section
variable (received : c.Has m) (type : m.type = "InstallSnapshotRequest")
include received type

private theorem receivedChunks_ts :
    Core.receivedChunks m.ts (v.incoming.map (·.ts)) = (v.chunks m).map Chunk.ts := by
  cases incoming : v.incoming <;> simp [Core.receivedChunks, View.chunks, incoming,
    NoIncomingSnapshot, PartialSnapshot.ts, received.install type, Int.natCast_inj,
    apply_ite (List.map _)]

private theorem respond_ts {offset : Nat} {done : Bool} :
    Core.Compaction_respond (v.ts m.dest) m.ts offset done =
      Core.send (v.response m offset done).ts := by
  simp only [Core.Compaction_respond, received.install type]
  simp [Body.message, Message.ts]

/-- After the last chunk, the server has all the data of the state machine after some log. -/
private theorem Context.allChunks (C : Context w i v c) (offset : m.offset = (v.chunks m).length)
    (done : m.done) : ∃ log, v.chunks m ++ m.data = DataOf (machineAfter log) := by
  obtain ⟨a, R⟩ := C.refines
  obtain ⟨_, log, before, after, committed, index, _, _, data, length, last⟩ :=
    (R.messages m (mem_bag.2 received.inFlight)).snapshotRequest type
  have first := (R.server i).receivedChunks_prefix R.invariant committed index
  rw [receivedChunks_spec] at first
  refine ⟨log, ?_⟩
  rw [← take_of_prefix first, ← offset, ← length, ← data]
  simp [last done]

/-- The obligation for a request of the current term that does not complete a snapshot. -/
private theorem Context.keepsSnapshot {server} {done : Bool} (C : Context w m.dest v c)
    (incoming) (offset : Nat)
    (action : HandleInstallSnapshotRequest (stateAt w m.dest v (c.add m))
      (stateAt w m.dest { v with role := .follower TracksLeaderContact, incoming }
        (c.add (v.response m offset done))) m)
    (same : server =
      { v.ts m.dest with role := Core.heardFrom constants, incoming := incoming.map (·.ts) }) :
    Implements w m.dest v c (Core.taken server
      [Core.resetElectionTimer, Core.Compaction_respond (v.ts m.dest) m.ts offset done]) := by
  rw [respond_ts received type, same, heardFrom_ts]
  refine .intro { v with role := .follower TracksLeaderContact, incoming }
    (v.response m offset done) (.handles received ?_) fun _ =>
    ⟨rfl, C.notLeader, by simp [View.disk], by simp, by simpa using explained_send rfl⟩
  take_action HandleInstallSnapshotRequest m
  exact action

/-- The obligation for the request that completes a snapshot. -/
private theorem Context.restoresSnapshot {server} (C : Context w m.dest v c)
    (term : m.term = v.currentTerm) (role : v.role.tag ≠ "Leader")
    (ahead : v.commitIndex < m.lastIncludedIndex) (offset : m.offset = (v.chunks m).length)
    (done : m.done) (same : server = Core.restoreSnapshot constants
      { v.ts m.dest with role := Core.heardFrom constants } m.ts
      ((v.chunks m ++ m.data).map Chunk.ts)) :
    Implements w m.dest v c (Core.taken server [Core.persist { snapshot := server.snapshot },
      Core.resetElectionTimer, Core.Compaction_respond (v.ts m.dest) m.ts (0 : Nat) true]) := by
  obtain ⟨log, data⟩ := C.allChunks received type offset done
  have indexes := C.facts.indexes
  let snapshot : Snapshot :=
    ⟨m.lastIncludedIndex, m.lastIncludedTerm, m.configuration, machineAfter log⟩
  have newer : v.snapshot.lastIncludedIndex < m.lastIncludedIndex := by omega
  let after : View := { v.withSnapshot snapshot with
    role := .follower TracksLeaderContact, commitIndex := m.lastIncludedIndex,
    lastApplied := m.lastIncludedIndex, machine := machineAfter log, incoming := none }
  obtain rfl : server = after.ts m.dest := by
    have F : Facts { v with role := .follower TracksLeaderContact } := { C.facts with }
    simp only [same, Core.restoreSnapshot, received.install type, present_some, data, machineOf_ts,
      heardFrom_ts]
    erw [F.withSnapshot_ts (i := m.dest) (snapshot := snapshot) (by exact newer)]
    rfl
  rw [respond_ts received type]
  refine .intro after (v.response m 0 true) (.handles received ?_) fun _ =>
    ⟨rfl, ⟨by simp [after], fun _ => (received.install type).1⟩, ?_, by simp,
      by simpa using explained_send rfl⟩
  · take_action HandleInstallSnapshotRequest m
    simp [HandleInstallSnapshotRequest, HearFromLeader, Reply, Body.message, receivedChunks_spec,
      Role.progress_eq, type, term, role, ahead, offset, done, data, machineOf_dataOf, after,
      snapshot, compactStored_spec (snapshot := snapshot) newer,
      C.facts.logAfterSnapshot_spec m.configuration (machineAfter log) (Nat.le_of_lt newer)]
  · refine diskAfter_persist.trans <| (C.facts.applyChange_snapshot (snapshot := snapshot) newer
      (.inl (Nat.lt_of_le_of_lt indexes.2.1 ahead))).trans ?_
    rw [Nat.max_eq_right (Nat.le_of_lt ahead)]
    rfl
end

private theorem Facts.isDurable_ts {index : Nat} (F : Facts v) (w c) :
    Core.isDurable constants (v.ts i) index = decide (IsDurable (stateAt w i v c) i index) := by
  by_cases async : AsynchronousStorage <;>
    simp [Core.isDurable, IsDurable, DurableIndex, durableUpTo_spec, F.durableIndex_ts, async,
      -Int.natCast_add]

theorem Context.handleInstallSnapshotRequest (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandleInstallSnapshotRequest constants (v.ts m.dest) ⟨m.ts⟩) := by
  by_cases type : m.type = "InstallSnapshotRequest"
  case neg => simp [Core.HandleInstallSnapshotRequest, type]
  simp [Core.HandleInstallSnapshotRequest, type, received.install type,
    receivedChunks_ts received type, Int.natCast_inj]
  refine fun known => ⟨fun stale => ?_, fun current role => ?_⟩
  · rw [← Int.natCast_zero, respond_ts received type]
    refine C.sends _ _ _ (.handles received ?_) rfl
    take_action HandleInstallSnapshotRequest m
    simp [HandleInstallSnapshotRequest, Reply, Body.message, type, known, Nat.ne_of_lt stale]
  have term := Nat.le_antisymm known current
  refine ⟨fun behind => ?behind, fun ahead =>
    ⟨fun offset => ⟨fun done => ?last, fun more => ?more⟩, fun misplaced => ?misplaced⟩⟩
  case last => exact C.restoresSnapshot received type term role ahead offset done (by simp)
  case' behind =>
    rw [← Nat.not_lt] at behind
    rw [C.facts.isDurable_ts w (c.add m)]
    refine C.keepsSnapshot received type v.incoming 0 ?_ rfl
  case' misplaced => refine C.keepsSnapshot received type v.incoming _ ?_ rfl
  case' more =>
    refine C.keepsSnapshot received type
      (some ⟨m.term, m.lastIncludedIndex, v.chunks m ++ m.data⟩)
      ((v.chunks m).length + m.data.length) ?_ (by simp [PartialSnapshot.ts])
  all_goals simp [HandleInstallSnapshotRequest, HearFromLeader, Reply, Body.message,
    receivedChunks_spec, Role.progress_eq, *]

end Simulation
