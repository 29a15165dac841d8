/**
 * An action as it was tried in a state, conjunct by conjunct, for who reads the action beside what became
 * of it.
 */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/Machine.ts'
import type { Expr } from '../names/Ir.ts'
import type { Span } from '../syntax/Span.ts'
import type { Value } from '../values/Value.ts'
import {
  instanceOf,
  nothingYet,
  withDefinitions,
  type Environment,
} from '../compile/Environment.ts'
import { presentAll, type FalseConjunct } from './Explain.ts'
import { sourceText } from './SourceText.ts'
import { valuesIn, type NamedValue } from './ValuesIn.ts'
import { walk, type Slots } from './Walk.ts'

export interface TriedConjunct {
  /** As the specification writes it, on one line. */
  readonly text: string
  readonly span: Span
  readonly holds: boolean
  /** What its names and subexpressions are worth; what it gives to a variable stands with a prime. */
  readonly values: readonly NamedValue[]
  /** Where it does not hold: what in it, or in the definitions that it names, is false. */
  readonly because: readonly FalseConjunct[]
}

/** Of a conjunct that gives variables one of many values, as many are followed. */
const MOST = { failures: 20, ways: 20 }

/** What stands before the conjuncts are the names that they use. */
const conjunctsIn = (
  body: Expr,
  env: Environment,
): { readonly items: readonly Expr[]; readonly env: Environment } => {
  if (body.kind === 'Let') return conjunctsIn(body.body, withDefinitions(env, body.definitions))
  return { items: body.kind === 'And' ? body.items : [body], env }
}

/**
 * Tries each conjunct, also behind one that does not hold.
 *
 * @param args the values of the action's parameters
 * @throws TlaError if there is no such action
 */
export const tryConjuncts = (
  machine: CompiledSpec,
  action: string,
  args: readonly Value[],
  state: State,
): readonly TriedConjunct[] => {
  const compiler = compilerOf(machine)
  const { body, env: outer } = instanceOf(compiler, action, args)
  const { items, env } = conjunctsIn(body, outer)
  let before: readonly Slots[] = [nothingYet(state)]
  return items.map((expr) => {
    const walks = before.map((next) => walk(compiler, expr, env, state, next, MOST))
    const ways = walks.flatMap((one) => one.ways).slice(0, MOST.ways)
    const holds = ways.length > 0
    if (holds) before = ways
    const [next = []] = before
    const tried = { expr, env, next, progress: 0, error: undefined }
    return {
      text: sourceText(machine.specification, expr.span),
      span: expr.span,
      holds,
      values: valuesIn(machine, tried, state),
      because: holds
        ? []
        : presentAll(
            machine,
            walks.flatMap(({ failures }) => failures),
            state,
          ),
    }
  })
}
