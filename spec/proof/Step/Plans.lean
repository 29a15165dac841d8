import Step.Fold
/-!
# A caller's queue is a plan for a host of `Clients/Model.lean`

`step` runs all its rules at once, whereas a host in `Serves` runs each rule just before its first
effect. A plan lists the moves by which that host will catch up, unless it crashes first.
-/
namespace Core
variable [Deployment] {id : String} {sent : Message → Prop}

/-- A host of `Serves`, with the calls that it has accepted and some of its observations. -/
structure Cursor where
  server : Server
  queue : List Step
  done : List Pending
  seen : List Observation

/-- If `Serves` accepts the call in state `s`, it gets the term, index and round that were expected. -/
def Pending.Fits (p : Pending) (s : Server) := s.currentTerm = p.call.server.currentTerm ∧
  if p.call.request = .read then s = p.call.server else s.log.length + 1 = p.index

def Cursor.Accepts (id : String) (a : Cursor) (p : Pending) :=
  p.Fits a.server ∧ p.call.server.id = id ∧ ∀ old ∈ a.done, old.call.time < p.call.time

/-- `Answers` allows each of these responses at observation `o`. -/
def Justified (done : List Pending) (seen : List Observation) (o : Observation)
    (responses : List (Call × Response)) := ∀ x ∈ responses, ∃ p ∈ done, p.call = x.1 ∧
  ∀ (c : Call) history, c.request = p.call.request → p.Fits c.server → seen ⊆ history →
    Answers history c o x.2

/-- The outputs for an observation. A caller does not see the states in the middle of a step. -/
inductive Shows (done : List Pending) (seen : List Observation) : Observation → List Output → Prop
  | hidden {s} : Shows done seen ⟨s, none⟩ []
  | state {s rs} : Justified done seen ⟨s, none⟩ rs → Shows done seen ⟨s, none⟩ [.state s rs]
  | effect {s e rs} : Justified done seen ⟨s, some e⟩ rs →
    Shows done seen ⟨s, some e⟩ [.effect e rs]

def Step.first (r : Step) : Observation := ⟨r.server, r.effects.head?⟩

def Step.rest : Step → List Step
  | ⟨_, []⟩ => []
  | ⟨s, _ :: effects⟩ => [⟨s, effects⟩]

/-- One transition of `Serves`, with the number of writes that it reports, and its outputs. -/
inductive Move (id : String) (sent : Message → Prop) : Cursor → Nat → List Output → Cursor → Prop
  | read {s done seen p} : s.IsLeader → p.call.request = .read →
    Cursor.Accepts id ⟨s, [], done, seen⟩ p →
    Move id sent ⟨s, [], done, seen⟩ 0 [] ⟨s, [], done ++ [p], seen⟩
  | rule {s done seen r new} {label : Label} {call : Option Pending} : label.Allowed id sent →
    runRule constants s label = some r → label.request = call.map (·.call.request) →
    (∀ p ∈ call, Cursor.Accepts id ⟨s, [], done, seen⟩ p) →
    Shows (done ++ call.toList) seen r.first new →
    Move id sent ⟨s, [], done, seen⟩ 0 new ⟨r.server, r.rest, done ++ call.toList, r.first :: seen⟩
  | report {s done seen r} : runRule constants s (.CompleteWrite ()) = some r →
    Move id sent ⟨s, [], done, seen⟩ 1 [] ⟨r.server, [r], done, seen⟩
  | perform {s done seen r new} : Shows done seen r.first new →
    Move id sent ⟨s, [r], done, seen⟩ 0 new ⟨s, r.rest, done, r.first :: seen⟩

inductive Plan (id : String) (sent : Message → Prop) : Cursor → Nat → List Output → Cursor → Prop
  | nil {a} : Plan id sent a 0 [] a
  | cons {a m xs b n ys c} : Move id sent a m xs b → Plan id sent b n ys c →
    Plan id sent a (m + n) (xs ++ ys) c

