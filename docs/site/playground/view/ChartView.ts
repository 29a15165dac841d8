/**
 * Renders a message sequence chart with one labeled row per step. Each server's lane has the color
 * of its term, and is thick while the server is the leader.
 */
import { h, type VNode } from 'vue'
import { type ChartLayout, layOutChart } from '../../../../src/report/ChartLayout.ts'
import { type ChartStep, type LabeledChart, windowAround } from '../Chart.ts'
import { termColorClass } from '../Display.ts'
import './chart.css'

const ROW_PX = 26

const KEY =
  'Arrows are messages. A server’s line has the color of its term, and is thick while it leads.'

const arrowhead = (): VNode =>
  h(
    'marker',
    { id: 'arrowhead', markerWidth: 8, markerHeight: 6, refX: 10, refY: 3, orient: 'auto' },
    h('path', { d: 'M0 0L7 3L0 6z' }),
  )

const drawing = ({ lanes, arrows, stubs }: ChartLayout, steps: readonly ChartStep[]): VNode => {
  const x = (lane: number): string => `${(((lane + 0.5) / lanes.length) * 100).toFixed(2)}%`
  const y = (row: number): number => (row + 0.5) * ROW_PX
  const row = ({ statuses, server: actor, isError }: ChartStep, k: number): readonly VNode[] =>
    lanes.map(({ server }, lane) => {
      const { role, term = null } = statuses.get(server) ?? {}
      return h('g', { class: termColorClass(term) }, [
        h('line', { class: ['lane', role], x1: x(lane), x2: x(lane), y1: y(k), y2: y(k + 1) }),
        server === actor && h('circle', { class: { isError }, cx: x(lane), cy: y(k), r: 4.5 }),
      ])
    })
  return h('svg', { height: steps.length * ROW_PX, 'aria-hidden': 'true' }, [
    arrowhead(),
    ...arrows.map(({ fromLane, toLane, sentAt, receivedAt }) =>
      h('line', {
        class: 'arrow',
        'marker-end': 'url(#arrowhead)',
        x1: x(fromLane),
        y1: y(sentAt),
        x2: x(toLane),
        y2: y(receivedAt),
      }),
    ),
    ...stubs.map(({ fromLane, sentAt, direction }) =>
      h('line', {
        class: 'arrow undelivered',
        x1: x(fromLane),
        y1: y(sentAt),
        x2: x(fromLane + direction / 2),
        y2: y(sentAt + 0.5),
      }),
    ),
    ...steps.flatMap(row),
  ])
}

interface ChartProps {
  /** The heading of the column of step numbers. */
  readonly unit: string
  readonly index: number
  readonly last: number
  readonly go: (index: number) => void
}

/** Renders the steps around `index`. Clicking a row goes to its step. */
export const chartView = (chart: LabeledChart, { unit, index, last, go }: ChartProps): VNode => {
  const range = windowAround(index, last)
  const layout = layOutChart(chart, range)
  const steps = Array.from({ length: layout.stepCount }, (_, k) => chart.stepAt(range.start + k))
  const row = ({ number, label, isError }: ChartStep, k: number): VNode => {
    const step = range.start + k
    const onClick = (): void => {
      go(step)
    }
    // The slider offers the same navigation to keyboard users, with a single tab stop.
    const props = { key: step, tabindex: -1, title: label, 'aria-current': step === index, onClick }
    return h('button', { ...props, class: { error: isError } }, [
      h('small', number),
      h('span', label),
    ])
  }
  const style = { '--lanes': chart.servers.length, '--row-height': `${ROW_PX}px` }
  return h('figure', { class: 'chart', style }, [
    h('div', { class: 'columns', 'aria-hidden': 'true' }, [
      h('small', unit),
      h(
        'div',
        chart.servers.map((id) => h('b', id)),
      ),
    ]),
    h('div', { class: 'rows' }, [drawing(layout, steps), ...steps.map(row)]),
    h('figcaption', { class: 'hint' }, KEY),
  ])
}
