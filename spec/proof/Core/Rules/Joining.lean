import Core.Rules.Appending
/-! # A leader appends a configuration, and starts to track the servers that join -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment] {i : Node} {w : Node → View} {v : View} {c : Counts} {p : Progress}
  {K : Configuration} {rounds : Js.Record Int} {keys : Set Node}

/-! ## The first known index of the leader's term -/

section
variable (T : Tracks i v p) (F : Facts v) (changes : JointConsensus ∨ SingleServerChanges)
include T F changes

private theorem Tracks.termStart_ts : Core.firstIndexOfTerm (v.link v.log) v.currentTerm =
    (max p.termStart v.snapshot.lastIncludedIndex : Nat) := by
  obtain ⟨within, _, terms⟩ := T.termStart changes
  obtain ⟨n, le, found, before, after⟩ :=
    upToTerm_logOf v.snapshot.lastIncludedIndex (v.currentTerm - 1) F.sorted
  have last := terms (v.snapshot.lastIncludedIndex + n)
  have next := terms (v.snapshot.lastIncludedIndex + (n + 1))
  specialize after (n + 1)
  simp only [View.termAt, View.lastIndex, Nat.add_sub_cancel_left] at within last next
  simp only [Core.firstIndexOfTerm, found, lastTerm_take le, length_take_logOf le]
  clear terms found
  grind only [Nat.max_def]

