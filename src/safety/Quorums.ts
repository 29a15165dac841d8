/**
 * Checks claims that a quorum voted for a leader or stored an entry.
 *
 * Refuting such a claim means proving that something did not happen. The proof normally comes from
 * the other servers' lines: a server logs a vote or an entry before anyone relies on it. It comes
 * from the leader's lines only if the header declares that all received responses are logged.
 */
import { configurationsIn } from './Configurations.ts'
import { check, count } from './Findings.ts'
import { votersOf } from './LeaderLogs.ts'
import type { MonitoredStep } from './MonitoredStep.ts'
import type { MonitorState, OpenClaim, QuorumClaim, ServerFacts } from './MonitorState.ts'
import { boundOf } from './UpperBounds.ts'
import { isQuorum, sameVoters, showServers, type VoterSets } from './Voters.ts'

/** Returns true if every line in which `server` could have acted in `term` has been read. */
export const isTermClosed = (
  { header, complete, order }: MonitorState,
  server: ServerFacts,
  term: number,
  atEnd: boolean,
): boolean => {
  if (server.minTerm > term) return true
  if (header.mayLoseLines === true) return false
  if (order === 'per-server') return atEnd && complete.has('steps')
  // A server without any line may be idle, or it may not be logged at all.
  return server.hasLogged || complete.has('steps')
}

/** Returns the configuration that a step shows both before and after it, if there is one. */
const statedConfiguration = ({ logs }: MonitorState, step: MonitoredStep | undefined) => {
  const before = votersOf(logs, step?.before.configuration)
  const after = votersOf(logs, step?.state.configuration)
  return before !== undefined && after !== undefined && sameVoters(before, after)
    ? after
    : undefined
}

/** Returns an index through which every configuration entry has certainly taken effect. */
const effectiveThrough = (
  { header }: MonitorState,
  index: number,
  step: MonitoredStep | undefined,
) => {
  if (header.membership === 'on-append') return index
  const { commitIndex = -1, lastApplied = -1 } = step?.before ?? {}
  return Math.min(index, commitIndex, lastApplied)
}

/**
 * Returns every configuration that the leader of `term` may use to count a quorum for entry `index`,
 * or undefined if they are unknown. Covers leaders that use a configuration once it is appended and
 * leaders that wait until it is applied.
 *
 * @param step the step in which the leader counted the quorum, if it is known
 */
export const possibleConfigurations = (
  monitor: MonitorState,
  term: number,
  log: { readonly index: number; readonly length: number } | undefined,
  step: MonitoredStep | undefined,
): readonly VoterSets[] | undefined => {
  const { logs } = monitor
  if (!logs.votersMayChange) return [logs.initialConfiguration]
  const stated = statedConfiguration(monitor, step)
  const inLog = log && configurationsIn(logs, term, log.length, log.index)
  if (log === undefined || inLog === undefined) return stated && [stated]
  const isSuperseded = (inLog[1]?.index ?? Infinity) <= effectiveThrough(monitor, log.index, step)
  const possible = isSuperseded ? inLog.slice(1) : inLog
  return stated !== undefined && possible.some((each) => sameVoters(each, stated))
    ? [stated]
    : possible
}

/** Returns true if the servers that satisfy `includes` would justify the claim. */
const suffice = (
  { logs }: MonitorState,
  { rule, configurations = [] }: QuorumClaim,
  includes: (id: string) => boolean,
): boolean =>
  configurations.some((configuration) => {
    // An entry from an earlier term is safe to commit once every server stores it (§5.4.2).
    if (rule === 'CommitOwnTerm')
      return configuration.voters.every(includes) && configuration.newVoters.every(includes)
    // With fixed voters, half of them are enough, because they intersect every election majority.
    if (rule === 'CommitQuorum' && !logs.votersMayChange)
      return !isQuorum(configuration, (id) => !includes(id))
    return isQuorum(configuration, includes)
  })

/** Returns true if all responses that the claim's leader acted on have been read. */
const knowsResponses = (monitor: MonitorState, { leader, term }: QuorumClaim, atEnd: boolean) => {
  if (!monitor.complete.has('received') || leader === undefined) return false
  if (leader.logged) return true
  // The claim comes from another server's line, and the leader's own log may end before it.
  const server = monitor.servers.get(leader.id)
  return server !== undefined && isTermClosed(monitor, server, term, atEnd)
}

