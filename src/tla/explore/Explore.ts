/**
 * Runs the phases of model checking in order: assumptions, the state search, temporal properties
 * and postconditions.
 */
import { compilerOf, setCurrentState } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { Expr, NamedExpr, Specification } from '../names/Ir.ts'
import { plural, TlaError } from '../syntax/Diagnostic.ts'
import { fail, failures } from '../values/Failure.ts'
import type { Value } from '../values/Value.ts'
import { describePath, type ExplorationFinding } from './Counterexample.ts'
import { checkLiveness, negateProperties, type NegatedProperty } from './Liveness.ts'
import type { ActionCount, Ending, ExplorationOutcome, PropertyKind } from './Outcome.ts'
import { endingOfError, search } from './Search.ts'
import type { Progress, SearchEnding, SearchOptions, SearchResult } from './Search.ts'
import { createStepLog, type StepLog } from './StateGraph.ts'
import type { Stepper } from './Stepper.ts'
import { pathTo } from './StateTable.ts'

/** The result of `explore`. */
export interface Exploration {
  /** The state counts and the reason that the search stopped, with any trace in printable form. */
  readonly outcome: ExplorationOutcome
  /**
   * The states of the counterexample as values, or an empty array if there is no counterexample.
   */
  readonly states: readonly State[]
}

type Options = Pick<SearchOptions, 'limits' | 'progress' | 'simulation'>

const NO_PROGRESS: Progress = { generated: 0, distinct: 0, depth: 0, queued: 0 }

const FALSE_MESSAGES = {
  assumption: 'this ASSUME is false; check the values of the constants in the configuration file',
  postcondition: 'this POSTCONDITION is false',
}

/**
 * Evaluates assumptions or postconditions in order. Returns a finding for the first formula that is
 * false or fails to evaluate, or undefined if all of them hold.
 */
const checkConstantFormulas = (
  compiled: CompiledSpec,
  kind: keyof typeof FALSE_MESSAGES,
  formulas: readonly Expr[],
): ExplorationFinding | undefined => {
  setCurrentState(compiled, undefined, -1)
  try {
    const failed = formulas.find((formula) => compiled.evaluate(formula, []) !== true)
    if (failed === undefined) return undefined
    const diagnostic = { code: 'TLA401', message: FALSE_MESSAGES[kind], span: failed.span }
    return { ending: { _tag: 'Violated', violation: { kind, diagnostic } }, states: [] }
  } catch (error) {
    const ending = endingOfError(error)
    return {
      ending: ending._tag === 'LimitReached' ? ending : { ...ending, trace: [] },
      states: [],
    }
  }
}

/** Returns the values that TLCGet provides, under TLC's names for them. */
const namedRegisters = (
  { checkDeadlock }: Specification,
  { simulation }: Options,
  { generated, distinct, depth, queued }: Progress,
) => {
  const stats = { generated, distinct, diameter: depth, queue: queued }
  const mode = simulation
    ? { mode: 'simulate', depth: simulation.depth, traces: simulation.runs }
    : { mode: 'bfs' }
  return { ...stats, stats, config: { ...mode, deadlock: checkDeadlock, worker: 1 } }
}

const propertiesOf = (
  specification: Specification,
): Readonly<Record<PropertyKind, readonly NamedExpr[]>> => ({
  invariant: specification.invariants,
  'action property': specification.actionProperties,
  'initial predicate': specification.initialPredicates,
})

const endingOf = (
  compiled: CompiledSpec,
  ending: SearchEnding,
  states: readonly State[],
): Ending => {
  if (ending._tag === 'Complete' || ending._tag === 'LimitReached') return ending
  const trace = describePath(compiled, states)
  if (ending._tag === 'EvaluationError') {
    const { diagnostic } = ending
    return diagnostic.code === failures.assert
      ? { _tag: 'Violated', violation: { kind: 'assertion', diagnostic, trace } }
      : { _tag: 'EvaluationError', diagnostic, trace }
  }
  if (ending.kind === 'deadlock')
    return { _tag: 'Violated', violation: { kind: 'deadlock', trace } }
  const { kind, index } = ending
  const name = propertiesOf(compiled.specification)[kind][index]?.name ?? ''
  return { _tag: 'Violated', violation: { kind, name, trace } }
}

