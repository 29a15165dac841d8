/** The names that are visible while an expression is translated to Lean. This file is trusted. */
import { type Expr, type OperatorDefinition, TlaError } from '../../src/tla/Embedding.ts'
import type { Specification } from '../../src/tla/Tla.ts'
import type { ModuleSignature } from './Signatures.ts'

export type BoundVariable = OperatorDefinition['params'][number]

export interface LeanScope {
  readonly specification: Specification
  readonly signature: ModuleSignature
  /** Translates a top-level definition, once. Returns the parameters that it uses under a prime. */
  readonly define: (definition: OperatorDefinition) => ReadonlySet<BoundVariable>
  /** The state in which variables are read: `s`, or `s'` under a prime. */
  readonly state: 's' | "s'"
  /** The Lean term for each bound variable, given the scope in which it is used. */
  readonly bindings: ReadonlyMap<BoundVariable, (use: LeanScope) => string>
  /** The enclosing LET definitions, which are expanded where they are used. */
  readonly lets: ReadonlySet<OperatorDefinition>
  /** The Lean names that a new bound variable must not shadow. */
  readonly taken: ReadonlySet<string>
}

const KEYWORDS = ['at', 'end', 'from', 'fun', 'have', 'in', 'let', 'open', 'show', 'then', 'with']

/** The names that the translation itself uses, most of which are defined in `Tla.lean`. */
export const RESERVED: ReadonlySet<string> = new Set([
  ...KEYWORDS,
  ...'s run app append cardinality choose domain except filter forAll forSome function'.split(' '),
  ...'head image nil present range recursive selectLast setOf subSeq subsets tail'.split(' '),
  ...'univ emptyTuple component1 component2 initially always id some'.split(' '),
  ...'True False Nat List Map Set Node Command State Default'.split(' '),
])

export const fieldName = (name: string): string => (KEYWORDS.includes(name) ? `«${name}»` : name)

/** Throws a `TlaError` that names a construct and its location. */
export const reject = (
  construct: string,
  { span }: Pick<Expr, 'span'>,
  advice = 'rewrite it',
): never => {
  throw new TlaError({
    code: 'TLA401',
    message: `${construct} cannot be translated to Lean; ${advice}, or extend scripts/proof`,
    span,
  })
}

export const bind = (
  scope: LeanScope,
  variable: BoundVariable,
  term: (use: LeanScope) => string,
): LeanScope => ({ ...scope, bindings: new Map(scope.bindings).set(variable, term) })

/** Gives a variable a Lean name that is not taken. Returns the name and the extended scope. */
export const declare = (scope: LeanScope, variable: BoundVariable): [string, LeanScope] => {
  let name = variable.name.replace(/^\d/, '_$&')
  const { definitions, constants } = scope.specification
  const isGlobal = (): boolean => definitions.has(name) || constants.some((c) => c.name === name)
  // TLA+ forbids shadowing, so only a name that we make up can capture a global one.
  while (scope.taken.has(name) || (name !== variable.name && isGlobal())) name += '_'
  return [name, { ...bind(scope, variable, () => name), taken: new Set(scope.taken).add(name) }]
}
