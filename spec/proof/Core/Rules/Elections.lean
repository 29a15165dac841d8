import Core.Rules.Terms
/-! # The rules of `LeaderElection.ts` and `PreVote.ts`, except for `BecomeLeader` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {m : Message}

theorem Facts.mayCampaign (F : Facts v) (w c) :
    Core.mayCampaign constants (v.ts i) = decide (MayCampaign (stateAt w i v c) i) := by
  have := F.indexes
  have := v.configurationIndex_le (k := v.snapshot.lastIncludedIndex + v.log.length)
  have before (k : Nat) :
      (max (v.commitIndex : Int) (k - 1)).toNat = max v.commitIndex (k - 1) := by omega
  apply eq_decide
  simp (disch := omega) [Core.mayCampaign, MayCampaign, F.configurationOf_spec, before,
    latestConfigurationIndex_truncate, latestConfigurationIndex_ts, latestConfigurationIndex_spec,
    latestConfiguration_spec, -truncate_logOf]
  rw [and_comm, Decidable.imp_iff_not_or]

/-- The server after it starts an election. -/
@[simp] def View.campaigning (v : View) (i : Node) (transfer : Prop) : View :=
  { v with
    currentTerm := v.currentTerm + 1, votedFor := i, role := .candidate (setOf (· = i)) transfer }

theorem Context.beginElection {transfer : Bool} (C : Context w i v c)
    (moves : Moves w i v c (v.campaigning i transfer) c) :
    Implements w i v c (Core.beginElection (v.ts i) transfer) := by
  refine .intro _ none moves fun _ => ⟨by simp [View.ts], C.notLeader, ?_, by simp, by simp⟩
  simp [C.facts.applyChange_vote]
  rfl

theorem Context.timeout (C : Context w i v c) :
    Implements w i v c (Core.Timeout constants (v.ts i) ()) := by
  simp [Core.Timeout, C.facts.mayCampaign w c]
  refine fun _ _ _ _ => C.beginElection (.acts ?_)
  take_action Timeout i
  cases role : v.role <;> simp_all [Timeout, BeginElection]

@[simp] theorem isOtherVoter_ts {id} : Core.isOtherVoter constants (v.ts i) id ↔
    ∃ j, name j = id ∧ j ∈ Voters v.configuration ∧ j ≠ i := by
  simp [Core.isOtherVoter, mem_names]
  grind [name_inj]

theorem Context.requestVote (C : Context w i v c) (argument) :
    Implements w i v c (Core.RequestVote constants (v.ts i) argument) := by
  cases role : v.role <;> simp [Core.RequestVote, role]
  intro j dest voter other
  refine C.sends j v.currentTerm (.requestVote v.lastIndex (v.termAt v.lastIndex) v.role.transfer)
    (.acts ?_) (by simp [Body.message, Message.ts, lastTerm_ts, role, dest])
  take_action RequestVote i j
  simp [RequestVote, Send, Body.message, C.facts.configurationOf_spec, C.facts.lastTerm_spec, role,
    voter, other]

private theorem Facts.upToDate (F : Facts v) (fields : Fields m)
    (type : m.type = "RequestVoteRequest" ∨ m.type = "PreVoteRequest") (w c) :
    Core.upToDate m.ts (v.link v.log) = decide (UpToDate (stateAt w m.dest v c) m m.dest) := by
  apply eq_decide
  simp [Core.upToDate, UpToDate, fields.lastLog type, lastTerm_ts, F.lastTerm_spec]
  omega

theorem Context.handleRequestVoteRequest (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandleRequestVoteRequest constants (v.ts m.dest) ⟨m.ts⟩) := by
  simp only [Core.HandleRequestVoteRequest, implements_ite]
  refine ⟨by simp, fun type => ?_⟩
  simp at type
  simp [termComesFirst_ts received.toFields w (c.add m), Int.natCast_inj, C.ignores,
    isDisregarded_ts received.toFields w (c.add m),
    C.facts.upToDate received.toFields (.inl type) w (c.add m), -Bool.not_and]
  refine fun current regarded => ⟨fun refusal => ?_, fun term upToDate free => ?_⟩
  · have denied : ¬ GrantsVote (stateAt w m.dest v (c.add m)) m m.dest := by
      cases vote : v.votedFor <;> simp_all [GrantsVote]
    refine C.sends m.source v.currentTerm (.vote False) (.handles received ?_)
      (by simpa [Body.message, Message.ts] using refusal)
    take_action HandleRequestVoteRequest m
    simp [HandleRequestVoteRequest, Reply, Body.message, type, current, regarded, denied]
  · have granted : GrantsVote (stateAt w m.dest v (c.add m)) m m.dest := by
      cases vote : v.votedFor <;> simp_all [GrantsVote]
    refine .intro { v with votedFor := m.source }
      ((Body.vote True).message m.dest m.source v.currentTerm) (.handles received ?_) fun _ =>
      ⟨rfl, ⟨fun role => { C.coherent.tracks role with }, C.coherent.compaction⟩, ?_, ?_, ?_⟩
    · take_action HandleRequestVoteRequest m
      simp [HandleRequestVoteRequest, Reply, Body.message, type, current, regarded, granted]
    · cases vote : v.votedFor <;> simp [C.facts.applyChange_vote] <;> simp_all [View.disk]
    · cases v.votedFor <;> simp
    · simp +contextual [or_imp]
      exact explained_send (by cases vote : v.votedFor <;> simp_all [Body.message, Message.ts])

