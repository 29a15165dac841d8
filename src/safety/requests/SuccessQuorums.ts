/** The quorum that must have stored an entry by the time that a server reports its success. */
import { acknowledgmentsOf, replicasOf } from '../Commitment.ts'
import { refuteByQuorum } from '../EarlierCommits.ts'
import { assuming, type TraceLocation } from '../Findings.ts'
import { commonPrefix, type EntryFact, logOf } from '../LeaderLogs.ts'
import {
  mayBeRealTime,
  type MonitorState,
  type QuorumClaim,
  type ServerFacts,
} from '../MonitorState.ts'
import { commitConfigurations, possibleConfigurations } from '../Quorums.ts'
import { isQuorum } from '../Voters.ts'

export const SUCCESS_RULE = 'SucceededCommandCommitted'

export interface ReportedSuccess {
  readonly server: ServerFacts
  readonly hash: number
  /** The command, as a message shows it. */
  readonly shown: string
  /** The term that the server led in the step that reported the success, if it is known to have led one. */
  ledTerm: number | undefined
  /** The highest index that the server has shown as committed by the end of the step. */
  commitIndex: number
  /** True once the success has been counted as an evaluation of the rule. */
  isCounted: boolean
  readonly at: TraceLocation
}

/** Returns the start of a violation's message. */
export const describeSuccess = (
  { server, shown }: ReportedSuccess,
  { index, term }: EntryFact,
): string =>
  `${server.id} reported that the command ${shown} had succeeded, but its entry ${index} from term ${term}`

/** Returns true if the lines so far show that a quorum has stored an entry, counting `server` in any case. */
export const showsQuorum = (
  monitor: MonitorState,
  server: ServerFacts,
  { term, index }: EntryFact,
): boolean => {
  const stores = (id: string): boolean => {
    const { logOwner, logLength = 0, state } = monitor.servers.get(id) ?? {}
    if (logOwner === undefined) return false
    const shared = commonPrefix(monitor.logs, logOwner, term).least
    return Math.min(shared, logLength, state?.durableIndex ?? Infinity) >= index
  }
  const length = Math.max(index, server.logLength ?? 0)
  return (commitConfigurations(monitor, term, { index, length }, undefined) ?? []).some(
    (configuration) => isQuorum(configuration, (id) => id === server.id || stores(id)),
  )
}

/** Returns the quorum that a leader needs for a success, which is the one that it needs for a commit. */
const leaderClaim = (
  monitor: MonitorState,
  success: ReportedSuccess,
  entry: EntryFact,
  term: number,
): QuorumClaim => {
  const { server, at } = success
  const { index } = entry
  const { logLength } = monitor.terms.get(term) ?? {}
  const log = { index, length: Math.max(index, logLength?.index ?? 0) }
  const claim = {
    rule: SUCCESS_RULE,
    key: `${SUCCESS_RULE} in ${term}`,
    subject: entry.at,
    ...acknowledgmentsOf(monitor, server, { term, index, at, logged: true }),
  } as const
  if (entry.term === term)
    return {
      ...claim,
      quorumOf: 'CommitQuorum',
      configurations: commitConfigurations(monitor, term, log, undefined),
      describe: (servers, voters) =>
        `${describeSuccess(success, entry)} was not committed. Only ${servers} can have stored and acknowledged it, which is not a quorum of the voters ${voters}.`,
    }
  // A quorum for an entry of the leader's own term also commits the inherited ones.
  const own = { term, index: (logOf(monitor.logs, term).inherited?.index ?? index) + 1, at }
  return {
    ...claim,
    quorumOf: 'CommitOwnTerm',
    configurations: possibleConfigurations(monitor, term, log, undefined),
    exemption: (atEnd) => {
      const earlier = claim.exemption?.(atEnd) ?? 'ancestry'
      if (typeof earlier !== 'object') return earlier
      return refuteByQuorum(monitor, own, atEnd)?.concat(earlier) ?? 'unconfirmedSuccess'
    },
    describe: (servers) =>
      `${describeSuccess(success, entry)} was not committed. The replicas on ${servers} do not commit it in term ${term} (§5.4.2, Figure 8).`,
  }
}

/**
 * Returns the quorum that `entry` needs, or undefined if the lines so far cannot disprove one.
 *
 * @param atEnd true after the last line
 */
export const quorumFor = (
  monitor: MonitorState,
  success: ReportedSuccess,
  entry: EntryFact,
  atEnd: boolean,
): QuorumClaim | undefined => {
  const { ledTerm, at } = success
  if (ledTerm !== undefined && commonPrefix(monitor.logs, ledTerm, entry.term).least >= entry.index)
    return leaderClaim(monitor, success, entry, ledTerm)
  // A follower may have the result from a message that the trace does not show, so the lines of the
  // replicas may come later unless the order is real-time.
  if (!mayBeRealTime(monitor) && !atEnd) return undefined
  return {
    ...replicasOf(monitor, { ...entry, at: assuming(at, atEnd ? [] : ['real-time']) }),
    rule: SUCCESS_RULE,
    quorumOf: 'CommitQuorum',
    key: `${SUCCESS_RULE} for ${entry.term} ${atEnd ? 'at the end' : 'in real time'}`,
    subject: entry.at,
    describe: (servers, voters) =>
      `${describeSuccess(success, entry)} was not committed. Only ${servers} can have stored it, which is not a quorum of the voters ${voters}.`,
  }
}
