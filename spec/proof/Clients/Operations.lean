import Clients.Model
/-!
# Linearizability of operations

This file is trusted, and states `retries_are_one_operation`: the cluster behaves like one copy of
the user's state machine, `constants.machine`. It mentions no log and no session table.
-/
namespace Core

inductive Operation
  | inSession (client number : Int)
  | single (call : Call)

/-- Calls with the same client id and sequence number are attempts of one operation. -/
def Call.operation (c : Call) : Operation :=
  match c.request with
  | .session client number _ => .inSession client number
  | _ => .single c

/-- Sequence numbers start at 1. `step` ignores any other request. -/
def NumberedFromOne (calls : List Call) : Prop :=
  ∀ c ∈ calls, ∀ client number, c.operation = .inSession client number → 0 < number

/-- This attempt was not executed, although another attempt of its operation may have been. -/
def Response.IsRejection : Response → Prop
  | reply r => r._tag = "UnknownSession" ∨ r._tag = "Superseded"
  | state _ => False

def Succeeds (results : Results) (c : Call) (time : Nat) (response : Response) : Prop :=
  results c = some (time, response) ∧ ¬ response.IsRejection

/-- Some attempt of operation `a` succeeds before the first attempt of `b` is made. -/
def Precedes (calls : List Call) (results : Results) (a b : Operation) : Prop :=
  ∃ c ∈ calls, ∃ time response, c.operation = a ∧ Succeeds results c time response ∧
    ∀ attempt ∈ calls, attempt.operation = b → time ≤ attempt.time

variable [Deployment]

def execute (state : Js.Json) (c : Call) : Js.Json :=
  match c.request with
  | .command v | .session _ _ v => (constants.machine.apply state v).state
  | .register | .read => state

def stateAfter (order : List Call) : Js.Json := order.foldl execute constants.machine.initial

/-- The responses that are correct for a request that is executed in `state`. -/
def Correct (state : Js.Json) : Request → Response → Prop
  | .read, .state m => m.state = state
  | .register, .reply r => r._tag = "Registered"
  | .command v, .reply r =>
    r._tag = "Executed" ∧ r.response = some (constants.machine.apply state v).response
  | .session _ _ v, .reply r =>
    let response := (constants.machine.apply state v).response
    (r._tag = "Executed" ∧ r.response = some response) ∨
      (r._tag = "ResponseNotSaved" ∧ ¬ constants.machine.canSave response)
  | _, _ => False

/-- The operation occurs in `order`, and the response is correct at that point. -/
def Yields (order : List Call) (operation : Operation) (response : Response) : Prop :=
  ∃ before c after, order = before ++ c :: after ∧ c.operation = operation ∧
    Correct (stateAfter before) c.request response

/-- Executing just the attempts in `order`, one at a time, explains the results of all calls. -/
structure Linearization (calls : List Call) (results : Results) (order : List Call) : Prop where
  called : order ⊆ calls
  notRejected : ∀ c ∈ order, ∀ time response,
    results c = some (time, response) → ¬ response.IsRejection
  atMostOnce : order.Pairwise fun earlier later => earlier.operation ≠ later.operation
  realTime : order.Pairwise fun earlier later =>
    ¬ Precedes calls results later.operation earlier.operation
  /--
  No response depends on an attempt that is made after it. `realTime` alone would allow that if a
  client changed its command between attempts. (`<+:` means "is a prefix of".)
  -/
  causal : ∀ c ∈ calls, ∀ time response, Succeeds results c time response →
    ∃ past, past <+: order ∧ Yields past c.operation response ∧
      ∀ a ∈ past, a = c ∨ ¬ ReturnsBefore results c a
  /-- If any attempt succeeds, its operation is executed, and it gets that execution's response. -/
  responses : ∀ c ∈ calls, ∀ time response,
    Succeeds results c time response → Yields order c.operation response

end Core
