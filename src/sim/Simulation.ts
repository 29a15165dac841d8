/**
 * A deterministic, discrete-event simulation of a Raft cluster in virtual time. The network drops,
 * duplicates, delays, and reorders messages, and servers can crash between any two effects of a
 * step. Servers also compact their logs, and an administrator requests leadership transfers and
 * membership changes. The same configuration, including the seed, always produces the same trace.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { isVoter } from '../raft/Configuration.ts'
import { afterCrash, diskAfter, recover } from '../raft/Disk.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { Message } from '../raft/Message.ts'
import { type Rules, runRule } from '../raft/Actions.ts'
import type { Server, ServerId } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import { type Outcome, step } from '../raft/step.ts'
import { headerWith, lineOf, restartLine, sentIn } from '../trace/observe.ts'
import { type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { membershipWithout, nextChange, randomMembership } from './Administration.ts'
import { progressOf } from './CatchUp.ts'
import {
  afterTimeout,
  updateTimers,
  minElectionTimeoutUs,
  rescheduleTimer,
  startTimers,
  timeoutEventOf,
} from './Clock.ts'
import { handleClientEvent, replySender, startClients, stopClients } from './Clients.ts'
import { type SimulationConfig, constantsOf } from './Config.ts'
import { boundaries, interrupt, type InterruptedStep } from './Crash.ts'
import {
  admitRequest,
  startNextReadRound,
  type ClientRequest,
  replyToClients,
  noPendingRequests,
  rejectRequest,
} from './PendingRequests.ts'
import { US_PER_MS } from './Rng.ts'
import { countStep, type SimulationStats } from './Stats.ts'
import type { ClientOperation } from './History.ts'
import { deferredAckEvent, scheduleWrites, completeWrite, saveUnacknowledged } from './Writes.ts'
import {
  type SimulationEvent,
  newWorld,
  type SimulatedServer,
  nodeOf,
  type Timer,
  type SimulatedWorld,
} from './World.ts'

/** One step of one server: its trace line, and the server's state after the step. */
export interface SimulatedStep {
  readonly line: TraceLine
  readonly server: Server
}

const isUnreachable = (world: SimulatedWorld, { source, dest }: Message): boolean =>
  world.config.cut.some((link) => link.includes(source) && link.includes(dest)) ||
  (world.partitioned && world.byId.get(source)?.side !== world.byId.get(dest)?.side)

/**
 * Returns the time that a step spends on synchronous disk writes. The step's responses wait for the
 * disk, but its requests are sent in parallel with the write (dissertation §10.2.1).
 */
const diskLatencyUs = ({ config, rng }: SimulatedWorld, effects: readonly Effect[]): number =>
  config.disk.most > 0 && effects.some(({ _tag }) => _tag === 'Persist')
    ? rng.durationUs(config.disk)
    : 0

/** Sends messages over the network. Each copy of a duplicate is dropped or delayed separately. */
const sendAll = (world: SimulatedWorld, messages: readonly Message[], diskUs: number): void => {
  const { config, rng, stats } = world
  for (const message of messages) {
    const departureUs = world.nowUs + (message.type.endsWith('Response') ? diskUs : 0)
    const isDuplicated = rng.happens(config.duplicate)
    stats.sent += 1
    if (isDuplicated) stats.duplicated += 1
    for (let copies = isDuplicated ? 2 : 1; copies > 0; copies -= 1)
      if (rng.happens(config.loss) || isUnreachable(world, message)) stats.lost += 1
      else world.queue.add(departureUs + rng.durationUs(config.delay), { _tag: 'Arrival', message })
  }
}

const crashServer = (world: SimulatedWorld, node: SimulatedServer): void => {
  node.up = false
  node.unacknowledged = null
  node.pending = noPendingRequests()
  node.incarnation += 1
  world.stats.crashes += 1
  const timeUs = world.nowUs + world.rng.durationUs(world.config.downtime)
  world.queue.add(timeUs, { _tag: 'Restart', id: node.id })
}

