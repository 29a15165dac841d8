import Core.Settings
import Raft.Entries
/-!
# The state machine and its sessions are the same in TypeScript and the specification

The specification keeps the sessions in a table, and searches it for the least recently used one.
TypeScript keeps them in a list in order of use, and drops the first.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {table : Map Nat Session} {l : List Core.Session} {session : Session}
  {n client : Nat} {p : List Entry} {entry : Entry}

private theorem execute_eq {state command} : Execute state command =
    let result := constants.machine.apply (stateOf state) (text (present command))
    { state := some result.state
      response :=
        if constants.machine.canSave result.response then some result.response else none } :=
  rfl

private theorem dataOf_eq {whole} : DataOf whole =
    { sessions? := whole.sessions, state? := some whole.state } ::
      (constants.machine.snapshot (stateOf whole.state)).map fun part =>
        { state? := some (some part) } := rfl

private theorem machineOf_eq {data} :
    MachineOf data = { state := (head data).state, sessions := (head data).sessions } := rfl

/-! ## Sessions -/

@[local simp] private theorem session_fields : (session.ts client).clientId = client ∧
    (session.ts client).sequenceNum = session.sequenceNum ∧
    (session.ts client).lastIndex = session.lastIndex := ⟨rfl, rfl, rfl⟩

namespace ListsSessions
variable (L : ListsSessions table l)
include L

private theorem nodup : l.Nodup := L.sorted.imp (by grind)

/-- A table has only one list. -/
private theorem sessionList_eq : sessionList table = l := by
  have chosen : ListsSessions table (sessionList table) := epsilon_spec ⟨l, L⟩
  refine List.Perm.eq_of_pairwise (by omega) chosen.sorted L.sorted
    (List.perm_iff_count.2 fun x => ?_)
  rw [chosen.nodup.count, L.nodup.count]
  simp only [chosen.mem, L.mem]

private theorem mem_of_get (found : table.get client = some session) : session.ts client ∈ l :=
  (L.mem _).2 ⟨_, _, found, rfl⟩

