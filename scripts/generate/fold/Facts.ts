/**
 * Tracks the possible values of each variable, record field and parameter, based on the expressions
 * assigned to it. A name with only one possible value is constant and can be removed.
 */
import { isLiteral } from './Identities.ts'
import { childIn, type SyntaxNode } from './Tree.ts'

export interface Definition {
  readonly parameters: readonly string[]
  readonly body: SyntaxNode
}

export interface FoldInput {
  readonly definitions: ReadonlyMap<string, Definition>
  readonly constants: ReadonlySet<string>
  readonly variables: ReadonlySet<string>
  /** The values of the constants that are known. */
  readonly given: ReadonlyMap<string, string>
}

/**
 * Maps a name to its possible values. A name has one of these forms:
 *
 * - `role`: a variable
 * - `.term`: a field of any record
 * - `IsMajority voters`: a parameter of an operator
 * - `DOMAIN value`: present if some state-dependent record has that field
 *
 * Values are keyed by their tokens. Null stands for any value that depends on the state.
 */
export type Facts = Map<string, Map<string, SyntaxNode | null>>

/** Returns the total number of recorded values, which only grows as the analysis proceeds. */
export const sizeOf = (facts: Facts): number =>
  [...facts.values()].reduce((sum, values) => sum + values.size, 0)

export const addFact = (facts: Facts, name: string, value: SyntaxNode | null): void => {
  const values = facts.get(name) ?? new Map<string, SyntaxNode | null>()
  facts.set(name, values.set(value?.tokens ?? '', value))
}

/** Returns the value of a name if it has exactly one constant value, and undefined otherwise. */
export const constantOf = (facts: Facts, name: string | undefined): SyntaxNode | undefined => {
  const [value, ...others] = facts.get(name ?? '')?.values() ?? []
  return others.length === 0 ? (value ?? undefined) : undefined
}

/** Returns false if the recorded values rule out that a name equals `literal`. */
export const canBe = (facts: Facts, name: string, literal: string): boolean => {
  const values = [...(facts.get(name)?.keys() ?? [])]
  return values.includes(literal) || !values.every(isLiteral)
}

/** Returns true if an expression depends only on constants and the given parameters. */
export const isStateIndependent = (
  specification: FoldInput,
  node: SyntaxNode,
  parameters: readonly string[] = [],
): boolean => {
  const { children, tokens, type } = node
  const bound = children.filter((child) => child.type === 'quantifier_bound')
  const known = [...parameters, ...bound.map((child) => child.children[0]?.tokens ?? '')]
  if (children.length > 0)
    return children.every((child) => isStateIndependent(specification, child, known))
  if (type !== 'identifier_ref') return type !== 'prev_func_val'
  const definition = specification.definitions.get(tokens)
  return definition === undefined
    ? parameters.includes(tokens) || specification.constants.has(tokens)
    : isStateIndependent(specification, definition.body, definition.parameters)
}

/** Returns the branches of nested IF expressions, or the expression itself if it is not an IF. */
const casesOf = (value: SyntaxNode): readonly SyntaxNode[] =>
  value.type === 'if_then_else'
    ? ['then', 'else'].flatMap((branch) => casesOf(childIn(value, branch)))
    : [value]

/**
 * Adds each value that the expression `value` can have to the possible values of `name`.
 *
 * @param parameters the names that `value` may use and still count as constant
 */
export const recordValue = (
  specification: FoldInput,
  facts: Facts,
  name: string,
  value: SyntaxNode,
  parameters: readonly string[] = [],
): void => {
  for (const one of casesOf(value))
    // In an EXCEPT update, `@` is the previous value, so it adds no new possible value.
    if (one.tokens !== '@')
      addFact(facts, name, isStateIndependent(specification, one, parameters) ? one : null)
}

/**
 * Adds the per-server values that `name' = assigned` can store to the possible values of the
 * variable `name`.
 */
export const recordAssignment = (
  specification: FoldInput,
  facts: Facts,
  name: string,
  assigned: SyntaxNode,
): void => {
  for (const value of casesOf(assigned).filter(({ tokens }) => tokens !== name)) {
    const isOfOneServer = /^\[ \w+ EXCEPT ! \[ i \] = /.test(value.tokens)
    const update = value.children.find(({ type }) => type === 'except_update')
    const [state] =
      value.type === 'function_literal'
        ? value.children.slice(-2)
        : isOfOneServer && update !== undefined
          ? [childIn(update, 'new_val')]
          : []
    if (state === undefined) addFact(facts, name, null)
    else recordValue(specification, facts, name, state, ['i'])
  }
}
