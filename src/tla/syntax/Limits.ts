/**
 * Limits on the size of the input. A specification may come from an untrusted source, so input that
 * exceeds a limit is rejected before it can exhaust the stack or memory.
 */

/** The maximum number of characters in a module or configuration file. */
export const maximumTextLength = 4_000_000

/** The maximum nesting depth of expressions, definitions and set values. */
export const maximumDepth = 400

/** The maximum nesting depth of the brackets `(`, `[`, `{` and `<<`, including unclosed ones. */
export const maximumBrackets = 400

/**
 * The maximum nesting depth of bulleted lists, estimated from the columns of the bullets. The
 * grammar's scanner keeps its stack of lists in a 1,024-byte buffer, which must not overflow.
 */
export const maximumJunctions = 150

/**
 * The default time limit for parsing one module. Parse time is quadratic in the nesting depth. A
 * typical module of 1,000 lines takes about 100 ms.
 */
export const defaultParseTimeoutMs = 30_000

/** The maximum number of modules that one specification can load. */
export const maximumModules = 500
