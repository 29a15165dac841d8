import * as E from 'fp-ts/lib/Either.js'
import type { Diagnostic } from './Diagnostic.ts'
import { TlaError } from './Diagnostic.ts'

/** The diagnostic for a stack overflow in the model checker or in code that it generated. */
const stackOverflow: Diagnostic = {
  code: 'TLA403',
  message:
    'Stack overflow: the definitions or expressions in the specification are nested too deeply.',
}

/**
 * Runs `work` and returns its result as a `Right`. Returns a `Left` with a diagnostic if it throws
 * a TlaError or a RangeError, which is treated as a stack overflow. Rethrows any other error.
 */
export const attempt = <A>(work: () => A): E.Either<Diagnostic, A> => {
  try {
    return E.right(work())
  } catch (error) {
    if (error instanceof TlaError) return E.left(error.diagnostic)
    if (error instanceof RangeError) return E.left(stackOverflow)
    throw error
  }
}
