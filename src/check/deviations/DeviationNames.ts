/**
 * Names unexplained deviations. A name has the form `Subject.cause`:
 *
 * - The subject is an action, a message type, or `Server` for a line that takes no action.
 * - The cause is a field and the direction in which it differs, such as `commitIndex-higher`, or one of
 *   `CONDITIONS`. `disabled-by-field` names a variable in the false conjunct of a disabled action.
 *
 * One cause has one name, however many fields it affects. Accepting the name does not accept the
 * opposite direction, or an unrelated difference on the same line.
 */
import { match } from 'ts-pattern'
import type { ActionName } from '../../raft/Actions.ts'
import { kindOf } from '../../mapping/Correspondence.ts'
import { serverVariables } from '../../mapping/Projection.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { ACTIONS } from '../../trace/RaftTrace.ts'
import { allMessageFields, messageTypes, roleVariables } from '../../trace/Variables.ts'
import { isSafeDeviation } from '../principles/Deviations.ts'
import {
  DIRECTIONS,
  type FieldDifference,
  LOG_FIELDS,
  stateFields,
} from '../observed/Observation.ts'
import type { Reason } from '../reasons/Divergence.ts'

const CONDITIONS = [
  'disabled',
  'option-missing',
  'wrong-message',
  'wrong-recipient',
  'out-of-order',
  'not-sent',
  'sent-unexpectedly',
  'never-sent',
  'received-before-sent',
  'unconfirmed',
  'own-entries-lost',
  'matchIndex-at-snapshot',
] as const

export type FailedCondition = (typeof CONDITIONS)[number]

/** One independent cause of an unexplained deviation: a field that differs, or else a condition. */
export interface Cause extends Partial<Pick<FieldDifference, 'field' | 'direction'>> {
  readonly subject: string
  readonly condition?: FailedCondition
}

/** Returns a logged message's type, or "Message" if the type was not logged. */
export const typeOf = ({ type }: ObservedMessage = {}): string => type ?? 'Message'

