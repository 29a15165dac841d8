/**
 * Recognizes the requests for a membership change that a leader must reject or postpone (dissertation
 * §4.1). A correct leader logs such a request as a membership action that appends no configuration.
 */
import { configurationsIn } from '../Configurations.ts'
import { logOf } from '../LeaderLogs.ts'
import { changesMembership, type MonitoredStep } from '../MonitoredStep.ts'
import { appliesLate } from '../Quorums.ts'
import { addsQuorum, sameVoters, type VoterSets } from '../Voters.ts'
import { less, not, type RecognizerContext } from './Recognizer.ts'

/** Returns the voters that the step asks for, or undefined if its arguments are unlogged. */
const requestedVoters = ({ line, actions }: MonitoredStep, { voters }: VoterSets) => {
  const { j, newVoters } = line.args ?? {}
  if (actions.includes('ChangeConfiguration')) return newVoters
  if (j === undefined) return undefined
  const others = voters.filter((id) => id !== j)
  return actions.includes('AddServer') ? [...others, j] : others
}

export const recognizeChangeRequest = (
  { monitor, count }: RecognizerContext,
  step: MonitoredStep,
): void => {
  const { actions, state, leaderTerm: term, lengthBefore } = step
  if (term === undefined || !actions.some(changesMembership)) return
  const { logs, header } = monitor
  const current =
    lengthBefore === undefined ? undefined : configurationsIn(logs, term, lengthBefore)?.at(-1)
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
  // A leader would reject these requests even without the rules under test.
  if (voters.length === 0 || isRepeated || mayAwaitCatchUp) return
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
