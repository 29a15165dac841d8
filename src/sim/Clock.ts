/**
 * The servers' timers. The core has no clock, so this module decides in virtual time when each
 * timer expires. The server then handles the timeout as an event, through `step`.
 */
import { quorumContact } from '../raft/CheckQuorum.ts'
import { membersOf } from '../raft/Configuration.ts'
import type { Event } from '../raft/Event.ts'
import { peersOf, type Server, type Term } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import type { Outcome } from '../raft/step.ts'
import { roundsAfter } from './CatchUp.ts'
import { US_PER_MS } from './Rng.ts'
import type { SimulatedServer, Timer, SimulatedWorld } from './World.ts'

/** Returns the lower bound of the randomized election timeout (§5.2). */
export const minElectionTimeoutUs = ({ config }: SimulatedWorld): number =>
  config.electionTimeout.least * US_PER_MS

/** Returns the upper bound of the randomized election timeout (§5.2). */
const maxElectionTimeoutUs = ({ config }: SimulatedWorld): number =>
  config.electionTimeout.most * US_PER_MS

const isLeaderOf = ({ server }: SimulatedServer, term: Term): boolean =>
  server.role._tag === 'Leader' && server.currentTerm === term

const hearsFromLeader = ({ server: { role } }: SimulatedServer): boolean =>
  role._tag === 'Follower' && role.heardFromLeader

const resetElectionTimer = (world: SimulatedWorld, node: SimulatedServer): void => {
  node.electionDeadlineUs = world.nowUs + world.rng.durationUs(world.config.electionTimeout)
}

/**
 * Schedules a check of the election timer at its current deadline. Resetting the timer only moves
 * the deadline, so a check that finds a later deadline schedules another check.
 */
const setElectionTimer = (
  world: SimulatedWorld,
  { id, incarnation, electionDeadlineUs }: SimulatedServer,
): void => {
  world.queue.add(electionDeadlineUs, { _tag: 'ElectionTimer', id, incarnation })
}

const setLeaderContactTimer = (world: SimulatedWorld, node: SimulatedServer): void => {
  const { id, incarnation, leaderContactDeadlineUs } = node
  node.leaderContactCheckPending = true
  world.queue.add(leaderContactDeadlineUs, { _tag: 'LeaderContactTimer', id, incarnation })
}

const setLeaderTimer = (
  world: SimulatedWorld,
  { id, incarnation, server }: SimulatedServer,
  _tag: 'HeartbeatTimer' | 'QuorumContactTimer' | 'TransferTimer' | 'LeaseTimer',
  timeUs: number,
): void => {
  world.queue.add(timeUs, { _tag, id, incarnation, term: server.currentTerm })
}

const setHeartbeatTimer = (world: SimulatedWorld, node: SimulatedServer): void => {
  setLeaderTimer(world, node, 'HeartbeatTimer', world.nowUs + world.config.heartbeat * US_PER_MS)
}

/**
 * Starts the timers of a server that has just started. With LeaseRead, a server starts as if it had
 * just heard from a leader, so its leader contact timer starts too.
 */
export const startTimers = (world: SimulatedWorld, node: SimulatedServer): void => {
  node.leaderContactCheckPending = false
  if (hearsFromLeader(node)) {
    node.leaderContactDeadlineUs = world.nowUs + minElectionTimeoutUs(world)
    setLeaderContactTimer(world, node)
  }
  resetElectionTimer(world, node)
  setElectionTimer(world, node)
}

const startLeaderTimers = (world: SimulatedWorld, node: SimulatedServer): void => {
  setHeartbeatTimer(world, node)
  for (const peer of peersOf(world.constants, node.id)) node.lastResponseUs.set(peer, world.nowUs)
  if (world.constants.options.CheckQuorum)
    setLeaderTimer(world, node, 'QuorumContactTimer', world.nowUs + maxElectionTimeoutUs(world))
}

/**
 * Records the current time as the last response time of each member that the step added. Otherwise,
 * the leader could count the member as unresponsive before sending it any request.
 */
const trackNewMembers = (world: SimulatedWorld, node: SimulatedServer, before: Server): void => {
  if (before.log === node.server.log) return
  const known = membersOf(configurationOf(world.constants, before))
  for (const id of membersOf(configurationOf(world.constants, node.server)))
    if (!known.includes(id)) node.lastResponseUs.set(id, world.nowUs)
}

const recordResponse = (world: SimulatedWorld, node: SimulatedServer, event: Event): void => {
  if (event._tag !== 'Receive') return
  const { message } = event
  const { type } = message
  const isResponse = type === 'AppendEntriesResponse' || type === 'InstallSnapshotResponse'
  if (isResponse && isLeaderOf(node, message.term))
    node.lastResponseUs.set(message.source, world.nowUs)
}

