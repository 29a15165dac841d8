import Core.Rules.Accepting
import Core.Rules.Applying
import Core.Rules.Membership
import Core.Rules.Reads
import Core.Rules.Replication
import Core.Rules.Snapshots
import Core.Rules.Transfer
/-! # Every rule meets its obligation -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts}

/-- Applies each rule's lemma. A rule without a lemma is a missing case. -/
theorem Context.runRule {label : Core.Label} {sent} (C : Context w i v c)
    (allowed : label.Allowed (name i) sent) (inFlight : ∀ x, sent x → ∃ m, c.Has m ∧ x = m.ts) :
    Implements w i v c (Core.runRule constants (v.ts i) label) := by
  have receive {rule : Core.Server → Core.Received → _} {a : Core.Received}
      (allowed : sent a.m ∧ a.m.dest = name i)
      (handler : ∀ {m : Message}, Context w m.dest v c → c.Has m →
        Implements w m.dest v c (rule (v.ts m.dest) ⟨m.ts⟩)) :
      Implements w i v c (rule (v.ts i) a) := by
    obtain ⟨x⟩ := a
    obtain ⟨m, received, rfl⟩ := inFlight x allowed.1
    obtain rfl : m.dest = i := name_inj.1 allowed.2
    exact handler C received
  cases label with dsimp only [Core.runRule]
  | Timeout => exact C.timeout
  | RequestVote => exact C.requestVote _
  | BecomeLeader => exact C.becomeLeader
  | BecomePreCandidate => exact C.becomePreCandidate
  | RequestPreVote => exact C.requestPreVote _
  | BecomeCandidate => exact C.becomeCandidate
  | LeaderContactLapsed => exact C.leaderContactLapsed
  | QuorumContactLapsed => exact C.quorumContactLapsed
  | TransferLeadership => exact C.transferLeadership _
  | AbortTransfer => exact C.abortTransfer
  | TimeoutNow => exact C.timeoutNow
  | ClientRequest => exact C.clientRequest _
  | RegisterClient => exact C.registerClient
  | SessionRequest => exact C.sessionRequest _ allowed
  | AppendEntries => exact C.appendEntries _ allowed
  | AdvanceCommitIndex => exact C.advanceCommitIndex _
  | ApplyEntry => exact C.applyEntry
  | TakeSnapshot => exact C.takeSnapshot
  | InstallSnapshot => exact C.installSnapshot _
  | BeginReadRound => exact C.beginReadRound
  | ServeRead => exact C.serveRead
  | LeaseLapsed => exact C.leaseLapsed
  | ServeLeaseRead => exact C.serveLeaseRead
  | AddLearner => exact C.addLearner allowed
  | RemoveLearner => exact C.removeLearner _
  | StartRound => exact C.startRound _
  | ChangeConfiguration => exact C.changeConfiguration allowed
  | AppendNewConfiguration => exact C.appendNewConfiguration
  | AddServer => exact C.addServer allowed
  | RemoveServer => exact C.removeServer _
  | StepDown => exact C.stepDown
  | UpdateTerm => exact receive allowed updateTerm
  | HandleRequestVoteRequest => exact receive allowed handleRequestVoteRequest
  | HandleRequestVoteResponse => exact receive allowed handleRequestVoteResponse
  | HandlePreVoteRequest => exact receive allowed handlePreVoteRequest
  | HandlePreVoteResponse => exact receive allowed handlePreVoteResponse
  | HandleTimeoutNowRequest => exact receive allowed handleTimeoutNowRequest
  | HandleAppendEntriesRequest => exact receive allowed handleAppendEntriesRequest
  | HandleAppendEntriesResponse => exact receive allowed handleAppendEntriesResponse
  | HandleInstallSnapshotRequest => exact receive allowed handleInstallSnapshotRequest
  | HandleInstallSnapshotResponse => exact receive allowed handleInstallSnapshotResponse
  | CompleteWrite | Restart => exact allowed.elim

end Simulation