theorem Move.plan {a n xs b} (h : Move id sent a n xs b) : Plan id sent a n xs b := by
  simpa using Plan.cons h .nil

theorem Plan.append {a m xs b n ys c} (h : Plan id sent a m xs b) (rest : Plan id sent b n ys c) :
    Plan id sent a (m + n) (xs ++ ys) c := by
  induction h with
  | nil => simpa
  | cons move _ ih => simpa [Nat.add_assoc] using (ih rest).cons move

theorem Label.Allowed.of_more {more} {label : Label} (h : label.Allowed id sent)
    (sub : ∀ m, sent m → more m) : label.Allowed id more := by
  cases label <;> first | exact And.imp_left (sub _) h | exact h

theorem Plan.mono {more a n xs b} (h : Plan id sent a n xs b) (sub : ∀ m, sent m → more m) :
    Plan id more a n xs b := by
  induction h with
  | nil => exact .nil
  | cons move _ ih =>
    refine .cons ?_ ih
    cases move with
    | rule allowed => apply Move.rule (allowed.of_more sub) <;> assumption
    | _ => constructor <;> assumption

theorem Plan.done_subset {a n xs b} (h : Plan id sent a n xs b) : a.done ⊆ b.done := by
  induction h with
  | nil => simp
  | cons move _ ih => exact .trans (by cases move <;> simp) ih

/-! ## The plan for a step -/

theorem replies_justified {pending done seen s e} (known : e._tag = "Apply" → pending ⊆ done) :
    Justified done seen ⟨s, some e⟩ (replies pending e) := by
  intro x mem
  simp only [replies, List.mem_filterMap, Option.ite_none_right_eq_some, Option.map_eq_some_iff,
    Option.join_eq_some_iff] at mem
  obtain ⟨p, mem, ⟨writes, tag, index, _, entry, term⟩, _, reply, rfl⟩ := mem
  refine ⟨p, known tag mem, rfl, fun c _ request ⟨same, slot⟩ _ => ?_⟩
  rw [if_neg writes] at slot
  exact .write (request ▸ writes) rfl tag (slot ▸ index) entry (term.trans same.symm) reply

def Step.observations (r : Step) : List Observation := r.effects.map (⟨r.server, some ·⟩)

/-- A plan that reaches a rule's first observation can go on to finish the rule. -/
theorem Plan.finish {a n pending done seen tail} {r : Step}
    (start : ∀ new, Shows done seen r.first new →
      Plan id sent a n new ⟨r.server, r.rest, done, r.first :: seen⟩)
    (known : ∀ e ∈ r.effects, e._tag = "Apply" → pending ⊆ done)
    (shows : Shows done (r.observations.reverse ++ seen) ⟨r.server, none⟩ tail) :
    Plan id sent a n (r.effects.map (fun e => .effect e (replies pending e)) ++ tail)
      ⟨r.server, [], done, ⟨r.server, none⟩ :: (r.observations.reverse ++ seen)⟩ := by
  obtain ⟨s, effects⟩ := r
  induction effects generalizing a n seen with
  | nil => exact start _ shows
  | cons e _ ih =>
    obtain ⟨first, later⟩ := List.forall_mem_cons.1 known
    simpa [Step.observations] using (start _ (.effect (replies_justified first))).append
      (ih (seen := ⟨s, e⟩ :: seen) (fun _ h => (Move.perform h).plan) later
        (by simpa [Step.observations] using shows))

theorem Label.input_eq_request {l : Label} {r} :
    l.input = some (.request r) ↔ l.request = some r := by
  unfold input; split
  · simp [request]
  · simp

theorem PlainLabel.input_eq_request {l : PlainLabel} {r} :
    l.input = some (.request r) ↔ l.request = some r := by
  simp only [input, request, Option.bind_eq_some_iff, Label.input_eq_request]

