import Clients.Calls
import Clients.Operations
/-!
# A session table merges the attempts of an operation

This file is about a single machine. From a linearization of the calls, it keeps those that the
machine executes. An expired session cannot execute a request again, because its id is never reused.
-/
namespace Core
variable [Deployment] {results : Results} {calls seen order : List Call} {c : Call} {n : Nat}
  {sessions : List Session}

theorem entry_none : c.entry = none ↔ c.request = .read := by
  unfold Call.entry; cases c.request <;> simp [Request.entry]

/-- `applied` gives the reply that `respond` defines. -/
theorem reply_eq {e m index reply} (h : c.entry = some e)
    (same : (applied constants m e index).reply = some reply) :
    .reply reply = respond m index c.request := by
  obtain ⟨_, _, r⟩ := c
  cases r <;> cases h
  case session client number v =>
    change (afterSessionRequest ..).reply = _ at same
    simp only [afterSessionRequest, replyToRetry, respond, Js.present.eq_1] at same ⊢
    cases found : m.sessions.find? (·.clientId = client) <;> erw [found] at same <;>
      grind [Js.present]
  all_goals cases same; rfl

theorem eq_of_single {a : Call} (h : a.operation = .single c) : a = c := by
  unfold Call.operation at h
  split at h <;> cases h
  rfl

theorem stateAfter_concat : stateAfter (order ++ [c]) = execute (stateAfter order) c := by
  simp [stateAfter]

theorem Yields.append {operation r} (h : Yields order operation r) (more) :
    Yields (order ++ more) operation r := by
  obtain ⟨before, c, after, rfl, rest⟩ := h
  exact ⟨before, c, after ++ more, by simp, rest⟩

theorem Correct.yields {r} (h : Correct (stateAfter order) c.request r) :
    Yields (order ++ [c]) c.operation r := ⟨order, c, [], rfl, rfl, h⟩

theorem Correct.notRejected {state request r} (h : Correct state request r) : ¬ r.IsRejection := by
  cases request <;> cases r <;> simp only [Correct, Response.IsRejection] at h ⊢ <;> grind

/-! ## Extending a linearization by one call -/

/-- Call `c` may come after all of `seen`. -/
def MayFollow (results : Results) (seen : List Call) (c : Call) :=
  ∀ a ∈ seen, a ≠ c ∧ ¬ ReturnsBefore results c a

theorem MayFollow.precedes {a operation} (F : MayFollow results seen c) (mem : a ∈ seen)
    (h : Precedes (seen ++ [c]) results operation a.operation) :
    Precedes seen results operation a.operation := by
  obtain ⟨b, called, t, r, same, succeeds, early⟩ := h
  replace early := (List.forall_mem_append.1 early).1
  rcases List.mem_append.1 called with old | new
  · exact ⟨b, old, t, r, same, succeeds, early⟩
  · obtain rfl := List.mem_singleton.1 new
    exact absurd ⟨t, r, succeeds.1, early a mem rfl⟩ (F a mem).2

namespace Linearization
variable (L : Linearization seen results order) (F : MayFollow results seen c)
include L F

theorem skip {r} (result : ∀ t x, results c = some (t, x) → x = r)
    (old : r.IsRejection ∨ Yields order c.operation r) :
    Linearization (seen ++ [c]) results order :=
  ⟨List.subset_append_of_subset_left _ L.called, L.notRejected, L.atMostOnce,
    L.realTime.imp_of_mem fun mem _ => mt (F.precedes (L.called mem)),
    List.forall_mem_append.2 ⟨L.causal, List.forall_mem_singleton.2 fun t x h => by
      obtain rfl := result t x h.1
      exact ⟨order, List.prefix_rfl, old.resolve_left h.2, fun a mem => .inr (F a (L.called mem)).2⟩⟩,
    List.forall_mem_append.2 ⟨L.responses, List.forall_mem_singleton.2 fun t x h => by
      obtain rfl := result t x h.1
      exact old.resolve_left h.2⟩⟩

theorem add {r} (result : ∀ t x, results c = some (t, x) → x = r)
    (fresh : ∀ a ∈ order, a.operation ≠ c.operation)
    (correct : Correct (stateAfter order) c.request r) :
    Linearization (seen ++ [c]) results (order ++ [c]) where
  called := List.append_subset.2 ⟨List.subset_append_of_subset_left _ L.called, by simp⟩
  notRejected := List.forall_mem_append.2 ⟨L.notRejected,
    List.forall_mem_singleton.2 fun t x h => result t x h ▸ correct.notRejected⟩
  atMostOnce := List.pairwise_append.2 ⟨L.atMostOnce, by simp, by simpa using fresh⟩
  realTime := by
    refine List.pairwise_append.2 ⟨L.realTime.imp_of_mem fun mem _ =>
      mt (F.precedes (L.called mem)), by simp, fun a mem => List.forall_mem_singleton.2 fun h => ?_⟩
    obtain ⟨b, old, t, x, same, succeeds, _⟩ := F.precedes (L.called mem) h
    obtain ⟨_, d, _, rfl, executed, _⟩ := L.responses b old t x succeeds
    exact fresh d (by simp) (executed.trans same)
  causal := List.forall_mem_append.2 ⟨fun a mem t x h =>
      (L.causal a mem t x h).imp fun _ => And.imp_left List.prefix_append_of_prefix,
    List.forall_mem_singleton.2 fun t x h => ⟨_, List.prefix_rfl, result t x h.1 ▸ correct.yields,
      List.forall_mem_append.2 ⟨fun a mem => .inr (F a (L.called mem)).2, by simp⟩⟩⟩
  responses := List.forall_mem_append.2 ⟨fun a mem t x h => (L.responses a mem t x h).append _,
    List.forall_mem_singleton.2 fun t x h => result t x h.1 ▸ correct.yields⟩

