/** What a check knows more once a line is explained. */
import type { ActionName } from '../../raft/Actions.ts'
import { type FunctionValue, sameState } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { endOf, field, fieldOf } from '../observed/Records.ts'
import { durableIndex, lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { leads } from '../search/Moves.ts'
import type { SearchNode } from '../search/Path.ts'
import { huntFor } from '../search/Scene.ts'
import type { Found } from '../search/Search.ts'
import { mayHaveSent, withOtherCommit } from '../search/UnloggedSends.ts'
import { noteUnknown } from './BeforeFirstLine.ts'
import { isBehindLostLines, statesOf, wholeAt, wholeLogOf, type CheckerState } from './Memory.ts'
import { noteOpenTerm } from './OpenTerms.ts'
import type { Certainty, VoteAndAckHistory } from './Said.ts'

/** Takes what the line received. What it grants or acknowledges was said, whoever logged that. */
const takeReceived = (
  memory: CheckerState,
  { message, server }: TraceLine,
  number: number,
  { received, unchecked }: Found,
): void => {
  memory.scene.links?.received(received, number)
  if (unchecked) memory.unchecked++
  memory.isAllSaid &&= !unchecked
  if (message === undefined) return
  memory.scene.showMessages.add(server)
  const [heard, another] = received
  if (memory.isAllSaid || heard === undefined || another !== undefined) return
  if ('voteGranted' in message || 'matchIndex' in message) memory.said.note(heard, 'sure')
}

/** Takes the vote that a line shows, where it is certain in which term. */
const takeVote = (
  { said }: CheckerState,
  { state }: TraceLine,
  points: readonly SearchNode[],
): void => {
  const first = points[0]
  if (first === undefined || (state?.votedFor ?? null) === null) return
  const { server, view } = first
  if (points.every((other) => other.view.currentTerm === view.currentTerm))
    said.vote({ voter: server, candidate: view.votedFor, certainty: 'sure' }, view.currentTerm)
}

/**
 * Takes what a server said. A refusal of entries may tell where its log ends, as RabbitMQ's does: if with an
 * entry of this term, the leader knows that all of it is as its own.
 */
const takeSaid = (
  said: VoteAndAckHistory,
  view: ServerView,
  message: FunctionValue,
  certainty: Certainty,
): void => {
  said.note(message, certainty)
  if (field(message, 'success') === false && endOf(view.log)[0] === view.currentTerm)
    said.mayAcknowledge(fieldOf(message, 'source'), view.currentTerm, durableIndex(view))
}

/** Takes what a line that differs shows that its server has sent. */
export const takeShown = (
  { scene, said }: CheckerState,
  number: number,
  view: ServerView,
  sent: readonly FunctionValue[],
): void => {
  for (const message of sent) {
    if (!scene.sent.has(message)) scene.sent.addForeign(message)
    scene.links?.sent(message, number)
    takeSaid(said, view, message, 'sure')
  }
}

/** Takes what the server sent, or may have sent; false if not all of that can be told within the limit. */
const takeSent = (
  memory: CheckerState,
  line: TraceLine,
  number: number,
  points: readonly SearchNode[],
): boolean => {
  const { scene, limits, said } = memory
  const { links, sent, vocabulary } = scene
  const i = vocabulary.server(line.server)
  const certainty = line.sent === undefined || points.length > 1 ? 'possible' : 'sure'
  if (certainty === 'possible') memory.isAllSaid = false
  if (line.sent === undefined) links?.silent(i, number)
  const limit = limits.perLine * points.length
  for (const point of points) {
    const log = wholeLogOf(memory, point)
    const take = (message: FunctionValue): void => {
      sent.add(message, log)
      links?.sent(message, number)
      takeSaid(said, point.view, message, certainty)
    }
    point.sent.forEach(take)
    withOtherCommit(scene, line, point, limit).forEach(take)
  }
  // From a state in which the server was before it can send nothing else.
  const before = memory.allSent.has(i) ? statesOf(memory, line.server) : []
  if (line.sent === undefined && line.state?.commitIndex === undefined) memory.allSent.add(i)
  else memory.allSent.delete(i)
  if (line.sent !== undefined) return true
  const hunt = huntFor(scene, line, limit)
  const others = points.filter(({ state }) => !before.some((known) => sameState(known, state)))
  mayHaveSent(hunt, others, (point) => wholeLogOf(memory, point))
  for (const point of points)
    if (leads(point)) sent.keepLog(i, point.view.currentTerm, wholeLogOf(memory, point))
  return hunt.effort.left > 0
}

/** Logs that begin with their first entry are whole as they are. */
const keepWholeLogs = (memory: CheckerState, i: Value, points: readonly SearchNode[]): void => {
  const { wholeLogs } = memory
  const compacted = points.filter(({ view }) => lastIncluded(view) > 0)
  if (compacted.length === 0 && !wholeLogs.has(i)) return
  const logs = compacted.flatMap((point) => {
    const log = wholeAt(memory, point)
    return log === undefined ? [] : [[point.state, log] as const]
  })
  wholeLogs.set(i, new Map(logs))
}

/** Notes the term that a line shows its server in; what is sent for a pre-vote has the next. */
const noteShownTerm = (
  { shownTerms }: CheckerState,
  i: Value,
  { state, sent = [] }: TraceLine,
): void => {
  const known = shownTerms.get(i) ?? 0
  const latest = sent.reduce(
    (term, message) =>
      'type' in message && message.type.startsWith('PreVote')
        ? term
        : Math.max(term, message.term ?? 0),
    Math.max(known, state?.currentTerm ?? 0),
  )
  if (latest > known) shownTerms.set(i, latest)
}

/** Not behind a line that shows another entry than the request made. */
const hasCommandLast = ({ log }: ServerView): boolean =>
  log.length > 0 && field(log.last as FunctionValue, 'value') !== undefined

/**
 * The actions of the first way to explain a line. Those of the others count once a later line shows that
 * they were the ones.
 */
const taken = (
  { alsoTaken }: CheckerState,
  i: Value,
  points: readonly SearchNode[],
): readonly ActionName[] => {
  const before = alsoTaken.get(i)
  if (before === undefined && points.length === 1) return points[0]?.actions ?? []
  const open = new Map<State, readonly ActionName[]>()
  let counted: readonly ActionName[] | undefined
  for (const { start, state, actions } of points) {
    const leading = before?.get(start)?.concat(actions) ?? actions
    const first = (counted ??= leading)
    const more = leading.filter((name, k) => !first.includes(name) && leading.indexOf(name) === k)
    if (more.length > 0) open.set(state, more)
  }
  if (open.size > 0) alsoTaken.set(i, open)
  else alsoTaken.delete(i)
  return counted ?? []
}

/** Takes a line for explained; false if not all that it may have sent can be told within the limit. */
export const accept = (
  memory: CheckerState,
  line: TraceLine,
  number: number,
  found: Found,
): boolean => {
  const { points } = found
  const i = memory.scene.vocabulary.server(line.server)
  if (memory.foundAhead.size > 0) memory.foundAhead.clear()
  takeReceived(memory, line, number, found)
  noteShownTerm(memory, i, line)
  takeVote(memory, line, points)
  const isAllTold = takeSent(memory, line, number, points)
  for (const { view, actions } of points) {
    if (actions.includes('ClientRequest') && hasCommandLast(view))
      memory.unknownCommands.note(view.log, lastIncluded(view))
    if (isBehindLostLines(memory, line)) noteUnknown(memory, view)
    if (actions.includes('Restart')) memory.mayHaveRestarted.add(i)
  }
  noteOpenTerm(memory, points)
  keepWholeLogs(memory, i, points)
  memory.states.set(
    i,
    points.map(({ state }) => state),
  )
  memory.mostStates = Math.max(memory.mostStates, points.length)
  memory.coverage.line(line, taken(memory, i, points))
  memory.explained = points
  return isAllTold
}
