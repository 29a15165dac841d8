import Lean.Data.Json.Parser
/-!
# An executable version of `Tla.lean`

`spec/proof/Tla.lean` is classical, so its formulas cannot be evaluated. This file defines the same
operators for three servers, with lists for sets and `Bool` for `Prop`. `Differential.ts` appends
the generated definitions to it, and compares their values with those of the model checker.
`@[noinline]` only shortens the compilation.
-/
set_option linter.all false
set_option linter.unusedVariables false
namespace Tla

variable {F α β : Type}

def servers := ["s1", "s2", "s3"]
def commands := ["x", "y"]

structure Node where
  index : Nat
deriving BEq, Ord, Inhabited

structure Command where
  index : Nat
deriving BEq, Inhabited

@[noinline] def equal [BEq α] (a b : α) : Bool := a == b

def unspecified [Inhabited β] (_ : α) : β := default

class HasNil (α : Type) where
  nil : α
export HasNil (nil)
instance : HasNil (Option α) := ⟨none⟩

def present [Inhabited α] (x : Option α) : α := x.getD default

/-! ## Sets -/

/-- A finite set. The list may contain duplicates. -/
structure Set (α : Type) where
  items : List α
deriving Inhabited

class Universe (α : Type) where
  univ : Set α
export Universe (univ)
instance : Universe Node := ⟨⟨(List.range servers.length).map .mk⟩⟩
instance : Universe Command := ⟨⟨(List.range commands.length).map .mk⟩⟩
/-- The terms in the models of the rules. No other numbers index a total function. -/
instance : Universe Nat := ⟨⟨[1, 2, 3]⟩⟩

def Set.has [BEq α] (s : Set α) (x : α) : Bool := s.items.contains x
def Set.within [BEq α] (a b : Set α) : Bool := a.items.all b.has
instance [BEq α] : BEq (Set α) := ⟨fun a b => a.within b && b.within a⟩
instance : EmptyCollection (Set α) := ⟨⟨[]⟩⟩
instance : Union (Set α) := ⟨fun a b => ⟨a.items ++ b.items⟩⟩
instance [BEq α] : Inter (Set α) := ⟨fun a b => ⟨a.items.filter b.has⟩⟩
instance [BEq α] : SDiff (Set α) := ⟨fun a b => ⟨a.items.filter (!b.has ·)⟩⟩
def range (a b : Nat) : Set Nat := ⟨List.range' a (b + 1 - a)⟩
def subsets (s : Set α) : Set (Set α) :=
  ⟨s.items.foldl (fun all x => all ++ all.map fun a => ⟨x :: a.items⟩) [∅]⟩
def filter (s : Set α) (p : α → Bool) : Set α := ⟨s.items.filter p⟩
def image (s : Set α) (f : α → β) : Set β := ⟨s.items.map f⟩
def forAll (s : Set α) (p : α → Bool) : Bool := s.items.all p
def forSome (s : Set α) (p : α → Bool) : Bool := s.items.any p
def cardinality [BEq α] (s : Set α) : Nat := s.items.eraseDups.length

/-- Like the model checker, this chooses the least element. -/
def choose [Inhabited α] [Ord α] (s : Set α) (p : α → Bool) : α :=
  ((s.items.filter p).mergeSort fun a b => (compare a b).isLE).headD default

/-! ## Functions -/

/-- A finite function. The first pair with a given key counts. -/
structure Map (α β : Type) where
  pairs : List (α × β)
deriving Inhabited

instance [BEq α] [BEq β] : BEq (Map α β) :=
  ⟨fun f g => (f.pairs ++ g.pairs).all fun (x, _) => f.pairs.lookup x == g.pairs.lookup x⟩
instance [Universe α] [BEq β] : BEq (α → β) := ⟨fun f g => forAll univ fun x => f x == g x⟩

def Map.single (x : α) (y : β) : Map α β := ⟨[(x, y)]⟩
def Map.merge (f g : Map α β) : Map α β := ⟨f.pairs ++ g.pairs⟩

class App (F : Type) (α β : outParam Type) where
  app : F → α → β
