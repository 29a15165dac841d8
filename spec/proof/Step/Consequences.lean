import Clients.Operations
import Step.Simulation
/-! # The theorems about the rules carry over to `step` -/
namespace Core
variable [Deployment] {hosts : String → Caller} {outputs : List Output}

theorem internal_actions_end (s : Nat → Server) (k) (role : (s k).HasRole) :
    ¬ ∀ n, ∃ label ∈ internalActionsOf (s n), ∃ effects,
      runLabel constants (s n) label none = some ⟨s (n + 1), effects⟩ := by
  intro endless
  induction k using (invImage (work ∘ s) inferInstance).wf.induction with | _ k ih
  obtain ⟨l, mem, _, runs⟩ := endless k
  have ⟨role, less⟩ := (internalActionsOf_internal role l mem).progress role runs
  exact ih (k + 1) less role

theorem Stepped.wellFormed (h : Stepped hosts outputs) (id) : (hosts id).server.WellFormed :=
  have ⟨_, _, all⟩ := h.explained
  have ⟨_, _, _, F⟩ := all id
  F.formed

theorem Stepped.trace (h : Stepped hosts outputs) : ∃ history s, Simulation.Trace history s ∧
    (statesIn outputs).Sublist history ∧ effectsIn outputs = history.filterMap (·.effect) := by
  obtain ⟨_, E, -⟩ := h.explained
  obtain ⟨_, _, ⟨_, trace⟩, _⟩ := Simulation.simulated E.serves
  exact ⟨_, _, trace, E.linked.states, E.linked.effects⟩

theorem Stepped.appliesOneSequence (h : Stepped hosts outputs) : AppliesOneSequence outputs := by
  obtain ⟨_, _, trace, states, effects⟩ := h.trace
  obtain ⟨committed, all⟩ := trace.stateMachineSafety
  refine ⟨committed, fun e mem tag => ?_, List.forall_mem_map.2 fun o mem =>
    (all o.server o.effect (states.subset mem)).imp_right And.right⟩
  obtain ⟨o, mem, performed⟩ := List.mem_filterMap.1 (effects ▸ mem)
  exact ⟨_, (all o.server o.effect mem).2.1 e performed tag⟩

theorem step_accepted {s : Server} {event : Event} {policy : Policy} {sent}
    (possible : event.Possible sent) (typed : policy.WellTyped) (formed : s.WellFormed) :
    let accepted := (step constants s event policy none).accepted
    (accepted.map .request).Sublist event.inputs ∧ ∀ request ∈ accepted, request.Valid := by
  obtain ⟨ls, _, _, -, ⟨allowed, inputs, -⟩, result⟩ := step_runs possible typed formed
  simp only [result, Outcome.accepted]
  refine ⟨.trans ?_ inputs, fun r mem => ?_⟩
  · clear allowed inputs result
    induction ls with
    | nil => exact .slnil
    | cons l _ ih =>
      cases request : l.request with
      | none => simpa [request] using ih.trans ((List.sublist_cons_self l _).filterMap _)
      | some => simpa [request, PlainLabel.input_eq_request.2 request] using ih
  · obtain ⟨l, mem, request⟩ := List.mem_filterMap.1 mem
    obtain ⟨_, found, rfl | ⟨-, valid⟩⟩ := allowed l mem <;> rw [PlainLabel.request, found] at request
    · cases request
    · exact valid r request

theorem Stepped.valid_calls (h : Stepped hosts outputs) (c) :
    (.call c ∈ outputs → c.request.Valid) ∧ ∀ id, .call c ∉ (hosts id).queue := by
  induction h with
  | start => simp
  | @next _ _ id host new h _ next ih =>
    suffices (.call c ∈ new → c.request.Valid) ∧ .call c ∉ host.queue by grind
    have queued := ih.2 id
    cases next with
    | step possible typed _ outcome calls =>
      refine ⟨fun called => ?_, by simp [queued, Outcome.outputs]⟩
      obtain ⟨p, mem, ⟨⟩⟩ := List.mem_map.1 called
      subst calls outcome
      exact (step_accepted possible typed (h.wellFormed id)).2 _ (mem_pendingOf mem).2.1
    | read _ call => simp +contextual [queued, call]
    | perform first => simp [first] at queued; simp [queued]
    | _ => simp [queued]

theorem Stepped.numbered (h : Stepped hosts outputs) : NumberedFromOne (callsIn outputs) := by
  intro c mem _ _ operation
  obtain ⟨_ | _ | _, mem, ⟨⟩⟩ := List.mem_filterMap.1 mem
  have valid := (h.valid_calls _).1 mem
  obtain ⟨_, _, _ | _ | _ | _⟩ := c <;> cases operation
  exact valid.2.1

end Core
