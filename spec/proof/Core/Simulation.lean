import Core.Rules
import Core.Rules.Restart
/-!
# From single rules to a cluster that crashes

The specification lags behind a host's memory. It takes a rule's action when the host starts on the
rule's effects, of which only the first may write to the disk. A rule that is still waiting in the
queue at a crash never happened. If a crash loses a rule's later effects, then its message is never
received. The crash itself is one `CompleteWrite` for each durable write, and then `Restart`.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
open Core (Host Observation WasSent)

/-! ## Asynchronous writes -/

/-- The second disk is the first one after `n` of its writes in progress have completed. -/
def Ahead : Nat → Core.Disk → Core.Disk → Prop
  | 0, disk, later => later = disk
  | n + 1, disk, later => 1 < disk.stored.length ∧ Ahead n (Core.afterWrite disk) later

private theorem Ahead.write {n disk later} (h : Ahead n disk later)
    (pending : 1 < later.stored.length) : Ahead (n + 1) disk (Core.afterWrite later) := by
  induction n generalizing disk with
  | zero => exact h ▸ ⟨pending, rfl⟩
  | succ n ih => exact ⟨h.1, ih h.2⟩

/-- It does not matter whether a write completes before or after an effect. -/
private theorem afterWrite_comm {disk : Core.Disk} (pending : 1 < disk.stored.length) (effect) :
    1 < (Core.diskAfter disk [effect]).stored.length ∧
    Core.afterWrite (Core.diskAfter disk [effect]) =
      Core.diskAfter (Core.afterWrite disk) [effect] := by
  rcases stored : disk.stored with _ | ⟨_, _ | _⟩ <;> simp [stored] at pending
  have last (x : Core.Log) l : Js.elementAt (x :: l) (-1) = some (l.getLastD x) := by
    rw [List.getLastD_eq_getLast?, ← List.getLast?_cons, List.getLast?_eq_getElem?]
    simp [Js.elementAt, Js.index, show (-1 + (l.length + 1) : Int) = l.length by omega]
  simp only [Core.diskAfter, List.foldl]
  repeat' split
  all_goals
    simp [Core.afterWrite, Core.applyChange, Core.startWrite, List.getLast?_cons, stored, last]

private theorem Ahead.diskAfter {n disk later} (h : Ahead n disk later) (effects) :
    Ahead n (Core.diskAfter disk effects) (Core.diskAfter later effects) := by
  induction effects generalizing disk later with
  | nil => exact h
  | cons effect _ rest =>
    refine rest (?_ : Ahead n (Core.diskAfter disk [effect]) (Core.diskAfter later [effect]))
    clear rest
    induction n generalizing disk with
    | zero => exact h ▸ rfl
    | succ n ih =>
      have ⟨pending, same⟩ := afterWrite_comm h.1 effect
      exact ⟨pending, same ▸ ih h.2⟩

/-! ## The invariant -/

variable [Core.Deployment]

/--
The rules in a queue lead from the first server to the second, and the number counts their reports
of completed writes. The specification has taken none of their actions yet.
-/
inductive Waiting (id : String) (sent : Core.Message → Prop) :
    Core.Server → List Core.Step → Nat → Core.Server → Prop
  | nil {server} : Waiting id sent server [] 0 server
  | run {first label step queue n last} : Core.Label.Allowed id sent label →
    Core.runRule constants first label = some step → Waiting id sent step.server queue n last →
    Waiting id sent first (step :: queue) n last
  | report {first step queue n last} : Core.CompleteWrite constants first () = some step →
    Waiting id sent step.server queue n last → Waiting id sent first (step :: queue) (n + 1) last

theorem Waiting.append {id sent first middle last queue more n k}
    (h : Waiting id sent first queue n middle) (rest : Waiting id sent middle more k last) :
    Waiting id sent first (queue ++ more) (k + n) last := by
  induction h with
  | nil => exact rest
  | run allowed result _ ih => exact .run allowed result (ih rest)
  | report result _ ih => exact .report result (ih rest)

theorem Waiting.mono {id sent more first queue n last}
    (h : Waiting id sent first queue n last) (grows : ∀ m, sent m → more m) :
    Waiting id more first queue n last := by
  induction h with
  | nil => exact .nil
  | @run _ label _ _ _ _ allowed result _ ih =>
    refine .run ?_ result ih
    cases label <;> first | exact And.imp_left (grows _) allowed | exact allowed
  | report result _ ih => exact .report result ih

/--
Server `i` is `v` in the specification. Its host's queue has at most one rule in progress, whose
remaining effects are harmless, and then the waiting rules.
-/
def Lags (sent : Core.Message → Prop) (i : Node) (v : View) (c : Counts) (host : Host) : Prop :=
  ∃ (started : Option Core.Step) (later : List Core.Step) (reports : Nat),
    host.queue = started.toList ++ later ∧
    (∀ step, started = some step → step.server = v.ts i ∧
      ∀ effect, effect ∈ step.effects → LeavesDisk effect ∧ Explained i v c effect) ∧
    Waiting (name i) sent (v.ts i) later reports host.server ∧
    Ahead (host.completed + reports) v.disk host.disk

