/**
 * The machine on which a simulated host runs. It delivers the host's inputs, performs its effects on
 * a simulated disk and network, and can crash between any two of them.
 */
import { isNone, none } from 'fp-ts/lib/Option.js'
import { startApplying } from '../host/Applying.ts'
import type { Moment } from '../host/HostSettings.ts'
import {
  advance,
  type HostEffect,
  type HostInput,
  nextTickMs,
  startHost,
} from '../host/HostState.ts'
import { rulesOf } from '../host/ReplacedRules.ts'
import { noTracedReads, traceReads } from '../host/TracedReads.ts'
import { noTracedResults, traceResults } from '../host/TracedResults.ts'
import { runRule } from '../raft/Actions.ts'
import { afterCrash, afterWrite, applyChange, diskAfter } from '../raft/Disk.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { Message } from '../raft/Message.ts'
import type { Server } from '../raft/Server.ts'
import { completeRestartLine, completeStepLines } from '../trace/Complete.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { handleResult } from './Administration.ts'
import { sendReply } from './Clients.ts'
import { effectsBeforeCrash, crashPointsIn } from './Crash.ts'
import { devicesOf, sync, transmit } from './Hardware.ts'
import { compute, mustEndTurn } from './Processor.ts'
import { US_PER_MS } from './Rng.ts'
import { countStep } from './Stats.ts'
import type { SimulatedRequest, SimulatedServer, SimulatedWorld, UnfinishedInput } from './World.ts'

/** One trace line, and the server's state after the line's step, or after its whole batch. */
export interface SimulatedStep {
  readonly line: TraceLine
  readonly server: Server
}

const momentOf = (
  { nowUs, rng, fixedTimeouts }: SimulatedWorld,
  { id }: SimulatedServer,
): Moment => ({
  nowMs: nowUs / US_PER_MS,
  random: fixedTimeouts[id] ?? rng.fraction(),
})

/** Returns true if a partition or a cut link separates the message's sender and recipient. */
export const isUnreachable = (world: SimulatedWorld, { source, dest }: Message): boolean =>
  world.config.cut.some((link) => link.includes(source) && link.includes(dest)) ||
  (world.partitioned && world.byId.get(source)?.side !== world.byId.get(dest)?.side)

/**
 * Sends a message. Each copy of a duplicate is dropped or delayed separately. A response waits
 * `diskUs` for the step's Persist, but a request travels in parallel with it (dissertation §10.2.1).
 */
const send = (world: SimulatedWorld, message: Message, diskUs: number): void => {
  const { config, hardware, rng, stats } = world
  const departureUs = world.nowUs + (message.type.endsWith('Response') ? diskUs : 0)
  const isDuplicated = rng.happens(config.duplicate)
  stats.sent += 1
  if (isDuplicated) stats.duplicated += 1
  for (let copies = isDuplicated ? 2 : 1; copies > 0; copies -= 1) {
    const timeUs = hardware === null ? departureUs : transmit(hardware, message, departureUs)
    if (timeUs === null || rng.happens(config.loss) || isUnreachable(world, message))
      stats.lost += 1
    else world.queue.add(timeUs + rng.durationUs(config.delay), { _tag: 'Arrival', message })
  }
}

/** Schedules the completion of a write after the disk's latency, and after earlier writes. */
const scheduleWrite = (
  world: SimulatedWorld,
  node: SimulatedServer,
  _tag: 'Written' | 'Unblocked',
): void => {
  const { id, incarnation } = node
  const { config, hardware, rng, nowUs } = world
  const doneAtUs =
    hardware === null ? nowUs + rng.durationUs(config.write) : sync(hardware, id, nowUs)
  node.lastWriteEndUs = Math.max(node.lastWriteEndUs, doneAtUs)
  world.queue.add(node.lastWriteEndUs, { _tag, id, incarnation })
}

/** Performs effects in order. Returns the steps that they record. */
const perform = (
  world: SimulatedWorld,
  node: SimulatedServer,
  effects: readonly HostEffect<SimulatedRequest>[],
): readonly SimulatedStep[] => {
  let taken: readonly SimulatedStep[] = []
  let diskUs = 0
  for (const effect of effects)
    switch (effect._tag) {
      case 'Persist':
        node.disk = effect.changes.reduce(applyChange, node.disk)
        if (world.config.disk.most > 0) diskUs = world.rng.durationUs(world.config.disk)
        break
      case 'Record':
        countStep(world.stats, effect.step)
        if (!world.isTraced) break
        taken = completeStepLines(
          world.constants,
          effect.step,
          node.reads.marks,
          node.results.marks,
        ).map((line) => ({
          line,
          server: effect.step.after,
        }))
        break
      case 'Write':
        node.disk = diskAfter(node.disk, [effect])
        scheduleWrite(world, node, 'Written')
        break
      case 'Send':
        send(world, effect.message, diskUs)
        break
      case 'Reply':
        if (effect.id.onResult !== undefined) effect.id.onResult(effect.result)
        else if (effect.id.sender === null) handleResult(world, effect.id.request, effect.result)
        else sendReply(world, effect.id.sender, effect.result)
    }
  return taken
}

