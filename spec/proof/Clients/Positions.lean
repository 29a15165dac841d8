import Clients.Invariant
import Clients.Order
import Clients.Retries
import Clients.Timeline
/-!
# The position of each call in the committed log

A write is at the index of its entry, and a read is at the lastApplied of the server that answers
it. This file shows that these positions meet the conditions of `Order.lean`.
-/
open Classical
open Simulation (Timeline Agrees Accepted)
namespace Core
variable [Deployment] {history : List Observation} {calls : List Call} {log : Int → Entry}
  {size : Nat → Nat} {c : Call} {results : Results}

/-- The entry changes nothing, or a client's call put it at this index. -/
def HasOrigin (calls : List Call) (n : Int) (e : Entry) :=
  (∀ m, (applied constants m e n).machine = m) ∨
    ∃ c ∈ calls, c.server.log.length + 1 = n ∧ c.entry = some e

/-- Entries come from calls, replies come from the committed log, and read indexes are fresh. -/
def claimsOf (calls : List Call) (log : Int → Entry) (size : Nat → Nat) : Claims where
  entry := HasOrigin calls
  compacted n := ∀ k : Nat, k < n → HasOrigin calls (k + 1) (log (k + 1))
  reply index reply := ∀ k : Nat, index = some (k + 1 : Int) →
    reply = some (applied constants (replay log k) (log (k + 1)) (k + 1)).reply
  read term round index := ∀ c ∈ calls, term = c.server.currentTerm →
    Js.present c.server.role.readRound < Js.present round → size c.time ≤ Js.present index

theorem ready (T : Timeline history log size) (noLease : ¬ Raft.LeaseRead)
    (accepted : ∀ c ∈ calls, Accepted history c) (o) (mem : o ∈ history)
    (h : (claimsOf calls log size).OfServer o.server) :
      (claimsOf calls log size).Ready o.server := by
  have A := T.agrees o mem
  have := A.indexes
  refine ⟨A.linked, by omega, fun k lt => ?_, A.noLease noLease, fun _ _ => .inl fun _ => rfl,
    fun _ _ _ => .inl fun _ => rfl, fun lt k index =>
      ?_, fun leads waits confirmed c called term later =>
      T.read (accepted c called).2.1 (accepted c called).1 o mem leads term waits later confirmed⟩
  · by_cases compacted : k < o.server.snapshot.lastIncludedIndex
    · exact h.2.2 k compacted
    rw [← A.entries (k + 1) (by omega) _ ⟨by omega, by omega, rfl⟩]
    obtain ⟨n, t, es, base, same⟩ := A.linked _ (.head _)
    obtain ⟨d, rfl⟩ : ∃ d, k = n + d := ⟨k - n, by omega⟩
    have within : d < es.length := by rw [same, Simulation.length_logOf] at this; omega
    rw [same, Int.natCast_add, Simulation.entryAt_logOf within]
    exact Claims.ofLog_logOf.1 (same ▸ h.1) d es[d].ts (by simp [within])
  · have same : o.server.lastApplied = k := by have := Option.some.inj index; omega
    rw [A.machine, same, ← A.entries (k + 1) (by omega) _ ⟨by omega, by omega, rfl⟩]
    rfl

theorem entry_term {e} (h : c.entry = some e) : e.term = c.server.currentTerm := by
  obtain ⟨_, _, r⟩ := c
  cases r <;> cases h <;> rfl

theorem has_appended {s e} (A : Agrees log s) :
    (withLog constants s (append s.log e)).Has (s.log.length + 1) e := by
  have := A.indexes
  refine ⟨show s.snapshot.lastIncludedIndex < _ by omega, Int.le_refl _, ?_⟩
  have whole : truncate (append s.log e) (s.log.length + 1) = append s.log e := by
    rw [truncate, truncate.loop, if_neg (by simp [append])]
  show entryAt (append s.log e) _ = e
  rw [entryAt, whole]
  simp [append]

theorem caller (T : Timeline history log size) (h : Accepted history c) : Agrees log c.server :=
  T.agrees _ (List.mem_of_getElem? h.2.1)

variable (history calls log size results) in
/-- Write `c` is committed at index `n`, or read `c` returns the state after `n` entries. -/
def At (c : Call) (n : Nat) := c ∈ calls ∧
  (c.entry ≠ none → n = c.server.log.length + 1 ∧ c.entry = some (log n)) ∧
  (c.entry = none → size c.time ≤ n ∧ ∃ t o, results c = some (t, .state (replay log n)) ∧
    history[t]? = some o ∧ o.server.lastApplied = n)

