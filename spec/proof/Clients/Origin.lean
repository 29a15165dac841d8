import Clients.Calls
import Core.Logs
/-!
# No rule invents an entry, a reply or a read

Refinement cannot show this, because the specification may append any command at any time.
This file shows that the rules only copy entries, and keep their indexes. So whatever is claimed of
each entry when it is created also holds in every log and message. `claimsOf` chooses the claims.
-/
open Classical
open Simulation (logOf)
namespace Core
variable [Deployment]
attribute [-simp] Simulation.options_eq

/-- Predicates on entries, snapshot indexes, Apply effects and AnswerRead effects. -/
structure Claims where
  entry : (index : Int) → Entry → Prop
  compacted : (index : Int) → Prop
  reply : (index : Option Int) → Option (Option ClientResponse) → Prop
  read : (term : Int) → (round index : Option Int) → Prop

namespace Claims
variable (K : Claims)

inductive OfLog : Log → Prop
  | start {log : Log} : log.entry = none → OfLog log
  | node {log previous : Log} {e} : log.entry = some e → log.previous = some previous →
    K.entry log.length e → OfLog previous → OfLog log

def OfEntries (after : Int) (es : List Entry) :=
  ∀ (k : Nat) e, es[k]? = some e → K.entry (after + k + 1) e

def OfStore (log : Log) (stored : List Log) (snapshot : Snapshot) :=
  K.OfLog log ∧ (∀ x ∈ stored, K.OfLog x) ∧ K.compacted snapshot.lastIncludedIndex

abbrev OfServer (s : Server) := K.OfStore s.log s.stored s.snapshot

def OfMessage (m : Message) :=
  (m.type = "AppendEntriesRequest" →
    K.OfEntries (Js.present m.prevLogIndex) (Js.present m.entries)) ∧
  (m.type = "InstallSnapshotRequest" → K.compacted (Js.present m.lastIncludedIndex))

def OfEffect (term : Int) (e : Effect) := (∀ m, e.message = some m → K.OfMessage m) ∧
  (e._tag = "Apply" → K.reply e.index e.reply) ∧
    (e._tag = "AnswerRead" → K.read term e.round e.index)

def OfStep (step : Step) :=
  K.OfServer step.server ∧ ∀ e ∈ step.effects, K.OfEffect step.server.currentTerm e

def OfResult (result : Option Step) := ∀ step, result = some step → K.OfStep step

variable {K} {log : Log} {s : Server} {base : Int}

theorem ofLog_append {e} : K.OfLog (append log e) ↔ K.OfLog log ∧ K.entry (log.length + 1) e := by
  refine ⟨fun h => ?_, fun h => .node rfl rfl h.2 h.1⟩
  cases h with
  | start none => cases none
  | node entry previous claim rest => cases entry; cases previous; exact ⟨rest, claim⟩

theorem ofLog_appendAll {es} :
    K.OfLog (appendAll log es) ↔ K.OfLog log ∧ K.OfEntries log.length es := by
  induction es generalizing log with
  | nil => simp [appendAll, OfEntries]
  | cons e es ih =>
    refine (ih (log := append log e)).trans ?_
    rw [ofLog_append, and_assoc, show (append log e).length = log.length + 1 from rfl]
    refine and_congr_right fun _ => ⟨fun ⟨first, rest⟩ k x found => ?_, fun h =>
      ⟨by simpa using h 0 e rfl, fun k x found => cast (by congr 1; omega) (h (k + 1) x found)⟩⟩
    cases k with
    | zero => cases found; simpa
    | succ k => exact cast (by congr 1; omega) (rest k x found)

theorem ofLog_logOf {n t es} : K.OfLog (logOf n t es) ↔ K.OfEntries n (es.map _root_.Entry.ts) :=
  ofLog_appendAll.trans (and_iff_right (.start rfl))

theorem OfEntries.take {n es k} (h : K.OfEntries n es) : K.OfEntries n (es.take k) :=
  fun j e found => h j e (by grind)

