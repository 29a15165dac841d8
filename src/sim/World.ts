/** The mutable state of one simulation: servers, clients, pending events, and the virtual clock. */
import { type Applying, startApplying } from '../host/Applying.ts'
import type { HostSettings } from '../host/HostSettings.ts'
import {
  type Host,
  type HostEffect,
  type HostInput,
  type HostOutcome,
  startHost,
} from '../host/HostState.ts'
import { withRules } from '../host/ReplacedRules.ts'
import type { HostRequest, HostResult } from '../host/Requests.ts'
import { noTracedReads, type TracedReads } from '../host/TracedReads.ts'
import { noTracedResults, type TracedResults } from '../host/TracedResults.ts'
import type { Rules } from '../raft/Actions.ts'
import { emptyDisk } from '../raft/Disk.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Constants } from '../raft/Constants.ts'
import type { Disk, Server } from '../raft/Server.ts'
import {
  type ClientEvent,
  type ClientRequest,
  newClients,
  type SimulatedClient,
} from './ClientState.ts'
import { hostSettingsOf, type SimulationConfig } from './Config.ts'
import { type EventQueue, newEventQueue } from './EventQueue.ts'
import type { Hardware } from './Hardware.ts'
import type { ClientOperation } from './History.ts'
import { newRng, type Rng } from './Rng.ts'
import { emptyStats, type MutableStats } from './Stats.ts'

/** The id under which a request is submitted to a host. */
export interface SimulatedRequest {
  readonly request: HostRequest
  /** The client's message, or null if the request did not come over the network. */
  readonly sender: ClientRequest | null
  /** Receives the result in place of the administrator, who would retry some failed requests. */
  readonly onResult?: (result: HostResult) => void
}

/** An event in the simulator's queue. */
export type SimulationEvent =
  | ClientEvent
  | { readonly _tag: 'ClientArrival'; readonly request: ClientRequest; readonly dest: ServerId }
  | { readonly _tag: 'Arrival'; readonly message: Message }
  | { readonly _tag: 'Request' | 'Read' | 'Transfer' | 'Change' }
  /** The administrator tries a request again. */
  | { readonly _tag: 'Retry'; readonly request: HostRequest }
  | { readonly _tag: 'Tick' | 'Restart'; readonly id: ServerId }
  /** A Write or a blocking operation has completed. Ignored if the server crashed after starting it. */
  | { readonly _tag: 'Written' | 'Unblocked'; readonly id: ServerId; readonly incarnation: number }
  | { readonly _tag: 'Heal' }
  /** The time that was passed to `runFor` is over. */
  | { readonly _tag: 'Pause' }

/** An input that a host has handled, and whose effects have not been performed yet. */
export interface UnfinishedInput {
  readonly input: HostInput<SimulatedRequest>
  readonly outcome: HostOutcome<SimulatedRequest>
}

/** One simulated machine: a host and its disk. */
export interface SimulatedServer {
  readonly id: ServerId
  host: Host<SimulatedRequest>
  reads: TracedReads<SimulatedRequest>
  results: TracedResults<SimulatedRequest>
  disk: Disk
  applying: Applying
  /** The processor time that the server still needs to write its own snapshot. */
  backgroundMs: number
  /** The input that blocks the server. It is always null in a world without `hardware`. */
  blocked: (UnfinishedInput & { readonly on: 'Processor' | 'Disk' }) | null
  /** The inputs that arrived while the server was blocked. */
  inbox: HostInput<SimulatedRequest>[]
  up: boolean
  /** The number of times that the server has crashed. */
  incarnation: number
  /** The time of the host's next tick, or Infinity if none is scheduled. */
  tickAtUs: number
  /** The time at which the most recently started background write completes. */
  lastWriteEndUs: number
  /** The side of the current partition, 0 or 1, that the server is on. */
  side: number
}

/** One input to a host, with the server's state before it and the effects that were performed. */
export interface HandledInput {
  readonly server: Server
  readonly input: HostInput<SimulatedRequest>
  readonly effects: readonly HostEffect<SimulatedRequest>[]
  readonly crashed: boolean
}

