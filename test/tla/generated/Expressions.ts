/**
 * Generates small, well-typed TLA+ expressions. Numbers range over 0..2, sets contain numbers, and
 * functions map numbers to numbers, so evaluation never fails and the state space stays finite.
 */

/** Returns an integer in [0, below). Generators use 0 for the simplest choice, to aid shrinking. */
export type Draw = (below: number) => number

export type Type = 'number' | 'set' | 'function' | 'boolean'

export const variables = { n: 'number', s: 'set', f: 'function' } as const

export type Variable = keyof typeof variables

interface Name {
  readonly text: string
  readonly type: Type
  /** True for a LET name or parameter. Such a name may contain primes and must not be primed. */
  readonly isDefined: boolean
}

export interface Operator {
  readonly text: string
  readonly params: readonly Type[]
  readonly type: Type
  /**
   * True for an operator defined by LET, whose body may contain primed variables. False for a
   * top-level operator, whose body may read any variable.
   */
  readonly isLocal: boolean
}

/** The names, operators, and variables that a generated expression may use. */
export interface GeneratorScope {
  readonly names: readonly Name[]
  readonly operators: readonly Operator[]
  readonly present: readonly Variable[]
  /** The variables that are already assigned in the next state. */
  readonly next: readonly Variable[]
  /** The remaining nesting depth. */
  readonly depth: number
}

/** The text of a binding, such as `x \in S`, and the scope of the expression that follows it. */
export interface BindingText {
  readonly text: string
  readonly scope: GeneratorScope
}

/** Helper definitions that are included in every generated module. */
export const helpers = `After(e) == e'
Twice(G(_), x) == G(G(x))
RECURSIVE Sum(_)
Sum(S) == IF S = {} THEN 0 ELSE LET x == CHOOSE x \\in S : TRUE IN x + Sum(S \\ {x})`

export interface ExpressionGenerator {
  readonly draw: Draw
  readonly pick: <A>(alternatives: readonly (() => A)[]) => A
  readonly fresh: () => string
  readonly expression: (type: Type, scope: GeneratorScope) => string
  /**
   * Generates quantifier bounds like `x, y \in S`, or just one bound if `isSingle` (for CHOOSE).
   */
  readonly bound: (scope: GeneratorScope, isSingle?: boolean) => BindingText
  /** Generates `LET x == e IN`, where `x` may take a parameter. */
  readonly define: (scope: GeneratorScope) => BindingText
}

export const types: readonly Type[] = ['number', 'set', 'function', 'boolean']

const withNames = (
  scope: GeneratorScope,
  type: Type,
  names: readonly string[],
  isDefined = false,
): GeneratorScope => ({
  ...scope,
  names: [...names.map((text) => ({ text, type, isDefined })), ...scope.names],
})

const isComplete = ({ present }: GeneratorScope): boolean =>
  present.length === Object.keys(variables).length

/** Returns `scope` without primed variables or any name that may contain a prime. */
const unprimed = (scope: GeneratorScope): GeneratorScope => ({
  ...scope,
  names: scope.names.filter(({ isDefined }) => !isDefined),
  operators: scope.operators.filter(({ isLocal }) => !isLocal),
  next: [],
})

/** Returns the scope inside a prime, where only the assigned variables may be read. */
const primed = (scope: GeneratorScope): GeneratorScope => ({
  ...unprimed(scope),
  present: scope.next,
})

const literals: Readonly<Record<Type, readonly string[]>> = {
  number: ['0', '1', '2'],
  set: ['{0, 1}', '{0, 1, 2}', '{2}', '{}'],
  function: ['[x \\in 0..2 |-> 0]', '[x \\in 0..2 |-> x]', '[x \\in 0..2 |-> 2 - x]'],
  boolean: ['TRUE', 'FALSE'],
}

type Forms = (
  e: (type: Type) => string,
  scope: GeneratorScope,
  make: ExpressionGenerator,
) => readonly (() => string)[]

