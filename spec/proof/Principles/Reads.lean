import Principles.Safety
import Raft.Reads
/-!
# ReadIndex under the principles

The principles preserve the invariant of `Raft/Reads.lean`. They may take a read round from a past
state of a leader, so the induction also shows that each such round has begun.
-/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i j : Node} {m : Message} {n k : Nat}
  {l : LeaderState} {run : Nat → State}

namespace KeepsRound

private theorem campaign {told} (h : Campaign s s' j told) : KeepsRound s s' i :=
  beginElection h.BeginElection h.MayStand.role_Leader

private theorem preCampaign (h : PreCampaign s s' j) : KeepsRound s s' i := by
  have : s.role j ≠ "Leader" := h.MayStand.role_Leader
  keeps_round h

private theorem resumeCampaign (h : ResumeCampaign s s' j l) : KeepsRound s s' i := by
  have : s.role j ≠ "Leader" := h.MayStand.role_Leader
  keeps_round h

private theorem commitByQuorum (h : CommitByQuorum s s' j n k) : KeepsRound s s' i := by
  have : s.commitIndex j < n := h.commitIndex
  keeps_round h

private theorem learnCommitIndex (h : LearnCommitIndex s s' j l n) : KeepsRound s s' i := by
  have : s.commitIndex j < n := h.commitIndex
  keeps_round h

private theorem forgetCommitIndex {replayed} (h : ForgetCommitIndex s s' j n k replayed) :
    KeepsRound s s' i := by
  have : ReadIndex ∧ s.role j = "Leader" → n = s.commitIndex j := h.ReadIndex_role
  keeps_round h

private theorem copyEntries (h : CopyEntries s s' j l k n) : KeepsRound s s' i := by
  have : s.role j = "Follower" := h.role_Follower
  keeps_round h

theorem deviate (i) : Deviate s s' → KeepsRound s s' i := by
  simp only [Deviate, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
  all_goals try with_reducible first
    | exact of_eq action.role' action.currentTerm' action.commitIndex' action.readRound'
        action.readIndex' action.readAcks'
    | exact campaign action
    | exact commitByQuorum action
    | exact copyEntries action
    | exact forgetCommitIndex action
    | exact learnCommitIndex action
    | exact preCampaign action
    | exact resumeCampaign action
  all_goals keeps_round action

end KeepsRound

namespace MaySendRound

private theorem sendEntries (h : SendEntries s s' m l) (B : Begun s a l.term l.readRound) :
    MaySendRound s a m :=
  ⟨fun _ => h.term_leader ▸ B.of_le h.readRound_leader, by simp [h.type_AppendEntriesRequest]⟩

private theorem sendSnapshot {taken} (h : SendSnapshot s s' m l taken) : MaySendRound s a m := by
  constructor <;> simp [h.type_InstallSnapshotRequest]

private theorem sendElectionMessage (h : SendElectionMessage s s' m) : MaySendRound s a m := by
  have types :=
    h.type_PreVoteRequest_PreVoteResponse_RequestVoteRequest_RequestVoteResponse_TimeoutNowRequest
  constructor <;> exact fun type => by simp [type] at types

private theorem respond (h : Respond s s' m) : MaySendRound s a m where
  request type := by simpa [type] using h.type_AppendEntriesResponse_InstallSnapshotResponse
  response type positive :=
    absurd (h.type_AppendEntriesResponse_readRound type) (Nat.ne_of_gt positive)

private theorem acknowledgeLate {f} (h : AcknowledgeLate s s' m l f k) : MaySendRound s a m :=
  ⟨by simp [h.type_AppendEntriesResponse], fun _ positive => absurd h.readRound (Nat.ne_of_gt positive)⟩

private theorem respondToLeader (h : RespondToLeader s s' m l)
    (B : Begun s a l.term l.readRound) : MaySendRound s a m where
  request type := by simpa [type] using h.type_AppendEntriesResponse_InstallSnapshotResponse
  response type positive :=
    have guards :=
      h.type_AppendEntriesResponse_readRound_leader_LeaseRead_heardFromLeader ⟨type, positive⟩
    ⟨h.term_currentTerm, h.term_leader ▸ B.of_le (by select_conjunct guards)⟩

theorem deviate (begun : ∀ l, l ∈ LeaderStates s → Begun s a l.term l.readRound) :
    Deviate s s' → SendsOnly (MaySendRound s a) s s' := by
  simp only [Deviate, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
    first | refine .of_send action.Send ?_ | exact .of_eq action.messages'
  all_goals try with_reducible first
    | exact acknowledgeLate action
    | exact respond action
    | exact respondToLeader action (begun _ ‹_›)
    | exact sendElectionMessage action
    | exact sendEntries action (begun _ ‹_›)
    | exact sendSnapshot action

end MaySendRound

/-- Read rounds do not depend on the acknowledgments in the history. -/
private theorem ValidReads.with_acknowledged (D : ValidReads s a) (acknowledged) :
    ValidReads s { a with acknowledged } where
  ownCommits := D.ownCommits
  messages m sent carries := { D.messages m sent carries with }
  waiting i positive := (D.waiting i positive).imp fun _ W =>
    { W with precedes := { W.precedes with validLog := (W.precedes.validLog · |>.sameHistory) } }

theorem PrinciplesSpec.validReads (spec : PrinciplesSpec run) (assumptions : Assumptions) (n) :
    ∃ a, Tracks (run n) a ∧ ValidReads (run n) a ∧
      ∀ l, l ∈ (run n).pastLeaders → Begun (run n) a l.term l.readRound := by
  induction n with
  | zero =>
    have init : PrinciplesInit (run 0) := spec.1
    exact ⟨emptyHistory, .init init, .init init.SafetyInit.Init, by simp [init.pastLeaders]⟩
  | succ n ih =>
    refine (spec.next_or_stutters n).elim (fun step => ?_) (· ▸ ih)
    obtain ⟨a, T, D, past⟩ := ih
    obtain ⟨acknowledged, T, i, a', J⟩ := T.next assumptions step
    replace D := D.with_acknowledged acknowledged
    have begun : ∀ l, l ∈ LeaderStates (run n) →
        Begun (run n) { a with acknowledged } l.term l.readRound := by
      rintro l (old | ⟨_, ⟨_, role⟩, rfl⟩)
      · exact { past l old with }
      · exact T.refines.begun role
    have S : RespectsReads _ (run n) (run (n + 1)) := step.Next_Deviate.elim (D.next T.refines)
      fun h => ⟨fun j => .inl (.deviate j h), MaySendRound.deviate begun h⟩
    exact ⟨a', T.step J step, D.step T.refines T.records J step.Record S,
      fun l known => (begun l (step.pastLeaders' ▸ known)).step T.refines J S⟩

theorem PrinciplesSpec.readsAreCurrent (spec : PrinciplesSpec run) (assumptions : Assumptions) :
    ReadsAreCurrent run := fun n =>
  have ⟨_, T, D, _⟩ := spec.validReads assumptions n
  .inl fun _ _ => D.serveRead T.refines
