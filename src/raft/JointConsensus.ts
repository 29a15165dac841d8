/**
 * Membership changes by joint consensus (§6). The cluster first moves from C-old to the joint
 * configuration C-old,new, which requires separate majorities of the old and new voters. Once
 * C-old,new is committed, the cluster moves to C-new. There is no point at which C-old and C-new
 * can make decisions independently.
 */
import { none } from 'fp-ts/lib/Option.js'
import { isJoint, sameServers, serverSet, withoutServers } from './Configuration.ts'
import { appendConfiguration, hasCaughtUp, latestIsCommitted, mayChange } from './Membership.ts'
import { type NoParameters, type Rule } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import { configurationOf } from './ServerConfiguration.ts'

/**
 * Starts a membership change by appending C-old,new. Learners that are in `newVoters` become
 * voters. Returns `none` if JointConsensus is off, the server may not start a change, the voters
 * would stay the same, or a joining server has not caught up.
 */
export const ChangeConfiguration: Rule<{ readonly newVoters: readonly ServerId[] }> = (
  constants,
  s,
  argument,
) => {
  if (!constants.options.JointConsensus) return none
  const leader = mayChange(constants, s)
  if (leader === null) return none
  const configuration = configurationOf(constants, s)
  const { voters, learners } = configuration
  const newVoters = serverSet(argument.newVoters)
  if (sameServers(newVoters, voters)) return none
  const joining = withoutServers(newVoters, voters)
  if (!joining.every((j) => hasCaughtUp(constants, configuration, leader, j))) return none
  return appendConfiguration(constants, s, {
    voters,
    newVoters,
    learners: withoutServers(learners, newVoters),
  })
}

/**
 * Appends C-new once C-old,new is committed, even if an earlier leader started the change. This is
 * an internal action. Returns `none` if the server is not the leader, is transferring leadership,
 * or has no committed joint configuration.
 */
export const AppendNewConfiguration: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Leader' || s.role.transferTarget !== null) return none
  const joint = configurationOf(constants, s)
  if (!isJoint(joint) || !latestIsCommitted(constants, s)) return none
  return appendConfiguration(constants, s, {
    voters: joint.newVoters,
    newVoters: [],
    learners: joint.learners,
  })
}