/** Returns the expression forms that are available for every type: IF, CASE, LET, and CHOOSE. */
const common =
  (type: Type): Forms =>
  (e, scope, { bound, define, expression }) => [
    () => `(IF ${e('boolean')} THEN ${e(type)} ELSE ${e(type)})`,
    () => `(CASE ${e('boolean')} -> ${e(type)} [] OTHER -> ${e(type)})`,
    () => {
      const { text, scope: inner } = define(scope)
      return `(${text} ${expression(type, inner)})`
    },
    () => {
      if (type === 'boolean') return e(type)
      const { text, scope: inner } = bound(scope, true)
      const [chosen] = inner.names
      const test = expression('boolean', inner)
      const choice = `CHOOSE ${text} : ${test}`
      return chosen?.type === type && !text.startsWith('<<')
        ? `(IF \\E ${text} : ${test} THEN ${choice} ELSE ${e(type)})`
        : e(type)
    },
  ]

const forms: Readonly<Record<Type, Forms>> = {
  number: (e, scope, { fresh, expression }) => [
    () => `${e('function')}[${e('number')}]`,
    () => `((${e('number')} + ${e('number')}) % 3)`,
    () => `(Cardinality(${e('set')}) % 3)`,
    () => `(Sum(${e('set')}) % 3)`,
    () => {
      const name = fresh()
      const body = expression('number', withNames(unprimed(scope), 'number', [name]))
      return `Twice(LAMBDA ${name} : ${body}, ${e('number')})`
    },
  ],
  set: (e, scope, { bound, expression }) => [
    () => `{${e('number')}, ${e('number')}}`,
    () => `(${e('number')}..${e('number')})`,
    () => `(${e('set')} \\cup ${e('set')})`,
    () => `(${e('set')} \\cap ${e('set')})`,
    () => `(${e('set')} \\ ${e('set')})`,
    // Avoid intervals as UNION operands, because TLC would then enumerate duplicate elements.
    () => `(UNION {{x : x \\in ${e('set')}}, {x : x \\in ${e('set')}}})`,
    () => {
      const { text, scope: inner } = bound(scope)
      return `{${expression('number', inner)} : ${text}}`
    },
    () => {
      const { text, scope: inner } = bound(scope, true)
      const isOfNumbers = inner.names[0]?.type === 'number' && !text.startsWith('<<')
      return isOfNumbers ? `{${text} : ${expression('boolean', inner)}}` : e('set')
    },
  ],
  function: (e, scope, { fresh, expression }) => [
    () => {
      const name = fresh()
      const body = expression('number', withNames(scope, 'number', [name]))
      return `[${name} \\in 0..2 |-> ${body}]`
    },
    () => `[${e('function')} EXCEPT ![${e('number')}] = ${e('number')}]`,
    () => `[${e('function')} EXCEPT ![${e('number')}] = (@ + ${e('number')}) % 3]`,
    () => `[${e('function')} EXCEPT ![${e('number')}] = @, ![${e('number')}] = ${e('number')}]`,
  ],
  boolean: (e, scope, { bound, expression }) => {
    const quantified = (quantifier: string): string => {
      const { text, scope: inner } = bound(scope)
      return `(${quantifier} ${text} : ${expression('boolean', inner)})`
    }
    return [
      () => `(${e('number')} = ${e('number')})`,
      () => `(${e('number')} < ${e('number')})`,
      () => `(${e('number')} \\in ${e('set')})`,
      () => `(${e('set')} \\subseteq ${e('set')})`,
      () => `(${e('function')} # ${e('function')})`,
      () => `~${e('boolean')}`,
      () => `(${e('boolean')} /\\ ${e('boolean')})`,
      () => `(${e('boolean')} \\/ ${e('boolean')})`,
      () => `(${e('boolean')} => ${e('boolean')})`,
      () => quantified('\\E'),
      () => quantified('\\A'),
    ]
  },
}

/** Returns a bound name, variable, or literal of the given type, preferring bound names. */
const leaf = (type: Type, scope: GeneratorScope, { draw, pick }: ExpressionGenerator): string => {
  const names = scope.names.filter((name) => name.type === type)
  const isOfType = (variable: Variable): boolean => variables[variable] === type
  const others = [
    ...scope.present.filter(isOfType),
    ...scope.next.filter(isOfType).map((variable) => `${variable}'`),
  ]
  const found = names.length > 0 && draw(3) > 0 ? names.map(({ text }) => text) : others
  const known = found.length > 0 && draw(4) > 0 ? found : literals[type]
  return pick(known.map((text) => () => text))
}

