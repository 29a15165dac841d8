/**
 * A seeded Raft simulator for testing the safety monitor. It imports only types from src, so a
 * misunderstanding of Raft in src cannot hide in both the monitor and its test.
 */
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { withClients } from './Clients.ts'
import { createDice } from './Dice.ts'
import { digestsOf, headerOf, stateOf } from './Logging.ts'
import { type BrokenRules, createOracle } from './Oracle.ts'
import { beginFollowerRead, beginRead, readUnderLease, serveReads } from './Reads.ts'
import { broadcast, completeWrite } from './Replication.ts'
import { respond, resultsOf } from './Results.ts'
import { takeSnapshot } from './Snapshots.ts'
import {
  type AdversaryInput,
  append,
  changeJointly,
  changeOneServer,
  receive,
  restart,
  settle,
} from './Steps.ts'
import type { AdversarySwitch } from './Switches.ts'
import { campaign } from './Voting.ts'
import {
  type AdversaryWorld,
  createServer,
  isVoter,
  type TrueEntry,
  type TrueMessage,
  type TrueServer,
  truncate,
} from './World.ts'

export interface AdversaryTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

export interface AdversaryRun extends AdversaryTrace {
  readonly switches: readonly AdversarySwitch[]
  readonly broken: BrokenRules
  /** The same run, with arrivals, values and the effects of commands. */
  readonly clients: AdversaryTrace
}

const createWorld = (seed: number, switches: readonly AdversarySwitch[]): AdversaryWorld => {
  const dice = createDice(seed)
  const enabled = new Set(switches)
  const ids = ['s1', 's2', 's3', 's4', 's5'].slice(0, dice.pick([3, 3, 4, 5]))
  const mayJoin = enabled.has('SingleServerChanges') || enabled.has('JointConsensus')
  const initialVoters = ids.slice(0, ids.length - (mayJoin ? dice.below(2) : 0))
  return {
    dice,
    has: (name) => enabled.has(name),
    servers: ids.map((id) => createServer(id, initialVoters)),
    initialVoters,
    outbox: [],
    leaderTerm: 0,
    readIndex: 0,
  }
}

/** Returns a network that loses, duplicates and reorders messages, and delays them at partitions. */
const createNetwork = ({ dice, servers }: AdversaryWorld) => {
  const loss = dice.pick([0, 0.05, 0.2])
  const inFlight: TrueMessage[] = []
  let minority = new Set<string>()
  const isReachable = ({ source, dest }: TrueMessage) => minority.has(source) === minority.has(dest)
  return {
    post: (messages: readonly TrueMessage[]): void => {
      inFlight.push(...messages.filter((m) => !dice.chance(isReachable(m) ? loss : 0.8)))
      if (inFlight.length > 30) inFlight.splice(dice.below(20), 4)
    },
    take: (): TrueMessage | undefined => {
      const reachable = inFlight.filter(isReachable)
      const m = dice.among(dice.chance(0.6) ? reachable.slice(-3) : reachable)
      if (m !== undefined && !dice.chance(0.05)) inFlight.splice(inFlight.indexOf(m), 1)
      return m
    },
    /** Heals the partition, and usually makes a new one that cuts off the latest leader. */
    repartition: (): void => {
      const leader = servers.filter(({ role }) => role === 'Leader').sort((a, b) => b.term - a.term)
      const others = servers.filter(() => dice.chance(0.15))
      const cutOff = dice.chance(0.3) ? [] : [...leader.slice(0, 1), ...others]
      minority = new Set(cutOff.map(({ id }) => id))
    },
    hasLeader: ({ id }: TrueServer): boolean =>
      servers.some((s) => s.up && s.role === 'Leader' && minority.has(s.id) === minority.has(id)),
  }
}

const lead = (world: AdversaryWorld, server: TrueServer, step: number) => {
  const { dice, has } = world
  if (has('SingleServerChanges') && dice.chance(0.25)) return changeOneServer(world, server)
  if (has('JointConsensus') && dice.chance(0.15)) return changeJointly(world, server)
  if (has('ReadIndex') && dice.chance(0.25)) return beginRead(world, server, `r${step}`)
  if (has('LeaseRead') && dice.chance(0.2)) return readUnderLease(world, server)
  if (dice.chance(0.35)) {
    const v = `v${has('repeatCommands') ? step % 5 : step}`
    append(world, server, { value: v })
    const index = server.log.length
    server.waiting = [...server.waiting, { entry: server.log[index - 1] as TrueEntry, index }]
    return { action: 'ClientRequest', args: { v } } as const
  }
  if (has('withdrawSlowEntry') && dice.chance(0.2))
    truncate(world, server, Math.max(server.commitIndex, server.log.length - 1))
  broadcast(world, server)
  return { action: 'AppendEntries' } as const
}

