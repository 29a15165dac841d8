/**
 * The public API of the TLA+ model checker, exported as `raft-conformance/tla`. It works on any
 * specification and has no dependency on Raft. It performs no I/O: the caller supplies the source
 * text and the WebAssembly files of the parser.
 *
 * To check a model, call `loadGrammar` once, then `compile` and `explore`. Treat any type that this
 * module does not export as opaque.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { compileSpecification } from './compile/Compile.ts'
import type { CompiledSpec } from './compile/CompiledSpec.ts'
import { usesRegisters } from './compile/Standard.ts'
import type { Exploration } from './explore/Explore.ts'
import { exploreWithStepper } from './explore/Explore.ts'
import { makePlainStepper } from './explore/PlainStepper.ts'
import type { Limits, Progress, Simulation } from './explore/Search.ts'
import type { Stepper } from './explore/Stepper.ts'
import { createMemo } from './memo/Memo.ts'
import { makeMemoStepper } from './memo/MemoStepper.ts'
import type { SpecificationText } from './names/Load.ts'
import { loadSpecification } from './names/Load.ts'
import type { Diagnostic } from './syntax/Diagnostic.ts'
import { attempt } from './syntax/attempt.ts'
import type { Value } from './values/Value.ts'

export { loadGrammar } from './syntax/Grammar.ts'
export type { Grammar, GrammarBytes } from './syntax/Grammar.ts'
export type { SpecificationText } from './names/Load.ts'
export type { ModuleText, ReadModule } from './names/Modules.ts'
export type { SourceText, Span } from './syntax/Span.ts'
export type { Diagnostic } from './syntax/Diagnostic.ts'
export type { Exploration } from './explore/Explore.ts'
export type {
  ExplorationOutcome,
  Ending,
  Violation,
  Loop,
  TraceState,
  StepLabel,
  ActionCount,
} from './explore/Outcome.ts'
export type { Limits, Progress, Simulation } from './explore/Search.ts'
export type {
  CompiledSpec,
  State,
  ActionLabel,
  Emit,
  Instance,
  Action,
} from './compile/CompiledSpec.ts'
export type { Specification } from './names/Ir.ts'
export type { ConfigValue } from './syntax/Config.ts'
export type { Value } from './values/Value.ts'
export { show } from './values/Show.ts'
export { showSpan } from './syntax/Span.ts'

/** Options for `explore`. By default, the search is exhaustive and has no limits. */
export interface ExploreOptions {
  /** Limits that stop the search early with an inconclusive result. */
  readonly limits?: Limits
  /** If set, the search follows random behaviors instead of visiting every state. */
  readonly simulation?: Simulation | undefined
  /**
   * Called periodically during the search. The caller may keep `now` and call it at any time to get
   * the current counts.
   */
  readonly progress?: (now: () => Progress) => void
  /**
   * Whether to cache the result of each action by the values that it reads (default: true). The
   * cache speeds up the search and does not change the counts of a complete search. It is not used
   * if the search would evaluate TLCGet or TLCSet.
   */
  readonly memo?: boolean
}

/**
 * Parses a specification and its TLC configuration file, resolves all names, and compiles the
 * next-state relation.
 *
 * Returns a `Right` with the compiled specification, which can be passed to `explore`. Returns a
 * `Left` with the first problem found, such as a syntax error, an undefined name, a constant
 * without a value, or an unsupported construct in the next-state relation. Warnings are in
 * `specification.notices` of the result.
 */
export const compile = (text: SpecificationText): Either<Diagnostic, CompiledSpec> =>
  attempt(() => {
    const compiled = compileSpecification(loadSpecification(text))
    // Force the lazy compilation of Next, so that its errors are reported before the search.
    for (const instance of compiled.instances) instance.prepare()
    return compiled
  })

/**
 * Returns true if no formula that the search evaluates uses TLCGet or TLCSet. Their results do not
 * depend on the state alone, so they cannot be memoized.
 */
const isMemoizable = ({ specification: s }: CompiledSpec): boolean => {
  const named = [
    s.invariants,
    s.initialPredicates,
    s.actionProperties,
    s.constraints,
    s.actionConstraints,
  ]
  return ![s.next, s.view ?? [], named.flat().map(({ expr }) => expr)].flat().some(usesRegisters)
}

const createStepper = (compiled: CompiledSpec, memo: boolean): Stepper<Value> =>
  memo && isMemoizable(compiled)
    ? makeMemoStepper(createMemo(compiled))
    : makePlainStepper(compiled)

/**
 * Model checks a compiled specification, synchronously. Checks the assumptions, then searches the
 * reachable states breadth first, and finally checks the temporal properties and postconditions.
 * Stops at the first violation, evaluation error or limit. With `options.simulation`, follows
 * random behaviors instead of visiting every state.
 *
 * Returns a `Right` with the state counts and any counterexample. Its `outcome.ending` tells why
 * the search stopped, so a violation or an evaluation error is also a `Right`. Returns a `Left` if
 * the model cannot be checked at all, for example because a temporal property has an unsupported
 * form.
 */
export const explore = (
  compiled: CompiledSpec,
  options: ExploreOptions = {},
): Either<Diagnostic, Exploration> =>
  attempt(() =>
    exploreWithStepper(compiled, createStepper(compiled, options.memo ?? true), options),
  )
