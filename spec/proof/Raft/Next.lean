import Raft.Bookkeeping
import Raft.Commitment
import Raft.Compaction
import Raft.Elections
import Raft.Membership
import Raft.Replication
/-! # Every action of `Next` is justified -/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State}

/--
Splits `Next` into its actions, in any order, and applies the lemma for each. An action without a
lemma remains as an unsolved goal.
-/
theorem Refines.next (R : Refines s a) (assumptions : Assumptions) :
    Next s s' → Justified a s s' := by
  simp only [Next, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
  all_goals try with_reducible first
    | exact R.abortTransfer action
    | exact R.addLearner action
    | exact R.addServer action
    | exact R.advanceCommitIndex action
    | exact R.appendEntries action
    | exact R.appendNewConfiguration action
    | exact R.applyEntry action
    | exact R.becomeCandidate action
    | exact R.becomeLeader action
    | exact R.becomePreCandidate action
    | exact R.beginReadRound action
    | exact R.changeConfiguration action
    | exact R.clientRequest action
    | exact R.completeWrite action
    | exact R.dropMessage ‹_› action
    | exact R.duplicateMessage ‹_› action
    | exact R.handleAppendEntriesRequest ‹_› action
    | exact R.handleAppendEntriesResponse ‹_› action
    | exact R.handleInstallSnapshotRequest assumptions ‹_› action
    | exact R.handleInstallSnapshotResponse ‹_› action
    | exact R.handlePreVoteRequest ‹_› action
    | exact R.handlePreVoteResponse ‹_› action
    | exact R.handleRequestVoteRequest ‹_› action
    | exact R.handleRequestVoteResponse ‹_› action
    | exact R.handleTimeoutNowRequest ‹_› action
    | exact R.installSnapshot action
    | exact R.leaderContactLapsed action
    | exact R.leaseLapsed action
    | exact R.quorumContactLapsed action
    | exact R.registerClient action
    | exact R.removeLearner action
    | exact R.removeServer action
    | exact R.requestPreVote action
    | exact R.requestVote action
    | exact R.restart assumptions action
    | exact R.serveLeaseRead action
    | exact R.serveRead action
    | exact R.sessionRequest action
    | exact R.startRound action
    | exact R.stepDown action
    | exact R.takeSnapshot action
    | exact R.timeout action
    | exact R.timeoutNow action
    | exact R.transferLeadership action
    | exact R.updateTerm ‹_› action
