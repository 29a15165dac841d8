/** Runs a cluster of hosts with random settings, requests and faults, and then lets it recover. */
import {
  advance,
  defaultTuning,
  type HostInput,
  type HostReply,
  type HostRequest,
  type HostSettings,
  type HostStep,
  nextTickMs,
  startHost,
} from '../../src/host/Host.ts'
import { afterCrash, afterWrite, applyChange, diskAfter, emptyDisk } from '../../src/raft/Disk.ts'
import type { Message } from '../../src/raft/Message.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { constantsOf, optionsNamed, type Server } from '../../src/raft/Server.ts'
import { register } from '../../src/raft/StateMachine.ts'
import { newRng, type Rng } from '../../src/sim/Rng.ts'
import { changeTo, put, transferTo } from './virtualCluster.ts'

/** An event that the caller of a host can see. Each request is a new object, and is its own id. */
export type RunEvent =
  | { readonly _tag: 'Submit'; readonly request: HostRequest; readonly server: Server }
  | { readonly _tag: 'Persist'; readonly changes: readonly object[] }
  | { readonly _tag: 'Record'; readonly step: HostStep }
  | (HostReply<HostRequest> & { readonly server: Server })
  | { readonly _tag: 'Crash'; readonly server: Server }
  | { readonly _tag: 'Heal' }

const SERVERS = ['s1', 's2', 's3']
const [ROUND_MS, HEAL_MS, END_MS] = [10, 2500, 3200]

/** Returns compatible options without LeaseRead, which the proof of linearizability excludes. */
const randomOptions = (rng: Rng): readonly string[] => {
  const names = Object.keys(optionsNamed([])).filter(
    (name) => name !== 'LeaseRead' && rng.happens(name === 'CheckQuorum' ? 0.3 : 0.7),
  )
  return findOptionConflict(names) === undefined ? names : randomOptions(rng)
}

const randomSettings = (rng: Rng): HostSettings => {
  const upTo = (most: number) => 1 + rng.below(most)
  return {
    ...defaultTuning,
    constants: constantsOf(SERVERS, {
      options: randomOptions(rng),
      machine: { ...register, canSave: (response) => JSON.stringify(response).length % 2 === 0 },
      maxSessions: upTo(3),
    }),
    electionTimeoutMs: { least: 70, most: 140 },
    heartbeatMs: 20,
    snapshotEvery: upTo(30),
    maxLogBytes: 1000 * upTo(10),
    maxUnsyncedWrites: upTo(8),
    maxBatchSize: upTo(4),
    maxBatchBytes: upTo(30),
    maxBatchesInFlight: upTo(4),
    maxQueuedRequests: upTo(6),
    policy: { maxEntries: upTo(16), maxChunks: upTo(2), maxApplied: upTo(4) },
    flowControl: { ...defaultTuning.flowControl, trailingEntries: rng.below(3) },
  }
}

const randomRequest = (rng: Rng, { id, machine }: Server, value: string): HostRequest => {
  if (rng.happens(0.01)) return transferTo(rng.oneOf(SERVERS) ?? id)
  if (rng.happens(0.01)) return changeTo(SERVERS.filter(() => rng.happens(0.8)))
  if (rng.happens(0.4)) return { _tag: 'Read' }
  if (rng.happens(0.15)) return { _tag: 'RegisterClient' }
  const session = rng.oneOf(machine.sessions)
  if (session === undefined || rng.happens(0.5)) return put(value)
  const sequenceNum = session.sequenceNum + rng.below(3)
  return { _tag: 'SessionRequest', clientId: session.clientId, sequenceNum, value }
}

const hasCommittedEntries = (m: Message): boolean =>
  m.type === 'AppendEntriesRequest' && m.entries.length > 0 && m.leaderCommit > m.prevLogIndex

/** Returns the events of one run. No two requests have the same command. */
export const faultyRun = (seed: number): readonly RunEvent[] => {
  const rng = newRng(seed)
  const settings = randomSettings(rng)
  const history: RunEvent[] = []
  const network = new Set<{ readonly message: Message; readonly dueMs: number }>()
  let nowMs = 0
  let isolated: string | undefined
  const moment = () => ({ nowMs, random: rng.fraction() })
  const fault = (probability: number) => nowMs < HEAL_MS && rng.happens(probability)
  const nodes = SERVERS.map((id) => {
    const disk = emptyDisk(settings.constants)
    return { id, disk, host: startHost<HostRequest>(settings, id, disk, moment()) }
  })

  const send = (message: Message): void => {
    // A deposed leader then applies its successor's entries while its own clients are still waiting.
    if (message.dest === isolated && hasCommittedEntries(message) && fault(0.7))
      isolated = undefined
    if (message.source === isolated || message.dest === isolated || fault(0.05)) return
    network.add({ message, dueMs: nowMs + (fault(0.1) ? rng.below(200) : 0) })
    if (fault(0.05)) send(message)
  }
  /** Handles an input. The server can crash before any of the effects. */
  const handle = (node: (typeof nodes)[number], input: HostInput<HostRequest>): void => {
    const { host, effects } = advance(settings, node.host, input, moment())
    node.host = host
    for (const effect of effects) {
      if (fault(0.001)) {
        history.push({ _tag: 'Crash', server: host.server })
        node.disk = afterCrash(node.disk)
        node.host = startHost(settings, node.id, node.disk, moment())
        return
      }
      if (effect._tag === 'Persist') node.disk = effect.changes.reduce(applyChange, node.disk)
      if (effect._tag === 'Write') node.disk = diskAfter(node.disk, [effect])
      if (effect._tag === 'Send') send(effect.message)
      if (effect._tag === 'Persist' || effect._tag === 'Record') history.push(effect)
      if (effect._tag === 'Reply') history.push({ ...effect, server: host.server })
    }
  }

  for (; nowMs < END_MS; nowMs += ROUND_MS) {
    if (fault(0.05))
      isolated ??= rng.oneOf(nodes.filter(({ host }) => host.server.role._tag === 'Leader'))?.id
    if (fault(0.03) || nowMs === HEAL_MS) isolated = undefined
    if (nowMs === HEAL_MS) history.push({ _tag: 'Heal' })
    for (const node of nodes) {
      const { server } = node.host
      if (rng.happens(server.role._tag === 'Leader' ? 0.3 : 0.01)) {
        const submissions = Array.from({ length: 1 + rng.below(4) }, () => {
          const request = randomRequest(rng, server, `v${history.length}`)
          history.push({ _tag: 'Submit', request, server })
          return { id: request, request }
        })
        handle(node, { _tag: 'Submit', submissions })
      }
      for (const packet of network)
        if (packet.message.dest === node.id && packet.dueMs <= nowMs) {
          network.delete(packet)
          handle(node, { _tag: 'Receive', message: packet.message })
        }
      while (node.disk.stored.length > 1 && !fault(0.3)) {
        node.disk = afterWrite(node.disk)
        handle(node, { _tag: 'WriteCompleted' })
      }
      while (nextTickMs(settings, node.host) <= nowMs && !fault(0.2)) handle(node, { _tag: 'Tick' })
    }
  }
  return history
}
