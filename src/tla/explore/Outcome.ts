/** The result of model checking, in a format shared by the built-in model checker and TLC. */
import type { Diagnostic } from '../syntax/Diagnostic.ts'

/** The action that produced a step: the name of its definition and its arguments in TLA+ syntax. */
export interface StepLabel {
  readonly action: string
  readonly args: readonly string[]
}

/**
 * One state of a counterexample. Variables are in declaration order, with values in TLA+ syntax.
 */
export interface TraceState {
  /** The action that produced this state, or undefined for an initial state. */
  readonly step: StepLabel | undefined
  readonly variables: readonly (readonly [name: string, value: string])[]
}

/** The kinds of named safety properties. An action property has the form `[][A]_v`. */
export type PropertyKind = 'invariant' | 'action property' | 'initial predicate'

/** The back edge of a liveness counterexample, which returns from the last state to form a loop. */
export interface Loop {
  /** The zero-based trace index of the state that follows the last state. */
  readonly to: number
  /**
   * The action of the back edge, or undefined if the behavior stutters in its last state forever.
   */
  readonly step: StepLabel | undefined
}

/**
 * A violated property and its counterexample. A breadth-first search finds a shortest
 * counterexample to a safety property. The counterexample to a temporal property is a lasso: a
 * finite trace that ends in a loop.
 */
export type Violation =
  | { readonly kind: PropertyKind; readonly name: string; readonly trace: readonly TraceState[] }
  | {
      readonly kind: 'temporal property'
      /** The name of the violated property. Empty if TLC found the violation and did not name it. */
      readonly name: string
      readonly trace: readonly TraceState[]
      readonly loop: Loop
      /** True if TLC printed no loop. `loop` then repeats the last state, which need not be fair. */
      readonly isPrefix?: true
    }
  | { readonly kind: 'deadlock'; readonly trace: readonly TraceState[] }
  /** A call to `Assert` from the TLC module failed. */
  | {
      readonly kind: 'assertion'
      readonly diagnostic: Diagnostic
      readonly trace: readonly TraceState[]
    }
  /** An ASSUME is false before the search, or a POSTCONDITION is false after it. */
  | { readonly kind: 'assumption' | 'postcondition'; readonly diagnostic: Diagnostic }
  /** TLC's counterexample is unavailable, because it is too long or TLC ran in distributed mode. */
  | { readonly kind: 'unnamed'; readonly diagnostic: Diagnostic }

/** The reason that a search stopped. */
export type Ending =
  /** The search visited every reachable state, and all checked properties hold. */
  | { readonly _tag: 'Complete' }
  /** A property is violated, or the search found a deadlock. */
  | { readonly _tag: 'Violated'; readonly violation: Violation }
  /** An expression failed to evaluate. The trace ends in the state where the error occurred. */
  | {
      readonly _tag: 'EvaluationError'
      readonly diagnostic: Diagnostic
      readonly trace: readonly TraceState[]
    }
  /** The result is inconclusive. `limit` describes the limit, for example "depth 20". */
  | { readonly _tag: 'LimitReached'; readonly limit: string }

/** The state counts for one action of Next. */
export interface ActionCount {
  readonly action: string
  /** The number of successors that the action produced, including duplicates. */
  readonly generated: number
  /** The number of states that the search first reached through this action. */
  readonly distinct: number
}

/** The state counts of a search, defined as in TLC, and the reason that the search stopped. */
export interface ExplorationOutcome {
  /** The name of the root module. */
  readonly module: string
  /** The model checker that produced the result. */
  readonly engine: 'builtin' | 'tlc'
  readonly ending: Ending
  /** The number of states generated, including duplicates. */
  readonly generated: number
  /** The number of distinct states found. */
  readonly distinct: number
  /** The number of breadth-first levels reached. The initial states are at depth 1. */
  readonly depth: number
  /** The number of states found but not yet expanded, which is 0 after a complete search. */
  readonly queued: number
  /** The counts for each action, in the order of Next, or undefined if they were not reported. */
  readonly actions: readonly ActionCount[] | undefined
  /** The names of the properties whose temporal conjuncts were skipped at the caller's request. */
  readonly leftOut?: readonly string[]
  /**
   * The random seed, present only for a simulation. A simulation's counterexample may not be the
   * shortest, and its `depth` is the length of its longest run.
   */
  readonly seed?: number
}

/**
 * Returns the names of the actions that never produced a successor. Returns an empty array if the
 * search was incomplete or has no per-action counts.
 */
export const neverOccurring = ({ ending, actions }: ExplorationOutcome): readonly string[] =>
  ending._tag === 'Complete'
    ? (actions ?? []).filter(({ generated }) => generated === 0).map(({ action }) => action)
    : []