theorem OfEntries.drop {n m es} {k : Nat} (h : K.OfEntries n es) (same : m = n + k) :
    K.OfEntries m (es.drop k) :=
  fun j e found => cast (by congr 1; omega) (h (k + j) e (by simpa using found))

/-- The log is well formed, and starts after index `base`. -/
def Linked (base : Int) (log : Log) := ∃ (n t : Nat) (es : _), base = n ∧ log = logOf n t es

theorem OfLog.slice {after last} (h : K.OfLog log) (L : Linked base log) (le : base ≤ after) :
    K.OfEntries after (slice log (after + 1) last) := by
  obtain ⟨n, t, es, rfl, rfl⟩ := L
  rw [Simulation.slice_logOf, List.map_drop, List.map_take]
  exact (ofLog_logOf.1 h).take.drop (by omega)

theorem OfLog.replace {keep es} (h : K.OfLog log) (L : Linked base log) (low : base ≤ keep)
    (high : keep ≤ log.length) (new : K.OfEntries keep es) :
    K.OfLog (appendAll (truncate log keep) es) := by
  obtain ⟨n, t, old, rfl, rfl⟩ := L
  rw [ofLog_appendAll, Simulation.truncate_logOf, ofLog_logOf, List.map_take]
  refine ⟨(ofLog_logOf.1 h).take, cast ?_ new⟩
  congr 1
  simp only [Simulation.length_logOf, List.length_take] at high ⊢
  omega

theorem OfLog.discard {index term} (h : K.OfLog log) (L : Linked base log) (le : base ≤ index) :
    K.OfLog (discardThrough log index term) := by
  unfold discardThrough
  split
  · exact ofLog_appendAll.2 ⟨.start rfl, h.slice L le⟩
  · exact .start rfl

/-- The facts about a server that hold before it runs any rule. -/
structure Ready (K : Claims) (s : Server) : Prop where
  linked : ∀ x ∈ s.log :: s.stored, Linked s.snapshot.lastIncludedIndex x
  indexes : s.snapshot.lastIncludedIndex ≤ s.commitIndex ∧ s.commitIndex ≤ s.log.length
  compacted : K.compacted s.lastApplied
  noLease : s.role._tag = "Leader" → Js.present s.role.leaseWindow ≠ "Open"
  noOp : ∀ n term, K.entry n { term, value := some none }
  configuration : ∀ n term c, K.entry n { term, configuration := some c }
  reply : s.lastApplied < s.commitIndex → K.reply (some (s.lastApplied + 1))
    (some (applied constants s.machine (entryAt s.log (s.lastApplied + 1))
      (s.lastApplied + 1)).reply)
  read : s.role._tag = "Leader" → Js.present s.role.readIndex ≠ 0 → isConfirmed constants s s.role →
    K.read s.currentTerm (some (Js.present s.role.readRound)) (some (Js.present s.role.readIndex))

theorem of_none : K.OfResult none := by simp [OfResult]
theorem of_ite {p : Prop} [Decidable p] {a b} (yes : p → K.OfResult a) (no : ¬ p → K.OfResult b) :
    K.OfResult (if p then a else b) := by split <;> simp [*]
theorem of_taken {es} (server : K.OfServer s) (effects : ∀ e ∈ es, K.OfEffect s.currentTerm e) :
    K.OfResult (taken s es) := by rintro _ ⟨⟩; exact ⟨server, effects⟩

theorem of_withLog {k} (h : K.OfServer s) (new : K.OfLog log) : K.OfServer (withLog k s log) := by
  refine ⟨new, ?_, h.2.2⟩
  have := h.2.1
  simp only [withLog, updated]
  split <;> grind

theorem of_writeLog {k t change} : K.OfEffect t (writeLog k change) := by
  simp only [writeLog]
  split <;> simp [OfEffect, persist]

theorem of_appendEntry {k e} (h : K.OfServer s) (new : K.entry (s.log.length + 1) e) :
    K.OfResult (appendEntry k s e) :=
  of_taken (of_withLog h (ofLog_append.2 ⟨h.1, new⟩)) (by simp [of_writeLog])

