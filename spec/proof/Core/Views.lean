import Core.Logs
import Core.Network
import Core.PeerMaps
/-!
# The relation between a TypeScript server and the specification's variables

A `View` describes one server. `View.ts` turns it into the TypeScript value, `View.disk` into the
contents of its disk, and `specOf` turns the views of all servers into a state of the specification.
Only a leader's state differs between the two sides, and `Tracks` says how.
-/
open Tla Classical Raft
open Core (constants ids)
noncomputable section
namespace Simulation
variable [Core.Deployment]

/-- A leader's state. The defaults are the specification's values for all other roles. -/
structure Progress where
  nextIndex : Node → Nat := fun _ => 1
  (matchIndex snapshotOffset roundEnd : Node → Nat := fun _ => 0)
  transferTarget : Option Node := none
  (readRound readIndex : Nat := 0)
  readAcks : Set Node := ∅
  (leaseWindow tsLeaseWindow : String := "Closed")
  (tsNextIndex tsMatchIndex tsSnapshotOffset tsRoundEnd : Js.Record Int := [])
  /-- The keys of the four TypeScript objects. -/
  peers : Set Node := ∅
  /-- The index after the last entry that the leader had when it was elected. -/
  termStart : Nat := 0

inductive Role
  | follower (heard : Prop)
  | preCandidate (votes : Set Node)
  | candidate (votes : Set Node) (transfer : Prop)
  | leader (progress : Progress)

namespace Role

def tag : Role → String
  | follower _ => "Follower" | preCandidate _ => "PreCandidate"
  | candidate .. => "Candidate" | leader _ => "Leader"
def heard : Role → Prop | follower heard => heard | _ => False
def votes : Role → Set Node | preCandidate votes | candidate votes _ => votes | _ => ∅
def transfer : Role → Prop | candidate _ transfer => transfer | _ => False
def progress : Role → Progress | leader progress => progress | _ => {}

def ts : Role → Core.Role
  | follower heard => { _tag := "Follower", heardFromLeader := decide heard }
  | preCandidate votes => { _tag := "PreCandidate", votesGranted := names votes }
  | candidate votes transfer =>
    { _tag := "Candidate", votesGranted := names votes, leadershipTransfer := decide transfer }
  | leader p =>
    { _tag := "Leader", nextIndex := p.tsNextIndex, matchIndex := p.tsMatchIndex,
      snapshotOffset := p.tsSnapshotOffset, roundEnd := p.tsRoundEnd,
      transferTarget := some (p.transferTarget.map name), readRound := some p.readRound,
      readIndex := some p.readIndex, readAcks := names p.readAcks, leaseWindow := p.tsLeaseWindow }

-- These equations apply only once the role is known.
attribute [simp] tag.eq_1 tag.eq_2 tag.eq_3 tag.eq_4 ts.eq_1 ts.eq_2 ts.eq_3 ts.eq_4
  heard.eq_1 heard.eq_2 votes.eq_1 votes.eq_2 votes.eq_3 transfer.eq_1 transfer.eq_2
  progress.eq_1 progress.eq_2

variable {role : Role}
@[simp] theorem ts_tag : role.ts._tag = role.tag := by cases role <;> rfl
theorem of_leader (h : role.tag = "Leader") : ∃ p, role = leader p := by cases role <;> simp_all
theorem progress_eq (h : role.tag ≠ "Leader") : role.progress = {} := by cases role <;> simp_all

end Role

structure View where
  (currentTerm commitIndex lastApplied : Nat)
  votedFor : Option Node
  role : Role
  log : List Entry
  /-- With AsynchronousStorage, all of `stored` but its last element, which is `log`. -/
  earlier : List (List Entry)
  snapshot : Snapshot
  incoming : Option PartialSnapshot
  machine : Machine

/-- The configuration after `entries`, if it was `before` at their start. -/
def configurationIn (before : Configuration) (entries : List Entry) : Configuration :=
  entries.foldl (fun old entry => if IsConfigurationEntry entry then entry.configuration else old)
    before

namespace View
variable (v : View)

/-- The linked log that continues after the server's snapshot. -/
@[simp] abbrev link := logOf v.snapshot.lastIncludedIndex v.snapshot.lastIncludedTerm

@[simp] abbrev lastIndex := v.snapshot.lastIncludedIndex + v.log.length

def stored := if AsynchronousStorage then v.earlier ++ [v.log] else []

def termAt (k : Nat) := termOf v.snapshot.lastIncludedTerm v.log (k - v.snapshot.lastIncludedIndex)

def configurationAt (k : Nat) :=
  configurationIn v.snapshot.configuration (v.log.take (k - v.snapshot.lastIncludedIndex))

