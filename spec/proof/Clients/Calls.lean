import Clients.Model
/-!
# Linearizability of calls

This file is trusted, and states `core_is_linearizable`: the cluster behaves like a single machine
with a session table. `respond` defines that machine's responses, and the core's `applied` defines
its next state, including which sessions expire. `Operations.lean` uses neither.
-/
namespace Core

/-- The log entry of a request. A read has none. -/
def Request.entry (term : Int) : Request → Option Entry
  | command v => some { term, value := some (some v) }
  | register => some { term, registration := some true }
  | session c n v =>
    some { term, value := some (some v), clientId := some c, sequenceNum := some n }
  | read => none

def Call.entry (c : Call) := c.request.entry c.server.currentTerm

variable [Deployment]

/-- The response of a single machine `m`, whose next session would get the id `fresh`. -/
def respond (m : AppliedState) (fresh : Int) : Request → Response
  | .read => .state m
  | .register => .reply { _tag := "Registered", clientId := fresh }
  | .command v =>
    .reply { _tag := "Executed", response := (constants.machine.apply m.state v).response }
  | .session c n v => .reply <| match m.sessions.find? (·.clientId = c) with
    | none => { _tag := "UnknownSession" }
    | some known =>
      if known.sequenceNum < n then
        { _tag := "Executed", response := (constants.machine.apply m.state v).response }
      else if n < known.sequenceNum then { _tag := "Superseded" }
      else if known.response.isNone then { _tag := "ResponseNotSaved" }
      else { _tag := "Executed", response := known.response }

/--
A single machine that executes the calls in this order gives their results. It ends in state `m`,
and has used no session id above `n`.
-/
inductive Sequential (results : Results) : List Call → (m : AppliedState) → (n : Nat) → Prop
  | nil : Sequential results [] { state := constants.machine.initial, sessions := [] } 0
  /-- Session ids need not be consecutive. -/
  | skip {order m n} : Sequential results order m n → Sequential results order m (n + 1)
  | read {order m n c} : Sequential results order m n → c.entry = none →
    (∀ t r, results c = some (t, r) → r = respond m (n + 1) c.request) →
    Sequential results (order ++ [c]) m n
  | write {order m n c entry} : Sequential results order m n → c.entry = some entry →
    (∀ t r, results c = some (t, r) → r = respond m (n + 1) c.request) →
    Sequential results (order ++ [c]) (applied constants m entry (n + 1)).machine (n + 1)

/--
All answered calls, and some of the others, have an order without repetitions that respects real
time, and in which a single machine gives the same responses (Herlihy and Wing, 1990).
-/
def Linearizable (calls : List Call) (results : Results) : Prop :=
  ∃ order m n, order ⊆ calls ∧
    (∀ c ∈ calls, (results c).isSome → c ∈ order) ∧
    order.Pairwise (fun earlier later => earlier ≠ later ∧ ¬ ReturnsBefore results later earlier) ∧
    Sequential results order m n

end Core
