/** Detects closed operators, whose result depends only on their arguments and so can be cached. */
import type { Argument, Binder, Expr } from '../names/Ir.ts'
import type { CodegenContext } from './Context.ts'
import { nondeterministic } from './Standard.ts'
import type { ClosedOperator } from './standard/LastIndex.ts'
import { reaches } from './Walk.ts'

const isNondeterministic = (argument: Argument): boolean =>
  (argument.kind === 'Builtin' || argument.kind === 'BuiltinRef') &&
  nondeterministic.has(argument.operator)

/** Returns true if `node` reads a state variable or uses a nondeterministic operator. */
const varies = (node: Expr): boolean => {
  if (node.kind === 'Variable' || isNondeterministic(node)) return true
  return (
    (node.kind === 'Apply' || node.kind === 'ApplyLocal' || node.kind === 'Builtin') &&
    node.args.some(isNondeterministic)
  )
}

/** Returns true if the value of `body` depends only on `params` and constants. */
const isClosed = (params: readonly Binder[], body: Expr, context: CodegenContext): boolean =>
  [...context.freeBinders(body)].every((binder) => params.includes(binder)) &&
  !reaches(body, varies)

/**
 * Returns the LAMBDA or definition that `argument` refers to, or undefined unless that operator is
 * closed (depends only on its parameters and constants).
 */
export const closedOperator = (
  argument: Argument | undefined,
  context: CodegenContext,
): ClosedOperator | undefined => {
  switch (argument?.kind) {
    case 'Lambda':
      return isClosed(argument.params, argument.body, context) ? argument : undefined
    case 'DefinitionRef': {
      const { definition } = argument
      return isClosed(definition.params, definition.body, context) ? definition : undefined
    }
    default:
      return undefined
  }
}