/** Returns generators for bounds whose variables range over numbers, sets, functions, or pairs. */
const domains = (
  scope: GeneratorScope,
  { expression, fresh }: ExpressionGenerator,
  isSingle: boolean,
): readonly (() => BindingText)[] => {
  const set = (): string => expression('set', scope)
  const one = (type: Type, names: readonly string[], domain: string): BindingText => ({
    text: `${names.join(', ')} \\in ${domain}`,
    scope: withNames(scope, type, names),
  })
  const pair = (domain: string): BindingText => {
    const names = [fresh(), fresh()]
    return {
      text: `<<${names.join(', ')}>> \\in ${domain}`,
      scope: withNames(scope, 'number', names),
    }
  }
  const f = scope.present.includes('f') ? 'f' : '[x \\in 0..2 |-> x]'
  const dependent = scope.names
    .filter(({ type }) => type === 'number')
    .map(
      ({ text }) =>
        () =>
          one('number', [fresh()], `${f}[${text}]..2`),
    )
  const single = [
    ...dependent,
    ...dependent,
    ...dependent,
    () => one('number', [fresh()], set()),
    () => one('set', [fresh()], `SUBSET ${set()}`),
    () =>
      one(
        'function',
        [fresh()],
        `[0..2 -> {${expression('number', scope)}, ${expression('number', scope)}}]`,
      ),
    () => pair(`(${set()} \\X ${set()})`),
    () => {
      const name = fresh()
      const image = expression('number', withNames(scope, 'number', [name]))
      return pair(`{<<${name}, ${image}>> : ${name} \\in ${set()}}`)
    },
  ]
  const several = [
    () => one('number', [fresh(), fresh()], set()),
    () => {
      const [x, y] = [fresh(), fresh()]
      return {
        text: `${x} \\in ${set()}, ${y} \\in ${set()}`,
        scope: withNames(scope, 'number', [x, y]),
      }
    },
  ]
  return isSingle ? single : [...single, ...several, ...several]
}

const call = (
  { text, params }: Operator,
  scope: GeneratorScope,
  expression: ExpressionGenerator['expression'],
): string =>
  params.length === 0
    ? text
    : `${text}(${params.map((param) => expression(param, scope)).join(', ')})`

export const makeExpressions = (draw: Draw): ExpressionGenerator => {
  let names = 0
  const pick = <A>(alternatives: readonly (() => A)[]): A => {
    const chosen = alternatives[draw(alternatives.length)]
    if (chosen === undefined) throw new Error('cannot pick from an empty list of alternatives')
    return chosen()
  }
  const fresh = (): string => `x${String(++names)}`
  const expression = (type: Type, scope: GeneratorScope): string => {
    if (scope.depth === 0 && type === 'boolean')
      return `(${expression('number', scope)} <= ${expression('number', scope)})`
    if (scope.depth === 0 || draw(4) === 0) return leaf(type, scope, make)
    const inner = { ...scope, depth: scope.depth - 1 }
    const e = (of: Type): string => expression(of, inner)
    const operators = scope.operators.filter(
      (operator) => operator.type === type && (operator.isLocal || isComplete(scope)),
    )
    const ofNext = scope.next.length === 0 ? [] : ['', 'After']
    return pick([
      ...operators.map((operator) => () => call(operator, inner, expression)),
      ...forms[type](e, inner, make),
      ...ofNext.map((prime) => () => {
        const later = expression(type, primed(inner))
        return prime === '' ? `(${later})'` : `${prime}(${later})`
      }),
      ...common(type)(e, inner, make),
    ])
  }
  const make: ExpressionGenerator = {
    draw,
    pick,
    fresh,
    expression,
    bound: (scope, isSingle = false) => pick(domains(scope, make, isSingle)),
    define: (scope) => {
      const [name, type] = [fresh(), pick(types.map((of) => () => of))]
      if (draw(3) < 2) {
        const body = expression(type, scope)
        return { text: `LET ${name} == ${body} IN`, scope: withNames(scope, type, [name], true) }
      }
      const param = fresh()
      const body = expression(type, withNames(scope, 'number', [param], true))
      const operator: Operator = { text: name, params: ['number'], type, isLocal: true }
      const inner = { ...scope, operators: [operator, ...scope.operators] }
      return { text: `LET ${name}(${param}) == ${body} IN`, scope: inner }
    },
  }
  return make
}