/** Recovers a server from its disk. Uses the Restart rule so that mutants can override it. */
const recoverServer = (
  { constants, rules }: SimulatedWorld,
  { id, server, disk }: SimulatedServer,
): Server => {
  const result = runRule(constants, { ...server, ...disk }, { action: 'Restart', i: id }, rules)
  return isNone(result) ? recover(constants, id, disk) : result.value.server
}

const restartServer = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep => {
  const before = node.server
  node.disk = afterCrash(node.disk)
  node.server = recoverServer(world, node)
  node.up = true
  world.stats.restarts += 1
  world.stats.steps += 1
  startTimers(world, node)
  return { line: restartLine(world.constants, before, node.server), server: node.server }
}

/** Returns the part of a step that takes effect: all of it, unless the server randomly crashes. */
const stepOrCrash = (
  world: SimulatedWorld,
  node: SimulatedServer,
  outcome: Outcome,
): InterruptedStep => {
  const { config, constants, rng, rules } = world
  if (!rng.happens(config.crash))
    return {
      completed: outcome,
      disk: diskAfter(node.disk, outcome.effects),
      sent: sentIn(outcome.effects),
    }
  const boundary = rng.below(boundaries(outcome))
  const interrupted = interrupt(constants, node.server, node.disk, outcome, boundary, rules)
  crashServer(world, node)
  return interrupted
}

/**
 * Passes an event to a server and performs the resulting effects. Returns null if no action was
 * enabled, or if the server crashed before the step had any effect.
 */
const handleEvent = (
  world: SimulatedWorld,
  node: SimulatedServer,
  event: Event,
): SimulatedStep | null => {
  const { config, constants, rules, stats } = world
  const before = node.server
  const outcome = step(constants, before, event, config.policy, rules)
  if (outcome.labels.length === 0) return null
  const { completed, disk, sent } = stepOrCrash(world, node, outcome)
  node.disk = disk
  sendAll(world, sent, diskLatencyUs(world, outcome.effects))
  if (completed === null) return null
  const { server, effects, labels } = completed
  node.server = server
  countStep(stats, before, completed)
  if (node.up) {
    updateTimers(world, node, event, before, completed)
    scheduleWrites(world, node, effects)
    saveUnacknowledged(node, event, effects)
    replyToClients(constants, node.pending, server, { event, effects }, replySender(world))
  }
  return { line: lineOf(constants, { before, after: server, effects, labels }), server }
}

const deliverMessage = (world: SimulatedWorld, message: Message): SimulatedStep | null => {
  const node = world.byId.get(message.dest)
  if (node?.up === true && !isUnreachable(world, message))
    return handleEvent(world, node, { _tag: 'Receive', message })
  world.stats.lost += 1
  return null
}

/**
 * Returns whether a server is running. Calling a function avoids TypeScript's narrowing of `up`,
 * which would be stale after a step that crashes the server.
 */
const isUp = ({ up }: SimulatedServer): boolean => up

const checkTimer = (world: SimulatedWorld, timer: Timer): SimulatedStep | null => {
  const node = nodeOf(world, timer.id)
  if (!isUp(node) || node.incarnation !== timer.incarnation) return null
  const event = timeoutEventOf(world, node, timer)
  const taken = event === null ? null : handleEvent(world, node, event)
  if (event !== null) afterTimeout(world, node, timer)
  if (isUp(node)) rescheduleTimer(world, node, timer)
  return taken
}

/** Schedules the next occurrence of an event that happens `rate` times per second on average. */
const scheduleAtRate = (
  { rng, queue, nowUs }: SimulatedWorld,
  rate: number,
  _tag: 'Request' | 'Read' | 'Transfer' | 'Change',
): void => {
  if (rate === 0) return
  const meanUs = Math.ceil((1000 * US_PER_MS) / rate)
  queue.add(nowUs + 1 + rng.below(2 * meanUs), { _tag })
}

/** Returns a random running server in the leader role, which may be a deposed leader. */
const randomLeader = ({ nodes, rng }: SimulatedWorld): SimulatedServer | undefined =>
  rng.oneOf(nodes.filter(({ up, server }) => up && server.role._tag === 'Leader'))

