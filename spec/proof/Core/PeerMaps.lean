import Core.Settings
/-!
# A leader's maps from peers to numbers

The specification has a value for every other server. TypeScript has an object whose keys are the
peers that the leader tracks, in an order that these lemmas hide.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation

section
variable {α β : Type} {f : α → β} {i j : α} {x y : β}

/-- The function `f` with the value `x` at `i`. -/
def put (f : α → β) (i : α) (x : β) : α → β := fun j => if j = i then x else f j

@[simp] theorem put_self : put f i x i = x := if_pos rfl
@[simp] theorem put_other (other : j ≠ i) : put f i x j = f j := if_neg other
@[simp] theorem put_same : put f i (f i) = f := by funext j; grind [put]
@[simp] theorem put_put : put (put f i x) i y = put f i y := by funext j; grind [put]
@[simp high] theorem except_put : except (put f i x) i y = put f i y := put_put
@[simp] theorem put_inj : put f i x = put f i y ↔ x = y :=
  ⟨fun same => by simpa using congrFun same i, congrArg _⟩
@[simp] theorem ite_put {p : Prop} [Decidable p] :
    (if p then put f i x else put f i y) = put f i (if p then x else y) := by split <;> rfl

variable {r : Js.Record β} {key other : String}

private theorem mem_keys_iff : key ∈ r.map (·.1) ↔ r.lookup key ≠ none := by
  induction r <;> grind

private theorem lookup_set :
    (Js.set r key x).lookup other = if other = key then some x else r.lookup other := by
  have replaced : (r.map fun old => if old.1 = key then (key, x) else old).lookup other =
      (r.lookup other).map fun old => if other = key then x else old := by induction r <;> grind
  have present := mem_keys_iff (r := r) (key := key)
  unfold Js.set
  cases found : r.lookup other <;> split <;> simp only [replaced, List.lookup_append] <;> grind

/-- Merging entries that all have the same value sets each of their keys to that value. -/
private theorem lookup_merge {entries : List (String × β)} (same : ∀ e, e ∈ entries → e.2 = x) :
    (Js.merge r entries).lookup key = if key ∈ entries.map (·.1) then some x else r.lookup key := by
  unfold Js.merge
  induction entries generalizing r with
  | nil => rfl
  | cons e rest ih => rw [List.foldl_cons, ih (by grind), lookup_set]; grind

private theorem values_merge {entries : List (String × β)} (old : ∀ e, e ∈ r → e.2 = x)
    (new : ∀ e, e ∈ entries → e.2 = x) : ∀ e, e ∈ Js.merge r entries → e.2 = x := by
  induction entries generalizing r with
  | nil => exact old
  | cons e rest ih => exact ih (by unfold Js.set; grind) (by grind)

private theorem lookup_withPeers [Inhabited β] {l} :
    (Core.withPeers r l x).lookup key = if key ∈ l then some x else r.lookup key := by
  simp only [Core.withPeers]
  rw [lookup_merge (x := x) (values_merge (by simp) (by simp))]
  simp only [mem_keys_iff]
  rw [lookup_merge (x := x) (by simp)]
  simp
end

variable [Core.Deployment] {i j : Node} {peers : Set Node} {f g : Node → Nat} {r : Js.Record Int}

/-- The specification's value of a per-peer variable on server `i`. -/
def mapOf (i : Node) (f : Node → Nat) : Map Node Nat := function (Peers i) f

@[simp] theorem app_mapOf (other : j ≠ i) : app (mapOf i f) j = f j := by
  simp [mapOf, function, app, Peers, other]

@[simp] theorem except_mapOf {x} : except (mapOf i f) j x = mapOf i (put f j x) := by
  simp only [mapOf, function, except, put, Map.mk.injEq]
  funext k
  grind

theorem mapOf_congr (same : ∀ j, j ≠ i → f j = g j) : mapOf i f = mapOf i g := by
  simp +contextual [mapOf, function, Peers, same]

@[simp] theorem resetValues : FirstNextIndex i = mapOf i (fun _ => 1) ∧
    NoMatchIndex i = mapOf i (fun _ => 0) ∧ NoOffsets i = mapOf i (fun _ => 0) ∧
    NoRounds i = mapOf i (fun _ => 0) := ⟨rfl, rfl, rfl, rfl⟩

attribute [scoped simp] NoVotes NoAcks nil append

/-- The object's own keys are the ids of `peers`, and its values are those of `f`. -/
structure Stores (r : Js.Record Int) (peers : Set Node) (f : Node → Nat) : Prop where
  lookup : ∀ j, j ∈ peers → r.lookup (name j) = some (f j)
  keys : ∀ key, r.lookup key ≠ none → ∃ j, j ∈ peers ∧ name j = key

namespace Stores

theorem empty : Stores [] ∅ f := ⟨by simp, by simp⟩

theorem mem_keys (h : Stores r peers f) {key} : key ∈ Js.keys r ↔ key ∈ names peers := by
  have own : key ∈ Js.keys r ↔ key ∈ r.map (·.1) := by simp [Js.keys]
  rw [own, mem_keys_iff, mem_names]
  exact ⟨h.keys key, fun ⟨j, mem, same⟩ => by simp [← same, h.lookup j mem]⟩

theorem ofPeer (h : Stores r peers f) (tracked : j ∈ peers) : Core.ofPeer r (name j) = f j := by
  simp [Core.ofPeer, Js.get, h.lookup j tracked]

theorem congr {others} (h : Stores r peers f) (keys : ∀ j, j ∈ others ↔ j ∈ peers)
    (values : ∀ j, j ∈ peers → g j = f j) : Stores r others g :=
  Set.ext keys ▸ ⟨fun j mem => values j mem ▸ h.lookup j mem, h.keys⟩

theorem insert (h : Stores r peers f) (j) (x : Nat) :
    Stores (Js.set r (name j) x) (peers ∪ setOf (· = j)) (put f j x) := by
  have ⟨lookup, keys⟩ := h
  constructor <;> simp only [lookup_set, put] <;> grind [name_inj]

theorem set (h : Stores r peers f) (tracked : j ∈ peers) (x : Nat) :
    Stores (Js.set r (name j) x) peers (put f j x) :=
  (h.insert j x).congr (by grind) fun _ _ => rfl

theorem withPeers {l S} (h : Stores r peers f) (listed : ∀ id, id ∈ l ↔ id ∈ names S) (x : Nat) :
    Stores (Core.withPeers r l x) (peers ∪ S) fun j => if j ∈ S then x else f j := by
  have ⟨lookup, keys⟩ := h
  constructor <;> simp only [lookup_withPeers, listed] <;> grind [mem_names, name_inj]

theorem forEachPeer {k : Core.Constants} (listed : k.servers ⊆ ids) (i) (x : Nat) :
    Stores (Core.forEachPeer k (name i) x) (named k.servers \ setOf (· = i)) fun _ => x := by
  have lookup key : (Core.forEachPeer k (name i) (x : Int)).lookup key =
      if key ∈ k.servers ∧ key ≠ name i then some (x : Int) else none := by
    rw [Core.forEachPeer, lookup_merge (x := (x : Int)) (by simp)]
    simp [Core.peersOf]
  refine ⟨by simp [lookup], fun key => ?_⟩
  have := @listed key
  grind [mem_ids, mem_named]

end Stores
end Simulation
