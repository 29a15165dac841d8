/**
 * A cluster of cores in virtual time, over a network that loses, duplicates, delays and so reorders,
 * with crashes at every boundary between the effects of a step, with servers that compact their logs,
 * and with an administrator who asks for transfers of leadership and for other members. A run is a function of its `Config`: the same
 * seed gives the same lines.
 */
import { isNone } from 'fp-ts/lib/Option.js'
import { isVoter } from '../raft/Configuration.ts'
import { crashed, diskAfter, recover } from '../raft/Disk.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { Message } from '../raft/Message.ts'
import { type Rules, runRule } from '../raft/Actions.ts'
import type { Server, ServerId } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'
import { type Outcome, step } from '../raft/step.ts'
import { headerWith, lineOf, restartLine, sentIn } from '../trace/observe.ts'
import { type TraceHeader, type TraceLine } from '../trace/RaftTrace.ts'
import { goalWithout, nextChange, randomGoal } from './Administration.ts'
import { progressOf } from './CatchUp.ts'
import {
  afterTimeout,
  keepTime,
  minimumElectionTimeout,
  setAgain,
  startTimers,
  timeoutOf,
} from './Clock.ts'
import { clientHappens, replyLater, startClients, stopClients } from './Clients.ts'
import { type Config, constantsOf } from './Config.ts'
import { boundaries, interrupt, type Interrupted } from './Crash.ts'
import { admit, beginNext, type ClientRequest, deliver, emptyDesk, refuse } from './Desk.ts'
import { MILLISECOND } from './Dice.ts'
import { countStep, type Tally } from './Tally.ts'
import type { Operation } from './History.ts'
import { acknowledge, beginWrites, endWrite, keepRequest } from './Writes.ts'
import {
  type Happening,
  newWorld,
  type SimulatedServer,
  nodeOf,
  type Timer,
  type World,
} from './World.ts'

/** A step of one server, as it was taken and as it is logged. */
export interface SimulatedStep {
  readonly line: TraceLine
  readonly server: Server
}

const separated = (world: World, { source, dest }: Message): boolean =>
  world.config.cut.some((link) => link.includes(source) && link.includes(dest)) ||
  (world.partitioned && world.byId.get(source)?.side !== world.byId.get(dest)?.side)

/** How long a step writes to disk; its answers wait for that, its requests do not (dissertation, 10.2.1). */
const writingTime = ({ config, dice }: World, effects: readonly Effect[]): number =>
  config.disk.most > 0 && effects.some(({ _tag }) => _tag === 'Persist')
    ? dice.within(config.disk)
    : 0

/** Each copy is lost or delayed for itself, so that copies are reordered as other messages are. */
const sendAll = (world: World, messages: readonly Message[], writing: number): void => {
  const { config, dice, tally } = world
  for (const message of messages) {
    const leaves = world.now + (message.type.endsWith('Response') ? writing : 0)
    const twice = dice.happens(config.duplicate)
    tally.sent += 1
    if (twice) tally.duplicated += 1
    for (let copies = twice ? 2 : 1; copies > 0; copies -= 1)
      if (dice.happens(config.loss) || separated(world, message)) tally.lost += 1
      else world.agenda.add(leaves + dice.within(config.delay), { _tag: 'Arrival', message })
  }
}

const goDown = (world: World, node: SimulatedServer): void => {
  node.up = false
  node.unacknowledged = null
  node.desk = emptyDesk()
  node.life += 1
  world.tally.crashes += 1
  const time = world.now + world.dice.within(world.config.downtime)
  world.agenda.add(time, { _tag: 'Restart', id: node.id })
}

/** From the disk; by the rule, so that a wrong one shows. */
const restarted = ({ constants, rules }: World, { id, server, disk }: SimulatedServer): Server => {
  const result = runRule(constants, { ...server, ...disk }, { action: 'Restart', i: id }, rules)
  return isNone(result) ? recover(constants, id, disk) : result.value.server
}

const startAgain = (world: World, node: SimulatedServer): SimulatedStep => {
  const before = node.server
  node.disk = crashed(node.disk)
  node.server = restarted(world, node)
  node.up = true
  world.tally.restarts += 1
  world.tally.steps += 1
  startTimers(world, node)
  return { line: restartLine(world.constants, before, node.server), server: node.server }
}

/** The step that a server takes, cut off somewhere if it crashes in it. */
const stepOrCrash = (world: World, node: SimulatedServer, whole: Outcome): Interrupted => {
  const { config, constants, dice, rules } = world
  if (!dice.happens(config.crash))
    return {
      happened: whole,
      disk: diskAfter(node.disk, whole.effects),
      sent: sentIn(whole.effects),
    }
  const boundary = dice.below(boundaries(whole))
  const interrupted = interrupt(constants, node.server, node.disk, whole, boundary, rules)
  goDown(world, node)
  return interrupted
}

