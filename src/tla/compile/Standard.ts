/** The implementations of the operators in the TLA+ standard modules and community modules. */
import type { Expr } from '../names/Ir.ts'
import { registerOperators } from '../names/Standard.ts'
import type { Base } from './Base.ts'
import { createBags } from './standard/Bags.ts'
import { createFiniteSets } from './standard/FiniteSets.ts'
import { createFunctionsAndTlc } from './standard/FunctionsAndTlc.ts'
import { createRegisterOperators } from './standard/Registers.ts'
import { createSequences } from './standard/Sequences.ts'
import { createSubSequences } from './standard/SubSequences.ts'
import { reaches } from './Walk.ts'

/** Operators that are impure, so their results must never be hoisted or memoized. */
export const nondeterministic: ReadonlySet<string> = new Set([
  'RandomElement',
  'TLCGet',
  'TLCSet',
  'Print',
  'PrintT',
  'JavaTime',
])

/** Returns true if `expr` uses TLCGet or TLCSet, so that the order of evaluation matters. */
export const usesRegisters = (expr: Expr): boolean =>
  reaches(expr, (node) => node.kind === 'Builtin' && registerOperators.has(node.operator))

const tables = new WeakMap<Base, ReadonlyMap<string, object>>()

/**
 * Returns the operator implementations, keyed by TLA+ name. Each takes its evaluated arguments
 * followed by the source location. Operator arguments are passed as JavaScript functions.
 */
export const standard = (base: Base): ReadonlyMap<string, object> => {
  const found = tables.get(base)
  if (found !== undefined) return found
  const table = new Map<string, object>(
    Object.entries({
      ...createSequences(base),
      ...createSubSequences(base),
      ...createFiniteSets(base),
      ...createFunctionsAndTlc(base),
      ...createBags(base),
      ...createRegisterOperators(base),
    }),
  )
  tables.set(base, table)
  return table
}
