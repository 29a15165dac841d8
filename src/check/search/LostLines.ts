/**
 * Steps that nobody logged, since the logger crashed with its server (`"logMayLoseTail": true`). They
 * are looked for where a line says `Restart`, one more at a time, until what was on disk then fits.
 * Whatever they were, nothing else is left of them: their messages were not sent, because a line is
 * written before its sends.
 */
import { at, type FunctionValue, sameState, type SequenceValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { leads } from './Moves.ts'
import type { SearchNode } from './Path.ts'
import { typeOf } from './Received.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import type { CheckContext } from './Scene.ts'
import { search, type Found } from './Search.ts'
import { lastIncluded, lastIndex, type ServerView } from '../observed/ServerView.ts'
import { isNewer } from './InternalActions.ts'

/** What a Restart line must tell, so that it does not matter which steps were lost. */
export const untold = ({ options }: CheckContext, state: ObservedState = {}) => {
  const { log, logTail, logLength, lastLogIndex, lastLogTerm } = state
  const appliedCounts = options.ConfigurationAppliedLate
  const endsKnown =
    log !== undefined ||
    logTail !== undefined ||
    ((logLength ?? lastLogIndex) !== undefined && lastLogTerm !== undefined)
  const needed: readonly (readonly [name: string, told: boolean])[] = [
    ['currentTerm', state.currentTerm !== undefined],
    ['votedFor', state.votedFor !== undefined],
    ['lastLogIndex and lastLogTerm', endsKnown],
    ['snapshot', !options.Compaction || state.snapshot?.lastIncludedIndex !== undefined],
    ['commitIndex', !appliedCounts || state.commitIndex !== undefined],
    ['lastApplied', !appliedCounts || state.lastApplied !== undefined],
  ]
  return needed.find(([, told]) => !told)?.[0]
}

/** The index of the last entry, as a line tells it that says enough. */
export const lastTold = ({
  log,
  logTail,
  logLength,
  lastLogIndex,
  snapshot,
}: ObservedState): number =>
  logLength ??
  lastLogIndex ??
  (logTail === undefined
    ? (snapshot?.lastIncludedIndex ?? 0) + (log?.length ?? 0)
    : logTail.from - 1 + logTail.entries.length)

/** Whether a server may still come to what was told: terms and snapshots only go on, votes stay. */
const mayLeadTo = (point: SearchNode, told: ObservedState): boolean => {
  const { view } = point
  const { currentTerm = 0, votedFor } = told
  if (view.currentTerm !== currentTerm) return view.currentTerm < currentTerm
  const vote = textOf(view.votedFor) ?? null
  return (
    (vote === null || vote === votedFor) && (!leads(point) || lastIndex(view) <= lastTold(told))
  )
}

/** Whether an AppendEntries may change the log of its receiver. */
const bringsMore = (view: ServerView, m: FunctionValue): boolean => {
  const entries = fieldOf(m, 'entries') as SequenceValue
  const end = (fieldOf(m, 'prevLogIndex') as number) + entries.length
  if (entries.length === 0 || end <= lastIncluded(view)) return false
  return end > lastIndex(view) || at(view.log, end - lastIncluded(view)) !== entries.last
}

/**
 * Whether a message can have changed what is on disk, or who the server is. What is committed is on
 * disk as well where a snapshot may have been taken of it, or what is applied counts; and a leader
 * changes the membership behind what it has committed.
 */
const matters = ({ options }: CheckContext, view: ServerView, m: FunctionValue): boolean => {
  if (isNewer(m, { view })) return true
  if ((fieldOf(m, 'term') as number) < view.currentTerm) return false
  const type = typeOf(m)
  if (options.Compaction || options.ConfigurationAppliedLate) return true
  if (type === 'AppendEntriesRequest') return bringsMore(view, m)
  return type !== 'AppendEntriesResponse' || options.JointConsensus || options.SingleServerChanges
}

/** Every state that one step more leads to, and what is left of the effort. */
const oneStepMore = (
  scene: CheckContext,
  i: Value,
  state: State,
  restart: TraceLine,
  limit: number,
): Found => {
  const view = scene.viewOf(state, i)
  const messages = scene.sent.snapshotsTo(i).filter((m) => matters(scene, view, m))
  let left = limit
  scene.sent.to(i, (m) => {
    if (matters(scene, view, m)) messages.push(m)
    return --left > 0
  })
  return search(scene, [state], { server: restart.server }, left, { messages, shownBy: restart })
}

/**
 * The ways to explain a Restart line that no logged step leads to.
 *
 * @param states those that the server may have been in at its last line
 * @param limit action instances and messages that may be tried
 */
export const searchLostLines = (
  scene: CheckContext,
  states: readonly State[],
  restart: TraceLine,
  limit: number,
): Found => {
  const i = scene.vocabulary.server(restart.server)
  const told = restart.state ?? {}
  const reached = [...states]
  let found: Found = search(scene, states, restart, limit)
  let left = found.left
  // What is reached on the way is looked at in turn, so the shortest tails come first.
  for (const state of reached) {
    if (found.points.length > 0 || left <= 0) break
    const step = oneStepMore(scene, i, state, restart, left)
    left = step.left
    const fresh = step.points
      .filter((point) => mayLeadTo(point, told))
      .map((point) => point.state)
      .filter((next) => !reached.some((known) => sameState(known, next)))
    reached.push(...fresh)
    if (fresh.length === 0) continue
    const tried = search(scene, fresh, restart, left)
    left = tried.left
    if (tried.points.length > 0) found = tried
  }
  return { ...found, left, limitReached: found.points.length === 0 && left <= 0 }
}
