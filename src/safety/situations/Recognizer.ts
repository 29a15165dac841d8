/** The types and the three-valued logic that the recognizers of situations share. */
import type { ObservedConfiguration } from '../../trace/Observed.ts'
import type { MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import type { VoterSets } from '../Voters.ts'
import type { Situation } from './Situations.ts'

type FieldName = 'sent' | 'args' | 'reads' | 'order' | `${'state' | 'message'}.${string}`

/** The value of a condition, or the unlogged field that would decide it. */
export type LoggedTruth = boolean | FieldName

/** Returns false if any condition is false, and otherwise the first missing field, if any. */
export const all = (...conditions: readonly LoggedTruth[]): LoggedTruth => {
  let result: LoggedTruth = true
  for (const condition of conditions) {
    if (condition === false) return false
    if (result === true) result = condition
  }
  return result
}

/** Returns true if the value is known, and otherwise the field that would show it. */
export const shown = (value: unknown, field: FieldName): LoggedTruth => value !== undefined || field

export const equal = <A>(a: A | undefined, b: A | undefined, field: FieldName): LoggedTruth =>
  a === undefined || b === undefined ? field : a === b

export const less = (
  a: number | undefined,
  b: number | undefined,
  field: FieldName,
): LoggedTruth => (a === undefined || b === undefined ? field : a < b)

export const not = (condition: LoggedTruth): LoggedTruth =>
  typeof condition === 'boolean' ? !condition : condition

/** The context in which one server's steps are recognized. */
export interface RecognizerContext {
  readonly monitor: MonitorState
  /** Counts the current step if all conditions hold. */
  readonly count: (situation: Situation, ...conditions: readonly LoggedTruth[]) => void
  /** The latest configuration that the server has logged. */
  configuration: ObservedConfiguration | undefined
  /** A term whose leader's log had the server's log as a prefix before the step, if one is known. */
  logOwner: number | undefined
}

/** Reads each step of one server, in order. */
export type Recognizer = (step: MonitoredStep) => void

/** Returns true if the step's only action is UpdateTerm. */
export const onlyUpdatesTerm = ({ actions }: MonitoredStep): boolean =>
  actions.length === 1 && actions[0] === 'UpdateTerm'

/** Evaluates a condition on the voters of the server's configuration. */
export const withVoters = (
  { monitor: { logs, logsChanges }, configuration }: RecognizerContext,
  condition: (voters: VoterSets) => boolean,
): LoggedTruth => {
  const { voters, newVoters = [] } = configuration ?? {}
  if (voters !== undefined) return condition({ voters, newVoters })
  return logs.votersMayChange && !logsChanges
    ? 'state.configuration'
    : condition(logs.initialConfiguration)
}