export interface SimulatedWorld {
  /** Replace it between calls of `runFor` to change the rates of faults. */
  config: SimulationConfig
  /**
   * The servers' devices, or null if their capacity is unlimited. A run on hardware has no trace, because
   * a blocked server's writes become durable without a step that could be logged. Use `runFor` for it.
   */
  readonly hardware: Hardware | null
  /** Whether steps produce trace lines, which only `run` needs. */
  readonly isTraced: boolean
  readonly constants: Constants
  readonly settings: HostSettings
  readonly nodes: readonly SimulatedServer[]
  readonly byId: ReadonlyMap<ServerId, SimulatedServer>
  readonly queue: EventQueue<SimulationEvent>
  readonly rng: Rng
  /** Fixes the election timeouts of some servers, from 0 for the minimum to 1 for the maximum. */
  readonly fixedTimeouts: Readonly<Record<ServerId, number>>
  readonly stats: MutableStats
  readonly clients: readonly SimulatedClient[]
  /** Adds a client operation to the history. */
  readonly record: (operation: ClientOperation) => void
  /** Is called after each input to a host. */
  readonly observe: (handled: HandledInput) => void
  /** The current virtual time. */
  nowUs: number
  partitioned: boolean
  /** A message is lost if its sender or recipient is in this set when the message arrives. */
  readonly isolated: Set<ServerId>
  /** While this is true, clients start no new operations, but still retry the pending ones. */
  clientsPaused: boolean
  /** The number of commands that were submitted directly to a leader. */
  commands: number
  /** The administrator's latest membership change. */
  change: HostRequest | null
  /** The number of leadership transfers that the administrator will retry. */
  waitingTransfers: number
}

const newNode = (settings: HostSettings, id: ServerId): SimulatedServer => {
  const disk = emptyDisk(settings.constants)
  const host = startHost<SimulatedRequest>(settings, id, disk, { nowMs: 0, random: 0 })
  return {
    id,
    host,
    reads: noTracedReads,
    results: noTracedResults,
    disk,
    applying: startApplying(settings),
    backgroundMs: 0,
    blocked: null,
    inbox: [],
    up: false,
    incarnation: 0,
    tickAtUs: Infinity,
    lastWriteEndUs: 0,
    side: 0,
  }
}

const ignore = (): void => undefined

interface WorldOverrides extends Pick<
  SimulatedWorld,
  'record' | 'observe' | 'hardware' | 'isTraced' | 'fixedTimeouts'
> {
  readonly rules: Rules
  /** Replaces the settings that the configuration implies. */
  readonly hostSettings: HostSettings
}

/** Returns a new cluster at time 0. No server is running yet. */
export const newWorld = (
  config: SimulationConfig,
  {
    rules = {},
    record = ignore,
    observe = ignore,
    hardware = null,
    isTraced = true,
    fixedTimeouts = {},
    hostSettings = hostSettingsOf(config),
  }: Partial<WorldOverrides> = {},
): SimulatedWorld => {
  const settings = withRules(hostSettings, rules)
  const { constants } = settings
  const nodes = constants.servers.map((id) => newNode(settings, id))
  return {
    config,
    hardware,
    isTraced: isTraced && hardware === null,
    constants,
    settings,
    nodes,
    byId: new Map(nodes.map((node) => [node.id, node])),
    queue: newEventQueue(),
    rng: newRng(config.seed),
    fixedTimeouts,
    stats: { ...emptyStats },
    clients: newClients(config.clients, constants.initialVoters),
    record,
    observe,
    nowUs: 0,
    partitioned: false,
    isolated: new Set(),
    clientsPaused: false,
    commands: 0,
    change: null,
    waitingTransfers: 0,
  }
}

/** Returns the simulated server with the given ID. Throws if there is no such server. */
export const nodeOf = (world: SimulatedWorld, id: ServerId): SimulatedServer =>
  world.byId.get(id) ?? invariantViolated(`unknown server ${id}`)
