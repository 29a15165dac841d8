/**
 * Finds the wrong field of a message that a line should not have sent. A server may safely send other messages
 * than Raft's, such as a snapshot that the follower does not need. A comparison with Raft alone would blame
 * those safe choices too, so the message is compared with the nearest one that the principles allow.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { isSend } from '../../trace/RaftTrace.ts'
import { messageDifferences } from '../observed/Observation.ts'
import { field, textOf, typeOf } from '../observed/Records.ts'
import { withOneCorrection } from '../principles/Corrections.ts'
import type { PartialStep } from '../principles/Step.ts'
import { type Reason, reasonOf } from '../reasons/Divergence.ts'
import type { Mismatch } from '../search/Path.ts'
import { deviationNamesOf } from './DeviationNames.ts'

export const isOfKind = (message: FunctionValue, observed: ObservedMessage): boolean =>
  typeOf(message) === observed.type && textOf(field(message, 'dest')) === observed.dest

/**
 * Returns a reason that names the one wrong field of a message, or undefined if the mismatch is already
 * that exact or has another cause.
 *
 * @param step the end of the closest valid step
 */
export const blameOneField = (
  spec: CompiledSpec,
  step: PartialStep,
  mismatch: Mismatch,
): Reason | undefined => {
  if (mismatch._tag === 'SendsMore') {
    const [logged = {}] = mismatch.observed
    const message = withOneCorrection(step, logged)
    return message && { ...mismatch, differences: messageDifferences(message, logged) }
  }
  // A handler has only one right response, but a leader can choose among many requests.
  if (mismatch._tag !== 'SendsOther' || !isSend(mismatch.action)) return undefined
  if (deviationNamesOf(reasonOf(spec, mismatch, step.line)).length < 2) return undefined
  for (const logged of mismatch.observed.filter((each) => isOfKind(mismatch.message, each))) {
    const message = withOneCorrection(step, logged)
    if (message !== undefined)
      return reasonOf(spec, { ...mismatch, message, observed: [logged] }, step.line)
  }
  return undefined
}
