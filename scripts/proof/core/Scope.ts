/** The context in which an expression is translated, and the ways to translate a subexpression. */
import ts from 'typescript'
import { convert } from './Conversions.ts'
import { declaredName } from './Names.ts'
import { demand, within } from './Rejection.ts'
import { type CoreSources, symbolOf, type TopLevelConstant } from './Sources.ts'
import { admits, type CoreType, showType, type TypedTerm } from './Types.ts'
import { alternativesOf, translateType, type TypeTable } from './TypeTable.ts'

export interface LocalVariable extends TypedTerm {
  readonly declaration: ts.Node
  /** A `buffer` is an array that is built in place, and whose name starts with `mutable`. */
  readonly kind: 'const' | 'let' | 'buffer'
}

export interface CoreScope {
  readonly sources: CoreSources
  readonly types: TypeTable
  /** The parameters and local variables by name, in the order of their declarations. */
  readonly locals: ReadonlyMap<string, LocalVariable>
  /** Translates a top-level constant, unless that has been done, and returns its name and type. */
  readonly define: (constant: TopLevelConstant) => TypedTerm
  /** Translates any expression. The modules for each kind of expression recurse through this. */
  readonly translate: (scope: CoreScope, node: ts.Expression, hint?: CoreType) => TypedTerm
}

/** Returns the type that the compiler gives a node, after narrowing. */
export const typeAt = ({ sources, types }: CoreScope, node: ts.Node): CoreType =>
  within(node, () => translateType(types, sources.checker.getTypeAtLocation(node)))

/** Returns true if the compiler's type for a node has a member with one of the flags. */
export const mayBe = ({ sources }: CoreScope, node: ts.Node, flags: ts.TypeFlags): boolean =>
  alternativesOf(sources.checker.getTypeAtLocation(node)).some((type) => type.flags & flags)

/** Returns true if the compiler's type for a node allows only the given strings. */
export const isOneOf = (
  { sources }: CoreScope,
  node: ts.Node,
  values: readonly string[],
): boolean =>
  alternativesOf(sources.checker.getTypeAtLocation(node)).every(
    (type) => type.isStringLiteral() && values.includes(type.value),
  )

/** Returns the type that a call expects at a position, which may be wider than the argument's. */
export const parameterType = (
  { sources: { checker }, types }: CoreScope,
  node: ts.CallExpression,
  position: number,
): CoreType => {
  const parameter = checker.getResolvedSignature(node)?.parameters[position]
  demand(parameter !== undefined, 'a parameter is missing')
  return translateType(types, checker.getTypeOfSymbol(parameter))
}

/**
 * Translates an expression. A literal takes the type `hint`, but other results may differ from it.
 */
export const infer = (scope: CoreScope, node: ts.Expression, hint?: CoreType): TypedTerm =>
  within(node, () => {
    demand(
      !mayBe(scope, node, ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.Void),
      'the types any, unknown and void are not supported',
    )
    return scope.translate(scope, node, hint)
  })

/** Translates an expression to a term of the given type. */
export const termOf = (scope: CoreScope, node: ts.Expression, type: CoreType): string =>
  within(node, () => {
    // Conditions and some built-ins accept an absent value, which `convert` would assume away.
    for (const [absent, flag] of [
      ['null', ts.TypeFlags.Null],
      ['undefined', ts.TypeFlags.Undefined],
    ] as const)
      demand(
        admits(type, absent) || !mayBe(scope, node, flag),
        `expected ${showType(type)}, but the value can be ${absent}`,
      )
    return convert(infer(scope, node, type), type)
  })

/** Translates an expression at the type that the compiler gives it, after narrowing. */
export const narrowed = (scope: CoreScope, node: ts.Expression): TypedTerm => {
  const type = typeAt(scope, node)
  return { term: termOf(scope, node, type), type }
}

/** Returns the Lean name for a declaration. Lean has one namespace for both types and values. */
export const binderName = ({ types }: CoreScope, name: string): string => {
  demand(![...types.names.values()].includes(name), `the name ${name} would hide a type in Lean`)
  return declaredName(name)
}

/** Returns the scope with one more variable. */
export const withLocal = (
  scope: CoreScope,
  name: ts.Identifier,
  type: CoreType,
  kind: LocalVariable['kind'],
): CoreScope => {
  const local = { term: binderName(scope, name.text), type, kind, declaration: name.parent }
  return { ...scope, locals: new Map(scope.locals).set(name.text, local) }
}

/** Returns the local variable that an expression names, if any. */
export const localOf = (scope: CoreScope, node: ts.Expression): LocalVariable | undefined => {
  if (!ts.isIdentifier(node)) return undefined
  const local = scope.locals.get(node.text)
  if (local === undefined) return undefined
  demand(
    local.declaration === symbolOf(scope.sources, node).valueDeclaration,
    'the variable is used before its declaration',
  )
  // A closure sees later assignments in JavaScript, but not in Lean.
  const [user, owner] = [node, local.declaration].map((each) =>
    ts.findAncestor(each, ts.isArrowFunction),
  )
  demand(local.kind === 'const' || user === owner, 'a closure must not use a variable that changes')
  return local
}
