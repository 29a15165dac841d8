/**
 * Hoists reads of other variables out of the right side of `x' = e`. With those subexpressions
 * evaluated first, the rest of `e` is a function of `x` alone and can be memoized as an update.
 */
import type { CodePlace } from '../compile/Context.ts'
import { bind, lookup } from '../compile/Scope.ts'
import type { Scope } from '../compile/Scope.ts'
import { childrenOf } from '../compile/Walk.ts'
import type { Expr } from '../names/Ir.ts'
import { mayBeLazy, readSetOf } from './ReadSet.ts'
import type { ReadSet } from './ReadSet.ts'

const unhoistableKinds = new Set<Expr['kind']>([
  'Prime',
  'Unchanged',
  'Enabled',
  'ApplyLocal',
  'BoxAction',
  'AngleAction',
])

/**
 * Returns true if the read set contains any primed variable, or an unprimed variable other than
 * `variable`.
 */
const readsOthers = (readSet: ReadSet, variable: number): boolean =>
  readSet.primed.size > 0 || [...readSet.variables].some((other) => other !== variable)

/**
 * Returns true if the body of the called definition may read a variable other than `variable`. Such
 * a read cannot be moved out of the call and evaluated first.
 */
const bodyReadsOthers = (
  expr: Expr & { kind: 'Apply' },
  variable: number,
  place: CodePlace,
): boolean => {
  const { definition } = expr
  const ref = lookup(place.scope, definition)
  // A definition from a LET inside the expression was already searched as part of that LET.
  if (ref !== undefined) return ref.kind !== 'unknown'
  if (place.context.strictness.primesParameter(definition)) return true
  let scope: Scope = place.scope
  for (const param of definition.params) scope = bind(scope, param, { kind: 'value', js: '' })
  const outside: CodePlace = { ...place, scope: { ...scope, bindings: scope.bindings } }
  const readSet = readSetOf(definition.body, outside)
  return readSet === undefined || readsOthers(readSet, variable)
}

/**
 * Returns the maximal subexpressions of `expr` that read other variables but not `variable`, and
 * use no name bound inside `expr`. Returns undefined if the rest of `expr` would still read another
 * variable.
 */
export const hoistsOf = (
  expr: Expr,
  variable: number,
  outer: CodePlace,
): readonly Expr[] | undefined => {
  const hoists: Expr[] = []
  const search = (node: Expr, place: CodePlace): boolean => {
    const readSet = readSetOf(node, place)
    if (readSet !== undefined) {
      if (!readsOthers(readSet, variable)) return true
      if (!readSet.variables.has(variable) && !mayBeLazy(node)) {
        hoists.push(node)
        return true
      }
    } else if (node.kind === 'Local') return true
    if (unhoistableKinds.has(node.kind)) return false
    if (node.kind === 'Apply' && bodyReadsOthers(node, variable, place)) return false
    let { scope } = place
    if (node.kind === 'Let')
      for (const definition of node.definitions)
        scope = bind(scope, definition, { kind: 'unknown' })
    return childrenOf(node).every((child) => search(child, { ...place, scope }))
  }
  return search(expr, outer) ? hoists : undefined
}
