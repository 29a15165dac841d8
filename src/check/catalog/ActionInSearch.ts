/** An attempt to take an action, and helpers for describing its benign variants. */
import type { ActionName } from '../../raft/Actions.ts'
import type { FunctionValue, SequenceValue } from '../../tla/Embedding.ts'
import type { State, Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { field, fieldOf, numberAt, textOf } from '../observed/Records.ts'
import type { ActionOutcome, Situation } from './CatalogContext.ts'

export interface ActionInSearch extends Situation {
  readonly action: ActionName
  readonly args: readonly Value[]
  /** The outcome in the specification, or undefined if the action is not enabled. */
  readonly expected: ActionOutcome | undefined
}

/** Returns the outcome of a benign deviation, or undefined if its condition does not hold. */
export type ActionVariant = (attempt: ActionInSearch) => ActionOutcome | undefined

/** Returns the message that the action handles. */
export const messageOf = ({ args }: ActionInSearch): FunctionValue => args[0] as FunctionValue

export const isCurrent = (attempt: ActionInSearch): boolean =>
  numberAt(messageOf(attempt), 'term') === attempt.view.currentTerm

/** Returns a field of the response that the specification sends, if it sends one. */
export const responseField = ({ expected }: ActionInSearch, name: string): Value | undefined => {
  const response = expected?.sends[0]
  return response && field(response, name)
}

/** Returns a response to the handled message. Fields that are not given have neutral values. */
export const respond = (
  attempt: ActionInSearch,
  fields: ObservedMessage,
): readonly FunctionValue[] => [
  attempt.context.vocabulary.response({
    source: attempt.line.server,
    dest: textOf(fieldOf(messageOf(attempt), 'source')) ?? '',
    term: attempt.view.currentTerm,
    ...fields,
  }),
]

/** Returns `state` with another log, whose write has started. */
export const withLog = (
  { context, server }: Situation,
  state: State,
  log: SequenceValue,
): State => {
  const { stored } = context.viewOf(state, server)
  const { interner } = context.vocabulary
  return context.put(state, server, {
    log,
    stored: stored.length === 0 ? stored : interner.append(stored, log),
  })
}
