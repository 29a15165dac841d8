/**
 * Generates small random specifications with fairness conditions and a temporal property. Each case
 * has TLA+ source and an independent reference implementation of its formulas, which evaluates them
 * on a lasso directly from the definitions of the temporal operators.
 */
import * as fc from 'fast-check'

/**
 * An infinite behavior, listed as the values of x. After the last state it returns to index `loop`.
 */
export interface LassoBehavior {
  readonly states: readonly number[]
  readonly loop: number
}

interface Formula {
  readonly text: string
  readonly holds: (behavior: LassoBehavior, at: number) => boolean
}

interface Action {
  readonly name: string
  readonly steps: readonly (readonly [number, number])[]
}

export interface Case {
  readonly text: string
  /** The entries of `KINDS` that occur in the property or the fairness conditions. */
  readonly kinds: readonly string[]
  readonly initial: readonly number[]
  /** Returns the successors of x, excluding stuttering steps. */
  readonly successors: (x: number) => readonly number[]
  /** Returns true if the behavior satisfies the fairness conditions and violates the property. */
  readonly isFairViolation: (behavior: LassoBehavior) => boolean
}

export const CONFIG = 'SPECIFICATION Spec PROPERTY Property CHECK_DEADLOCK FALSE'

const VALUES = [0, 1, 2, 3]
const value = fc.constantFrom(...VALUES)
const values = fc.subarray(VALUES, { minLength: 1, maxLength: 3 })

const ofStep = (text: string, test: (x: number, next: number) => boolean): Formula => ({
  text,
  holds: ({ states, loop }, at) =>
    test(states[at] as number, (states[at + 1] ?? states[loop]) as number),
})
const withText = (text: string, { holds }: Formula): Formula => ({ text, holds })
const not = (f: Formula): Formula => ({ text: `~(${f.text})`, holds: (b, at) => !f.holds(b, at) })
const or = (f: Formula, g: Formula): Formula => ({
  text: `(${f.text}) \\/ (${g.text})`,
  holds: (b, at) => f.holds(b, at) || g.holds(b, at),
})
const and = (f: Formula, g: Formula) =>
  withText(`(${f.text}) /\\ (${g.text})`, not(or(not(f), not(g))))
const implies = (f: Formula, g: Formula) => withText(`(${f.text}) => (${g.text})`, or(not(f), g))
const always = (f: Formula): Formula => ({
  text: `[](${f.text})`,
  holds: (b, at) => b.states.every((_, k) => k < Math.min(at, b.loop) || f.holds(b, k)),
})
const eventually = (f: Formula) => withText(`<>(${f.text})`, not(always(not(f))))
const infinitelyOften = (f: Formula) => always(eventually(f))
const eventuallyAlways = (f: Formula) => eventually(always(f))
const leadsTo = (f: Formula, g: Formula) =>
  withText(`(${f.text}) ~> (${g.text})`, always(implies(f, eventually(g))))

const among = (set: readonly number[]) => ofStep(`x \\in {${set.join()}}`, (x) => set.includes(x))
const targets = ({ steps }: Action, x: number) =>
  steps.filter(([from, to]) => from === x && to !== x).map(([, to]) => to)
const taken = (a: Action) => ofStep(`<<${a.name}>>_x`, (x, next) => targets(a, x).includes(next))
const only = (a: Action) =>
  ofStep(`[${a.name}]_x`, (x, next) => [x, ...targets(a, x)].includes(next))
const enabled = (a: Action) => ofStep(`ENABLED <<${a.name}>>_x`, (x) => targets(a, x).length > 0)
const weak = (a: Action) =>
  withText(`WF_x(${a.name})`, implies(eventuallyAlways(enabled(a)), infinitelyOften(taken(a))))
const strong = (a: Action) =>
  withText(`SF_x(${a.name})`, implies(infinitelyOften(enabled(a)), infinitelyOften(taken(a))))

