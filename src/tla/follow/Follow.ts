/**
 * Trace validation for any TLA+ specification. Tracks the set of states that are consistent with
 * the trace lines read so far.
 */
import type { CompiledSpec, State } from '../compile/CompiledSpec.ts'
import { explainDisabled } from '../explain/Explain.ts'
import type { ExplainedConjunct } from '../explain/Explain.ts'
import { makeValueIds } from '../explore/ValueIds.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { fail } from '../values/Failure.ts'
import { show } from '../values/Show.ts'
import type { Value } from '../values/Value.ts'
import { matchesLogged } from './LoggedTlaStep.ts'
import type { LoggedTlaStep } from './LoggedTlaStep.ts'

/** The reason that a trace line is not a valid step. Values are in TLA+ syntax. */
export type StepFailure =
  | { readonly kind: 'disabled'; readonly conjunct: ExplainedConjunct | undefined }
  /** The action is enabled, but Next does not allow the step with these arguments. */
  | { readonly kind: 'no step of Next' }
  /** No successor matches the logged state. Lists the mismatches in the closest successor. */
  | {
      readonly kind: 'different'
      readonly variables: readonly {
        readonly name: string
        readonly logged: string
        readonly expected: string
      }[]
    }
  | { readonly kind: 'violated'; readonly property: string }

type Step = readonly [from: State, to: State]

const distinct = (states: readonly State[]): readonly State[] => {
  const { idOf } = makeValueIds()
  return [...new Map(states.map((state) => [state.map(idOf).join(), state])).values()]
}

/**
 * Returns the distinct initial states of the model. Throws a TlaError if an ASSUME is false, if an
 * initial state violates an invariant or initial predicate, or if there are no initial states.
 */
export const checkedInitialStates = (compiled: CompiledSpec): readonly State[] => {
  const { assumptions, invariants, initialPredicates } = compiled.specification
  const span = assumptions.find((assumption) => compiled.evaluate(assumption, []) !== true)?.span
  if (span) throw new TlaError({ code: 'TLA401', message: 'this ASSUME is false', span })
  const states = distinct(compiled.initialStates())
  const violated = [...invariants, ...initialPredicates].find(
    (property) => !states.every(compiled.predicate(property)),
  )
  if (violated)
    fail('argument', `${violated.name} is false in an initial state; run explore to see that state`)
  return states.length > 0 ? states : fail('argument', 'the model has no initial state')
}

const successorsOf = (
  compiled: CompiledSpec,
  from: State,
  { action, args }: LoggedTlaStep,
): readonly State[] => {
  if (action === undefined) {
    const all = [from]
    compiled.successors(from, (_, to) => all.push(to))
    return all
  }
  const { arity, run } = compiled.action(action)
  return arity === args.length
    ? run(args, from)
    : fail('argument', `args has length ${args.length}, expected ${arity} for ${action}`)
}

const closestMismatch = (
  { specification }: CompiledSpec,
  steps: readonly Step[],
  { logged }: LoggedTlaStep,
): StepFailure => ({
  kind: 'different',
  variables: steps
    .map(([, to]) =>
      logged
        .filter(([variable, value]) => !matchesLogged(value, to[variable]))
        .map(([variable, value]) => ({
          name: specification.variables[variable]?.name ?? '',
          logged: show(value),
          expected: show(to[variable] as Value),
        })),
    )
    .reduce((best, other) => (other.length < best.length ? other : best)),
})

/**
 * The maximum number of states in which to explain a disabled action. Each explanation compiles the
 * action's conjuncts again, which is slow.
 */
const MAX_EXPLAINED_STATES = 20

/**
 * Advances a set of candidate states by one trace line. Returns the nonempty set of successors that
 * match the line and satisfy the invariants and action properties, or the reason that there are
 * none.
 *
 * Throws a TlaError if the root module does not define the line's action, if the number of
 * arguments is wrong, or if evaluation fails.
 */
export const follow = (
  compiled: CompiledSpec,
  states: readonly State[],
  line: LoggedTlaStep,
): readonly State[] | StepFailure => {
  const { next, invariants, actionProperties } = compiled.specification
  const { action, args, logged } = line
  const steps = states.flatMap((from) =>
    successorsOf(compiled, from, line).map((to): Step => [from, to]),
  )
  if (action !== undefined && steps.length === 0) {
    const conjuncts = states
      .slice(0, MAX_EXPLAINED_STATES)
      .flatMap((state) => explainDisabled(compiled, action, args, state)?.conjunct ?? [])
    return { kind: 'disabled', conjunct: conjuncts.sort((a, b) => b.progress - a.progress)[0] }
  }
  const isNext = compiled.actionPredicate({ name: '', expr: next })
  const allowed = steps.filter(
    ([from, to]) =>
      action === undefined || from.every((value, k) => value === to[k]) || isNext(from, to),
  )
  if (allowed.length === 0) return { kind: 'no step of Next' }
  const matching = allowed.filter(([, to]) =>
    logged.every(([k, value]) => matchesLogged(value, to[k])),
  )
  if (matching.length === 0) return closestMismatch(compiled, allowed, line)
  const violated = matching.map(
    ([from, to]) =>
      invariants.find((property) => !compiled.predicate(property)(to)) ??
      actionProperties.find((property) => !compiled.actionPredicate(property)(from, to)),
  )
  const safe = matching.filter((_, k) => violated[k] === undefined).map(([, to]) => to)
  return safe.length > 0 ? distinct(safe) : { kind: 'violated', property: violated[0]?.name ?? '' }
}
