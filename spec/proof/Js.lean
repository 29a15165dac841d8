/-!
# The JavaScript that the core uses

This file is trusted. It defines the values and built-in functions that the translated core refers
to. A number is an `Int`, which is exact while it stays below 2^53. An array is a `List`. Both
`null` and `undefined` are `none`, and a value that can be either has type `Option (Option α)`.
-/
namespace Js
variable {α : Type}

/-- The result of code that throws. It is unknown, so a proof must hold whatever it is. -/
opaque thrown [Inhabited α] : α

/-- A value that the TypeScript compiler has narrowed to exclude `null` or `undefined`. -/
def present [Inhabited α] : Option α → α
  | some x => x
  | none => thrown

/-- A state or a response of the state machine. The core only passes these values along. -/
inductive Json
  | null | bool (value : Bool) | number (text : String) | string (value : String)
  | array (items : List Json) | object (fields : List (String × Json))
  deriving Inhabited

/-- `a[k]` -/
def index (a : List α) (k : Int) : Option α := if k < 0 then none else a[k.toNat]?

/-- The position that `k` stands for in `slice`, where a negative `k` counts from the end. -/
def position (a : List α) (k : Int) : Nat := (if k < 0 then k + a.length else k).toNat

/-- `a.at(k)` -/
def elementAt (a : List α) (k : Int) : Option α := index a (if k < 0 then k + a.length else k)

/-- `a.slice(start)` -/
def sliceFrom (a : List α) (start : Int) : List α := a.drop (position a start)

/-- `a.slice(start, stop)` -/
def slice (a : List α) (start stop : Int) : List α :=
  (a.take (position a stop)).drop (position a start)

/-- `a.every((x, k) => p x k)` -/
def everyIndexed (a : List α) (p : α → Int → Bool) : Bool := a.zipIdx.all fun (x, k) => p x k

/-- `a.findIndex((x, k) => p x k)` -/
def findIndex (a : List α) (p : α → Int → Bool) : Int :=
  let first := a.zipIdx.findIdx fun (x, k) => p x k
  if first < a.length then first else -1

/-- `[...new Set(a)]` -/
def distinct (a : List String) : List String := a.eraseDups

/-- `a.toSorted()`. The order is exact for characters up to U+FFFF, and server ids are ASCII. -/
def sorted (a : List String) : List String := a.mergeSort fun x y => x ≤ y

/-- An object that is used as a map. Its keys are distinct, and in insertion order. -/
abbrev Record (α : Type) := List (String × α)

/-- The properties of `Object.prototype`, which every object inherits. -/
def inheritedKeys : List String :=
  ["constructor", "hasOwnProperty", "isPrototypeOf", "propertyIsEnumerable", "toLocaleString",
    "toString", "valueOf", "__proto__", "__defineGetter__", "__defineSetter__", "__lookupGetter__",
    "__lookupSetter__"]

/-- The result of reading an inherited property. Like `thrown`, it is unknown. -/
opaque inherited (key : String) : Option α

/-- `r[key]` -/
def get (r : Record α) (key : String) : Option α :=
  match r.lookup key with
  | some value => some value
  | none => if key ∈ inheritedKeys then inherited key else none

/--
The number that a key stands for if it is an array index, and otherwise a larger number. An array
index is the canonical decimal form of a number below 2^32 - 1.
-/
def keyRank (key : String) : Nat :=
  let limit := 2 ^ 32 - 1
  match key.toNat? with
  | some n => if toString n = key then min n limit else limit
  | none => limit

/-- `Object.keys(r)`: array indexes in ascending order, then the other keys in insertion order. -/
def keys (r : Record α) : List String := (r.map (·.1)).mergeSort fun x y => keyRank x ≤ keyRank y

/-- `{ ...r, [key]: value }` -/
def set (r : Record α) (key : String) (value : α) : Record α :=
  if key ∈ r.map (·.1) then r.map fun old => if old.1 = key then (key, value) else old
  else r ++ [(key, value)]

/-- `{ ...r, ...Object.fromEntries(entries) }` -/
def merge (r : Record α) (entries : List (String × α)) : Record α :=
  entries.foldl (fun r entry => set r entry.1 entry.2) r

end Js
