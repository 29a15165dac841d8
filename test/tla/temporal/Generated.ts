/**
 * Small specifications with fairness and a temporal property, drawn at random: each as TLA+, and
 * with its meaning written out by the definitions, for behaviours that end in a loop.
 */
import fc from 'fast-check'

/** The values of x; after the last comes the one at `loop`. */
export interface Behaviour {
  readonly states: readonly number[]
  readonly loop: number
}

interface Formula {
  readonly text: string
  readonly holds: (behaviour: Behaviour, at: number) => boolean
}

interface Action {
  readonly name: string
  readonly steps: readonly (readonly [number, number])[]
}

export interface Case {
  readonly text: string
  /** The operators of its property, and of its fairness. */
  readonly kinds: readonly string[]
  readonly initial: readonly number[]
  /** But for stuttering. */
  readonly successors: (x: number) => readonly number[]
  /** Whether it is fair and violates the property. */
  readonly isAgainst: (behaviour: Behaviour) => boolean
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
const written = (text: string, { holds }: Formula): Formula => ({ text, holds })
const not = (f: Formula): Formula => ({ text: `~(${f.text})`, holds: (b, at) => !f.holds(b, at) })
const or = (f: Formula, g: Formula): Formula => ({
  text: `(${f.text}) \\/ (${g.text})`,
  holds: (b, at) => f.holds(b, at) || g.holds(b, at),
})
const and = (f: Formula, g: Formula) =>
  written(`(${f.text}) /\\ (${g.text})`, not(or(not(f), not(g))))
const implies = (f: Formula, g: Formula) => written(`(${f.text}) => (${g.text})`, or(not(f), g))
const always = (f: Formula): Formula => ({
  text: `[](${f.text})`,
  holds: (b, at) => b.states.every((_, k) => k < Math.min(at, b.loop) || f.holds(b, k)),
})
const eventually = (f: Formula) => written(`<>(${f.text})`, not(always(not(f))))
const often = (f: Formula) => always(eventually(f))
const atLast = (f: Formula) => eventually(always(f))
const leadsTo = (f: Formula, g: Formula) =>
  written(`(${f.text}) ~> (${g.text})`, always(implies(f, eventually(g))))

const among = (set: readonly number[]) => ofStep(`x \\in {${set.join()}}`, (x) => set.includes(x))
const targets = ({ steps }: Action, x: number) =>
  steps.filter(([from, to]) => from === x && to !== x).map(([, to]) => to)
const taken = (a: Action) => ofStep(`<<${a.name}>>_x`, (x, next) => targets(a, x).includes(next))
const only = (a: Action) =>
  ofStep(`[${a.name}]_x`, (x, next) => [x, ...targets(a, x)].includes(next))
const enabled = (a: Action) => ofStep(`ENABLED <<${a.name}>>_x`, (x) => targets(a, x).length > 0)
const weak = (a: Action) => written(`WF_x(${a.name})`, implies(atLast(enabled(a)), often(taken(a))))
const strong = (a: Action) =>
  written(`SF_x(${a.name})`, implies(often(enabled(a)), often(taken(a))))

const quantified = fc
  .tuple(fc.boolean(), values, fc.constantFrom(eventually, often, atLast))
  .map(([isAll, set, when]) => {
    const each = set.map((v) => when(written('x = v', among([v]))))
    const text = `${isAll ? '\\A' : '\\E'} v \\in {${set.join()}} : ${(each[0] as Formula).text}`
    return written(text, each.reduce(isAll ? and : or))
  })

const unary = <A>(of: fc.Arbitrary<A>, ...operators: readonly ((a: A) => Formula)[]) =>
  fc.tuple(fc.constantFrom(...operators), of).map(([operator, a]) => operator(a))
const binary = (of: fc.Arbitrary<Formula>, ...operators: readonly (typeof or)[]) =>
  fc.tuple(fc.constantFrom(...operators), of, of).map(([operator, f, g]) => operator(f, g))

/** TLC takes actions only as `[]<>` and `<>[]` outside all other temporal operators. */
const formulasOver = (actions: readonly Action[]) => {
  const action = fc.constantFrom(...actions)
  const state = fc.oneof(values.map(among), values.map(among), action.map(enabled))
  const over = (inner: fc.Arbitrary<Formula>) =>
    fc.oneof(unary(inner, always, eventually, often, atLast), binary(inner, leadsTo))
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
      (a) => often(taken(a)),
      (a) => atLast(only(a)),
    ),
  )
  return fc.record({
    fairness: fc.array(
      fc.oneof({ arbitrary: fair, weight: 8 }, binary(state, leadsTo), unary(state, often)),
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
    isAgainst: (behaviour) =>
      [not(property), ...fairness].every(({ holds }) => holds(behaviour, 0)),
  }))
})

/** The same cases for the same seed. */
export const drawCases = (seed: number, numRuns: number): readonly Case[] =>
  fc.sample(cases, { seed, numRuns, unbiased: true })
