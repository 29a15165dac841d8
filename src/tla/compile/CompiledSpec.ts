/**
 * The interface to a compiled TLA+ specification. State exploration, conformance testing, and trace
 * checking all run specifications through it.
 */
import type { Expr, NamedExpr, Specification } from '../names/Ir.ts'
import type { Interner } from '../values/Interner.ts'
import type { Value } from '../values/Value.ts'

/**
 * A state of the specification: one value per variable, ordered as in `Specification.variables`.
 */
export type State = readonly Value[]

export const sameState = (a: State, b: State): boolean => {
  if (a !== b) for (let k = 0; k < a.length; k++) if (a[k] !== b[k]) return false
  return true
}

/** The name and arguments of the action that produced a step. */
export interface ActionLabel {
  readonly name: string
  readonly args: readonly Value[]
}

/** A callback that receives one step: the action's label and the resulting state. */
export type Emit = (label: ActionLabel, next: State) => void

/** One subaction of Next, found by splitting Next at `\/`, `\E`, and definitions. */
export interface Instance {
  readonly name: string
  /** Calls `emit` once per branch, even if several branches lead to the same state. */
  successors: (state: State, emit: Emit) => void
  /** Compiles `successors` before its first call. Throws a TlaError for an unsupported construct. */
  prepare: () => void
}

/** An action defined in the root module. The caller supplies its arguments. */
export interface Action {
  /** Returns all successors, including duplicates. The list is empty if the action is disabled. */
  run: (args: readonly Value[], state: State) => State[]
}

/**
 * An executable specification. Its methods throw a TlaError when they reach an expression that
 * cannot be evaluated, such as `1 + TRUE`. `explore` catches the error and reports it in its
 * outcome.
 */
export interface CompiledSpec {
  readonly specification: Specification
  /**
   * The factory for this specification's values. Two interned values are equal if and only if they
   * are `===`.
   */
  readonly interner: Interner
  /** Returns one state per branch of Init. Duplicates are kept because TLC counts them. */
  initialStates: () => State[]
  /**
   * The subactions of Next. Each is compiled on first use, so callers that run only individual
   * actions or memoized ones do not pay for them.
   */
  readonly instances: readonly Instance[]
  /** Calls `emit` once per branch of Next. Duplicates are kept because TLC counts them. */
  successors: (state: State, emit: Emit) => void
  /** Returns the named action. Throws a TlaError if the root module does not define it. */
  action: (name: string) => Action
  /** Compiles a state predicate, given as an expression or the name of a root module definition. */
  predicate: (of: string | NamedExpr) => (state: State) => boolean
  /** Compiles a predicate on pairs of states, such as an action property. */
  actionPredicate: (of: string | NamedExpr) => (state: State, next: State) => boolean
  /** Evaluates an expression, or a named definition applied to `args`. Each is compiled once. */
  evaluate: (of: string | Expr, args: readonly Value[], state?: State, next?: State) => Value
}
