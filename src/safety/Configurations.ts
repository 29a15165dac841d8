/**
 * Derives the configurations in a log from the logged entries. An entry whose content is unlogged
 * could be a configuration, so the result is unknown unless the content of every entry is known.
 */
import {
  type ConfigurationFact,
  inheritedLength,
  isContentKnown,
  type LeaderLogs,
  logOf,
  termAt,
} from './LeaderLogs.ts'
import { sameVoters } from './Voters.ts'

type ConfigurationList = readonly ConfigurationFact[]

/** Appends the configurations that `term` has through index `length` to the `preceding` ones. */
const extend = (
  logs: LeaderLogs,
  preceding: ConfigurationList,
  { term, length }: { readonly term: number; readonly length: number },
): ConfigurationList | undefined => {
  const log = logOf(logs, term)
  log.precedingConfigurations = preceding
  const start = log.initialSnapshot?.index ?? log.firstOwn - 1
  log.contentKnownThrough = Math.max(log.contentKnownThrough, start)
  while (log.contentKnownThrough < length) {
    if (!isContentKnown(logs, term, log.contentKnownThrough + 1)) return undefined
    log.contentKnownThrough++
  }
  const list = [...preceding]
  for (const next of log.configurations) {
    const last = list.at(-1) ?? logs.initialConfiguration
    // Some leaders start their term with an entry that repeats the voters. That is not a change.
    if (next.index <= length && next.index > last.index && !sameVoters(next, last)) list.push(next)
  }
  return list
}

/** Returns the configurations of a log's last term, preceded by up to two earlier ones. */
const allConfigurations = (
  logs: LeaderLogs,
  leaderTerm: number,
  logLength: number,
): ConfigurationList | undefined => {
  // Walk back to a term whose preceding configurations are known, and then extend term by term.
  const segments: { term: number; length: number }[] = []
  let [owner, length] = [leaderTerm, logLength]
  let list: ConfigurationList | undefined
  while (list === undefined && length > 0) {
    const term = termAt(logs, owner, length)
    if (term === undefined) return undefined
    const log = logOf(logs, term)
    const { initialSnapshot, inherited } = log
    if (initialSnapshot !== undefined && initialSnapshot.index > length) return undefined
    segments.push({ term, length })
    list = initialSnapshot === undefined ? log.precedingConfigurations : [initialSnapshot]
    if (list === undefined && inheritedLength(log) === undefined) return undefined
    owner = inherited?.term ?? 0
    length = inherited?.index ?? 0
  }
  return segments.reduceRight<ConfigurationList | undefined>(
    (preceding, segment) => preceding && extend(logs, preceding.slice(-2), segment),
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
  return list?.slice(Math.max(0, list.findLastIndex(({ index }) => index <= from) - 1))
}
