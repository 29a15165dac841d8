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

/** Returns the successors of a state under one action with fixed arguments. */
export type MemoInstance = Memoized<readonly Successor[]>

export interface MemoAction {
  readonly name: string
  readonly arity: number
  /**
   * Binds the action's parameters. Equal arguments return the same object, and so share a cache.
   */
  instance: (args: readonly Value[]) => MemoInstance
}

const createInstance = (
  memoCompiler: MemoCompiler,
  name: string,
  recorded: RecordedRun | undefined,
  args: readonly Value[],
): MemoInstance => {
  const { recorder, budget, decode, compiled, ids } = memoCompiler
  const action = compiled.action(name)
  const label = { name, args }
  const plain = (rows: Int32Array, offset: number): readonly Successor[] =>
    action
      .run(args, decode(rows, offset))
      .map((next) => plainSuccessor(label, next, rows, offset, ids))
  if (recorded === undefined) {
    return { isPlain: () => true, at: plain }
  }
  return createMemoized<readonly Successor[]>({
    recorder,
    budget,
    decode: (rows, offset) => [decode(rows, offset), []],
    plain,
    recorded: (state) => {
      const found: Successor[] = []
      recorded(state, found, ...args)
      return found.map((successor) => ({ ...successor, label }))
    },
  })
}

/** Returns a function that looks up a memoized action by name, compiling it on first use. */
export const createActions = (memoCompiler: MemoCompiler): ((name: string) => MemoAction) => {
  const known = new Map<string, MemoAction>()
  const create = (name: string): MemoAction => {
    const { params, body } = definitionOf(memoCompiler.compiled.specification, name)
    const recorded = compileRecorded(memoCompiler, body, undefined, params)
    const instances = createValueTrie<MemoInstance>()
    return {
      name,
      arity: params.length,
      instance: (args) => {
        const node = nodeAt(instances, args)
        node.value ??= createInstance(memoCompiler, name, recorded, args)
        return node.value
      },
    }
  }
  return (name) => {
    const found = known.get(name) ?? create(name)
    known.set(name, found)
    return found
  }
}