/**
 * Adds the servers that cannot have taken part to `claim.excluded`. Returns true if later lines
 * could exclude more of them.
 */
const exclude = (monitor: MonitorState, claim: OpenClaim, atEnd: boolean): boolean => {
  const { leader, excluded, silent } = claim
  const byResponses = knowsResponses(monitor, claim, atEnd)
  const isOrdered = monitor.order !== 'per-server' && monitor.header.mayLoseLines !== true
  let isOpen = false
  for (const [id, server] of monitor.servers) {
    if (id === leader?.id) continue
    const closed = isTermClosed(monitor, server, claim.term, atEnd)
    if (byResponses && leader?.mayHaveHeard(id) === false) excluded.set(id, claim.at)
    else if (!closed) isOpen ||= !byResponses
    else if (!excluded.has(id) && (silent.has(id) || !claim.mayHaveActed(server)))
      excluded.set(id, server.at)
    // A server without a line so far has done nothing, provided that it turns out to be logged.
    if (!closed && !atEnd && isOrdered && !claim.mayHaveActed(server)) silent.add(id)
  }
  return isOpen
}

/** Keeps a claim until the end of the trace. At most one claim per key is kept, to bound memory. */
const postpone = ({ openClaims, order, findings }: MonitorState, claim: OpenClaim): void => {
  const hasEarlier = openClaims.has(claim.key)
  if (hasEarlier) count(findings, claim.rule, false)
  if (!hasEarlier || order === 'per-server') openClaims.set(claim.key, claim)
}

/** Evaluates or postpones a claim. Returns false if it is refuted, and otherwise true. */
const evaluate = (monitor: MonitorState, claim: OpenClaim, atEnd: boolean): boolean => {
  const { leader, excluded, silent, term } = claim
  const isOpen = exclude(monitor, claim, atEnd)
  const mayCount = (id: string): boolean => !excluded.has(id)
  const possible = suffice(monitor, claim, mayCount)
  const staysCounted = (id: string): boolean =>
    mayCount(id) && !silent.has(id) && (id === leader?.id || monitor.order !== 'per-server')
  if (possible && isOpen && !atEnd && !suffice(monitor, claim, staysCounted)) {
    postpone(monitor, claim)
    return true
  }
  const hasEvidence = (id: string): boolean => {
    if (id === leader?.id || knowsResponses(monitor, claim, atEnd)) return true
    const server = monitor.servers.get(id)
    if (server === undefined || !isTermClosed(monitor, server, term, atEnd)) return false
    return boundOf(server.may.stored, term) < Infinity
  }
  const supported = suffice(monitor, claim, (id) => mayCount(id) && hasEvidence(id))
  check(monitor.findings, claim.rule, possible && (supported || undefined), () => [
    claim.describe(showServers([...monitor.servers.keys()].filter(mayCount))),
    ...excluded.values(),
    claim.at,
  ])
  return possible
}

/**
 * Checks a claim now, or at the end of the trace if later lines could refute it. Returns true if the
 * claim is not refuted and depends on the leader counting itself.
 */
export const checkQuorum = (monitor: MonitorState, claim: QuorumClaim): boolean => {
  if (claim.configurations === undefined) {
    count(monitor.findings, claim.rule, false)
    return false
  }
  const { leader } = claim
  const open: OpenClaim = {
    ...claim,
    excluded: new Map(),
    silent: new Set(),
    assumesFixedVoters: !monitor.logs.votersMayChange,
  }
  if (leader?.countsItself === false) open.excluded.set(leader.id, claim.at)
  return (
    evaluate(monitor, open, false) &&
    !suffice(monitor, claim, (id) => id !== leader?.id && !open.excluded.has(id))
  )
}

/** Checks the postponed claims after the last line. */
export const checkOpenClaims = (monitor: MonitorState): void => {
  for (const claim of monitor.openClaims.values())
    if (claim.assumesFixedVoters && monitor.logs.votersMayChange)
      count(monitor.findings, claim.rule, false)
    else evaluate(monitor, claim, true)
}
