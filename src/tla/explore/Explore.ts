/** Explores a compiled specification: assumptions first, then the states, then the explanation. */
import { compilerOf, standAt } from '../compile/Compile.ts'
import type { CompiledSpec, State } from '../compile/Machine.ts'
import type { Expr, NamedExpr, Specification } from '../names/Ir.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { fail, failures } from '../values/Failure.ts'
import type { Value } from '../values/Value.ts'
import { describePath, type Finding } from './Counterexample.ts'
import { checkLiveness, objectionsOf, type Objection } from './Liveness.ts'
import type { ActionCount, Ending, Outcome, PropertyKind } from './Outcome.ts'
import { endingOfError, pathTo, search } from './Search.ts'
import type { Progress, SearchEnding, SearchOptions, SearchResult } from './Search.ts'
import { createStepLog, type StepLog } from './StateGraph.ts'
import type { Stepper } from './Stepper.ts'

/** What was found, and the way there. */
export interface Exploration {
  readonly outcome: Outcome
  /** The states of the counterexample as values; empty if there is none. */
  readonly states: readonly State[]
}

type Options = Pick<SearchOptions, 'limits' | 'progress' | 'simulation'>

const NOTHING: Progress = { generated: 0, distinct: 0, depth: 0, queued: 0 }

const FALSE = {
  assumption: 'this ASSUME is false; check the constants that the configuration gives',
  postcondition: 'this POSTCONDITION is false',
}

/** The first of some formulas without variables that is false, or cannot be evaluated. */
const firstBroken = (
  machine: CompiledSpec,
  kind: keyof typeof FALSE,
  formulas: readonly Expr[],
): Finding | undefined => {
  standAt(machine, undefined, -1)
  try {
    const broken = formulas.find((formula) => machine.evaluate(formula, []) !== true)
    if (broken === undefined) return undefined
    const diagnostic = { code: 'TLA401', message: FALSE[kind], span: broken.span }
    return { ending: { _tag: 'Violated', violation: { kind, diagnostic } }, states: [] }
  } catch (error) {
    const ending = endingOfError(error)
    return {
      ending: ending._tag === 'LimitReached' ? ending : { ...ending, trace: [] },
      states: [],
    }
  }
}

/** What TLCGet tells, by TLC's names. */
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
  machine: CompiledSpec,
  ending: SearchEnding,
  states: readonly State[],
): Ending => {
  if (ending._tag === 'Complete' || ending._tag === 'LimitReached') return ending
  const trace = describePath(machine, states)
  if (ending._tag === 'EvaluationError') {
    const { diagnostic } = ending
    return diagnostic.code === failures.assert
      ? { _tag: 'Violated', violation: { kind: 'assertion', diagnostic, trace } }
      : { _tag: 'EvaluationError', diagnostic, trace }
  }
  if (ending.kind === 'deadlock')
    return { _tag: 'Violated', violation: { kind: 'deadlock', trace } }
  const { kind, index } = ending
  const name = propertiesOf(machine.specification)[kind][index]?.name ?? ''
  return { _tag: 'Violated', violation: { kind, name, trace } }
}

const actionCounts = (stepper: Stepper<Value>, result: SearchResult): readonly ActionCount[] =>
  stepper.actions.map((action, k) => ({
    action,
    generated: result.actions[k]?.generated ?? 0,
    distinct: result.actions[k]?.distinct ?? 0,
  }))

/** What the search has found; if nothing, what temporal properties and postconditions say. */
const findingOf = (
  machine: CompiledSpec,
  stepper: Stepper<Value>,
  result: SearchResult,
  objections: readonly Objection[],
  steps: StepLog | undefined,
): Finding => {
  const found = (ending: SearchEnding, path: readonly Int32Array[]): Finding => {
    machine.interner.guard.look = () => undefined
    const states = ending._tag === 'LimitReached' ? [] : path.map((row) => stepper.decode(row, 0))
    return { ending: endingOf(machine, ending, states), states }
  }
  const { ending, path, table } = result
  if (ending._tag !== 'Complete') return found(ending, path)
  const postconditions = machine.specification.postconditions.map(({ expr }) => expr)
  let last = -1
  try {
    const lasso =
      steps && checkLiveness(machine, objections, steps.graph(table), (state) => (last = state))
    return lasso ?? firstBroken(machine, 'postcondition', postconditions) ?? found(ending, [])
  } catch (error) {
    return found(endingOfError(error), pathTo(table, last, stepper.width))
  }
}

const refuseSimulation = ({ name, expr }: NamedExpr): never => {
  const message = `Random runs cannot check the temporal PROPERTY ${name}: leave it out (--no-temporal), or explore all states.`
  throw new TlaError({ code: 'CFG114', message, span: expr.span })
}

/**
 * Explores every reachable state of a specification, or stops at the first violation or limit.
 *
 * @param stepper built from the same machine: `makePlainStepper`, or the memo layer's
 * @throws a TlaError for a temporal formula that cannot be checked; what fails in a state is an ending
 */
export const exploreMachine = (
  machine: CompiledSpec,
  stepper: Stepper<Value>,
  options: Options = {},
): Exploration => {
  const { specification, interner } = machine
  const { module, leftOut } = specification
  const { limits, simulation } = options
  if (simulation) specification.temporalProperties.forEach(refuseSimulation)
  // One evaluation alone may take longer than allowed, or more memory.
  interner.guard.look = () => {
    const limit = limits?.reached?.()
    if (limit !== undefined) fail('stopped', limit)
  }
  let now = (): Progress => NOTHING
  const { registers } = compilerOf(machine).base
  registers.numbered.clear()
  registers.named = () => namedRegisters(specification, options, now())
  const ended = ({ ending, states }: Finding, actions: readonly ActionCount[]): Exploration => {
    interner.guard.look = () => undefined
    const { generated, distinct, depth, queued } = now()
    const how = {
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
        ...how,
      },
      states,
    }
  }
  const broken = firstBroken(machine, 'assumption', specification.assumptions)
  if (broken !== undefined) return ended(broken, [])
  const objections = objectionsOf(machine)
  const steps = objections.length > 0 ? createStepLog(stepper) : undefined
  const result = search(stepper, {
    ...options,
    progress: (ask) => {
      now = ask
      options.progress?.(ask)
    },
    onStep: steps?.add,
    checkDeadlock: specification.checkDeadlock,
    invariants: specification.invariants.length,
    initialPredicates: specification.initialPredicates.length,
    actionProperties: specification.actionProperties.length,
  })
  now = () => result
  const finding = findingOf(machine, stepper, result, objections, steps)
  const ending: Ending =
    simulation && finding.ending._tag === 'Complete'
      ? { _tag: 'LimitReached', limit: `${simulation.runs} random runs` }
      : finding.ending
  return ended({ ...finding, ending }, actionCounts(stepper, result))
}
