/**
 * Handles a line with a value that the specification cannot represent, such as a negative index. The
 * value is a deviation. The search treats it as unlogged, and checks the rest of the line.
 */
import { findImpossibility } from '../../trace/ImpossibleValues.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import type { FieldDifference } from '../observed/Observation.ts'
import type { Reason } from '../reasons/Divergence.ts'
import { receivedBy } from '../search/Received.ts'
import { mainAction, typeOf } from './DeviationNames.ts'

const differencesIn = (fields: object = {}): readonly FieldDifference[] =>
  Object.entries(fields).flatMap(([field, value]) => {
    const found = findImpossibility(field, value)
    return found ? { field, observed: JSON.stringify(value), ...found } : []
  })

/** Returns a reason for each part of a line that has an impossible value. */
export const impossibleParts = (line: TraceLine): readonly Reason[] => {
  const reasons: Reason[] = []
  const inReceived = differencesIn(line.message)
  if (inReceived.length > 0)
    reasons.push({ _tag: 'NeverSent', message: receivedBy(line) ?? {}, differences: inReceived })
  // The specification excludes an empty set in `Next`, so the action itself would be enabled.
  if (line.args?.newVoters?.length === 0)
    reasons.push({ _tag: 'NotEnabled', action: 'ChangeConfiguration', conjuncts: [] })
  const inState = differencesIn(line.state)
  if (inState.length > 0)
    reasons.push({ _tag: 'OtherState', actions: namesOf(line), differences: inState })
  for (const sent of line.sent ?? []) {
    const differences = differencesIn(sent)
    if (differences.length === 0) continue
    const [action, type] = [mainAction(namesOf(line)) ?? 'the step', typeOf(sent)]
    reasons.push({
      _tag: 'SendsOther',
      action,
      type,
      message: `any ${type}`,
      differences,
      because: [],
    })
  }
  return reasons
}