/** One event at one server; null where nothing came of it that anyone could see. */
const act = (world: World, node: SimulatedServer, event: Event): SimulatedStep | null => {
  const { config, constants, rules, tally } = world
  const before = node.server
  const whole = step(constants, before, event, config.policy, rules)
  if (whole.labels.length === 0) return null
  const { happened, disk, sent } = stepOrCrash(world, node, whole)
  node.disk = disk
  sendAll(world, sent, writingTime(world, whole.effects))
  if (happened === null) return null
  const { server, effects, labels } = happened
  node.server = server
  countStep(tally, before, happened)
  if (node.up) {
    keepTime(world, node, event, before, happened)
    beginWrites(world, node, effects)
    keepRequest(node, event, effects)
    deliver(constants, node.desk, server, { event, effects }, replyLater(world))
  }
  return { line: lineOf(constants, { before, after: server, effects, labels }), server }
}

const arrive = (world: World, message: Message): SimulatedStep | null => {
  const node = world.byId.get(message.dest)
  if (node?.up === true && !separated(world, message))
    return act(world, node, { _tag: 'Receive', message })
  world.tally.lost += 1
  return null
}

/** Asked anew after each step, since a step may end in a crash. */
const isUp = ({ up }: SimulatedServer): boolean => up

const timer = (world: World, rings: Timer): SimulatedStep | null => {
  const node = nodeOf(world, rings.id)
  if (!isUp(node) || node.life !== rings.life) return null
  const event = timeoutOf(world, node, rings)
  const taken = event === null ? null : act(world, node, event)
  if (event !== null) afterTimeout(world, node, rings)
  if (isUp(node)) setAgain(world, node, rings)
  return taken
}

/** Something that is asked for so often in a second, on average. */
const setRate = (
  { dice, agenda, now }: World,
  rate: number,
  _tag: 'Request' | 'Read' | 'Transfer' | 'Change',
): void => {
  if (rate === 0) return
  const mean = Math.ceil((1000 * MILLISECOND) / rate)
  agenda.add(now + 1 + dice.below(2 * mean), { _tag })
}

/** Whom others believe to lead; there may be two, of which one only believes so itself. */
const someLeader = ({ nodes, dice }: World): SimulatedServer | undefined =>
  dice.oneOf(nodes.filter(({ up, server }) => up && server.role._tag === 'Leader'))

const clientRequest = (world: World): SimulatedStep | null => {
  setRate(world, world.config.requests, 'Request')
  const leader = someLeader(world)
  const value = `v${world.tally.requests + 1}`
  return leader === undefined ? null : act(world, leader, { _tag: 'ClientRequest', value })
}

/** Those that come while others wait for a round would only begin it anew: they do not come. */
const read = (world: World): SimulatedStep | null => {
  setRate(world, world.config.reads, 'Read')
  const leader = someLeader(world)
  const waits = leader?.server.role._tag === 'Leader' && leader.server.role.readIndex > 0
  return leader === undefined || waits ? null : act(world, leader, { _tag: 'Read' })
}

/** A client's request reaches a server, which takes it or sends the client on. */
const serve = (world: World, id: ServerId, request: ClientRequest): SimulatedStep | null => {
  const node = nodeOf(world, id)
  if (!isUp(node)) return null
  const { server, desk } = node
  const event = admit(desk, server, request, replyLater(world))
  if (event === null) return null
  const taken = act(world, node, event)
  if (taken === null && isUp(node)) refuse(desk, server, request, replyLater(world))
  return taken
}

/** The reads that came during a round begin the next one together. */
const readOn = (world: World, node: SimulatedServer): SimulatedStep | null => {
  const event = isUp(node) ? beginNext(node.desk, node.server) : null
  return event === null ? null : act(world, node, event)
}

const transfer = (world: World): SimulatedStep | null => {
  setRate(world, world.config.transfers, 'Transfer')
  const leader = someLeader(world)
  if (leader === undefined) return null
  const configuration = configurationOf(world.constants, leader.server)
  const to = world.dice.oneOf(
    world.constants.servers.filter((id) => id !== leader.id && isVoter(configuration, id)),
  )
  return to === undefined ? null : act(world, leader, { _tag: 'TransferLeadership', to })
}

/** The next thing that leads to the members that are wanted, if it can be done now. */
const administer = (world: World, node: SimulatedServer): SimulatedStep | null => {
  const { goal, constants } = world
  if (goal === null || !isUp(node) || node.server.role._tag !== 'Leader') return null
  const limit = minimumElectionTimeout(world)
  const event = nextChange(constants, node.server, goal, (id) =>
    progressOf(node.rounds.get(id), limit),
  )
  if (event === null) return null
  const taken = act(world, node, event)
  // A learner that was to become a voter was too slow.
  if (taken !== null && event._tag === 'RemoveLearner') world.goal = goalWithout(goal, event.server)
  return taken
}