/-- The specification has explained the history, and has the servers `w` and the network `c`. -/
structure Simulates (hosts : String → Host) (history : List Observation) (w : Node → View)
    (c : Counts) : Prop where
  models : Models history w c
  coherent : ∀ i, Coherent i (w i)
  sent : ∀ x, WasSent history x → ∃ m, c.Has m ∧ x = m.ts
  lags : ∀ i, Lags (WasSent history) i (w i) c (hosts (name i))

variable {hosts : String → Host} {history : List Observation} {i : Node} {w : Node → View}
  {v : View} {c : Counts}

/-! ## The transitions of one host -/

/-- The specification takes the action of the oldest rule in the queue, unless it has already. -/
theorem Simulates.start {step later} (S : Simulates hosts history w c)
    (queue : (hosts (name i)).queue = step :: later) :
    ∃ v sent reports, Moves w i (w i) c v (c.sending sent) ∧ Coherent i v ∧ step.server = v.ts i ∧
      (∀ effect, effect ∈ step.effects → Explained i v (c.sending sent) effect) ∧
      (∀ effect, effect ∈ step.effects.drop 1 → LeavesDisk effect) ∧
      Waiting (name i) (WasSent history) (v.ts i) later reports (hosts (name i)).server ∧
      Ahead ((hosts (name i)).completed + reports) v.disk
        (Core.diskAfter (hosts (name i)).disk (step.effects.take 1)) := by
  obtain ⟨_ | _, _, reports, same, started, waiting, ahead⟩ := S.lags i <;>
    cases queue.symm.trans same
  · have M : Models history (put w i (w i)) c := by simpa using S.models
    cases waiting with
    | run allowed result waiting =>
      obtain ⟨v, sent, moves, holds⟩ :=
        Context.runRule ⟨⟨_, M⟩, by simpa using S.coherent⟩ allowed S.sent _ result
      have R := holds (by simpa using (M.moves moves).facts i)
      exact ⟨v, sent, reports, moves, R.coherent, R.server, R.explained, R.persistsFirst,
        R.server ▸ waiting, R.persists ▸ ahead.diskAfter _⟩
    | report result waiting =>
      obtain ⟨v, moves, coherent, disk, returns⟩ := (S.coherent i).completeWrite ahead.1 w c
      cases returns.symm.trans result
      exact ⟨v, none, _, moves, coherent, rfl, by simp, by simp, waiting, disk ▸ ahead.2⟩
  · obtain ⟨server, harmless⟩ := started _ rfl
    refine ⟨w i, none, reports, .stutters, S.coherent i, server, fun _ mem => (harmless _ mem).2,
      fun _ mem => (harmless _ (List.mem_of_mem_drop mem)).1, waiting, ?_⟩
    cases effects : step.effects with
    | nil => exact ahead
    | cons first _ => simpa [(harmless first (by simp [effects])).1] using ahead

/-- The specification completes the writes that are already durable. -/
private theorem Ahead.catchUp {n disk} (h : Ahead n v.disk disk) (K : Coherent i v) (w c) :
    ∃ v', Moves w i v c v' c ∧ Coherent i v' ∧ disk = v'.disk := by
  induction n generalizing v with
  | zero => exact ⟨v, .stutters, K, h⟩
  | succ n ih =>
    obtain ⟨_, moves, coherent, same, _⟩ := K.completeWrite h.1 w c
    exact (ih (same ▸ h.2) coherent).imp fun _ => .imp_left moves.trans

