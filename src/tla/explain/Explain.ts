/**
 * Explains why an action is disabled in a state. The explanation gives the first false conjunct on
 * each branch and the values in it, starting with the branch that satisfied the most conjuncts.
 */
import { compilerOf } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { Span } from '../syntax/Span.ts'
import type { Value } from '../values/Value.ts'
import { instanceOf } from '../compile/Environment.ts'
import { failedBranches } from './Walk.ts'
import type { FailedBranch } from './Walk.ts'
import { sourceText } from './SourceText.ts'
import { valuesIn } from './ValuesIn.ts'
import type { NamedValue } from './ValuesIn.ts'

export interface ExplainedConjunct {
  /** The conjunct's source text, collapsed to one line. */
  readonly text: string
  readonly span: Span
  /** The values of the conjunct's names and subexpressions. */
  readonly values: readonly NamedValue[]
  /** The error message, if the conjunct could not be evaluated. */
  readonly error?: string
}

export interface Disabled {
  readonly conjunct: ExplainedConjunct
  /** The first false conjunct of each remaining branch. Branches that got further come first. */
  readonly others: readonly ExplainedConjunct[]
}

const explainFailure = (
  compiled: CompiledSpec,
  failure: FailedBranch,
  state: State,
): ExplainedConjunct => ({
  text: sourceText(compiled.specification, failure.expr.span),
  span: failure.expr.span,
  values: valuesIn(compiled, failure, state),
  ...(failure.error !== undefined && { error: failure.error }),
})

const distinct = (conjuncts: readonly ExplainedConjunct[]): readonly ExplainedConjunct[] => {
  const seen = new Set<string>()
  return conjuncts.filter(({ span, values }) => {
    const key = `${span.file}:${String(span.line)}:${String(span.column)} ${values.map((v) => `${v.text}=${v.shown}`).join()}`
    if (seen.has(key)) return false
    seen.add(key)
    return true
  })
}

/**
 * Returns the reasons why the named action is disabled in `state` for these arguments, or undefined
 * if it is enabled. Throws a TlaError if the root module does not define the action.
 */
export const explainDisabled = (
  compiled: CompiledSpec,
  action: string,
  args: readonly Value[],
  state: State,
): Disabled | undefined => {
  const compiler = compilerOf(compiled)
  const { body, env } = instanceOf(compiler, action, args)
  const [conjunct, ...others] = distinct(
    failedBranches(compiler, body, env, state)
      .toSorted((a, b) => b.progress - a.progress)
      .map((failure) => explainFailure(compiled, failure, state)),
  )
  return conjunct && { conjunct, others }
}
