/**
 * Simulates an administrator who picks a target membership and asks each leader for the next change
 * toward it. Reaching one target can take several configurations: a joint configuration or one
 * configuration per server, plus one for each learner that has to catch up.
 */
import { sameServers, withoutServers } from '../raft/Configuration.ts'
import type { Event } from '../raft/Event.ts'
import { mayChange } from '../raft/Membership.ts'
import type { Constants, Server, ServerId } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import type { CatchUpProgress } from './CatchUp.ts'
import type { Rng } from './Rng.ts'

/** The membership that the administrator wants. Voters and learners are disjoint. */
export interface TargetMembership {
  /** The servers that should be voters. The list is sorted and never empty. */
  readonly voters: readonly ServerId[]
  /** The servers that should remain learners, sorted. */
  readonly learners: readonly ServerId[]
}

/** Makes each server a voter with probability 4/6, a learner with 1/6, and neither with 1/6. */
const MEMBERSHIP_WEIGHTS = ['voter', 'voter', 'voter', 'voter', 'learner', 'out'] as const

/** Returns a random target membership with at least one voter. */
export const randomMembership = ({ servers }: Constants, rng: Rng): TargetMembership => {
  const assignments = servers.map((id) => ({ id, kind: rng.oneOf(MEMBERSHIP_WEIGHTS) }))
  const serversOfKind = (wanted: 'voter' | 'learner'): readonly ServerId[] =>
    assignments.filter(({ kind }) => kind === wanted).map(({ id }) => id)
  const voters = serversOfKind('voter')
  return voters.length === 0
    ? { voters: servers.slice(0, 1), learners: [] }
    : { voters, learners: serversOfKind('learner') }
}

/** Returns the target membership without server `id`, or null if no voter would remain. */
export const membershipWithout = (
  { voters, learners }: TargetMembership,
  id: ServerId,
): TargetMembership | null => {
  const others = withoutServers(voters, [id])
  return others.length === 0 ? null : { voters: others, learners: withoutServers(learners, [id]) }
}

interface Plan {
  readonly target: TargetMembership
  readonly voters: readonly ServerId[]
  readonly learners: readonly ServerId[]
  /** The servers that should become voters. */
  readonly joining: readonly ServerId[]
  readonly progressOf: (id: ServerId) => CatchUpProgress
}

const learnerChange = ({ target, voters, learners, joining, progressOf }: Plan): Event | null => {
  const wanted = [...target.learners, ...joining]
  const unwanted = learners.find((id) => !wanted.includes(id) || progressOf(id) === 'TooSlow')
  if (unwanted !== undefined) return { _tag: 'RemoveLearner', server: unwanted }
  const missing = wanted.find((id) => !voters.includes(id) && !learners.includes(id))
  return missing === undefined ? null : { _tag: 'AddLearner', server: missing }
}

const voterChange = (
  { options }: Constants,
  { target, voters, joining, progressOf }: Plan,
): Event | null => {
  const ready = joining.filter((id) => !options.CatchUp || progressOf(id) === 'CaughtUp')
  if (options.JointConsensus)
    return ready.length < joining.length || sameServers(target.voters, voters)
      ? null
      : { _tag: 'ChangeConfiguration', newVoters: target.voters }
  const [added] = ready
  if (added !== undefined) return { _tag: 'AddServer', server: added }
  const [removed] = withoutServers(voters, target.voters)
  return joining.length > 0 || removed === undefined
    ? null
    : { _tag: 'RemoveServer', server: removed }
}

/**
 * Returns the event that moves the leader's configuration one step closer to `target`. Returns null
 * if the target has been reached, or if no change can start yet.
 *
 * @param progressOf returns the catch-up progress of a learner that should become a voter
 */
export const nextChange = (
  constants: Constants,
  leader: Server,
  target: TargetMembership,
  progressOf: (id: ServerId) => CatchUpProgress,
): Event | null => {
  const { voters, learners } = configurationOf(constants, leader)
  const joining = withoutServers(target.voters, voters)
  const { CatchUp } = constants.options
  const lagging = joining.find((id) => learners.includes(id) && progressOf(id) === 'NextRound')
  if (CatchUp && lagging !== undefined) return { _tag: 'StartRound', server: lagging }
  if (mayChange(constants, leader) === null) return null
  const plan: Plan = { target, voters, learners, joining, progressOf }
  // Without CatchUp, a new server becomes a voter directly and need not be a learner first.
  const asLearners = CatchUp ? joining : joining.filter((id) => learners.includes(id))
  return learnerChange({ ...plan, joining: asLearners }) ?? voterChange(constants, plan)
}
