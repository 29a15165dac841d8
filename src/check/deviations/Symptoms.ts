/** Matches deviations by what differs from Raft, so that no decision depends on the spelling of a name. */
import type { ServerVariable } from '../../mapping/Projection.ts'
import type { ActionName } from '../../raft/Actions.ts'
import type { ObservedMessage, ObservedState } from '../../trace/Observed.ts'
import type { MessageType } from '../../trace/Variables.ts'
import type { SafeDeviation } from '../principles/Deviations.ts'
import type { Divergence, UnexplainedDeviation } from '../reasons/Divergence.ts'
import { type Cause, causesOf, type FailedCondition } from './DeviationNames.ts'

/** A safe deviation, or the cause of an unexplained one. */
export type Symptom = SafeDeviation | Cause

type OneOf<A> = A | readonly A[]

/** Lists the allowed values of each part of a cause. An absent part may have any value. */
interface CausePattern {
  readonly subject?: OneOf<ActionName | MessageType | 'Server'>
  readonly field?: OneOf<ServerVariable | keyof ObservedState | keyof ObservedMessage | undefined>
  readonly direction?: OneOf<Cause['direction']>
  readonly condition?: FailedCondition | undefined
}

export type SymptomPattern = SafeDeviation | CausePattern

/** Matches an action whose false conjunct names no variable, such as the test for a quorum. */
export const DISABLED_BY_NO_VARIABLE: CausePattern = { condition: 'disabled', field: undefined }

/** Returns the cause of a deviation. It is the first difference of the reason (see `withCauseFirst`). */
export const symptomOf = ({ reason }: UnexplainedDeviation): Symptom =>
  causesOf(
    'differences' in reason ? { ...reason, differences: reason.differences.slice(0, 1) } : reason,
  )[0] as Cause

/** Returns the symptom of the deviation that a line has under the given name. */
export const symptomNamed = (deviation: {
  readonly name: string
  readonly divergence?: Divergence
}): Symptom => {
  const unexplained = deviation.divergence?.unexplained.find(({ name }) => name === deviation.name)
  return unexplained ? symptomOf(unexplained) : (deviation.name as SafeDeviation)
}

const fitsOne = (symptom: Symptom, pattern: SymptomPattern): boolean =>
  typeof symptom === 'string' || typeof pattern === 'string'
    ? symptom === pattern
    : Object.entries(pattern).every(([part, allowed]) =>
        [allowed].flat().includes(symptom[part as keyof Cause]),
      )

/** Returns a function that tells whether a symptom matches one of the patterns. */
export const fits =
  (patterns: readonly SymptomPattern[]) =>
  (symptom: Symptom): boolean =>
    patterns.some((pattern) => fitsOne(symptom, pattern))