/** Schedules the host's next tick, unless an earlier one is already scheduled. */
const scheduleTick = (world: SimulatedWorld, node: SimulatedServer): void => {
  const dueMs = mustEndTurn(node) ? -Infinity : nextTickMs(world.settings, node.host)
  const nearestUs = Math.round(dueMs * US_PER_MS)
  const dueUs = Math.max(world.nowUs, nearestUs / US_PER_MS < dueMs ? nearestUs + 1 : nearestUs)
  if (dueUs >= node.tickAtUs) return
  node.tickAtUs = dueUs
  world.queue.add(dueUs, { _tag: 'Tick', id: node.id })
}

/** Crashes a running server, and schedules its restart. */
export const crash = (world: SimulatedWorld, node: SimulatedServer): void => {
  node.up = false
  node.blocked = null
  node.inbox = []
  node.incarnation += 1
  world.stats.crashes += 1
  const timeUs = world.nowUs + world.rng.durationUs(world.config.downtime)
  world.queue.add(timeUs, { _tag: 'Restart', id: node.id })
}

/** Performs an input's effects, or some of them if the server crashes. Returns the resulting steps. */
const finish = (
  world: SimulatedWorld,
  node: SimulatedServer,
  { input, outcome }: UnfinishedInput,
): readonly SimulatedStep[] => {
  const { config, rng } = world
  const { server } = node.host
  if (world.isTraced) {
    node.reads = traceReads(node.reads, input, outcome.effects)
    node.results = traceResults(node.results, input, outcome.effects)
  }
  const isCrashing =
    outcome.effects.some(({ _tag }) => _tag === 'Record') && rng.happens(config.crash)
  const effects = isCrashing
    ? effectsBeforeCrash(outcome.effects, rng.below(crashPointsIn(outcome.effects)))
    : outcome.effects
  const taken = perform(world, node, effects)
  if (taken.length > 0 || !isCrashing) node.host = outcome.host
  if (isCrashing) crash(world, node)
  else scheduleTick(world, node)
  world.observe({ server, input, effects, crashed: isCrashing })
  return taken
}

/** Performs an input's effects, or first blocks the server until their Persist is durable. */
const syncAndFinish = (
  world: SimulatedWorld,
  node: SimulatedServer,
  unfinished: UnfinishedInput,
): void => {
  if (unfinished.outcome.effects[0]?._tag === 'Persist') {
    node.blocked = { ...unfinished, on: 'Disk' }
    scheduleWrite(world, node, 'Unblocked')
  } else finish(world, node, unfinished)
}

/**
 * Passes an input to a server's host and performs the effects. Returns the resulting steps. There are
 * none if the server is down, or if it crashes before its first effect.
 */
export const deliver = (
  world: SimulatedWorld,
  node: SimulatedServer,
  input: HostInput<SimulatedRequest>,
): readonly SimulatedStep[] => {
  if (!node.up) return []
  if (node.blocked !== null) {
    if (input._tag !== 'Tick') node.inbox.push(input)
    return []
  }
  const { settings, hardware, queue, nowUs } = world
  const { id, incarnation, host } = node
  const moment = momentOf(world, node)
  if (hardware === null)
    return finish(world, node, { input, outcome: advance(settings, host, input, moment) })
  const { costs } = devicesOf(hardware, id)
  const { outcome, durationMs } = compute(settings, costs, node, input, moment)
  if (durationMs > 0) {
    node.blocked = { input, outcome, on: 'Processor' }
    queue.add(nowUs + Math.round(durationMs * US_PER_MS), { _tag: 'Unblocked', id, incarnation })
  } else syncAndFinish(world, node, { input, outcome })
  return []
}

/** Makes a server's oldest write in progress durable, and tells its host. Returns the resulting steps. */
export const completeWrite = (
  world: SimulatedWorld,
  node: SimulatedServer,
): readonly SimulatedStep[] => {
  node.disk = afterWrite(node.disk)
  return deliver(world, node, { _tag: 'WriteCompleted' })
}

/** Continues the input that has blocked a server. The waiting inputs come before the next tick. */
export const unblock = (world: SimulatedWorld, node: SimulatedServer): void => {
  const blocked = node.blocked ?? invariantViolated(`${node.id} is not blocked`)
  node.blocked = null
  if (blocked.on === 'Processor') syncAndFinish(world, node, blocked)
  else finish(world, node, blocked)
  for (const input of node.inbox.splice(0)) deliver(world, node, input)
}

/** Starts a host from the server's disk. */
export const boot = (world: SimulatedWorld, node: SimulatedServer): void => {
  node.host = startHost(world.settings, node.id, node.disk, momentOf(world, node))
  node.reads = noTracedReads
  node.results = noTracedResults
  node.applying = startApplying(world.settings)
  node.backgroundMs = 0
  node.up = true
  node.tickAtUs = Infinity
  scheduleTick(world, node)
}

/** Restarts a crashed server. If a mutant overrides the Restart rule, the state comes from that rule. */
export const restart = (world: SimulatedWorld, node: SimulatedServer): SimulatedStep => {
  const { constants, settings, stats } = world
  const before = node.host.server
  node.disk = afterCrash(node.disk)
  boot(world, node)
  const label = { action: 'Restart', i: node.id } as const
  const rules = rulesOf(settings)
  const result =
    rules?.Restart === undefined
      ? none
      : runRule(constants, { ...before, ...node.disk }, label, rules)
  const server = isNone(result) ? node.host.server : result.value.server
  node.host = { ...node.host, server }
  stats.restarts += 1
  return { line: completeRestartLine(constants, before, server), server }
}
