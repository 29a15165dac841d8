import Step.Cluster
/-!
# The terms in the theorems about `step`

This file is trusted. It connects the outputs of `Step/Cluster.lean` to Figure 3, which is in
`Core/Properties.lean`, and to linearizability, which is in `Clients`.
-/
namespace Core

/-- The states among the outputs, in the form that `Core/Properties.lean` uses. -/
def statesIn (outputs : List Output) : List Observation :=
  outputs.filterMap fun | .state s _ => some ⟨s, none⟩ | _ => none

/-- Every accepted request and every read, including those that a crash has lost. -/
def callsIn (outputs : List Output) : List Call :=
  outputs.filterMap fun | .call c => some c | _ => none

def Output.responses : Output → List (Call × Response)
  | call _ => []
  | effect _ responses | state _ responses => responses

/--
Each result is among the responses of the output at its time. Any call may remain unanswered.

A real client calls before its call's time, and gets its response after the response's time. So if
one real call returns before another begins, the same is true here.
-/
def AnsweredFrom (outputs : List Output) (results : Results) : Prop :=
  ∀ c ∈ callsIn outputs, ∀ time response, results c = some (time, response) →
    ∃ output, outputs[time]? = some output ∧ (c, response) ∈ output.responses

variable [Deployment]

/--
State Machine Safety: all servers commit and apply one sequence of entries. Every state machine and
every snapshot is the result of a prefix of that sequence. This covers each Apply effect that a host
performs, even if it crashes before the end of that step.
-/
def AppliesOneSequence (outputs : List Output) : Prop :=
  ∃ committed : Int → Entry,
    (∀ e ∈ effectsIn outputs, e._tag = "Apply" →
      ∃ index, e.index = some index ∧ e.entry = some (committed index)) ∧
    ∀ s ∈ states (statesIn outputs),
      (∀ index ≤ s.commitIndex, ∀ entry, s.Has index entry → entry = committed index) ∧
      s.machine = replay committed s.lastApplied.toNat ∧
      s.snapshot.machine = replay committed s.snapshot.lastIncludedIndex.toNat

/-- The rules with these labels give these results, and lead from one server to the other. -/
inductive Run : Server → List PlainLabel → List Step → Server → Prop
  | nil {s} : Run s [] [] s
  | cons {s label result labels results last} : runLabel constants s label none = some result →
    Run result.server labels results last → Run s (label :: labels) (result :: results) last

/-- The request is numbered from 1, and the state machine accepts its command. -/
@[simp] def Request.Valid : Request → Prop
  | .command v => (constants.machine.accepts.map (· v)).getD true
  | .session c n v => 0 < c ∧ 0 < n ∧ (constants.machine.accepts.map (· v)).getD true
  | _ => True

end Core
