/** Follows a log through any specification: all states that its lines so far allow. */
import type { CompiledSpec, State } from '../compile/Machine.ts'
import { explainDisabled } from '../explain/Explain.ts'
import type { FalseConjunct } from '../explain/Explain.ts'
import { makeValueIds } from '../explore/ValueIds.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import { fail } from '../values/Failure.ts'
import { show } from '../values/Show.ts'
import type { Value } from '../values/Value.ts'
import { fits } from './Line.ts'
import type { Line } from './Line.ts'

/** Why a line is no step; values are TLA+ text. */
export type Departure =
  | { readonly kind: 'disabled'; readonly conjunct: FalseConjunct | undefined }
  /** The action is enabled, but Next does not take it with these arguments. */
  | { readonly kind: 'no step of Next' }
  /** Of the successor that is closest to what the line shows. */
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

/** Throws a TlaError if the model itself is at fault: by an ASSUME, or by its initial states. */
export const beginning = (machine: CompiledSpec): readonly State[] => {
  const { assumptions, invariants, initialPredicates } = machine.specification
  const span = assumptions.find((assumption) => machine.evaluate(assumption, []) !== true)?.span
  if (span) throw new TlaError({ code: 'TLA401', message: 'this ASSUME is false', span })
  const states = distinct(machine.initialStates())
  const broken = [...invariants, ...initialPredicates].find(
    (property) => !states.every(machine.predicate(property)),
  )
  if (broken) fail('argument', `${broken.name} is false in an initial state; explore shows which`)
  return states.length > 0 ? states : fail('argument', 'the model has no initial state')
}

const successorsOf = (
  machine: CompiledSpec,
  from: State,
  { action, args }: Line,
): readonly State[] => {
  if (action === undefined) {
    const all = [from]
    machine.successors(from, (_, to) => all.push(to))
    return all
  }
  const { arity, run } = machine.action(action)
  return arity === args.length
    ? run(args, from)
    : fail('argument', `args has ${args.length} items, expected ${arity} for ${action}`)
}

const closest = (
  { specification }: CompiledSpec,
  steps: readonly Step[],
  { shown }: Line,
): Departure => ({
  kind: 'different',
  variables: steps
    .map(([, to]) =>
      shown
        .filter(([variable, value]) => !fits(value, to[variable]))
        .map(([variable, value]) => ({
          name: specification.variables[variable]?.name ?? '',
          logged: show(value),
          expected: show(to[variable] as Value),
        })),
    )
    .reduce((best, other) => (other.length < best.length ? other : best)),
})

/** To explain compiles each conjunct anew: of more states than this it is not asked. */
const MOST_EXPLAINED = 20

/**
 * The states after a line, at least one, or why there is none. Throws a TlaError where the line
 * names no action of the module, or evaluation fails.
 */
export const follow = (
  machine: CompiledSpec,
  states: readonly State[],
  line: Line,
): readonly State[] | Departure => {
  const { next, invariants, actionProperties } = machine.specification
  const { action, args, shown } = line
  const steps = states.flatMap((from) =>
    successorsOf(machine, from, line).map((to): Step => [from, to]),
  )
  if (action !== undefined && steps.length === 0) {
    const conjuncts = states
      .slice(0, MOST_EXPLAINED)
      .flatMap((state) => explainDisabled(machine, action, args, state)?.conjunct ?? [])
    return { kind: 'disabled', conjunct: conjuncts.sort((a, b) => b.progress - a.progress)[0] }
  }
  const isNext = machine.actionPredicate({ name: '', expr: next })
  const allowed = steps.filter(
    ([from, to]) =>
      action === undefined || from.every((value, k) => value === to[k]) || isNext(from, to),
  )
  if (allowed.length === 0) return { kind: 'no step of Next' }
  const fitting = allowed.filter(([, to]) => shown.every(([k, value]) => fits(value, to[k])))
  if (fitting.length === 0) return closest(machine, allowed, line)
  const broken = fitting.map(
    ([from, to]) =>
      invariants.find((property) => !machine.predicate(property)(to)) ??
      actionProperties.find((property) => !machine.actionPredicate(property)(from, to)),
  )
  const safe = fitting.filter((_, k) => broken[k] === undefined).map(([, to]) => to)
  return safe.length > 0 ? distinct(safe) : { kind: 'violated', property: broken[0]?.name ?? '' }
}
