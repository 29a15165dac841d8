/** Explores a compiled specification: assumptions first, then the states, then the explanation. */
import type { Machine, State } from '../compile/Machine.ts'
import type { NamedExpr, Specification } from '../names/Ir.ts'
import type { Diagnostic } from '../syntax/Diagnostic.ts'
import { fail, failures } from '../values/Failure.ts'
import type { Value } from '../values/Value.ts'
import { describePath, type Finding } from './Counterexample.ts'
import { checkLiveness, objectionsOf } from './Liveness.ts'
import type { ActionCount, Ending, Outcome, PropertyKind } from './Outcome.ts'
import { endingOfError, pathTo, search } from './Search.ts'
import type { SearchEnding, SearchOptions, SearchResult } from './Search.ts'
import { createStepLog } from './StateGraph.ts'
import type { Stepper } from './Stepper.ts'

/** What was found, and the way there. */
export interface Exploration {
  readonly outcome: Outcome
  /** The states of the counterexample as values; empty if there is none. */
  readonly states: readonly State[]
}

const nothingExplored = (machine: Machine, ending: Ending): Exploration => ({
  outcome: {
    module: machine.specification.module,
    engine: 'builtin',
    ending,
    generated: 0,
    distinct: 0,
    depth: 0,
    queued: 0,
    actions: [],
  },
  states: [],
})

/** The ending, if an ASSUME is false or cannot be evaluated. */
const brokenAssumption = (machine: Machine): Ending | undefined => {
  for (const assumption of machine.specification.assumptions) {
    try {
      if (machine.evaluate(assumption, []) === true) continue
    } catch (error) {
      const ending = endingOfError(error)
      return ending._tag === 'LimitReached' ? ending : { ...ending, trace: [] }
    }
    const message = 'this ASSUME is false; check the constants that the configuration gives'
    const diagnostic: Diagnostic = { code: 'TLA401', message, span: assumption.span }
    return { _tag: 'Violated', violation: { kind: 'assumption', diagnostic } }
  }
  return undefined
}

const propertiesOf = (
  specification: Specification,
): Readonly<Record<PropertyKind, readonly NamedExpr[]>> => ({
  invariant: specification.invariants,
  'action property': specification.actionProperties,
  'initial predicate': specification.initialPredicates,
})

const endingOf = (machine: Machine, ending: SearchEnding, states: readonly State[]): Ending => {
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

/**
 * Explores every reachable state of a specification, or stops at the first violation or limit.
 *
 * @param stepper built from the same machine: `makePlainStepper`, or the memo layer's
 * @throws a TlaError for a temporal formula that cannot be compiled; what fails in a state is an ending
 */
export const exploreMachine = (
  machine: Machine,
  stepper: Stepper<Value>,
  options: Pick<SearchOptions, 'limits' | 'progress'> = {},
): Exploration => {
  const { specification, interner } = machine
  const { reached } = options.limits ?? {}
  // One evaluation alone may take longer than allowed, or more memory.
  interner.guard.look = () => {
    const limit = reached?.()
    if (limit !== undefined) fail('stopped', limit)
  }
  const broken = brokenAssumption(machine)
  if (broken !== undefined) return nothingExplored(machine, broken)
  const objections = objectionsOf(machine)
  const steps = objections.length > 0 ? createStepLog(stepper) : undefined
  const result = search(stepper, {
    ...options,
    onStep: steps?.add,
    checkDeadlock: specification.checkDeadlock,
    invariants: specification.invariants.length,
    initialPredicates: specification.initialPredicates.length,
    actionProperties: specification.actionProperties.length,
  })
  const found = (ending: SearchEnding, path: readonly Int32Array[]): Finding => {
    interner.guard.look = () => undefined
    const states = ending._tag === 'LimitReached' ? [] : path.map((row) => stepper.decode(row, 0))
    return { ending: endingOf(machine, ending, states), states }
  }
  const afterSafety = (): Finding => {
    if (steps === undefined || result.ending._tag !== 'Complete')
      return found(result.ending, result.path)
    let last = -1
    try {
      return checkLiveness(
        machine,
        objections,
        steps.graph(result.table),
        (state) => (last = state),
      )
    } catch (error) {
      return found(endingOfError(error), pathTo(result.table, last, stepper.width))
    }
  }
  const { ending, states } = afterSafety()
  interner.guard.look = () => undefined
  return {
    outcome: {
      module: specification.module,
      engine: 'builtin',
      ending,
      generated: result.generated,
      distinct: result.distinct,
      depth: result.depth,
      queued: result.queued,
      actions: actionCounts(stepper, result),
    },
    states,
  }
}
