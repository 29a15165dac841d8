import type { Compiler } from '../compile/Compiler.ts'
import type { Linker } from '../compile/Context.ts'
import type { ActionLabel, CompiledSpec, State } from '../compile/CompiledSpec.ts'
import type { Path } from '../compile/Path.ts'
import { compileAction } from '../compile/Runner.ts'
import { complete } from '../compile/Target.ts'
import type { Binder, Expr } from '../names/Ir.ts'
import type { Value } from '../values/Value.ts'
import type { Ids } from '../explore/ValueIds.ts'
import type { MemoBudget } from './Budget.ts'
import type { ReadRecorder } from './Recorder.ts'
import { ifRecordable, recordingTarget } from './Recording.ts'
import type { Sites } from './Sites.ts'
import type { MakeSuccessor, Successor } from './Successors.ts'

/** The shared state for compiling a specification's memoized actions and predicates. */
export interface MemoCompiler {
  readonly compiled: CompiledSpec
  readonly compiler: Compiler
  readonly ids: readonly Ids[]
  readonly sites: Sites
  readonly recorder: ReadRecorder
  readonly successor: MakeSuccessor
  /** The linker for generated code that records its reads of the state. */
  readonly linker: Linker
  readonly budget: MemoBudget
  readonly decode: (rows: Int32Array, offset?: number) => State
}

/** An action compiled to recording code. It appends the successors of `state` to `found`. */
export type RecordedRun = (state: State, found: Successor[], ...args: readonly Value[]) => void

type Leaf = (label: ActionLabel | undefined, next: State) => void

/** Compiles an action to recording code. Returns undefined if the action cannot be recorded. */
export const compileRecorded = (
  memoCompiler: MemoCompiler,
  expr: Expr,
  path: Path | undefined,
  params: readonly Binder[],
): RecordedRun | undefined => {
  const { linker, sites, recorder, ids } = memoCompiler
  const width = ids.length
  const plan = {
    expr,
    params,
    path,
    target: recordingTarget(sites),
    before: ['s', 'leaf'],
    preamble: `const n=new Array(${String(width)}).fill(undefined);let label;`,
    leaf: (status: string, place: Parameters<typeof complete>[3]) =>
      `${complete('n', status, expr, place)}leaf(label,n);`,
  }
  return ifRecordable((): RecordedRun => {
    const run = compileAction(linker, plan, width) as (
      state: State,
      leaf: Leaf,
      ...args: readonly Value[]
    ) => void
    return (state, found, ...args) => {
      const leaf: Leaf = (label, next) => {
        found.push(memoCompiler.successor(label, next, recorder.writes))
      }
      run(state, leaf, ...args)
    }
  })
}
