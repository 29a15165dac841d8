/**
 * Decides whether an earlier leader committed the entries that a leader inherited. If so, the later
 * leader may raise its commitIndex to them without a quorum (LearnCommitIndex in Principles.tla).
 */
import { mayHaveAcknowledged } from './Acknowledgments.ts'
import { inheritedLength, logOf, MAX_LINKS } from './LeaderLogs.ts'
import type { Exemption, LogPrefix, MonitorState } from './MonitorState.ts'
import { commitConfigurations, isCommitQuorum, type Premises, termClosure } from './Quorums.ts'
import { boundOf } from './UpperBounds.ts'

/** Returns the premises for concluding that the leader's own lines never commit these entries. */
const refuteByLeader = (monitor: MonitorState, { term, index }: LogPrefix, atEnd: boolean) => {
  const id = monitor.terms.get(term)?.leader?.id
  const leader = id === undefined ? undefined : monitor.servers.get(id)
  return leader && boundOf(leader.may.committed, term) < index
    ? termClosure(monitor, leader, term, atEnd)
    : undefined
}

/** Returns the premises for concluding that too few followers acknowledged these entries. */
const refuteByQuorum = (monitor: MonitorState, entries: LogPrefix, atEnd: boolean): Premises => {
  const { term, index } = entries
  const { leader, logLength } = monitor.terms.get(term) ?? {}
  const log = { index, length: Math.max(index, logLength?.index ?? 0) }
  const excluded = new Map<string, NonNullable<Premises>>()
  for (const [id, server] of monitor.servers) {
    const closure = termClosure(monitor, server, term, atEnd)
    if (closure && leader && id !== leader.id && !mayHaveAcknowledged(monitor, server, entries))
      excluded.set(id, closure)
  }
  const isRefuted = commitConfigurations(monitor, term, log, undefined)?.every(
    (configuration) => !isCommitQuorum(monitor, configuration, (id) => !excluded.has(id)),
  )
  return isRefuted ? [...excluded.values()].flat() : undefined
}

/**
 * Returns whether a leader before `term` has committed `index`. Such a leader committed an entry of its own
 * term at or after that index, which the leader of `term` has inherited (§5.4).
 */
export const committedEarlier = (
  monitor: MonitorState,
  { term, index, at }: LogPrefix,
  atEnd: boolean,
): Exemption => {
  let log = logOf(monitor.logs, term)
  let later = term
  let premises: Premises = []
  for (let links = 0; index < log.firstOwn; links++) {
    if (log.inherited === undefined || links === MAX_LINKS) return 'ancestry'
    const earlier = log.inherited.term
    // The log may have entries from a term in between, unless the two terms are consecutive.
    if (inheritedLength(log) === undefined && earlier + 1 < later) premises = undefined
    later = earlier
    if ((monitor.terms.get(earlier)?.committed?.index ?? 0) >= index) return true
    log = logOf(monitor.logs, earlier)
    const entries = { term: earlier, index: Math.max(index, (log.inherited?.index ?? 0) + 1), at }
    const refutation =
      refuteByLeader(monitor, entries, atEnd) ?? refuteByQuorum(monitor, entries, atEnd)
    premises = refutation && premises?.concat(refutation)
  }
  return premises ?? 'unseenCommit'
}
