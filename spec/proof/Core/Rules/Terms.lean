import Core.Obligation
/-! # The rules of `Terms.ts` and `CheckQuorum.ts` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {m : Message}

@[simp] theorem hearsFromLeader_ts :
    Core.hearsFromLeader (v.ts i) = decide (v.role.tag = "Leader" ∨ v.role.heard) := by
  cases role : v.role <;> simp [Core.hearsFromLeader, role]

theorem heardFrom_ts : Core.heardFrom constants = (Role.follower TracksLeaderContact).ts := by
  simp [Core.heardFrom, Core.tracksLeaderContact, TracksLeaderContact]

theorem isDisregarded_ts (fields : Fields m) (w c) :
    Core.isDisregarded constants (v.ts m.dest) m.ts =
      decide (IsDisregarded (stateAt w m.dest v c) m) := by
  apply eq_decide
  by_cases type : m.type = "RequestVoteRequest" <;>
    simp [Core.isDisregarded, IsDisregarded, HearsFromLeader, type, fields.leadershipTransfer,
      and_assoc]

theorem termComesFirst_ts (fields : Fields m) (w c) :
    Core.termComesFirst constants (v.ts m.dest) m.ts =
      decide (TermComesFirst (stateAt w m.dest v c) m) := by
  apply eq_decide
  by_cases type : m.type = "PreVoteResponse" <;>
    simp [Core.termComesFirst, TermComesFirst, Core.isOfNoTerm, IsOfNoTerm, type,
      isDisregarded_ts fields w c, fields.voteGranted, and_assoc]

/-- A change of the term or the vote leaves the rest of the disk alone. -/
theorem Facts.applyChange_vote (F : Facts v) {term vote} :
    Core.applyChange v.disk { currentTerm := term, votedFor := some vote } =
      { v.disk with currentTerm := term.getD v.currentTerm, votedFor := vote } := by
  have := F.indexes
  by_cases late : ConfigurationAppliedLate <;>
    simp [Core.applyChange, Core.logAfter, View.disk, late]
  grind

theorem Context.updateTerm (C : Context w m.dest v c) (received : c.Has m) :
    Implements w m.dest v c (Core.UpdateTerm constants (v.ts m.dest) ⟨m.ts⟩) := by
  simp [Core.UpdateTerm, termComesFirst_ts received.toFields w c]
  intro first
  refine .intro
    { v with currentTerm := m.term, votedFor := none, role := .follower (LeaseRead ∧ v.role.heard) }
    none (.acts ?_) fun _ => ⟨?_, C.notLeader, ?_, by simp, by simp⟩
  · have := mem_bag.2 received.inFlight
    take_action UpdateTerm m
    simp [UpdateTerm, BecomeFollower, first]
  · by_cases lease : LeaseRead <;> cases v.role <;> simp [View.ts, Core.follower, lease]
  · simp [C.facts.applyChange_vote]
    rfl

/-- No lease is open in the specification, so its assumption about clocks holds. -/
private theorem Context.noLease (C : Context w i v c) : ¬ LeaseMayDependOn (stateAt w i v c) i := by
  intro ⟨j, _, (isOpen : (put w i v j).role.progress.leaseWindow = "Open"), _⟩
  cases role : (put w i v j).role <;> simp [role] at isOpen
  grind [((C.allCoherent j).tracks role).leaseWindow]

theorem Context.leaderContactLapsed (C : Context w i v c) :
    Implements w i v c (Core.LeaderContactLapsed constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.LeaderContactLapsed, role]
  intro heard
  refine .role (.follower False) (.acts ?_) C.notLeader (by simp [Core.follower])
  take_action LeaderContactLapsed i
  simp [LeaderContactLapsed, role, heard, C.noLease]

theorem Context.quorumContactLapsed (C : Context w i v c) :
    Implements w i v c (Core.QuorumContactLapsed constants (v.ts i) ()) := by
  simp [Core.QuorumContactLapsed, isQuorum_ts (S := setOf (· = i))]
  intro enabled role alone
  refine .role (.follower False) (.acts ?_) C.notLeader (by simp [Core.follower])
  take_action QuorumContactLapsed i
  simp [QuorumContactLapsed, BecomeFollower, C.facts.configurationOf_spec, enabled, role, alone]

end Simulation
