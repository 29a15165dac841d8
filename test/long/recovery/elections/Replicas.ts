/**
 * Keeps the search small. Server states that differ in nothing that affects an election become one
 * replica, whose moves are computed once. Clusters that differ only in the servers' names share a key.
 */
import assert from 'node:assert/strict'
import {
  isConfigurationEntry,
  latestConfigurationIndex,
  toEntries,
  truncate,
} from '../../../../src/raft/Log.ts'
import type { ServerId } from '../../../../src/raft/Scalars.ts'
import type { Server } from '../../../../src/raft/Server.ts'

export interface Replica {
  readonly server: Server
  /** For each renaming of the servers, a number that identifies the renamed state, including its id. */
  readonly codes: readonly number[]
  /** Returns the results of `move`, which runs only the first time that this replica sees `key`. */
  readonly after: (
    key: string | Replica,
    move: (s: Server) => readonly Server[],
  ) => readonly Replica[]
}

type Renaming = (id: ServerId) => ServerId

const cached = <K, V>(cache: Map<K, V>, key: K, compute: () => V): V => {
  const known = cache.get(key)
  if (known !== undefined) return known
  const value = compute()
  cache.set(key, value)
  return value
}

const permutations = (ids: readonly ServerId[]): readonly (readonly ServerId[])[] =>
  ids.length === 0
    ? [[]]
    : ids.flatMap((id, k) => permutations(ids.toSpliced(k, 1)).map((rest) => [id, ...rest]))

/** Returns the renamings that keep each server within its group. */
const renamingsWithin = (groups: readonly (readonly ServerId[])[]): readonly Renaming[] => {
  const ids = groups.flat()
  return permutations(ids)
    .map((renamed) => (id: ServerId) => renamed[ids.indexOf(id)] ?? assert.fail(id))
    .filter((rename) => groups.every((group) => group.every((id) => group.includes(rename(id)))))
}

/** Describes all that the search distinguishes about a server. Each entry appears as its term. */
export const describeReplica = (s: Server, rename: Renaming = (id) => id): string => {
  const entries = toEntries(s.log).map((entry) => {
    if (!isConfigurationEntry(entry)) return entry.term
    const sets = (['voters', 'newVoters', 'learners'] as const)
      .filter((name) => entry.configuration[name].length > 0)
      .map((name) => `${name} {${entry.configuration[name].map(rename).sort().join(' ')}}`)
    return [entry.term, ...sets].join(' ')
  })
  const role = s.role._tag === 'Leader' ? `, leader of term ${s.currentTerm}` : ''
  return `${rename(s.id)}: log [${entries.join(', ')}], commitIndex ${s.commitIndex}${role}`
}

/** Lowers a follower's commitIndex to a configuration entry, because only those affect elections. */
const normalize = (s: Server): Server => {
  if (s.role._tag === 'Leader') return s
  const commitIndex = latestConfigurationIndex(truncate(s.log, s.commitIndex))
  return { ...s, commitIndex, lastApplied: commitIndex }
}

/** Returns an empty table of replicas. The servers within each group must be interchangeable. */
export const newReplicaTable = (groups: readonly (readonly ServerId[])[]) => {
  const renamings = renamingsWithin(groups)
  const replicas = new Map<string, Replica>()
  const codes = new Map<string, number>()
  const codeOf = (text: string): number => cached(codes, text, () => codes.size)

  const newReplica = (server: Server): Replica => {
    const results = new Map<string | Replica, readonly Replica[]>()
    return {
      server,
      codes: renamings.map((rename) => codeOf(describeReplica(server, rename))),
      after: (key, move) => cached(results, key, () => [...new Set(move(server).map(replicaOf))]),
    }
  }
  const replicaOf = (s: Server): Replica => {
    const server = normalize(s)
    return cached(replicas, describeReplica(server), () => newReplica(server))
  }
  /** Returns the least of the cluster's renamed forms. Comparing sums first avoids most of the sorting. */
  const keyOf = (cluster: readonly Replica[]): string => {
    const forms = renamings.map((_, k) => cluster.map((each) => each.codes[k] ?? assert.fail()))
    const sums = forms.map((form) => form.reduce((a, b) => a + b))
    const leastSum = Math.min(...sums)
    return forms
      .filter((_, k) => sums[k] === leastSum)
      .map((form) => form.sort((a, b) => a - b).join())
      .reduce((a, b) => (a < b ? a : b))
  }
  return { replicaOf, keyOf }
}
