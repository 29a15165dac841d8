/**
 * The runtime library for recording code. It logs each read of the state as it happens, and tracks
 * how each next-state value was computed.
 */
import type { Base } from '../compile/Base.ts'
import type { State } from '../compile/CompiledSpec.ts'
import { isEvaluationError } from '../values/Failure.ts'
import type { Value } from '../values/Value.ts'
import type { MemoBudget } from './Budget.ts'
import { createCanonical } from './Captured.ts'
import { createProjection, resultFor } from './Columns.ts'
import type { Ids } from '../explore/ValueIds.ts'
import type { MemoColumn, ProjectionColumn, UpdateColumn } from './Columns.ts'
import type { Site, Sites } from './Sites.ts'
import type { Read } from './Trie.ts'

/** How a variable is assigned: by an update of its current value, to a constant, or unchanged. */
export type VariableWrite = UpdateColumn | 'constant' | 'unchanged'

export interface ReadRecorder {
  /** The functions that recording code calls, keyed by name. */
  readonly library: Readonly<Record<string, unknown>>
  /**
   * Calls `run` and returns the reads that it made from `row`, in order. Returns undefined if those
   * reads do not determine the result. `states` holds the decoded current and next states.
   */
  record: (
    row: Int32Array,
    states: readonly [State, State],
    run: () => void,
  ) => readonly Read[] | undefined
  /** The writes of the branch that just completed, indexed by variable. */
  readonly writes: readonly VariableWrite[]
}

type Captured = () => readonly Value[]

/**
 * Evaluates the names that a memoized expression takes from its enclosing scope. Their values may
 * turn out not to be needed, so an evaluation error yields undefined instead of propagating.
 */
const attempt = (captured: Captured): readonly Value[] | undefined => {
  try {
    return captured()
  } catch (error) {
    if (isEvaluationError(error)) return undefined
    throw error
  }
}

/** The row that the current recording run evaluates, and the reads that it has made so far. */
interface Session {
  row: Int32Array
  state: State
  next: State
  /**
   * The ID of the current recording run. Each column stores the ID of the last run that read it.
   */
  run: number
  reads: Read[]
  /** True if the result depends on something that `reads` does not capture. */
  isUncacheable: boolean
}

const createSession = (): Session => ({
  row: new Int32Array(0),
  state: [],
  next: [],
  run: 0,
  reads: [],
  isUncacheable: false,
})

const createNotes = (session: Session) => {
  const canonical = createCanonical()
  const note = (column: MemoColumn): number => {
    const result = resultFor(column, session.row[column.cell] as number)
    if (column.run !== session.run) {
      column.run = session.run
      session.reads.push({ column, result })
    }
    return result
  }
  return {
    note,
    readOf: (projection: ProjectionColumn): Value => {
      const result = note(projection)
      if (result !== projection.failed) return projection.results.values[result - 1] as Value
      // The column caches only the fact of failure, so evaluate again to throw the actual error.
      const id = session.row[projection.cell] as number
      return projection.evaluate(projection.source.values[id] as Value)
    },
    /**
     * Returns cache keys for the values that an expression takes from its enclosing scope. If any
     * value cannot be a key, marks the current evaluation as uncacheable and returns undefined.
     */
    keys: (values: readonly Value[]): readonly Value[] | undefined => {
      const found = values.map(canonical)
      if (!found.includes(undefined)) return found as readonly Value[]
      session.isUncacheable = true
      return undefined
    },
  }
}

type Notes = ReturnType<typeof createNotes>

/**
 * Returns the functions that read a fully assigned state. `side` is 0 for the current state and 1
 * for the next state.
 */
const createReads = (session: Session, notes: Notes, sites: Sites) => {
  const read = (site: Site, side: number, captured: readonly Value[]): Value => {
    const key = notes.keys(captured)
    if (key === undefined) return site.evaluate(side === 0 ? session.state : session.next, captured)
    return notes.readOf(sites.projection(site, side, key))
  }
  return {
    read,
    readOr: (site: Site, side: number, captured: Captured, otherwise: () => Value): Value => {
      const values = attempt(captured)
      return values === undefined ? otherwise() : read(site, side, values)
    },
  }
}