private theorem Tracks.termStart_spec :
    TermStart (stateAt w i v c) i = max p.termStart v.snapshot.lastIncludedIndex := by
  obtain ⟨within, positive, terms⟩ := T.termStart changes
  generalize first : max p.termStart v.snapshot.lastIncludedIndex = start
  rw [View.lastIndex] at within terms
  rw [TermStart, cardinality_eq (List.nodup_range' (s := start) (n := v.lastIndex + 1 - start))]
  · simp
    omega
  · intro k
    specialize terms k
    have := F.termAt_spec (w := w) (i := i) (c := c) (k := k)
    simp [KnownIndexes, Raft.Max, List.mem_range'_1]
    grind only [Nat.max_def]
end

/-! ## The leader's new state -/

/-- The peers of leader `i` that become members in configuration `K`. -/
def View.joining (v : View) (i : Node) (K : Configuration) : Set Node :=
  setOf fun j => j ∈ Members K ∧ j ≠ i ∧ j ∉ Members v.configuration

/-- The function `f` with the value `n` for the servers in `S`. -/
def resetFor (S : Set Node) (n : Nat) (f : Node → Nat) (j : Node) := if j ∈ S then n else f j

/-- The leader's state after `withJoiningServers`, if TypeScript's roundEnd was `rounds`. -/
private def joined (v : View) (p : Progress) (joining : Set Node) (rounds : Js.Record Int) :
    Progress :=
  let start := max p.termStart v.snapshot.lastIncludedIndex
  let reset n f := if ProgressReset then resetFor joining n f else f
  let tsReset (n : Nat) (record : Js.Record Int) :=
    Core.withPeers record (names (filter joining (ProgressReset ∨ · ∉ p.peers))) n
  { p with
    nextIndex := reset start p.nextIndex, tsNextIndex := tsReset start p.tsNextIndex
    matchIndex := reset 0 p.matchIndex, tsMatchIndex := tsReset 0 p.tsMatchIndex
    snapshotOffset := reset 0 p.snapshotOffset, tsSnapshotOffset := tsReset 0 p.tsSnapshotOffset
    roundEnd := resetFor joining 0 p.roundEnd, tsRoundEnd := tsReset 0 rounds
    peers := p.peers ∪ joining }

private theorem Tracks.withJoiningServers (T : Tracks i v p) (F : Facts v)
    (changes : JointConsensus ∨ SingleServerChanges) :
    Core.withJoiningServers constants
        (View.ts { v with role := .leader { p with tsRoundEnd := rounds } } i) K.ts =
      { v.ts i with role := (Role.leader (joined v p (v.joining i K) rounds)).ts } := by
  have same role : View.configuration { v with role } = v.configuration := rfl
  simp [Core.withJoiningServers, Core.withoutServers, Core.tracks, joined, filter_names, same,
    T.matchIndex.mem_keys, T.termStart_ts F changes]
  and_intros <;> rfl

private theorem Tracks.joined {joining role} (T : Tracks i v p)
    (changes : JointConsensus ∨ SingleServerChanges) (notItself : i ∉ joining)
    (cleared : Stores rounds keys (resetFor joining 0 p.roundEnd))
    (between : ∀ j, (j ∈ p.peers → j ∈ keys) ∧ (j ∈ keys → j ∈ p.peers ∨ j ∈ joining)) :
    Tracks i { v with role } (joined v p joining rounds) := by
  have untracked := T.untracked
  have listed {l : List String} id : id ∈ l ↔ id ∈ l := .rfl
  obtain ⟨next, stores, agrees⟩ := T.nextIndex
  refine { T with
    nextIndex := ⟨_, (stores.withPeers listed _).congr ?_ fun _ _ => rfl, ?_⟩
    matchIndex := (T.matchIndex.withPeers listed 0).congr ?_ ?_
    snapshotOffset := (T.snapshotOffset.withPeers listed 0).congr ?_ ?_
    roundEnd := (cleared.withPeers listed 0).congr ?_ ?_
    notItself := not_or.2 ⟨T.notItself, notItself⟩
    members := fun k later j member other => .inl (T.members k later j member other)
    transferTarget := fun j target => .inl (T.transferTarget j target)
    untracked := ?_
    noRounds := fun off j => by simp [Simulation.joined, resetFor, T.noRounds off] }
  -- Each remaining goal is about one server, which may be tracked, and may be joining.
  all_goals
    intro j
    specialize untracked j
    specialize agrees j
    specialize between j
    have positive := (T.termStart changes).2.1
    clear listed stores cleared T changes
    simp only [Simulation.joined, apply_ite (fun f : Node → Nat => f j), resetFor, mem_filter,
      mem_union]
    by_cases itself : j = i <;> grind

private theorem Facts.resetJoining {all f n} (F : Facts v) :
    ResetJoining (stateAt w i v c) (put all i (mapOf i f)) i K n =
      put all i (mapOf i (resetFor (v.joining i K) n f)) := by
  rw [ResetJoining, except_put, put_inj]
  exact mapOf_congr fun j other => by simp [resetFor, View.joining, F.configurationOf_spec, other]

/-! ## The obligation -/

/--
The obligation for a rule that clears roundEnd for the servers that join, and then appends
configuration `K`. The object `rounds` may already have keys for those servers.
-/
theorem Context.clearAndAppendConfiguration {server x} (C : Context w i v c) (K)
    (role : v.role = .leader p) (changes : JointConsensus ∨ SingleServerChanges)
    (cleared : Stores rounds keys (resetFor (v.joining i K) 0 p.roundEnd))
    (between : ∀ j, (j ∈ p.peers → j ∈ keys) ∧ (j ∈ keys → j ∈ p.peers ∨ j ∈ v.joining i K))
    (action : ∀ v', AppendConfiguration (stateAt w i v c) (stateAt w i v' c) i K →
      v'.role.progress.roundEnd = resetFor (v.joining i K) 0 p.roundEnd →
      Next (stateAt w i v c) (stateAt w i v' c))
    (sameServer : server = View.ts { v with role := .leader { p with tsRoundEnd := rounds } } i)
    (same : x = K.ts) : Implements w i v c (Core.appendConfiguration constants server x) := by
  subst sameServer same
  have T := C.coherent.tracks role
  refine C.appendEntry (.leader (joined v p (v.joining i K) rounds))
    { term := v.currentTerm, configuration? := K } (.acts (action _ ?_ rfl))
    (C.leader rfl ((T.joined changes (by simp [View.joining]) cleared between).append rfl ?_))
    (T.withJoiningServers C.facts changes) rfl
  · by_cases async : AsynchronousStorage <;> simp [AppendConfiguration, WriteLog, View.stored,
      joined, C.facts.resetJoining, T.termStart_spec C.facts changes, apply_ite (mapOf i), role,
      async]
  · exact fun _ j member other => (em (j ∈ Members v.configuration)).imp
      (T.members _ (Nat.le_refl _) j · other) fun new => ⟨member, other, new⟩

/--
The obligation for a rule that only appends configuration `K`. TypeScript may clear roundEnd for a
server that joins, and the specification does not. This makes no difference: with CatchUp no server
joins by such a rule, and without it roundEnd is always 0.
-/
theorem Context.appendConfiguration {x} (C : Context w i v c) (K) (role : v.role = .leader p)
    (changes : JointConsensus ∨ SingleServerChanges)
    (noneJoins : CatchUp → ∀ j, j ∈ Members K → j ∈ Members v.configuration)
    (action : ∀ v', AppendConfiguration (stateAt w i v c) (stateAt w i v' c) i K →
      v'.role.progress.roundEnd = v.role.progress.roundEnd →
      Next (stateAt w i v c) (stateAt w i v' c))
    (same : x = K.ts) : Implements w i v c (Core.appendConfiguration constants (v.ts i) x) := by
  have T := C.coherent.tracks role
  have unchanged : resetFor (v.joining i K) 0 p.roundEnd = p.roundEnd := funext fun j =>
    ite_eq_right_iff.2 fun ⟨member, _, new⟩ =>
      (T.noRounds (fun catchUp => new (noneJoins catchUp j member)) j).symm
  exact C.clearAndAppendConfiguration K role changes (unchanged.symm ▸ T.roundEnd)
    (fun _ => ⟨id, .inl⟩) (by simpa only [unchanged, role, Role.progress.eq_1] using action)
    (by simp [View.ts, role]) same

end Simulation