/** Each server by itself, when it has applied enough since it did so last (7). */
const compact = (world: World, node: SimulatedServer): SimulatedStep | null => {
  const { lastApplied, snapshot } = node.server
  const isDue = lastApplied - snapshot.lastIncludedIndex >= world.config.snapshotEvery
  return world.constants.options.Compaction && isUp(node) && isDue
    ? act(world, node, { _tag: 'TakeSnapshot' })
    : null
}

const endOfWrite = (world: World, node: SimulatedServer, life: number): SimulatedStep | null =>
  isUp(node) && node.life === life ? act(world, node, endWrite(node)) : null

const answerAgain = (world: World, node: SimulatedServer): SimulatedStep | null => {
  const event = isUp(node) ? acknowledge(node) : null
  return event === null ? null : act(world, node, event)
}

const change = (world: World): SimulatedStep | null => {
  setRate(world, world.config.changes, 'Change')
  world.goal = randomGoal(world.constants, world.dice)
  const leader = someLeader(world)
  return leader === undefined ? null : administer(world, leader)
}

const happen = (world: World, what: Happening): SimulatedStep | null => {
  switch (what._tag) {
    case 'Arrival':
      return arrive(world, what.message)
    case 'Request':
      return clientRequest(world)
    case 'Read':
      return read(world)
    case 'Transfer':
      return transfer(world)
    case 'Change':
      return change(world)
    case 'Restart':
      return startAgain(world, nodeOf(world, what.id))
    case 'Written':
      return endOfWrite(world, nodeOf(world, what.id), what.life)
    case 'Heal':
      world.partitioned = false
      return null
    case 'ClientArrival':
      return serve(world, what.dest, what.request)
    case 'ClientTurn':
    case 'ClientTimeout':
    case 'ClientReply':
      clientHappens(world, what)
      return null
    default:
      return timer(world, what)
  }
}

const partition = (world: World): void => {
  if (world.partitioned || !world.dice.happens(world.config.partition)) return
  world.partitioned = true
  world.tally.partitions += 1
  for (const node of world.nodes) node.side = world.dice.below(2)
  const time = world.now + world.dice.within(world.config.partitionTime)
  world.agenda.add(time, { _tag: 'Heal' })
}

/** So many happenings without a step: a single server that nobody asks has nothing to do. */
const QUIET = 10_000

/** What comes of a happening: a step, and what its server's administrator does about it. */
function* stepsOf(world: World, what: Happening): Generator<SimulatedStep, void, undefined> {
  let taken = happen(world, what)
  while (taken !== null) {
    yield taken
    partition(world)
    if (world.tally.steps >= world.config.steps) return
    const node = nodeOf(world, taken.server.id)
    taken =
      administer(world, node) ??
      compact(world, node) ??
      answerAgain(world, node) ??
      readOn(world, node)
  }
}

/** Runs a cluster from where it stands, until it has taken the steps asked for, or is at rest. */
export function* run(world: World): Generator<SimulatedStep, void, undefined> {
  const { tally, config } = world
  for (let quiet = 0; tally.steps < config.steps && quiet < QUIET; quiet += 1) {
    const due = world.agenda.next()
    if (due === undefined) break
    world.now = due.time
    tally.time = Math.floor(due.time / MILLISECOND)
    for (const taken of stepsOf(world, due.what)) {
      quiet = 0
      yield taken
    }
  }
}

/** Sets the timers of a new cluster, and of those who ask something of it. */
export const start = (world: World): void => {
  const { config } = world
  for (const node of world.nodes) startTimers(world, node)
  setRate(world, config.requests, 'Request')
  if (config.options.ReadIndex) setRate(world, config.reads, 'Read')
  setRate(world, config.transfers, 'Transfer')
  setRate(world, config.changes, 'Change')
  startClients(world)
}

/**
 * Runs a new cluster until it has taken the steps asked for, or is at rest.
 *
 * @param record takes note of what each client saw, in the order of the answers
 */
export function* simulate(
  config: Config,
  rules: Rules = {},
  record: (operation: Operation) => void = () => undefined,
): Generator<SimulatedStep, Tally, undefined> {
  const world = newWorld(config, rules, record)
  start(world)
  yield* run(world)
  stopClients(world)
  return { ...world.tally }
}

/** The header of a run's trace. */
export const headerOf = (
  config: Config,
  implementation: NonNullable<TraceHeader['implementation']>,
): TraceHeader => headerWith(constantsOf(config), { implementation, seed: config.seed })