theorem of_appendConfiguration {k c} (h : K.OfServer s)
    (new : ∀ n term c, K.entry n { term, configuration := some c }) :
    K.OfResult (appendConfiguration k s c) := by
  refine of_appendEntry ?_ (new ..)
  simp only [withJoiningServers]
  split <;> exact h

theorem Ready.withSnapshot (R : K.Ready s) (h : K.OfServer s) (x : Snapshot)
    (le : s.snapshot.lastIncludedIndex ≤ x.lastIncludedIndex)
      (new : K.compacted x.lastIncludedIndex) :
    K.OfServer (withSnapshot s x) :=
  ⟨h.1.discard (R.linked _ (.head _)) le,
    List.forall_mem_map.2 fun y mem => (h.2.1 y mem).discard (R.linked _ (.tail _ mem)) le, new⟩

theorem findIndex_spec {α} {a : List α} {p} (found : Js.findIndex a p ≠ -1) :
    ∃ k : Nat, Js.findIndex a p = k ∧ (∃ x, p x k) ∧ ∀ j < k, ∃ x, p x j = false := by
  simp only [Js.findIndex] at found ⊢
  split at found
  next within =>
    refine ⟨_, if_pos within, ⟨a.get ⟨_, within⟩, ?_⟩, fun j lt => ⟨a[j], ?_⟩⟩
    · have inRange := Nat.lt_of_lt_of_eq within (List.length_zipIdx (i := 0)).symm
      have holds := List.findIdx_getElem (w := inRange)
      rw [List.getElem_zipIdx] at holds
      simpa using holds
    · simpa using List.not_of_lt_findIdx lt
  · exact absurd rfl found

/-- A follower's first new entry comes after its snapshot, and leaves no gap. -/
theorem firstNew_bounds {m} (found : firstNew m s ≠ -1) :
    0 ≤ firstNew m s ∧ s.snapshot.lastIncludedIndex ≤ Js.present m.prevLogIndex + firstNew m s ∧
      (firstNew m s = 0 ∨ Js.present m.prevLogIndex + firstNew m s ≤
        max s.snapshot.lastIncludedIndex s.log.length) := by
  unfold firstNew at found
  obtain ⟨k, same, ⟨_, new⟩, old⟩ := findIndex_spec found
  replace same : firstNew m s = k := same
  clear found
  simp at new
  cases k with
  | zero => omega
  | succ k =>
    obtain ⟨_, present⟩ := old k (by omega)
    simp [hasEntry] at present
    omega

theorem Ready.accept {k m role} (R : K.Ready s) (h : K.OfServer s) (ok : logMatches m s)
    (new : K.OfEntries (Js.present m.prevLogIndex) (Js.present m.entries)) :
    K.OfServer (acceptRequest k { s with role } m (neededChange m s)) := by
  have := R.indexes
  simp [logMatches] at ok
  simp only [neededChange]
  split
  · exact h
  have := firstNew_bounds (m := m) (s := s) (by grind only)
  refine of_withLog (k := k) h (h.1.replace (R.linked _ (.head _)) ?_ ?_ (new.drop ?_)) <;>
    simp only [Simulation.present_some, Js.position] <;> omega

theorem of_storageEffects {k a b t change} : ∀ e ∈ storageEffects k a b change, K.OfEffect t e := by
  simp only [storageEffects]
  split
  · simp [OfEffect, persist]
  · split <;> simp [of_writeLog]

