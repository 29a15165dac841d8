import Clients.Invariant
/-! # `Serves` has every history of `Cluster.lean`, although it runs rules as late as possible -/
open Core
namespace Simulation
variable [Deployment]

/-- The `lazy` host has not yet run the rules at the end of the queue of `host`. -/
def Behind (id sent) (lazy host : Host) := ∃ later reports, host.queue = lazy.queue ++ later ∧
  Waiting id sent lazy.server later reports host.server ∧ lazy.disk = host.disk ∧
  lazy.completed = host.completed + reports

theorem wasSent_sublist {a b : List Observation} (h : a.Sublist b) (m) :
    WasSent a m → WasSent b m :=
  .imp fun _ => .imp_left (h.subset ·)

theorem Behind.next {lazy shown calls id sent before host new} (S : Serves lazy shown calls)
    (listed : id ∈ ids) (more : ∀ m, sent m → WasSent shown m) (B : Behind id sent (lazy id) before)
    (next : Host.Next id sent before host new) : ∃ after extra calls,
      Serves (withHost lazy id after) (shown ++ extra ++ new) calls ∧
        Behind id sent after host := by
  obtain ⟨later, reports, queue, waiting, disk, completed⟩ := B
  have same : withHost lazy id (lazy id) = lazy := by funext x; simp +contextual [withHost]
  have other {lazy : String → Host} {calls after new} (S : Serves lazy shown calls)
      (next : Host.Next id (WasSent shown) (lazy id) after new)
        (h : new ≠ [] ∨ after.completed ≠ (lazy id).completed) :
      Serves (withHost lazy id after) (shown ++ [] ++ new) calls := by
        simpa using S.other listed next h
  have head {step rest effect} (left : List Step) (d) (first : before.queue = step :: rest)
      (go : ∀ (h : Host) rest, h.queue = step :: rest → h.disk = before.disk →
        Host.Next id (WasSent shown) h
          ⟨h.server, left ++ rest, d, h.completed⟩ [⟨step.server, effect⟩]) :
      ∃ after extra calls,
        Serves (withHost lazy id after) (shown ++ extra ++ [⟨step.server, effect⟩]) calls ∧
        Behind id sent after ⟨before.server, left ++ rest, d, before.completed⟩ := by
    cases own : (lazy id).queue <;> rw [own, first] at queue <;> cases queue
    · cases waiting with
      | @run _ label _ _ _ _ allowed result waiting =>
        refine ⟨_, _, _, S.rule listed own ?_ result (go _ [] rfl disk), _,
          _, by simp, waiting, rfl, completed⟩
        cases label <;> first | exact And.imp_left (more _) allowed | exact allowed
      | @report _ _ _ n _ result waiting =>
        have reported := S.other listed (.report (n := before.completed + n) completed result)
          (.inr (by dsimp only; omega))
        rw [List.append_nil, own] at reported
        have := other reported (by rw [withHost_same]; exact go _ [] rfl disk)
          (.inl (List.cons_ne_nil _ _))
        rw [withHost_twice] at this
        exact ⟨_, _, _, this, _, _, by simp, waiting, rfl, rfl⟩
    · exact ⟨_, _, _, other S (go _ _ own disk) (.inl (List.cons_ne_nil _ _)), _,
        _, by simp, waiting, rfl, completed⟩
  cases next with
  | run allowed result =>
    exact ⟨lazy id, [], calls, by simpa [same], _, _, by simp [queue],
      waiting.append (.run allowed result .nil), disk, by dsimp only; omega⟩
  | report _ result =>
    exact ⟨lazy id, [], calls, by simpa [same], _, _, by simp [queue],
      waiting.append (.report result .nil), disk, by dsimp only; omega⟩
  | write pending =>
    exact ⟨_, _, _, other S (.write (disk ▸ pending)) (.inr (by simp)), _, _, queue, waiting,
      congrArg afterWrite disk, by dsimp only; omega⟩
  | crash crashed recovered =>
    exact ⟨_, _, _, other S (.crash (disk ▸ crashed) recovered) (.inl (List.cons_ne_nil _ _)), [],
      0, rfl, .nil, rfl, rfl⟩
  | @perform s e es _ first =>
    exact head [⟨s, es⟩] _ first fun _ _ queue disk => by rw [← disk]; exact .perform queue
  | finish first => exact head [] _ first fun _ _ queue disk => by rw [← disk]; exact .finish queue

theorem serves_of_reachable {hosts history} (h : Reachable hosts history) :
    ∃ lazy shown calls, Serves lazy shown calls ∧ history.Sublist shown ∧
      ∀ id, Behind id (WasSent history) (lazy id) (hosts id) := by
  induction h with
  | start => exact ⟨_, _, _, .start, .slnil, fun _ => ⟨[], 0, rfl, .nil, rfl, rfl⟩⟩
  | @next _ history id _ new _ listed next ih =>
    obtain ⟨lazy, shown, calls, S, sub, all⟩ := ih
    obtain ⟨after, extra, calls, S, B⟩ := (all id).next S listed (wasSent_sublist sub) next
    have mono {id a b} :
        Behind id (WasSent history) a b → Behind id (WasSent (history ++ new)) a b :=
      fun ⟨_, _, queue, waiting, rest⟩ =>
        ⟨_, _, queue, waiting.mono (wasSent_sublist (by simp)), rest⟩
    refine ⟨_, _, _, S, (sub.trans (by simp)).append_right _, fun other => mono ?_⟩
    by_cases same : other = id <;> simp [withHost, same, B, all]

end Simulation
