/** A mismatch between the specification and the core, in raw form with IDs instead of values. */
import type { CoreFault } from './Fault.ts'

export interface ConformFinding extends CoreFault {
  /** The index of the state in which the mismatch occurred, or -1 for a mismatch in Init. */
  readonly state: number
  /** The ID of the action instance at which the mismatch occurred, or -1 if there is none. */
  readonly instance: number
  /**
   * For a mismatch in `step`, the event as JSON and the IDs of the instances that `step` reported.
   */
  readonly step?: { readonly event: string; readonly labels: readonly number[] }
  /**
   * The successor states in the specification and in the core. Each is absent if that side did not
   * take the step or its successor is irrelevant to the mismatch.
   */
  readonly spec?: Int32Array
  readonly core?: Int32Array
  /**
   * The state in which the specification disables the action. The report evaluates the action again
   * in this state to show which of its conditions is false.
   */
  readonly disabledAt?: Int32Array
  /** The seed of the random run in which the mismatch occurred. Absent in an exhaustive search. */
  readonly seed?: number
}
