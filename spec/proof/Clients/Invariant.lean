import Clients.Origin
import Core.Simulation
/-! # The cluster with clients refines the specification, and keeps the claims of `Origin.lean` -/
open Tla Classical
open Core (constants ids Host Observation WasSent Serves Call Claims withHost)
noncomputable section
namespace Simulation
variable [Core.Deployment] {hosts : String → Host} {history : List Observation} {calls : List Call}
  {id : String} {K : Claims}

local macro "vacuous" : term => `(by intro _ impossible; cases impossible)

theorem wasSent_idle {s} : WasSent (history ++ [⟨s, none⟩]) = WasSent history := by
  funext m
  simp [WasSent, or_and_right, exists_or]

@[simp] theorem withHost_same {host} : withHost hosts id host id = host := if_pos rfl
@[simp] theorem withHost_twice {a b} :
    withHost (withHost hosts id a) id b = withHost hosts id b := by
  funext other
  simp +contextual [withHost]

theorem Simulated.idle (h : Simulated hosts history) (listed : id ∈ ids)
    (idle : (hosts id).queue = []) :
    Simulated hosts (history ++ [⟨(hosts id).server, none⟩]) := by
  obtain ⟨⟨w, c, S⟩, ⟨i, rfl⟩⟩ := h, mem_ids.1 listed
  obtain ⟨past, trace⟩ := S.models
  obtain ⟨_, later, _, queue, _, waiting, _⟩ := S.lags i
  obtain rfl : later = [] := (List.append_eq_nil_iff.1 (queue.symm.trans idle)).2
  have same : ∀ {sent a n b}, Waiting (name i) sent a [] n b → b = a := by rintro _ _ _ _ ⟨⟩; rfl
  exact ⟨w, c, ⟨past, trace.observe ⟨w, c, i, ⟨past, rfl⟩, S.coherent i, same waiting, vacuous⟩⟩,
    S.coherent, by rw [wasSent_idle]; exact S.sent, by rw [wasSent_idle]; exact S.lags⟩

theorem Simulated.queued {label : Core.Label} {step} (h : Simulated hosts history)
    (listed : id ∈ ids)
    (idle : (hosts id).queue = []) (allowed : label.Allowed id (WasSent history))
    (result : Core.runRule constants (hosts id).server label = some step) :
    Simulated (withHost hosts id { hosts id with server := step.server, queue := [step] })
      (history ++ [⟨(hosts id).server, none⟩]) := by
  unfold withHost
  simpa [idle] using (h.idle listed idle).next listed (.run (by rwa [wasSent_idle]) result)

theorem simulated (h : Serves hosts history calls) : Simulated hosts history := by
  induction h with
  | start => exact simulates .start
  | read _ listed idle _ ih => exact ih.idle listed idle
  | rule _ listed idle allowed result next ih =>
    have : Simulated (withHost _ _ _) _ := (ih.queued listed idle allowed result).next listed
      (by rw [wasSent_idle, withHost_same]; exact next)
    rwa [withHost_twice] at this
  | other _ listed next _ ih => exact ih.next listed next

/-! ## The claims -/

abbrev OfDisk (K : Claims) (d : Core.Disk) := K.OfStore d.log d.stored d.snapshot
def OfHost (K : Claims) (h : Host) :=
  K.OfServer h.server ∧ (∀ x ∈ h.queue, K.OfStep x) ∧ OfDisk K h.disk
def OfHistory (K : Claims) (history : List Observation) :=
  ∀ o ∈ history, K.OfServer o.server ∧ ∀ e, o.effect = some e → K.OfEffect o.server.currentTerm e

theorem of_afterWrite {d} (h : OfDisk K d) : OfDisk K (Core.afterWrite d) := by
  rcases stored : d.stored with _ | ⟨_, _ | _⟩ <;> simp_all [Core.afterWrite, Claims.OfStore]

theorem of_ahead {n d later} (ahead : Ahead n d later) (h : OfDisk K d) : OfDisk K later := by
  induction n generalizing d with
  | zero => exact (show later = d from ahead) ▸ h
  | succ n ih => exact ih ahead.2 (of_afterWrite h)

theorem of_recover {d} (h : OfDisk K d) : K.OfServer (Core.recover constants id d) :=
  ⟨h.1, by simp [Core.recover, h.1], h.2.2⟩

theorem OfHost.next {sent before host new} (H : OfHost K before) (S : Simulated hosts history)
    (listed : id ∈ ids) (same : hosts id = before) (next : Host.Next id sent before host new)
    (noRule : new ≠ [] ∨ host.completed ≠ before.completed) : OfHost K host ∧ OfHistory K new := by
  obtain ⟨server, queued, disk⟩ := H
  cases next with
  | run => simp at noRule
  | write => exact ⟨⟨server, queued, of_afterWrite disk⟩, vacuous⟩
  | report _ result =>
    simp only [Core.runRule, Core.CompleteWrite] at result
    split at result <;> cases result
    have after : K.OfStore _ (before.server.stored.drop 1) _ :=
      ⟨server.1, fun x mem => server.2.1 x (List.mem_of_mem_drop mem), server.2.2⟩
    exact ⟨⟨after, List.forall_mem_append.2 ⟨queued, List.forall_mem_singleton.2 ⟨after, vacuous⟩⟩,
      disk⟩,
      vacuous⟩
  | finish queue =>
    rw [queue, List.forall_mem_cons] at queued
    exact ⟨⟨server, queued.2, disk⟩, List.forall_mem_singleton.2 ⟨queued.1.1, vacuous⟩⟩
  | crash crashed recovered =>
    subst recovered crashed
    have after : OfDisk K (Core.afterCrash before.disk) :=
      ⟨disk.1, fun x mem => disk.2.1 x (List.mem_of_mem_take (List.mem_of_mem_drop mem)), disk.2.2⟩
    exact ⟨⟨of_recover after, vacuous, after⟩,
      List.forall_mem_singleton.2 ⟨of_recover after, vacuous⟩⟩
  | perform queue =>
    subst same
    obtain ⟨w, c, S⟩ := S
    obtain ⟨i, rfl⟩ := mem_ids.1 listed
    obtain ⟨v, _, _, _, _, (rfl : _ = v.ts i), _, _, _, ahead⟩ := S.start queue
    rw [queue, List.forall_mem_cons] at queued
    obtain ⟨⟨shown, effects⟩, later⟩ := queued
    refine ⟨⟨server, List.forall_mem_cons.2 ⟨⟨shown, fun e mem => effects e (.tail _ mem)⟩, later⟩,
      of_ahead ahead ⟨?_, shown.2⟩⟩,
      List.forall_mem_singleton.2 ⟨shown, by rintro _ ⟨⟩; exact effects _ (.head _)⟩⟩
    show K.OfLog (v.link (v.stored.headD v.log))
    cases stored : v.stored with
    | nil => exact shown.1
    | cons x _ => exact shown.2.1 _ (by simp [stored])

/-- The claims hold in every memory, queue, disk and observation. -/
theorem claims (h : Serves hosts history calls) (zero : K.compacted 0)
    (ready : ∀ o ∈ history, K.OfServer o.server → K.Ready o.server)
    (called : ∀ c ∈ calls, ∀ e, c.entry = some e → K.entry (c.server.log.length + 1) e) :
    (∀ id, OfHost K (hosts id)) ∧ OfHistory K history := by
  have update {hosts : String → Host} {id host} (old : ∀ id, OfHost K (hosts id))
      (new : OfHost K host) other :
      OfHost K (withHost hosts id host other) := by unfold withHost; split <;> simp only [old, new]
  induction h with
  | start =>
    have empty : K.OfLog Core.emptyLog := .start rfl
    have disk : OfDisk K (Core.emptyDisk constants) :=
      ⟨empty, by simp [Core.emptyDisk, empty], zero⟩
    exact ⟨fun _ => ⟨of_recover disk, vacuous, disk⟩, vacuous⟩
  | read _ _ _ _ ih =>
    obtain ⟨all, past⟩ := ih (List.forall_mem_append.1 ready).1 (List.forall_mem_append.1 called).1
    exact ⟨all, List.forall_mem_append.2 ⟨past, List.forall_mem_singleton.2 ⟨(all _).1, vacuous⟩⟩⟩
  | other before listed next noRule ih =>
    obtain ⟨all, past⟩ := ih (List.forall_mem_append.1 ready).1 called
    obtain ⟨host, new⟩ := (all _).next (simulated before) listed rfl next noRule
    exact ⟨update all host, List.forall_mem_append.2 ⟨past, new⟩⟩
  | @rule hosts history _ id step _ _ _ before listed idle allowed result next ih =>
    simp only [List.forall_mem_append, List.forall_mem_singleton] at ready called
    obtain ⟨all, past⟩ := ih ready.1.1 called.1
    have good := (ready.1.2 (all id).1).runRule (all id).1 allowed
      (fun m ⟨o, mem, e, performed, _, message⟩ => ((past o mem).2 e performed).1 m message)
      (fun r e request =>
        called.2 ⟨history.length, (hosts id).server, r⟩ (by simp [request]) e) _ result
    obtain ⟨host, new⟩ :=
      OfHost.next (K := K) (before := { hosts id with server := step.server, queue := [step] })
      ⟨good.1, List.forall_mem_singleton.2 good, (all id).2.2⟩
      ((simulated before).queued listed idle allowed result) listed withHost_same next
        (.inl (List.cons_ne_nil _ _))
    exact ⟨update all host, List.forall_mem_append.2 ⟨List.forall_mem_append.2
      ⟨past, List.forall_mem_singleton.2 ⟨(all _).1, vacuous⟩⟩, new⟩⟩

/-! ## The calls -/

/-- The history shows the leader that accepts a call, and then the call's entry. -/
def Accepted (history : List Observation) (c : Call) := c.server.IsLeader ∧
  history[c.time]? = some ⟨c.server, none⟩ ∧ ∀ e, c.entry = some e → ∃ effect,
    history[c.time + 1]? = some
      ⟨Core.withLog constants c.server (Core.append c.server.log e), effect⟩

theorem Accepted.mono {c} (h : Accepted history c) (new) : Accepted (history ++ new) c := by
  have keeps {k : Nat} {o} (h : history[k]? = some o) : (history ++ new)[k]? = some o := by grind
  exact ⟨h.1, keeps h.2.1, fun e entry => (h.2.2 e entry).imp fun _ => keeps⟩

theorem appends {label : Core.Label} {s step r} (request : label.request = some r)
    (result : Core.runRule constants s label = some step) : s.IsLeader ∧
    ∀ e, r.entry s.currentTerm = some e →
      step.server = Core.withLog constants s (Core.append s.log e) := by
  cases label <;> cases request <;>
    simp [Core.runRule, Core.ClientRequest, Core.RegisterClient, Core.SessionRequest,
      Core.appendClientEntry, Core.appendEntry] at result <;>
    simp only [Core.Server.IsLeader, Core.Request.entry] <;> grind only

theorem accepted (h : Serves hosts history calls) :
    calls.Pairwise (·.time < ·.time) ∧ ∀ c ∈ calls, Accepted history c := by
  have add {history : List Observation} {calls : List Call} {new s r}
      (old : calls.Pairwise (·.time < ·.time) ∧ ∀ c ∈ calls, Accepted history c)
      (h : Accepted (history ++ new) ⟨history.length, s, r⟩) :
      (calls ++ [(⟨history.length, s, r⟩ : Call)]).Pairwise (·.time < ·.time) ∧
        ∀ c ∈ calls ++ [⟨history.length, s, r⟩], Accepted (history ++ new) c :=
    ⟨List.pairwise_append.2 ⟨old.1, by simp, fun c mem => List.forall_mem_singleton.2
      (List.getElem?_eq_some_iff.1 (old.2 c mem).2.1).1⟩,
      List.forall_mem_append.2 ⟨fun c mem => (old.2 c mem).mono _, List.forall_mem_singleton.2 h⟩⟩
  induction h with
  | start => simp
  | read _ _ _ leads ih => exact add ih ⟨leads, by simp, vacuous⟩
  | other _ _ _ _ ih => exact ⟨ih.1, fun c mem => (ih.2 c mem).mono _⟩
  | @rule _ _ _ _ _ _ effect label _ _ _ _ result _ ih =>
    rw [List.append_assoc]
    cases request : label.request with
    | none => simpa using ⟨ih.1, fun c mem => (ih.2 c mem).mono _⟩
    | some r =>
      obtain ⟨leads, after⟩ := appends request result
      exact add ih ⟨leads, by simp, fun e entry => ⟨effect, by simp [after e entry]⟩⟩

end Simulation
