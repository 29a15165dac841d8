/**
 * Assigns an ID to each local server state that occurs in a model. The core's results depend on
 * only one server's state, so they are memoized by these IDs. Lookup tables split a cluster state
 * into server states and join them again.
 */
import {
  type Interner,
  makeStateTable,
  makeValueIds,
  rowHash,
  type ValueIds,
} from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import type { Disk, Server } from '../raft/Server.ts'
import { contentOf, type Log } from '../raft/Log.ts'
import type { Atoms } from '../mapping/Atoms.ts'
import {
  partOf,
  type ProjectedServer,
  type SpecProjection,
  serverNames,
  serverValues,
  type ServerValues,
  type ServerVariable,
  serverVariables,
} from '../mapping/Projection.ts'
import { deepFreeze } from './deepFreeze.ts'
import { makeIntPairs, type IntPairs } from './IntPairs.ts'
import { sameStructure } from './sameStructure.ts'
import type { RowSpace } from './RowSpace.ts'

export interface ServerStates {
  /** Returns the ID of a server's state within the cluster state in `row`. */
  readonly at: (row: Int32Array, serverIndex: number) => number
  /** Returns the server state with the given ID, in the core's representation and frozen. */
  readonly server: (state: number) => Server
  /**
   * Returns the ID of a server state that the core computed from the state with ID `from`.
   *
   * @throws Error if the state does not survive a round trip through its TLA+ values
   */
  readonly number: (serverIndex: number, server: Server, from: number) => number
  /** Updates `row` in place, changing one server's state from ID `from` to ID `to`. */
  readonly move: (row: Int32Array, serverIndex: number, from: number, to: number) => void
}

/** A specification variable that maps each server to a value, such as currentTerm. */
interface Column {
  readonly name: ServerVariable
  /** The variable's position in the integer array that encodes a cluster state. */
  readonly cell: number
  readonly functions: ValueIds
  readonly parts: ValueIds
  /**
   * Caches lookups of one server's value, such as currentTerm[s1]. The index is `functionId *
   * servers + serverIndex`, where functionId identifies the value of the whole variable. Each
   * element is the ID of the server's value, or -1 if not yet cached.
   */
  split: Int32Array
  /**
   * Caches updates of one server's value, like EXCEPT in TLA+. Maps (index as in `split`, ID of the
   * server's new value) to the ID of the whole variable's new value.
   */
  readonly joined: IntPairs
}

const columnsOf = (space: RowSpace): readonly Column[] =>
  serverVariables.map((name) => {
    const cell = space.cellOf(name)
    return {
      name,
      cell,
      functions: space.ids(cell),
      parts: makeValueIds(),
      split: new Int32Array(0),
      joined: makeIntPairs(),
    }
  })

const grown = (table: Int32Array, minLength: number): Int32Array => {
  const larger = new Int32Array(Math.max(1024, minLength * 2)).fill(-1)
  larger.set(table)
  return larger
}

const splitColumn = (
  column: Column,
  servers: number,
  functionId: number,
  serverIndex: number,
): number => {
  const key = functionId * servers + serverIndex
  if (key >= column.split.length) column.split = grown(column.split, key + 1)
  const known = column.split[key] as number
  if (known >= 0) return known
  const part = column.parts.idOf(partOf(column.functions.valueOf(functionId), serverIndex))
  column.split[key] = part
  return part
}

const joinColumn = (
  column: Column,
  { serverSet }: Atoms,
  interner: Interner,
  functionId: number,
  serverIndex: number,
  part: number,
): number => {
  const servers = serverSet.items.length
  const key = functionId * servers + serverIndex
  const known = column.joined.get(key, part)
  if (known >= 0) return known
  const value = column.functions.valueOf(functionId)
  const images = serverSet.items.map((_, k) =>
    k === serverIndex ? column.parts.valueOf(part) : partOf(value, k),
  )
  const result = column.functions.idOf(interner.fn(serverSet, images))
  column.joined.add(key, part, result)
  return result
}

