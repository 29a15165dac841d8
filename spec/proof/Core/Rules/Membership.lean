import Core.Rules.BecomeLeader
import Core.Rules.Joining
/-! # The rules of `Membership.ts`, `JointConsensus.ts` and `SingleServerChanges.ts` -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i j : Node} {w : Node → View} {v : View} {c : Counts} {p : Progress}
  {S S' : Set Node}

/-! ## Sets of servers -/

@[local simp] private theorem configuration_fields {K : Configuration} :
    K.ts.voters = names K.voters ∧ K.ts.newVoters = names K.newVoters ∧
    K.ts.learners = names K.learners := ⟨rfl, rfl, rfl⟩

@[local simp] private theorem withoutServers_names :
    Core.withoutServers (names S) (names S') = names (S \ S') :=
  filter_names.trans (congrArg names (Set.ext (by simp)))

@[local simp] private theorem withoutServers_single :
    Core.withoutServers (names S) [name j] = names (S \ setOf (· = j)) := by
  rw [← names_single, withoutServers_names]

omit [Core.Deployment] in
private theorem sameServers_self {l} : Core.sameServers l l = true := by
  simp +contextual [Core.sameServers, Js.everyIndexed, Js.index, List.mem_zipIdx_iff_getElem?]

/-! ## The conditions for a change -/

private theorem latestIsCommitted_ts (w c) :
    Core.latestIsCommitted constants (v.ts i) = decide (LatestIsCommitted (stateAt w i v c) i) := by
  apply eq_decide
  by_cases late : ConfigurationAppliedLate <;> simp [Core.latestIsCommitted, LatestIsCommitted,
    latestConfigurationIndex_ts, latestConfigurationIndex_spec, late]

private theorem isSettled_ts (w c) :
    Core.isSettled constants (v.ts i) = decide (IsSettled (stateAt w i v c) i) := by
  apply eq_decide
  simp [Core.isSettled, IsSettled, latestIsCommitted_ts w c, latestConfiguration_spec,
    -Int.natCast_add]

/-- The consequences of `mayChange`, for a leader with the state `p`. -/
private structure Ready (w : Node → View) (i : Node) (v : View) (c : Counts) (p : Progress) where
  role : v.role = .leader p
  changes : JointConsensus ∨ SingleServerChanges
  mayChange : MayChange (stateAt w i v c) i
  voter : i ∈ v.configuration.voters

private theorem Context.voter_of_mayChange (C : Context w i v c)
    (may : MayChange (stateAt w i v c) i) : i ∈ v.configuration.voters := by
  obtain ⟨a, R⟩ := C.refines
  have V := R.server i
  obtain ⟨committed, notJoint⟩ := may.IsSettled
  have voter : i ∈ Voters (ConfigurationOf (stateAt w i v c) i) := by select_conjunct may
  rw [V.latestConfiguration_eq (by simp) (Nat.le_of_eq V.lastIndex_eq), V.lastIndex_eq,
    List.take_length, ← V.configurationOf_eq_latest committed, IsJoint, not_not] at notJoint
  rw [Voters, notJoint] at voter
  simpa [C.facts.configurationOf_spec] using voter

private theorem Context.mayChange (C : Context w i v c) : Core.mayChange constants (v.ts i) = none ∨
    ∃ p, Core.mayChange constants (v.ts i) = some (Role.leader p).ts ∧ Ready w i v c p := by
  simp only [Core.mayChange]
  split
  case isFalse => exact .inl rfl
  case isTrue conditions =>
  have indexes := C.facts.indexes
  simp (disch := omega) [Core.hasCommittedInCurrentTerm, isSettled_ts w c, C.facts.termAt_ts,
    Int.natCast_inj] at conditions
  have changes : JointConsensus ∨ SingleServerChanges := by select_conjunct conditions
  obtain ⟨p, role⟩ := v.role.of_leader (by select_conjunct conditions)
  -- TypeScript does not test that commitIndex is positive, since index 0 has an earlier term.
  have positive (current : v.termAt v.commitIndex = v.currentTerm) : 0 < v.commitIndex := by
    obtain ⟨_, _, terms⟩ := (C.coherent.tracks role).termStart changes
    have term := terms v.commitIndex (by omega) indexes.2.2
    split at term <;> omega
  have may : MayChange (stateAt w i v c) i := by
    simp (disch := omega) [MayChange, C.facts.configurationOf_spec, C.facts.termAt_spec, role]
      at conditions ⊢
    grind only
  exact .inr ⟨p, by simp [role], role, changes, may, C.voter_of_mayChange may⟩

private theorem Tracks.learner (T : Tracks i v p) (learner : j ∈ v.configuration.learners)
    (other : j ≠ i) : j ∈ p.peers :=
  T.members _ (Nat.le_refl _) j (.inr learner) other

private theorem Context.hasCaughtUp (C : Context w i v c) (ready : Ready w i v c p)
    (new : j ∉ v.configuration.voters)
    (caughtUp : Core.hasCaughtUp constants v.configuration.ts (Role.leader p).ts (name j)) :
    HasCaughtUp (stateAt w i v c) i j ∧ (CatchUp → j ∈ v.configuration.learners) := by
  have T := C.coherent.tracks ready.role
  have other : j ≠ i := fun same => new (same ▸ ready.voter)
  refine imp_and.1 fun catchUp => ?_
  simp [Core.hasCaughtUp, Core.hasCompletedRound, catchUp] at caughtUp
  have learner : j ∈ v.configuration.learners := by select_conjunct caughtUp
  simpa [C.facts.configurationOf_spec, T.roundEnd.ofPeer, T.matchIndex.ofPeer, T.learner,
    ready.role, learner, other] using caughtUp

/-! ## The rules that both kinds of change share -/

theorem Context.addLearner (C : Context w i v c) {id} (listed : id ∈ ids) :
    Implements w i v c (Core.AddLearner constants (v.ts i) ⟨id⟩) := by
  obtain ⟨j, rfl⟩ := mem_ids.1 listed
  obtain result | ⟨p, result, ready⟩ := C.mayChange <;> simp [Core.AddLearner, result]
  intro new
  let K := { v.configuration with learners := v.configuration.learners ∪ setOf (· = j) }
  have joining k : k ∈ v.joining i K ↔ k = j := by
    have := ready.voter
    simp [View.joining, Members, Voters, K] at new ⊢
    grind only
  have cleared : put p.roundEnd j 0 = resetFor (v.joining i K) 0 p.roundEnd := by
    funext k
    simp [put, resetFor, joining]
  refine C.clearAndAppendConfiguration K ready.role ready.changes
    (cleared ▸ (C.coherent.tracks ready.role).roundEnd.insert j 0) (by simp +contextual [joining])
    (fun _ appends rounds => ?_) rfl rfl
  take_action AddLearner i j
  simpa [AddLearner, C.facts.configurationOf_spec, ready.mayChange, ready.role, new, rounds,
    cleared] using appends

theorem Context.removeLearner (C : Context w i v c) (argument) :
    Implements w i v c (Core.RemoveLearner constants (v.ts i) argument) := by
  obtain result | ⟨p, result, ready⟩ := C.mayChange <;> simp [Core.RemoveLearner, result, mem_names]
  intro j learner same
  refine C.appendConfiguration
    { v.configuration with learners := v.configuration.learners \ setOf (· = j) } ready.role
    ready.changes (by simp +contextual [Members, Voters, or_imp]) (fun _ appends rounds => ?_)
    (by simp [Configuration.ts, ← same])
  take_action RemoveLearner i j
  simp [RemoveLearner, C.facts.configurationOf_spec, ready.mayChange, learner, appends, rounds]

theorem Context.startRound (C : Context w i v c) (argument) :
    Implements w i v c (Core.StartRound constants (v.ts i) argument) := by
  obtain ⟨id⟩ := argument
  cases role : v.role <;> simp [Core.StartRound, Core.hasCompletedRound, role, mem_names]
  case leader p =>
  rintro catchUp other j learner rfl completed
  rw [name_inj] at other
  have T := C.coherent.tracks role
  have tracked := T.learner learner other
  refine .role (.leader { p with
    roundEnd := put p.roundEnd j v.lastIndex
    tsRoundEnd := Js.set p.tsRoundEnd (name j) (v.lastIndex : Nat) })
    (.acts ?_) (C.leader rfl ?_) rfl
  · take_action StartRound i j
    simpa [StartRound, C.facts.configurationOf_spec, T.roundEnd.ofPeer, T.matchIndex.ofPeer,
      tracked, catchUp, role, learner, other] using completed
  · refine { T with
      roundEnd := T.roundEnd.set tracked _, noRounds := absurd catchUp
      untracked := fun k untracked => ?_ }
    simpa [show k ≠ j from fun same => untracked (same ▸ tracked)] using T.untracked k untracked

theorem Context.stepDown (C : Context w i v c) :
    Implements w i v c (Core.StepDown constants (v.ts i) ()) := by
  simp [Core.StepDown, isSettled_ts w c]
  intro role settled removed
  refine .role (.follower False) (.acts ?_) C.notLeader (by simp [Core.follower])
  take_action StepDown i
  simp [StepDown, BecomeFollower, C.facts.configurationOf_spec, role, settled, removed]

/-! ## Joint consensus -/

theorem Context.changeConfiguration (C : Context w i v c) {l} (allowed : l ≠ [] ∧ l ⊆ ids) :
    Implements w i v c (Core.ChangeConfiguration constants (v.ts i) ⟨l⟩) := by
  have nonempty : named l ∈ VoterSets := fun empty => by
    simpa [serverSet_named allowed.2, empty] using mem_serverSet.2 (List.head_mem allowed.1)
  obtain result | ⟨p, result, ready⟩ := C.mayChange <;>
    simp [Core.ChangeConfiguration, result, serverSet_named allowed.2]
  generalize named l = newVoters at nonempty ⊢
  intro enabled different all
  have caughtUp j (voter : j ∈ newVoters) new :=
    C.hasCaughtUp ready new (all _ (name_mem_names.2 ⟨voter, new⟩))
  have changed : newVoters ≠ v.configuration.voters := fun same => by
    simp [same, sameServers_self] at different
  refine C.appendConfiguration
    { v.configuration with newVoters, learners := v.configuration.learners \ newVoters } ready.role
    ready.changes (fun _ j => ?_) (fun _ appends rounds => ?_) rfl
  · specialize caughtUp j
    simp [Members, Voters]
    grind only
  · take_action ChangeConfiguration i newVoters
    simp +contextual [ChangeConfiguration, C.facts.configurationOf_spec, ready.mayChange, enabled,
      changed, caughtUp, appends, rounds]

theorem Context.appendNewConfiguration (C : Context w i v c) :
    Implements w i v c (Core.AppendNewConfiguration constants (v.ts i) ()) := by
  cases role : v.role <;> simp [Core.AppendNewConfiguration, latestIsCommitted_ts w c, role]
  intro target joint committed
  have changes := byContradiction fun fixed =>
    joint (congrArg (·.newVoters) (C.configurationAt_fixed fixed (Nat.le_refl _)))
  refine C.appendConfiguration
    { v.configuration with voters := v.configuration.newVoters, newVoters := ∅ } role changes
    (by simp +contextual [Members, Voters, or_imp]) (fun _ appends rounds => ?_)
    (by simp [Configuration.ts])
  take_action AppendNewConfiguration i
  simp [AppendNewConfiguration, C.facts.configurationOf_spec, role, target, joint, committed,
    appends, rounds]

/-! ## Single-server changes -/

theorem Context.addServer (C : Context w i v c) {id} (listed : id ∈ ids) :
    Implements w i v c (Core.AddServer constants (v.ts i) ⟨id⟩) := by
  obtain ⟨j, rfl⟩ := mem_ids.1 listed
  obtain result | ⟨p, result, ready⟩ := C.mayChange <;> simp [Core.AddServer, result]
  intro enabled new passes
  obtain ⟨caughtUp, learner⟩ := C.hasCaughtUp ready new passes
  refine C.appendConfiguration { v.configuration with
      voters := v.configuration.voters ∪ setOf (· = j)
      learners := v.configuration.learners \ setOf (· = j) } ready.role ready.changes
    (by simp +contextual [Members, Voters, or_imp, learner]) (fun _ appends rounds => ?_) rfl
  take_action AddServer i j
  simp [AddServer, C.facts.configurationOf_spec, ready.mayChange, enabled, new, caughtUp, appends,
    rounds]

theorem Context.removeServer (C : Context w i v c) (argument) :
    Implements w i v c (Core.RemoveServer constants (v.ts i) argument) := by
  obtain result | ⟨p, result, ready⟩ := C.mayChange <;> simp [Core.RemoveServer, result, mem_names]
  intro enabled j voter same several
  have notAlone : v.configuration.voters ≠ setOf (· = j) := fun alone => by simp [alone] at several
  refine C.appendConfiguration
    { v.configuration with voters := v.configuration.voters \ setOf (· = j) } ready.role
    ready.changes (by simp +contextual [Members, Voters, or_imp]) (fun _ appends rounds => ?_)
    (by simp [Configuration.ts, ← same])
  take_action RemoveServer i j
  simp [RemoveServer, C.facts.configurationOf_spec, ready.mayChange, enabled, voter, notAlone,
    appends, rounds]

end Simulation