/** Starts and resets timers as required by a step that the server completed without crashing. */
export const updateTimers = (
  world: SimulatedWorld,
  node: SimulatedServer,
  event: Event,
  before: Server,
  { labels, effects }: Outcome,
): void => {
  const actions = new Set(labels.map(({ action }) => action))
  const isReset = effects.some(({ _tag }) => _tag === 'ResetElectionTimer')
  if (isReset) resetElectionTimer(world, node)
  const isFromLeader =
    actions.has('HandleAppendEntriesRequest') || actions.has('HandleInstallSnapshotRequest')
  if (isReset && isFromLeader) {
    node.leaderContactDeadlineUs = world.nowUs + minElectionTimeoutUs(world)
    if (hearsFromLeader(node) && !node.leaderContactCheckPending) setLeaderContactTimer(world, node)
  }
  if (actions.has('BecomeLeader')) startLeaderTimers(world, node)
  else trackNewMembers(world, node, before)
  recordResponse(world, node, event)
  node.rounds = roundsAfter(node.rounds, node.server, labels, world.nowUs)
  // A lease can last the whole minimum election timeout. Simulated clocks do not drift, and each
  // follower starts its own timer after the leader has started the read round.
  if (effects.some(({ _tag }) => _tag === 'ResetLeaseTimer')) {
    node.leaseDeadlineUs = world.nowUs + minElectionTimeoutUs(world)
    setLeaderTimer(world, node, 'LeaseTimer', node.leaseDeadlineUs)
  }
  if (actions.has('TransferLeadership')) {
    node.transferDeadlineUs = world.nowUs + maxElectionTimeoutUs(world)
    setLeaderTimer(world, node, 'TransferTimer', node.transferDeadlineUs)
  }
}

/** Returns the timer's current deadline, or null if the timer no longer applies. */
const deadlineOf = (world: SimulatedWorld, node: SimulatedServer, timer: Timer): number | null => {
  if ('term' in timer && !isLeaderOf(node, timer.term)) return null
  switch (timer._tag) {
    case 'ElectionTimer':
      return node.electionDeadlineUs
    case 'LeaderContactTimer':
      return hearsFromLeader(node) ? node.leaderContactDeadlineUs : null
    case 'HeartbeatTimer':
      return world.nowUs
    case 'QuorumContactTimer':
      return (
        quorumContact(world.constants, node.server, node.lastResponseUs, world.nowUs) +
        maxElectionTimeoutUs(world)
      )
    case 'TransferTimer':
      return node.transferDeadlineUs
    case 'LeaseTimer':
      return node.leaseDeadlineUs
  }
}

const TIMEOUT_EVENTS = {
  ElectionTimer: { _tag: 'ElectionTimeout' },
  LeaderContactTimer: { _tag: 'LeaderContactTimeout' },
  HeartbeatTimer: { _tag: 'HeartbeatTimeout' },
  QuorumContactTimer: { _tag: 'QuorumContactTimeout' },
  TransferTimer: { _tag: 'TransferTimeout' },
  LeaseTimer: { _tag: 'LeaseTimeout' },
} as const satisfies Record<Timer['_tag'], Event>

/**
 * Returns the timeout event for an expired timer, or null if the timer was reset or no longer
 * applies.
 */
export const timeoutEventOf = (
  world: SimulatedWorld,
  node: SimulatedServer,
  timer: Timer,
): Event | null => {
  const deadlineUs = deadlineOf(world, node, timer)
  return deadlineUs !== null && deadlineUs <= world.nowUs ? TIMEOUT_EVENTS[timer._tag] : null
}

/** Schedules the next check of a timer that has just been checked, if the timer still applies. */
export const rescheduleTimer = (
  world: SimulatedWorld,
  node: SimulatedServer,
  timer: Timer,
): void => {
  const deadlineUs = deadlineOf(world, node, timer)
  switch (timer._tag) {
    case 'ElectionTimer':
      setElectionTimer(world, node)
      return
    case 'LeaderContactTimer':
      if (deadlineUs === null) node.leaderContactCheckPending = false
      else setLeaderContactTimer(world, node)
      return
    case 'HeartbeatTimer':
      if (deadlineUs !== null) setHeartbeatTimer(world, node)
      return
    case 'QuorumContactTimer':
      if (deadlineUs !== null) setLeaderTimer(world, node, 'QuorumContactTimer', deadlineUs)
      return
    case 'TransferTimer':
    case 'LeaseTimer':
      // These timers do not repeat. The next transfer or read round starts a new timer.
      return
  }
}

/** Resets the election timer after it expires, whether or not the server started an election. */
export const afterTimeout = (world: SimulatedWorld, node: SimulatedServer, timer: Timer): void => {
  if (timer._tag === 'ElectionTimer') resetElectionTimer(world, node)
}
