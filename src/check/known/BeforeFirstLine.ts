/**
 * What is known of the servers before the first line: which states fit the header, and what Figure 3
 * can be held against from there on. What the start does not tell is left out of the records, so that
 * a property may go without an evaluation, but is never broken by it.
 */
import { type FunctionValue, items, prefix } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { Place } from '../../trace/RaftTrace.ts'
import {
  matchesState,
  stateDifferences,
  type Difference,
  type Observable,
} from '../observed/Observation.ts'
import type { CheckerState } from './Memory.ts'
import type { Violation } from './Properties.ts'
import { field } from '../observed/Records.ts'
import type { CheckContext } from '../search/Scene.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { wholeStarts } from './InitialStates.ts'
import type { Whole } from './WholeLogs.ts'

/** Why a trace cannot begin as its header says. */
export type FalseStart = { readonly at: Place } & (
  | { readonly _tag: 'TooManyStates' }
  /** No state has all that was told. */
  | { readonly _tag: 'Contradicts'; readonly differences: readonly Difference[] }
  | { readonly _tag: 'Breaks'; readonly property: Violation }
)

/** Any entry without its command may be one that a client asked for, or hold nothing. */
export const noteUnknown = ({ scene, unknownCommands }: CheckerState, view: ServerView): void => {
  items(view.log).forEach((entry, k) => {
    const command = field(entry as FunctionValue, 'value')
    if (command !== undefined && scene.vocabulary.isUnknownCommand(command))
      unknownCommands.note(prefix(view.log, k + 1), lastIncluded(view), true)
  })
}

const observable = (
  { viewOf, configurations }: CheckContext,
  i: Value,
  state: State,
): Observable => ({
  view: viewOf(state, i),
  configuration: () => configurations.of({ server: i, state }),
})

/** Takes what is certain of a server into the records; returns the property that it breaks. */
const takeIn = (memory: CheckerState, at: Place, i: Value, whole: Whole): Violation | undefined => {
  const { scene, initial, recorded, properties } = memory
  const { view: after, log } = whole
  recorded.set(i, whole)
  if (log === undefined) return undefined
  const before = scene.viewOf(initial[0] ?? [], i)
  const logs = { before: before.log, after: log }
  const change = { at, before, after, logs, restarted: true }
  const violation = properties.violated(change)
  if (violation === undefined) properties.record(change)
  return violation
}

/** What the header says of the start, taken into the memory. */
export const begin = (memory: CheckerState): FalseStart | undefined => {
  const { scene, states, started, limits } = memory
  const { interner } = scene.vocabulary
  const views = Array.from(states, ([i, [state = []]]) => [i, scene.viewOf(state, i)] as const)
  const logs = wholeStarts(interner, memory.behindForgotten, new Map(views))
  for (const { id, server, start, states: possible } of started) {
    const at: Place = { server: id, line: 1 }
    if (possible.length > limits.states) return { _tag: 'TooManyStates', at }
    const fitting = possible.filter((state) =>
      matchesState(observable(scene, server, state), start.told),
    )
    const [state] = fitting
    if (state === undefined) {
      const nearest = observable(scene, server, possible[0] ?? [])
      const differences = stateDifferences(nearest, start.told)
      return { _tag: 'Contradicts', at, differences }
    }
    states.set(server, fitting)
    const view = scene.viewOf(state, server)
    noteUnknown(memory, view)
    const certain = fitting.length === 1 ? { view, log: logs.get(server) } : undefined
    const property = certain && takeIn(memory, at, server, certain)
    if (property !== undefined) return { _tag: 'Breaks', at, property }
  }
  return undefined
}
