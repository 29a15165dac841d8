/** Draws the logs of a cluster at some moments, as the paper does in its Figures 6 to 8. */
import { type Log, isConfigurationEntry, toEntries } from '../../src/raft/Log.ts'
import type { Cluster } from '../../src/sim/scenario/Stage.ts'
import { type Box, boxesAt, svgOf, textAt, widthOf } from './Svg.ts'

export interface Panel {
  readonly title: string
  readonly stage: Cluster
}

const BOX = 24
const ROW = 32
const TOP = 40
const GAP = 34

const boxesOf = (log: Log): readonly Box[] =>
  toEntries(log).map((entry) => ({ term: entry.term, membership: isConfigurationEntry(entry) }))

const namesWidth = ({ stage }: Panel): number =>
  Math.max(...stage.constants.servers.map((id) => widthOf(id, 'note'))) + 26

const widthOfPanel = (panel: Panel): number => {
  const { machines } = panel.stage
  const longest = Math.max(
    ...Object.values(machines).map(({ server }) => boxesOf(server.log).length),
  )
  return Math.max(namesWidth(panel) + longest * BOX, widthOf(panel.title, 'note')) + GAP
}

const drawPanel = (panel: Panel, left: number): string => {
  const { constants, machines } = panel.stage
  const rows = constants.servers.map((id, k) => {
    const machine = machines[id]
    if (machine === undefined) return ''
    const { server, up } = machine
    const y = TOP + k * ROW
    const width = widthOf(id, 'note') + 12
    const leads = up && server.role._tag === 'Leader'
    const pill = `<rect class="leads" x="${left}" y="${y}" width="${width}" height="${BOX}" rx="12"/>`
    const name = textAt(left + width / 2, y + 16, id, 'note', 'middle')
    const log = boxesAt(left + namesWidth(panel), y, BOX, boxesOf(server.log))
    return `<g${up ? '' : ' class="gone"'}>${leads ? pill : ''}${name}${log}</g>`
  })
  return [textAt(left, 22, panel.title, 'note'), ...rows].join('\n  ')
}

/** The text of an SVG file: the panels side by side. Who leads is ringed, who is down is pale. */
export const drawLogs = (panels: readonly Panel[], title: string): string => {
  const widths = panels.map(widthOfPanel)
  const lefts = widths.map((_, k) => widths.slice(0, k).reduce((sum, width) => sum + width, 12))
  const rows = Math.max(...panels.map(({ stage }) => stage.constants.servers.length))
  const right = widths.reduce((sum, width) => sum + width, 12) - GAP + 12
  return svgOf(
    title,
    { left: 0, right, height: TOP + rows * ROW },
    panels.map((panel, k) => drawPanel(panel, lefts[k] ?? 0)),
  )
}
