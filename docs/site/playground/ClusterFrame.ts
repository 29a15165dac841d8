/**
 * The display model for one animation frame of a cluster, shared by the playground, the trace
 * viewer, and the live dashboard. Unknown values are null.
 */
import { toEntries } from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { Index, ServerId, Term } from '../../../src/raft/Server.ts'
import { showMessage } from '../../../src/sim/scenario/show.ts'
import { type Flight, timeoutFractionLeft, visibleMessagesAt } from './Timeline.ts'
import {
  type DisplayEntry,
  boxOf,
  roleLabelOf,
  type DisplayRole,
  type MessageIcon,
  iconOf,
} from './Display.ts'
import { momentOf, type Player } from './Player.ts'

export interface ServerFrame {
  readonly role: DisplayRole | null
  /** A short label for the role, such as "leader" or "2 votes". */
  readonly roleLabel: string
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
  readonly icon: MessageIcon
  readonly description: string
}

export interface MessageSprite<Handle> extends MessageLabel {
  /** Identifies the message when the user selects it. */
  readonly handle: Handle
  /** The position between the sender (0) and the recipient (1). */
  readonly progress: number
  /** Falls from 1 to 0 after the message is lost. */
  readonly opacity: number
  /** True if the run has not yet delivered or dropped the message. */
  readonly isInFlight: boolean
}

export interface ClusterFrame<Handle> {
  readonly servers: ReadonlyMap<ServerId, ServerFrame>
  readonly messages: readonly MessageSprite<Handle>[]
}

export const labelOf = (m: Message): MessageLabel => ({
  ...{ source: m.source, dest: m.dest, term: m.term, icon: iconOf(m) },
  description: `${m.source} → ${m.dest}: ${showMessage(m)}`,
})

const serverFrameOf = (
  player: Player,
  id: ServerId,
): readonly (readonly [ServerId, ServerFrame])[] => {
  const { cluster, history } = momentOf(player)
  const node = cluster.nodes[id]
  if (node === undefined) return []
  const { server, up } = node
  const role: DisplayRole = up ? server.role._tag : 'Down'
  const entriesBefore = server.snapshot.lastIncludedIndex
  const frame = {
    ...{ role, roleLabel: roleLabelOf(cluster, id), term: server.currentTerm, entriesBefore },
    log: toEntries(server.log).map((entry, k) => boxOf(history, entry, entriesBefore + k + 1)),
    timeLeft:
      up && role !== 'Leader' ? timeoutFractionLeft(player.timeline, id, player.timeMs) : null,
  }
  return [[id, frame]]
}

export const frameOf = (player: Player): ClusterFrame<Flight> => ({
  servers: new Map(
    player.run[0].cluster.constants.servers.flatMap((id) => serverFrameOf(player, id)),
  ),
  messages: visibleMessagesAt(player.timeline, player.timeMs).map(
    ({ flight, progress, opacity }) => ({
      ...labelOf(flight.message),
      ...{ handle: flight, progress, opacity, isInFlight: flight.endsAtMs === null },
    }),
  ),
})
