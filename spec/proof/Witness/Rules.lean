import Rules.Logs
import Witness.Cluster
/-!
# A behavior that follows the safety rules

Server `s1` is the only voter. It votes for itself, becomes the leader, and commits an entry.
-/
open Tla Classical Rules
noncomputable section
namespace Witness

scoped instance ruleConstants : Rules.Constants where
  Term := setOf (· = 1)
  InitialConfiguration := { voters := onlyS1, newVoters := ∅, learners := ∅ }
  ConfigurationAppliedLate := False
  MembershipIsFixed := False

@[local simp] private def entry : Entry := { term := 1, value? := some (some command) }

@[local simp] private def initial : State where
  currentTerm _ := 0
  log _ := []
  commitIndex _ := 0
  votes _ _ := nil
  leaders := ∅
  leaderLog _ := []
  acknowledged _ _ := 0
  leaderCommit _ := 0

@[local simp] private def voted : State := { initial with
  currentTerm := except initial.currentTerm s1 1
  votes := except initial.votes 1
    (except (initial.votes 1) s1 { candidate? := some s1, end? := some (0, 0) }) }

/-- One step of the rules may elect a leader, append an entry and acknowledge it. -/
@[local simp] private def elected : State := { voted with
  leaders := voted.leaders ∪ setOf (· = (1, s1))
  leaderLog := except voted.leaderLog 1 [entry]
  log := except voted.log s1 [entry]
  acknowledged := except voted.acknowledged 1 (except (voted.acknowledged 1) s1 1) }

@[local simp] private def committed : State := { elected with
  leaderCommit := except elected.leaderCommit 1 1 }

@[local simp] private theorem mem_terms {t} : t ∈ Term ↔ t = 1 := Iff.rfl
@[local simp] private theorem not_late : ¬ ConfigurationAppliedLate := id
@[local simp] private theorem not_fixed : ¬ MembershipIsFixed := id
@[local simp] private theorem nil_vote : (nil : Vote) = {} := rfl

@[local simp] private theorem quorum {Q} (h : s1 ∈ Q) : IsQuorum Q InitialConfiguration := by
  simp [IsQuorum, IsMajority, IsJoint, show InitialConfiguration = ⟨onlyS1, ∅, ∅⟩ from rfl,
    inter_onlyS1 h]

private theorem no_change {k} (pos : 1 ≤ k) (le : k ≤ 1) :
    ¬ IsChange [entry] k := by
  simp [Nat.le_antisymm le pos, IsChange, IsConfigurationEntry, domain]

private theorem latest_eq_zero {x n} (h : ∀ k, 1 ≤ k → k ≤ n → ¬ IsChange x k) :
    LatestChangeIndex x n = 0 := by
  unfold LatestChangeIndex
  generalize indexes : (_ ∪ _ : Set Nat) = S
  have := (setMax_spec (S := S) (by simp [← indexes]) n (by grind)).1
  grind

attribute [local simp] IsWellFormed ChangesOwnState FollowsRules BecomesLeader VoteTerms AppendTerms
  CommitTerms TermMonotonicity TermNeverDecreases VoteAdoptsTerm SingleVote ElectionRestriction
  CandidateLogClaim ElectionQuorum EntriesFromLeader AcknowledgedEntriesKept AcknowledgedEntriesHeld
  LeaderAppendsOwnTerm OneChangeAtATime QuorumOverlap ChangeAfterOwnCommit CommitOwnTerm
  CommitQuorum IsCommitQuorum CommitIndexBound UpToDate LastTermAndIndex EndsBeforeTerm PriorLog
  ConfigurationsOf ConfigurationAt Vote.candidate Vote.end le_commonPrefixLength

private theorem vote : AnyStep initial voted :=
  ⟨s1, mem_univ, 1, rfl, by simp⟩

private theorem elect : AnyStep voted elected := by
  have latest : LatestChangeIndex [] 0 = 0 := latest_eq_zero (by omega)
  have noChanges (change) : change ∉ NewChanges voted elected s1 1 := by
    rintro ⟨k, appended, _⟩
    have : ¬ (1 ≤ k ∧ k ≤ 1 ∧ IsChange [entry] k) :=
      fun ⟨pos, le, h⟩ => no_change pos le h
    exact this (by simpa [and_assoc] using appended)
  have single {k} (pos : 1 ≤ k) (le : k ≤ 1) : app [entry] k = entry := by
    rw [Nat.le_antisymm le pos, app_one]
  simp at noChanges single
  refine ⟨s1, mem_univ, 1, rfl, ?_⟩
  simp [latest, noChanges]
  grind

private theorem commit : AnyStep elected committed := by
  have latest : LatestChangeIndex [entry] 1 = 0 := latest_eq_zero fun _ => no_change
  simp only [entry] at latest
  have byQuorum : CommitQuorum elected committed s1 := fun t ⟨(term : t = 1), _⟩ =>
    ⟨1, by simp [term], by simp [term, subSeq, latest]⟩
  refine ⟨s1, mem_univ, 1, rfl, ?_⟩
  simp only [FollowsRules, byQuorum]
  simp
  grind

/-- In some behavior that follows the rules, a leader is elected and commits an entry. -/
theorem rules_allow_progress :
    ∃ run n, AnySpec run ∧ (1, s1) ∈ (run n).leaders ∧ (run n).leaderCommit 1 = 1 := by
  have start : Reachable Init AnyStep initial := .init (by simp [Init])
  obtain ⟨run, init, steps, n, last⟩ := (start.step vote |>.step elect |>.step commit).behavior
  refine ⟨run, n, ?_, by simp [last]⟩
  constructor <;> first
    | exact init
    | exact fun k => (steps k).imp_right fun stutter => by simp only [stutter, and_self]

end Witness