/** Lets a timer fire or a client call. Returns undefined if nothing happens. */
const tick = (
  world: AdversaryWorld,
  server: TrueServer,
  step: number,
  timeoutRate: number,
): AdversaryInput | undefined => {
  const { dice, has } = world
  if (!server.up) return restart(world, server)
  if (server.durableIndex < server.log.length && dice.chance(0.6)) {
    completeWrite(world, server)
    return { action: 'CompleteWrite' }
  }
  if (has('Compaction') && server.log.length > server.snapshotIndex && dice.chance(0.3)) {
    return takeSnapshot(world, server) ? { action: 'TakeSnapshot' } : undefined
  }
  if (server.role === 'Leader') return lead(world, server, step)
  if (!isVoter(world, server) || !dice.chance(timeoutRate)) return undefined
  campaign(world, server, has('PreVote'))
  return { action: has('PreVote') ? 'BecomePreCandidate' : 'Timeout' }
}

/** Completes the step that `input` began, and returns the reads that it begins and serves. */
const finishStep = (
  world: AdversaryWorld,
  server: TrueServer,
  before: TrueServer,
  input: AdversaryInput,
  step: number,
) => {
  if (input.action === 'Restart') return { begun: [], served: [] }
  settle(world, server, before)
  const begun = input.reads?.begun ?? beginFollowerRead(world, server, `r${step}`)
  return { begun, served: serveReads(world, server) }
}

/** Runs a cluster for up to `steps` steps, or until it breaks a rule that satisfies `stopsAt`. */
export const runAdversary = (
  seed: number,
  switches: readonly AdversarySwitch[],
  steps: number,
  stopsAt: (rule: SafetyRule) => boolean = () => true,
): AdversaryRun => {
  const world = createWorld(seed, switches)
  const { dice, servers } = world
  const [network, oracle, header] = [createNetwork(world), createOracle(world), headerOf(world)]
  const crashRate = dice.pick([0.002, 0.01, 0.04])
  const partitionRate = dice.pick([0.005, 0.02, 0.05])
  const leaderlessRate = dice.pick([0.15, 0.3, 0.6])
  const logsTail = dice.chance(0.5)
  const lines: TraceLine[] = []
  const clientLines: TraceLine[] = []
  for (let attempt = 0; lines.length < steps && attempt < 20 * steps; attempt++) {
    const m = dice.chance(0.8) ? network.take() : undefined
    const server = m === undefined ? dice.among(servers) : servers.find(({ id }) => id === m.dest)
    if (server === undefined || (m !== undefined && !server.up)) continue
    const before = { ...server }
    world.outbox = []
    const input =
      m === undefined
        ? tick(world, server, lines.length, network.hasLeader(server) ? 0.01 : leaderlessRate)
        : receive(world, server, m)
    if (input === undefined) continue
    const { begun, served } = finishStep(world, server, before, input, lines.length)
    // A lease read needs no IDs in the trace.
    const lease = input.action === 'ServeLeaseRead' ? ['lease'] : []
    const reads = { begun: [...begun, ...lease], served: [...served, ...lease] }
    const shown = served.length > 0 ? reads : { begun, served }
    const restarts = input.action === 'Restart'
    const completed = respond(world, server, before, restarts)
    const results = resultsOf(completed)
    const line: TraceLine = {
      server: server.id,
      ...input,
      state: stateOf(world, server, logsTail ? before.log : undefined),
      sent: world.outbox.map(({ fields }) => fields),
      ...digestsOf(server, before),
      ...((begun.length > 0 || served.length > 0 || lines.length === 0) && { reads: shown }),
      ...(results && { results }),
    }
    lines.push(line)
    clientLines.push(withClients(line, server, before, served, completed))
    const step = { at: lines.length, server, before, received: m, sent: world.outbox, restarts }
    if (oracle.check({ ...step, ...reads, ...completed }).some(stopsAt)) break
    network.post(world.outbox)
    if (dice.chance(crashRate)) server.up = false
    // A partition is most dangerous right after a log has changed.
    if (dice.chance(partitionRate * (server.log === before.log ? 1 : 4))) network.repartition()
  }
  const complete = [...(header.complete ?? []), 'arrivals' as const]
  const clients = { header: { ...header, complete, initialValue: null }, lines: clientLines }
  return { header, lines, switches, broken: oracle.broken, clients }
}