const quantified = fc
  .tuple(fc.boolean(), values, fc.constantFrom(eventually, infinitelyOften, eventuallyAlways))
  .map(([isAll, set, when]) => {
    const each = set.map((v) => when(withText('x = v', among([v]))))
    const text = `${isAll ? '\\A' : '\\E'} v \\in {${set.join()}} : ${(each[0] as Formula).text}`
    return withText(text, each.reduce(isAll ? and : or))
  })

const unary = <A>(of: fc.Arbitrary<A>, ...operators: readonly ((a: A) => Formula)[]) =>
  fc.tuple(fc.constantFrom(...operators), of).map(([operator, a]) => operator(a))
const binary = (of: fc.Arbitrary<Formula>, ...operators: readonly (typeof or)[]) =>
  fc.tuple(fc.constantFrom(...operators), of, of).map(([operator, f, g]) => operator(f, g))

/**
 * Generates fairness conditions and a property. Actions occur only in WF, SF, `[]<>` and `<>[]`,
 * outside all other temporal operators, because TLC supports only those forms.
 */
const formulasOver = (actions: readonly Action[]) => {
  const action = fc.constantFrom(...actions)
  const state = fc.oneof(values.map(among), values.map(among), action.map(enabled))
  const over = (inner: fc.Arbitrary<Formula>) =>
    fc.oneof(
      unary(inner, always, eventually, infinitelyOften, eventuallyAlways),
      binary(inner, leadsTo),
    )
  const simple = fc.oneof(state, over(state))
  const fair = unary(action, weak, strong)
  const temporal = fc.oneof(
    over(state),
    over(fc.oneof(simple, binary(simple, and, or, implies))),
    quantified,
    unary(
      action,
      weak,
      strong,
      (a) => infinitelyOften(taken(a)),
      (a) => eventuallyAlways(only(a)),
    ),
  )
  return fc.record({
    fairness: fc.array(
      fc.oneof(
        { arbitrary: fair, weight: 8 },
        binary(state, leadsTo),
        unary(state, infinitelyOften),
      ),
      { maxLength: 3 },
    ),
    property: fc.oneof(temporal, unary(temporal, not), binary(temporal, and, or, implies)),
  })
}

const definition = ({ name, steps }: Action): string =>
  `${name} == ${steps.map(([from, to]) => `(x = ${from} /\\ x' = ${to})`).join(' \\/ ')}`

export const KINDS = ['WF_', 'SF_', '~>', '[](<>', '<>([]', 'ENABLED', '\\A', '\\E', '=>', ']_x']

const steps = fc.array(fc.tuple(value, value), { minLength: 1, maxLength: 4 })

const cases = fc.tuple(values, steps, steps, steps).chain(([initial, ...all]) => {
  const actions = all.map((steps, k) => ({ name: `A${k}`, steps }))
  const next = { name: 'Next', steps: all.flat() }
  return formulasOver([...actions, next, next]).map(({ fairness, property }): Case => ({
    text: [
      '---- MODULE M ----',
      'VARIABLE x',
      ...actions.map(definition),
      'Next == A0 \\/ A1 \\/ A2',
      `Spec == ${[among(initial).text, '[][Next]_x', ...fairness.map(({ text }) => `(${text})`)].join(' /\\ ')}`,
      `Property == ${property.text}`,
      '====\n',
    ].join('\n'),
    kinds: KINDS.filter((kind) => [property, ...fairness].some(({ text }) => text.includes(kind))),
    initial,
    successors: (x) => [...new Set(targets(next, x))],
    isFairViolation: (behavior) =>
      [not(property), ...fairness].every(({ holds }) => holds(behavior, 0)),
  }))
})

/** Generates `numRuns` random cases. The same seed produces the same cases. */
export const generateCases = (seed: number, numRuns: number): Promise<readonly Case[]> =>
  fc.sample(fc.noBias(cases), { seed, numRuns })
