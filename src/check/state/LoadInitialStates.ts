/**
 * Initializes the checker from the trace header. Keeps the initial states that match the header and
 * checks the Figure 3 properties on them. A server with several possible initial states is left out
 * of that check, so missing information cannot cause a false violation.
 */
import { type FunctionValue, items, prefix } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import {
  matchesState,
  stateDifferences,
  type FieldDifference,
  type Observable,
} from '../observed/Observation.ts'
import type { CheckerState } from './CheckerState.ts'
import type { PropertyViolation } from './Properties.ts'
import { field } from '../observed/Records.ts'
import type { CheckContext } from '../search/CheckContext.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { initialFullLogs } from './InitialStates.ts'
import type { ViewWithFullLog } from './FullLogs.ts'

/** The reason why checking cannot start from the initial state in the trace header. */
export type InitialStateError = { readonly at: LineLocation } & (
  | { readonly _tag: 'TooManyStates' }
  /** No state matches all of the fields that the header gives for the server. */
  | { readonly _tag: 'Contradicts'; readonly differences: readonly FieldDifference[] }
  | { readonly _tag: 'Violates'; readonly property: PropertyViolation }
)

/**
 * Registers every log entry whose command is unknown, so that a later line can supply the command.
 * Any of these entries could also be a no-op.
 */
export const registerUnknownCommands = (
  { context, unknownCommands }: CheckerState,
  view: ServerView,
): void => {
  items(view.log).forEach((entry, k) => {
    const command = field(entry as FunctionValue, 'value')
    if (command !== undefined && context.vocabulary.isUnknownCommand(command))
      unknownCommands.record(prefix(view.log, k + 1), lastIncluded(view), true)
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

/** Records a server's initial state. Returns the property that it violates, if any. */
const recordInitialState = (
  checkerState: CheckerState,
  at: LineLocation,
  i: Value,
  initialView: ViewWithFullLog,
): PropertyViolation | undefined => {
  const { context, initial, recorded, properties } = checkerState
  const { view: after, log } = initialView
  recorded.set(i, initialView)
  if (log === undefined) return undefined
  const before = context.viewOf(initial[0] ?? [], i)
  const logs = { before: before.log, after: log }
  const change = { at, before, after, logs, restarted: true }
  const violation = properties.violated(change)
  if (violation === undefined) properties.record(change)
  return violation
}

/** Loads the header's initial states into the checker. Returns the first error, or undefined. */
export const loadInitialStates = (checkerState: CheckerState): InitialStateError | undefined => {
  const { context, states, serverStarts, limits } = checkerState
  const { interner } = context.vocabulary
  const views = Array.from(states, ([i, [state = []]]) => [i, context.viewOf(state, i)] as const)
  const logs = initialFullLogs(interner, checkerState.withPlaceholderPrefix, new Map(views))
  for (const { id, server, start, states: possible } of serverStarts) {
    const at: LineLocation = { server: id, line: 1 }
    if (possible.length > limits.states) return { _tag: 'TooManyStates', at }
    const fitting = possible.filter((state) =>
      matchesState(observable(context, server, state), start.declared),
    )
    const [state] = fitting
    if (state === undefined) {
      const nearest = observable(context, server, possible[0] ?? [])
      const differences = stateDifferences(nearest, start.declared)
      return { _tag: 'Contradicts', at, differences }
    }
    states.set(server, fitting)
    const view = context.viewOf(state, server)
    registerUnknownCommands(checkerState, view)
    const certain = fitting.length === 1 ? { view, log: logs.get(server) } : undefined
    const property = certain && recordInitialState(checkerState, at, server, certain)
    if (property !== undefined) return { _tag: 'Violates', at, property }
  }
  return undefined
}