theorem Context.handleRequestVoteResponse (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandleRequestVoteResponse constants (v.ts m.dest) ⟨m.ts⟩) := by
  cases role : v.role <;> simp +contextual
    [Core.HandleRequestVoteResponse, role, C.ignores, received.voteGranted, Int.natCast_inj]
  case candidate votes transfer =>
  intro type _ term granted
  refine .role (.candidate (votes ∪ setOf (· = m.source)) transfer) (.handles received ?_)
    C.notLeader rfl
  take_action HandleRequestVoteResponse m
  simp [HandleRequestVoteResponse, Discard, role, type, term, granted]

/-! ## PreVote -/

theorem Context.becomePreCandidate (C : Context w i v c) :
    Implements w i v c (Core.BecomePreCandidate constants (v.ts i) ()) := by
  simp [Core.BecomePreCandidate, C.facts.mayCampaign w c]
  intro enabled role alone may
  refine .intro { v with role := .preCandidate (setOf (· = i)) } none (.acts ?_) fun _ =>
    ⟨by simp [View.ts], C.notLeader, by simp [View.disk], by simp, by simp⟩
  take_action BecomePreCandidate i
  simp [BecomePreCandidate, Role.progress_eq, enabled, role, alone, may]

theorem Context.requestPreVote (C : Context w i v c) (argument) :
    Implements w i v c (Core.RequestPreVote constants (v.ts i) argument) := by
  simp [Core.RequestPreVote]
  intro role j dest voter other
  refine C.sends j (v.currentTerm + 1) (.requestPreVote v.lastIndex (v.termAt v.lastIndex))
    (.acts ?_) (by simp [Body.message, Message.ts, lastTerm_ts, dest])
  take_action RequestPreVote i j
  simp [RequestPreVote, Send, Body.message, C.facts.configurationOf_spec, C.facts.lastTerm_spec,
    role, voter, other]

theorem Context.handlePreVoteRequest (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandlePreVoteRequest constants (v.ts m.dest) ⟨m.ts⟩) := by
  simp [Core.HandlePreVoteRequest]
  intro type
  let grant := GrantsPreVote (stateAt w m.dest v (c.add m)) m m.dest
  refine C.sends m.source (if grant then m.term else v.currentTerm) (.preVote grant)
    (.handles received ?_) ?_
  · take_action HandlePreVoteRequest m
    simp [HandlePreVoteRequest, Reply, Body.message, type, grant]
  · rw [C.facts.upToDate received.toFields (.inr type) w (c.add m)]
    by_cases granted : grant <;> cases vote : v.votedFor <;>
      simp [Body.message, Message.ts, granted] <;>
      simp [grant, GrantsPreVote, HearsFromLeader, vote] at granted <;> grind

theorem Context.handlePreVoteResponse (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.HandlePreVoteResponse constants (v.ts m.dest) ⟨m.ts⟩) := by
  cases role : v.role <;> simp +contextual [Core.HandlePreVoteResponse, role, C.ignores,
    received.voteGranted, termComesFirst_ts received.toFields w (c.add m)]
  case preCandidate votes =>
  intro type current granted term
  refine .role (.preCandidate (votes ∪ setOf (· = m.source))) (.handles received ?_) C.notLeader rfl
  take_action HandlePreVoteResponse m
  simp [HandlePreVoteResponse, Discard, role, type, current, granted,
    show m.term = v.currentTerm + 1 by omega]

theorem Context.becomeCandidate (C : Context w i v c) :
    Implements w i v c (Core.BecomeCandidate constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.BecomeCandidate, role]
  refine fun quorum => C.beginElection (.acts ?_)
  take_action BecomeCandidate i
  simp [BecomeCandidate, BeginElection, C.facts.configurationOf_spec, role, quorum]

end Simulation
