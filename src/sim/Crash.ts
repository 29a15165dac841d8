/**
 * Simulates a crash between any two external effects (Persist or Send) of a step.
 *
 * A trace is consistent with the messages that other servers received if each server persists its
 * state, then flushes its trace line, and then sends. Accordingly, an action whose Persist
 * completed has happened, and its unsent messages count as lost. An action whose Persist did not
 * complete has not happened, and the message that it was handling counts as lost.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { applyChange } from '../raft/Disk.ts'
import type { Effect } from '../raft/Effect.ts'
import { type Label, type Rules, runRule } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import type { Constants, Disk, Server } from '../raft/Server.ts'
import type { Outcome } from '../raft/step.ts'
import { sentIn } from '../trace/observe.ts'

/** The result of a step that a crash may have interrupted. */
export interface InterruptedStep {
  /** The outcome of the actions that took effect before the crash, or null if none did. */
  readonly completed: Outcome | null
  readonly disk: Disk
  /** The messages that were sent before the crash. */
  readonly sent: readonly Message[]
}

const isExternal = ({ _tag }: Effect): boolean => _tag === 'Persist' || _tag === 'Send'

/**
 * Returns the number of points at which a step can crash: before each external effect, and after
 * the last one.
 */
export const boundaries = ({ effects }: Outcome): number => effects.filter(isExternal).length + 1

const countPersists = (effects: readonly Effect[]): number =>
  effects.filter(({ _tag }) => _tag === 'Persist').length

/** Replays a step's actions in order until they have produced at least `done` external effects. */
const replayActions = (
  constants: Constants,
  before: Server,
  labels: readonly Label[],
  done: number,
  rules?: Rules,
): Outcome => {
  let server = before
  const effects: Effect[] = []
  const taken: Label[] = []
  for (const label of labels) {
    if (effects.filter(isExternal).length >= done) break
    const result = runRule(constants, server, label, rules)
    if (isNone(result)) break
    server = result.value.server
    effects.push(...result.value.effects)
    taken.push(label)
  }
  return { server, effects, labels: taken }
}

/**
 * Returns the result of crashing at `boundary` during the step that produced `outcome`.
 *
 * @param boundary the number of external effects that complete; less than `boundaries(outcome)`
 * @param rules the rule overrides, if any, that produced `outcome`
 */
export const interrupt = (
  constants: Constants,
  before: Server,
  disk: Disk,
  outcome: Outcome,
  boundary: number,
  rules?: Rules,
): InterruptedStep => {
  const done = outcome.effects.filter(isExternal).slice(0, boundary)
  const after = done.reduce(
    (at, effect) => (effect._tag === 'Persist' ? applyChange(at, effect.change) : at),
    disk,
  )
  if (done.length === 0) return { completed: null, disk, sent: [] }
  const completed =
    countPersists(done) === countPersists(outcome.effects)
      ? outcome
      : replayActions(constants, before, outcome.labels, boundary, rules)
  return { completed, disk: after, sent: sentIn(done) }
}
