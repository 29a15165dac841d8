/**
 * Requires a leader to keep the entries that it announces as committed, if their quorum includes its own
 * copy. A leader that sends leaderCommit and then crashes never logs that commitIndex in its state. If the
 * followers alone are a quorum, the leader may commit before its own write (dissertation §10.2.1).
 */
import { checkKept, requireKept } from './Acknowledgments.ts'
import { acknowledgmentsOf } from './Commitment.ts'
import { logOf } from './LeaderLogs.ts'
import { changesMembership, isStaleRequest, type MonitoredStep } from './MonitoredStep.ts'
import type { MonitorState } from './MonitorState.ts'
import { appliesLate, commitConfigurations, findRelianceOnLeader } from './Quorums.ts'

/** Returns the length of a prefix of the leader's log that has every configuration it may have used. */
const lengthAtCommit = (monitor: MonitorState, step: MonitoredStep, index: number) => {
  const { server, restarts, inputUnknown, actions, lengthBefore } = step
  if (appliesLate(monitor)) return index
  // After a restart, the line shows the recovered log instead of the one that the leader had.
  const length = restarts ? undefined : server.logLength
  if (length !== undefined) return Math.max(index, length)
  if (inputUnknown || lengthBefore === undefined) return undefined
  return Math.max(index, lengthBefore + actions.filter(changesMembership).length)
}

const recordAnnounced = (
  monitor: MonitorState,
  step: MonitoredStep,
  term: number,
  index: number,
): void => {
  const { server, at } = step
  const length = lengthAtCommit(monitor, step, index)
  const log = length === undefined ? undefined : { index, length }
  // A step that commits a joint configuration may leave it, and commit more with the new voters alone.
  const configurations = commitConfigurations(monitor, term, log, undefined)?.flatMap((each) =>
    each.newVoters.length > 0 ? [each, { voters: each.newVoters, newVoters: [] }] : [each],
  )
  const evidence = findRelianceOnLeader(monitor, {
    rule: 'CommitQuorum',
    key: `CommitQuorum in ${term}`,
    configurations,
    ...acknowledgmentsOf(monitor, server, { term, index, at, logged: true }),
    describe: () => '',
  })
  if (evidence !== undefined) requireKept(server, { term, index, at: evidence })
}

/** Records the commits that only a step's requests show. Call this after `checkCommitment`. */
export const checkAnnouncedCommits = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server } = step
  const { acknowledged } = server
  for (const m of step.sent) {
    const { type, term, leaderCommit: index = 0 } = m
    if (type !== 'AppendEntriesRequest' || term === undefined || isStaleRequest(step, m)) continue
    const { leader, shownCommitIndex = 0 } = monitor.terms.get(term) ?? {}
    if (leader?.id !== server.id || index <= shownCommitIndex) continue
    // A later leader may have replaced the entries, or the disk may have been lost since the commit.
    if (server.maxLeaderTerm > term || server.diskLostInTerm >= term) continue
    if (index >= logOf(monitor.logs, term).firstOwn) recordAnnounced(monitor, step, term, index)
  }
  // One line can have both the interrupted step and the restart that loses its entries.
  if (step.restarts && server.acknowledged !== acknowledged) checkKept(monitor, step)
}
