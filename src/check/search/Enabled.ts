/** Whether a server can take an input: asked before the input is given, not after it was logged. */
import type { ActionName } from '../../raft/Actions.ts'
import type { ServerId } from '../../raft/Server.ts'
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { ObservedState } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { named } from './Inputs.ts'
import { chain, commitAnything } from './Moves.ts'
import { matchesState } from '../observed/Observation.ts'
import type { SearchNode } from './Path.ts'
import { candidates, handlerOf, typeOf } from './Received.ts'
import { attempt, huntFor, pointAt, receive, type LineSearch, type CheckContext } from './Scene.ts'
import { closure, contacts } from './InternalActions.ts'

/** In all states that fit what was observed of the server, in some of them, or in none. */
export type Enabledness = 'always' | 'sometimes' | 'never'

/** An input as a line names it before the step: without what comes of it. */
export type Wanted = Pick<TraceLine, 'server' | 'args' | 'message'> & {
  readonly action: ActionName
}

/** A later term is taken first, unless the message is disregarded, term and all. */
const receives = (
  hunt: LineSearch,
  point: SearchNode,
  m: FunctionValue,
  name: ActionName,
  { does }: Asking,
): readonly SearchNode[] => {
  const taken = receive(hunt, point, 'UpdateTerm', m)
  if (name === 'UpdateTerm') return taken
  const begins = does.has('UpdateTerm') && taken.length > 0 ? taken : [point]
  return chain(begins, (at) => receive(hunt, at, handlerOf(typeOf(m)), m))
}

/** What reads or replaces the applied entries, and may wait for more of them to be applied. */
const restsOnApplied: ReadonlySet<ActionName> = new Set([
  'TakeSnapshot',
  'ServeRead',
  'ServeLeaseRead',
])

/** How an input is asked for. */
export interface Asking {
  /** What the server showed of itself last, behind which it has done nothing. */
  readonly shown: ObservedState
  /** The actions that it takes by itself within a step. */
  readonly does: ReadonlySet<ActionName>
}

/** An election timeout is longer than contact lasts: who counts that by itself has lost it. */
const withoutContact = (
  hunt: LineSearch,
  point: SearchNode,
  { does }: Asking,
): readonly SearchNode[] =>
  does.has('LeaderContactLapsed') ? contacts(hunt, point, undefined) : [point]

/** Whether the point itself can take the input; `sometimes`: if it has applied more than is known. */
const canTake = (
  hunt: LineSearch,
  start: SearchNode,
  { action }: Wanted,
  m: FunctionValue | undefined,
  asking: Asking,
): Enabledness => {
  const byName = (point: SearchNode) => named(hunt, point, action, m).length > 0
  if (m !== undefined)
    return receives(hunt, start, m, action, asking).length > 0 ? 'always' : 'never'
  if (!restsOnApplied.has(action))
    return withoutContact(hunt, start, asking).some(byName) ? 'always' : 'never'
  if (attempt(hunt, start, action).length > 0) return 'always'
  return asking.shown.lastApplied === undefined && byName(start) ? 'sometimes' : 'never'
}

/**
 * @param states those that fit what was observed of the server so far
 */
export const enabledness = (
  scene: CheckContext,
  states: readonly State[],
  wanted: Wanted,
  asking: Asking,
  limit: number,
): Enabledness => {
  const hunt = huntFor(scene, wanted, limit)
  const [m] =
    wanted.message === undefined
      ? []
      : candidates(hunt, wanted.message, []).map(({ message }) => message)
  if (wanted.message !== undefined && m === undefined) return 'never'
  const points = states
    .flatMap((state) => closure(hunt, pointAt(hunt, state)))
    .filter((point) => {
      const configuration = () => scene.configurations.of(point)
      return matchesState({ view: point.view, configuration }, asking.shown)
    })
  const answers = new Set(points.map((point) => canTake(hunt, point, wanted, m, asking)))
  const [only] = answers
  if (only === undefined) return 'never'
  return answers.size === 1 && hunt.effort.left > 0 ? only : 'sometimes'
}

/** By internal action, the variables of which one tells whether it was taken. */
const tellingOf: Partial<Record<ActionName, readonly (keyof ObservedState)[]>> = {
  BecomeCandidate: ['role'],
  BecomeLeader: ['role'],
  StepDown: ['role'],
  AdvanceCommitIndex: ['commitIndex'],
  AppendNewConfiguration: ['log', 'logTail', 'logLength', 'lastLogIndex'],
  ApplyEntry: ['lastApplied'],
  ServeRead: ['readIndex'],
}

const takes = (hunt: LineSearch, point: SearchNode, name: ActionName): readonly SearchNode[] =>
  name === 'AdvanceCommitIndex' ? commitAnything(hunt, point) : attempt(hunt, point, name)

/**
 * The internal actions that a server does by itself, could still take in every state that fits, and
 * showed that it has not.
 */
export const leftUndone = (
  scene: CheckContext,
  states: readonly State[],
  server: ServerId,
  { shown, does }: Asking,
  limit: number,
): readonly ActionName[] => {
  const hunt = huntFor(scene, { server }, limit)
  const points = states.map((state) => pointAt(hunt, state))
  return [...does]
    .filter((name) => tellingOf[name]?.some((variable) => shown[variable] !== undefined))
    .filter((name) => points.every((point) => takes(hunt, point, name).length > 0))
}