@[noinline] def app [App F α β] : F → α → β := App.app
instance : App (α → β) α β := ⟨fun f x => f x⟩
instance [BEq α] [Inhabited β] : App (Map α β) α β := ⟨fun f x => present (f.pairs.lookup x)⟩
instance [Inhabited β] : App (List β) Nat β :=
  ⟨fun l k => if k = 0 then default else present l[k - 1]?⟩

class Components (F : Type) (α β : outParam Type) where
  component1 : F → α
  component2 : F → β
export Components (component1 component2)
instance : Components (α × β) α β := ⟨Prod.fst, Prod.snd⟩
instance [Inhabited α] : Components (List α) α α := ⟨(app · 1), (app · 2)⟩

class Except (F : Type) (α β : outParam Type) where
  except : F → α → β → F
@[noinline] def except [Except F α β] : F → α → β → F := Except.except
instance [BEq α] : Except (α → β) α β := ⟨fun f x y z => if z == x then y else f z⟩
instance [BEq α] : Except (Map α β) α β :=
  ⟨fun f x y => ⟨f.pairs.map fun (z, old) => (z, if z == x then y else old)⟩⟩

class Function (F : Type) (α β : outParam Type) where
  function : Set α → (α → β) → F
@[noinline] def function [Function F α β] : Set α → (α → β) → F := Function.function
instance : Function (α → β) α β := ⟨fun _ f => f⟩
instance : Function (Map α β) α β := ⟨fun s f => ⟨s.items.map fun x => (x, f x)⟩⟩
instance : Function (List β) Nat β :=
  ⟨fun s f => if s == range 1 (cardinality s) then (range 1 (cardinality s)).items.map f else []⟩

partial def recursive [Inhabited β] (body : (Nat → β) → Nat → β) (k : Nat) : β :=
  body (recursive body) k

class Domain (F : Type) (α : outParam Type) where
  domain : F → Set α
@[noinline] def domain [Domain F α] : F → Set α := Domain.domain
instance : Domain (Map α β) α := ⟨fun f => ⟨f.pairs.map (·.1)⟩⟩
instance : Domain (List α) Nat := ⟨fun l => range 1 l.length⟩

class EmptyTuple (F : Type) where
  emptyTuple : F
export EmptyTuple (emptyTuple)
instance : EmptyTuple (List α) := ⟨[]⟩
instance : EmptyTuple (Map α β) := ⟨⟨[]⟩⟩

/-! ## Sequences -/

def subSeq (l : List α) (a b : Nat) : List α :=
  if 1 ≤ a ∧ b ≤ l.length then (l.take b).drop (a - 1) else []
def append (l : List α) (x : α) : List α := l ++ [x]
def head [Inhabited α] (l : List α) : α := app l 1
def tail (l : List α) : List α := l.tail
def selectLast (l : List α) (p : α → Bool) : Nat := (l.reverse.dropWhile (!p ·)).length

/-! ## Behaviors, which have a single step here -/

def initially (run : Nat → α) (p : α → Bool) : Bool := p (run 0)
def always (run : Nat → α) (step : α → α → Bool) : Bool := step (run 0) (run 1)

/-! ## Input

`Nil` is `null`, a set or a sequence is an array, and a record is an object. Any other function is
an object whose field `#map` is an array of pairs. -/

open Lean (Json)

class Decode (α : Type) where
  /-- Returns `none` if the value does not have this type. -/
  decode : Json → Option α
export Decode (decode)

instance : Decode Json := ⟨some⟩
instance : Decode Nat := ⟨(·.getNat?.toOption)⟩
instance : Decode Bool := ⟨(·.getBool?.toOption)⟩
instance : Decode String := ⟨(·.getStr?.toOption)⟩
instance : Decode Node := ⟨fun json => do return ⟨← servers.idxOf? (← decode json)⟩⟩
instance : Decode Command := ⟨fun json => do return ⟨← commands.idxOf? (← decode json)⟩⟩
instance [Decode α] : Decode (Option α) :=
  ⟨fun | .null => some none | json => (decode json).map some⟩
