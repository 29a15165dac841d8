/** Quorums of simple and joint configurations (§6). */
import type { Truth } from './Unknown.ts'

/** The voters of a configuration. `newVoters` is empty unless the configuration is joint. */
export interface VoterSets {
  readonly voters: readonly string[]
  readonly newVoters: readonly string[]
}

const keyOf = (ids: readonly string[]): string => JSON.stringify([...new Set(ids)].toSorted())

export const showServers = (ids: readonly string[]): string => `{${ids.toSorted().join(', ')}}`

export const showVoters = ({ voters, newVoters }: VoterSets): string =>
  showServers(voters) + (newVoters.length > 0 ? ` joint with ${showServers(newVoters)}` : '')

const keys = new WeakMap<VoterSets, string>()

/** Returns a string that is equal for two configurations exactly if they have the same voters. */
export const votersKey = (configuration: VoterSets): string => {
  const key =
    keys.get(configuration) ?? keyOf(configuration.voters) + keyOf(configuration.newVoters)
  keys.set(configuration, key)
  return key
}

export const sameVoters = (a: VoterSets, b: VoterSets): boolean => votersKey(a) === votersKey(b)

const setsOf = ({ voters, newVoters }: VoterSets): readonly (readonly string[])[] =>
  newVoters.length > 0 ? [voters, newVoters] : [voters]

const isMajority = (ids: readonly string[], includes: (id: string) => boolean): boolean =>
  ids.reduce((count, id) => (includes(id) ? count + 1 : count), 0) * 2 > ids.length

/** Returns true if the servers that satisfy `includes` form a majority of each set of voters. */
export const isQuorum = (
  { voters, newVoters }: VoterSets,
  includes: (id: string) => boolean,
): boolean =>
  isMajority(voters, includes) && (newVoters.length === 0 || isMajority(newVoters, includes))

/** Requires one side of a partition of the servers to contain at least `size` of `ids`. */
interface Requirement {
  readonly side: 'left' | 'right'
  readonly ids: ReadonlySet<string>
  readonly size: number
}

const majorities = (side: Requirement['side'], configuration: VoterSets): readonly Requirement[] =>
  setsOf(configuration).map((ids) => ({
    side,
    ids: new Set(ids),
    size: Math.floor(ids.length / 2) + 1,
  }))

/** Limits the work of `canPartition`. It is enough for two simple configurations of 100 voters. */
const MAX_PARTITION_STATES = 300_000

/**
 * Returns whether some partition of the servers meets all requirements, or undefined if deciding
 * takes too long. This is dynamic programming over the number of servers that each requirement
 * still lacks, so the cost is polynomial in the number of servers.
 */
const canPartition = (requirements: readonly Requirement[]): Truth => {
  let states: readonly (readonly number[])[] = [requirements.map(({ size }) => size)]
  let visited = 0
  for (const id of new Set(requirements.flatMap(({ ids }) => [...ids]))) {
    visited += states.length
    if (visited > MAX_PARTITION_STATES) return undefined
    const next = new Map<string, readonly number[]>()
    for (const side of ['left', 'right']) {
      const helps = requirements.map((each) => each.side === side && each.ids.has(id))
      if (!helps.includes(true)) continue
      for (const state of states) {
        const lacking = state.map((size, k) => (helps[k] === true && size > 0 ? size - 1 : size))
        next.set(lacking.join(), lacking)
      }
    }
    states = [...next.values()]
  }
  return states.some((state) => state.every((size) => size === 0))
}

/** Returns whether every quorum of `a` shares a server with every quorum of `b`. */
export const quorumsOverlap = (a: VoterSets, b: VoterSets): Truth => {
  // Two majorities of the same set always overlap. This covers both steps of joint consensus.
  if (setsOf(a).some((ids) => setsOf(b).map(keyOf).includes(keyOf(ids)))) return true
  const disjoint = canPartition([...majorities('left', a), ...majorities('right', b)])
  return disjoint === undefined ? undefined : !disjoint
}

/** Returns whether some quorum of `next` is not a quorum of `previous`. */
export const addsQuorum = (previous: VoterSets, next: VoterSets): Truth => {
  const results = setsOf(previous).map(
    (ids) =>
      !setsOf(next).map(keyOf).includes(keyOf(ids)) &&
      canPartition([
        ...majorities('left', next),
        { side: 'right', ids: new Set(ids), size: Math.ceil(ids.length / 2) },
      ]),
  )
  return results.includes(true) || (results.includes(undefined) ? undefined : false)
}
