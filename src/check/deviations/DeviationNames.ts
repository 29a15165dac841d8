/**
 * Names unexplained deviations. A name has the form `Subject.part+part`:
 *
 * - The subject is an action, a message type, or `Server` for a line that takes no action.
 * - A part is `field-direction` for each field that differs, such as `commitIndex-higher`, or one of
 *   `CONDITIONS`. `disabled-by-field` names a variable in the false conjunct of a disabled action.
 *
 * Every differing field and its direction is in the name, so accepting one deviation does not accept
 * its opposite or a larger one.
 */
import type { ActionName } from '../../raft/Actions.ts'
import { kindOf } from '../../mapping/Correspondence.ts'
import { serverVariables } from '../../mapping/Projection.ts'
import { ACTIONS } from '../../trace/RaftTrace.ts'
import { allMessageFields, messageTypes } from '../../trace/Variables.ts'
import { isSafeDeviation } from '../principles/Deviations.ts'
import {
  DIRECTIONS,
  type FieldDifference,
  LOG_FIELDS,
  stateFields,
} from '../observed/Observation.ts'
import type { Reason } from '../reasons/Divergence.ts'

const CONDITIONS = [
  ...['disabled', 'option-missing', 'wrong-message', 'wrong-recipient', 'out-of-order'],
  ...['not-sent', 'sent-unexpectedly', 'never-sent', 'received-before-sent'],
] as const

/** Returns a logged message's type, or "Message" if the type was not logged. */
export const typeOf = (message: object = {}): string =>
  'type' in message && typeof message.type === 'string' ? message.type : 'Message'

/** Returns the action name of an instance such as `Timeout("s1")`. */
export const actionOf = (instance: string): string => instance.replace(/\(.*/s, '')

/** Returns the input among the actions of a step, or the last action if all are internal. */
export const mainAction = (actions: readonly string[]): string | undefined =>
  actions.find(
    (name) => kindOf(name as ActionName) !== 'internal' && name !== 'LeaderContactLapsed',
  ) ?? actions.at(-1)

const nameFor = (
  subject: string,
  condition: (typeof CONDITIONS)[number],
  differences: readonly FieldDifference[] = [],
): string => {
  const parts = differences.map(({ field, direction }) => `${field}-${direction}`)
  return `${subject}.${[...new Set(parts)].toSorted().join('+') || condition}`
}

/** Gives one name to all state fields that describe the log. Message fields keep their names. */
const asLogField = (difference: FieldDifference): FieldDifference =>
  LOG_FIELDS.includes(difference.field) ? { ...difference, field: 'log' } : difference

const nameForDisabled = (action: string, conjunct = ''): string => {
  const words = new Set(conjunct.match(/\w+/g))
  const parts = serverVariables
    .filter((name) => words.has(name))
    .map((name) => `disabled-by-${name}`)
  return `${action}.${parts.toSorted().join('+') || 'disabled'}`
}

/** Returns the name of the unexplained deviation that `reason` describes. */
export const nameOf = (reason: Reason): string => {
  switch (reason._tag) {
    case 'NotEnabled':
      return nameForDisabled(actionOf(reason.action), reason.conjuncts[0]?.text)
    case 'NotAllowed':
      return nameFor(reason.action, 'option-missing')
    case 'OtherState':
      return nameFor(
        mainAction(reason.actions) ?? 'Server',
        'disabled',
        reason.differences.map(asLogField),
      )
    case 'SendsOther':
      return nameFor(reason.type, 'not-sent', reason.differences)
    case 'SendsMore':
      return nameFor(typeOf(reason.observed[0]), 'sent-unexpectedly')
    case 'NeverSent':
      return nameFor(typeOf(reason.message), 'never-sent', reason.differences)
    case 'Overtaken':
      return nameFor(typeOf(reason.message), 'out-of-order')
    case 'NotAddressed':
      return nameFor(typeOf(reason.message), 'wrong-recipient')
    case 'NotHandled':
      return nameFor(reason.actions[0] ?? 'Server', 'wrong-message')
    case 'Circle':
      return nameFor(typeOf(reason.waits[0]?.message), 'received-before-sent')
  }
}

const SUBJECTS: ReadonlySet<string> = new Set([...ACTIONS, ...messageTypes, 'Message', 'Server'])

const FIELDS = [...stateFields, ...Object.keys(allMessageFields), 'type', 'source', 'dest', 'term']

const PARTS: ReadonlySet<string> = new Set([
  ...CONDITIONS,
  ...serverVariables.map((name) => `disabled-by-${name}`),
  ...FIELDS.flatMap((field) => DIRECTIONS.map((direction) => `${field}-${direction}`)),
])

/** Returns true if `name` is a safe deviation or has the form of an unexplained deviation's name. */
export const isDeviationName = (name: string): boolean => {
  const [subject = '', parts = '', ...rest] = name.split('.')
  return (
    isSafeDeviation(name) ||
    (SUBJECTS.has(subject) &&
      rest.length === 0 &&
      parts.split('+').every((part) => PARTS.has(part)))
  )
}
