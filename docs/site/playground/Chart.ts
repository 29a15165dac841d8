/** Converts a playground run into a message sequence chart with one step per moment. */
import type { ServerId, Term } from '../../../src/raft/Scalars.ts'
import type { SequenceChart, StepRange } from '../../../src/report/ChartLayout.ts'
import { type DisplayRole, roleOf } from './Display.ts'
import { narrationOf, type Player } from './Player.ts'

/** One row of a chart. */
export interface ChartStep {
  /** The step number or trace line number to display. */
  readonly number: number
  readonly label: string
  /** The server whose state the step changes, if any. */
  readonly server: ServerId | undefined
  /** True if something goes wrong in this step. */
  readonly isError: boolean
  /** Each server's status after the step. Unknown roles and terms are null. */
  readonly statuses: ReadonlyMap<
    ServerId,
    { readonly role: DisplayRole | null; readonly term: Term | null }
  >
}

export interface LabeledChart extends SequenceChart {
  readonly stepAt: (step: number) => ChartStep
}

const stepOf = ({ run }: Player, step: number): ChartStep => {
  const [moment = run[0], before = moment] = [run[step], run[step - 1]]
  const nodes = Object.values(moment.cluster.nodes)
  const [summary = 'no change'] = narrationOf(moment)
  return {
    number: step,
    // Keep a message's type, and omit its fields.
    label: summary.replace(/(: [^,]*), term .*/, '$1'),
    server: nodes.find((node) => node !== before.cluster.nodes[node.server.id])?.server.id,
    isError: moment.violated.length > before.violated.length,
    statuses: new Map(
      nodes.map((node) => [node.server.id, { role: roleOf(node), term: node.server.currentTerm }]),
    ),
  }
}

/** Returns the chart of a player's run. A crashed server has the role Down. */
export const chartOf = (player: Player): LabeledChart => ({
  servers: player.run[0].cluster.constants.servers,
  messages: player.timeline.flights.map(
    ({ message: { source, dest }, sentIndex, receivedIndex }) => ({
      from: source,
      to: dest,
      sentAt: sentIndex,
      ...(receivedIndex !== null && { receivedAt: receivedIndex }),
    }),
  ),
  downtimes: [],
  stepAt: (step) => stepOf(player, step),
})

/** A chart with this many rows fits on one screen. */
const MAX_STEPS = 14

/** Returns the steps to draw, centered on `step` as far as the range from 0 to `last` allows. */
export const windowAround = (step: number, last: number): StepRange => {
  const start = Math.max(0, Math.min(step - MAX_STEPS / 2, last + 1 - MAX_STEPS))
  return { start, end: Math.min(start + MAX_STEPS, last + 1) }
}
