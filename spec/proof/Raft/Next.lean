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
  all_goals intros
  -- A named hypothesis is slower than `‹_›`, because each mismatch starts a search for a coercion.
  all_goals try with_reducible first
    | exact R.abortTransfer ‹_›
    | exact R.addLearner ‹_›
    | exact R.addServer ‹_›
    | exact R.advanceCommitIndex ‹_›
    | exact R.appendEntries ‹_›
    | exact R.appendNewConfiguration ‹_›
    | exact R.applyEntry ‹_›
    | exact R.becomeCandidate ‹_›
    | exact R.becomeLeader ‹_›
    | exact R.becomePreCandidate ‹_›
    | exact R.beginReadRound ‹_›
    | exact R.changeConfiguration ‹_›
    | exact R.clientRequest ‹_›
    | exact R.completeWrite ‹_›
    | exact R.dropMessage ‹_› ‹_›
    | exact R.duplicateMessage ‹_› ‹_›
    | exact R.handleAppendEntriesRequest ‹_› ‹_›
    | exact R.handleAppendEntriesResponse ‹_› ‹_›
    | exact R.handleInstallSnapshotRequest assumptions ‹_› ‹_›
    | exact R.handleInstallSnapshotResponse ‹_› ‹_›
    | exact R.handlePreVoteRequest ‹_› ‹_›
    | exact R.handlePreVoteResponse ‹_› ‹_›
    | exact R.handleRequestVoteRequest ‹_› ‹_›
    | exact R.handleRequestVoteResponse ‹_› ‹_›
    | exact R.handleTimeoutNowRequest ‹_› ‹_›
    | exact R.installSnapshot ‹_›
    | exact R.leaderContactLapsed ‹_›
    | exact R.leaseLapsed ‹_›
    | exact R.quorumContactLapsed ‹_›
    | exact R.registerClient ‹_›
    | exact R.removeLearner ‹_›
    | exact R.removeServer ‹_›
    | exact R.requestPreVote ‹_›
    | exact R.requestVote ‹_›
    | exact R.restart assumptions ‹_›
    | exact R.serveLeaseRead ‹_›
    | exact R.serveRead ‹_›
    | exact R.sessionRequest ‹_›
    | exact R.startRound ‹_›
    | exact R.stepDown ‹_›
    | exact R.takeSnapshot ‹_›
    | exact R.timeout ‹_›
    | exact R.timeoutNow ‹_›
    | exact R.transferLeadership ‹_›
    | exact R.updateTerm ‹_› ‹_›
