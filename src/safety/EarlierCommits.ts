/**
 * Decides whether a leader's entries from earlier terms were committed before its election. If so,
 * it may raise its commitIndex to them without a quorum (LearnCommitIndex in Principles.tla).
 */
import { mayHaveAcknowledged } from './Acknowledgments.ts'
import { inheritedLength, logOf, MAX_LINKS } from './LeaderLogs.ts'
import type { Exemption, LogPrefix, MonitorState } from './MonitorState.ts'
import { commitConfigurations, isCommitQuorum, type Assumptions, allStepsRead } from './Quorums.ts'
import { boundOf } from './UpperBounds.ts'

/** Returns the assumptions under which the leader's commitIndex never reached these entries. */
const refuteByLeader = (monitor: MonitorState, { term, index }: LogPrefix, atEnd: boolean) => {
  const id = monitor.terms.get(term)?.leader?.id
  const leader = id === undefined ? undefined : monitor.servers.get(id)
  return leader && boundOf(leader.may.committed, term) < index
    ? allStepsRead(monitor, leader, term, atEnd)
    : undefined
}

/** Returns the assumptions under which too few followers acknowledged these entries. */
export const refuteByQuorum = (
  monitor: MonitorState,
  entries: LogPrefix,
  atEnd: boolean,
): Assumptions => {
  const { term, index } = entries
  const { leader, logLength } = monitor.terms.get(term) ?? {}
  const log = { index, length: Math.max(index, logLength?.index ?? 0) }
  const excluded = new Map<string, NonNullable<Assumptions>>()
  for (const [id, server] of monitor.servers) {
    const assumed = allStepsRead(monitor, server, term, atEnd)
    if (assumed && leader && id !== leader.id && !mayHaveAcknowledged(monitor, server, entries))
      excluded.set(id, assumed)
  }
  const isRefuted = commitConfigurations(monitor, term, log, undefined)?.every(
    (configuration) => !isCommitQuorum(monitor, configuration, (id) => !excluded.has(id)),
  )
  return isRefuted ? [...excluded.values()].flat() : undefined
}

/**
 * Returns whether a leader before `term` has committed `index`. It must have committed an entry of
 * its own term at or after that index, and the leader of `term` must have that entry (§5.4).
 */
export const committedEarlier = (
  monitor: MonitorState,
  { term, index, at }: LogPrefix,
  atEnd: boolean,
): Exemption => {
  let log = logOf(monitor.logs, term)
  let later = term
  let assumptions: Assumptions = []
  for (let links = 0; index < log.firstOwn; links++) {
    if (log.inherited === undefined || links === MAX_LINKS) return 'ancestry'
    const earlier = log.inherited.term
    // The log may have entries from a term in between, unless the two terms are consecutive.
    if (inheritedLength(log) === undefined && earlier + 1 < later) assumptions = undefined
    later = earlier
    if ((monitor.terms.get(earlier)?.committed?.index ?? 0) >= index) return true
    log = logOf(monitor.logs, earlier)
    const entries = { term: earlier, index: Math.max(index, (log.inherited?.index ?? 0) + 1), at }
    const refutation =
      refuteByLeader(monitor, entries, atEnd) ?? refuteByQuorum(monitor, entries, atEnd)
    assumptions = refutation && assumptions?.concat(refutation)
  }
  return assumptions ?? 'unseenCommit'
}
