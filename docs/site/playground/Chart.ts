/** Converts a playground run into a message sequence chart with one step per moment. */
import type { ServerId, Term } from '../../../src/raft/Server.ts'
import type { ChartMessage, SequenceChart, StepRange } from '../../../src/report/ChartLayout.ts'
import type { DisplayRole } from './Display.ts'
import type { Player } from './Player.ts'

/** A chart that is colored by term. Unknown roles and terms are null. */
export interface TermChart extends SequenceChart<ChartMessage & { readonly term: Term | null }> {
  readonly statusAt: (
    step: number,
  ) => ReadonlyMap<ServerId, { readonly role: DisplayRole | null; readonly term: Term | null }>
}

/** Returns the chart of a player's run. `statusAt` reports a crashed server by the role Down. */
export const chartOf = ({ run, timeline }: Player): TermChart => ({
  servers: run[0].cluster.constants.servers,
  messages: timeline.flights.map(
    ({ message: { source, dest, term }, sentIndex, receivedIndex }) => ({
      ...{ from: source, to: dest, term, sentAt: sentIndex },
      ...(receivedIndex !== null && { receivedAt: receivedIndex }),
    }),
  ),
  downtimes: [],
  statusAt: (step) =>
    new Map(
      Object.values(run[step]?.cluster.nodes ?? {}).map(({ server, up }) => [
        server.id,
        { role: up ? server.role._tag : 'Down', term: server.currentTerm },
      ]),
    ),
})

/** More steps than this would be too narrow to distinguish on a phone. */
const MAX_STEPS = 40

/** Returns the steps to draw, centered on `step` as far as the range from 0 to `last` allows. */
export const windowAround = (step: number, last: number): StepRange => {
  const start = Math.max(0, Math.min(step - MAX_STEPS / 2, last + 1 - MAX_STEPS))
  return { start, end: Math.min(start + MAX_STEPS, last + 1) }
}