/-- The index whose configuration the server uses. -/
def effectiveIndex := if ConfigurationAppliedLate then v.lastApplied else v.lastIndex

def configuration := v.configurationAt v.effectiveIndex

def ts (i : Node) : Core.Server where
  id := name i
  currentTerm := v.currentTerm
  votedFor := v.votedFor.map name
  role := v.role.ts
  log := v.link v.log
  stored := v.stored.map v.link
  snapshot := v.snapshot.ts
  incoming := v.incoming.map (·.ts)
  commitIndex := v.commitIndex
  lastApplied := v.lastApplied
  machine := v.machine.ts

/-- The contents that the server's effects so far must have given its disk. -/
def disk : Core.Disk where
  currentTerm := v.currentTerm
  votedFor := v.votedFor.map name
  log := v.link (v.stored.headD v.log)
  stored := v.stored.map v.link
  snapshot := v.snapshot.ts
  commitIndex := if ConfigurationAppliedLate then v.commitIndex else v.snapshot.lastIncludedIndex
  lastApplied := if ConfigurationAppliedLate then v.lastApplied else v.snapshot.lastIncludedIndex
  machine := if ConfigurationAppliedLate then v.machine.ts else v.snapshot.machine.ts

variable {v} {i : Node}

@[simp] theorem ts_fields : (v.ts i).id = name i ∧ (v.ts i).currentTerm = v.currentTerm ∧
    (v.ts i).votedFor = v.votedFor.map name ∧ (v.ts i).role = v.role.ts ∧
    (v.ts i).log = v.link v.log ∧ (v.ts i).stored = v.stored.map v.link ∧
    (v.ts i).snapshot = v.snapshot.ts ∧ (v.ts i).incoming = v.incoming.map (·.ts) ∧
    (v.ts i).commitIndex = v.commitIndex ∧ (v.ts i).lastApplied = v.lastApplied ∧
    (v.ts i).machine = v.machine.ts := by
  and_intros <;> rfl

/-- An update of other fields does not change `stored`. -/
@[simp] theorem stored_update {term commit applied vote role snapshot incoming machine} :
    stored ⟨term, commit, applied, vote, role, v.log, v.earlier, snapshot, incoming, machine⟩ =
      v.stored := (rfl)

end View

@[simp] theorem snapshot_fields {x : Snapshot} : x.ts.lastIncludedIndex = x.lastIncludedIndex ∧
    x.ts.lastIncludedTerm = x.lastIncludedTerm ∧ x.ts.configuration = x.configuration.ts ∧
    x.ts.machine = x.machine.ts := ⟨rfl, rfl, rfl, rfl⟩

/-- The TypeScript state of leader `i` stands for the specification's. -/
structure Tracks (i : Node) (v : View) (p : Progress) : Prop where
  /--
  The two values of nextIndex are equal, or both are compacted, so that the peer gets the snapshot
  either way. They differ for a server that joins after the start of the term was compacted.
  -/
  nextIndex : ∃ next, Stores p.tsNextIndex p.peers next ∧ ∀ j, j ∈ p.peers → 0 < next j ∧
    max (next j) v.snapshot.lastIncludedIndex = max (p.nextIndex j) v.snapshot.lastIncludedIndex
  matchIndex : Stores p.tsMatchIndex p.peers p.matchIndex
  snapshotOffset : Stores p.tsSnapshotOffset p.peers p.snapshotOffset
  roundEnd : Stores p.tsRoundEnd p.peers p.roundEnd
  notItself : i ∉ p.peers
  /-- The leader tracks the members of its effective configuration, and of every later one. -/
  members : ∀ k, v.effectiveIndex ≤ k → ∀ j, j ∈ Members (v.configurationAt k) → j ≠ i → j ∈ p.peers
  transferTarget : ∀ j, p.transferTarget = some j → j ∈ p.peers
  /-- For any other server, the specification still has the values from the election. -/
  untracked : ∀ j, j ∉ p.peers → j ≠ i → p.nextIndex j = p.termStart ∧ p.matchIndex j = 0 ∧
    p.snapshotOffset j = 0 ∧ p.roundEnd j = 0
  termStart : JointConsensus ∨ SingleServerChanges → p.termStart ≤ v.lastIndex + 1 ∧
    0 < p.termStart ∧ ∀ k, v.snapshot.lastIncludedIndex ≤ k → k ≤ v.lastIndex →
      if k < p.termStart then v.termAt k < v.currentTerm else v.termAt k = v.currentTerm
  noRounds : ¬ CatchUp → ∀ j, p.roundEnd j = 0
  /--
  In the specification, a lease lapses as soon as it opens. The specification's assumption about
  clocks therefore always holds, and the theorems do not need it.
  -/
  leaseWindow : p.leaseWindow = if p.tsLeaseWindow = "GivenUp" then "GivenUp" else "Closed"
  noLease : ¬ LeaseRead → p.tsLeaseWindow = "Closed"

