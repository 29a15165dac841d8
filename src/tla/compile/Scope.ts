/**
 * Compile-time scopes, which map TLA+ names to generated code, and the JavaScript blocks that hold
 * helper declarations. Names from the specification never appear in the generated source.
 */
import type { Binder, OperatorDefinition, Expr, Level, OperatorArgument } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'

/** The declarations at the top of a generated function body or block, in order. */
export interface Block {
  readonly declarations: string[]
}

export const createBlock = (): Block => ({ declarations: [] })

/**
 * Returns an arrow function body that runs the declarations of `block` and returns `expression`.
 */
export const arrowBody = (block: Block, expression: string): string =>
  block.declarations.length === 0
    ? `(${expression})`
    : `{${block.declarations.join('')}return ${expression}}`

/** A LET definition or operator argument that is evaluated only when its value is needed. */
export interface Lazy {
  readonly kind: 'lazy'
  readonly expr: Expr
  readonly scope: Scope
  readonly block: Block
  /** The level of `expr` after substituting arguments for parameters. */
  readonly level: Level
  /**
   * Whether the formula branches when it is used as a conjunct of an action, following TLC:
   * - `once`: it branches until its value has been cached.
   * - `always`: it always branches. This applies to a LET that encloses a split of Next.
   * - `never`: it is only evaluated as a guard.
   */
  readonly branching: 'once' | 'always' | 'never'
  /** The compiled forms of `expr`, keyed by the state and next-state arrays that they read. */
  readonly versions: Map<string, LazyVersion>
}

export interface LazyVersion {
  /** Code that returns the value and, if `cell` is defined, caches it there. */
  readonly force: string
  /** The JavaScript variable that caches the value, or undefined if it must not be cached. */
  readonly cell: string | undefined
  /**
   * Like `force`, but does not cache the value of a formula that may branch as part of an action,
   * because a cached formula no longer branches.
   */
  readonly peek: string
}

/** The compile-time meaning of a name. */
export type Ref =
  /**
   * A JavaScript expression for a value. While the body of a recursive function is being expanded,
   * `expander` names the JavaScript function that expands its recursive applications.
   */
  | { readonly kind: 'value'; readonly js: string; readonly expander?: string }
  /** A value known at compile time. */
  | { readonly kind: 'constant'; readonly value: Value }
  /** A JavaScript variable that holds either a value or a thunk. */
  | { readonly kind: 'parameter'; readonly js: string }
  | Lazy
  /** An expression that is inlined at every use. */
  | { readonly kind: 'inline'; readonly expr: Expr; readonly scope: Scope }
  | { readonly kind: 'inline operator'; readonly operator: OperatorArgument; readonly scope: Scope }
  /** A JavaScript function that accepts values or thunks. */
  | { readonly kind: 'operator'; readonly js: string }
  /**
   * A LET definition with parameters. It is compiled to a separate local function for each
   * combination of current-state and next-state arrays with which it is called.
   */
  | {
      readonly kind: 'local operator'
      readonly definition: OperatorDefinition
      readonly scope: Scope
      readonly block: Block
      readonly versions: Map<string, string>
    }
  /** A name whose value is not known until run time. Used only by static analyses. */
  | { readonly kind: 'unknown' }

interface Binding {
  readonly key: Binder | OperatorDefinition
  readonly ref: Ref
  readonly outer: Binding | undefined
}

/**
 * Selects which variables the generated code may assign:
 * - `evaluate`: none, because both states are given.
 * - `next`: primed variables, as in an action.
 * - `initial`: unprimed variables, as in the initial predicate.
 */
export type Mode = 'evaluate' | 'next' | 'initial'

export interface Scope {
  readonly bindings: Binding | undefined
  /** The JavaScript expression for the array that holds the unprimed variables. */
  readonly state: string
  /** The JavaScript expression for the array that holds the primed variables. */
  readonly next: string
  readonly mode: Mode
  /** Under ENABLED, the variables of an instantiated module that have their own slots. */
  readonly mapped?: readonly number[]
  /**
   * If true, memoized code does not evaluate lazy names before their values are needed. This is set
   * in the fallback code that runs when such an early evaluation fails.
   */
  readonly inOrder?: boolean
}

export const bind = (scope: Scope, key: Binder | OperatorDefinition, ref: Ref): Scope => ({
  ...scope,
  bindings: { key, ref, outer: scope.bindings },
})

/** Returns the innermost binding of `key`, or undefined if it is unbound or a global definition. */
export const lookup = (scope: Scope, key: Binder | OperatorDefinition): Ref | undefined => {
  for (let b = scope.bindings; b !== undefined; b = b.outer) if (b.key === key) return b.ref
  return undefined
}

/** Returns the scope inside a primed expression, where variables are read from the next state. */
export const primed = (scope: Scope): Scope => ({ ...scope, state: scope.next })
