import Clients.Calls
/-!
# Calls that have suitable positions in one log are linearizable

The order has the writes by index. Each read follows the last entry that it sees, and reads of the
same state keep the order of their calls.
-/
open Classical
namespace Core
variable [Deployment]

/-- `At c n`: write `c` is entry `n` of the log, or read `c` sees the first `n` entries. -/
structure Positions (calls : List Call) (results : Results) (log : Int → Entry) (last : Nat)
    (At : Call → Nat → Prop) : Prop where
  sorted : calls.Pairwise (·.time < ·.time)
  called : ∀ {c n}, At c n → c ∈ calls
  single : ∀ {c m n}, At c m → At c n → m = n
  answered : ∀ c ∈ calls, ∀ t r, results c = some (t, r) → c.time < t ∧ ∃ n ≤ last, At c n
  read : ∀ {c n}, At c n → c.entry = none →
    ∀ t r, results c = some (t, r) → r = respond (replay log n) (n + 1) c.request
  write : ∀ {c n}, At c n → c.entry ≠ none → ∃ k : Nat, n = k + 1 ∧ c.entry = some (log (k + 1)) ∧
    ∀ t r, results c = some (t, r) → r = respond (replay log k) (k + 1) c.request
  realTime : ∀ {a b m n}, At a m → At b n → ReturnsBefore results a b →
    m ≤ n ∧ (b.entry ≠ none → m < n)
  distinct : ∀ {a b n}, At a n → At b n → a.entry ≠ none → b.entry ≠ none → a = b
  covered : ∀ n < last, (∃ c, At c (n + 1) ∧ c.entry ≠ none) ∨ replay log (n + 1) = replay log n

theorem Sequential.reads {results order m n} {reads : List Call} (S : Sequential results order m n)
    (h : ∀ c ∈ reads, c.entry = none ∧
      ∀ t r, results c = some (t, r) → r = respond m (n + 1) c.request) :
    Sequential results (order ++ reads) m n := by
  induction reads generalizing order with
  | nil => simpa
  | cons c _ ih =>
    simpa using ih (S.read (h c (.head _)).1 (h c (.head _)).2) fun _ mem => h _ (.tail _ mem)

theorem Positions.linearizable {calls results log last At}
    (P : Positions calls results log last At) : Linearizable calls results := by
  let Has (S : Call → Nat → Prop) (n : Nat) := ∃ order : List Call,
    (∀ c, c ∈ order ↔ ∃ k, At c k ∧ S c k) ∧
    order.Pairwise (fun a b => a ≠ b ∧ ¬ ReturnsBefore results b a) ∧
    Sequential results order (replay log n) n
  have reads n : Has (fun c k => k < n ∨ k = n ∧ c.entry ≠ none) n → Has (fun _ k => k ≤ n) n := by
    rintro ⟨order, mem, ordered, S⟩
    refine ⟨order ++ calls.filter fun c => At c n ∧ c.entry = none, fun c => ?_,
      List.pairwise_append.2 ⟨ordered, .filter _ (P.sorted.imp_of_mem ?_), ?_⟩, S.reads ?_⟩
    · have := @P.called c n
      simp only [List.mem_append, mem, List.mem_filter, decide_eq_true_eq]
      clear mem S ordered
      grind
    · intro a b _ called lt
      refine ⟨by rintro rfl; omega, fun ⟨t, r, returned, _⟩ => ?_⟩
      have := (P.answered b called t r returned).1
      omega
    · intro a old b new
      obtain ⟨k, first, before⟩ := (mem a).1 old
      obtain ⟨second, isRead⟩ := of_decide_eq_true (List.mem_filter.1 new).2
      have := P.realTime second first
      have := @P.single a k n first
      clear mem S ordered new
      grind
    · intro c new
      obtain ⟨here, isRead⟩ := of_decide_eq_true (List.mem_filter.1 new).2
      exact ⟨isRead, P.read here isRead⟩
  have all n (le : n ≤ last) : Has (fun _ k => k ≤ n) n := by
    induction n with
    | zero =>
      refine reads 0 ⟨[], fun c => ⟨nofun, ?_⟩, .nil, .nil⟩
      rintro ⟨k, here, _ | ⟨_, writes⟩⟩
      · omega
      · obtain ⟨_, _, _⟩ := P.write here writes
        omega
    | succ n ih =>
      obtain ⟨order, mem, ordered, S⟩ := ih (by omega)
      apply reads
      clear reads ih
      by_cases found : ∃ c, At c (n + 1) ∧ c.entry ≠ none
      · obtain ⟨c, here, writes⟩ := found
        obtain ⟨k, same, entry, response⟩ := P.write here writes
        obtain rfl : n = k := by omega
        refine ⟨order ++ [c], fun d => ?_, List.pairwise_append.2 ⟨ordered, by simp, ?_⟩,
          S.write entry response⟩
        · have := @P.distinct d c (n + 1)
          simp only [List.mem_append, mem, List.mem_singleton]
          clear mem response ordered
          grind
        · intro a old b new
          obtain rfl := List.mem_singleton.1 new
          obtain ⟨k, first, before⟩ := (mem a).1 old
          have := P.realTime here first
          have := @P.single a k (n + 1) first
          clear mem response ordered
          grind
      · refine ⟨order, fun d => ?_, ordered, (P.covered n le).resolve_left found ▸ S.skip⟩
        rw [mem]
        clear mem ordered
        grind
  obtain ⟨order, mem, ordered, S⟩ := all last (Nat.le_refl _)
  refine ⟨order, _, _, fun c h => ((mem c).1 h).elim fun _ h => P.called h.1,
    fun c called some => ?_, ordered, S⟩
  obtain ⟨⟨t, r⟩, returned⟩ := Option.isSome_iff_exists.1 some
  obtain ⟨_, n, le, here⟩ := P.answered c called t r returned
  exact (mem c).2 ⟨n, here, le⟩

end Core