private theorem cardinality_domain : cardinality (domain table) = l.length := by
  rw [cardinality_eq (l := l.map (·.clientId.toNat)), List.length_map]
  · refine List.pairwise_map.2 (L.nodup.imp_of_mem fun left right => ?_)
    obtain ⟨_, _, _, rfl⟩ := (L.mem _).1 left
    obtain ⟨_, _, _, rfl⟩ := (L.mem _).1 right
    simp only [session_fields]
    grind
  · simp only [List.mem_map, domain, mem_setOf, Option.ne_none_iff_exists']
    refine fun client => ⟨?_, fun ⟨_, found⟩ => ⟨_, L.mem_of_get found, rfl⟩⟩
    rintro ⟨_, mem, rfl⟩
    obtain ⟨_, _, found, rfl⟩ := (L.mem _).1 mem
    exact ⟨_, found⟩

private theorem find : l.find? (·.clientId = ↑client) = (table.get client).map (·.ts client) := by
  cases result : l.find? _ with
  | none =>
    cases found : table.get client with
    | none => rfl
    | some _ => simpa using List.find?_eq_none.1 result _ (L.mem_of_get found)
  | some _ =>
    obtain ⟨other, _, found, rfl⟩ := (L.mem _).1 (List.mem_of_find?_eq_some result)
    obtain rfl : other = client := by simpa [Int.natCast_inj] using List.find?_some result
    simp [found]

/-- The most recently used session goes to the end of the list. -/
private theorem insert (latest : ∀ x, x ∈ l → x.lastIndex < session.lastIndex) :
    ListsSessions ((Map.single client session).merge table)
      (l.filter (fun x => !decide (x.clientId = ↑client)) ++ [session.ts client]) := by
  refine ⟨List.pairwise_append.2 ⟨L.sorted.filter _, by simp, by simp +contextual [latest]⟩,
    fun x => ?_⟩
  simp only [List.mem_append, List.mem_filter, List.mem_singleton, L.mem, Map.merge, Map.single]
  constructor
  · rintro (⟨⟨other, old, found, rfl⟩, distinct⟩ | rfl)
    · simp [Int.natCast_inj] at distinct
      exact ⟨other, old, by simp [distinct, found], rfl⟩
    · exact ⟨client, session, by simp, rfl⟩
  · rintro ⟨other, old, found, rfl⟩
    by_cases same : other = client <;> simp [same] at found
    · exact .inr (by rw [same, found])
    · exact .inl ⟨⟨other, old, found, rfl⟩, by simpa [Int.natCast_inj] using same⟩

/-- The session that expires is the first in the list. -/
private theorem withoutExpired (length : l.length ≤ MaxSessions + 1) :
    ListsSessions (WithoutExpired table) (l.drop (l.length - MaxSessions)) := by
  rw [WithoutExpired, L.cardinality_domain]
  split
  next fits => rwa [Nat.sub_eq_zero_of_le fits]
  rw [show l.length - MaxSessions = 1 by omega]
  obtain ⟨first, rest, rfl⟩ := l.exists_cons_of_length_pos (by omega)
  obtain ⟨oldest, expired, stored, rfl⟩ := (L.mem first).1 (by simp)
  have ⟨older, sorted⟩ := List.pairwise_cons.1 L.sorted
  have remains {client session} (found : table.get client = some session) (_ : client ≠ oldest) :
      session.ts client ∈ rest :=
    List.mem_of_ne_of_mem (by simp [Session.ts]; omega) (L.mem_of_get found)
  have least client (mem : client ∈ domain table) :
      client = oldest ∨ (app table oldest).lastIndex < (app table client).lastIndex := by
    obtain ⟨_, found⟩ := Option.ne_none_iff_exists'.1 mem
    exact or_iff_not_imp_left.2 fun other => by
      simpa [app, stored, found] using older _ (remains found other)
  have chosen {P : Nat → Prop} (holds : P oldest) (unique : ∀ k, P k → k = oldest) :
      epsilon P = oldest := unique _ (epsilon_spec ⟨_, holds⟩)
  have listed : oldest ∈ domain table := by simp [domain, stored]
  rw [Tla.choose, chosen]
  · refine ⟨sorted, fun x => ⟨fun mem => ?_, ?_⟩⟩
    · obtain ⟨client, session, found, rfl⟩ := (L.mem x).1 (.tail _ mem)
      have other : client ≠ oldest := by
        rintro rfl
        cases stored.symm.trans found
        exact Int.lt_irrefl _ (older _ mem)
      exact ⟨client, session, by simp [function, domain, app, found, other], rfl⟩
    · rintro ⟨client, session, kept, rfl⟩
      cases found : table.get client <;> simp [function, domain, app, found] at kept
      exact kept.2 ▸ remains found kept.1
  · exact ⟨listed, fun k mem => (least k mem).elim (· ▸ Nat.le_refl _) Nat.le_of_lt⟩
  · exact fun k ⟨mem, minimal⟩ => (least k mem).resolve_right (Nat.not_lt.2 (minimal _ listed))

end ListsSessions

/-- The invariant of a session table and its list, after `n` entries. -/
private structure Sessions (n : Nat) (table : Map Nat Session) (l : List Core.Session) : Prop where
  lists : ListsSessions table l
  length : l.length ≤ MaxSessions
  used : ∀ x, x ∈ l → x.lastIndex ≤ n

private theorem Sessions.initial : Sessions 0 InitialMachine.sessions [] :=
  ⟨⟨.nil, by simp [InitialMachine, emptyTuple]⟩, by simp, by simp⟩

private theorem Sessions.register (S : Sessions n table l) (now : session.lastIndex = n + 1) :
    Sessions (n + 1) (WithoutExpired ((Map.single client session).merge table))
      (Core.touchSession constants l (session.ts client)) := by
  let others := l.filter (fun x => !decide (x.clientId = ↑client))
  have fewer : others.length ≤ MaxSessions := Nat.le_trans (List.length_filter_le _ _) S.length
  have touched : Core.touchSession constants l (session.ts client) =
      (others ++ [session.ts client]).drop
        ((others ++ [session.ts client]).length - MaxSessions) := by
    have positive := Core.Deployment.someSession
    have limit : MaxSessions = constants.maxSessions.toNat := rfl
    rw [List.drop_append_of_le_length (by simp; omega)]
    refine congrArg (others.drop · ++ [session.ts client]) ?_
    simp [Js.position, others]
    omega
  rw [touched]
  refine ⟨(S.lists.insert fun x mem => ?_).withoutExpired (by simpa using fewer),
    by rw [List.length_drop]; omega, fun x mem => ?_⟩
  · have := S.used x mem
    omega
  · rcases List.mem_append.1 (List.mem_of_mem_drop mem) with old | new
    · exact Int.le_add_one (S.used x (List.mem_filter.1 old).1)
    · simp [List.mem_singleton.1 new, now]

/-- No session expires when an existing one is used. -/
private theorem Sessions.use (S : Sessions n table l) (known : client ∈ domain table)
    (now : session.lastIndex = n + 1) : Sessions (n + 1) (except table client session)
      (Core.touchSession constants l (session.ts client)) := by
  obtain ⟨_, found⟩ := Option.ne_none_iff_exists'.1 known
  have replaced : (Map.single client session).merge table = except table client session :=
    congrArg Map.mk (funext fun k => by by_cases same : k = client <;> simp [Map.single, *])
  have clients : domain (except table client session) = domain table :=
    Set.ext fun k => by by_cases same : k = client <;> simp [domain, except, same]
  have registered := S.register (client := client) now
  rwa [replaced, WithoutExpired, clients, S.lists.cardinality_domain, if_pos S.length] at registered

/-! ## Applying an entry -/

private theorem machineAfter_induction {P : Nat → Machine → Prop} (initial : P 0 InitialMachine)
    (step : ∀ n machine entry, P n machine → P (n + 1) (Applied machine entry (n + 1)))
    (p : List Entry) : P p.length (machineAfter p) := by
  rw [← p.reverse_reverse]
  induction p.reverse with
  | nil => exact initial
  | cons entry _ ih => simpa [machineAfter_append] using step _ _ entry ih

private theorem sessions_machineAfter (p) : ∃ l, Sessions p.length (machineAfter p).sessions l := by
  refine machineAfter_induction (P := fun n machine => ∃ l, Sessions n machine.sessions l)
    ⟨_, .initial⟩ (fun n machine entry ⟨l, S⟩ => ?_) p
  have unchanged : ∃ l, Sessions (n + 1) machine.sessions l :=
    ⟨l, { S with used := fun x mem => Int.le_add_one (S.used x mem) }⟩
  unfold Applied AfterSessionRequest
  split
  · exact ⟨_, S.register rfl⟩
  repeat' split
  all_goals first | exact unchanged | exact ⟨_, S.use (not_not.1 ‹_›) rfl⟩

theorem initialMachine_ts : Core.initialMachine ⟨constants.machine⟩ = InitialMachine.ts := by
  rw [Machine.ts, Sessions.initial.lists.sessionList_eq]
  rfl

/-- TypeScript applies the entry after `p` as the specification does. -/
theorem applied_ts (wellFormed : WellFormed entry) :
    (Core.applied constants (machineAfter p).ts entry.ts (p.length + 1)).machine =
      (Applied (machineAfter p) entry (p.length + 1)).ts := by
  obtain ⟨l, S⟩ := sessions_machineAfter p
  generalize machineAfter p = machine at S
  cases wellFormed <;> simp [Core.applied, Core.isConfigurationEntry, Core.isRegistration,
    Core.isSessionRequest, Entry.ts, Applied, IsRegistration, IsSessionRequest,
    IsConfigurationEntry, IsNoOp, domain, Entry.value, nil, *]
  case command =>
    rw [execute_eq]
    rfl
  case registration =>
    simp only [Machine.ts, AfterRegistration, S.lists.sessionList_eq]
    rw [(S.register rfl).lists.sessionList_eq]
    rfl
  case sessionRequest command client number =>
    simp only [Core.afterSessionRequest, Machine.ts, S.lists.sessionList_eq]
    erw [S.lists.find]
    cases found : machine.sessions.get client <;>
      simp [AfterSessionRequest, Entry.clientId, Entry.sequenceNum,
        S.lists.sessionList_eq, domain, app, found, execute_eq]
    split <;> rw [(S.use (by simp [domain, found]) rfl).lists.sessionList_eq]
    · rfl
    · have positive : number ≠ 0 := by omega
      simp only [Session.ts, if_neg positive, Entry.value, present, Option.getD_some]
      by_cases saved : constants.machine.canSave
        (constants.machine.apply (stateOf machine.state) (text command)).response
      · erw [if_pos saved, if_pos saved]; rfl
      · erw [if_neg saved, if_neg saved]; rfl

/-! ## Snapshots -/

theorem dataOf_ts {machine : Machine} :
    Core.dataOf constants machine.ts = (DataOf machine).map Chunk.ts := by
  simp only [dataOf_eq, List.map_cons, List.map_map]
  rfl

theorem machineOf_dataOf {machine : Machine} : MachineOf (DataOf machine) = machine := by
  rw [machineOf_eq, dataOf_eq]
  rfl

/-- Some sequence of commands leads the deployment's state machine to this state. -/
private def IsReachable (state : Option Command) : Prop :=
  ∃ commands : List String, stateOf state = commands.foldl
    (fun state command => (constants.machine.apply state command).state) constants.machine.initial

private theorem IsReachable.execute {state command} :
    IsReachable state → IsReachable (Execute state command).state := fun ⟨commands, reached⟩ =>
  ⟨commands ++ [text (present command)], by rw [List.foldl_append, ← reached, execute_eq]; rfl⟩

private theorem reachable_machineAfter (p) : IsReachable (machineAfter p).state := by
  refine machineAfter_induction (P := fun _ machine => IsReachable machine.state) ⟨[], rfl⟩
    (fun _ _ _ reachable => ?_) p
  simp only [Applied, AfterRegistration, AfterSessionRequest, apply_ite Machine.state,
    apply_ite IsReachable, reachable, reachable.execute, ite_self]

/-- TypeScript restores the state machine after any log from its chunks. -/
theorem machineOf_ts :
    Core.machineOf constants ((DataOf (machineAfter p)).map Chunk.ts) = (machineAfter p).ts := by
  obtain ⟨commands, reached⟩ := reachable_machineAfter p
  rw [← dataOf_ts]
  simpa [Core.machineOf, Core.dataOf, Machine.ts, List.flatMap_map, reached]
    using Core.Deployment.restores commands

end Simulation
