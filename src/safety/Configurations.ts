/**
 * Derives the configurations in a log from the logged entries. An entry whose content is unlogged
 * could be a configuration, so the result is unknown unless the content of every entry is known.
 */
import {
  type ConfigurationFact,
  contentOf,
  inheritedLength,
  type LeaderLogs,
  logOf,
  termAt,
} from './LeaderLogs.ts'
import { sameVoters } from './Voters.ts'

type ConfigurationList = readonly ConfigurationFact[]

/** The entries of `term` through index `length`. */
interface Segment {
  readonly term: number
  readonly length: number
}

/** Returns the number of configurations at or before `index`. */
const countThrough = (list: ConfigurationList, index: number): number => {
  let [low, high] = [0, list.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((list[middle]?.index ?? Infinity) <= index) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the last two configurations through index `from`, and the later ones through `to`. */
const between = (list: ConfigurationList, from: number, to: number): ConfigurationList =>
  list.slice(Math.max(0, countThrough(list, Math.min(from, to)) - 2), countThrough(list, to))

/**
 * Adds the configuration entries in `segment` to its term's cached list, and returns the list,
 * which may extend past the segment. Returns undefined if the content of an entry is unknown.
 */
const extend = (
  logs: LeaderLogs,
  preceding: ConfigurationList,
  { term, length }: Segment,
): ConfigurationList | undefined => {
  const log = logOf(logs, term)
  const start = log.initialSnapshot?.index ?? log.firstOwn - 1
  log.history ??= { configurations: [...between(preceding, start, start)], completeThrough: start }
  const { history } = log
  const { configurations } = history
  for (; history.completeThrough < length; history.completeThrough++) {
    const content = contentOf(logs, term, history.completeThrough + 1)
    if (content === undefined) return undefined
    const next = content.configuration
    // Some leaders start their term with an entry that repeats the voters. That is not a change.
    if (next !== undefined && !sameVoters(next, configurations.at(-1) ?? logs.initialConfiguration))
      configurations.push(next)
  }
  return configurations
}

/** Returns the configurations of a log's last term, preceded by up to two earlier ones. */
const allConfigurations = (
  logs: LeaderLogs,
  leaderTerm: number,
  logLength: number,
): ConfigurationList | undefined => {
  // Walk back to a term whose preceding configurations are known, and then extend term by term.
  const segments: Segment[] = []
  let [owner, length] = [leaderTerm, logLength]
  let list: ConfigurationList | undefined
  while (list === undefined && length > 0) {
    const term = termAt(logs, owner, length)
    if (term === undefined) return undefined
    const log = logOf(logs, term)
    const { initialSnapshot, inherited } = log
    if (initialSnapshot !== undefined && initialSnapshot.index > length) return undefined
    segments.push({ term, length })
    list = initialSnapshot === undefined ? log.history?.configurations : [initialSnapshot]
    if (list === undefined && inheritedLength(log) === undefined) return undefined
    owner = inherited?.term ?? 0
    length = inherited?.index ?? 0
  }
  return segments.reduceRight<ConfigurationList | undefined>(
    (preceding, segment) => preceding && extend(logs, preceding, segment),
    list ?? [logs.initialConfiguration],
  )
}

/**
 * Returns configurations among the first `length` entries of the log of the leader of `leaderTerm`:
 * the last two through index `from`, and all later ones. Returns undefined if they are unknown.
 */
export const configurationsIn = (
  logs: LeaderLogs,
  leaderTerm: number,
  length: number,
  from = length,
): ConfigurationList | undefined => {
  const list = allConfigurations(logs, leaderTerm, length)
  return list && between(list, from, length)
}
