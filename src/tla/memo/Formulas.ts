/**
 * Checks a list of state predicates, such as constraints or invariants, against rows of value IDs.
 */
import type { NamedExpr } from '../names/Ir.ts'
import { compilerOf } from '../compile/Compile.ts'
import { placeOf } from '../compile/Compiler.ts'
import { splitFormulas } from './Conjuncts.ts'
import type { FormulaConjunct } from './Conjuncts.ts'
import type { Memo } from './Memo.ts'
import type { Memoized } from './Memoized.ts'

interface Test extends FormulaConjunct {
  readonly holds: Memoized<boolean>
}

/**
 * The conjuncts that read only one variable, with their combined result for each value ID: 0 if not
 * yet computed, 1 if all hold, and 2 if any is false.
 */
interface Flags {
  readonly tests: readonly Test[]
  table: Uint8Array
}

export interface Formulas {
  /** Returns true if the value with ID `id` violates a conjunct that reads only `variable`. */
  violates: (variable: number, id: number) => boolean
  /** Returns true if all conjuncts that are not limited to one variable hold in `row`. */
  othersHold: (row: Int32Array) => boolean
  /** Returns the index of the first formula that is false in `row`, or -1 if all hold. */
  firstFalse: (row: Int32Array) => number
}

const larger = (table: Uint8Array, index: number): Uint8Array => {
  const grown = new Uint8Array(Math.max(2 * table.length, index + 1))
  grown.set(table)
  return grown
}

/**
 * Returns true if the conjuncts that read only `variable` all hold in `row`. Caches the result in
 * `flags` by the variable's value ID.
 */
const flagsHold = (flags: Flags, variable: number, row: Int32Array): boolean => {
  const id = row[variable] as number
  const known = id < flags.table.length ? (flags.table[id] as number) : 0
  if (known !== 0) return known === 1
  const holds = flags.tests.every((test) => test.holds.at(row))
  if (id >= flags.table.length) flags.table = larger(flags.table, id)
  flags.table[id] = holds ? 1 : 2
  return holds
}

export const createFormulas = (memo: Memo, formulas: readonly NamedExpr[]): Formulas => {
  const conjuncts = splitFormulas(
    formulas,
    placeOf(compilerOf(memo.compiled).linker.context, 'evaluate'),
  )
  const tests = conjuncts.map((conjunct): Test => ({
    ...conjunct,
    holds: memo.predicate(conjunct.expr),
  }))
  const single = (variable: number): readonly Test[] =>
    tests.filter(({ variables }) => variables?.length === 1 && variables[0] === variable)
  const flags = Array.from({ length: memo.width }, (_, variable): Flags | undefined => {
    const own = single(variable)
    return own.length === 0 ? undefined : { tests: own, table: new Uint8Array(64) }
  })
  const others = tests.filter(({ variables }) => variables?.length !== 1)
  const scratch = new Int32Array(memo.width)
  const othersHold = (row: Int32Array): boolean => {
    for (const test of others) if (!test.holds.at(row)) return false
    return true
  }
  const flagged = [...flags.keys()].filter((variable) => flags[variable] !== undefined)
  const allHold = (row: Int32Array): boolean => {
    for (const variable of flagged)
      if (!flagsHold(flags[variable] as Flags, variable, row)) return false
    return othersHold(row)
  }
  return {
    violates: (variable, id) => {
      const flag = flags[variable]
      if (flag === undefined) return false
      scratch[variable] = id
      return !flagsHold(flag, variable, scratch)
    },
    othersHold,
    firstFalse: (row) => {
      if (allHold(row)) return -1
      return tests.find((test) => !test.holds.at(row))?.formula ?? -1
    },
  }
}
