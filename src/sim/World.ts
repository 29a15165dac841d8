/** The mutable state of one simulation: servers, clients, pending events, and the virtual clock. */
import { emptyDisk, initialServer } from '../raft/Disk.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import type { Rules } from '../raft/Actions.ts'
import type { Constants, Disk, Server, ServerId, Term } from '../raft/Server.ts'
import type { TargetMembership } from './Administration.ts'
import { type EventQueue, newEventQueue } from './EventQueue.ts'
import type { Rounds } from './CatchUp.ts'
import { type SimulatedClient, type ClientEvent, newClients } from './Clients.ts'
import { type SimulationConfig, constantsOf } from './Config.ts'
import { type ClientRequest, type PendingRequests, noPendingRequests } from './PendingRequests.ts'
import { type Rng, newRng } from './Rng.ts'
import type { ClientOperation } from './History.ts'
import { emptyStats, type MutableStats } from './Stats.ts'

/**
 * A scheduled check of whether a timer has expired. `incarnation` is the server's crash count when
 * the check was scheduled, so that checks from before a crash can be ignored.
 */
export type Timer =
  | {
      readonly _tag: 'ElectionTimer' | 'LeaderContactTimer'
      readonly id: ServerId
      readonly incarnation: number
    }
  | {
      readonly _tag: 'HeartbeatTimer' | 'QuorumContactTimer' | 'TransferTimer' | 'LeaseTimer'
      readonly id: ServerId
      readonly incarnation: number
      /** The term in which the leader started the timer. */
      readonly term: Term
    }

/** An event in the simulator's queue. */
export type SimulationEvent =
  | Timer
  | ClientEvent
  | {
      readonly _tag: 'ClientArrival'
      readonly request: ClientRequest
      readonly dest: ServerId
    }
  | { readonly _tag: 'Arrival'; readonly message: Message }
  | { readonly _tag: 'Request' | 'Read' | 'Transfer' | 'Change' }
  | { readonly _tag: 'Restart'; readonly id: ServerId }
  /** A background log write has completed. Ignored if the server crashed after starting it. */
  | { readonly _tag: 'Written'; readonly id: ServerId; readonly incarnation: number }
  | { readonly _tag: 'Heal' }

/** One simulated machine: a Raft server, its disk, and the state that its host keeps. */
export interface SimulatedServer {
  readonly id: ServerId
  server: Server
  disk: Disk
  up: boolean
  /** The number of times that the server has crashed. */
  incarnation: number
  electionDeadlineUs: number
  /** The time at which a minimum election timeout will have passed without leader contact. */
  leaderContactDeadlineUs: number
  /** True if a check of the leader contact deadline is scheduled. */
  leaderContactCheckPending: boolean
  /** On a leader, the time of each peer's latest response, initially the election or join time. */
  readonly lastResponseUs: Map<ServerId, number>
  transferDeadlineUs: number
  /**
   * The time at which the lease timer expires. The timer restarts with each read round, before a
   * quorum confirms the round.
   */
  leaseDeadlineUs: number
  /** The time at which the most recently started background write completes. */
  lastWriteEndUs: number
  /** On a follower, the accepted request whose entries are not yet acknowledged as durable. */
  unacknowledged: AppendEntriesRequest | null
  pending: PendingRequests
  /** On a leader, each learner's latest catch-up round. */
  rounds: Rounds
  /** The side of the current partition, 0 or 1, that the server is on. */
  side: number
}

export interface SimulatedWorld {
  readonly config: SimulationConfig
  readonly constants: Constants
  readonly rules: Rules
  readonly nodes: readonly SimulatedServer[]
  readonly byId: ReadonlyMap<ServerId, SimulatedServer>
  readonly queue: EventQueue<SimulationEvent>
  readonly rng: Rng
  readonly stats: MutableStats
  readonly clients: readonly SimulatedClient[]
  /** Adds a client operation to the history. */
  readonly record: (operation: ClientOperation) => void
  /** The current virtual time. */
  nowUs: number
  partitioned: boolean
  /** The membership that the administrator wants, or null if no change is wanted. */
  target: TargetMembership | null
}

const newNode = (constants: Constants, id: ServerId): SimulatedServer => ({
  id,
  server: initialServer(constants, id),
  disk: emptyDisk(constants),
  up: true,
  incarnation: 0,
  electionDeadlineUs: 0,
  leaderContactDeadlineUs: 0,
  leaderContactCheckPending: false,
  lastResponseUs: new Map(),
  transferDeadlineUs: 0,
  leaseDeadlineUs: 0,
  lastWriteEndUs: 0,
  unacknowledged: null,
  pending: noPendingRequests(),
  rounds: new Map(),
  side: 0,
})

/** Returns a new cluster at time 0. No timers are running yet. */
export const newWorld = (
  config: SimulationConfig,
  rules: Rules,
  record: SimulatedWorld['record'],
): SimulatedWorld => {
  const constants = constantsOf(config)
  const nodes = constants.servers.map((id) => newNode(constants, id))
  return {
    config,
    constants,
    rules,
    nodes,
    byId: new Map(nodes.map((node) => [node.id, node])),
    queue: newEventQueue(),
    rng: newRng(config.seed),
    stats: { ...emptyStats },
    clients: newClients(config.clients, constants.initialVoters),
    record,
    nowUs: 0,
    partitioned: false,
    target: null,
  }
}

/** Returns the simulated server with the given ID. Throws if there is no such server. */
export const nodeOf = (world: SimulatedWorld, id: ServerId): SimulatedServer =>
  world.byId.get(id) ?? invariantViolated(`unknown server ${id}`)
