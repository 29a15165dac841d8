import Core.Settings
/-! # Well-formed messages, and the network as a count of each message -/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment]

/-- The type of a message, with exactly the fields that belong to that type. -/
inductive Body
  | requestVote (lastLogIndex lastLogTerm : Nat) (leadershipTransfer : Prop)
  | vote (granted : Prop)
  | requestPreVote (lastLogIndex lastLogTerm : Nat)
  | preVote (granted : Prop)
  | timeoutNow
  | append (prevLogIndex prevLogTerm : Nat) (entries : List Entry) (leaderCommit readRound : Nat)
  | appended (success : Prop) (matchIndex conflictTerm conflictIndex readRound : Nat)
  | install (enabled : Compaction) (lastIndex lastTerm : Nat) (configuration : Configuration)
    (offset : Nat) (data : List Chunk) (done : Prop)
  | installed (lastIndex offset : Nat) (done : Prop)

/-- The specification's message with this body. -/
def Body.message (source dest : Node) (term : Nat) : Body → Message
  | .requestVote index last transfer =>
    { type := "RequestVoteRequest", source, dest, term, lastLogIndex? := index,
      lastLogTerm? := last, leadershipTransfer? := transfer }
  | .vote granted => { type := "RequestVoteResponse", source, dest, term, voteGranted? := granted }
  | .requestPreVote index last =>
    { type := "PreVoteRequest", source, dest, term, lastLogIndex? := index, lastLogTerm? := last }
  | .preVote granted => { type := "PreVoteResponse", source, dest, term, voteGranted? := granted }
  | .timeoutNow => { type := "TimeoutNowRequest", source, dest, term }
  | .append index last entries commit round =>
    { type := "AppendEntriesRequest", source, dest, term, prevLogIndex? := index,
      prevLogTerm? := last, entries? := entries, leaderCommit? := commit, readRound? := round }
  | .appended success matched last index round =>
    { type := "AppendEntriesResponse", source, dest, term, success? := success,
      matchIndex? := matched, conflictTerm? := last, conflictIndex? := index, readRound? := round }
  | .install _ index last configuration offset data done =>
    { type := "InstallSnapshotRequest", source, dest, term, lastIncludedIndex? := index,
      lastIncludedTerm? := last, configuration? := configuration, offset? := offset, data? := data,
      done? := done }
  | .installed index offset done =>
    { type := "InstallSnapshotResponse", source, dest, term, lastIncludedIndex? := index,
      offset? := offset, done? := done }

variable {m reply : Message}

@[simp] theorem ts_envelope : m.ts.type = m.type ∧ m.ts.source = name m.source ∧
    m.ts.dest = name m.dest ∧ m.ts.term = m.term := ⟨rfl, rfl, rfl, rfl⟩

/-- TypeScript reads the same value as the specification from each field of a message's type. -/
structure Fields (m : Message) : Prop where
  lastLog : m.type = "RequestVoteRequest" ∨ m.type = "PreVoteRequest" →
    m.ts.lastLogIndex = some ↑m.lastLogIndex ∧ m.ts.lastLogTerm = some ↑m.lastLogTerm
  leadershipTransfer : m.type = "RequestVoteRequest" →
    m.ts.leadershipTransfer = some (decide m.leadershipTransfer)
  voteGranted : m.type = "RequestVoteResponse" ∨ m.type = "PreVoteResponse" →
    m.ts.voteGranted = some (decide m.voteGranted)
  append : m.type = "AppendEntriesRequest" →
    m.ts.prevLogIndex = some ↑m.prevLogIndex ∧ m.ts.prevLogTerm = some ↑m.prevLogTerm ∧
    m.ts.entries = some (m.entries.map Entry.ts) ∧ m.ts.leaderCommit = some ↑m.leaderCommit ∧
    m.ts.readRound = some ↑m.readRound
  appended : m.type = "AppendEntriesResponse" →
    m.ts.success = some (decide m.success) ∧ m.ts.matchIndex = some ↑m.matchIndex ∧
    m.ts.conflictTerm = some ↑m.conflictTerm ∧ m.ts.conflictIndex = some ↑m.conflictIndex ∧
    m.ts.readRound = some ↑m.readRound
  install : m.type = "InstallSnapshotRequest" → Compaction ∧
    m.ts.lastIncludedIndex = some ↑m.lastIncludedIndex ∧
    m.ts.lastIncludedTerm = some ↑m.lastIncludedTerm ∧
    m.ts.configuration = some m.configuration.ts ∧ m.ts.offset = some ↑m.offset ∧
    m.ts.data = some (m.data.map Chunk.ts) ∧ m.ts.done = some (decide m.done)
  installed : m.type = "InstallSnapshotResponse" →
    m.ts.lastIncludedIndex = some ↑m.lastIncludedIndex ∧ m.ts.offset = some ↑m.offset ∧
    m.ts.done = some (decide m.done)

theorem Body.fields (body : Body) {source dest term} : Fields (body.message source dest term) := by
  cases body <;> constructor <;> intro type <;>
    first | (simp [message] at type; done) | and_intros <;> first | rfl | assumption

/-- The number of copies of each message that are in flight. -/
structure Counts where
  copies : Message → Nat

/-- The value of the specification's variable `messages`. -/
def Counts.bag (c : Counts) : Map Message Nat :=
  ⟨fun m => if c.copies m = 0 then none else some (c.copies m)⟩

def Counts.add (c : Counts) (m : Message) : Counts :=
  ⟨fun other => if other = m then c.copies other + 1 else c.copies other⟩

/-- Message `m` is in flight, and has all the fields of its type. -/
structure Counts.Has (c : Counts) (m : Message) : Prop extends Fields m where
  inFlight : 0 < c.copies m

variable {c : Counts}

@[simp] theorem mem_bag : m ∈ domain c.bag ↔ 0 < c.copies m := by
  simp [domain, Counts.bag, Nat.pos_iff_ne_zero]

@[simp] theorem add_self : 0 < (c.add m).copies m := by simp [Counts.add]

@[simp] theorem withMessage_bag : WithMessage m c.bag = (c.add m).bag := by
  simp only [WithMessage, mem_bag]
  split <;> simp only [except, app, Map.merge, Map.single, Counts.bag, Counts.add, Map.mk.injEq] <;>
    funext x <;> by_cases x = m <;> by_cases c.copies x = 0 <;> simp_all

@[simp] theorem withoutMessage_bag : WithoutMessage m (c.add m).bag = c.bag := by
  have count : app (c.add m).bag m = c.copies m + 1 := by simp [app, Counts.bag, Counts.add]
  simp only [WithoutMessage, count, function, mem_sdiff, mem_bag]
  split <;> simp only [except, app, Counts.bag, Counts.add, Map.mk.injEq] <;>
    funext x <;> by_cases x = m <;> by_cases c.copies x = 0 <;> simp_all [Nat.pos_iff_ne_zero]

@[simp] theorem reply_bag : WithoutMessage m ((c.add m).add reply).bag = (c.add reply).bag := by
  have swapped : (c.add m).add reply = (c.add reply).add m := by
    simp only [Counts.add, Counts.mk.injEq]
    funext x
    grind
  rw [swapped, withoutMessage_bag]

end Simulation
