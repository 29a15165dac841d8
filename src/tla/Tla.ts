/**
 * The TLA+ engine: what `raft-conformance/tla` exports. It knows nothing of Raft, of files or of
 * processes: texts and bytes are handed in. A type that it does not export is opaque.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { createMachine } from './compile/Compile.ts'
import type { CompiledSpec } from './compile/Machine.ts'
import { usesRegisters } from './compile/Standard.ts'
import type { Exploration } from './explore/Explore.ts'
import { exploreMachine } from './explore/Explore.ts'
import { makePlainStepper } from './explore/PlainStepper.ts'
import type { Limits, Progress, Simulation } from './explore/Search.ts'
import type { Stepper } from './explore/Stepper.ts'
import { createMemo } from './memo/Memo.ts'
import { makeMemoStepper } from './memo/MemoStepper.ts'
import type { SpecificationText } from './names/load.ts'
import { loadSpecification } from './names/load.ts'
import type { Diagnostic } from './syntax/Diagnostic.ts'
import { attempt } from './syntax/attempt.ts'
import type { Value } from './values/Value.ts'

export { loadGrammar } from './syntax/Grammar.ts'
export type { Grammar, GrammarBytes } from './syntax/Grammar.ts'
export type { SpecificationText } from './names/load.ts'
export type { ModuleText, ReadModule } from './names/Modules.ts'
export type { SourceText, Span } from './syntax/Span.ts'
export type { Diagnostic } from './syntax/Diagnostic.ts'
export type { Exploration } from './explore/Explore.ts'
export type {
  Outcome,
  Ending,
  Violation,
  Loop,
  TraceState,
  StepLabel,
  ActionCount,
} from './explore/Outcome.ts'
export type { Limits, Progress, Simulation } from './explore/Search.ts'
export type { CompiledSpec, State, Label, Emit, Instance, Action } from './compile/Machine.ts'
export type { Specification, ConfigValue } from './names/Ir.ts'
export type { Value } from './values/Value.ts'
export { show } from './values/Show.ts'
export { showSpan } from './syntax/Span.ts'

/** What an exploration may be told; all of it can be left out. */
export interface ExploreOptions {
  readonly limits?: Limits
  readonly simulation?: Simulation | undefined
  /** Called every few states; `now` says at any time how far the search is. */
  readonly progress?: (now: () => Progress) => void
  /** Record what each action reads and answer from the record: the same counts, sooner; unless false. */
  readonly memo?: boolean
}

/** Reads, resolves and compiles a specification as its configuration sets it up. */
export const compile = (text: SpecificationText): Either<Diagnostic, CompiledSpec> =>
  attempt(() => {
    const machine = createMachine(loadSpecification(text))
    // What cannot be compiled is refused here, not in the middle of a run.
    void machine.instances
    return machine
  })

/** Whether all that the search evaluates depends on states alone. */
const isPure = ({ specification: s }: CompiledSpec): boolean => {
  const named = [
    s.invariants,
    s.initialPredicates,
    s.actionProperties,
    s.constraints,
    s.actionConstraints,
  ]
  return ![s.next, s.view ?? [], named.flat().map(({ expr }) => expr)].flat().some(usesRegisters)
}

const stepperOf = (machine: CompiledSpec, memo: boolean): Stepper<Value> =>
  memo && isPure(machine) ? makeMemoStepper(createMemo(machine)) : makePlainStepper(machine)

/**
 * Explores every reachable state, or stops at the first violation or limit. A `Left` says why the
 * specification cannot be explored at all; what fails during the exploration is an ending.
 */
export const explore = (
  machine: CompiledSpec,
  options: ExploreOptions = {},
): Either<Diagnostic, Exploration> =>
  attempt(() => exploreMachine(machine, stepperOf(machine, options.memo ?? true), options))