/-- The specification can match every transition of a host. -/
private theorem Simulates.host {host new} (S : Simulates hosts history w c)
    (h : Host.Next (name i) (WasSent history) (hosts (name i)) host new) :
    ∃ v sent, Moves w i (w i) c v (c.sending sent) ∧ Coherent i v ∧
      Lags (WasSent history) i v (c.sending sent) host ∧ ∀ o, o ∈ new → o.server = v.ts i ∧
        ∀ effect, o.effect = some effect → Explained i v (c.sending sent) effect := by
  obtain ⟨started, later, reports, queue, harmless, waiting, ahead⟩ := S.lags i
  cases h with
  | run allowed result =>
    exact ⟨w i, none, .stutters, S.coherent i, ⟨started, _, _, by simp [queue], harmless,
      waiting.append (.run allowed result .nil), by simpa using ahead⟩, by simp⟩
  | report completed result =>
    exact ⟨w i, none, .stutters, S.coherent i, ⟨started, _, _, by simp [queue], harmless,
      waiting.append (.report result .nil), by simpa [completed, Nat.add_assoc] using ahead⟩,
      by simp⟩
  | write pending =>
    exact ⟨w i, none, .stutters, S.coherent i, ⟨started, later, reports, queue, harmless, waiting,
      Nat.add_right_comm .. ▸ ahead.write pending⟩, by simp⟩
  | perform queue =>
    obtain ⟨v, sent, _, moves, coherent, server, explained, quiet, waiting, ahead⟩ := S.start queue
    refine ⟨v, sent, moves, coherent, ⟨some _, _, _, rfl, ?_, waiting, ahead⟩, ?_⟩
    · rintro _ ⟨⟩
      exact ⟨server, fun _ mem => ⟨quiet _ mem, explained _ (.tail _ mem)⟩⟩
    · simpa using ⟨server, explained _ (.head _)⟩
  | finish queue =>
    obtain ⟨v, sent, _, moves, coherent, server, _, _, waiting, ahead⟩ := S.start queue
    exact ⟨v, sent, moves, coherent, ⟨none, _, _, rfl, by simp, waiting, ahead⟩, by simpa⟩
  | @crash disk server crashed recovered =>
    obtain ⟨v, moves, coherent, written⟩ := ahead.catchUp (S.coherent i) w c
    rw [written] at crashed
    obtain rfl : server = v.restarted.ts i := recovered.trans (crashed ▸ recover_disk)
    exact ⟨v.restarted, none, moves.trans .restart, ⟨by simp [View.restarted], coherent.compaction⟩,
      ⟨none, [], 0, rfl, by simp, .nil, crashed.trans afterCrash_disk⟩, by simp⟩

/-! ## The whole cluster -/

private theorem Counts.Has.sending {m} (h : c.Has m) (sent) : (c.sending sent).Has m :=
  ⟨h.toFields, by have := h.inFlight; cases sent <;> simp only [Counts.sending, add] <;> grind⟩

private theorem Lags.mono {host} (h : Lags (WasSent history) i v c host) (new sent) :
    Lags (WasSent (history ++ new)) i v (c.sending sent) host := by
  obtain ⟨started, later, reports, queue, harmless, waiting, ahead⟩ := h
  refine ⟨started, later, reports, queue, fun step same => ?_,
    waiting.mono fun _ => .imp fun _ => .imp_left (List.mem_append_left _), ahead⟩
  exact (harmless step same).imp_right fun all effect mem => (all effect mem).imp_right fun E =>
    { E with send := fun tag => (E.send tag).imp fun _ => .imp_left (·.sending sent) }

private theorem Trace.observeAll {s new} (h : Trace history s) (shown : ∀ o, o ∈ new → Shows s o) :
    Trace (history ++ new) s := by
  induction new generalizing history with
  | nil => simpa
  | cons o _ ih => simpa using ih (h.observe (shown o (.head _))) fun _ mem => shown _ (.tail _ mem)

def Simulated (hosts history) := ∃ w c, Simulates hosts history w c

theorem Simulated.next {id host new} (h : Simulated hosts history) (listed : id ∈ Core.ids)
    (step : Core.Host.Next id (WasSent history) (hosts id) host new) :
    Simulated (fun other => if other = id then host else hosts other) (history ++ new) := by
  obtain ⟨⟨w, c, S⟩, ⟨i, rfl⟩⟩ := h, mem_ids.1 listed
  obtain ⟨v, sent, moves, coherent, lags, shown⟩ := S.host step
  obtain ⟨past, trace⟩ := Models.moves (history := history) (by simpa using S.models) moves
  refine ⟨put w i v, c.sending sent, ⟨past, trace.observeAll fun o mem => ?_⟩, fun j => ?_,
    fun x ⟨o, mem, effect, performed, tag, message⟩ => ?_, fun j => ?_⟩
  · exact ⟨_, _, i, ⟨past, rfl⟩, by simpa using ⟨coherent, shown o mem⟩⟩
  · by_cases same : j = i <;> simp [same, coherent, S.coherent]
  · rcases List.mem_append.1 mem with old | fresh
    · exact (S.sent x ⟨o, old, effect, performed, tag, message⟩).imp fun _ =>
        .imp_left (·.sending sent)
    · simpa [message] using ((shown o fresh).2 effect performed).send tag
  · by_cases same : j = i
    · simpa [same] using lags.mono new none
    · simpa [same] using (S.lags j).mono new sent

theorem simulates (h : Core.Reachable hosts history) : Simulated hosts history := by
  induction h with
  | start =>
    exact ⟨_, _, .initial, fun _ => by constructor <;> simp [View.initial, NoSnapshot],
      by simp [WasSent],
      fun _ => ⟨none, [], 0, rfl, by simp, initialServer_eq ▸ .nil, emptyDisk_eq⟩⟩
  | next _ listed step ih => exact ih.next listed step

/-- The specification has a behavior that shows all the observations of a cluster, in order. -/
theorem trace_of_reachable (h : Core.Reachable hosts history) : ∃ s, Trace history s :=
  have ⟨_, _, ⟨_, trace⟩, _, _, _⟩ := simulates h
  ⟨_, trace⟩

end Simulation
