/** Describes a failed check of the core, without the run that leads to it. */
import { toError } from 'fp-ts/lib/Either.js'
import type { DifferingField } from './DifferingField.ts'

/** A function in `src/raft`, such as `termAt` in the module `Log`. */
export interface CoreFunction {
  readonly module: string
  readonly name: string
}

export interface CoreFault {
  /** One sentence that describes the fault. */
  readonly what: string
  /** The first field that differs. */
  readonly field?: DifferingField | undefined
  /** The innermost named function of the core on the stack, if the core threw an error. */
  readonly thrownIn?: CoreFunction | undefined
  /** True if the rule matches the specification, so that the fault is in the code around it. */
  readonly isAroundRules?: boolean | undefined
  /** The function that returned a wrong result, if it is not a rule. */
  readonly suspect?: CoreFunction | undefined
  /** The next step, if the difference may be intended. */
  readonly hint?: string | undefined
}

/** Checks the items in order, and returns the first fault, if any. */
export const firstFault = <A>(
  items: readonly A[],
  check: (item: A) => CoreFault | undefined,
): CoreFault | undefined => {
  for (const item of items) {
    const fault = check(item)
    if (fault !== undefined) return fault
  }
  return undefined
}

/** Matches a stack frame in the core. Its line number is useless, because the code is compiled. */
const CORE_FRAME = /at (?:\w+\.)?(\w+) .*\/src\/raft\/(?!Invariant\.|Actions\.)(\w+)\.[jt]s:/

/** Describes an exception from the core. */
export const faultOfThrown = (thrown: unknown): CoreFault => {
  const { message, stack = '' } = toError(thrown)
  const [, name, module] = CORE_FRAME.exec(stack) ?? []
  return {
    what: `the core threw an error: ${message}`,
    thrownIn: name === undefined || module === undefined ? undefined : { module, name },
  }
}
