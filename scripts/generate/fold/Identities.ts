/**
 * Algebraic identities for Booleans, sets and numbers, used to simplify both TLA+ and TypeScript.
 */

export const isLiteral = (tokens: string): boolean =>
  /^(?:"[^"]*"|\d+|TRUE|FALSE|\{ \}|\{( "\w+" ,?)+\}|<< >>|Nil|true|false|null)$/.test(tokens)

/** Maps TypeScript operators to their node types in the TLA+ grammar. */
const NAMES: Readonly<Record<string, string>> = {
  '&&': 'land',
  '||': 'lor',
  '===': 'eq',
  '!==': 'neq',
  '<': 'lt',
  '>': 'gt',
  '>=': 'geq',
  '+': 'plus',
  '-': 'minus',
}

/**
 * Columns: operator, left operand, right operand, result. `_` matches any operand. All numbers are
 * assumed to be nonnegative.
 */
const IDENTITIES = `
  land      TRUE   _      right
  land      _      TRUE   left
  land      FALSE  _      FALSE
  land      _      FALSE  FALSE
  lor       FALSE  _      right
  lor       _      FALSE  left
  lor       TRUE   _      TRUE
  lor       _      TRUE   TRUE
  implies   TRUE   _      right
  implies   _      TRUE   TRUE
  in        _      {}     FALSE
  notin     _      {}     TRUE
  subseteq  {}     _      TRUE
  cup       {}     _      right
  cup       _      {}     left
  plus      0      _      right
  plus      _      0      left
  minus     _      0      left
  geq       _      0      TRUE
  leq       0      _      TRUE
  lt        _      0      FALSE
  gt        0      _      FALSE`
  .trim()
  .split('\n')
  .map((identity) => identity.trim().split(/\s+/))

/** Removes spaces and converts TypeScript's Boolean literals to those of TLA+. */
const normalize = (operand: string): string =>
  operand.replace(/ /g, '').replace(/^(?:true|false)$/, (word) => word.toUpperCase())

const truthOf = (is: boolean): string => (is ? 'TRUE' : 'FALSE')

/**
 * Simplifies a binary operation. Returns 'left' or 'right' if the result is that operand, a literal
 * if the result is constant, and undefined if no identity applies.
 *
 * @param symbol a TypeScript operator, or a node type in the TLA+ grammar
 */
export const applyIdentity = (symbol: string, left: string, right: string): string | undefined => {
  const operator = NAMES[symbol] ?? symbol
  const [a, b] = [normalize(left), normalize(right)]
  const identity = IDENTITIES.find(
    ([name, first, second]) =>
      name === operator && (first === '_' || first === a) && (second === '_' || second === b),
  )
  if (identity !== undefined) return identity[3]
  if (operator === 'cup' && a === b) return 'left'
  if (operator === 'in' && isLiteral(left) && isLiteral(right)) return truthOf(b.includes(a))
  if (operator !== 'eq' && operator !== 'neq') return undefined
  if (a !== b && !(isLiteral(left) && isLiteral(right))) return undefined
  return truthOf((a === b) === (operator === 'eq'))
}
