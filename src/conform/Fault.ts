/** Describes a failed check of the core, without the run that leads to it. */
import { toError } from 'fp-ts/lib/Either.js'
import type { DifferingField } from './DifferingField.ts'

/** A function in `src/raft`, such as `termAt` in the module `Log`. */
interface CoreFunction {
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
