import Principles.Commits
import Principles.Logs
import Principles.Roles
import Principles.Writes
/-! # The induction over a behavior of Raft with the principles -/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s s' : State} {a : Rules.State} {run : Nat → State}

private theorem Tracks.explained (T : Tracks s a) (J : Justified a s s') : Explained a s s' :=
  ⟨a.acknowledged, T, J⟩

/-- Every principle is justified. One without a lemma would remain as an unsolved goal. -/
private theorem Tracks.deviate (T : Tracks s a) : Deviate s s' → Explained a s s' := by
  simp only [Deviate, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
    first
      | with_reducible exact T.acknowledgeLate ‹_› ‹_› ‹_› action
      | refine T.explained ?_
  all_goals try with_reducible first
    | exact T.sendEntries ‹_› action
    | exact T.sendSnapshot ‹_› action
    | exact T.sendElectionMessage action
    | exact T.respond action
    | exact T.respondToLeader ‹_› action
    | exact T.setProgress action
    | exact T.resign action
    | exact T.voteForLeader ‹_› action
    | exact T.campaign action
    | exact T.preCampaign action
    | exact T.resumeCampaign ‹_› action
    | exact T.appendAnyEntry action
    | exact T.commitByQuorum action
    | exact T.learnCommitIndex ‹_› action
    | exact T.forgetCommitIndex action
    | exact T.copyEntries ‹_› action
    | exact T.discardConflicting ‹_› action
    | exact T.snapshotAt action
    | exact T.completePartOfWrite action

theorem Tracks.next (T : Tracks s a) (assumptions : Assumptions)
    (step : PrinciplesNext s s') : Explained a s s' :=
  step.Next_Deviate.elim (T.explained <| T.refines.next assumptions ·) T.deviate

theorem Tracks.init (h : PrinciplesInit s) : Tracks s emptyHistory :=
  have R : Refines s emptyHistory := .init h.SafetyInit.Init
  have H : Records s emptyHistory := .init h.SafetyInit
  ⟨R, H, by simp [h.pastLeaders], H.awaits R (.none R.invariant (by simp [HadIn, h.pastFollowers]))⟩

theorem Tracks.step {i a'} (T : Tracks s a) (J : Justifies i a a' s s') (h : PrinciplesNext s s') :
    Tracks s' a' :=
  have H := T.records.step T.refines J h.Record
  ⟨T.refines.step J, H, fun _ past => (T.leader (h.pastLeaders' ▸ past)).advance J.advances,
    H.awaits (T.refines.step J)
      (h.pastFollowers' ▸ T.followers.advance T.refines.invariant T.retains J.advances)⟩

theorem PrinciplesSpec.next_or_stutters (spec : PrinciplesSpec run) (n) :
    PrinciplesNext (run n) (run (n + 1)) ∨ run (n + 1) = run n := by
  refine (spec.2 n).imp_right ?_
  cases run n
  cases run (n + 1)
  simp +contextual only [implies_true]

/-- The invariant holds in every reachable state. -/
theorem PrinciplesSpec.tracks (spec : PrinciplesSpec run) (assumptions : Assumptions) (n) :
    ∃ a, Tracks (run n) a := by
  induction n with
  | zero => exact ⟨emptyHistory, .init spec.1⟩
  | succ n ih =>
    rcases spec.next_or_stutters n with step | same
    · obtain ⟨a, T⟩ := ih
      obtain ⟨_, T, i, a', J⟩ := T.next assumptions step
      exact ⟨a', T.step J step⟩
    · exact same ▸ ih

theorem PrinciplesSpec.leaderAppendOnly (spec : PrinciplesSpec run) (assumptions : Assumptions) :
    LeaderAppendOnly run := by
  refine fun n => (spec.2 n).imp (fun step i _ ⟨⟨before, after⟩, sameTerm⟩ => ?_)
    (by simp +contextual only [and_self, implies_true])
  obtain ⟨a, T⟩ := spec.tracks assumptions n
  obtain ⟨_, T, j, a', J⟩ := T.next assumptions step
  have kept := T.refines.leaderKeepsLog J before after sameTerm
  exact ⟨kept.length_le, (subSeq_take kept.length_le).trans (take_of_prefix kept)⟩
