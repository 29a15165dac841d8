import Basics.Operators
/-!
# Evaluation of the TLA+ operators

The operators of `Tla.lean` are not executable. These lemmas let `simp` evaluate them on finite
values, by rewriting each set to the form `listed [..]` and each map to the form `table [..]`.
-/
open Tla Classical
noncomputable section
namespace Witness
variable {α β : Type} {x y : α} {l r : List α} {S T : Set α} {p : α → Prop} {f : α → β}

/-! ## Sets -/

/-- The set of the elements of a list. -/
def listed (l : List α) : Set α := setOf (· ∈ l)

@[simp] theorem mem_listed : x ∈ listed l ↔ x ∈ l := Iff.rfl

/-- Proves that two sets are equal by comparing their members. -/
local macro "same_members" : term => `(Set.ext fun _ => by simp <;> grind [mem_listed])

@[simp] theorem empty_eq : (∅ : Set α) = listed [] := same_members
@[simp ↓] theorem setOf_eq : setOf (· = x) = listed [x] := same_members
@[simp ↓] theorem setOf_or : (setOf fun z => z = x ∨ p z) = listed [x] ∪ setOf p :=
  Set.ext fun _ => or_congr_left List.mem_singleton.symm
@[simp] theorem union_nil : S ∪ listed [] = S := same_members
@[simp] theorem union_cons :
    listed l ∪ listed (x :: r) = listed (if x ∈ l then l else l ++ [x]) ∪ listed r := same_members
@[simp] theorem inter_eq : S ∩ T = filter S (· ∈ T) := rfl
@[simp] theorem sdiff_eq : S \ T = filter S (· ∉ T) := rfl
@[simp] theorem subset_iff : S ⊆ T ↔ forAll S (· ∈ T) := Iff.rfl
@[simp] theorem range_eq {m n} : range m n = listed (List.range' m (n + 1 - m)) := same_members

@[simp low] theorem listed_inj :
    listed l = listed r ↔ listed l ⊆ listed r ∧ listed r ⊆ listed l :=
  ⟨fun h => by simp [h], fun h => Set.ext fun z => ⟨h.1 z, h.2 z⟩⟩

@[simp high] theorem forAll_nil : forAll (listed []) p := by simp
@[simp high] theorem forAll_cons : forAll (listed (x :: l)) p ↔ p x ∧ forAll (listed l) p := by simp
@[simp high] theorem forSome_nil : ¬ forSome (listed []) p := by simp
@[simp high] theorem forSome_cons :
    forSome (listed (x :: l)) p ↔ if p x then True else forSome (listed l) p := by
  by_cases h : p x <;> simp [h]
@[simp] theorem filter_nil : filter (listed []) p = listed [] := same_members
@[simp] theorem filter_cons :
    filter (listed (x :: l)) p =
      if p x then listed [x] ∪ filter (listed l) p else filter (listed l) p := by
  split <;> exact same_members
@[simp] theorem image_nil : image (listed []) f = listed [] := same_members
@[simp] theorem image_cons : image (listed (x :: l)) f = listed [f x] ∪ image (listed l) f :=
  same_members

@[simp] theorem subsets_nil : subsets (listed ([] : List α)) = listed [listed []] :=
  Set.ext fun _ => ⟨fun h => List.mem_singleton.2 (Set.ext fun z => ⟨h z, nofun⟩),
    fun h => List.mem_singleton.1 h ▸ fun _ => id⟩
@[simp] theorem subsets_cons : subsets (listed (x :: l)) =
    subsets (listed l) ∪ image (subsets (listed l)) (listed [x] ∪ ·) := by
  refine Set.ext fun S => ?_
  have split (h : x ∈ S) : S = listed [x] ∪ filter S (· ≠ x) := same_members
  simp only [subsets, mem_union, mem_image, mem_setOf, subset_iff, forAll_iff, mem_listed]
  refine ⟨fun h => ?_, by grind [mem_listed]⟩
  by_cases has : x ∈ S
  · exact .inr ⟨_, by grind, split has⟩
  · grind

@[simp] theorem cardinality_listed (nodup : l.Nodup) : cardinality (listed l) = l.length :=
  cardinality_eq nodup fun _ => Iff.rfl

/-- Some member of a set. `CHOOSE` can be evaluated only if there is exactly one choice. -/
def someMember [Nonempty α] (S : Set α) : α := epsilon (· ∈ S)

@[simp ↓] theorem choose_eq [Nonempty α] : choose S p = someMember (filter S p) := rfl
@[simp] theorem someMember_listed [Nonempty α] : someMember (listed [x]) = x :=
  List.mem_singleton.1 (epsilon_spec (p := (· ∈ [x])) ⟨x, by simp⟩)

/-! ## Maps and records -/

/-- The map with the given keys and values. The first pair with a key takes precedence. -/
def table (pairs : List (α × β)) : Map α β :=
  ⟨fun z => pairs.findSome? fun pair => if z = pair.1 then some pair.2 else none⟩

variable {v w : β} {pairs others : List (α × β)}

private theorem map_ext {a b : Map α β} (h : ∀ z, a.get z = b.get z) : a = b :=
  congrArg Map.mk (funext h)

@[simp] theorem get_nil : (table [] : Map α β).get x = none := rfl
@[simp] theorem get_cons :
    (table ((y, v) :: pairs)).get x = if x = y then some v else (table pairs).get x := by
  by_cases h : x = y <;> simp [table, h]
@[simp] theorem app_table [Nonempty β] :
    app (table pairs) x = ((table pairs).get x).getD (unspecified (table pairs, x)) := rfl
@[simp] theorem emptyTuple_map : (emptyTuple : Map α β) = table [] := rfl
@[simp] theorem single_eq : Map.single x v = table [(x, v)] := map_ext (by simp [Map.single])
@[simp] theorem merge_table : (table pairs).merge (table others) = table (pairs ++ others) := by
  simp [Map.merge, table, List.findSome?_append]
@[simp] theorem domain_table : domain (table pairs) = listed (pairs.map (·.1)) :=
  Set.ext (by simp [domain, table])

@[simp] theorem function_nil : (function (listed []) f : Map α β) = table [] :=
  map_ext (by simp [function])
@[simp] theorem function_cons :
    function (listed (x :: l)) f = (table [(x, f x)]).merge (function (listed l) f) :=
  map_ext fun z => by by_cases h : z = x <;> simp [function, Map.merge, h]

@[simp] theorem except_nil : except (table [] : Map α β) x w = table [] :=
  map_ext (by simp [except])
@[simp] theorem except_cons : except (table ((y, v) :: pairs)) x w =
    (table [(y, if x = y then w else v)]).merge (except (table pairs) x w) :=
  map_ext fun z => by simp [except, Map.merge]; grind

@[simp low] theorem table_inj : table pairs = table others ↔
    forAll (domain (table pairs) ∪ domain (table others))
      fun z => (table pairs).get z = (table others).get z := by
  refine ⟨fun h _ _ => h ▸ rfl, fun h => map_ext fun z => ?_⟩
  have : (table pairs).get z ≠ none ∨ (table others).get z ≠ none → _ := h z
  grind

@[simp] theorem domain_record {fields : α → Set String} : @domain α _ ⟨fields⟩ x = fields x := rfl

/-! ## Sequences -/

@[simp] theorem domain_list : domain l = range 1 l.length := rfl
@[simp] theorem app_succ [Nonempty α] {k : Nat} :
    app l (k + 1) = l[k]?.getD (unspecified (l, k + 1)) := rfl
@[simp] theorem component1_list [Nonempty α] : component1 l = app l 1 := rfl
@[simp] theorem component2_list [Nonempty α] : component2 l = app l 2 := rfl

@[simp] theorem function_list {indexes : List Nat} {f : Nat → β}
    (h : indexes = List.range' 1 indexes.length) : function (listed indexes) f = indexes.map f := by
  generalize indexes.length = n at h
  simp only [h, function, cardinality_listed List.nodup_range']
  simp [List.range'_eq_map_range, Nat.add_comm]

/-- Evaluates a function that is defined by recursion on the natural numbers. -/
theorem recursive_eq [Nonempty β] {first : β} {next : β → Nat → β} {n} :
    recursive (fun f k => if k = 0 then first else next (f (k - 1)) k) n =
      (List.range' 1 n).foldl next first := by
  let body (f : Nat → β) (k : Nat) := if k = 0 then first else next (f (k - 1)) k
  have solution : recursive body = body (recursive body) :=
    epsilon_spec (p := fun f => f = body f)
      ⟨Nat.rec first fun k before => next before (k + 1),
        funext fun k => by cases k <;> first | rfl | simp [body]⟩
  show recursive body n = _
  generalize recursive body = f at solution
  induction n with
  | zero => exact congrFun solution 0
  | succ n ih => rw [solution]; simp [body, ih, List.range'_concat, Nat.add_comm]

attribute [simp] nil present subSeq append head tail selectLast List.range'_succ

/-! ## Order of evaluation

These rules save time. They keep `simp` out of the body of a binder until the bound variable has a
value, and out of both sides of an equation such as `UNCHANGED log`. Without the `Unit` argument,
`simp` would skip a congruence rule whenever the set changes only by unfolding a definition. -/

@[congr] theorem forAll_congr (h : Unit → S = T) : forAll S p = forAll T p := h () ▸ rfl
@[congr] theorem forSome_congr (h : Unit → S = T) : forSome S p = forSome T p := h () ▸ rfl
@[congr] theorem filter_congr (h : Unit → S = T) : filter S p = filter T p := h () ▸ rfl
@[congr] theorem image_congr (h : Unit → S = T) : image S f = image T f := h () ▸ rfl
@[congr] theorem function_congr {F} [Function F α β] (h : Unit → S = T) :
    (function S f : F) = function T f := h () ▸ rfl
@[simp ↓] theorem unchanged : x = x ↔ True := iff_true_intro rfl

attribute [simp ↓] forAll_nil forAll_cons forSome_nil forSome_cons filter_nil filter_cons
  image_nil image_cons function_nil function_cons

end Witness
