/**
 * Throws an error for a state that correct code cannot reach. Such a state is a bug in this program
 * rather than bad input, so callers are not expected to handle the error.
 */
export const invariantViolated = (message: string): never => {
  throw new Error(`invariant violated: ${message}`)
}
