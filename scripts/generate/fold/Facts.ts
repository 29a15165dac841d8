/**
 * What variables, fields of records and parameters can be, gathered from what is assigned to them. One
 * that can be one thing alone says nothing, and a reader need not know of it.
 */
import { isLiteral } from './Laws.ts'
import { childIn, type SyntaxNode } from './Tree.ts'

export interface Definition {
  readonly parameters: readonly string[]
  readonly body: SyntaxNode
}

export interface Specification {
  readonly definitions: ReadonlyMap<string, Definition>
  readonly constants: ReadonlySet<string>
  readonly variables: ReadonlySet<string>
  /** What constants are, as far as that is known. */
  readonly given: ReadonlyMap<string, string>
}

/**
 * Values by what has them: `role`; `.term`, a field of any record; `IsMajority voters`, a parameter;
 * `DOMAIN value`, where a record that depends on the state has that field. Each by its words; null is a
 * value that depends on the state.
 */
export type Facts = Map<string, Map<string, SyntaxNode | null>>

/** How much is known. */
export const sizeOf = (facts: Facts): number =>
  [...facts.values()].reduce((sum, values) => sum + values.size, 0)

export const learn = (facts: Facts, name: string, value: SyntaxNode | null): void => {
  const values = facts.get(name) ?? new Map<string, SyntaxNode | null>()
  facts.set(name, values.set(value?.words ?? '', value))
}

/** What something always is; undefined if it may be one thing or another. */
export const constantOf = (facts: Facts, name: string | undefined): SyntaxNode | undefined => {
  const [value, ...others] = facts.get(name ?? '')?.values() ?? []
  return others.length === 0 ? (value ?? undefined) : undefined
}

/** Whether something may be this literal. */
export const canBe = (facts: Facts, name: string, literal: string): boolean => {
  const values = [...(facts.get(name)?.keys() ?? [])]
  return values.includes(literal) || !values.every(isLiteral)
}

/** Whether an expression has the same value in every state, but for these parameters. */
export const isFixed = (
  specification: Specification,
  node: SyntaxNode,
  parameters: readonly string[] = [],
): boolean => {
  const { children, words, type } = node
  const bound = children.filter((child) => child.type === 'quantifier_bound')
  const known = [...parameters, ...bound.map((child) => child.children[0]?.words ?? '')]
  if (children.length > 0) return children.every((child) => isFixed(specification, child, known))
  if (type !== 'identifier_ref') return type !== 'prev_func_val'
  const definition = specification.definitions.get(words)
  return definition === undefined
    ? parameters.includes(words) || specification.constants.has(words)
    : isFixed(specification, definition.body, definition.parameters)
}

/** What a value is, in each case. */
const casesOf = (value: SyntaxNode): readonly SyntaxNode[] =>
  value.type === 'if_then_else'
    ? ['then', 'else'].flatMap((branch) => casesOf(childIn(value, branch)))
    : [value]

/** @param parameters what the value may depend on and still be the same */
export const learnValue = (
  specification: Specification,
  facts: Facts,
  name: string,
  value: SyntaxNode,
  parameters: readonly string[] = [],
): void => {
  for (const one of casesOf(value))
    // `@` is what there was before.
    if (one.words !== '@') learn(facts, name, isFixed(specification, one, parameters) ? one : null)
}

/** What `name' = value` makes of a variable, each a function of the server i. */
export const learnAssigned = (
  specification: Specification,
  facts: Facts,
  name: string,
  assigned: SyntaxNode,
): void => {
  for (const value of casesOf(assigned).filter(({ words }) => words !== name)) {
    const isOfOneServer = /^\[ \w+ EXCEPT ! \[ i \] = /.test(value.words)
    const update = value.children.find(({ type }) => type === 'except_update')
    const [state] =
      value.type === 'function_literal'
        ? value.children.slice(-2)
        : isOfOneServer && update !== undefined
          ? [childIn(update, 'new_val')]
          : []
    if (state === undefined) learn(facts, name, null)
    else learnValue(specification, facts, name, state, ['i'])
  }
}
