/**
 * Evaluates an action one conjunct at a time, so that each conjunct's source text can be shown with
 * its result.
 */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { Expr } from '../names/Ir.ts'
import type { Span } from '../syntax/Span.ts'
import type { Value } from '../values/Value.ts'
import {
  instanceOf,
  unassignedSlots,
  withDefinitions,
  type EvalEnvironment,
} from '../compile/Environment.ts'
import { explainFailures, type ExplainedConjunct } from './Explain.ts'
import { sourceText } from './SourceText.ts'
import { valuesIn, type NamedValue } from './ValuesIn.ts'
import { walk, type Slots } from './Walk.ts'

export interface TriedConjunct {
  /** The conjunct's source text, collapsed to one line. */
  readonly text: string
  readonly span: Span
  readonly holds: boolean
  /** The values of the conjunct's names and subexpressions, including any primed variables. */
  readonly values: readonly NamedValue[]
  /** The false subformulas, including those inside definitions. Empty if the conjunct holds. */
  readonly because: readonly ExplainedConjunct[]
}

/** Limits on the failed and successful branches that are tracked for each conjunct. */
const LIMITS = { failures: 20, solutions: 20 }

/**
 * Returns the top-level conjuncts of `body`, and `env` extended with any leading LET definitions.
 */
const conjunctsIn = (
  body: Expr,
  env: EvalEnvironment,
): { readonly items: readonly Expr[]; readonly env: EvalEnvironment } => {
  if (body.kind === 'Let') return conjunctsIn(body.body, withDefinitions(env, body.definitions))
  return { items: body.kind === 'And' ? body.items : [body], env }
}

/**
 * Evaluates every top-level conjunct of the named action in `state`, continuing past false ones.
 * Returns one result per conjunct, in source order.
 *
 * @param args the values of the action's parameters
 * @throws TlaError if the root module does not define the action
 */
export const tryConjuncts = (
  compiled: CompiledSpec,
  action: string,
  args: readonly Value[],
  state: State,
): readonly TriedConjunct[] => {
  const compiler = compilerOf(compiled)
  const { body, env: outer } = instanceOf(compiler, action, args)
  const { items, env } = conjunctsIn(body, outer)
  let before: readonly Slots[] = [unassignedSlots(state)]
  return items.map((expr) => {
    const walks = before.map((next) => walk(compiler, expr, env, state, next, LIMITS))
    const solutions = walks.flatMap((one) => one.solutions).slice(0, LIMITS.solutions)
    const holds = solutions.length > 0
    if (holds) before = solutions
    const [next = []] = before
    const tried = { expr, env, next, progress: 0, error: undefined }
    return {
      text: sourceText(compiled.specification, expr.span),
      span: expr.span,
      holds,
      values: valuesIn(compiled, tried, state),
      because: holds
        ? []
        : explainFailures(
            compiled,
            walks.flatMap(({ failures }) => failures),
            state,
          ),
    }
  })
}
