/**
 * Renders a scenario's message sequence chart as SVG. An arrow slopes down next to its sender and
 * then runs horizontally along the row in which it is received. Each row has only one event, so
 * arrows do not pass through other servers' events, and their labels do not overlap.
 */
import type { ChartArrow, ChartLane, ChartStub } from '../../src/report/ChartLayout.ts'
import type { ChartNote, ScenarioChart } from './Chart.ts'
import { type Anchor, boxesAt, svgOf, textAt, widthOf } from './Svg.ts'

// All dimensions are in pixels.
const LANE = 172
const MARGIN = 30
const TOP = 58
const ROW = 35
/** The horizontal extent of an arrow's sloped part. */
const SLOPE = 34
const STUB = 18
const BOX = 15

const x = (lane: number): number => MARGIN + lane * LANE
const y = (row: number): number => TOP + (row + 0.75) * ROW

const drawArrow = (arrow: ChartArrow): string => {
  const { fromLane, toLane, direction: side, sentAt, receivedAt, message } = arrow
  const [x1, y1, y2] = [x(fromLane), y(sentAt), y(receivedAt)]
  const corner = x1 + side * SLOPE
  const end = x(toLane) - side * 4
  const steep = Math.hypot(SLOPE, y2 - y1) / 10
  const before = `${(corner - (side * SLOPE) / steep).toFixed(1)} ${(y2 - (y2 - y1) / steep).toFixed(1)}`
  const path = `M${x1} ${y1}L${before}Q${corner} ${y2} ${corner + side * 8} ${y2}H${end}`
  const head = `M${end - side * 7} ${y2 - 4}L${end} ${y2}L${end - side * 7} ${y2 + 4}z`
  const level = Math.abs(toLane - fromLane) === 1 ? LANE - SLOPE : LANE
  const middle = x(toLane) - side * (level / 2)
  return [
    `<path class="arrow" d="${path}"/><path class="event" d="${head}"/>`,
    textAt(middle, y2 - 4, message.label ?? '', 'label halo', 'middle'),
  ].join('')
}

const drawStub = ({
  fromLane,
  direction: side,
  sentAt,
  recipients,
  message,
}: ChartStub): string => {
  const [x1, y1] = [x(fromLane), y(sentAt)]
  const end = x1 + side * STUB
  const label = `${message.label ?? ''}, to ${recipients.join(', ')}`
  const anchor = side > 0 ? 'start' : 'end'
  return [
    `<line class="lost" x1="${x1}" y1="${y1}" x2="${end}" y2="${y1 + 10}"/>`,
    textAt(end + side * 5, y1 + 16, '×', 'cross halo', 'middle'),
    textAt(end + side * 13, y1 + 15, label, 'label halo', anchor),
  ].join('')
}

/** Returns a note's side of its lane, -1 for left or 1 for right, avoiding the incoming arrow. */
const sideOf = ({ lane, row }: ChartNote, { arrows, lanes }: ScenarioChart): number => {
  if (lane === 0) return -1
  if (lane === lanes.length - 1) return 1
  const arrived = arrows.find(({ receivedAt }) => receivedAt === row)
  return arrived === undefined || arrived.fromLane < lane ? 1 : -1
}

/** Returns how far a note extends horizontally from its server's vertical line, in pixels. */
const lengthOf = ({ text, log }: ChartNote): number =>
  16 + widthOf(text, 'note') + log.length * BOX + 6

const drawNote = (note: ChartNote, chart: ScenarioChart): string => {
  const { lane, row, text, isCrash, log } = note
  const side = sideOf(note, chart)
  const anchor: Anchor = side > 0 ? 'start' : 'end'
  const boxes = log.length * BOX
  const gap = boxes === 0 ? 9 : 15
  const left = side > 0 ? x(lane) + 9 : x(lane) - 9 - boxes
  const cross = isCrash ? textAt(x(lane), y(row) + 5, '×', 'cross halo', 'middle') : ''
  return [
    boxesAt(left, y(row) - 6 - BOX, BOX, log),
    textAt(x(lane) + side * (gap + boxes), y(row) - 8, text, 'note halo', anchor),
    cross,
  ].join('')
}

const drawLane = ({ server, downtimes }: ChartLane, lane: number, chart: ScenarioChart): string => {
  const { logs, stepCount } = chart
  const log = logs[lane] ?? []
  const [top, bottom] = [TOP - (log.length === 0 ? 30 : 10), y(stepCount) - 10]
  const line = (y1: number, y2: number, kind: string): string =>
    y2 > y1 ? `<line class="${kind}" x1="${x(lane)}" y1="${y1}" x2="${x(lane)}" y2="${y2}"/>` : ''
  const ends = downtimes.flatMap(({ start, end }) => [y(start), Math.min(y(end), bottom)])
  // The lane segments between these y coordinates alternate between server uptime and downtime.
  const points = [top, ...ends, bottom]
  return [
    textAt(x(lane), 20, server, 'server', 'middle'),
    boxesAt(x(lane) - (log.length * BOX) / 2, 30, BOX, log),
    ...points.map((at, k) => line(at, points[k + 1] ?? at, k % 2 === 0 ? 'lane' : 'lane down')),
  ].join('')
}

/** Returns the chart as an SVG document. */
export const drawChart = (chart: ScenarioChart, title: string): string => {
  const { lanes, stepCount, arrows, stubs, notes } = chart
  const reach = notes.map((note) => x(note.lane) + sideOf(note, chart) * lengthOf(note))
  const events = new Set([
    ...arrows.flatMap(({ fromLane, toLane, sentAt, receivedAt }) => [
      `cx="${x(fromLane)}" cy="${y(sentAt)}"`,
      `cx="${x(toLane)}" cy="${y(receivedAt)}"`,
    ]),
    ...notes.filter(({ isCrash }) => !isCrash).map((n) => `cx="${x(n.lane)}" cy="${y(n.row)}"`),
    ...stubs.map(({ fromLane, sentAt }) => `cx="${x(fromLane)}" cy="${y(sentAt)}"`),
  ])
  const frame = {
    left: Math.floor(Math.min(0, ...reach)),
    right: Math.ceil(Math.max(x(lanes.length - 1) + MARGIN, ...reach)),
    height: y(stepCount),
  }
  return svgOf(title, frame, [
    ...lanes.map((lane, k) => drawLane(lane, k, chart)),
    ...arrows.map(drawArrow),
    ...stubs.map(drawStub),
    ...[...events].map((at) => `<circle class="event" ${at} r="3.5"/>`),
    ...notes.map((note) => drawNote(note, chart)),
  ])
}
