/**
 * A deterministic, discrete-event simulation of a Raft cluster in virtual time. Each server runs the
 * host of `src/host`, and the simulator supplies only its surroundings. The network drops, duplicates,
 * delays, and reorders messages, and servers can crash between any two effects. Clients submit
 * commands and reads, and an administrator requests leadership transfers and membership changes. The
 * same configuration, including the seed, always produces the same trace.
 */
import type { HostRequest } from '../host/Requests.ts'
import type { Rules } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import { declarationsOf } from '../trace/Complete.ts'
import { headerWith } from '../trace/Observe.ts'
import type { LineOrder, TraceHeader } from '../trace/RaftTrace.ts'
import { randomMembership, randomTransfer, retryLater } from './Administration.ts'
import type { ClientRequest } from './ClientState.ts'
import { handleClientEvent, startClients, stopClients } from './Clients.ts'
import { type SimulationConfig, constantsOf } from './Config.ts'
import type { ClientOperation } from './History.ts'
import {
  boot,
  completeWrite,
  deliver,
  isUnreachable,
  restart,
  type SimulatedStep,
  unblock,
} from './Machine.ts'
import { US_PER_MS } from './Rng.ts'
import type { SimulationStats } from './Stats.ts'
import {
  newWorld,
  nodeOf,
  type SimulatedServer,
  type SimulatedWorld,
  type SimulationEvent,
} from './World.ts'

type Steps = readonly SimulatedStep[]

const deliverMessage = (world: SimulatedWorld, message: Message): Steps => {
  const node = world.byId.get(message.dest)
  const isIsolated = world.isolated.has(message.source) || world.isolated.has(message.dest)
  if (node?.up === true && !isIsolated && !isUnreachable(world, message))
    return deliver(world, node, { _tag: 'Receive', message })
  world.stats.lost += 1
  return []
}

