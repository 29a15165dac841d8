/**
 * Memoized versions of individual actions, which conformance testing compares with the Raft core.
 */
import type { Value } from '../values/Value.ts'
import { definitionOf } from '../compile/Compiler.ts'
import { createMemoized } from './Memoized.ts'
import type { Memoized } from './Memoized.ts'
import { nodeAt, createValueTrie } from './Sites.ts'
import { plainSuccessor } from './Successors.ts'
import type { Successor } from './Successors.ts'
import { compileRecorded } from './MemoCompiler.ts'
import type { RecordedRun, MemoCompiler } from './MemoCompiler.ts'
import { memoize } from '../compile/memoize.ts'

/** Returns the successors of a state under one action with fixed arguments. */
export type MemoInstance = Memoized<readonly Successor[]>

const createInstance = (
  memoCompiler: MemoCompiler,
  name: string,
  recorded: RecordedRun | undefined,
  args: readonly Value[],
): MemoInstance => {
  const { recorder, budget, decode, compiled, ids } = memoCompiler
  const action = compiled.action(name)
  const label = { name, args }
  const plain = (row: Int32Array): readonly Successor[] =>
    action.run(args, decode(row)).map((next) => plainSuccessor(label, next, row, ids))
  if (recorded === undefined) {
    return { isPlain: () => true, at: plain }
  }
  return createMemoized<readonly Successor[]>({
    recorder,
    budget,
    decode: (row) => [decode(row), []],
    plain,
    recorded: (state) => {
      const found: Successor[] = []
      recorded(state, found, ...args)
      return found.map((successor) => ({ ...successor, label }))
    },
  })
}

/** Returns a function that binds the parameters of a named action, compiling it on first use. */
export const createActions = (memoCompiler: MemoCompiler) => {
  const actionNamed = memoize((name: string) => {
    const { params, body } = definitionOf(memoCompiler.compiled.specification, name)
    const recorded = compileRecorded(memoCompiler, body, undefined, params)
    return { recorded, instances: createValueTrie<MemoInstance>() }
  })
  return (name: string, args: readonly Value[]): MemoInstance => {
    const { recorded, instances } = actionNamed(name)
    return (nodeAt(instances, args).value ??= createInstance(memoCompiler, name, recorded, args))
  }
}
