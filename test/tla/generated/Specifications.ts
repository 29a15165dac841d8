/**
 * Generates small random specifications with nested quantifiers, LET definitions, and domains that
 * depend on bound or primed variables. TLC takes longer to start than to check one of them, so many
 * can be joined into one module, with the variable `turn` selecting the specification.
 */
import * as fc from 'fast-check'
import { helpers, makeExpressions, types, variables } from './Expressions.ts'
import type {
  Draw,
  ExpressionGenerator,
  Operator,
  GeneratorScope,
  Type,
  Variable,
} from './Expressions.ts'

const all = Object.keys(variables) as readonly Variable[]

const empty: GeneratorScope = { names: [], operators: [], present: all, next: [], depth: 2 }

interface Action {
  readonly text: string
  readonly params: readonly Type[]
}

interface Steps extends ExpressionGenerator {
  readonly actions: Action[]
  /**
   * The conjuncts that test and preserve `turn`, the variable that selects one specification in a
   * combined module. They are prepended to each action that TLC cannot split into subactions.
   */
  readonly turn: string
}

/** Generates an assignment to `variable`, with no enclosing `\/`, IF, `\E`, or LET if `isPlain`. */
const assignment = (
  variable: Variable,
  scope: GeneratorScope,
  steps: Steps,
  isPlain = false,
): string => {
  const { pick, expression, bound, define } = steps
  const type = variables[variable]
  const plain = [
    () => `UNCHANGED ${variable}`,
    () => `${variable}' = ${expression(type, scope)}`,
    () => `${variable}' \\in {${expression(type, scope)}, ${expression(type, scope)}}`,
  ]
  if (isPlain) return pick(plain)
  const again = (at: GeneratorScope = scope): string => assignment(variable, at, steps, true)
  return pick([
    ...plain,
    () => (type === 'number' ? `${variable}' \\in ${expression('set', scope)}` : again()),
    () => `(${again()} \\/ ${again()})`,
    () => `(IF ${expression('boolean', scope)} THEN ${again()} ELSE ${again()})`,
    () => {
      const { text, scope: within } = bound(scope)
      return `(\\E ${text} : ${again(within)})`
    },
    () => {
      const { text, scope: within } = define(scope)
      return `(${text} ${again(within)})`
    },
  ])
}

/** Generates assignments for all unassigned variables in random order, with occasional guards. */
const assignments = (scope: GeneratorScope, steps: Steps): string => {
  const { draw, expression } = steps
  const missing = all.filter((variable) => !scope.next.includes(variable))
  const tests = draw(5) === 4 ? [expression('boolean', scope)] : []
  const chosen = missing[draw(missing.length)]
  if (chosen === undefined) return tests.concat('TRUE').join(' /\\ ')
  const own = assignment(chosen, scope, steps)
  const rest = assignments({ ...scope, next: [...scope.next, chosen] }, steps)
  return [...tests, own, rest].join(' /\\ ')
}

const times = <A>(count: number, items: readonly A[]): readonly A[] =>
  Array.from({ length: count }, () => items).flat()

/**
 * Generates an action. TLC splits the outer levels of Next into separate subactions, and `isSplit`
 * is true if this action is at one of those levels.
 */
const step = (scope: GeneratorScope, isSplit: boolean, steps: Steps): string => {
  const { pick, expression, bound, define, actions, turn } = steps
  const inner = { ...scope, depth: scope.depth - 1 }
  const constant = { ...inner, present: [], next: [], depth: 1 }
  const here = (make: () => string) => (): string => (isSplit ? `(${turn}${make()})` : make())
  const called = (at: GeneratorScope) =>
    actions.map(({ text, params }) => (): string => {
      const args = params.map((param) => expression(param, at)).join(', ')
      return params.length === 0 ? text : `${text}(${args})`
    })
  const simple = here(() => `(${assignments({ ...scope, depth: 2 }, steps)})`)
  if (scope.depth === 0) return simple()
  const quantified = [
    () => {
      const { text, scope: within } = bound(constant, false)
      const names = { ...inner, names: within.names }
      return text.startsWith('<<')
        ? here(() => `(\\E ${text} : ${step(names, false, steps)})`)()
        : `(\\E ${text} : ${step(names, isSplit, steps)})`
    },
    here(() => {
      const { text, scope: within } = bound(inner)
      return `(\\E ${text} : ${step(within, false, steps)})`
    }),
  ]
  return pick([
    simple,
    // Favor quantifiers, and especially nested ones.
    ...times(scope.names.length === 0 ? 2 : 5, quantified),
    () => `(${step(inner, isSplit, steps)} \\/ ${step(inner, isSplit, steps)})`,
    () => {
      const { text, scope: within } = define(inner)
      return `(${text} ${step(within, isSplit, steps)})`
    },
    here(() => {
      const test = expression('boolean', inner)
      return `(IF ${test} THEN ${step(inner, false, steps)} ELSE ${step(inner, false, steps)})`
    }),
    here(() => `(${expression('boolean', inner)} /\\ ${step(inner, false, steps)})`),
    ...called(constant),
    ...called(inner).map(here),
  ])
}