/** Delivers a tick, unless an earlier tick has replaced it. */
const tick = (world: SimulatedWorld, node: SimulatedServer): Steps => {
  if (node.tickAtUs > world.nowUs) return []
  node.tickAtUs = Infinity
  return deliver(world, node, { _tag: 'Tick' })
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
export const randomLeader = ({ nodes, rng }: SimulatedWorld): SimulatedServer | undefined =>
  rng.oneOf(nodes.filter(({ up, host }) => up && host.server.role._tag === 'Leader'))

/** Submits a request. The host takes the resulting step, if any, on a later tick. */
export const submit = (
  world: SimulatedWorld,
  node: SimulatedServer,
  request: HostRequest,
  sender: ClientRequest | null = null,
): Steps =>
  deliver(world, node, { _tag: 'Submit', submissions: [{ id: { request, sender }, request }] })

const submitCommand = (world: SimulatedWorld): Steps => {
  const leader = randomLeader(world)
  if (leader === undefined) return []
  world.commands += 1
  return submit(world, leader, { _tag: 'ClientRequest', value: `v${world.commands}` })
}

const submitRead = (world: SimulatedWorld): Steps => {
  const leader = randomLeader(world)
  return leader === undefined ? [] : submit(world, leader, { _tag: 'Read' })
}

const submitTransfer = (world: SimulatedWorld): Steps => {
  const leader = randomLeader(world)
  if (leader === undefined) return []
  const request = randomTransfer(world, leader.host.server)
  return request === null ? [] : submit(world, leader, request)
}

/** Submits a membership change, unless the administrator has since picked another membership. */
const submitChange = (world: SimulatedWorld, request: HostRequest): Steps => {
  if (request !== world.change) return []
  const leader = randomLeader(world)
  // A leader rejects transfers during a change, so the waiting transfers go first.
  if (leader !== undefined && world.waitingTransfers === 0) return submit(world, leader, request)
  retryLater(world, request)
  return []
}

const dispatch = (world: SimulatedWorld, event: SimulationEvent): Steps => {
  const { config } = world
  switch (event._tag) {
    case 'Arrival':
      return deliverMessage(world, event.message)
    case 'Tick':
      return tick(world, nodeOf(world, event.id))
    case 'Written': {
      const node = nodeOf(world, event.id)
      return node.incarnation === event.incarnation ? completeWrite(world, node) : []
    }
    case 'Unblocked': {
      const node = nodeOf(world, event.id)
      if (node.incarnation === event.incarnation) unblock(world, node)
      return []
    }
    case 'Pause':
      return []
    case 'Restart':
      return [restart(world, nodeOf(world, event.id))]
    case 'Heal':
      world.partitioned = false
      return []
    case 'Request':
      scheduleAtRate(world, config.requests, event._tag)
      return submitCommand(world)
    case 'Read':
      scheduleAtRate(world, config.reads, event._tag)
      return submitRead(world)
    case 'Transfer':
      scheduleAtRate(world, config.transfers, event._tag)
      return submitTransfer(world)
    case 'Change':
      scheduleAtRate(world, config.changes, event._tag)
      world.change = { _tag: 'ChangeMembership', target: randomMembership(world) }
      return submitChange(world, world.change)
    case 'Retry':
      if (event.request._tag === 'ChangeMembership') return submitChange(world, event.request)
      world.waitingTransfers -= 1
      return submitTransfer(world)
    case 'ClientArrival':
      return submit(world, nodeOf(world, event.dest), event.request.body, event.request)
    case 'ClientTurn':
    case 'ClientTimeout':
    case 'ClientReply':
      handleClientEvent(world, event)
      return []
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

/** Yields steps from the current state until the step limit is reached or the cluster is idle. */
export function* run(world: SimulatedWorld): Generator<SimulatedStep, void, undefined> {
  const { stats, config } = world
  for (let idle = 0; stats.steps < config.steps && idle < MAX_IDLE_EVENTS; idle += 1) {
    const scheduled = world.queue.next()
    if (scheduled === undefined) break
    world.nowUs = scheduled.timeUs
    stats.time = Math.floor(scheduled.timeUs / US_PER_MS)
    for (const taken of dispatch(world, scheduled.event).slice(0, config.steps - stats.steps)) {
      idle = 0
      stats.steps += 1
      yield taken
      partition(world)
    }
  }
}

/** More events than this at one instant mean that a host keeps asking for ticks that do nothing. */
const MAX_SIMULTANEOUS_EVENTS = 100_000

/** Handles the events that are due by `endUs`, but stops at a Pause. Overdue events happen now. */
const handleEvents = (world: SimulatedWorld, endUs: number): void => {
  const { queue } = world
  let simultaneous = 0
  for (let next = queue.next(endUs); next !== undefined; next = queue.next(endUs)) {
    simultaneous = next.timeUs <= world.nowUs ? simultaneous + 1 : 0
    if (simultaneous > MAX_SIMULTANEOUS_EVENTS) throw new Error('a host is in a busy loop')
    world.nowUs = Math.max(world.nowUs, next.timeUs)
    if (next.event._tag === 'Pause') return
    dispatch(world, next.event)
  }
}

/**
 * Advances virtual time by `durationMs`. Unlike `run`, it has no step limit and starts no partitions.
 *
 * @throws Error if a host is in a busy loop
 */
export const runFor = (world: SimulatedWorld, durationMs: number): void => {
  world.queue.add(world.nowUs + durationMs * US_PER_MS, { _tag: 'Pause' })
  handleEvents(world, Infinity)
}

/**
 * Advances virtual time to `endMs`. Unlike `runFor`, it leaves no event that is due at that time.
 *
 * @throws Error if a host is in a busy loop
 */
export const runUntil = (world: SimulatedWorld, endMs: number): void => {
  const endUs = Math.max(world.nowUs, endMs * US_PER_MS)
  handleEvents(world, endUs)
  world.nowUs = endUs
}

/** Starts a new cluster's servers, workload, and clients. */
export const start = (world: SimulatedWorld): void => {
  const { config } = world
  for (const node of world.nodes) boot(world, node)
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
  const world = newWorld(config, { rules, record })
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

/**
 * Returns the header for an unaltered trace, with the declarations that the safety monitor uses.
 *
 * @param order 'per-server' if the lines are split into one file per server
 */
export const completeHeaderOf = (
  config: SimulationConfig,
  implementation: NonNullable<TraceHeader['implementation']>,
  order: LineOrder = 'real-time',
): TraceHeader => ({
  ...headerOf(config, implementation),
  ...declarationsOf(constantsOf(config), order),
  complete: ['changes', 'steps', 'received', 'arrivals', 'outcomes'],
})
