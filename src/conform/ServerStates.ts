/**
 * Assigns an ID to each local server state that occurs in a model. The core's results depend on
 * only one server's state, so they are memoized by these IDs. Lookup tables split a cluster state
 * into server states and join them again.
 */
import { type Interner, makeValueIds, type ValueIds } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import type { Disk, Server } from '../raft/Server.ts'
import { contentOf } from '../raft/Log.ts'
import type { Atoms } from '../mapping/Atoms.ts'
import {
  partOf,
  type SpecProjection,
  serverNames,
  serverValues,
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
   * Returns the ID of a server state that the core computed.
   *
   * @throws Error if the state does not survive a round trip through its TLA+ values
   */
  readonly number: (serverIndex: number, server: Server) => number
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

interface ServerStateRecord {
  readonly server: Server
  readonly parts: Int32Array
}

/**
 * Returns a function that maps a server index and the value IDs of the server's variables to a
 * state ID, calling `create` for a new state. The lookup uses a trie.
 */
const makeNumbering = (servers: number) => {
  const links = makeIntPairs()
  const states = new Map<number, number>()
  let last = servers
  const linkOf = (from: number, part: number): number => {
    const found = links.get(from, part)
    if (found >= 0) return found
    links.add(from, part, ++last)
    return last
  }
  return (serverIndex: number, parts: Int32Array, create: () => number): number => {
    let link = serverIndex
    for (let k = 0; k < parts.length; k++) link = linkOf(link, parts[k] as number)
    const found = states.get(link)
    if (found !== undefined) return found
    const created = create()
    states.set(link, created)
    return created
  }
}

export const makeServerStates = (
  space: RowSpace,
  atoms: Atoms,
  interner: Interner,
  projection: SpecProjection,
): ServerStates => {
  const columns = columnsOf(space)
  const servers = atoms.serverIds.length
  const numbering = makeNumbering(servers)
  const known: ServerStateRecord[] = []
  const parts = new Int32Array(columns.length)

  const find = (state: number): ServerStateRecord => {
    const found = known[state]
    if (found === undefined) throw new Error(`unknown server state ID ${String(state)}`)
    return found
  }

  /**
   * Returns the ID of a server's state, assigning a new ID if necessary. The caller must first fill
   * `parts` with the ID of each variable's value on that server.
   */
  const numberOf = (serverIndex: number): number =>
    numbering(serverIndex, parts, () => {
      const own = parts.slice()
      const byName = new Map(
        columns.map(({ name, parts: ids }, k) => [name, ids.valueOf(own[k] as number)]),
      )
      const values = serverValues((name) => byName.get(name) as Value, serverNames)
      const server = deepFreeze(
        projection.gammaServer(atoms.serverIds[serverIndex] as string, values),
      )
      return known.push({ server, parts: own }) - 1
    })

  return {
    at: (row, serverIndex) => {
      for (const [k, column] of columns.entries()) {
        parts[k] = splitColumn(column, servers, row[column.cell] as number, serverIndex)
      }
      return numberOf(serverIndex)
    },
    server: (state) => find(state).server,
    number: (serverIndex, server) => {
      const values = projection.alphaServer(server)
      for (const [k, column] of columns.entries()) parts[k] = column.parts.idOf(values[column.name])
      const state = numberOf(serverIndex)
      if (!sameStructure(withLogContents(find(state).server), withLogContents(server))) {
        throw new Error(
          'gamma(alpha(s)) does not match s: a server has a field that the specification does not model',
        )
      }
      return state
    },
    move: (row, serverIndex, from, to) => {
      if (from === to) return
      const before = find(from).parts
      const after = find(to).parts
      for (let k = 0; k < columns.length; k++) {
        const column = columns[k]
        const part = after[k] as number
        if (column === undefined || before[k] === part) continue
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
