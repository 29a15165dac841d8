/**
 * The parts of membership changes that joint consensus and single-server changes share (§6,
 * dissertation chapter 4). Only one change can be in progress at a time. A new server can first
 * join as a learner (a non-voting member) and catch up with the leader's log in rounds
 * (dissertation §4.2.1).
 */
import { none, type Option } from 'fp-ts/lib/Option.js'
import {
  type Configuration,
  isJoint,
  isVoter,
  membersOf,
  withoutServers,
  withServer,
} from './Configuration.ts'
import { firstIndexOfTerm, latestConfigurationIndex, termAt } from './Log.ts'
import { type NoParameters, type Rule, type Step, taken } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import { follower, type Leader, ofPeer, type Server, tracks, withPeers } from './Server.ts'
import { configurationOf, configurationUpTo } from './ServerConfiguration.ts'
import { appendEntry } from './Storage.ts'

/**
 * Returns true if the server knows that the latest configuration in its log is committed. With
 * ConfigurationAppliedLate, it must also have applied that configuration.
 */
export const latestIsCommitted = ({ options }: Constants, s: Server): boolean =>
  latestConfigurationIndex(s.log) <=
  (options.ConfigurationAppliedLate ? s.lastApplied : s.commitIndex)

/** Returns true if the server's log shows no membership change in progress. */
const isSettled = (constants: Constants, s: Server): boolean =>
  latestIsCommitted(constants, s) && !isJoint(configurationUpTo(s, s.log.length))

const hasCommittedInCurrentTerm = (s: Server): boolean =>
  termAt(s.log, s.commitIndex) === s.currentTerm

/**
 * Returns the server's leader state if it may start a membership change, and null otherwise. The
 * server must be the leader and a voter, with no change or leadership transfer in progress.
 *
 * With SingleServerChanges, the leader must first commit an entry from its own term. Otherwise,
 * leaders of different terms could make competing changes whose quorums do not intersect. The
 * dissertation omits this condition, which Ongaro added on the raft-dev mailing list in 2015.
 */
export const mayChange = (constants: Constants, s: Server): Leader | null => {
  const { JointConsensus, SingleServerChanges } = constants.options
  return (JointConsensus || SingleServerChanges) &&
    s.role._tag === 'Leader' &&
    s.role.transferTarget === null &&
    isVoter(configurationOf(constants, s), s.id) &&
    isSettled(constants, s) &&
    (!SingleServerChanges || hasCommittedInCurrentTerm(s))
    ? s.role
    : null
}

/**
 * Returns the leader with initial progress for each server that joins in `configuration` and that it
 * does not track yet. nextIndex starts at the first known index of the leader's term. BecomeLeader
 * chose the same index for the other servers, unless that entry has been compacted since.
 *
 * With ProgressReset, the leader also discards its progress for a joining server that it tracks.
 */
const withJoiningServers = (
  constants: Constants,
  s: Server,
  configuration: Configuration,
): Server => {
  const { role } = s
  if (role._tag !== 'Leader') return s
  const members = [s.id, ...membersOf(configurationOf(constants, s))]
  const joining = withoutServers(membersOf(configuration), members).filter(
    (j) => constants.options.ProgressReset || !tracks(role, j),
  )
  return {
    ...s,
    role: {
      ...role,
      nextIndex: withPeers(role.nextIndex, joining, firstIndexOfTerm(s.log, s.currentTerm)),
      matchIndex: withPeers(role.matchIndex, joining, 0),
      snapshotOffset: withPeers(role.snapshotOffset, joining, 0),
      roundEnd: withPeers(role.roundEnd, joining, 0),
    },
  }
}

/** Appends a configuration entry to the leader's log, and starts to track the servers that join. */
export const appendConfiguration = (
  constants: Constants,
  s: Server,
  configuration: Configuration,
): Option<Step> =>
  appendEntry(constants, withJoiningServers(constants, s, configuration), {
    term: s.currentTerm,
    configuration,
  })

/**
 * Adds server `j` as a learner. Clears roundEnd, so that a catch-up round from an earlier
 * membership of `j` does not count. Returns `none` if the server may not start a change or `j` is
 * already a member.
 */
export const AddLearner: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  const leader = mayChange(constants, s)
  if (leader === null) return none
  const configuration = configurationOf(constants, s)
  if (membersOf(configuration).includes(j)) return none
  const role: Leader = { ...leader, roundEnd: { ...leader.roundEnd, [j]: 0 } }
  const learners = withServer(configuration.learners, j)
  return appendConfiguration(constants, { ...s, role }, { ...configuration, learners })
}

/**
 * Removes learner `j` from the cluster. Returns `none` if the server may not start a change or `j`
 * is not a learner.
 */
export const RemoveLearner: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (mayChange(constants, s) === null) return none
  const configuration = configurationOf(constants, s)
  if (!configuration.learners.includes(j)) return none
  const learners = withoutServers(configuration.learners, [j])
  return appendConfiguration(constants, s, { ...configuration, learners })
}

/** Returns true if server `j` has every entry of its latest catch-up round, or has had no round. */
const hasCompletedRound = ({ matchIndex, roundEnd }: Leader, j: ServerId): boolean =>
  ofPeer(matchIndex, j) >= ofPeer(roundEnd, j)

/**
 * Starts a catch-up round for learner `j`. The round ends when `j` has every entry that is now in
 * the leader's log. The host, which has the clock, decides how many rounds to run and how long the
 * last one may take (dissertation §4.2.1).
 *
 * Returns `none` if CatchUp is off, the server is not the leader, `j` is not a learner, or the
 * previous round is still in progress.
 */
export const StartRound: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (!constants.options.CatchUp || s.role._tag !== 'Leader' || j === s.id) return none
  if (!configurationOf(constants, s).learners.includes(j)) return none
  if (!hasCompletedRound(s.role, j)) return none
  const roundEnd = { ...s.role.roundEnd, [j]: s.log.length }
  return taken({ ...s, role: { ...s.role, roundEnd } }, [])
}

/**
 * Returns true if the leader may make server `j` a voter. With CatchUp, `j` must be a learner that
 * has completed its latest catch-up round.
 */
export const hasCaughtUp = (
  { options }: Constants,
  { learners }: Configuration,
  leader: Leader,
  j: ServerId,
): boolean =>
  !options.CatchUp ||
  (learners.includes(j) && ofPeer(leader.roundEnd, j) > 0 && hasCompletedRound(leader, j))

/**
 * Makes the leader step down once a configuration in which it is not a voter is committed, and
 * returns `none` in all other cases. Until then, the leader manages the cluster without counting
 * itself toward majorities (§6). This is an internal action.
 */
export const StepDown: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Leader') return none
  if (!isSettled(constants, s)) return none
  if (isVoter(configurationOf(constants, s), s.id)) return none
  return taken({ ...s, role: follower }, [])
}
