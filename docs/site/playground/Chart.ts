/** A run as a chart of its messages: a lane for each server, and a column for each moment. */
import type { ServerId, Term } from '../../../src/raft/Server.ts'
import type { RoleName } from './Look.ts'
import type { Player } from './Player.ts'

/** What nobody knows is null. */
export interface Standing {
  readonly role: RoleName | null
  readonly term: Term | null
}

/** Moments are given by their numbers. */
export interface Arrow {
  readonly source: ServerId
  readonly dest: ServerId
  readonly term: Term | null
  readonly sent: number
  /** null: it is lost, or still on its way. */
  readonly received: number | null
}

export interface Chart {
  readonly servers: readonly ServerId[]
  readonly standingAt: (number: number) => ReadonlyMap<ServerId, Standing>
  readonly arrows: readonly Arrow[]
}

export const chartOf = ({ run, film }: Player): Chart => ({
  servers: run[0].stage.constants.servers,
  standingAt: (number) =>
    new Map(
      Object.values(run[number]?.stage.machines ?? {}).map(({ server, up }) => [
        server.id,
        { role: up ? server.role._tag : 'Down', term: server.currentTerm },
      ]),
    ),
  arrows: film.flights.map(({ message: { source, dest, term }, sent, received }) => ({
    ...{ source, dest, term, sent, received },
  })),
})

/** More moments than these cannot be told apart on a phone. */
const MOST = 40

/** The moments that are drawn: those around the one that is seen. */
export const around = (number: number, last: number): readonly number[] => {
  const first = Math.max(0, Math.min(number - MOST / 2, last + 1 - MOST))
  return Array.from({ length: Math.min(MOST, last + 1) }, (_, k) => first + k)
}