/-- The invariant that each rule must preserve. All others come from the specification's proof. -/
structure Coherent (i : Node) (v : View) : Prop where
  tracks : ∀ {p}, v.role = .leader p → Tracks i v p
  compaction : 0 < v.snapshot.lastIncludedIndex → Compaction

/-- The state with the servers `w`, the network `c` and empty history variables. -/
def specOf (w : Node → View) (c : Counts) : State where
  messages := c.bag
  currentTerm i := (w i).currentTerm
  votedFor i := (w i).votedFor
  log i := (w i).log
  stored i := (w i).stored
  snapshot i := (w i).snapshot
  commitIndex i := (w i).commitIndex
  lastApplied i := (w i).lastApplied
  machine i := (w i).machine
  incoming i := (w i).incoming.getD NoIncomingSnapshot
  role i := (w i).role.tag
  heardFromLeader i := (w i).role.heard
  votesGranted i := (w i).role.votes
  leadershipTransfer i := (w i).role.transfer
  nextIndex i := mapOf i (w i).role.progress.nextIndex
  matchIndex i := mapOf i (w i).role.progress.matchIndex
  snapshotOffset i := mapOf i (w i).role.progress.snapshotOffset
  roundEnd i := mapOf i (w i).role.progress.roundEnd
  transferTarget i := (w i).role.progress.transferTarget
  readRound i := (w i).role.progress.readRound
  readIndex i := (w i).role.progress.readIndex
  readAcks i := (w i).role.progress.readAcks
  leaseWindow i := (w i).role.progress.leaseWindow
  leaders := ∅
  committed := []
  readsNeed _ := 0
  pastLeaders := ∅
  pastFollowers := ∅

/-- The state in which server `i` is `v`, and the others are as in `w`. -/
def stateAt (w : Node → View) (i : Node) (v : View) (c : Counts) := specOf (put w i v) c

/-- Stands for the other servers' variables, which a step of one server leaves alone. -/
def others (w : Node → View) := specOf w ⟨fun _ => 0⟩

@[simp] theorem stateAt_variables {w i v c} :
    (stateAt w i v c).messages = c.bag ∧
    (stateAt w i v c).currentTerm = put (others w).currentTerm i v.currentTerm ∧
    (stateAt w i v c).votedFor = put (others w).votedFor i v.votedFor ∧
    (stateAt w i v c).log = put (others w).log i v.log ∧
    (stateAt w i v c).stored = put (others w).stored i v.stored ∧
    (stateAt w i v c).snapshot = put (others w).snapshot i v.snapshot ∧
    (stateAt w i v c).commitIndex = put (others w).commitIndex i v.commitIndex ∧
    (stateAt w i v c).lastApplied = put (others w).lastApplied i v.lastApplied ∧
    (stateAt w i v c).machine = put (others w).machine i v.machine ∧
    (stateAt w i v c).incoming = put (others w).incoming i (v.incoming.getD NoIncomingSnapshot) ∧
    (stateAt w i v c).role = put (others w).role i v.role.tag ∧
    (stateAt w i v c).heardFromLeader = put (others w).heardFromLeader i v.role.heard ∧
    (stateAt w i v c).votesGranted = put (others w).votesGranted i v.role.votes ∧
    (stateAt w i v c).leadershipTransfer = put (others w).leadershipTransfer i v.role.transfer ∧
    (stateAt w i v c).nextIndex = put (others w).nextIndex i (mapOf i v.role.progress.nextIndex) ∧
    (stateAt w i v c).matchIndex =
      put (others w).matchIndex i (mapOf i v.role.progress.matchIndex) ∧
    (stateAt w i v c).snapshotOffset =
      put (others w).snapshotOffset i (mapOf i v.role.progress.snapshotOffset) ∧
    (stateAt w i v c).roundEnd = put (others w).roundEnd i (mapOf i v.role.progress.roundEnd) ∧
    (stateAt w i v c).transferTarget =
      put (others w).transferTarget i v.role.progress.transferTarget ∧
    (stateAt w i v c).readRound = put (others w).readRound i v.role.progress.readRound ∧
    (stateAt w i v c).readIndex = put (others w).readIndex i v.role.progress.readIndex ∧
    (stateAt w i v c).readAcks = put (others w).readAcks i v.role.progress.readAcks ∧
    (stateAt w i v c).leaseWindow = put (others w).leaseWindow i v.role.progress.leaseWindow := by
  refine ⟨rfl, ?_⟩
  and_intros <;> funext j <;> simp only [stateAt, others, specOf, put] <;> split <;> simp only [*]

end Simulation