/-- A request appends one entry, a report appends none, and neither applies an entry. -/
theorem input_result {l : Label} {s r} (input : l.input ≠ none)
    (runs : runRule constants s l = some r) : r.server.currentTerm = s.currentTerm ∧
      r.server.log.length = s.log.length + l.request.toList.length ∧
      ∀ e ∈ r.effects, e._tag ≠ "Apply" := by
  cases l <;> try exact absurd rfl input
  all_goals
    simp [runRule, ClientRequest, RegisterClient, SessionRequest, CompleteWrite, taken,
      appendClientEntry, appendEntry, ← and_assoc] at runs
    simp [← runs.2, Label.request, withLog, updated, append, writeLog_tag]

theorem pendingOf_cons {s time index} {l : PlainLabel} {ls} :
    pendingOf s time index ((l :: ls).filterMap (·.request)) =
      (l.request.map (⟨⟨time, s, ·⟩, index⟩)).toList ++ pendingOf s (time + l.request.toList.length)
        (index + l.request.toList.length) (ls.filterMap (·.request)) := by
  cases request : l.request <;> simp [request, pendingOf]

/-- Plans a rule up to its first observation. -/
theorem Plan.start {l : PlainLabel} {s r done seen before time index} (allowed : l.Allowed id sent)
    (runs : runLabel constants s l none = some r) (own : before.id = id)
    (fresh : ∀ p ∈ done, p.call.time < time)
    (expected : l.request ≠ none → s.currentTerm = before.currentTerm ∧ s.log.length + 1 = index) :
    let after := done ++ (l.request.map (⟨⟨time, before, ·⟩, index⟩)).toList
    ∀ new, Shows after seen r.first new → Plan id sent ⟨s, [], done, seen⟩
      (if l.input = some .written then 1 else 0) new ⟨r.server, r.rest, after, r.first :: seen⟩ := by
  obtain ⟨row, found, kind⟩ := allowed
  simp only [runLabel, PlainLabel.input, PlainLabel.request, found, Option.bind_some] at runs expected ⊢
  rcases kind with rfl | ⟨allowed, -⟩
  · simpa [Label.request] using fun new (shows : Shows done seen r.first new) =>
      Plan.cons (id := id) (sent := sent) (.report runs) (Move.perform shows).plan
  have writes : row.request ≠ some .read := by unfold Label.request; split <;> simp
  have : row.input ≠ some .written := by
    unfold Label.input; split
    · exact allowed.elim
    · simp
  simp only [this, ↓reduceIte]
  refine fun _ shows => (Move.rule allowed runs (by cases row.request <;> rfl) ?_ shows).plan
  intro p mem
  obtain ⟨_, request, rfl⟩ := Option.map_eq_some_iff.1 mem
  simp [request] at expected writes
  exact ⟨by simpa [Pending.Fits, writes], own, fresh⟩