const submitCommand = (world: SimulatedWorld): SimulatedStep | null => {
  scheduleAtRate(world, world.config.requests, 'Request')
  const leader = randomLeader(world)
  const value = `v${world.stats.requests + 1}`
  return leader === undefined ? null : handleEvent(world, leader, { _tag: 'ClientRequest', value })
}

/** Submits a read to a leader, unless a read round is in progress, which the read would restart. */
const submitRead = (world: SimulatedWorld): SimulatedStep | null => {
  scheduleAtRate(world, world.config.reads, 'Read')
  const leader = randomLeader(world)
  const isRoundInProgress =
    leader?.server.role._tag === 'Leader' && leader.server.role.readIndex > 0
  return leader === undefined || isRoundInProgress
    ? null
    : handleEvent(world, leader, { _tag: 'Read' })
}

/** Delivers a client's request to a server, which handles, queues, or redirects it. */
const handleClientRequest = (
  world: SimulatedWorld,
  id: ServerId,
  request: ClientRequest,
): SimulatedStep | null => {
  const node = nodeOf(world, id)
  if (!isUp(node)) return null
  const { server, pending } = node
  const event = admitRequest(pending, server, request, replySender(world))
  if (event === null) return null
  const taken = handleEvent(world, node, event)
  if (taken === null && isUp(node)) rejectRequest(pending, server, request, replySender(world))
  return taken
}

/** Starts the next read round for the reads that were queued during the previous round. */
const startQueuedReads = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep | null => {
  const event = isUp(node) ? startNextReadRound(node.pending, node.server) : null
  return event === null ? null : handleEvent(world, node, event)
}

const requestTransfer = (world: SimulatedWorld): SimulatedStep | null => {
  scheduleAtRate(world, world.config.transfers, 'Transfer')
  const leader = randomLeader(world)
  if (leader === undefined) return null
  const configuration = configurationOf(world.constants, leader.server)
  const to = world.rng.oneOf(
    world.constants.servers.filter((id) => id !== leader.id && isVoter(configuration, id)),
  )
  return to === undefined ? null : handleEvent(world, leader, { _tag: 'TransferLeadership', to })
}

/** Asks a leader for the next change toward the target membership, if a change can start now. */
const advanceMembership = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep | null => {
  const { target, constants } = world
  if (target === null || !isUp(node) || node.server.role._tag !== 'Leader') return null
  const limitUs = minElectionTimeoutUs(world)
  const event = nextChange(constants, node.server, target, (id) =>
    progressOf(node.rounds.get(id), limitUs),
  )
  if (event === null) return null
  const taken = handleEvent(world, node, event)
  // Drop a removed learner from the target membership, or a slow learner would be added again.
  if (taken !== null && event._tag === 'RemoveLearner')
    world.target = membershipWithout(target, event.server)
  return taken
}

/** Takes a snapshot if the server has applied `snapshotEvery` entries since its last one (§7). */
const compact = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep | null => {
  const { lastApplied, snapshot } = node.server
  const isDue = lastApplied - snapshot.lastIncludedIndex >= world.config.snapshotEvery
  return world.constants.options.Compaction && isUp(node) && isDue
    ? handleEvent(world, node, { _tag: 'TakeSnapshot' })
    : null
}

const handleWriteCompletion = (
  world: SimulatedWorld,
  node: SimulatedServer,
  incarnation: number,
): SimulatedStep | null =>
  isUp(node) && node.incarnation === incarnation
    ? handleEvent(world, node, completeWrite(node))
    : null

const sendDeferredAck = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep | null => {
  const event = isUp(node) ? deferredAckEvent(node) : null
  return event === null ? null : handleEvent(world, node, event)
}

const changeMembership = (world: SimulatedWorld): SimulatedStep | null => {
  scheduleAtRate(world, world.config.changes, 'Change')
  world.target = randomMembership(world.constants, world.rng)
  const leader = randomLeader(world)
  return leader === undefined ? null : advanceMembership(world, leader)
}