/** Returns the action name of an instance such as `Timeout("s1")`. */
export const actionOf = (instance: string): string => instance.replace(/\(.*/s, '')

/** Returns the input among the actions of a step, or the last action if all are internal. */
export const mainAction = (actions: readonly string[]): string | undefined =>
  actions.find(
    (name) => kindOf(name as ActionName) !== 'internal' && name !== 'LeaderContactLapsed',
  ) ?? actions.at(-1)

/** The fields that can differ, most serious first: the term, the vote, the role, and then the log. */
const FIELDS = [
  'term',
  'currentTerm',
  'votedFor',
  'role',
  'snapshot',
  'log',
  ...stateFields,
  ...Object.keys(allMessageFields),
  'type',
  'source',
  'dest',
]

const ROLE_FIELDS = Object.values(roleVariables).flatMap(Object.keys)

/** Maps a field, or a field with a direction, to the fields that differ as a result. */
const CONSEQUENCES: Readonly<Record<string, readonly string[]>> = {
  currentTerm: ['votedFor', 'role'],
  role: ROLE_FIELDS,
  'role-Leader': ['log-longer'],
  log: ['configuration', 'durableIndex'],
  snapshot: ['commitIndex', 'lastApplied'],
  'snapshot-higher': ['log-longer'],
  commitIndex: ['lastApplied'],
  lastLogIndex: ['lastLogTerm'],
  prevLogIndex: ['prevLogTerm', 'entries'],
  success: ['matchIndex', 'conflictTerm', 'conflictIndex'],
  lastIncludedIndex: ['lastIncludedTerm', 'configuration', 'data'],
  offset: ['data', 'done'],
}

const changeOf = ({ field, direction }: FieldDifference): string => `${field}-${direction}`

/** A lower index can explain a lower term, for example, but never a higher one. */
const explains = (cause: FieldDifference, effect: FieldDifference): boolean =>
  [cause.direction, effect.direction].toSorted().join() !== 'higher,lower' &&
  [cause.field, changeOf(cause)]
    .flatMap((key) => CONSEQUENCES[key] ?? [])
    .some((key) => key === effect.field || key === changeOf(effect))

const causesFor = (
  subject: string,
  condition: FailedCondition,
  differences: readonly FieldDifference[] = [],
): readonly Cause[] => {
  const roots = differences
    .filter((one) => !differences.some((other) => explains(other, one)))
    .toSorted((a, b) => FIELDS.indexOf(a.field) - FIELDS.indexOf(b.field))
    .map(({ field, direction }) => ({ subject, field, direction }))
  return roots.length === 0 ? [{ subject, condition }] : roots
}

/** Gives one name to all state fields that describe the log. Message fields keep their names. */
const asLogField = (difference: FieldDifference): FieldDifference =>
  LOG_FIELDS.includes(difference.field) ? { ...difference, field: 'log' } : difference

const causeOfDisabled = (subject: string, conjunct = ''): Cause => {
  const words = new Set(conjunct.match(/\w+/g))
  const field = serverVariables.find((name) => words.has(name))
  return { subject, condition: 'disabled', ...(field && { field }) }
}

/** Returns the independent causes in `reason`, most serious first. */
export const causesOf = (reason: Reason): readonly Cause[] =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action, conjuncts }) => [
      causeOfDisabled(actionOf(action), conjuncts[0]?.text),
    ])
    .with({ _tag: 'NotAllowed' }, ({ action }) => causesFor(action, 'option-missing'))
    .with({ _tag: 'OtherState' }, ({ actions, differences }) =>
      causesFor(mainAction(actions) ?? 'Server', 'disabled', differences.map(asLogField)),
    )
    .with({ _tag: 'SendsOther' }, ({ type, differences }) =>
      causesFor(type, 'not-sent', differences),
    )
    .with({ _tag: 'SendsMore' }, ({ observed }) =>
      causesFor(typeOf(observed[0]), 'sent-unexpectedly'),
    )
    .with({ _tag: 'NeverSent' }, ({ message, differences }) =>
      causesFor(typeOf(message), 'never-sent', differences),
    )
    .with({ _tag: 'Overtaken' }, ({ message }) => causesFor(typeOf(message), 'out-of-order'))
    .with({ _tag: 'NotAddressed' }, ({ message }) => causesFor(typeOf(message), 'wrong-recipient'))
    .with({ _tag: 'NotHandled' }, ({ actions }) =>
      causesFor(actions[0] ?? 'Server', 'wrong-message'),
    )
    .with({ _tag: 'Unconfirmed' }, () => causesFor('ServeRead', 'unconfirmed'))
    .with({ _tag: 'Circle' }, ({ waits }) =>
      causesFor(typeOf(waits[0]?.message), 'received-before-sent'),
    )
    .exhaustive()

const nameOf = ({ subject, field, direction, condition }: Cause): string => {
  if (condition === undefined) return `${subject}.${field}-${direction}`
  return field === undefined ? `${subject}.${condition}` : `${subject}.${condition}-by-${field}`
}

/** Returns a name for each independent cause in `reason`, most serious first. */
export const deviationNamesOf = (reason: Reason): readonly string[] => causesOf(reason).map(nameOf)

/** Moves the differences that `name` stands for ahead of their consequences and of unrelated ones. */
export const withCauseFirst = (reason: Reason, name: string): Reason => {
  if (!('differences' in reason)) return reason
  const isCause = (difference: FieldDifference): boolean =>
    deviationNamesOf({ ...reason, differences: [difference] }).includes(name)
  const differences = reason.differences.toSorted((a, b) => Number(isCause(b)) - Number(isCause(a)))
  return { ...reason, differences }
}

const SUBJECTS: ReadonlySet<string> = new Set([...ACTIONS, ...messageTypes, 'Message', 'Server'])

const CAUSES: ReadonlySet<string> = new Set([
  ...CONDITIONS,
  ...serverVariables.map((name) => `disabled-by-${name}`),
  ...FIELDS.flatMap((field) => DIRECTIONS.map((direction) => `${field}-${direction}`)),
])

/**
 * Returns true if `name` is a safe deviation, with or without an action, or has the form of an
 * unexplained deviation's name.
 */
export const isDeviationName = (name: string): boolean => {
  const [subject = '', cause = '', ...rest] = name.split('.')
  if (rest.length > 0) return false
  if (isSafeDeviation(cause)) return [...ACTIONS, 'Server'].includes(subject)
  return isSafeDeviation(name) || (SUBJECTS.has(subject) && CAUSES.has(cause))
}
