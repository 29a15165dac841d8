import Raft.Logs
/-! # The origin of AppendEntries requests and responses -/
open Tla Classical
namespace Raft
variable [Sorts] [Constants] {s s' : State} {m request : Message} {P : Message → Prop}

/-- Every new message in the step from `s` to `s'` satisfies `P`. -/
def SendsOnly (P : Message → Prop) (s s' : State) : Prop :=
  ∀ m, m ∈ domain s'.messages → m ∈ domain s.messages ∨ P m

theorem SendsOnly.of_eq (h : s'.messages = s.messages) : SendsOnly P s s' :=
  fun _ mem => .inl (h ▸ mem)

theorem SendsOnly.of_discard (h : Discard s s' m) : SendsOnly P s s' :=
  fun _ mem => .inl (mem_withoutMessage (h ▸ mem))

theorem SendsOnly.of_send (h : Send s s' m) (valid : P m) : SendsOnly P s s' :=
  fun other mem => (mem_withMessage (h ▸ mem)).imp_right fun (same : other = m) => same ▸ valid

theorem SendsOnly.of_reply (h : Reply s s' m request) (valid : P m) : SendsOnly P s s' :=
  fun other mem => (mem_withMessage (mem_withoutMessage (h ▸ mem))).imp_right
    fun (same : other = m) => same ▸ valid

/-- How a message that Raft sends in state `s` relates to that state. -/
structure SentIn (s : State) (m : Message) : Prop where
  /-- A request has the term and read round of a leader, and a slice of its log. -/
  request : m.type = "AppendEntriesRequest" → s.role m.source = "Leader" ∧
    m.term = s.currentTerm m.source ∧ m.readRound = s.readRound m.source ∧
    ∃ k n, LastIncluded s m.source ≤ k ∧ n ≤ LastIndex s m.source ∧
      m.entries = EntriesOf s m.source (k + 1) n
  /-- A response with a read round echoes a request from the sender's current term. -/
  response : m.type = "AppendEntriesResponse" → 0 < m.readRound →
    m.term = s.currentTerm m.source ∧ ∃ request, request ∈ domain s.messages ∧
      request.type = "AppendEntriesRequest" ∧ request.term = m.term ∧
      request.readRound = m.readRound

private theorem appendEntries {i j n} (h : AppendEntries s s' i j n) : SendsOnly (SentIn s) s s' :=
  .of_send h.Send ⟨fun _ =>
    ⟨h.role_Leader, rfl, rfl, _, _, h.prevLogIndex_LastIncluded, h.prevLogIndex_LastIndex, rfl⟩,
    by simp⟩

private theorem handleAppendEntriesRequest (mem : m ∈ domain s.messages)
    (h : HandleAppendEntriesRequest s s' m) : SendsOnly (SentIn s) s s' := by
  refine .of_reply h.Reply ⟨by simp, fun _ (positive : 0 < ite _ _ _) => ?_⟩
  have current : m.term = s.currentTerm m.dest :=
    byContradiction fun stale => by simp [stale] at positive
  exact ⟨rfl, m, mem, h.type_AppendEntriesRequest, current, (if_pos current).symm⟩

private theorem handleRequestVoteRequest (h : HandleRequestVoteRequest s s' m) :
    SendsOnly (SentIn s) s s' := by
  have network := h.IsDisregarded_Discard
  split at network
  · exact .of_discard network
  · exact .of_reply network ⟨by simp, by simp⟩

private theorem duplicateMessage (mem : m ∈ domain s.messages) (h : DuplicateMessage s s' m) :
    SendsOnly (SentIn s) s s' :=
  fun other sent => .inl ((SendsOnly.of_send h.Send mem other sent).elim id id)

theorem Next.sends : Next s s' → SendsOnly (SentIn s) s s' := by
  simp only [Next, or_imp, forSome_iff, forall_exists_index, and_imp]
  and_intros
  all_goals
    intros
    rename_i action
  all_goals try with_reducible first
    | exact appendEntries action
    | exact duplicateMessage ‹_› action
    | exact handleAppendEntriesRequest ‹_› action
    | exact handleRequestVoteRequest action
  all_goals first
    | exact .of_send action.Send ⟨by simp, by simp⟩
    | exact .of_reply action.Reply ⟨by simp, by simp⟩
    | exact .of_discard action.Discard
    | exact .of_eq action.messages'
