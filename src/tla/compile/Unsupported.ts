import { TlaError } from '../syntax/Diagnostic.ts'
import type { Span } from '../syntax/Span.ts'

/** Throws the compile-time error TLA401 for a construct that the model checker does not support. */
export const unsupported = (what: string, span: Span): never => {
  throw new TlaError({ code: 'TLA401', message: `cannot be compiled: ${what}`, span })
}
