import Step.Termination
/-! # Properties that every rule but Restart preserves, so a step's last state can stand for the others -/
namespace Core

def Server.WellFormed (s : Server) := s.HasRole ∧ s.lastApplied ≤ s.commitIndex

def Advances (s t : Server) :=
  t.WellFormed ∧ t.id = s.id ∧ s.currentTerm ≤ t.currentTerm ∧ s.lastApplied ≤ t.lastApplied

def Step.ReadsApplied (r : Step) :=
  ∀ e ∈ r.effects, e._tag = "AnswerRead" → Js.present e.index ≤ r.server.lastApplied

def Frames (s : Server) (result : Option Step) :=
  ∀ r, result = some r → Advances s r.server ∧ r.ReadsApplied

theorem Frames.none {s} : Frames s none := by simp [Frames]

theorem Frames.some {s r} (state : Advances s r.server) (effects : r.ReadsApplied) :
    Frames s (some r) := by
  rintro _ ⟨⟩; exact ⟨state, effects⟩

theorem Frames.ite {s a b c} [Decidable c] (yes : c → Frames s a) (no : ¬ c → Frames s b) :
    Frames s (if c then a else b) := by split <;> simp [*]

theorem writeLog_tag {k change} :
    (writeLog k change)._tag ≠ "AnswerRead" ∧ (writeLog k change)._tag ≠ "Apply" := by
  simp only [writeLog]; split <;> simp [persist]

theorem runRule_frames {k label} {s : Server} (h : s.WellFormed) (stays : label ≠ .Restart ()) :
    Frames s (runRule k s label) := by
  cases label
  case Restart => exact absurd rfl stays
  all_goals
    clear stays
    dsimp only [runRule, Timeout, RequestVote, BecomeLeader, BecomePreCandidate, RequestPreVote,
      BecomeCandidate, LeaderContactLapsed, QuorumContactLapsed, TransferLeadership, AbortTransfer,
      TimeoutNow, ClientRequest, RegisterClient, SessionRequest, AppendEntries, AdvanceCommitIndex,
      ApplyEntry, TakeSnapshot, CompleteWrite, InstallSnapshot, BeginReadRound, ServeRead,
      LeaseLapsed, ServeLeaseRead, AddLearner, RemoveLearner, StartRound, ChangeConfiguration,
      AppendNewConfiguration, AddServer, RemoveServer, StepDown, UpdateTerm,
      HandleRequestVoteRequest, HandleRequestVoteResponse, HandlePreVoteRequest,
      HandlePreVoteResponse, HandleTimeoutNowRequest, HandleAppendEntriesRequest,
      HandleAppendEntriesResponse, HandleInstallSnapshotRequest, HandleInstallSnapshotResponse,
      beginElection, appendEntry, appendClientEntry, appendConfiguration, taken]
    repeat' with_reducible refine .ite (fun _ => ?_) (fun _ => ?_)
  all_goals with_reducible first | exact .none | refine .some ?_ ?_
  all_goals first
    | with_reducible show Step.ReadsApplied _
      simp [Step.ReadsApplied, persist, send, resetElectionTimer, answerRead, storageEffects,
        writeLog_tag, LogReplication_respond, Compaction_respond] <;> grind [writeLog_tag]
    | exact ⟨h, rfl, Int.le_refl _, Int.le_refl _⟩
    | obtain ⟨role, applied⟩ := h
      unfold Server.HasRole at role
      simp [Advances, Server.WellFormed, Server.HasRole, role, applied, updated, withLog,
        withNextIndex, withSnapshot, withJoiningServers, restartTransfers, restoreSnapshot,
        acceptRequest, heardFrom, follower] <;>
        grind only [termComesFirst, mayChange, Simulation.present_some, Option.isNone_none,
          Int.max_def]

end Core
