import Core.Views
import Raft.Logs
/-! # The helper functions that read a log compute the specification's operators -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {k : Nat}

/-- The properties of one server that follow from the specification's invariant. -/
structure Facts (v : View) : Prop where
  indexes : v.snapshot.lastIncludedIndex ≤ v.lastApplied ∧ v.lastApplied ≤ v.commitIndex ∧
    v.commitIndex ≤ v.snapshot.lastIncludedIndex + v.log.length
  noSnapshot : v.snapshot.lastIncludedIndex = 0 → v.snapshot = NoSnapshot
  sorted : Sorted v.snapshot.lastIncludedTerm v.log
  matching : ∀ x, x ∈ v.stored → Matching v.snapshot.lastIncludedTerm x v.log

@[simp] theorem lastIncluded_eq :
    LastIncluded (stateAt w i v c) i = v.snapshot.lastIncludedIndex := by simp [LastIncluded]

@[simp] theorem lastIndex_eq : LastIndex (stateAt w i v c) i = v.lastIndex := by simp [LastIndex]

/-! ## Terms -/

theorem Facts.firstTerm (F : Facts v) (zero : v.snapshot.lastIncludedIndex = 0) :
    v.snapshot.lastIncludedTerm = 0 := F.noSnapshot zero ▸ rfl

theorem Facts.termAt_spec (F : Facts v) (low : v.snapshot.lastIncludedIndex ≤ k)
    (high : k ≤ v.snapshot.lastIncludedIndex + v.log.length) :
    TermAt (stateAt w i v c) i k = v.termAt k := by
  obtain ⟨d, rfl⟩ := Nat.exists_eq_add_of_le low
  cases d with
  | zero => simp +contextual [TermAt, View.termAt, termOf, F.firstTerm]
  | succ d =>
    have lt : d < v.log.length := by omega
    simp [TermAt, EntryAt, View.termAt, termOf, app_list (Nat.le_add_left 1 d) lt, lt]

theorem Facts.termAt_ts (F : Facts v) (low : v.snapshot.lastIncludedIndex ≤ k)
    (high : k ≤ v.snapshot.lastIncludedIndex + v.log.length) :
    Core.termAt (v.link v.log) k = v.termAt k := termAt_logOf F.firstTerm low high

theorem Facts.lastTerm_spec (F : Facts v) :
    LastTerm (stateAt w i v c) i = v.termAt v.lastIndex := by simp [LastTerm, F.termAt_spec]

theorem lastTerm_ts : Core.lastTerm (v.link v.log) = v.termAt v.lastIndex := by
  simpa [View.termAt] using lastTerm_take (Nat.le_refl v.log.length)

/-! ## Configurations -/

theorem configurationIn_append {before x y} :
    configurationIn before (x ++ y) = configurationIn (configurationIn before x) y :=
  List.foldl_append

theorem configurationIn_single {before entry} : configurationIn before [entry] =
    if IsConfigurationEntry entry then entry.configuration else before := rfl

theorem latestConfiguration_logOf {n t before entries} :
    Core.latestConfiguration (logOf n t entries) before.ts =
      (configurationIn before entries).ts := by
  rw [← entries.reverse_reverse]
  induction entries.reverse with
  | nil => rfl
  | cons entry rest ih =>
    rw [List.reverse_cons, ← append_logOf, configurationIn_append, configurationIn_single]
    simp only [← isConfigurationEntry_ts]
    rw [Core.latestConfiguration, Core.configurationPart]
    cases found : entry.configuration? with
    | none =>
      simpa [Core.append, Core.isConfigurationEntry, Entry.ts, found, Core.latestConfiguration]
        using ih
    | some _ => simp [Core.append, Core.isConfigurationEntry, Entry.ts, found, Entry.configuration]

@[simp] theorem configurationUpTo_ts {index : Int} :
    Core.configurationUpTo (v.ts i) index = (v.configurationAt index.toNat).ts := by
  simp [Core.configurationUpTo, latestConfiguration_logOf, View.configurationAt]

@[simp] theorem configurationOf_ts :
    Core.configurationOf constants (v.ts i) = v.configuration.ts := by
  by_cases late : ConfigurationAppliedLate <;>
    simp [Core.configurationOf, View.configuration, View.effectiveIndex, late, -Int.natCast_add]

/-- The index of the latest configuration entry at or before `k`, or 0 if there is none. -/
def View.configurationIndex (v : View) (k : Nat) : Nat :=
  let found := selectLast (v.log.take (k - v.snapshot.lastIncludedIndex)) IsConfigurationEntry
  if found = 0 then 0 else v.snapshot.lastIncludedIndex + found

theorem View.configurationIndex_le : v.configurationIndex k ≤ k := by
  have := selectLast_le (x := v.log.take (k - v.snapshot.lastIncludedIndex))
  grind [configurationIndex]

private theorem configuration_inj {K K' : Configuration} (same : K.ts = K'.ts) : K = K' := by
  cases K
  cases K'
  simpa [Configuration.ts] using same

section
variable (high : k ≤ v.snapshot.lastIncludedIndex + v.log.length)
include high

theorem latestConfigurationIndex_spec :
    LatestConfigurationIndex (stateAt w i v c) i k = v.configurationIndex k := by
  simp [LatestConfigurationIndex, EntriesUpTo, View.configurationIndex,
    subSeq_take (Nat.sub_le_iff_le_add'.2 high)]

theorem latestConfigurationIndex_truncate :
    Core.latestConfigurationIndex (Core.truncate (v.link v.log) k) = v.configurationIndex k := by
  obtain ⟨_, _, rfl, index, _⟩ := latestConfiguration_take (n := v.snapshot.lastIncludedIndex)
    (t := v.snapshot.lastIncludedTerm) (before := v.snapshot.configuration)
    (Nat.sub_le_iff_le_add'.2 high)
  rw [truncate_logOf, Int.toNat_sub, index]
  rfl

theorem latestConfiguration_spec :
    LatestConfiguration (stateAt w i v c) i k = v.configurationAt k := by
  obtain ⟨found, _, last, _, latest⟩ := latestConfiguration_take (n := 0) (t := 0)
    (before := v.snapshot.configuration) (Nat.sub_le_iff_le_add'.2 high)
  rw [View.configurationAt, configuration_inj (latestConfiguration_logOf.symm.trans latest)]
  by_cases zero : found = 0 <;>
    simp [LatestConfiguration, latestConfigurationIndex_spec high, View.configurationIndex, last,
      EntryAt, zero]
end

theorem latestConfigurationIndex_ts :
    Core.latestConfigurationIndex (v.link v.log) = v.configurationIndex v.lastIndex := by
  simp [← latestConfigurationIndex_truncate (Nat.le_refl _), -Int.natCast_add]

theorem Facts.configurationOf_spec (F : Facts v) :
    ConfigurationOf (stateAt w i v c) i = v.configuration := by
  have := F.indexes
  by_cases late : ConfigurationAppliedLate <;> simp (disch := omega)
    [ConfigurationOf, View.configuration, View.effectiveIndex, late, latestConfiguration_spec]

end Simulation
