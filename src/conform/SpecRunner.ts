/**
 * The interface through which `conform` evaluates one action instance of the specification in one
 * state. It has two equivalent implementations, one that evaluates directly and one that memoizes.
 */
import type { CompiledSpec, Value } from '../tla/Tla.ts'
import type { Bounds } from './Bounds.ts'
import type { RowSpace } from './RowSpace.ts'

export interface SpecRunner {
  readonly machine: CompiledSpec
  readonly space: RowSpace
  readonly bounds: Bounds
  /**
   * Binds an action's parameters and returns a handle for `run`.
   *
   * @throws TlaError if the specification has no such action
   */
  readonly bind: (action: string, args: readonly Value[]) => number
  /** Sets the current state. The caller must not modify `row` while it is the current state. */
  readonly goTo: (row: Int32Array) => void
  /**
   * Runs an action instance in the current state and writes the first successor to `next`.
   *
   * @returns the number of successor states, which is 0 if the action is not enabled
   * @throws TlaError if evaluation fails
   */
  readonly run: (handle: number) => number
  readonly next: Int32Array
}
