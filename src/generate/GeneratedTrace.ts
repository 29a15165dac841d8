/**
 * Converts a behavior of the specification to a raft-trace with one line per action. Each line is derived
 * from the specification's states before and after the step, and is written as the simulator's lines are.
 */
import { makeReadMarker } from '../conform/replay/ReadMarker.ts'
import { sameStructure } from '../conform/sameStructure.ts'
import { hasRule } from '../mapping/Correspondence.ts'
import type { Label } from '../raft/Actions.ts'
import type { Constants } from '../raft/Constants.ts'
import { type Effect, persist, send } from '../raft/Effect.ts'
import { contentOf, slice } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import { completeRestartLine, completeStepLines, declarationsOf } from '../trace/Complete.ts'
import { headerWith, type LoggedStep, variablesOf } from '../trace/Observe.ts'
import type { ObservedState } from '../trace/Observed.ts'
import { SPECIFICATION, type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import type { SpecBehavior, Transition, Walker } from './Behavior.ts'

/** The trace that the servers would have logged during a behavior. */
export interface GeneratedTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

const actorOf = (label: Label): ServerId => ('m' in label ? label.m.dest : label.i)

const serverIn = (walker: Walker, state: Int32Array, id: ServerId): Server => {
  const server = walker.serversIn(state).find((one) => one.id === id)
  if (server === undefined) throw new Error(`the model has no server ${id}`)
  return server
}

/** Returns the messages of which the network has more copies after the step than before it. */
const sentIn = ({ setup }: Walker, { before, after }: Transition): readonly Message[] => {
  const { spec, messagesCell } = setup.sides
  const networkIn = (state: Int32Array) =>
    setup.projection.gammaNetwork(spec.space.ids(messagesCell).valueOf(state[messagesCell] ?? 0))
  const earlier = networkIn(before)
  const copiesBefore = (message: Message): number =>
    earlier.find((other) => sameStructure(other.message, message))?.copies ?? 0
  return networkIn(after)
    .filter(({ message, copies }) => copies > copiesBefore(message))
    .map(({ message }) => message)
}

/** Returns the index through which a step left the log's entries unchanged or compacted them. */
const keptThrough = (before: Server, after: Server): Index => {
  const entryIn = ({ log }: Server, index: Index) => slice(log, index, index)
  const end = Math.min(before.log.length, after.log.length)
  let kept = Math.max(before.snapshot.lastIncludedIndex, after.snapshot.lastIncludedIndex)
  while (kept < end && sameStructure(entryIn(before, kept + 1), entryIn(after, kept + 1))) kept++
  return kept
}

const logChange = (before: Server, after: Server): Effect => {
  const keep = keptThrough(before, after)
  return persist({ log: { keep, append: slice(after.log, keep + 1, after.log.length) } })
}

/** Makes `after` share an unchanged log or snapshot with `before`, because `Observe.ts` compares identities. */
const sharingUnchanged = (before: Server, after: Server): Server => ({
  ...after,
  ...(sameStructure(contentOf(before.log), contentOf(after.log)) && { log: before.log }),
  ...(sameStructure(before.snapshot, after.snapshot) && { snapshot: before.snapshot }),
})

/** Describes a step of the specification from the view of the server that took it. */
const loggedStep = (walker: Walker, step: Transition, label: Label): LoggedStep => {
  const before = serverIn(walker, step.before, actorOf(label))
  const after = sharingUnchanged(before, serverIn(walker, step.after, actorOf(label)))
  const effects = [logChange(before, after), ...sentIn(walker, step).map(send)]
  return { before, after, effects, labels: [label] }
}

/**
 * Returns the variables that a line shows even if they are unchanged: the state that a server recovered,
 * and a new leader's matchIndex, which a short trace might otherwise never show.
 */
const unchangedState = (
  constants: Constants,
  { before, after }: LoggedStep,
  { action }: Label,
): ObservedState | undefined => {
  if (action === 'Restart') return completeRestartLine(constants, before, after).state
  return action === 'BecomeLeader'
    ? { matchIndex: variablesOf(constants, after).matchIndex }
    : undefined
}

/**
 * Converts a behavior to a trace. Steps of the network have no lines, because no server can log them.
 *
 * @param origin the seed, and the command that generates the trace again
 */
export const traceOf = (
  walker: Walker,
  behavior: SpecBehavior,
  origin: Pick<TraceHeader, 'seed' | 'note'>,
): GeneratedTrace => {
  const { constants } = walker.setup.atoms
  const markReads = makeReadMarker()
  const linesOf = (transition: Transition): readonly TraceLine[] => {
    const { label } = transition
    if (!hasRule(label)) return []
    const step = loggedStep(walker, transition, label)
    const lines = completeStepLines(constants, step, markReads(label, step.before))
    const unchanged = unchangedState(constants, step, label)
    return lines.map((line) =>
      unchanged === undefined ? line : { ...line, state: { ...unchanged, ...line.state } },
    )
  }
  return {
    header: {
      ...headerWith(constants, { implementation: { name: SPECIFICATION } }),
      ...declarationsOf(constants, 'real-time'),
      ...origin,
    },
    lines: behavior.flatMap(linesOf),
  }
}
