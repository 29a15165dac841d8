/**
 * Renders a message sequence chart with time running from left to right. Each lane has the color
 * of its server's term, and is thick while that server is the leader.
 */
import { h, type VNode } from 'vue'
import { layOutChart } from '../../../../src/report/ChartLayout.ts'
import { type TermChart, windowAround } from '../Chart.ts'
import { termColorClass } from '../Display.ts'

const LANE_PX = 20

/** Renders the clickable chart. Screen readers skip it and use the slider and narration instead. */
export const chartView = (
  chart: TermChart,
  { index, last, go }: { index: number; last: number; go: (index: number) => void },
): VNode => {
  const range = windowAround(index, last)
  const { stepCount, lanes, arrows, stubs } = layOutChart(chart, range)
  const steps = Array.from({ length: stepCount }, (_, k) => k)
  const x = (step: number): string => `${(((step + 0.5) / stepCount) * 100).toFixed(2)}%`
  const y = (lane: number): number => (lane + 0.5) * LANE_PX
  const laneSegments = (k: number): readonly VNode[] =>
    [...chart.statusAt(range.start + k)].map(([id, { role, term }]) => {
      const y1 = y(chart.servers.indexOf(id))
      return h('line', {
        class: ['lane', role, termColorClass(term)],
        x1: x(k),
        x2: x(k + 1),
        y1,
        y2: y1,
      })
    })
  const column = (k: number): VNode =>
    h('rect', {
      class: { now: range.start + k === index, later: range.start + k > index },
      ...{ x: x(k - 0.5), width: x(0.5), height: '100%' },
      onClick: () => {
        go(range.start + k)
      },
    })
  const style = { lineHeight: `${LANE_PX}px` }
  return h('div', { class: 'chart', style, 'aria-hidden': 'true' }, [
    h(
      'div',
      lanes.map(({ server }) => h('div', server)),
    ),
    h('svg', { height: lanes.length * LANE_PX }, [
      ...steps.flatMap(laneSegments),
      ...arrows.map(({ fromLane, toLane, sentAt, receivedAt, message }) =>
        h('g', { class: ['arrow', termColorClass(message.term)] }, [
          h('line', { x1: x(sentAt), y1: y(fromLane), x2: x(receivedAt), y2: y(toLane) }),
          h('circle', { cx: x(receivedAt), cy: y(toLane), r: 3 }),
        ]),
      ),
      ...stubs.map(({ fromLane, sentAt, direction, message }) =>
        h('line', {
          class: ['arrow', termColorClass(message.term)],
          x1: x(sentAt),
          y1: y(fromLane),
          x2: x(sentAt + 0.5),
          y2: y(fromLane + direction / 2),
        }),
      ),
      ...steps.map(column),
    ]),
  ])
}
