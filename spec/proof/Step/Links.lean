import Clients.Calls
import Step.Plans
/-!
# The outputs of callers, and the history of `Serves` that explains them

`Serves` accepts a call later than the caller does, or never if a crash comes first. Both answer it
at the same moment, so an order that respects real time in `Serves` also does for the callers.
-/
open Classical
namespace Core
variable [Deployment] {history : List Observation} {links : List (Pending × Call)}
  {outputs : List Output}

def Pending.Made (outputs : List Output) (p : Pending) :=
  p.call ∈ callsIn outputs ∧ p.call.time < outputs.length

theorem Pending.Made.mono {p : Pending} (h : p.Made outputs) (new) : p.Made (outputs ++ new) := by
  unfold Made callsIn at *
  rw [List.filterMap_append, List.length_append]
  exact ⟨List.mem_append_left _ h.1, by omega⟩

/-- `Serves` can answer `c` at time `k`, before any call that a caller accepts from time `t` on. -/
def AnswersAt (history : List Observation) (links : List (Pending × Call)) (c : Call)
    (response : Response) (t k : Nat) :=
  (c.time < k ∧ ∃ o, history[k]? = some o ∧ Answers history c o response) ∧
    ∀ y ∈ links, t ≤ y.1.call.time → k ≤ y.2.time

/-- Each link pairs a caller's call with the same call in `Serves`. -/
structure Linked (history : List Observation) (links : List (Pending × Call))
    (outputs : List Output) : Prop where
  states : (statesIn outputs).Sublist history
  effects : effectsIn outputs = history.filterMap (·.effect)
  unique : ∀ x ∈ links, ∀ y ∈ links, x.1.call = y.1.call ↔ x.2 = y.2
  fits : ∀ x ∈ links, x.2.request = x.1.call.request ∧ x.1.Fits x.2.server
  made : ∀ x ∈ links, x.1.Made outputs ∧ x.2.time < history.length
  answers : ∀ t output, outputs[t]? = some output → ∀ r ∈ output.responses,
    ∃ x ∈ links, x.1.call = r.1 ∧ ∃ k, AnswersAt history links x.2 r.2 t k

theorem Linked.sent (L : Linked history links outputs) (m) : IsSent outputs m → WasSent history m :=
  fun ⟨e, mem, sends⟩ => (List.mem_filterMap.1 (L.effects ▸ mem)).imp fun _ h => ⟨h.1, e, h.2, sends⟩

theorem AnswersAt.mono {c r t k} (h : AnswersAt history links c r t k) (more) :
    AnswersAt (history ++ more) links c r t k := by
  obtain ⟨⟨lt, o, found, answers⟩, before⟩ := h
  refine ⟨⟨lt, o, by grind, ?_⟩, before⟩
  cases answers with
  | write => apply Answers.write <;> assumption
  | read reads mem => apply Answers.read reads (List.mem_append_left _ mem) <;> assumption

theorem Linked.append {more new} (L : Linked history links outputs)
    (states : (statesIn new).Sublist more) (effects : effectsIn new = more.filterMap (·.effect))
    (answers : ∀ output ∈ new, ∀ r ∈ output.responses, ∃ x ∈ links, x.1.call = r.1 ∧
      ∃ o, more = [o] ∧ Answers (history ++ more) x.2 o r.2) :
    Linked (history ++ more) links (outputs ++ new) := by
  refine ⟨?_, ?_, L.unique, L.fits, fun x mem => (L.made x mem).imp (·.mono _) (by simp; omega), ?_⟩
  · rw [statesIn, List.filterMap_append]; exact L.states.append states
  · rw [List.filterMap_append, ← L.effects, ← effects]; exact List.filterMap_append
  intro t output found r mem
  rw [List.getElem?_append] at found
  split at found
  · obtain ⟨x, linked, same, k, h⟩ := L.answers t output found r mem
    exact ⟨x, linked, same, k, h.mono _⟩
  · obtain ⟨x, linked, same, o, rfl, h⟩ := answers output (List.mem_of_getElem? found) r mem
    exact ⟨x, linked, same, history.length, ⟨(L.made x linked).2, o, by simp, h⟩,
      fun y mem _ => by have := (L.made y mem).1.2; omega⟩

theorem Linked.calls (L : Linked history links outputs) (new : List Pending) :
    Linked history links (outputs ++ new.map (.call ·.call)) := by
  simpa using L.append (more := []) (new := new.map (.call ·.call)) (by simp [statesIn])
    (by simp [effectsIn]) (by simp [Output.responses])

theorem Linked.shows {done seen o new} (L : Linked history links outputs)
    (shows : Shows done seen o new) (linked : done ⊆ links.map (·.1)) (observed : seen ⊆ history) :
    Linked (history ++ [o]) links (outputs ++ new) := by
  refine L.append (by cases shows <;> simp [statesIn]) (by cases shows <;> rfl) fun output shown r h => ?_
  have justified : Justified done seen o output.responses := by
    cases shows <;> simp at shown <;> subst shown <;> assumption
  obtain ⟨p, known, same, answers⟩ := justified r h
  obtain ⟨x, mem, rfl⟩ := List.mem_map.1 (linked known)
  exact ⟨x, mem, same, o, rfl,
    answers _ _ (L.fits x mem).1 (L.fits x mem).2 (observed.trans (by simp))⟩

def linksOf (call : Option Pending) (time : Nat) (s : Server) : List (Pending × Call) :=
  call.toList.map fun p => (p, ⟨time, s, p.call.request⟩)

