/** Records the steps between states during a search, for checking temporal properties afterward. */
import type { State } from '../compile/CompiledSpec.ts'
import { createIntList, push } from '../temporal/Graph.ts'
import type { DirectedGraph } from '../temporal/Graph.ts'
import type { Value } from '../values/Value.ts'
import { makeStateTable } from './StateTable.ts'
import type { StateTable } from './StateTable.ts'
import { rowHash } from './Stepper.ts'
import type { Stepper } from './Stepper.ts'

/**
 * A graph whose nodes are states and whose edges are steps, without duplicates. The first edge from
 * each state is its stuttering step.
 */
export interface StateGraph extends DirectedGraph {
  /** The number of initial states. They have the lowest state numbers. */
  readonly initial: number
  readonly steps: number
  readonly sourceOf: (step: number) => number
  readonly stutters: (step: number) => boolean
  readonly stateAt: (state: number) => State
  /**
   * Returns the state that a step produces. With a VIEW, this can differ from the state stored for
   * the step's target node, although both have the same view.
   */
  readonly stateAfter: (step: number) => State
}

export interface StepLog {
  /** Records the step being visited. `from` must not decrease from one call to the next. */
  readonly add: (from: number, to: number) => void
  /** Builds the graph. Call this only after every state in the table has been expanded. */
  readonly graph: (table: StateTable) => StateGraph
}

/** Creates an empty log that reads each visited step from the stepper's buffers. */
export const createStepLog = ({ row, key, width, decode }: Stepper<Value>): StepLog => {
  const [first, source, target] = [createIntList(), createIntList(), createIntList()]
  const viewed =
    key === row ? undefined : { rows: makeStateTable(width, width, true), of: createIntList() }
  const seen = new Set<number>()
  const addEdge = (from: number, to: number, exactTarget: number): void => {
    if (seen.has(exactTarget)) return
    seen.add(exactTarget)
    push(source, from)
    push(target, to)
    if (viewed) push(viewed.of, exactTarget)
  }
  const beginUpTo = (last: number): void => {
    for (let state = first.length; state <= last; state++) {
      push(first, target.length)
      seen.clear()
      addEdge(state, state, viewed ? -1 : state)
    }
  }
  const numberIn = (rows: StateTable): number => {
    const hash = rowHash(row, 0, width)
    rows.add(row, row, hash, -1)
    return rows.find(row, hash)
  }
  const stateIn = (table: StateTable, state: number): State =>
    decode(table.chunkOf(state), table.offsetOf(state))
  const sourceOf = (step: number): number => source.at[step] as number
  const stutters = (step: number): boolean => first.at[sourceOf(step)] === step
  return {
    add: (from, to) => {
      beginUpTo(from)
      addEdge(from, to, viewed ? numberIn(viewed.rows) : to)
    },
    graph: (table) => {
      const nodes = table.count()
      beginUpTo(nodes - 1)
      push(first, target.length)
      let initial = 0
      while (initial < nodes && table.parentOf(initial) < 0) initial++
      return {
        nodes,
        initial,
        steps: target.length,
        first: first.at,
        target: target.at,
        sourceOf,
        stutters,
        stateAt: (state) => stateIn(table, state),
        stateAfter: (step) =>
          viewed && !stutters(step)
            ? stateIn(viewed.rows, viewed.of.at[step] as number)
            : stateIn(table, target.at[step] as number),
      }
    },
  }
}
