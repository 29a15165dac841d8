/-!
# The operators of TLA+

This file defines the operators that the generated definitions use. It is trusted: compare it with
chapter 16 of *Specifying Systems*.

TLA+ has no types, so each value gets a Lean type from `scripts/proof/Signatures.ts`. A Boolean is a
`Prop`, a number is a `Nat`, and a sequence is a `List`. An expression that has no value of its type,
such as `<<>>[1]`, is `unspecified`.
-/
open Classical
noncomputable section
namespace Tla

/-- The servers and the clients' commands. There are finitely many servers. -/
class Sorts where
  Node : Type
  Command : Type
  finite : ∃ all : List Node, ∀ i, i ∈ all
  someNode : Nonempty Node
  someCommand : Nonempty Command
export Sorts (Node Command)
instance [Sorts] : Nonempty Node := Sorts.someNode
instance [Sorts] : Nonempty Command := Sorts.someCommand

variable {α β : Type}

/-- A value about which nothing can be proved. -/
opaque unspecified {α β : Type} [Nonempty β] : α → β

/-- The constant `Nil`. -/
class HasNil (α : Type) where
  nil : α
export HasNil (nil)
instance : HasNil (Option α) := ⟨none⟩

/-- A value that may be `Nil`, used where it must not be. -/
def present [Nonempty α] (x : Option α) : α := x.getD (unspecified x)

/-! ## Sets -/

def Set (α : Type) := α → Prop
def setOf (p : α → Prop) : Set α := p
instance : Membership α (Set α) := ⟨fun s x => s x⟩
instance : EmptyCollection (Set α) := ⟨setOf fun _ => False⟩
instance : Nonempty (Set α) := ⟨∅⟩
instance : HasSubset (Set α) := ⟨fun a b => ∀ x, x ∈ a → x ∈ b⟩
instance : Union (Set α) := ⟨fun a b => setOf fun x => x ∈ a ∨ x ∈ b⟩
instance : Inter (Set α) := ⟨fun a b => setOf fun x => x ∈ a ∧ x ∈ b⟩
instance : SDiff (Set α) := ⟨fun a b => setOf fun x => x ∈ a ∧ x ∉ b⟩
def univ : Set α := setOf fun _ => True
def range (a b : Nat) : Set Nat := setOf fun k => a ≤ k ∧ k ≤ b
def subsets (s : Set α) : Set (Set α) := setOf fun a => a ⊆ s
def filter (s : Set α) (p : α → Prop) : Set α := setOf fun x => x ∈ s ∧ p x
def image (s : Set α) (f : α → β) : Set β := setOf fun y => ∃ x, x ∈ s ∧ y = f x
def forAll (s : Set α) (p : α → Prop) : Prop := ∀ x, x ∈ s → p x
def forSome (s : Set α) (p : α → Prop) : Prop := ∃ x, x ∈ s ∧ p x
def choose [Nonempty α] (s : Set α) (p : α → Prop) : α := epsilon fun x => x ∈ s ∧ p x
def cardinality (s : Set α) : Nat :=
  epsilon fun n => ∃ l : List α, l.Nodup ∧ (∀ x, x ∈ l ↔ x ∈ s) ∧ l.length = n

/-! ## Functions

A TLA+ function becomes a Lean function if its domain never changes and is never inspected, a `List`
if it is a sequence, and a `Map` otherwise. -/

structure Map (α β : Type) where
  get : α → Option β
instance : Nonempty (Map α β) := ⟨⟨fun _ => none⟩⟩

/-- `x :> y` -/
def Map.single (x : α) (y : β) : Map α β := ⟨fun z => if z = x then some y else none⟩

/-- `f @@ g` -/
def Map.merge (f g : Map α β) : Map α β := ⟨fun z => (f.get z).or (g.get z)⟩

/-- `f[x]` -/
class App (F : Type) (α β : outParam Type) where
  app : F → α → β
export App (app)
instance : App (α → β) α β := ⟨fun f x => f x⟩
instance [Nonempty β] : App (Map α β) α β := ⟨fun f x => (f.get x).getD (unspecified (f, x))⟩
instance [Nonempty β] : App (List β) Nat β :=
  ⟨fun l k => if k = 0 then unspecified (l, k) else l[k - 1]?.getD (unspecified (l, k))⟩

/-- `t[1]` and `t[2]`, where `t` is a pair or a sequence. -/
class Components (F : Type) (α β : outParam Type) where
  component1 : F → α
  component2 : F → β
export Components (component1 component2)
instance : Components (α × β) α β := ⟨Prod.fst, Prod.snd⟩
instance [Nonempty α] : Components (List α) α α := ⟨(app · 1), (app · 2)⟩

/-- `[f EXCEPT ![x] = y]` -/
class Except (F : Type) (α β : outParam Type) where
  except : F → α → β → F
export Except (except)
instance : Except (α → β) α β := ⟨fun f x y z => if z = x then y else f z⟩
instance : Except (Map α β) α β :=
  ⟨fun f x y => ⟨fun z => if z = x then (f.get z).map fun _ => y else f.get z⟩⟩

/-- `[x \in S |-> e]` -/
class Function (F : Type) (α β : outParam Type) where
  function : Set α → (α → β) → F
export Function (function)
instance : Function (α → β) α β := ⟨fun _ f => f⟩
instance : Function (Map α β) α β := ⟨fun s f => ⟨fun x => if x ∈ s then some (f x) else none⟩⟩
instance : Function (List β) Nat β :=
  ⟨fun s f =>
    if s = range 1 (cardinality s) then (List.range (cardinality s)).map fun k => f (k + 1)
    else unspecified s⟩

/-- `f[x \in S] == e` defines `f` as some function that satisfies this equation. -/
def recursive [Nonempty β] (body : (Nat → β) → Nat → β) : Nat → β := epsilon fun f => f = body f

class Domain (F : Type) (α : outParam Type) where
  domain : F → Set α
export Domain (domain)
instance : Domain (Map α β) α := ⟨fun f => setOf fun x => f.get x ≠ none⟩
instance : Domain (List α) Nat := ⟨fun l => range 1 l.length⟩

/-- `<<>>` -/
class EmptyTuple (F : Type) where
  emptyTuple : F
export EmptyTuple (emptyTuple)
instance : EmptyTuple (List α) := ⟨[]⟩
instance : EmptyTuple (Map α β) := ⟨⟨fun _ => none⟩⟩

/-! ## Sequences -/

def subSeq (l : List α) (a b : Nat) : List α :=
  if b < a then []
  else if 1 ≤ a ∧ b ≤ l.length then (l.take b).drop (a - 1)
  else unspecified (l, a, b)
def append (l : List α) (x : α) : List α := l ++ [x]
def head [Nonempty α] (l : List α) : α := app l 1
def tail (l : List α) : List α := if l = [] then unspecified l else l.tail

/-- `SelectLastInSeq`: the last index whose element satisfies `p`, or 0 if there is none. -/
def selectLast (l : List α) (p : α → Prop) : Nat := (l.reverse.dropWhile fun x => ¬ p x).length

/-! ## Behaviors -/

def initially (run : Nat → α) (p : α → Prop) : Prop := p (run 0)
def always (run : Nat → α) (step : α → α → Prop) : Prop := ∀ n, step (run n) (run (n + 1))
