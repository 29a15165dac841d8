import Core.Cluster
/-!
# Figure 3 of the Raft paper, for TypeScript servers

This file is trusted, and does not mention the specification. Each property is about a cluster's
whole history. The states that it compares may be those of any servers at any two times, with any
number of crashes in between.
-/
namespace Core

def Server.IsLeader (s : Server) : Prop := s.role._tag = "Leader"

/-- The server's log has `entry` at `index`. -/
def Server.Has (s : Server) (index : Int) (entry : Entry) : Prop :=
  s.snapshot.lastIncludedIndex < index ∧ index ≤ s.log.length ∧ entryAt s.log index = entry

/--
The server's log has `entry` at `index`, or its snapshot covers that index. `StateMachineSafety`
says what a snapshot contains.
-/
def Server.HasOrCompacted (s : Server) (index : Int) (entry : Entry) : Prop :=
  s.Has index entry ∨ index ≤ s.snapshot.lastIncludedIndex

/-- Every state of any server in the history, oldest first. -/
def states (history : List Observation) : List Server := history.map (·.server)

/-- Each term has at most one leader. -/
def ElectionSafety (history : List Observation) : Prop :=
  ∀ a ∈ states history, ∀ b ∈ states history,
    a.IsLeader → b.IsLeader → a.currentTerm = b.currentTerm → a.id = b.id

/-- A leader keeps every entry of its log for the rest of its term. -/
def LeaderAppendOnly (history : List Observation) : Prop :=
  (states history).Pairwise fun earlier later =>
    earlier.IsLeader → later.IsLeader → earlier.currentTerm = later.currentTerm →
      ∀ index entry, earlier.Has index entry → later.HasOrCompacted index entry

/-- Two logs that have the same term at an index have the same entries through that index. -/
def LogMatching (history : List Observation) : Prop :=
  ∀ a ∈ states history, ∀ b ∈ states history,
    ∀ last x y, a.Has last x → b.Has last y → x.term = y.term →
      ∀ index ≤ last, ∀ entry, a.Has index entry → b.HasOrCompacted index entry

/--
If a server considers an entry committed, then every leader of a higher term has that entry. For the
paper's wording, take that server to be the leader that committed the entry.
-/
def LeaderCompleteness (history : List Observation) : Prop :=
  ∀ s ∈ states history, ∀ leader ∈ states history,
    leader.IsLeader → s.currentTerm < leader.currentTerm →
      ∀ index ≤ s.commitIndex, ∀ entry, s.Has index entry → leader.HasOrCompacted index entry

variable [Deployment]

/-- The state machine and the client sessions after the entries with indexes 1 through `n`. -/
def replay (entries : Int → Entry) : (n : Nat) → AppliedState
  | 0 => { state := constants.machine.initial, sessions := [] }
  | n + 1 => (applied constants (replay entries n) (entries (n + 1)) (n + 1)).machine

/--
All servers commit and apply one sequence of entries, so no two apply different entries at an index.
Every state machine and every snapshot is the result of a prefix of that sequence.
-/
def StateMachineSafety (history : List Observation) : Prop :=
  ∃ committed : Int → Entry, ∀ s effect, ⟨s, effect⟩ ∈ history →
    (∀ index ≤ s.commitIndex, ∀ entry, s.Has index entry → entry = committed index) ∧
    (∀ e, effect = some e → e._tag = "Apply" →
      e.index = some s.lastApplied ∧ e.entry = some (committed s.lastApplied)) ∧
    s.machine = replay committed s.lastApplied.toNat ∧
    s.snapshot.machine = replay committed s.snapshot.lastIncludedIndex.toNat

end Core