theorem fresh (single : c.operation = .single c) : ∀ a ∈ order, a.operation ≠ c.operation :=
  fun a mem same => (F a (L.called mem)).1 (eq_of_single (same.trans single))

end Linearization

/-! ## The session table -/

/-- The session has its client's highest executed number, and the response to that request. -/
structure Remembers (order : List Call) (s : Session) : Prop where
  highest : ∀ a ∈ order, ∀ k, a.operation = .inSession s.clientId k → k ≤ s.sequenceNum
  saved : 0 < s.sequenceNum →
    Yields order (.inSession s.clientId s.sequenceNum) (.reply (replyToRetry s))

/-- The sessions remember the executed calls, and no client id is above `n`. -/
structure Table (order : List Call) (sessions : List Session) (n : Nat) : Prop where
  used : ∀ a ∈ order, ∀ client k, a.operation = .inSession client k → client ≤ n
  live : ∀ s ∈ sessions, s.clientId ≤ n ∧ Remembers order s

theorem Remembers.add {s} (R : Remembers order s)
    (other : ∀ k, c.operation ≠ .inSession s.clientId k) : Remembers (order ++ [c]) s :=
  ⟨List.forall_mem_append.2 ⟨R.highest, by simp [other]⟩, fun h => (R.saved h).append _⟩

theorem Table.succ (T : Table order sessions n) : Table order sessions (n + 1) :=
  ⟨fun a mem client k h => by have := T.used a mem client k h; omega,
    fun s mem => (T.live s mem).imp_left (by omega)⟩

theorem Table.add (T : Table order sessions n) (single : c.operation = .single c) :
    Table (order ++ [c]) sessions n :=
  ⟨List.forall_mem_append.2 ⟨T.used, by simp [single]⟩,
    fun s mem => (T.live s mem).imp_right (·.add (by simp [single]))⟩

theorem forall_touchSession {P : Session → Prop} {new} (own : P new)
    (others : ∀ s ∈ sessions, s.clientId ≠ new.clientId → P s) :
    ∀ s ∈ touchSession constants sessions new, P s := by
  refine List.forall_mem_append.2 ⟨fun s mem => ?_, List.forall_mem_singleton.2 own⟩
  have ⟨old, other⟩ := List.mem_filter.1 (List.mem_of_mem_drop mem)
  exact others s old (by simpa using other)

theorem Table.touch {s : Session} (T : Table order sessions n) (le : s.clientId ≤ n)
    (R : Remembers order s) : Table order (touchSession constants sessions s) n :=
  ⟨T.used, forall_touchSession ⟨le, R⟩ fun s mem _ => T.live s mem⟩

theorem Table.record {known s : Session} (T : Table order sessions n) (mem : known ∈ sessions)
    (client : s.clientId = known.clientId) (higher : known.sequenceNum < s.sequenceNum)
    (operation : c.operation = .inSession s.clientId s.sequenceNum)
    (correct : Correct (stateAfter order) c.request (.reply (replyToRetry s))) :
    Table (order ++ [c]) (touchSession constants sessions s) n := by
  have ⟨le, R⟩ := T.live known mem
  refine ⟨List.forall_mem_append.2 ⟨T.used, by simp [operation]; omega⟩,
    forall_touchSession ⟨by omega, ?_, fun _ => operation ▸ correct.yields⟩ fun x mem other =>
      (T.live x mem).imp_right (·.add (by simp [operation, other.symm]))⟩
  refine List.forall_mem_append.2 ⟨fun a mem k h => ?_, by simp [operation]⟩
  have := R.highest a mem k (client ▸ h)
  omega

/-! ## The induction -/

def Merged (results : Results) (seen : List Call) (m : AppliedState) (n : Nat) :=
  ∃ order, Linearization seen results order ∧ m.state = stateAfter order ∧ Table order m.sessions n

