/** Draws a cluster's logs at several points in time, in the style of the paper's Figures 6 to 8. */
import { type Log, isConfigurationEntry, toEntries } from '../../src/raft/Log.ts'
import type { Cluster } from '../../src/sim/scenario/Cluster.ts'
import { type DiagramEntry, boxesAt, PHONE_WIDTH, svgOf, textAt, widthOf } from './Svg.ts'

export interface Panel {
  readonly title: string
  readonly cluster: Cluster
}

const BOX = 24
const ROW = 32
const TOP = 40
const GAP = 24

const boxesOf = (log: Log): readonly DiagramEntry[] =>
  toEntries(log).map((entry) => ({ term: entry.term, membership: isConfigurationEntry(entry) }))

const namesWidth = ({ cluster }: Panel): number =>
  Math.max(...cluster.constants.servers.map((id) => widthOf(id, 'note'))) + 26

const widthOfPanel = (panel: Panel): number => {
  const { nodes } = panel.cluster
  const longest = Math.max(...Object.values(nodes).map(({ server }) => boxesOf(server.log).length))
  return Math.max(namesWidth(panel) + longest * BOX, widthOf(panel.title, 'note')) + GAP
}

const drawPanel = (panel: Panel, left: number, top: number): string => {
  const { constants, nodes } = panel.cluster
  const rows = constants.servers.map((id, k) => {
    const node = nodes[id]
    if (node === undefined) return ''
    const { server, up } = node
    const y = top + TOP + k * ROW
    const width = widthOf(id, 'note') + 12
    const isLeader = up && server.role._tag === 'Leader'
    const pill = `<rect class="leads" x="${left}" y="${y}" width="${width}" height="${BOX}" rx="12"/>`
    const name = textAt(left + width / 2, y + 16, id, 'note', 'middle')
    const log = boxesAt(left + namesWidth(panel), y, BOX, boxesOf(server.log))
    return `<g${up ? '' : ' class="gone"'}>${isLeader ? pill : ''}${name}${log}</g>`
  })
  return [textAt(left, top + 26, panel.title, 'note'), ...rows].join('\n  ')
}

/**
 * Returns an SVG with the panels side by side, wrapped to fit a phone. Leaders are circled and
 * crashed servers are faded.
 */
export const drawLogs = (panels: readonly Panel[], title: string): string => {
  const width = Math.max(...panels.map(widthOfPanel))
  const height =
    TOP + ROW * Math.max(...panels.map(({ cluster }) => cluster.constants.servers.length))
  const columns = Math.min(panels.length, Math.max(1, Math.round(PHONE_WIDTH / width)))
  return svgOf(
    title,
    { width: columns * width - GAP + 24, height: Math.ceil(panels.length / columns) * height },
    panels.map((panel, k) =>
      drawPanel(panel, 12 + (k % columns) * width, Math.floor(k / columns) * height),
    ),
  )
}
