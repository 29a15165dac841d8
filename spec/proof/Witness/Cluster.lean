import Generated.Raft
import Witness.Evaluation
/-!
# The cluster of the witnesses

The servers and the command, and lemmas that evaluate functions of a server or of a term.
-/
open Tla Classical
noncomputable section
namespace Witness

/-- There are three servers and one command. -/
instance sorts : Sorts := ⟨Fin 3, Unit, ⟨[0, 1, 2], by decide⟩, ⟨0⟩, ⟨()⟩⟩

def s1 : Node := (0 : Fin 3)
def s2 : Node := (1 : Fin 3)
def s3 : Node := (2 : Fin 3)
def x : Command := ()

@[simp] theorem servers_differ : s1 ≠ s2 ∧ s1 ≠ s3 ∧ s2 ≠ s1 ∧ s2 ≠ s3 ∧ s3 ≠ s1 ∧ s3 ≠ s2 := by
  and_intros <;> exact Fin.ne_of_val_ne (by decide)

@[simp] theorem servers_eq : (univ : Set Node) = listed [s1, s2, s3] :=
  Set.ext fun i => iff_of_true trivial ((by decide : ∀ i : Fin 3, i ∈ [0, 1, 2]) i)

private theorem forall_servers {p : Node → Prop} : (∀ i, p i) ↔ forAll univ p :=
  ⟨fun h i _ => h i, fun h i => h i trivial⟩

variable {α : Type} {a b c a' b' c' y : α}

/-- The function that maps the three servers to the given values. -/
def perServer (a b c : α) (i : Node) : α := if i = s1 then a else if i = s2 then b else c

@[simp] theorem perServer_apply :
    perServer a b c s1 = a ∧ perServer a b c s2 = b ∧ perServer a b c s3 = c := by simp [perServer]
@[simp] theorem perServer_inj :
    perServer a b c = perServer a' b' c' ↔ a = a' ∧ b = b' ∧ c = c' := by
  simp [funext_iff, forall_servers]
@[simp high] theorem except_perServer :
    except (perServer a b c) s1 y = perServer y b c ∧
    except (perServer a b c) s2 y = perServer a y c ∧
    except (perServer a b c) s3 y = perServer a b y := by simp [funext_iff, forall_servers]
@[simp ↓] theorem function_servers {S} {f : Node → α} :
    (function S f : Node → α) = perServer (f s1) (f s2) (f s3) := by
  simp [funext_iff, forall_servers]

/-- The function that maps term 1 to `first`, and all other terms to `others`. -/
def perTerm (first others : α) (t : Nat) : α := if t = 1 then first else others

@[simp] theorem perTerm_apply : perTerm a b 1 = a := rfl
@[simp] theorem perTerm_inj : perTerm a b = perTerm a' b' ↔ a = a' ∧ b = b' :=
  ⟨fun h => ⟨congrFun h 1, congrFun h 0⟩, fun h => by simp [h]⟩
@[simp high] theorem except_perTerm : except (perTerm a b) 1 y = perTerm y b := by
  simp +contextual [funext_iff, perTerm]
@[simp high] theorem function_terms {S} : (function S fun _ => a : Nat → α) = perTerm a a := by
  simp [funext_iff, perTerm]

open Raft in
/-- The one recursive definition of the specification, which `simp` cannot simply unfold. -/
@[simp ↓] theorem replicated_eq [Constants] {s n} : Replicated s n =
    (List.range' 1 n).foldl (fun m k => Applied m (app s.committed k).entry k) InitialMachine :=
  recursive_eq (next := fun m k => Applied m (app s.committed k).entry k)

end Witness