/-- Plans the rest of a step that began in state `before`. -/
theorem Run.plan {s ls rs last done seen before time index pending responses}
    (run : Run s ls rs last) (allowed : ∀ l ∈ ls, l.Allowed id sent) (ordered : InputsFirst ls)
    (own : before.id = id) (fresh : ∀ p ∈ done, p.call.time < time)
    (expected : ∀ l ∈ ls, l.request ≠ none →
      s.currentTerm = before.currentTerm ∧ s.log.length + 1 = index)
    (known : pending ⊆ done ++ pendingOf before time index (ls.filterMap (·.request)))
    (justified : ∀ done all, pending ⊆ done → seen ⊆ all → (∀ r ∈ rs, r.observations ⊆ all) →
      Justified done all ⟨last, none⟩ responses) :
    ∃ all, Plan id sent ⟨s, [], done, seen⟩ ((ls.filterMap (·.input)).count .written)
      ((rs.flatMap (·.effects)).map (fun e => .effect e (replies pending e)) ++
        if ls.isEmpty then [] else [.state last responses])
      ⟨last, [], done ++ pendingOf before time index (ls.filterMap (·.request)), all⟩ := by
  induction run generalizing done seen time index with
  | nil => exact ⟨seen, by simpa [pendingOf] using .nil⟩
  | @cons s l r ls rs last runs run ih =>
    obtain ⟨first, allowed⟩ := List.forall_mem_cons.1 allowed
    obtain ⟨inputs, ordered⟩ := List.pairwise_cons.1 ordered
    have early x (mem : x ∈ ls) (requests : x.request ≠ none) :
        r.server.currentTerm = s.currentTerm ∧
          r.server.log.length = s.log.length + l.request.toList.length ∧
          ∀ e ∈ r.effects, e._tag ≠ "Apply" := by
      obtain ⟨_, request⟩ := Option.ne_none_iff_exists'.1 requests
      have input := mt (inputs x mem) (by simp [PlainLabel.input_eq_request.2 request])
      obtain ⟨row, found, -⟩ := first
      simp only [runLabel, PlainLabel.input, PlainLabel.request, found] at runs input ⊢
      exact input_result input runs
    rw [pendingOf_cons, ← List.append_assoc] at known ⊢
    have head {tail} := Plan.finish (tail := tail) (pending := pending)
      (Plan.start (seen := seen) first runs own fresh (expected l (.head _))) fun e mem tag => by
        rwa [List.filterMap_eq_nil_iff.2 fun x later => Classical.byContradiction
          fun requests => (early x later requests).2.2 e mem tag, pendingOf, List.append_nil] at known
    by_cases ends : ls = []
    · subst ends
      cases run
      have := head (.state (justified _ _ (by simpa [pendingOf] using known) (by simp)
        (by simp +contextual [List.subset_def])))
      exact ⟨_, by simpa [pendingOf, List.count_filterMap, List.countP_cons] using this⟩
    obtain ⟨all, rest⟩ := ih (seen := ⟨r.server, none⟩ :: (r.observations.reverse ++ seen))
      allowed ordered (known := known)
      (List.forall_mem_append.2 ⟨fun p mem => Nat.lt_add_right _ (fresh p mem),
        by cases l.request <;> simp⟩)
      (fun x mem requests => by
        have := early x mem requests
        have := expected x (.tail _ mem) requests
        omega)
      fun _ _ known sub later => by
        simp at sub
        exact justified _ _ known sub.2.2 (List.forall_mem_cons.2 ⟨sub.2.1, later⟩)
    exact ⟨all, by simpa [ends, List.count_filterMap, List.countP_cons, Nat.add_comm]
      using (head .hidden).append rest⟩

theorem Run.reads_justified {s ls rs last pending done seen} (run : Run s ls rs last)
    (formed : s.WellFormed) (allowed : ∀ l ∈ ls, l.Allowed id sent)
    (terms : ∀ p ∈ pending, p.call.server.currentTerm ≤ s.currentTerm) (known : pending ⊆ done)
    (observed : ∀ r ∈ rs, r.observations ⊆ seen) :
    Justified done seen ⟨last, none⟩ (readResults pending ⟨last, rs.flatMap (·.effects), ls⟩) := by
  intro x mem
  simp only [readResults, List.mem_filterMap, Option.ite_none_right_eq_some, List.mem_flatMap] at mem
  obtain ⟨p, mem, ⟨reads, term, e, ⟨r, ran, effect⟩, tag, round⟩, ⟨⟩⟩ := mem
  refine ⟨p, known mem, rfl, fun c _ request ⟨_, same⟩ sub => ?_⟩
  rw [if_pos reads] at same
  obtain ⟨⟨-, -, _, -⟩, ⟨-, -, _, le⟩, applied⟩ := (run.advances formed allowed).2 r ran
  have := terms p mem
  exact .read (request.trans reads) (sub (observed r ran (List.mem_map_of_mem effect))) tag
    (by omega) (same ▸ round) (Int.le_trans (applied e effect tag) le)

end Core
