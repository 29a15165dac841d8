import Core.Encoding
/-!
# The definition of refinement for the TypeScript core

This file and `Encoding.lean` are trusted for the statement of refinement. The properties in
`Properties.lean` depend on neither.
-/
open Tla Classical Simulation
namespace Core
variable [Deployment]

/--
Leader `i` of state `s` has the values in `role`. The two values of `leaseWindow` are not related,
because the specification lets a lease stay open only under an assumption about clocks.
-/
structure RepresentsLeader (s : Raft.State) (i : Node) (role : Role) : Prop where
  transferTarget : role.transferTarget = some ((s.transferTarget i).map name)
  readRound : role.readRound = some ↑(s.readRound i)
  readIndex : role.readIndex = some ↑(s.readIndex i)
  readAcks : role.readAcks = some (names (s.readAcks i))
  /--
  The specification has values for all other servers. TypeScript has them for the peers that it
  tracks, which include the other members of its configuration. The two values of nextIndex are
  equal, or both are compacted, so that the peer gets the snapshot either way.
  -/
  peers : ∀ j, let value (record : Option (Js.Record Int)) := record.bind (·.lookup (name j))
    value role.matchIndex ≠ none ∨ j ∈ Raft.Members (Raft.ConfigurationOf s i) ∧ j ≠ i →
      value role.matchIndex = some ↑(app (s.matchIndex i) j : Nat) ∧
      value role.snapshotOffset = some ↑(app (s.snapshotOffset i) j : Nat) ∧
      value role.roundEnd = some ↑(app (s.roundEnd i) j : Nat) ∧
      ∃ next : Nat, value role.nextIndex = some ↑next ∧
        max next (Raft.LastIncluded s i) = max (app (s.nextIndex i) j) (Raft.LastIncluded s i)

/-- Server `i` of state `s` has the values in `server`. -/
structure RepresentsServer (s : Raft.State) (i : Node) (server : Server) : Prop where
  id : server.id = name i
  currentTerm : server.currentTerm = s.currentTerm i
  votedFor : server.votedFor = (s.votedFor i).map name
  log : server.log =
    logOf (s.snapshot i).lastIncludedIndex (s.snapshot i).lastIncludedTerm (s.log i)
  stored : server.stored =
    (s.stored i).map (logOf (s.snapshot i).lastIncludedIndex (s.snapshot i).lastIncludedTerm)
  snapshot : server.snapshot = (s.snapshot i).ts
  incoming : server.incoming = some (s.incoming i).ts ∨
    server.incoming = none ∧ s.incoming i = Raft.NoIncomingSnapshot
  commitIndex : server.commitIndex = s.commitIndex i
  lastApplied : server.lastApplied = s.lastApplied i
  machine : server.machine = (s.machine i).ts
  role : server.role._tag = s.role i
  heardFromLeader : server.role.heardFromLeader = some true ↔ s.heardFromLeader i
  votesGranted : server.role.votesGranted.getD [] = names (s.votesGranted i)
  leadershipTransfer : server.role.leadershipTransfer = some true ↔ s.leadershipTransfer i
  leader : s.role i = "Leader" → RepresentsLeader s i server.role

/-- State `s` accounts for an effect of server `i`. -/
structure RepresentsEffect (s : Raft.State) (i : Node) (effect : Effect) : Prop where
  /-- A sent message is in the network. -/
  send : effect._tag = "Send" → ∃ m, m ∈ domain s.messages ∧ effect.message = some m.ts
  /-- An applied entry is the one at lastApplied. -/
  apply : effect._tag = "Apply" → effect.index = some ↑(s.lastApplied i) ∧
    effect.entry = some (Raft.EntryAt s i (s.lastApplied i)).ts
  /-- A read is answered by a leader, for a round that a quorum confirmed, at an applied index. -/
  read : effect._tag = "AnswerRead" → s.role i = "Leader" ∧ Raft.IsConfirmed s i ∧
    effect.round = some ↑(s.readRound i) ∧
    ∃ index : Nat, effect.index = some ↑index ∧ index ≤ s.lastApplied i

/-- The observed server is one of the servers in `s`, and `s` accounts for the observed effect. -/
def Represents (s : Raft.State) (o : Observation) : Prop :=
  ∃ i, RepresentsServer s i o.server ∧
    ∀ effect, o.effect = some effect → RepresentsEffect s i effect

end Core
