import Principles.History
/-! # Principles 2 to 5: progress, stepping down, campaigning and appending -/
open Tla Classical
open Rules (Advances EndsWithChange)
noncomputable section
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {i j : Node} {n k t : Nat}

private theorem IsReplica.weaken (h : IsReplica a t j n) (le : k ≤ n) : IsReplica a t j k :=
  h.imp (Nat.le_trans le) fun ⟨c, committed, length⟩ =>
    ⟨c.take k, committed.mono (Nat.le_refl _) (List.take_prefix _ _), length_take (length ▸ le)⟩

/-- Whether a set is a quorum depends only on the voters in it. -/
private theorem isQuorum_congr {A B : Set Node} {K} (same : ∀ j, j ∈ Voters K → (j ∈ A ↔ j ∈ B)) :
    IsQuorum A K ↔ IsQuorum B K := by
  have old : A ∩ K.voters = B ∩ K.voters :=
    Set.ext fun j => and_congr_left fun voter => same j (.inl voter)
  have new : A ∩ K.newVoters = B ∩ K.newVoters :=
    Set.ext fun j => and_congr_left fun voter => same j (.inr voter)
  simp only [IsQuorum, IsMajority, old, new]

/-- The conditions of `MayChangeTo` extend from the sets of voters to all sets of servers. -/
private theorem of_voters {K L} {P : Prop → Prop → Prop → Prop}
    (h : ∀ A, A ∈ subsets (Voters K ∪ Voters L) →
      P (IsQuorum A K) (IsQuorum A L) (IsQuorum ((Voters K ∪ Voters L) \ A) L)) (A : Set Node) :
    P (IsQuorum A K) (IsQuorum A L) (IsQuorum (univ \ A) L) := by
  have within := h (A ∩ (Voters K ∪ Voters L)) fun _ => And.right
  rwa [isQuorum_congr (B := A) (K := K) (by simp +contextual),
    isQuorum_congr (A := A ∩ _) (B := A) (K := L) (by simp +contextual),
    isQuorum_congr (A := _ \ _) (B := univ \ A) (by simp +contextual)] at within

namespace Tracks

