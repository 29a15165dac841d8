import Core.Properties
/-!
# The clients of a TypeScript cluster

This file is trusted: it adds clients' calls to `Cluster.lean`, and says how a host may answer them.
It does not mention the specification.

A time is a position in the history. We assume that a real client calls before its call's time, and
gets its response after the response's time. So if one real call returns before another begins, the
same is true here.

A field that only some members of a TypeScript union have is an `Option`, which `Js.present` unwraps.
A field that can also be null has a second `Option` inside, hence `some (some reply)`.
-/
namespace Core

inductive Request
  | command (v : String)
  | register
  | session (client number : Int) (v : String)
  | read
  deriving DecidableEq

inductive Response
  /-- The response to any request but a read. -/
  | reply (value : ClientResponse)
  /-- A read returns the whole state, which covers any query. -/
  | state (value : AppliedState)

/-- A leader in state `server` accepts a request at `time`. Each retry is a call of its own. -/
structure Call where
  time : Nat
  server : Server
  request : Request

/-- The time and the value of each call's response, or `none` if the client never gets one. -/
abbrev Results := Call → Option (Nat × Response)

/-- Call `a` has its response by the time that `b` is made. -/
def ReturnsBefore (results : Results) (a b : Call) := ∃ t r, results a = some (t, r) ∧ t ≤ b.time

/-- The request that a rule accepts, if any. -/
def Label.request : Label → Option Request
  | .ClientRequest a => some (.command a.v)
  | .RegisterClient _ => some .register
  | .SessionRequest a => some (.session a.c a.n a.v)
  | _ => none

def withHost (hosts : String → Host) (id : String) (host : Host) : String → Host :=
  fun other => if other = id then host else hosts other

variable [Deployment]

/--
The cluster can reach these hosts and this history while it accepts these calls. Unlike in
`Reachable`, a rule runs just before its first effect, so a request that a crash removes from the
queue is not a call. `clients_lose_no_history` shows that this excludes no history.
-/
inductive Serves : (String → Host) → List Observation → List Call → Prop
  | start : Serves (fun id => ⟨initialServer constants id, [], emptyDisk constants, 0⟩) [] []
  /-- A server that considers itself the leader accepts a read. -/
  | read {hosts history calls id} : Serves hosts history calls → id ∈ ids →
    (hosts id).queue = [] → (hosts id).server.IsLeader →
    Serves hosts (history ++ [⟨(hosts id).server, none⟩])
      (calls ++ [⟨history.length, (hosts id).server, .read⟩])
  /--
  A host runs any rule, and performs its first effect, if any. The history gets the states before
  and after the rule. If the rule accepts a request, that is a call.
  -/
  | rule {hosts history calls id step host effect} {label : Label} : Serves hosts history calls →
    id ∈ ids → (hosts id).queue = [] → label.Allowed id (WasSent history) →
    runRule constants (hosts id).server label = some step →
    Host.Next id (WasSent history) { hosts id with server := step.server, queue := [step] } host
      [⟨step.server, effect⟩] →
    Serves (withHost hosts id host)
      (history ++ [⟨(hosts id).server, none⟩] ++ [⟨step.server, effect⟩])
      (calls ++ (label.request.map (Call.mk history.length (hosts id).server)).toList)
  /--
  A host takes any other transition, such as a crash. The last premise excludes `run`, which alone
  adds no observation and leaves `completed` unchanged.
  -/
  | other {hosts history calls id host new} : Serves hosts history calls → id ∈ ids →
    Host.Next id (WasSent history) (hosts id) host new →
    new ≠ [] ∨ host.completed ≠ (hosts id).completed →
    Serves (withHost hosts id host) (history ++ new) calls

/-- A host may take this response to call `c` from observation `o`, as `Effect.ts` describes. -/
inductive Answers (history : List Observation) (c : Call) (o : Observation) : Response → Prop
  /-- The reply in any server's Apply effect for the index and term of the call's entry. -/
  | write {effect entry reply} : c.request ≠ .read →
    o.effect = some effect → effect._tag = "Apply" →
    effect.index = some (c.server.log.length + 1) →
    effect.entry = some entry → entry.term = c.server.currentTerm →
    effect.reply = some (some reply) →
    Answers history c o (.reply reply)
  /--
  The state of any server that has applied the index in an AnswerRead effect. The effect must be
  from the call's term, and for a round that began after the call. It may be anywhere in the
  history, which allows more answers than a real host can give, and so only strengthens the theorems.
  -/
  | read {leader effect} : c.request = .read →
    ⟨leader, some effect⟩ ∈ history → effect._tag = "AnswerRead" →
    leader.currentTerm = c.server.currentTerm →
    Js.present c.server.role.readRound < Js.present effect.round →
    Js.present effect.index ≤ o.server.lastApplied →
    Answers history c o (.state o.server.machine)

/-- Hosts answer a call only after it is made, and as `Answers` allows. They need not answer. -/
def HostContract (history : List Observation) (calls : List Call) (results : Results) : Prop :=
  ∀ c ∈ calls, ∀ time response, results c = some (time, response) →
    c.time < time ∧ ∃ o, history[time]? = some o ∧ Answers history c o response

end Core
