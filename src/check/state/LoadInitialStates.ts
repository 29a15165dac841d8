/** Initializes the checker with the initial states that match the trace header. */
import { type FunctionValue, items, prefix } from '../../tla/Embedding.ts'
import type { State } from '../../tla/Tla.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import { matchesState, stateDifferences, type FieldDifference } from '../observed/Observation.ts'
import { type CheckerState, recordCertain } from './CheckerState.ts'
import { field } from '../observed/Records.ts'
import { createLineSearch, observable, rootNode } from '../search/CheckContext.ts'
import { lastIncluded, type ServerView } from '../observed/ServerView.ts'
import { initialFullLogs } from './InitialStates.ts'

/** The reason why checking cannot start from the initial state in the trace header. */
export type InitialStateError = { readonly at: LineLocation } & (
  | { readonly _tag: 'TooManyStates' }
  /** No state matches all of the fields that the header gives for the server. */
  | { readonly _tag: 'Contradicts'; readonly differences: readonly FieldDifference[] }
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

/** Loads the header's initial states into the checker. Returns the first error, or undefined. */
export const loadInitialStates = (checkerState: CheckerState): InitialStateError | undefined => {
  const { context, states, serverStarts, limits } = checkerState
  const { interner } = context.vocabulary
  const views = Array.from(states, ([i, [state = []]]) => [i, context.viewOf(state, i)] as const)
  const logs = initialFullLogs(interner, checkerState.withPlaceholderPrefix, new Map(views))
  for (const { id, server, start, states: possible } of serverStarts) {
    const at: LineLocation = { server: id, line: 1 }
    if (possible.length > limits.states) return { _tag: 'TooManyStates', at }
    const search = createLineSearch(context, { server: id }, 0)
    const of = (state: State) => observable(context, rootNode(search, state))
    const fitting = possible.filter((state) => matchesState(of(state), start.declared))
    const [state] = fitting
    if (state === undefined) {
      const differences = stateDifferences(of(possible[0] ?? []), start.declared)
      return { _tag: 'Contradicts', at, differences }
    }
    context.undo.set(states, server, fitting)
    const view = context.viewOf(state, server)
    registerUnknownCommands(checkerState, view)
    const log = logs.get(server)
    if (fitting.length === 1) recordCertain(checkerState, server, { view, log })
    context.terms.recordState({ server, state, view }, false)
    if (log !== undefined && start.role === 'Leader')
      context.sent.keepLog(server, view.currentTerm, log)
  }
  return undefined
}