type ReadGiven = ReturnType<typeof createReads>['read']

/** Returns the identity projections of the unprimed variables, then of the primed variables. */
const createIdentities = (ids: readonly Ids[], budget: MemoBudget): readonly ProjectionColumn[] =>
  [...ids, ...ids].map((source, cell) => createProjection(cell, source, budget, (value) => value))

/**
 * Returns the functions that read primed variables while an action is still assigning them. A read
 * of `x'` is recorded as a read of `x` if `x'` was computed from `x`.
 */
const createPendingReads = (
  notes: Notes,
  read: ReadGiven,
  sites: Sites,
  writes: readonly VariableWrite[],
  identities: readonly ProjectionColumn[],
) => {
  const width = writes.length
  const readPending = (site: Site, slots: State, captured: readonly Value[]): Value => {
    const write = writes[site.variable]
    if (slots[site.variable] === undefined || write === 'constant' || write === undefined) {
      return site.evaluate(slots, captured)
    }
    if (write === 'unchanged') return read(site, 0, captured)
    const key = notes.keys(captured)
    return key === undefined
      ? site.evaluate(slots, captured)
      : notes.readOf(sites.pending(site, key, write))
  }
  const noteFullValue = (variable: number): void => {
    const write = writes[variable]
    if (write === 'unchanged') notes.note(identities[variable] as ProjectionColumn)
    else if (write !== 'constant' && write !== undefined) notes.note(write)
  }
  return {
    readPending,
    readPendingOr: (
      site: Site,
      slots: State,
      captured: Captured,
      otherwise: () => Value,
    ): Value => {
      const values = attempt(captured)
      return values === undefined ? otherwise() : readPending(site, slots, values)
    },
    readSlot: (variable: number, slots: readonly (Value | undefined)[]): Value | undefined => {
      if (slots[variable] !== undefined) noteFullValue(variable)
      return slots[variable]
    },
    /**
     * Evaluates an expression that reads several primed variables. Records a dependency on the
     * entire value of each.
     */
    evaluateWithFullReads: (
      site: Site,
      variables: readonly number[],
      isGiven: boolean,
      captured: readonly Value[],
      of: State,
    ): Value => {
      for (const v of variables) {
        if (isGiven) notes.note(identities[v + width] as ProjectionColumn)
        else noteFullValue(v)
      }
      return site.evaluate(of, captured)
    },
  }
}

/** Returns the functions that record how each next-state value is computed. */
const createWrites = (
  session: Session,
  notes: Notes,
  sites: Sites,
  writes: VariableWrite[],
  ids: readonly Ids[],
) => ({
  put: (variable: number, write: VariableWrite): void => {
    writes[variable] = write
  },
  update: (variable: number, site: Site, captured: Captured, otherwise: () => Value): Value => {
    const values = attempt(captured)
    const key = values && notes.keys(values)
    if (values === undefined || key === undefined) {
      writes[variable] = 'constant'
      return values === undefined ? otherwise() : site.evaluate(session.state, values)
    }
    const column = sites.update(site, key)
    writes[variable] = column
    const id = resultFor(column, session.row[variable] as number) - 1
    return ids[variable]?.values[id] as Value
  },
})

const runIn = (session: Session, base: Base): ReadRecorder['record'] => {
  return (row, [state, next], evaluate) => {
    Object.assign(session, { row, state, next, reads: [], isUncacheable: false })
    session.run++
    try {
      evaluate()
    } catch (error) {
      throw base.locate(error, -1)
    }
    return session.isUncacheable ? undefined : session.reads
  }
}

export const createRecorder = (
  base: Base,
  ids: readonly Ids[],
  sites: Sites,
  budget: MemoBudget,
): ReadRecorder => {
  const session = createSession()
  const writes = ids.map((): VariableWrite => 'unchanged')
  const notes = createNotes(session)
  const reads = createReads(session, notes, sites)
  return {
    library: {
      ...reads,
      ...createPendingReads(notes, reads.read, sites, writes, createIdentities(ids, budget)),
      ...createWrites(session, notes, sites, writes, ids),
    },
    writes,
    record: runIn(session, base),
  }
}