theorem Merged.sessionRequest {m client number v term index} (M : Merged results seen m n)
    (F : MayFollow results seen c) (request : c.request = .session client number v)
    (positive : 0 < number)
    (result : ∀ t r, results c = some (t, r) → r = respond m index c.request) :
    Merged results (seen ++ [c]) (afterSessionRequest constants m
      { term, value := some (some v), clientId := some client, sequenceNum := some number }
      index).machine n := by
  obtain ⟨order, L, state, T⟩ := M
  have operation : c.operation = .inSession client number := by simp [Call.operation, request]
  simp only [afterSessionRequest, Js.present.eq_1]
  generalize lookup : List.find? _ m.sessions = session
  replace lookup : m.sessions.find? (·.clientId = client) = session := lookup
  rcases session with _ | known <;> simp only [request, respond, lookup] at result
  · exact ⟨order, L.skip F result (.inl (.inl rfl)), state, T⟩
  have mem := List.mem_of_find?_eq_some lookup
  obtain rfl : known.clientId = client := by simpa using List.find?_some lookup
  have ⟨le, R⟩ := T.live known mem
  rw [if_neg (by simp)]
  by_cases higher : known.sequenceNum < number
  · rw [if_neg (by exact fun h => Int.not_le.2 higher (of_decide_eq_true h))]
    refine ⟨_, L.add F result (fun a mem same => ?_) (by simp [Correct, request, higher, state]),
      by simp [stateAfter_concat, execute, request, state], ?_⟩
    · have := R.highest a mem _ (same.trans operation)
      omega
    · dsimp only
      split <;> rename_i saves <;> exact T.record mem rfl higher operation
        (by simp [Correct, request, replyToRetry, ← state, saves])
  · rw [if_pos (by exact decide_eq_true (Int.not_lt.1 higher))]
    refine ⟨order, L.skip F result ?_, state, T.touch le ⟨R.highest, R.saved⟩⟩
    by_cases lower : number < known.sequenceNum
    · simp [higher, lower, Response.IsRejection]
    · obtain rfl : number = known.sequenceNum := by omega
      rw [if_neg higher, if_neg lower, operation]
      exact .inr (R.saved positive)

theorem Sequential.merged {m} (S : Sequential results seen m n) (numbered : NumberedFromOne seen)
    (ordered : seen.Pairwise fun a b => a ≠ b ∧ ¬ ReturnsBefore results b a) :
    Merged results seen m n := by
  have last {seen c} (h : (seen ++ [c]).Pairwise fun a b => a ≠ b ∧ ¬ ReturnsBefore results b a) :
      MayFollow results seen c := fun a mem => (List.pairwise_append.1 h).2.2 a mem c (.head _)
  induction S with
  | nil => exact ⟨[], by constructor <;> simp, rfl, by simp, by simp⟩
  | skip _ ih =>
    obtain ⟨order, L, state, T⟩ := ih numbered ordered
    exact ⟨order, L, state, T.succ⟩
  | @read _ _ _ c _ reads result ih =>
    obtain ⟨order, L, state, T⟩ :=
      ih (List.forall_mem_append.1 numbered).1 (List.pairwise_append.1 ordered).1
    have F := last ordered
    obtain ⟨_, _, request⟩ := c
    obtain rfl : request = .read := entry_none.1 reads
    exact ⟨_, L.add F result (L.fresh F rfl) state, by rwa [stateAfter_concat], T.add rfl⟩
  | @write _ m n c _ _ entry result ih =>
    obtain ⟨order, L, state, T⟩ :=
      ih (List.forall_mem_append.1 numbered).1 (List.pairwise_append.1 ordered).1
    have F := last ordered
    have positive := numbered c (by simp)
    obtain ⟨_, _, request⟩ := c
    cases request <;> cases entry
    case command.refl =>
      exact ⟨_, L.add F result (L.fresh F rfl) (by simp [Correct, respond, state]),
        by rw [stateAfter_concat, ← state]; rfl, T.succ.add rfl⟩
    case register.refl =>
      refine ⟨_, L.add F result (L.fresh F rfl) (by simp [Correct, respond]),
        by rwa [stateAfter_concat], .add ?_ rfl⟩
      refine T.succ.touch (Int.le_refl _) ⟨fun a mem k h => ?_, by simp⟩
      have : (n + 1 : Int) ≤ n := T.used a mem _ k h
      omega
    case session.refl =>
      exact Merged.sessionRequest ⟨order, L, state, T.succ⟩ F rfl (positive _ _ rfl) result

theorem Linearizable.operations (h : Linearizable calls results)
    (numbered : NumberedFromOne calls) : ∃ order, Linearization calls results order := by
  obtain ⟨seen, _, _, called, answered, ordered, S⟩ := h
  obtain ⟨order, L, _⟩ := S.merged (fun c mem => numbered c (called mem)) ordered
  have kept {c t r} (mem : c ∈ calls) (h : Succeeds results c t r) : c ∈ seen :=
    answered c mem (by simp [h.1])
  refine ⟨order, L.called.trans called, L.notRejected, L.atMostOnce, L.realTime.imp ?_,
    fun c mem t r h => L.causal c (kept mem h) t r h,
    fun c mem t r h => L.responses c (kept mem h) t r h⟩
  exact fun never ⟨c, mem, t, r, same, h, early⟩ =>
    never ⟨c, kept mem h, t, r, same, h, fun a mem => early a (called mem)⟩

end Core
