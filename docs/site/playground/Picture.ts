/** A cluster at one time, as it is drawn: that of a player, or of a trace. What nobody knows is null. */
import { toEntries } from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { Index, ServerId, Term } from '../../../src/raft/Server.ts'
import { showMessage } from '../../../src/sim/scenario/show.ts'
import { type Flight, patienceLeft, seenAt } from './Film.ts'
import { type Box, boxOf, roleOf, type RoleName, type Sign, signOf } from './Look.ts'
import { momentOf, type Player } from './Player.ts'

export interface Face {
  readonly role: RoleName | null
  /** The same in a word or two. */
  readonly does: string
  readonly term: Term | null
  /** So many entries are not shown one by one. */
  readonly entriesBefore: Index
  readonly log: readonly Box[]
  /** How much is left of its election timeout, between 0 and 1; null: it has none that is known. */
  readonly patience: number | null
}

/** What a message is seen to be. */
export interface Label {
  readonly source: ServerId
  readonly dest: ServerId
  readonly term: Term | null
  readonly sign: Sign
  readonly says: string
}

export interface Parcel<Flying> extends Label {
  /** What it is to whoever draws it. */
  readonly of: Flying
  /** Between 0, where it was sent, and 1, where it is bound for. */
  readonly place: number
  /** Between 0 and 1: how much of it is left, when it is lost. */
  readonly strength: number
  /** It waits to be received. */
  readonly isOpen: boolean
}

export interface Picture<Flying> {
  readonly faces: ReadonlyMap<ServerId, Face>
  readonly parcels: readonly Parcel<Flying>[]
}

export const labelOf = (m: Message): Label => ({
  ...{ source: m.source, dest: m.dest, term: m.term, sign: signOf(m) },
  says: `${m.source} → ${m.dest}: ${showMessage(m)}`,
})

const faceOf = (player: Player, id: ServerId): readonly (readonly [ServerId, Face])[] => {
  const { stage, past } = momentOf(player)
  const machine = stage.machines[id]
  if (machine === undefined) return []
  const { server, up } = machine
  const role: RoleName = up ? server.role._tag : 'Down'
  const entriesBefore = server.snapshot.lastIncludedIndex
  const face = {
    ...{ role, does: roleOf(stage, id), term: server.currentTerm, entriesBefore },
    log: toEntries(server.log).map((entry, k) => boxOf(past, entry, entriesBefore + k + 1)),
    patience: up && role !== 'Leader' ? patienceLeft(player.film, id, player.time) : null,
  }
  return [[id, face]]
}

export const pictureOf = (player: Player): Picture<Flight> => ({
  faces: new Map(player.run[0].stage.constants.servers.flatMap((id) => faceOf(player, id))),
  parcels: seenAt(player.film, player.time).map(({ flight, place, strength }) => ({
    ...labelOf(flight.message),
    ...{ of: flight, place, strength, isOpen: flight.endsAt === null },
  })),
})