const dispatch = (world: SimulatedWorld, event: SimulationEvent): SimulatedStep | null => {
  switch (event._tag) {
    case 'Arrival':
      return deliverMessage(world, event.message)
    case 'Request':
      return submitCommand(world)
    case 'Read':
      return submitRead(world)
    case 'Transfer':
      return requestTransfer(world)
    case 'Change':
      return changeMembership(world)
    case 'Restart':
      return restartServer(world, nodeOf(world, event.id))
    case 'Written':
      return handleWriteCompletion(world, nodeOf(world, event.id), event.incarnation)
    case 'Heal':
      world.partitioned = false
      return null
    case 'ClientArrival':
      return handleClientRequest(world, event.dest, event.request)
    case 'ClientTurn':
    case 'ClientTimeout':
    case 'ClientReply':
      handleClientEvent(world, event)
      return null
    default:
      return checkTimer(world, event)
  }
}

const partition = (world: SimulatedWorld): void => {
  if (world.partitioned || !world.rng.happens(world.config.partition)) return
  world.partitioned = true
  world.stats.partitions += 1
  for (const node of world.nodes) node.side = world.rng.below(2)
  const timeUs = world.nowUs + world.rng.durationUs(world.config.partitionTime)
  world.queue.add(timeUs, { _tag: 'Heal' })
}

/**
 * A run ends after this many consecutive events without a step. For example, a single-server
 * cluster without clients has nothing to do after its election.
 */
const MAX_IDLE_EVENTS = 10_000

/**
 * Handles one event and yields the resulting step. Then yields the same server's follow-up steps:
 * membership changes, snapshots, deferred acknowledgments, and read rounds.
 */
function* stepsOf(
  world: SimulatedWorld,
  event: SimulationEvent,
): Generator<SimulatedStep, void, undefined> {
  let taken = dispatch(world, event)
  while (taken !== null) {
    yield taken
    partition(world)
    if (world.stats.steps >= world.config.steps) return
    const node = nodeOf(world, taken.server.id)
    taken =
      advanceMembership(world, node) ??
      compact(world, node) ??
      sendDeferredAck(world, node) ??
      startQueuedReads(world, node)
  }
}

/** Yields steps from the current state until the step limit is reached or the cluster is idle. */
export function* run(world: SimulatedWorld): Generator<SimulatedStep, void, undefined> {
  const { stats, config } = world
  for (let idle = 0; stats.steps < config.steps && idle < MAX_IDLE_EVENTS; idle += 1) {
    const scheduled = world.queue.next()
    if (scheduled === undefined) break
    world.nowUs = scheduled.timeUs
    stats.time = Math.floor(scheduled.timeUs / US_PER_MS)
    for (const taken of stepsOf(world, scheduled.event)) {
      idle = 0
      yield taken
    }
  }
}

/** Starts a new cluster's timers, workload, and clients. */
export const start = (world: SimulatedWorld): void => {
  const { config } = world
  for (const node of world.nodes) startTimers(world, node)
  scheduleAtRate(world, config.requests, 'Request')
  if (config.options.ReadIndex) scheduleAtRate(world, config.reads, 'Read')
  scheduleAtRate(world, config.transfers, 'Transfer')
  scheduleAtRate(world, config.changes, 'Change')
  startClients(world)
}

/**
 * Simulates a new cluster until the step limit is reached or the cluster is idle. Yields each step
 * and returns the run's statistics.
 *
 * @param rules overrides for the core's rules, such as those of a mutant
 * @param record called with each client operation when it completes or is abandoned
 */
export function* simulate(
  config: SimulationConfig,
  rules: Rules = {},
  record: (operation: ClientOperation) => void = () => undefined,
): Generator<SimulatedStep, SimulationStats, undefined> {
  const world = newWorld(config, rules, record)
  start(world)
  yield* run(world)
  stopClients(world)
  return { ...world.stats }
}

/** Returns the header of the trace that `simulate` produces for this configuration. */
export const headerOf = (
  config: SimulationConfig,
  implementation: NonNullable<TraceHeader['implementation']>,
): TraceHeader => headerWith(constantsOf(config), { implementation, seed: config.seed })

/** Returns the header for an unaltered trace, with the declarations that the safety monitor uses. */
export const completeHeaderOf: typeof headerOf = (config, implementation) => ({
  ...headerOf(config, implementation),
  complete: ['changes', 'steps', 'received'],
  order: 'real-time',
})
