/** Renders the HTML report's message sequence chart, with one row per step from top to bottom. */
import type { RecentHistory } from '../../check/RecentHistory.ts'
import { type Downtime, layOutChart } from '../ChartLayout.ts'
import { element, type Markup } from '../Markup.ts'
import type { MarkedSteps } from './StepMarks.ts'

/** The height in pixels of a row, both in the chart and in the list of steps next to it. */
export const ROW = 28
const MARGIN = 34

/** Returns the distance between lanes in pixels, which shrinks as the cluster grows. */
export const laneWidth = (servers: number): number => Math.max(44, Math.min(90, 260 / servers))

export const chartWidth = (servers: number): number =>
  2 * MARGIN + (servers - 1) * laneWidth(servers)

export const laneAt = (servers: number, lane: number): number => MARGIN + lane * laneWidth(servers)

/** Returns the y coordinate of a row's center, or 0 (the top of the chart) for a negative row. */
const y = (row: number): number => Math.max(0, (row + 0.5) * ROW)

/**
 * Returns CSS classes that associate a shape with the given steps, so that the shape is highlighted
 * when one of those steps is selected.
 */
const stepClasses = (...steps: readonly (number | undefined)[]): string =>
  steps.flatMap((step) => (step === undefined ? [] : [` of${step}`])).join('')

/**
 * Draws an arrow that stops short of its target, so that the step's dot does not hide the
 * arrowhead.
 */
const arrow = (x1: number, y1: number, x2: number, y2: number, name: string): Markup => {
  const length = Math.hypot(x2 - x1, y2 - y1)
  const gap = 7
  const [dx, dy] = [((x2 - x1) * gap) / length, ((y2 - y1) * gap) / length]
  const [ex, ey] = [x2 - dx, y2 - dy]
  const head = `M${(ex - dx - dy * 0.6).toFixed(1)} ${(ey - dy + dx * 0.6).toFixed(1)}L${ex.toFixed(1)} ${ey.toFixed(1)}L${(ex - dx + dy * 0.6).toFixed(1)} ${(ey - dy - dx * 0.6).toFixed(1)}`
  const line = `M${x1} ${y1.toFixed(1)}L${ex.toFixed(1)} ${ey.toFixed(1)}`
  return element('path', { class: name, d: `${line}${head}` })
}

/** Draws a message that was never received as a short line that ends in a cross. */
const stub = (x1: number, y1: number, direction: number, name: string): Markup => {
  const end = x1 + direction * 20
  const cross = `M${end - 3} ${y1 + 5}l6 6m0 -6l-6 6`
  return element('path', { class: `${name} lost`, d: `M${x1} ${y1}L${end} ${y1 + 8}${cross}` })
}

/**
 * Returns each server's downtimes. Traces do not log crashes, so a downtime spans from the server's
 * previous step to its restart.
 */
const downtimesOf = ({ steps }: RecentHistory): readonly Downtime[] =>
  steps.flatMap(({ server, actions }, end) => {
    if (!actions.includes('Restart')) return []
    const start = steps.slice(0, end).findLastIndex((step) => step.server === server)
    return [{ server, start, end }]
  })

/** Returns the chart as SVG. Screen readers skip it and use the list of steps instead. */
export const chart = (recent: RecentHistory, { marks }: MarkedSteps): Markup => {
  const { servers, steps, messages } = recent
  const { lanes, arrows, stubs } = layOutChart(
    { servers, messages, downtimes: downtimesOf(recent) },
    { start: 0, end: steps.length },
  )
  const x = (lane: number): number => laneAt(servers.length, lane)
  const height = steps.length * ROW
  return element(
    'svg',
    { class: 'chart', 'aria-hidden': 'true', width: chartWidth(servers.length), height },
    ...lanes.flatMap(({ downtimes }, lane) => [
      element('path', { class: 'lane', d: `M${x(lane)} 0V${height}` }),
      ...downtimes.map(({ start, end }) =>
        element('path', { class: 'down', d: `M${x(lane)} ${y(start)}V${y(end)}` }),
      ),
    ]),
    ...arrows.map(({ fromLane, toLane, sentAt, receivedAt, message }) => {
      const name = `message${stepClasses(message.sentAt, receivedAt)}`
      return arrow(x(fromLane), y(sentAt), x(toLane), y(receivedAt), name)
    }),
    ...stubs.map(({ fromLane, sentAt, direction }) =>
      stub(x(fromLane), y(sentAt), direction, `message${stepClasses(sentAt)}`),
    ),
    ...steps.map(({ server, actions }, row) => {
      const isWrong = marks[row]?.[0]?.severity === 'failed'
      const kind = isWrong ? 'wrong' : actions.includes('Restart') ? 'restart' : 'dot'
      const center = { cx: x(servers.indexOf(server)), cy: y(row) }
      return element('circle', { class: `${kind}${stepClasses(row)}`, ...center, r: 4 })
    }),
  )
}