theorem Linked.accept {s} {call : Option Pending} (L : Linked history links outputs)
    (new : ∀ p ∈ call, p.Fits s ∧ p.Made outputs ∧ ∀ x ∈ links, x.1.call ≠ p.call) :
    Linked (history ++ [⟨s, none⟩]) (links ++ linksOf call history.length s) outputs := by
  have M := L.shows (done := []) (seen := []) (.hidden (s := s)) (by simp) (by simp)
  rw [List.append_nil] at M
  rcases call with _ | p
  · simpa [linksOf]
  obtain ⟨fits, made, fresh⟩ := new p rfl
  have add {P : Pending × Call → Prop} (old : ∀ x ∈ links, P x)
      (h : P (p, ⟨history.length, s, p.call.request⟩)) :
      ∀ x ∈ links ++ linksOf p history.length s, P x :=
    List.forall_mem_append.2 ⟨old, List.forall_mem_singleton.2 h⟩
  have later x (mem : x ∈ links) : x.2 ≠ ⟨history.length, s, p.call.request⟩ :=
    fun same => Nat.ne_of_lt (L.made x mem).2 (congrArg Call.time same)
  refine ⟨M.states, M.effects, ?_, add M.fits ⟨rfl, fits⟩, add M.made ⟨made, by simp⟩, ?_⟩
  · exact add (fun x mem => add (L.unique x mem) (iff_of_false (fresh x mem) (later x mem)))
      (add (fun x mem => iff_of_false (fresh x mem).symm (later x mem).symm) (by simp))
  intro t output found r mem
  obtain ⟨x, linked, same, k, h⟩ := L.answers t output found r mem
  exact ⟨x, List.mem_append_left _ linked, same, k, (h.mono _).1, add h.2 fun _ =>
    h.1.2.elim fun _ h => Nat.le_of_lt (List.getElem?_eq_some_iff.1 h.1).1⟩

theorem Sequential.map {inner outer : Results} {f : Call → Call} {order m n}
    (S : Sequential inner order m n) (same : ∀ c ∈ order, (f c).entry = c.entry ∧
      (f c).request = c.request ∧ ∀ t r, outer (f c) = some (t, r) → ∃ k, inner c = some (k, r)) :
    Sequential outer (order.map f) m n := by
  induction S with
  | nil => exact .nil
  | skip _ ih => exact (ih same).skip
  | read _ has correct ih | write _ has correct ih =>
    rw [List.forall_mem_append, List.forall_mem_singleton] at same
    obtain ⟨earlier, entry, request, results⟩ := same
    rw [List.map_append]
    first | apply (ih earlier).read (entry.trans has) | apply (ih earlier).write (entry.trans has)
    exact fun t r h => (results t r h).elim fun k h => request ▸ correct k r h

theorem Linked.linearizable {results} (L : Linked history links outputs)
    (answered : AnsweredFrom outputs results)
    (serves : ∀ inner, HostContract history (links.map (·.2)) inner →
      Linearizable (links.map (·.2)) inner) : Linearizable (callsIn outputs) results := by
  have answer {c t r} (mem : c ∈ callsIn outputs) (result : results c = some (t, r)) :=
    (answered c mem t r result).elim fun _ h => L.answers t _ h.1 _ h.2
  -- `f` leads back from a call of `Serves`, and `time` gives the time of its response.
  obtain ⟨f, back⟩ : ∃ f : Call → Call, ∀ x ∈ links, f x.2 = x.1.call := by
    refine ⟨fun c => if h : ∃ x ∈ links, x.2 = c then h.choose.1.call else c, fun x mem => ?_⟩
    have h : ∃ y ∈ links, y.2 = x.2 := ⟨x, mem, rfl⟩
    exact (dif_pos h).trans ((L.unique _ h.choose_spec.1 x mem).2 h.choose_spec.2)
  let time c r t := epsilon (AnswersAt history links c r t)
  have timed {x t r} (mem : x ∈ links) (result : results (f x.2) = some (t, r)) :
      AnswersAt history links x.2 r t (time x.2 r t) := by
    obtain ⟨y, linked, same, h⟩ := answer (L.made x mem).1.1 (back x mem ▸ result)
    exact epsilon_spec ((L.unique y linked x mem).1 same ▸ h)
  obtain ⟨order, m, n, called, complete, ordered, S⟩ :=
    serves (fun c => (results (f c)).map fun (t, r) => (time c r t, r)) <|
      List.forall_mem_map.2 fun x mem _ _ mapped => by
        obtain ⟨⟨t, r⟩, result, ⟨⟩⟩ := Option.map_eq_some_iff.1 mapped
        exact (timed mem result).1
  have link {c} (mem : c ∈ order) := List.mem_map.1 (called mem)
  refine ⟨order.map f, m, n, List.forall_mem_map.2 fun c listed => ?_, fun c made returns => ?_,
    List.pairwise_map.2 (ordered.imp_of_mem fun first second h => ?_), S.map fun c listed => ?_⟩
  · obtain ⟨x, mem, rfl⟩ := link listed
    exact back x mem ▸ (L.made x mem).1.1
  · obtain ⟨⟨t, r⟩, result⟩ := Option.isSome_iff_exists.1 returns
    obtain ⟨x, mem, (rfl : _ = c), -⟩ := answer made result
    exact List.mem_map.2
      ⟨x.2, complete _ (List.mem_map_of_mem mem) (by simpa [back x mem]), back x mem⟩
  · obtain ⟨⟨x, a, rfl⟩, ⟨y, b, rfl⟩⟩ := link first, link second
    exact ⟨by rw [back x a, back y b]; exact mt (L.unique x a y b).1 h.1, fun ⟨t, r, result, le⟩ =>
      h.2 ⟨time y.2 r t, r, by simp [result], (timed b result).2 x a (back x a ▸ le)⟩⟩
  · obtain ⟨x, mem, rfl⟩ := link listed
    obtain ⟨request, term, -⟩ := L.fits x mem
    simp +contextual [back x mem, Call.entry, request, term]

end Core