instance [Decode α] : Decode (List α) := ⟨fun | .arr all => all.toList.mapM decode | _ => none⟩
instance [Decode α] : Decode (Set α) := ⟨fun json => (decode json).map .mk⟩
instance [Decode α] [Decode β] : Decode (α × β) :=
  ⟨fun | .arr #[x, y] => do return (← decode x, ← decode y) | _ => none⟩

def pairs : Json → Option (List (Json × Json))
  | .arr all => some (all.toList.mapIdx fun k y => (.num (.fromNat (k + 1)), y))
  | .obj all =>
    match all.get? "#map" with
    | some json => decode json
    | none => some (all.toList.map fun (x, y) => (.str x, y))
  | _ => none

instance [Decode α] [Decode β] : Decode (Map α β) :=
  ⟨fun json => do return ⟨← (← pairs json).mapM fun (x, y) => do return (← decode x, ← decode y)⟩⟩
instance [BEq α] [Decode α] [Inhabited β] [Decode β] : Decode (α → β) :=
  ⟨fun json => (decode json : Option (Map α β)).map app⟩

@[noinline] def field [Decode α] (record : Json) (name : String) : Option α :=
  (record.getObjVal? name).toOption.bind decode

@[noinline] def optionalField [Decode α] (record : Json) (name : String) : Option (Option α) :=
  if (record.getObjVal? name).isOk then (field record name).map some else some none

@[noinline] def fieldOr [Decode α] (record : Json) (name : String) (otherwise : α) : Option α :=
  (optionalField record name).map (·.getD otherwise)

/-- Applies a constructor to its next field. -/
@[noinline] def withField (constructor : Option (α → β)) (value : Option α) : Option β :=
  constructor.bind value.map

/-- Prints one line for each line of a file, with `T` or `F` for each formula. -/
def answerLines (file : String) (answers : Json → Option (List Bool)) : IO Unit := do
  for line in ← IO.FS.lines file do
    let some all := answers (← IO.ofExcept (Json.parse line))
      | throw (.userError s!"a value does not have the type of its signature: {line}")
    IO.println (String.ofList (all.map fun answer => if answer then 'T' else 'F'))

end Tla

/-! ## Notation

Where this namespace is open, the logical symbols stand for Boolean functions. -/
namespace Executable

scoped notation "True" => true
scoped notation "False" => false

/-- Lists the elements that satisfy a formula such as `x = a ∨ (x = b ∧ condition)`. -/
scoped syntax "solutions% " term:max : term
scoped syntax "setOf " term : term

scoped macro_rules
  | `(solutions% $formula) =>
    match formula with
    | `($first ∨ $rest) => `(List.append (solutions% $first) (solutions% $rest))
    | `(($_ = $x ∧ $condition)) => `(cond $condition [$x] [])
    | `($_ = $x) => `([$x])
    | _ => Lean.Macro.throwUnsupported

scoped macro_rules | `(setOf fun $_:ident => $formula) => `(Tla.Set.mk (solutions% $formula))
scoped macro_rules | `(Prop) => `(Bool)
scoped macro_rules | `(¬ $a) => `(not $a)
scoped macro_rules | `($a ∧ $b) => `(and $a $b)
scoped macro_rules | `($a ∨ $b) => `(or $a $b)
-- An implication is always in parentheses, and a function type never is.
scoped macro_rules | `(($a → $b)) => `(or (not $a) $b)
scoped macro_rules | `($a = $b) => `(binrel_no_prop% Tla.equal $a $b)
scoped macro_rules | `($a ≠ $b) => `(not ($a = $b))
scoped macro_rules | `($a < $b) => `(Nat.blt $a $b)
scoped macro_rules | `($a > $b) => `(Nat.blt $b $a)
scoped macro_rules | `($a ≤ $b) => `(Nat.ble $a $b)
scoped macro_rules | `($a ≥ $b) => `(Nat.ble $b $a)
scoped macro_rules | `($a ∈ $b) => `(Tla.Set.has $b $a)
scoped macro_rules | `($a ∉ $b) => `(not (Tla.Set.has $b $a))
scoped macro_rules | `($a ⊆ $b) => `(Tla.Set.within $a $b)

end Executable

open Tla