/** The initial predicate. It satisfies every generated invariant, since those all hold if n = 0. */
const INIT = 'n = 0 /\\ s = {0, 1} /\\ f = [x \\in 0..2 |-> x]'

/** The source text of one generated specification. Its definition names carry a unique suffix. */
export interface GeneratedSpec {
  readonly definitions: string
  readonly next: string
  readonly safe: string
}

/**
 * The random numbers that determine a specification. Smaller numbers give simpler specifications.
 */
export type Choices = readonly number[]

/** Enough random numbers for most specifications. Any further draws return 0. */
const choiceCount = { minLength: 600, maxLength: 600, size: 'max' } as const

export const choices: fc.Arbitrary<Choices> = fc.array(fc.nat(9999), choiceCount)

const generate = (choices: Choices, suffix: string, turn: string): GeneratedSpec => {
  let at = 0
  const draw: Draw = (below) => (choices[at++] ?? 0) % below
  const make = makeExpressions(draw)
  const { expression, fresh, pick } = make
  const lines: string[] = []
  const parameters = (): readonly Type[] =>
    Array.from({ length: draw(3) }, () => pick(types.map((type) => () => type)))
  const define = (
    name: string,
    params: readonly Type[],
    body: (scope: GeneratorScope) => string,
  ): void => {
    const names = params.map((type) => ({ text: fresh(), type, isDefined: true }))
    const head = names.length === 0 ? name : `${name}(${names.map(({ text }) => text).join(', ')})`
    lines.push(`${head} == ${body({ ...empty, operators, names })}`)
  }
  const operators: Operator[] = []
  for (let k = draw(3); k > 0; k--) {
    const [text, params, type] = [
      `O${suffix}_${String(k)}`,
      parameters(),
      pick(types.map((of) => () => of)),
    ]
    define(text, params, (scope) => expression(type, scope))
    operators.push({ text, params, type, isLocal: false })
  }
  const steps: Steps = { ...make, turn, actions: [] }
  for (let k = draw(3); k > 0; k--) {
    const [text, params] = [`A${suffix}_${String(k)}`, parameters()]
    define(text, params, (scope) => step(scope, true, steps))
    steps.actions.push({ text, params })
  }
  const scope = { ...empty, operators }
  const safe = expression('boolean', scope)
  const next = Array.from({ length: 1 + draw(4) }, () => step({ ...scope, depth: 3 }, true, steps))
  return { definitions: lines.join('\n'), next: next.join(' \\/ '), safe: `(n = 0 \\/ ${safe})` }
}

/** Returns the source text of a module that contains one generated specification. */
export const specification = (choices: Choices): string => {
  const { definitions, next, safe } = generate(choices, '', '')
  return `---- MODULE Generated ----
EXTENDS Naturals, FiniteSets
VARIABLES ${all.join(', ')}
${helpers}
${definitions}
Init == ${INIT}
Next == ${next}
Safe == ${safe}
====
`
}

/** Returns the source text of one module that combines many specifications, selected by `turn`. */
export const joined = (many: readonly Choices[]): string => {
  const each = many.map((choices, k) =>
    generate(choices, String(k), `turn = ${String(k)} /\\ UNCHANGED turn /\\ `),
  )
  // TLC rejects a Next that contains no actions, so add one that is never enabled.
  const idle = `turn < 0 /\\ UNCHANGED <<turn, ${all.join(', ')}>>`
  return `---- MODULE Generated ----
EXTENDS Naturals, FiniteSets
VARIABLES turn, ${all.join(', ')}
${helpers}
${each
  .map(
    ({ definitions, next, safe }, k) => `${definitions}
Next${String(k)} == ${next}
Safe${String(k)} == ${safe}`,
  )
  .join('\n')}
Init == turn \\in 0..${String(many.length - 1)} /\\ ${INIT}
Next ==
  \\/ ${idle}
${each.map((_, k) => `  \\/ Next${String(k)}`).join('\n')}
Safe ==
${each.map((_, k) => `  /\\ (turn = ${String(k)} => Safe${String(k)})`).join('\n')}
====
`
}
