/**
 * Which behaviours of the specification a line can stand for.
 *
 * A line is a path of actions of one server: internal actions that nobody logged, at most one input
 * (a message handled after its term was taken, a timeout, a client's request, a restart), internal
 * actions again, then sends. Where the line gives `actions`, the path from the input on is exactly
 * that, each of them once or more in a row. What was observed directs the search: an internal
 * action is taken when an observation asks for it, and only if no path is found that way are all of
 * them tried.
 */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import { isSend, namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { exceedsLog } from './Answers.ts'
import { anyInput, named } from './Inputs.ts'
import {
  advanceCommitIndex,
  applyEntries,
  applyInARow,
  campaigns,
  chain,
  leads,
  namedSend,
  preCampaigns,
  sendsOf,
} from './Moves.ts'
import { withNextIndex } from './NextIndex.ts'
import { matchesState } from '../observed/Observation.ts'
import type { Mismatch, SearchNode } from './Path.ts'
import { candidates, handlerOf, mayHideMessage, receivedBy, typeOf } from './Received.ts'
import { attempt, huntFor, pointAt, receive, type LineSearch, type CheckContext } from './Scene.ts'
import type { MessageType } from '../../trace/Variables.ts'
import { afterSends, beforeInput, closure, contacts, isNewer } from './InternalActions.ts'

export interface Found {
  /** The ways to explain the line, one for each state that they lead to. */
  readonly points: readonly SearchNode[]
  /** The message that was received is not known to have been sent. */
  readonly unchecked: boolean
  /** What stood in the way of the paths that were tried. */
  readonly obstacles: readonly Mismatch[]
  readonly limitReached: boolean
  /** How many action instances could still have been tried. */
  readonly left: number
  /** How many of the messages sent can be the one received. */
  readonly messages: number
  /** The messages that can be the one received, if the line received any for certain. */
  readonly received: readonly FunctionValue[]
}

export const nothingFound: Found = {
  points: [],
  unchecked: false,
  obstacles: [],
  limitReached: false,
  left: 0,
  messages: 0,
  received: [],
}

type Message = FunctionValue | undefined

const sendsAny = ({ unexplained = [] }: SearchNode, type: MessageType): boolean =>
  unexplained.some((m) => 'type' in m && m.type === type)

/** A candidate leads where the line says so, or sends what only a leader sends. */
const becomesLeader = (hunt: LineSearch, point: SearchNode): SearchNode => {
  if (!campaigns(point)) return point
  const role = hunt.line.state?.role
  const wanted =
    role === 'Leader' || (role === undefined && sendsAny(point, 'AppendEntriesRequest'))
  const [leader] = wanted ? attempt(hunt, point, 'BecomeLeader') : []
  return leader ?? point
}

/** The same of a pre-candidate that begins its election. */
const becomes = (hunt: LineSearch, point: SearchNode): SearchNode => {
  const wanted =
    preCampaigns(point) &&
    (hunt.line.state?.role === 'Candidate' || sendsAny(point, 'RequestVoteRequest'))
  const [candidate] = wanted ? attempt(hunt, point, 'BecomeCandidate') : []
  return becomesLeader(hunt, candidate ?? point)
}

/** A leader commits where commitIndex, lastApplied or a message that it sends says so. */
const commits = (hunt: LineSearch, point: SearchNode): readonly SearchNode[] => {
  if (!leads(point)) return [point]
  const { commitIndex, lastApplied = 0 } = hunt.line.state ?? {}
  const told = (point.unexplained ?? []).map((m) =>
    'leaderCommit' in m ? (m.leaderCommit ?? 0) : 0,
  )
  const goal = commitIndex ?? Math.max(0, ...told)
  if (goal > point.view.commitIndex) {
    const [committed] = attempt(hunt, point, 'AdvanceCommitIndex', goal)
    return [committed ?? point]
  }
  if (commitIndex !== undefined || lastApplied <= point.view.commitIndex) return [point]
  return advanceCommitIndex(hunt, point).filter(({ view }) => view.commitIndex >= lastApplied)
}

const applies = (hunt: LineSearch, point: SearchNode): SearchNode => {
  const goal = hunt.line.state?.lastApplied ?? 0
  const [applied] = goal > point.view.lastApplied ? applyEntries(hunt, point) : []
  return applied ?? point
}

/** Reads are answered where the line shows that none waits. */
const serves = (hunt: LineSearch, point: SearchNode): SearchNode => {
  const [served] =
    hunt.line.state?.readIndex === 0 && point.view.readIndex > 0
      ? named(hunt, point, 'ServeRead', undefined)
      : []
  return served ?? point
}

/** Takes the internal actions that an observation asks for. */
const settle = (hunt: LineSearch, point: SearchNode): readonly SearchNode[] =>
  commits(hunt, becomes(hunt, point)).map((committed) => serves(hunt, applies(hunt, committed)))

const sendsMore = (hunt: LineSearch, { actions, unexplained = [] }: SearchNode): void => {
  hunt.effort.obstacles.push({ _tag: 'SendsMore', actions, observed: unexplained })
}

/** One action more, which explains the next observed send. */
const sendsNext = (
  hunt: LineSearch,
  point: SearchNode,
  next: ObservedMessage,
): readonly SearchNode[] => {
  const type = 'type' in next ? next.type : undefined
  const before = hunt.effort.obstacles.length
  const reached = sendsOf(hunt, point, type)
  if (reached.length === 0 && hunt.effort.obstacles.length === before) sendsMore(hunt, point)
  return reached
}

/**
 * Explains every observed send that is left. One after the other, not one within the other: a line
 * may have more of them than calls fit on the stack.
 */
const sends = (
  hunt: LineSearch,
  start: SearchNode,
  before: (point: SearchNode) => readonly SearchNode[] = (point) => [point],
): readonly SearchNode[] => {
  const done: SearchNode[] = []
  const open = [start]
  for (let point = open.pop(); point !== undefined; point = open.pop()) {
    const [next] = point.unexplained ?? []
    if (next === undefined) done.push(point)
    else
      for (const ready of before(point).toReversed())
        for (const reached of sendsNext(hunt, ready, next).toReversed()) open.push(reached)
  }
  return done
}

/** Whether the sends of the line tell that the leader went on by itself between them. */
const committedBetweenSends = ({ line }: LineSearch): boolean =>
  new Set((line.sent ?? []).flatMap((m) => ('leaderCommit' in m ? (m.leaderCommit ?? []) : [])))
    .size > 1

/** A step that sends, goes on by itself, and sends again: what it does behind the input comes in any order. */
const sendsInTurns = (hunt: LineSearch, start: SearchNode): readonly SearchNode[] => {
  const { obstacles } = hunt.effort
  const met = obstacles.length
  const sent = sends(hunt, start, (point) => closure(hunt, point))
  const settled = chain(sent, (point) => settle(hunt, point))
  obstacles.splice(met)
  return settled
}

/** The point with the nextIndex that the line shows, where a leader may have moved it there. */
const asObserved = (hunt: LineSearch, point: SearchNode): SearchNode => {
  if (!hunt.scene.isNextIndexFree) return point
  const shown = Object.entries(hunt.line.state?.nextIndex ?? {})
  return withNextIndex(
    hunt,
    point,
    shown.map(([j, N]) => [hunt.scene.vocabulary.server(j), N]),
  )
}

/** Whether the path explains the whole of the line. */
const fits = (hunt: LineSearch, point: SearchNode): boolean => {
  if ((point.unexplained ?? []).length > 0) {
    sendsMore(hunt, point)
    return false
  }
  const of = { view: point.view, configuration: () => hunt.scene.configurations.of(point) }
  if (matchesState(of, hunt.line.state ?? {})) return true
  const { actions, last } = point
  hunt.effort.obstacles.push({ _tag: 'OtherState', actions, last, of })
  return false
}

/** One or more of an action in a row: a list of actions names it once. */
const repeated = (
  hunt: LineSearch,
  start: SearchNode,
  name: ActionName,
  m: Message,
): readonly SearchNode[] => {
  if (name === 'ApplyEntry') return applyInARow(hunt, start)
  const reached = [...named(hunt, start, name, m)]
  if (isSend(name) && start.unexplained !== undefined)
    for (const point of reached) reached.push(...named(hunt, point, name, m))
  return reached
}

/** What was applied before a line that shows it, but does not list it. */
const appliedBefore = (hunt: LineSearch, start: SearchNode): SearchNode => {
  const { actions = [], state } = hunt.line
  const isBefore = !actions.includes('ApplyEntry')
  return isBefore && (state?.lastApplied ?? 0) <= start.view.commitIndex
    ? applies(hunt, start)
    : start
}

/** The actions that the line lists. */
const exactly = (hunt: LineSearch, start: SearchNode, m: Message): readonly SearchNode[] =>
  (hunt.line.actions ?? []).reduce<readonly SearchNode[]>(
    (points, name) => chain(points, (point) => repeated(hunt, point, name, m)),
    [appliedBefore(hunt, start)],
  )

/** The term of the message is taken first, unless it is none that the receiver heeds. */
const handled = (hunt: LineSearch, point: SearchNode, m: FunctionValue): readonly SearchNode[] => {
  const handle = (at: SearchNode): readonly SearchNode[] =>
    receive(hunt, at, handlerOf(typeOf(m)), m)
  const isNamed = hunt.line.action === 'UpdateTerm'
  if (!isNamed && !isNewer(m, point)) return handle(point)
  const taken = receive(hunt, point, 'UpdateTerm', m)
  if (isNamed) return taken
  // A line without a name may stand for that alone: the server stopped behind it.
  const alone = namesOf(hunt.line).length === 0 ? taken : []
  return [...chain(taken.length > 0 ? taken : [point], handle), ...alone]
}

/** The line's input, if it has one; without a name for it, all that nothing observed excludes. */
const input = (hunt: LineSearch, point: SearchNode, m: Message): readonly SearchNode[] => {
  if (m !== undefined) return handled(hunt, point, m)
  const { action } = hunt.line
  if (action === undefined) return anyInput(hunt, point)
  return isSend(action) ? namedSend(hunt, point, action) : named(hunt, point, action, m)
}

const freely = (
  hunt: LineSearch,
  start: SearchNode,
  m: Message,
  all: boolean,
): readonly SearchNode[] => {
  const begun = input(hunt, start, m)
  const reached = all ? chain(begun, (point) => closure(hunt, point)) : begun
  const settled = chain(reached, (point) => settle(hunt, point))
  const sent = chain(settled, (point) => sends(hunt, point))
  return all && sent.length === 0 && committedBetweenSends(hunt)
    ? chain(begun, (point) => sendsInTurns(hunt, point))
    : sent
}

/** @param all tries every internal action, not only those that an observation asks for */
const paths = (
  hunt: LineSearch,
  start: SearchNode,
  m: Message,
  all: boolean,
): readonly SearchNode[] => {
  const begins = contacts(hunt, start, m)
  const starts = chain(begins, (point) =>
    all ? closure(hunt, point) : beforeInput(hunt, point, m),
  )
  const reached = chain(starts, (point) =>
    hunt.line.actions === undefined ? freely(hunt, point, m, all) : exactly(hunt, point, m),
  )
  const ended = chain(reached, (point) => afterSends(hunt, asObserved(hunt, point)))
  return ended.filter((point) => fits(hunt, point))
}

/** Whether the last writes of one sequence are all of the other. */
const endsWithAll = (stored: SequenceValue, last: SequenceValue): boolean => {
  if (stored.length < last.length) return false
  for (let [a, b] = [stored, last]; a !== b && b.length > 0; [a, b] = [a.parent, b.parent])
    if (a.last !== b.last) return false
  return true
}

/**
 * Of two points that differ at most in what may still happen unseen: whether all that can follow the other can follow the
 * point, whose contact may lapse later, and whose writes may be done later.
 */
const covers = ({ view }: SearchNode, other: SearchNode): boolean =>
  (view.heardFromLeader === true || other.view.heardFromLeader === false) &&
  endsWithAll(view.stored, other.view.stored)

const also = (point: SearchNode, other: SearchNode): SearchNode =>
  other.sent.length === 0 ? point : { ...point, sent: [...point.sent, ...other.sent] }

/** Of points that differ at most in that, those that no other covers. */
const uncovered = (alike: readonly SearchNode[]): readonly SearchNode[] => {
  const kept: SearchNode[] = []
  for (const point of alike) {
    const at = kept.findIndex((known) => covers(known, point) || covers(point, known))
    const known = at < 0 ? undefined : kept[at]
    if (known === undefined) kept.push(point)
    else kept[at] = covers(known, point) ? also(known, point) : also(point, known)
  }
  return kept
}

/** One point for each state; what any of the ways to it sent was sent. */
const distinct = (scene: CheckContext, points: readonly SearchNode[]): readonly SearchNode[] =>
  points.length < 2 ? points : chain(scene.alikeForGood(points), uncovered)

/**
 * Whether a state may be the true one though nothing observed leads from it to the line, and something does
 * from another: no observation asks for a write to be done.
 */
const mayBeBehind = ({ view }: SearchNode): boolean => view.stored.length > 1

/** A line that does not say what it did can have handled any message, if it may hide one. */
const hidden = (scene: CheckContext, line: TraceLine, limit: number): readonly Message[] =>
  mayHideMessage(scene, line)
    ? candidates(huntFor(scene, line, limit), { dest: line.server }, []).map(
        ({ message }) => message,
      )
    : []

/** What a step did that has no line of its own, as far as anything tells. */
export interface Unlogged {
  /** The messages that it may have handled. */
  readonly messages: readonly FunctionValue[]
  /** A later line, in whose log stands what clients had asked for. */
  readonly shownBy: TraceLine
}

/** Every way in which `line` continues one of the states that its server may be in. */
export const search = (
  scene: CheckContext,
  states: readonly State[],
  line: TraceLine,
  limit: number,
  unlogged?: Unlogged,
): Found => {
  const hunt = huntFor(scene, line, limit, unlogged?.shownBy)
  const { effort } = hunt
  const observed = receivedBy(line)
  const starts = states.map((state) => pointAt(hunt, state))
  const views = starts.map(({ view }) => view)
  const found = observed === undefined ? [] : candidates(hunt, observed, views)
  const messages: readonly Message[] =
    observed === undefined
      ? [undefined, ...(unlogged?.messages ?? hidden(scene, line, limit))]
      : found.map(({ message }) => message)
  const isGuessed = starts.length > 1 && found.length > 1
  const failed: (readonly [SearchNode, Message])[] = []
  const direct = chain(starts, (start) =>
    chain(messages, (m) => {
      const isOfOtherLog = isGuessed && m !== undefined && exceedsLog(scene, m, start.view)
      // Nothing observed asks for what a step did by itself that nobody logged.
      const reached = isOfOtherLog ? [] : paths(hunt, start, m, unlogged !== undefined)
      if (reached.length === 0) failed.push([start, m])
      return reached
    }),
  )
  const strange =
    direct.length > 0 ? undefined : namesOf(line).find((name) => !isPossible(name, scene.options))
  const obstacles: readonly Mismatch[] =
    strange === undefined
      ? [...effort.obstacles]
      : [{ _tag: 'NotAllowed', action: strange }, ...effort.obstacles]
  const indirect = chain(failed, ([start, m]) =>
    direct.length === 0 || mayBeBehind(start) ? paths(hunt, start, m, true) : [],
  )
  const unchecked = found.filter((received) => received.unchecked)
  return {
    points: distinct(scene, indirect.length === 0 ? direct : [...direct, ...indirect]),
    unchecked: unchecked.length > 0,
    obstacles,
    limitReached: effort.left <= 0,
    left: effort.left,
    received: found.map(({ message }) => message),
    messages: messages.length - (observed === undefined ? 1 : unchecked.length),
  }
}
