/** All that a simulated cluster consists of at one time. What is mutable here lives inside one run. */
import { emptyDisk, initialServer } from '../raft/Disk.ts'
import { brokenInvariant } from '../raft/Invariant.ts'
import type { AppendEntriesRequest, Message } from '../raft/Message.ts'
import type { Rules } from '../raft/Actions.ts'
import type { Constants, Disk, Server, ServerId, Term } from '../raft/Server.ts'
import type { Goal } from './Administration.ts'
import { type EventQueue, agenda } from './Agenda.ts'
import type { Rounds } from './CatchUp.ts'
import { type Client, type ClientHappening, newClients } from './Clients.ts'
import { type Config, constantsOf } from './Config.ts'
import { type ClientRequest, type PendingRequests, emptyDesk } from './Desk.ts'
import { type Rng, diceOf } from './Dice.ts'
import type { Operation } from './History.ts'
import { emptyTally, type Keeping } from './Tally.ts'

/** It is of one life of its server: what was set before a crash does not fire after it. */
export type Timer =
  | {
      readonly _tag: 'ElectionTimer' | 'LeaderContactTimer'
      readonly id: ServerId
      readonly life: number
    }
  | {
      readonly _tag: 'HeartbeatTimer' | 'QuorumContactTimer' | 'TransferTimer' | 'LeaseTimer'
      readonly id: ServerId
      readonly life: number
      /** Of the leadership that it belongs to. */
      readonly term: Term
    }

export type Happening =
  | Timer
  | ClientHappening
  | {
      readonly _tag: 'ClientArrival'
      readonly request: ClientRequest
      readonly dest: ServerId
    }
  | { readonly _tag: 'Arrival'; readonly message: Message }
  | { readonly _tag: 'Request' | 'Read' | 'Transfer' | 'Change' }
  | { readonly _tag: 'Restart'; readonly id: ServerId }
  /** A write that began in this life of the server is done. */
  | { readonly _tag: 'Written'; readonly id: ServerId; readonly life: number }
  | { readonly _tag: 'Heal' }

/** One machine: what is on its disk, and the server that runs on it unless it is down. */
export interface SimulatedServer {
  readonly id: ServerId
  server: Server
  disk: Disk
  up: boolean
  /** How often it has crashed. */
  life: number
  electionDeadline: number
  /** When it will have heard from no leader for the minimum election timeout. */
  leaderContactDeadline: number
  /** Whether a timer is set that looks at it. */
  awaitsLeader: boolean
  /** When each of the others last answered it as a leader, or was given time to. */
  readonly answers: Map<ServerId, number>
  transferDeadline: number
  /** When its latest lease is over. */
  leaseDeadline: number
  /** When the last write is done that it has begun. */
  lastWrite: number
  unacknowledged: AppendEntriesRequest | null
  desk: PendingRequests
  /** Of its leadership. */
  rounds: Rounds
  /** Which side of a partition it is on. */
  side: number
}

export interface World {
  readonly config: Config
  readonly constants: Constants
  readonly rules: Rules
  readonly nodes: readonly SimulatedServer[]
  readonly byId: ReadonlyMap<ServerId, SimulatedServer>
  readonly agenda: EventQueue<Happening>
  readonly dice: Rng
  readonly tally: Keeping
  readonly clients: readonly Client[]
  /** Takes note of what a client saw. */
  readonly record: (operation: Operation) => void
  /** In microseconds. */
  now: number
  partitioned: boolean
  /** What the members are to be; null: as they are. */
  goal: Goal | null
}

const newNode = (constants: Constants, id: ServerId): SimulatedServer => ({
  id,
  server: initialServer(constants, id),
  disk: emptyDisk(constants),
  up: true,
  life: 0,
  electionDeadline: 0,
  leaderContactDeadline: 0,
  awaitsLeader: false,
  answers: new Map(),
  transferDeadline: 0,
  leaseDeadline: 0,
  lastWrite: 0,
  unacknowledged: null,
  desk: emptyDesk(),
  rounds: new Map(),
  side: 0,
})

export const newWorld = (config: Config, rules: Rules, record: World['record']): World => {
  const constants = constantsOf(config)
  const nodes = constants.servers.map((id) => newNode(constants, id))
  return {
    config,
    constants,
    rules,
    nodes,
    byId: new Map(nodes.map((node) => [node.id, node])),
    agenda: agenda(),
    dice: diceOf(config.seed),
    tally: { ...emptyTally },
    clients: newClients(config.clients, constants.initialVoters),
    record,
    now: 0,
    partitioned: false,
    goal: null,
  }
}

export const nodeOf = (world: World, id: ServerId): SimulatedServer =>
  world.byId.get(id) ?? brokenInvariant(`no server ${id}`)