const actionCounts = (stepper: Stepper<Value>, result: SearchResult): readonly ActionCount[] =>
  stepper.actions.map((action, k) => ({
    action,
    generated: result.actions[k]?.generated ?? 0,
    distinct: result.actions[k]?.distinct ?? 0,
  }))

/**
 * Returns the finding for a finished search. If the search was complete, first checks the temporal
 * properties and then the postconditions.
 */
const findingOf = (
  compiled: CompiledSpec,
  stepper: Stepper<Value>,
  result: SearchResult,
  negations: readonly NegatedProperty[],
  steps: StepLog | undefined,
): ExplorationFinding => {
  const found = (ending: SearchEnding, path: readonly Int32Array[]): ExplorationFinding => {
    compiled.interner.guard.check = () => undefined
    const states = ending._tag === 'LimitReached' ? [] : path.map((row) => stepper.decode(row, 0))
    return { ending: endingOf(compiled, ending, states), states }
  }
  const { ending, path, table } = result
  if (ending._tag !== 'Complete') return found(ending, path)
  const postconditions = compiled.specification.postconditions.map(({ expr }) => expr)
  let last = -1
  try {
    const lasso =
      steps && checkLiveness(compiled, negations, steps.graph(table), (state) => (last = state))
    return (
      lasso ?? checkConstantFormulas(compiled, 'postcondition', postconditions) ?? found(ending, [])
    )
  } catch (error) {
    return found(endingOfError(error), pathTo(table, last, stepper.width))
  }
}

const rejectInSimulation = ({ name, expr }: NamedExpr): never => {
  const message = `Simulation cannot check the temporal PROPERTY ${name}. Skip it with --no-temporal, or explore all states.`
  throw new TlaError({ code: 'CFG114', message, span: expr.span })
}

/**
 * Explores every reachable state of a specification, stopping at the first violation or limit. An
 * evaluation error in a state is reported in the result's `ending`.
 *
 * @param stepper a plain or memoizing stepper for the same specification
 * @throws TlaError if a temporal formula cannot be checked
 */
export const exploreWithStepper = (
  compiled: CompiledSpec,
  stepper: Stepper<Value>,
  options: Options = {},
): Exploration => {
  const { specification, interner } = compiled
  const { module, leftOut } = specification
  const { limits, simulation } = options
  if (simulation) specification.temporalProperties.forEach(rejectInSimulation)
  // Check the limits during evaluation too, because a single evaluation can exceed the time or
  // memory limit.
  interner.guard.check = () => {
    const limit = limits?.reached?.()
    if (limit !== undefined) fail('stopped', limit)
  }
  let now = (): Progress => NO_PROGRESS
  const { registers } = compilerOf(compiled).base
  registers.numbered.clear()
  registers.named = () => namedRegisters(specification, options, now())
  const finish = (
    { ending, states }: ExplorationFinding,
    actions: readonly ActionCount[],
  ): Exploration => {
    interner.guard.check = () => undefined
    const { generated, distinct, depth, queued } = now()
    const optionalFields = {
      ...(leftOut.length > 0 && { leftOut }),
      ...(simulation && { seed: simulation.seed }),
    }
    return {
      outcome: {
        module,
        engine: 'builtin',
        ending,
        generated,
        distinct,
        depth,
        queued,
        actions,
        ...optionalFields,
      },
      states,
    }
  }
  const failed = checkConstantFormulas(compiled, 'assumption', specification.assumptions)
  if (failed !== undefined) return finish(failed, [])
  const negations = negateProperties(compiled)
  const steps = negations.length > 0 ? createStepLog(stepper) : undefined
  const result = search(stepper, {
    ...options,
    progress: (getProgress) => {
      now = getProgress
      options.progress?.(getProgress)
    },
    onStep: steps?.add,
    checkDeadlock: specification.checkDeadlock,
    invariants: specification.invariants.length,
    initialPredicates: specification.initialPredicates.length,
    actionProperties: specification.actionProperties.length,
  })
  now = () => result
  const finding = findingOf(compiled, stepper, result, negations, steps)
  const ending: Ending =
    simulation && finding.ending._tag === 'Complete'
      ? { _tag: 'LimitReached', limit: plural(simulation.runs, 'random run') }
      : finding.ending
  return finish({ ...finding, ending }, actionCounts(stepper, result))
}
