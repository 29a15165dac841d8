/** Recognizes the situations of membership changes (dissertation §4.1). */
import { configurationsIn } from '../Configurations.ts'
import { commonPrefix, logOf } from '../LeaderLogs.ts'
import { changesMembership, mayReceiveEntries, type MonitoredStep } from '../MonitoredStep.ts'
import type { MonitorState } from '../MonitorState.ts'
import { appliesLate } from '../Quorums.ts'
import { knownLess } from '../Unknown.ts'
import { addsQuorum, sameVoters, type VoterSets } from '../Voters.ts'
import { less, not, type RecognizerContext, shown } from './Recognizer.ts'

const latestConfiguration = (
  { logs }: MonitorState,
  owner: number | undefined,
  length: number | undefined,
) =>
  owner === undefined || length === undefined
    ? undefined
    : configurationsIn(logs, owner, length)?.at(-1)

/** Returns the voters that the step asks for, or undefined if its arguments are unlogged. */
const requestedVoters = ({ line, actions }: MonitoredStep, { voters }: VoterSets) => {
  const { j, newVoters } = line.args ?? {}
  if (actions.includes('ChangeConfiguration')) return newVoters
  if (j === undefined) return undefined
  const others = voters.filter((id) => id !== j)
  return actions.includes('AddServer') ? [...others, j] : others
}

/** Recognizes a follower that must return to an earlier configuration because it truncates its log. */
export const recognizeTruncatedChange = (
  { monitor, count, logOwner, configuration }: RecognizerContext,
  step: MonitoredStep,
): void => {
  const { server, state, message, lengthBefore } = step
  if (logOwner === server.logOwner || step.restarts || !mayReceiveEntries(step)) return
  // A new leader becomes the owner of its log without changing it.
  if (message?.type === 'InstallSnapshotRequest' || step.leaderTerm !== undefined) return
  if (server.logOwner === undefined) return count('change-truncated', 'state.logTail')
  const kept = commonPrefix(monitor.logs, logOwner, server.logOwner)
  if (!knownLess(kept.least, lengthBefore)) return
  const before = latestConfiguration(monitor, logOwner, lengthBefore)
  const after = latestConfiguration(monitor, server.logOwner, server.logLength)
  if (before === undefined || after === undefined) return count('change-truncated', 'state.logTail')
  count(
    'change-truncated',
    !sameVoters(before, after),
    // A configuration among the new entries would replace one that the follower wrongly kept.
    after.index <= kept.least,
    (monitor.logsChanges && configuration !== undefined) ||
      shown(state.configuration, 'state.configuration'),
  )
}

/**
 * Recognizes a request that a leader must reject or postpone. A correct leader logs it as a
 * membership action that appends no configuration.
 */
export const recognizeChangeRequest = (
  { monitor, count }: RecognizerContext,
  step: MonitoredStep,
): void => {
  const { actions, state, leaderTerm: term, lengthBefore } = step
  if (term === undefined || !actions.some(changesMembership)) return
  const { logs, header } = monitor
  const current = latestConfiguration(monitor, term, lengthBefore)
  const voters = current && requestedVoters(step, current)
  if (current === undefined || voters === undefined) {
    const missing = current === undefined ? 'state.logTail' : 'args'
    count('change-during-change', missing)
    return count('change-on-new-leader', missing)
  }
  const requested = { voters, newVoters: [] }
  const mayAwaitCatchUp =
    header.options?.includes('CatchUp') === true &&
    voters.some((id) => !current.voters.includes(id))
  const isRepeated = [current.voters, current.newVoters].some((ids) =>
    sameVoters(requested, { voters: ids, newVoters: [] }),
  )
  const isLeaving = ![...current.voters, ...current.newVoters].includes(step.server.id)
  // A leader may reject these requests even without the rules under test.
  if (voters.length === 0 || isRepeated || mayAwaitCatchUp || isLeaving) return
  const isChanging = less(state.commitIndex, current.index, 'state.commitIndex')
  const isNewLeader = less(state.commitIndex, logOf(logs, term).firstOwn, 'state.commitIndex')
  count('change-during-change', isChanging, not(isNewLeader))
  if (isNewLeader === false || appliesLate(monitor) || actions.includes('ChangeConfiguration'))
    return
  count(
    'change-on-new-leader',
    isNewLeader,
    not(isChanging),
    addsQuorum(current, requested) === true,
  )
}
