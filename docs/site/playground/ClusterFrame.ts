/**
 * The display model for one animation frame of a cluster, shared by the playground, the trace
 * viewer, and the live dashboard. Unknown values are null.
 */
import { toEntries } from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { isConfirmed } from '../../../src/raft/ReadIndex.ts'
import type { Index, ServerId, Term } from '../../../src/raft/Scalars.ts'
import type { Constants } from '../../../src/raft/Constants.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import type { Partition } from '../../../src/sim/scenario/Partition.ts'
import { showMessage } from '../../../src/trace/RaftValues.ts'
import { type Flight, timeoutFractionLeft, visibleMessagesAt } from './Timeline.ts'
import {
  type DisplayEntry,
  boxOf,
  membershipOf,
  roleOf,
  runningServers,
  showRole,
  type DisplayRole,
  captionOf,
} from './Display.ts'
import { momentOf, type Player } from './Player.ts'

export interface ServerFrame {
  readonly role: DisplayRole | null
  /** A short label for the role, such as "leader". */
  readonly roleLabel: string
  /** The number of votes or pre-votes that the server has collected, if it is campaigning. */
  readonly votes?: number
  readonly term: Term | null
  /** The number of entries that precede `log`. They are drawn as a single box. */
  readonly entriesBefore: Index
  readonly log: readonly DisplayEntry[]
  /** The remaining fraction of the election timeout, or null if no timer is displayed. */
  readonly timeLeft: number | null
}

/** The parts of a message's appearance that do not change while the message travels. */
export interface MessageLabel {
  readonly source: ServerId
  readonly dest: ServerId
  readonly term: Term | null
  readonly caption: string
  readonly isResponse: boolean
  readonly description: string
}

/** Any further messages share lanes, so that the servers stay on the screen. */
export const MAX_LANES = 12

export interface MessageSprite<Handle> extends MessageLabel {
  /** Identifies the message when the user selects it. */
  readonly handle: Handle
  /** The row in which the message travels, counted from 0. */
  readonly lane: number
  /** The position between the sender (0) and the recipient (1). */
  readonly progress: number
  /** Falls from 1 to 0 after the message is lost. */
  readonly opacity: number
  /** True if the run has not yet delivered or dropped the message. */
  readonly isInFlight: boolean
}

/** A variable that is displayed below the servers. */
export interface VariableRow {
  readonly name: string
  /** The value in each server's column. A server without a value has no key. */
  readonly values: ReadonlyMap<ServerId, string | number>
}

export interface ClusterFrame<Handle> {
  readonly servers: ReadonlyMap<ServerId, ServerFrame>
  readonly messages: readonly MessageSprite<Handle>[]
  readonly variables: readonly VariableRow[]
  readonly partition: Partition
}

export const labelOf = (m: Message): MessageLabel => ({
  source: m.source,
  dest: m.dest,
  term: m.term,
  caption: captionOf(m),
  isResponse: m.type.endsWith('Response'),
  description: `${m.source} → ${m.dest}: ${showMessage(m)}`,
})

const serverFrameOf = (
  player: Player,
  id: ServerId,
): readonly (readonly [ServerId, ServerFrame])[] => {
  const moment = momentOf(player)
  const node = moment.cluster.nodes[id]
  if (node === undefined) return []
  const { server, up } = node
  const role = roleOf(node)
  const entriesBefore = server.snapshot.lastIncludedIndex
  const frame = {
    role,
    roleLabel: showRole(role),
    term: server.currentTerm,
    entriesBefore,
    ...(up && 'votesGranted' in server.role && { votes: server.role.votesGranted.length }),
    log: toEntries(server.log).map((entry, k) =>
      boxOf(moment, server, entry, entriesBefore + k + 1),
    ),
    timeLeft:
      up && role !== 'Leader' ? timeoutFractionLeft(player.timeline, id, player.timeMs) : null,
  }
  return [[id, frame]]
}

const PROGRESS_VARIABLES = ['nextIndex', 'matchIndex'] as const

/**
 * Returns each leader's nextIndex and matchIndex, with each value in the column of the peer that it
 * describes. Returns empty rows if there is no leader, so that the logs below them do not move.
 */
const progressRows = (cluster: Cluster): readonly VariableRow[] => {
  const rows = runningServers(cluster).flatMap(({ id, role }) =>
    role._tag === 'Leader'
      ? PROGRESS_VARIABLES.map((name) => ({
          name: `${id}’s ${name}`,
          values: new Map(Object.entries(role[name])),
        }))
      : [],
  )
  return rows.length > 0 ? rows : PROGRESS_VARIABLES.map((name) => ({ name, values: new Map() }))
}

/** Returns each leader's configuration if membership can change, laid out like `progressRows`. */
const configurationRows = (cluster: Cluster): readonly VariableRow[] => {
  const { constants } = cluster
  if (!constants.options.JointConsensus && !constants.options.SingleServerChanges) return []
  const rows = runningServers(cluster)
    .filter(({ role }) => role._tag === 'Leader')
    .map((leader) => ({
      name: `${leader.id}’s config`,
      values: new Map(
        constants.servers.map((id) => [id, membershipOf(configurationOf(constants, leader), id)]),
      ),
    }))
  return rows.length > 0 ? rows : [{ name: 'config', values: new Map() }]
}

const leaseOf = (constants: Constants, server: Server): string => {
  const { role } = server
  if (role._tag !== 'Leader') return '–'
  if (role.leaseWindow === 'Open') return isConfirmed(constants, server, role) ? 'held' : 'pending'
  return role.leaseWindow === 'GivenUp' ? 'given up' : 'none'
}

const leaseRow = (cluster: Cluster): VariableRow => ({
  name: 'lease',
  values: new Map(
    runningServers(cluster).map((server) => [server.id, leaseOf(cluster.constants, server)]),
  ),
})

const variablesOf = (cluster: Cluster): readonly VariableRow[] => [
  {
    name: 'votedFor',
    values: new Map(
      Object.values(cluster.nodes).map(({ server }) => [server.id, server.votedFor ?? 'none']),
    ),
  },
  {
    name: 'commitIndex',
    values: new Map(runningServers(cluster).map(({ id, commitIndex }) => [id, commitIndex])),
  },
  ...progressRows(cluster),
  ...configurationRows(cluster),
  ...(cluster.constants.options.LeaseRead ? [leaseRow(cluster)] : []),
]

export const frameOf = (player: Player): ClusterFrame<Flight> => ({
  servers: new Map(
    player.run[0].cluster.constants.servers.flatMap((id) => serverFrameOf(player, id)),
  ),
  messages: visibleMessagesAt(player.timeline, player.timeMs).map(
    ({ flight, progress, opacity }) => ({
      ...labelOf(flight.message),
      handle: flight,
      lane: flight.lane,
      progress,
      opacity,
      isInFlight: flight.endsAtMs === null || player.timeMs < flight.endsAtMs,
    }),
  ),
  variables: variablesOf(momentOf(player).cluster),
  partition: momentOf(player).cluster.partition,
})

/**
 * Returns the last log index of each row in which the logs are drawn side by side. A row covers
 * several indexes if no server displays the entries at those indexes.
 */
export const logRowsOf = (servers: readonly ServerFrame[]): readonly Index[] => {
  const indexes = servers.flatMap(({ entriesBefore, log }) => [
    entriesBefore,
    ...log.map((_, k) => entriesBefore + k + 1),
  ])
  return [...new Set(indexes)].filter((index) => index > 0).toSorted((a, b) => a - b)
}