theorem At.single {m n} (a : At history calls log size results c m)
    (b : At history calls log size results c n) : m = n := by
  by_cases reads : c.entry = none
  · obtain ⟨_, t, o, first, found, _⟩ := a.2.2 reads
    obtain ⟨_, t', o', second, found', _⟩ := b.2.2 reads
    obtain rfl : t = t' := congrArg Prod.fst (Option.some.inj (first.symm.trans second))
    cases found.symm.trans found'
    omega
  · have := (a.2.1 reads).1; have := (b.2.1 reads).1; omega

/-- An answered call has a position, which is committed by the time of the response. -/
theorem At.of_answer {s t r} {last : Nat} (trace : Simulation.Trace history s)
    (T : Timeline history log size) (accepted : ∀ c ∈ calls, Accepted history c)
    (claimed : Simulation.OfHistory (claimsOf calls log size) history)
    (highest : ∀ o ∈ history, o.server.lastApplied ≤ last)
    (answers : HostContract history calls results) (mem : c ∈ calls)
    (result : results c = some (t, r)) :
    ∃ n, At history calls log size results c n ∧ n ≤ last ∧ (∀ l, t ≤ l → n ≤ size l) ∧
      ∀ k, n = k + 1 → c.entry ≠ none → r = respond (replay log k) (k + 1) c.request := by
  obtain ⟨_, o, found, answer⟩ := answers c mem t r result
  have observed := List.mem_of_getElem? found
  have A := T.agrees o observed
  have := A.indexes
  have := highest o observed
  obtain ⟨n, position⟩ : ∃ n : Nat, o.server.lastApplied = n :=
    ⟨o.server.lastApplied.toNat, by omega⟩
  have early l (le : t ≤ l) : n ≤ size l := by have := T.committed found le; omega
  cases answer with
  | read reads served tag term later reached =>
    have := ((claimed _ served).2 _ rfl).2.2 tag c mem term later
    rw [A.machine, position] at result
    exact ⟨n, ⟨mem, absurd (entry_none.2 reads), fun _ =>
      ⟨by omega, t, o, result, found, position⟩⟩,
      by omega, early, fun _ _ => absurd (entry_none.2 reads)⟩
  | @write effect entry reply writes performed tag index hasEntry term hasReply =>
    obtain ⟨e, own⟩ := Option.ne_none_iff_exists'.1 (mt entry_none.1 writes)
    obtain ⟨index', _, same, has⟩ := T.applies o observed effect performed tag
    cases hasEntry.symm.trans same
    have slot := Option.some.inj (index'.symm.trans index)
    obtain ⟨_, after⟩ := (accepted c mem).2.2 e own
    have created := has_appended (e := e) (caller T (accepted _ mem))
    rw [← slot] at created
    have matching := trace.logMatching _ (List.mem_map_of_mem (List.mem_of_getElem? after)) _
      (List.mem_map_of_mem observed) _ _ _ created has ((entry_term own).trans term.symm) _
      (Int.le_refl _) _ created
    obtain rfl : e = log n :=
      position ▸ A.entries _ (by omega) e (matching.resolve_right (Int.not_le.2 has.1))
    refine ⟨n, ⟨mem, fun _ => ⟨by omega, own⟩, fun none =>
      absurd (entry_none.1 none) writes⟩, by omega, early, ?_⟩
    rintro k rfl _
    exact reply_eq own (Option.some.inj
      ((((claimed o observed).2 _ performed).2.1 tag k
        (index'.trans (congrArg some position))).symm.trans hasReply))

/-- Two writes cannot share a position, because a leader uses each index once in its term. -/
theorem At.not_earlier {s a b n} (trace : Simulation.Trace history s)
    (T : Timeline history log size) (accepted : ∀ c ∈ calls, Accepted history c)
    (first : At history calls log size results a n) (second : At history calls log size results b n)
    (wa : a.entry ≠ none) (wb : b.entry ≠ none) : ¬ a.time < b.time := fun lt => by
  obtain ⟨⟨_, own⟩, ⟨_, other⟩⟩ := first.2.1 wa, second.2.1 wb
  obtain ⟨_, after⟩ := (accepted a first.1).2.2 _ own
  have created := has_appended (e := log n) (caller T (accepted _ first.1))
  have keeps : b.server.HasOrCompacted (a.server.log.length + 1) (log n) := by
    have later := (accepted b second.1).2.1
    by_cases next : a.time + 1 = b.time
    · rw [next, later] at after
      exact .inl ((Observation.mk.inj (Option.some.inj after)).1 ▸ created)
    obtain ⟨p, x⟩ := List.getElem?_eq_some_iff.1 after
    obtain ⟨q, y⟩ := List.getElem?_eq_some_iff.1 later
    have := List.pairwise_iff_getElem.1 (List.pairwise_map.1 trace.leaderAppendOnly) _ _ p q
      (by omega)
    rw [x, y] at this
    exact this (accepted a first.1).1 (accepted b second.1).1
      ((entry_term own).symm.trans (entry_term other)) _ _ created
  have := (caller T (accepted _ second.1)).indexes
  rcases keeps with ⟨_, _, _⟩ | _ <;> omega

theorem Serves.linearizable {hosts} (serves : Serves hosts history calls)
    (noLease : constants.options.LeaseRead = false)
    (answers : HostContract history calls results) : Linearizable calls results := by
  obtain ⟨_, _, ⟨_, trace⟩, _⟩ := Simulation.simulated serves
  obtain ⟨log, size, T⟩ := trace.timeline
  obtain ⟨sorted, accepted⟩ := Simulation.accepted serves
  have isReady := ready T (by simpa using noLease) accepted
  have zero : (claimsOf calls log size).compacted 0 := fun _ _ => by omega
  obtain ⟨-, claimed⟩ := Simulation.claims serves zero isReady fun c mem e entry =>
    .inr ⟨c, mem, rfl, entry⟩
  obtain ⟨last, origins, highest⟩ : ∃ last : Nat, (claimsOf calls log size).compacted last ∧
      ∀ o ∈ history, o.server.lastApplied ≤ last := by
    have each o mem := (isReady o mem (claimed o mem).1).compacted
    generalize history = l at each
    induction l with
    | nil => exact ⟨0, zero, by simp⟩
    | cons o _ ih =>
      obtain ⟨n, below, above⟩ := ih fun o mem => each o (.tail _ mem)
      exact ⟨max n o.server.lastApplied.toNat,
        fun k _ => if lt : k < n then below k (by omega) else each o (.head _) k (by omega),
        List.forall_mem_cons.2 ⟨by omega, fun p mem => by have := above p mem; omega⟩⟩
  have answered {c t r} (mem : c ∈ calls) (result : results c = some (t, r)) :=
    At.of_answer trace T accepted claimed highest answers mem result
  refine Positions.linearizable (log := log) (last := last)
    (At := At history calls log size results)
    ⟨sorted, And.left, At.single, ?_, ?_, ?_, ?_, ?_, ?_⟩
  · intro c mem t r result
    obtain ⟨n, here, le, _⟩ := answered mem result
    exact ⟨(answers c mem t r result).1, n, le, here⟩
  · intro c n here reads t r result
    obtain ⟨_, _, _, same, _⟩ := here.2.2 reads
    cases result.symm.trans same
    rw [entry_none.1 reads, respond]
  · intro c n here writes
    obtain ⟨slot, entry⟩ := here.2.1 writes
    have := (caller T (accepted _ here.1)).indexes
    obtain ⟨k, rfl⟩ : ∃ k, n = k + 1 := ⟨n - 1, by omega⟩
    refine ⟨k, rfl, entry, fun t r result => ?_⟩
    obtain ⟨_, there, _, _, response⟩ := answered here.1 result
    exact response k (there.single here) writes
  · rintro a b m n first second ⟨t, r, result, before⟩
    obtain ⟨_, there, _, early, _⟩ := answered first.1 result
    have := there.single first
    have := early _ before
    by_cases reads : b.entry = none
    · exact ⟨by have := (second.2.2 reads).1; omega, absurd reads⟩
    obtain ⟨slot, entry⟩ := second.2.1 reads
    have : size b.time ≤ b.server.log.length :=
      T.write (accepted b second.1).2.1 (accepted b second.1).1 (slot ▸ entry_term entry)
    exact ⟨by omega, fun _ => by omega⟩
  · intro a b n first second wa wb
    obtain ⟨i, p, rfl⟩ := List.getElem_of_mem first.1
    obtain ⟨j, q, rfl⟩ := List.getElem_of_mem second.1
    have := mt (List.pairwise_iff_getElem.1 sorted i j p q)
      (At.not_earlier trace T accepted first second wa wb)
    have := mt (List.pairwise_iff_getElem.1 sorted j i q p)
      (At.not_earlier trace T accepted second first wb wa)
    obtain rfl : i = j := by omega
    rfl
  · intro n lt
    rcases origins n (by omega) with idle | ⟨c, mem, slot, entry⟩
    · exact .inr (idle _)
    · exact .inl ⟨c, ⟨mem, fun _ => ⟨slot.symm, entry⟩, by simp [entry]⟩, by simp [entry]⟩

end Core