theorem setProgress {next} (T : Tracks s a)
    (h : SetProgress s s' i j n next) : Justified a s s' := by
  have V := T.refines.server i
  refine .of_update (v := { s.server i with matchIndex := except (s.matchIndex i) j n })
    (.refl T.refines.invariant) { V with matchIndex := fun leads peer other => ?_ }
    (.of_eq h.messages') (by only_changes h i [])
  obtain ⟨old, (found : (s.matchIndex i).get peer = some old), replica⟩ :=
    V.matchIndex leads peer other
  by_cases same : peer = j
  · subst same
    exact ⟨n, by simp [except, found],
      replica.weaken (by simpa [app, found] using h.matched_matchIndex)⟩
  · exact ⟨old, by simp [except, same, found], replica⟩

theorem resign {heard} (T : Tracks s a) (h : Resign s s' i t heard) : Justified a s s' := by
  have I := T.refines.invariant
  have V := (T.refines.server i).set_follower NoVotes (NoMatchIndex i)
  by_cases later : s.currentTerm i < t
  · exact .of_update (.raiseTerm I (V.currentTerm ▸ Nat.le_of_lt later)) (V.adopt_term I rfl later)
      (.of_eq h.messages') (by only_changes h i [later, nil])
  · obtain rfl : t = s.currentTerm i := Nat.le_antisymm (Nat.le_of_not_lt later) h.currentTerm
    exact .of_update (.refl I) V (.of_eq h.messages') (by only_changes h i [])

/-- The history does not change, because no candidate can count this vote. -/
theorem voteForLeader {l} (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : VoteForLeader s s' i l) : Justified a s s' :=
  have term : l.term = (s.server i).currentTerm := h.leader_term
  .of_update (v := { s.server i with votedFor := some l.server }) (.refl T.refines.invariant)
    { T.refines.server i with
      notVoted := nofun
      voted := fun _ vote => .inr (Option.some.inj vote ▸ term ▸ (T.leader known).leads) }
    (.of_eq h.messages') (by only_changes h i [])

private theorem changesApplied (T : Tracks s a) (h : MayStand s i) :
    ConfigurationAppliedLate → EarlierChangesWithin (a.log i) (s.lastApplied i) :=
  have V := T.refines.server i
  V.coversEarlierChanges h.CoversEarlierChanges V.indexes.1

theorem campaign {told} (T : Tracks s a) (h : Campaign s s' i told) : Justified a s s' :=
  T.refines.beginElection h.BeginElection (T.changesApplied h.MayStand) fun _ => .of_eq h.messages'

theorem preCampaign (T : Tracks s a) (h : PreCampaign s s' i) : Justified a s s' :=
  .of_update (v := { s.server i with role := "PreCandidate", votesGranted := setOf (· = i) })
    (.refl T.refines.invariant)
    { T.refines.server i with
      candidate := by simp
      votesGranted := by simp
      leader := by simp
      matchIndex := by simp
      changesApplied := fun late _ => T.changesApplied h.MayStand late }
    (.of_eq h.messages') (by only_changes h i [])

theorem resumeCampaign {l} (T : Tracks s a) (known : l ∈ LeaderStates s)
    (h : ResumeCampaign s s' i l) : Justified a s s' :=
  have V := T.refines.server i
  have term : l.term = s.currentTerm i := h.leader_term
  have lost : LostTo a.leaders (s.currentTerm i) i l.server :=
    ⟨h.MembershipMayChange, term ▸ (T.leader known).leads, h.leader_server⟩
  have fresh : (s.currentTerm i, i) ∉ a.leaders :=
    mt (T.refines.invariant.electionSafety _ _ i lost.leads) lost.other
  .of_update (v := { s.server i with role := "Candidate", votesGranted := setOf (· = i) })
    (.refl T.refines.invariant)
    { V with
      candidate := fun _ => ⟨fresh, .inr ⟨_, lost⟩⟩
      votesGranted := fun _ j (self : j = i) => self ▸ (V.voted i h.votedFor).resolve_right fresh
      leader := by simp
      matchIndex := by simp
      changesApplied := fun late _ => T.changesApplied h.MayStand late }
    (.of_eq h.messages') (by only_changes h i [])

private theorem mayAppendConfiguration {new} (T : Tracks s a) (role : s.role i = "Leader")
    (h : MayChangeTo s i new) : a.MayAppendConfiguration (s.currentTerm i) new := by
  have V := T.refines.server i
  obtain ⟨g, latest⟩ := exists_latestConfiguration (a.log i)
  have committed := V.committed.mono (Nat.le_refl _)
    (List.prefix_take_iff.2 ⟨latest.1, (V.latest_committed h.LatestIsCommitted latest).1⟩)
  have overlap := h.servers_voters
  have exclusive := h.ConfigurationAppliedLate_IsJoint
  rw [V.configurationOf_eq_latest h.LatestIsCommitted, configurationAfter_of_latest latest]
    at overlap exclusive
  refine ⟨not_not_intro h.MembershipMayChange, g, (V.leader role).2 ▸ latest, committed,
    fun A _ old => Rules.intersects_quorum
      (of_voters (P := fun old _ rest => old → ¬ rest) overlap A old),
    fun early joint => (if_pos joint).mp (exclusive early), fun early simple => ?_⟩
  exact Or.imp (fun ⟨positive, ownTerm⟩ => V.leaderCommit_pos T.refines.invariant positive ownTerm)
    (of_voters (P := fun old new _ => new → old)) ((if_neg simple).mp (exclusive early))

theorem appendAnyEntry {entry} (T : Tracks s a) (h : AppendAnyEntry s s' i entry) :
    Justified a s s' := by
  have V := T.refines.server i
  have mayChange (change : EndsWithChange (a.log i ++ [entry])) :
      MayChangeTo s i entry.configuration := by
    obtain ⟨isConfiguration, differs⟩ := endsWithChange_append.1 change
    have ordered := V.indexes_ordered
    refine (h.IsConfigurationEntry_entry isConfiguration).resolve_left ?_
    rwa [V.lastIndex_eq, V.latestConfiguration_eq (by omega) (Nat.le_refl _), List.take_length]
  have may : MayAppendEntry a i (s.server i) entry := {
    role := h.role_Leader
    term := h.entry_term
    change := fun change => T.mayAppendConfiguration h.role_Leader (mayChange change)
    applied := fun change late p within ends =>
      have ⟨_, latest⟩ := exists_latestConfiguration (a.log i)
      Nat.le_trans (prefix_of_latest latest within ends).length_le
        ((V.latest_committed (mayChange change).LatestIsCommitted latest).2 late) }
  refine (V.appendEntry T.refines.invariant may).justified h.messages' h.snapshot' ?_
    fun j other => ?_
  · simp_step h [h.WriteLog.stored_at, ServerState.appendEntry, append]
  · simp_step h [h.WriteLog.stored_at, other]

end Tracks
