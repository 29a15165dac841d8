import Raft.Logs
/-!
# The effect of each action on read rounds

Only `BeginReadRound` starts a round. Any other action at most counts a response, serves the waiting
reads, or drops them.
-/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s s' : State} {i j : Node} {m : Message}

/-- The network has response `m`, which confirms the current read round of server `i`. -/
structure IsConfirmation (s : State) (i : Node) (m : Message) : Prop where
  sent : m ∈ domain s.messages
  type : m.type = "AppendEntriesResponse"
  term : m.term = s.currentTerm i
  round : m.readRound = s.readRound i
  positive : 0 < m.readRound

/-- The effect on server `i` of a step in which it does not begin a read round. -/
structure KeepsRound (s s' : State) (i : Node) : Prop where
  /-- A leader that steps down drops its reads. -/
  readIndex : s'.readIndex i = 0 ∨
    s'.readIndex i = s.readIndex i ∧ (s.role i = "Leader" → s'.role i = "Leader")
  leader : s'.role i = "Leader" → s'.currentTerm i = s.currentTerm i ∧
    s'.readRound i = s.readRound i ∧ (s.role i = "Leader" ∨ s.role i = "Candidate") ∧
    (ReadIndex → s.commitIndex i ≤ s'.commitIndex i)
  readAcks : ∀ j, j ∈ s'.readAcks i → j ∈ s.readAcks i ∨ ∃ m, IsConfirmation s i m ∧ m.source = j

/-- Proves `KeepsRound` from the given equations for the next state, and the guards in scope. -/
macro "keeps_round_by" "[" next:Lean.Parser.Tactic.simpLemma,* "]" : tactic =>
  `(tactic| (constructor <;> simp only [$next,*, except_fun, app_fun, id, NoAcks] <;> grind))

/-- Proves `KeepsRound` from the next values in action `h`, and the guards in scope. -/
macro "keeps_round" h:ident : tactic =>
  `(tactic| keeps_round_by [($h).role', ($h).currentTerm', ($h).commitIndex', ($h).readRound',
    ($h).readIndex', ($h).readAcks'])

namespace KeepsRound

theorem of_eq (role : s'.role = s.role) (term : s'.currentTerm = s.currentTerm)
    (commit : s'.commitIndex = s.commitIndex) (round : s'.readRound = s.readRound)
    (index : s'.readIndex = s.readIndex) (acks : s'.readAcks = s.readAcks) : KeepsRound s s' i := by
  keeps_round_by [role, term, commit, round, index, acks]

theorem beginElection {told} (h : BeginElection s s' j told) (role : s.role j ≠ "Leader") :
    KeepsRound s s' i := by
  keeps_round h

private theorem timeout (h : Timeout s s' j) : KeepsRound s s' i :=
  have : s.role j = "Follower" ∨ s.role j = "Candidate" := h.role_Follower
  beginElection h.BeginElection (by grind)

private theorem becomePreCandidate (h : BecomePreCandidate s s' j) : KeepsRound s s' i := by
  have : s.role j ≠ "Leader" := h.role_Leader
  keeps_round h

private theorem becomeCandidate (h : BecomeCandidate s s' j) : KeepsRound s s' i :=
  have role : s.role j = "PreCandidate" := h.role_PreCandidate
  beginElection h.BeginElection (by simp [role])

private theorem becomeLeader (h : BecomeLeader s s' j) : KeepsRound s s' i := by
  have : s.role j = "Candidate" := h.role_Candidate
  keeps_round h

private theorem advanceCommitIndex {n} (h : AdvanceCommitIndex s s' j n) : KeepsRound s s' i := by
  have : s.commitIndex j < n := h.commitIndex
  keeps_round h

private theorem restart (h : Restart s s' j) : KeepsRound s s' i := by
  have commitVars := h.ConfigurationAppliedLate_commitVars
  split at commitVars <;>
    keeps_round_by [h.role', h.currentTerm', commitVars, h.readRound', h.readIndex', h.readAcks']

private theorem handleTimeoutNowRequest (h : HandleTimeoutNowRequest s s' m) :
    KeepsRound s s' i := by
  have step := h.campaigns_BeginElection
  split at step
  · exact beginElection step (by simp_all)
  · apply of_eq <;> simp only [step]

private theorem hearFromLeader {n} (h : HearFromLeader s s' j) (role : s.role j ≠ "Leader")
    (term : s'.currentTerm = s.currentTerm) (commit : s'.commitIndex = except s.commitIndex j n) :
    KeepsRound s s' i := by
  keeps_round_by [h.role', term, commit, h.readRound', h.readIndex', h.readAcks']

private theorem handleAppendEntriesRequest (h : HandleAppendEntriesRequest s s' m) :
    KeepsRound s s' i := by
  have step := h.current_HearFromLeader
  by_cases current : m.term = s.currentTerm m.dest <;> simp only [app_fun, current] at step
  · exact hearFromLeader ((if_pos trivial).mp step) (h.current_role current) h.currentTerm'
      h.commitIndex'
  · keeps_round_by [(if_neg id).mp step, h.currentTerm', h.commitIndex', current, false_and]

private theorem handleInstallSnapshotRequest (h : HandleInstallSnapshotRequest s s' m) :
    KeepsRound s s' i := by
  have step := h.current_HearFromLeader
  by_cases current : m.term = s.currentTerm m.dest <;> simp only [app_fun, current] at step
  · exact hearFromLeader ((if_pos trivial).mp step) (h.current_role current) h.currentTerm'
      h.commitIndex'
  · keeps_round_by [(if_neg id).mp step, h.currentTerm', h.commitIndex', current, false_and]

private theorem handleAppendEntriesResponse (sent : m ∈ domain s.messages)
    (h : HandleAppendEntriesResponse s s' m) : KeepsRound s s' i := by
  have acks := h.readAcks'
  split at acks
  next counts =>
    have : IsConfirmation s m.dest m := by
      refine ⟨sent, h.type_AppendEntriesResponse, ?_, ?_, ?_⟩ <;> select_conjunct counts
    keeps_round_by [h.role', h.currentTerm', h.commitIndex', h.readRound', h.readIndex', acks]
  · exact of_eq h.role' h.currentTerm' h.commitIndex' h.readRound' h.readIndex' acks

private theorem beginReadRound (h : BeginReadRound s s' j) :
    KeepsRound s s' i ∨ BeginReadRound s s' i := by
  by_cases own : i = j
  · exact .inr (own ▸ h)
  · exact .inl (by keeps_round h)

theorem next (i) : Next s s' → KeepsRound s s' i ∨ BeginReadRound s s' i := by
  simp only [Next, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
    first | with_reducible exact beginReadRound action | left
  all_goals try with_reducible first
    | exact of_eq action.role' action.currentTerm' action.commitIndex' action.readRound'
        action.readIndex' action.readAcks'
    | exact advanceCommitIndex action
    | exact becomeCandidate action
    | exact becomeLeader action
    | exact becomePreCandidate action
    | exact handleAppendEntriesRequest action
    | exact handleAppendEntriesResponse ‹_› action
    | exact handleInstallSnapshotRequest action
    | exact handleTimeoutNowRequest action
    | exact restart action
    | exact timeout action
  all_goals keeps_round action

end KeepsRound