/**
 * Replaces each log with its contents, so that comparisons ignore a log's internal tree structure.
 */
export const withLogContents = <A extends Disk>(disk: A) => ({
  ...disk,
  log: contentOf(disk.log),
  stored: disk.stored.map(contentOf),
})

const sameLog = (a: Log, b: Log): boolean => a === b || sameStructure(contentOf(a), contentOf(b))

const sameField = <A extends Disk>(a: A, b: A, name: keyof A): boolean => {
  if (name === 'log') return sameLog(a.log, b.log)
  if (name !== 'stored') return sameStructure(a[name], b[name])
  return (
    a.stored.length === b.stored.length &&
    a.stored.every((log, k) => sameLog(log, b.stored[k] as Log))
  )
}

/**
 * Returns true if two servers or disks are equal after `withLogContents`. It takes no time for the
 * fields that they share.
 */
export const sameContents = <A extends Disk>(a: A, b: A): boolean => {
  const names = Object.keys(a) as (keyof A)[]
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && sameField(a, b, name))
  )
}

export const makeServerStates = (
  space: RowSpace,
  atoms: Atoms,
  interner: Interner,
  projection: SpecProjection,
): ServerStates => {
  const columns = columnsOf(space)
  const servers = atoms.serverIds.length
  /** The ID of each variable's value on one server, followed by the index of that server. */
  const parts = new Int32Array(columns.length + 1)
  /** The `parts` of each known state. */
  const table = makeStateTable(parts.length, parts.length, true)
  const known: ProjectedServer[] = []

  const find = (state: number): ProjectedServer => {
    const found = known[state]
    if (found === undefined) throw new Error(`unknown server state ID ${String(state)}`)
    return found
  }

  const valuesInParts = (): ServerValues => {
    const byName = new Map(
      columns.map(({ name, parts: ids }, k) => [name, ids.valueOf(parts[k] as number)]),
    )
    return serverValues((name) => byName.get(name) as Value, serverNames)
  }

  /**
   * Returns the ID of a server's state, assigning a new ID if necessary. The caller must first fill
   * `parts` with the ID of each variable's value on that server.
   */
  const numberOf = (serverIndex: number, given?: ServerValues, from?: ProjectedServer): number => {
    parts[columns.length] = serverIndex
    const hash = rowHash(parts, 0, parts.length)
    const found = table.find(parts, hash)
    if (found >= 0) return found
    const values = given ?? valuesInParts()
    const server = projection.gammaServer(atoms.serverIds[serverIndex] as string, values, from)
    known.push({ server: deepFreeze(server), values })
    return table.add(parts, parts, hash, -1)
  }

  return {
    at: (row, serverIndex) => {
      for (let k = 0; k < columns.length; k++) {
        const column = columns[k] as Column
        parts[k] = splitColumn(column, servers, row[column.cell] as number, serverIndex)
      }
      return numberOf(serverIndex)
    },
    server: (state) => find(state).server,
    number: (serverIndex, server, from) => {
      const values = projection.alphaServer(server, find(from))
      columns.forEach((column, k) => (parts[k] = column.parts.idOf(values[column.name])))
      const state = numberOf(serverIndex, values, find(from))
      if (!sameContents(find(state).server, server)) {
        throw new Error(
          'gamma(alpha(s)) does not match s: a server has a field that the specification does not model',
        )
      }
      return state
    },
    move: (row, serverIndex, from, to) => {
      if (from === to) return
      const before = table.chunkOf(from)
      const after = table.chunkOf(to)
      const beforeOffset = table.offsetOf(from)
      const afterOffset = table.offsetOf(to)
      for (let k = 0; k < columns.length; k++) {
        const part = after[afterOffset + k] as number
        if (before[beforeOffset + k] === part) continue
        const column = columns[k] as Column
        row[column.cell] = joinColumn(
          column,
          atoms,
          interner,
          row[column.cell] as number,
          serverIndex,
          part,
        )
      }
    },
  }
}