local macro "effects" : tactic => `(tactic| simp only [↓List.forall_mem_cons, List.not_mem_nil,
  List.cons_append, List.nil_append, OfEffect, OfMessage, persist, send, resetElectionTimer,
  answerRead, LogReplication_respond, Compaction_respond, String.reduceEq, reduceCtorEq,
  Option.some.injEq, forall_eq', false_implies, true_implies, implies_true, and_true, true_and])

/-- Splits a rule into its branches, and closes those that do nothing of interest. -/
local macro "branches " h:ident R:ident : tactic => `(tactic| (
  repeat' with_reducible refine of_ite (fun _ => ?_) (fun _ => ?_)
  all_goals first
    | with_reducible exact of_none
    | (with_reducible refine of_appendConfiguration ?_ ($R).configuration)
    | (with_reducible refine of_appendEntry ?_ ?_)
    | (with_reducible refine of_taken ?_ ?_)
  all_goals try first | with_reducible exact $h | (effects; done) | (split <;> effects <;> done)))

/-- Every rule keeps the claims, if they hold for the sent messages and for its own request. -/
theorem Ready.runRule {label : Label} {id sent} (R : K.Ready s) (h : K.OfServer s)
    (allowed : label.Allowed id sent) (messages : ∀ m, sent m → K.OfMessage m)
    (call : ∀ r e, label.request = some r → r.entry s.currentTerm = some e →
      K.entry (s.log.length + 1) e) : K.OfResult (runRule constants s label) := by
  cases label with dsimp only [Core.runRule]
  | CompleteWrite | Restart => exact allowed.elim
  | ClientRequest | RegisterClient | SessionRequest =>
    dsimp only [ClientRequest, RegisterClient, SessionRequest, appendClientEntry]
    branches h R
    exact call _ _ rfl rfl
  | BecomeLeader => dsimp only [BecomeLeader]; branches h R; exact R.noOp ..
  | AppendEntries =>
    dsimp only [AppendEntries]; branches h R
    · split <;> exact h
    refine List.forall_mem_singleton.2 ⟨?_, by effects⟩
    rintro _ ⟨⟩
    exact ⟨fun _ =>
      h.1.slice (R.linked _ (.head _)) (by grind only [Simulation.present_some]), by simp⟩
  | InstallSnapshot => dsimp only [InstallSnapshot]; branches h R; effects; exact h.2.2
  | ApplyEntry =>
    dsimp only [ApplyEntry]; branches h R
    · exact h
    · split <;> effects <;> exact R.reply (by grind only)
  | TakeSnapshot =>
    dsimp only [TakeSnapshot]; branches h R
    exact R.withSnapshot h _ (by grind only) R.compacted
  | ServeRead =>
    dsimp only [ServeRead]; branches h R
    effects
    apply R.read <;> grind only
  | ServeLeaseRead =>
    dsimp only [ServeLeaseRead]; branches h R
    have := R.noLease
    exfalso
    grind only
  | HandleAppendEntriesRequest =>
    dsimp only [HandleAppendEntriesRequest]; branches h R
    · exact R.accept h (by grind only) ((messages _ allowed.1).1 (by grind only))
    · simp only [List.forall_mem_append]
      exact ⟨⟨of_storageEffects, by effects⟩, by effects⟩
  | HandleInstallSnapshotRequest a =>
    dsimp only [HandleInstallSnapshotRequest]; branches h R
    have := R.indexes
    exact R.withSnapshot h ⟨Js.present a.m.lastIncludedIndex, Js.present a.m.lastIncludedTerm, _, _⟩
      (by grind only) ((messages _ allowed.1).2 (by grind only))
  | _ =>
    dsimp only [Timeout, RequestVote, BecomePreCandidate, RequestPreVote, BecomeCandidate,
      LeaderContactLapsed, QuorumContactLapsed, TransferLeadership, AbortTransfer, TimeoutNow,
      AdvanceCommitIndex, BeginReadRound, LeaseLapsed, AddLearner, RemoveLearner, StartRound,
      ChangeConfiguration, AppendNewConfiguration, AddServer, RemoveServer, StepDown, UpdateTerm,
      HandleRequestVoteRequest, HandleRequestVoteResponse, HandlePreVoteRequest,
      HandlePreVoteResponse, HandleTimeoutNowRequest, HandleAppendEntriesResponse,
      HandleInstallSnapshotResponse, beginElection]
    branches h R

end Core.Claims
