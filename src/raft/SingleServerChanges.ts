/**
 * Single-server membership changes (dissertation §4.1). Each change adds or removes one voter.
 * Every majority of the old configuration then intersects every majority of the new one, so no
 * joint configuration is needed.
 */
import { none } from 'fp-ts/lib/Option.js'
import { withoutServers, withServer } from './Configuration.ts'
import { appendConfiguration, hasCaughtUp, mayChange } from './Membership.ts'
import type { Rule } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import { configurationOf } from './ServerConfiguration.ts'

/**
 * Adds server `j` as a voter, promoting it if it is a learner. Returns `none` if
 * SingleServerChanges is off, the server may not start a change, or `j` is already a voter or has
 * not caught up.
 */
export const AddServer: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (!constants.options.SingleServerChanges) return none
  const leader = mayChange(constants, s)
  if (leader === null) return none
  const configuration = configurationOf(constants, s)
  const { voters, learners } = configuration
  if (voters.includes(j)) return none
  if (!hasCaughtUp(constants, configuration, leader, j)) return none
  return appendConfiguration(constants, s, {
    ...configuration,
    voters: withServer(voters, j),
    learners: withoutServers(learners, [j]),
  })
}

/**
 * Removes voter `j`, which may be the leader itself. Returns `none` if SingleServerChanges is off,
 * the server may not start a change, or `j` is not a voter or is the only voter.
 */
export const RemoveServer: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (!constants.options.SingleServerChanges) return none
  if (mayChange(constants, s) === null) return none
  const configuration = configurationOf(constants, s)
  const { voters } = configuration
  if (!voters.includes(j) || voters.length === 1) return none
  return appendConfiguration(constants, s, {
    ...configuration,
    voters: withoutServers(voters, [j]),
  })
}
