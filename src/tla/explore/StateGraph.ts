/** The steps between the states of a search, kept for temporal properties. */
import type { State } from '../compile/Machine.ts'
import { integers, push } from '../temporal/Graph.ts'
import type { Graph } from '../temporal/Graph.ts'
import type { Value } from '../values/Value.ts'
import { makeStateTable } from './StateTable.ts'
import type { StateTable } from './StateTable.ts'
import { rowHash } from './Stepper.ts'
import type { Stepper } from './Stepper.ts'

/** Each step is there once, and the first step from each state stutters. */
export interface StateGraph extends Graph {
  /** The states below this number are initial. */
  readonly initial: number
  readonly steps: number
  readonly sourceOf: (step: number) => number
  readonly stutters: (step: number) => boolean
  readonly stateAt: (state: number) => State
  /** Under a VIEW that is not the step's target, which only looks the same. */
  readonly stateAfter: (step: number) => State
}

export interface StepLog {
  /** Notes the step under visit; `from` never falls. */
  readonly add: (from: number, to: number) => void
  /** When all states of the table are expanded. */
  readonly graph: (table: StateTable) => StateGraph
}

export const createStepLog = ({ row, key, width, decode }: Stepper<Value>): StepLog => {
  const [first, source, target] = [integers(), integers(), integers()]
  const viewed =
    key === row ? undefined : { rows: makeStateTable(width, width, true), of: integers() }
  const seen = new Set<number>()
  const note = (from: number, to: number, exactly: number): void => {
    if (seen.has(exactly)) return
    seen.add(exactly)
    push(source, from)
    push(target, to)
    if (viewed) push(viewed.of, exactly)
  }
  const beginUpTo = (last: number): void => {
    for (let state = first.length; state <= last; state++) {
      push(first, target.length)
      seen.clear()
      note(state, state, viewed ? -1 : state)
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
      note(from, to, viewed ? numberIn(viewed.rows) : to)
    },
    graph: (table) => {
      const nodes = table.count()
      beginUpTo(nodes - 1)
      push(first, target.length)
      let initial = 0
      while (initial < nodes && table.parentOf(initial) < 0) initial++
      return {
        ...{ nodes, initial, steps: target.length, first: first.at, target: target.at },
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
