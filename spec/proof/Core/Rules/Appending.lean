import Core.Obligation
/-! # Writing the log (`Storage.ts`), and the rules that append a client's entry -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v u : View} {c : Counts} {p : Progress}
  {entry : Entry} {k : Nat}

/-- The server after it has replaced its log, and has started to write the new one. -/
@[simp] def View.withLog (v : View) (log : List Entry) : View :=
  { v with log, earlier := v.earlier ++ [v.log] }

theorem withLog_ts {log} : Core.withLog constants (v.ts i) (v.link log) = (v.withLog log).ts i := by
  by_cases async : AsynchronousStorage <;>
    simp [Core.withLog, Core.updated, View.ts, View.stored, async]

theorem writeLog_disk {keep entries} (applied : v.snapshot.lastIncludedIndex ≤ v.lastApplied)
    (committed : v.lastApplied ≤ v.commitIndex) :
    Core.diskAfter v.disk [Core.writeLog constants ⟨keep, entries.map Entry.ts⟩] =
      (v.withLog (v.log.take (keep - v.snapshot.lastIncludedIndex).toNat ++ entries)).disk := by
  by_cases async : AsynchronousStorage
  · have last (l : List Core.Log) x : Js.elementAt (l ++ [x]) (-1) = some x := by
      simp [Js.elementAt, Js.index]
      grind
    simp [Core.writeLog, Core.diskAfter, Core.startWrite, Core.applyLogChange, View.disk,
      View.stored, async, last]
  · by_cases late : ConfigurationAppliedLate <;> simp [Core.writeLog, Core.applyChange,
      Core.logAfter, Core.applyLogChange, View.disk, View.stored, async, late]
    grind

@[simp] theorem explained_writeLog {change} : Explained i v c (Core.writeLog constants change) := by
  by_cases async : AsynchronousStorage <;> constructor <;> simp [Core.writeLog, Core.persist, async]

/-- The obligation for a rule that sets the role, and then appends an entry. -/
theorem Context.appendEntry {server x} (C : Context w i v c) (role entry)
    (moves : Moves w i v c (View.withLog { v with role } (v.log ++ [entry])) c)
    (coherent : Coherent i (View.withLog { v with role } (v.log ++ [entry])))
    (sameServer : server = { v.ts i with role := role.ts }) (sameEntry : x = entry.ts) :
    Implements w i v c (Core.appendEntry constants server x) := by
  obtain rfl : server = View.ts { v with role } i := sameServer
  subst sameEntry
  refine .intro _ none moves fun _ => ⟨?_, coherent, ?_, by simp, by simp⟩
  · rw [← withLog_ts]
    simp
  · refine (writeLog_disk (entries := [entry]) C.facts.indexes.1 C.facts.indexes.2.1).trans ?_
    rw [List.take_of_length_le (by simp; omega)]
    rfl

/-- A leader may append an entry of its own term, once it tracks any members that the entry has. -/
theorem Tracks.append (T : Tracks i v p) (term : entry.term = v.currentTerm)
    (members : IsConfigurationEntry entry →
      ∀ j, j ∈ Members entry.configuration → j ≠ i → j ∈ p.peers) :
    Tracks i (v.withLog (v.log ++ [entry])) p := by
  refine { T with members := fun k later => ?_, termStart := fun changes => ?_ }
  · have old := T.members k (by simp [View.effectiveIndex] at later ⊢; grind)
    simp only [View.configurationAt, View.withLog, List.take_append, configurationIn_append]
    cases k - v.snapshot.lastIncludedIndex - v.log.length with
    | zero => exact old
    | succ _ =>
      simp only [List.take_succ_cons, List.take_nil, configurationIn_single]
      split
      · exact members ‹_›
      · exact old
  · obtain ⟨within, positive, terms⟩ := T.termStart changes
    simp only [View.termAt, View.withLog, View.lastIndex] at within terms ⊢
    refine ⟨by simp; omega, positive, fun k low high => ?_⟩
    have old := terms k low
    cases position : k - v.snapshot.lastIncludedIndex <;> simp only [position, termOf] at old ⊢ <;>
      grind

private theorem Context.appendClientEntry {x} (C : Context w i v c) (entry : Entry)
    (action : v.role.tag = "Leader" → v.role.progress.transferTarget = none →
      Next (stateAt w i v c) (stateAt w i (v.withLog (v.log ++ [entry])) c))
    (same : x = entry.ts) (term : entry.term = v.currentTerm := by rfl)
    (plain : entry.configuration? = none := by rfl) :
    Implements w i v c (Core.appendClientEntry constants (v.ts i) x) := by
  cases role : v.role <;> simp [Core.appendClientEntry, role]
  refine fun target => C.appendEntry v.role entry (.acts (action ?_ ?_))
    (C.leader role ((C.coherent.tracks role).append term ?_)) rfl same
  all_goals simp [role, target, IsConfigurationEntry, domain, plain]

theorem Context.clientRequest (C : Context w i v c) (argument) :
    Implements w i v c (Core.ClientRequest constants (v.ts i) argument) := by
  let value : Command := Js.Json.string argument.v
  refine C.appendClientEntry { term := v.currentTerm, value? := some value }
    (fun role target => ?_) rfl
  take_action ClientRequest i value
  by_cases async : AsynchronousStorage <;>
    simp [ClientRequest, WriteLog, View.stored, role, target, async]

theorem Context.registerClient (C : Context w i v c) :
    Implements w i v c (Core.RegisterClient constants (v.ts i) ()) := by
  simp [Core.RegisterClient]
  refine fun enabled => C.appendClientEntry { term := v.currentTerm, registration? := True }
    (fun role target => ?_) (by simp [Entry.ts])
  take_action RegisterClient i
  by_cases async : AsynchronousStorage <;>
    simp [RegisterClient, WriteLog, View.stored, enabled, role, target, async]

theorem Context.sessionRequest (C : Context w i v c) (argument : Core.SessionRequestArguments)
    (natural : 0 ≤ argument.c ∧ 0 ≤ argument.n) :
    Implements w i v c (Core.SessionRequest constants (v.ts i) argument) := by
  let value : Command := Js.Json.string argument.v
  obtain ⟨client, sameClient⟩ := Int.eq_ofNat_of_zero_le natural.1
  obtain ⟨number, sameNumber⟩ := Int.eq_ofNat_of_zero_le natural.2
  simp [Core.SessionRequest, sameClient, sameNumber]
  refine fun enabled => C.appendClientEntry
    { term := v.currentTerm, value? := some value, clientId? := client, sequenceNum? := number }
    (fun role target => ?_) rfl
  take_action SessionRequest i client number value
  by_cases async : AsynchronousStorage <;>
    simp [SessionRequest, WriteLog, View.stored, enabled, role, target, async]

end Simulation
