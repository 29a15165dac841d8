/** Time from left to right; a lane has the colour of its server's term, and is thick while that server leads. */
import { h, type VNode } from 'vue'
import { around, type Arrow, type Chart } from '../Chart.ts'
import { colourOf } from '../Look.ts'

/** Pixels. */
const LANE = 20

/** It is for the eye and the mouse; the slider and the words beside it do the same for everybody. */
export const chartView = (
  { servers, standingAt, arrows }: Chart,
  { number, last, go }: { number: number; last: number; go: (number: number) => void },
): VNode => {
  const shown = around(number, last)
  const [first = 0] = shown
  const x = (k: number): string => `${(((k - first + 0.5) / shown.length) * 100).toFixed(2)}%`
  const y = (id: string): number => (servers.indexOf(id) + 0.5) * LANE
  const lanes = (k: number): readonly VNode[] =>
    [...standingAt(k)].map(([id, { role, term }]) =>
      h('line', {
        class: ['lane', role, colourOf(term)],
        ...{ x1: x(k), x2: x(k + 1), y1: y(id), y2: y(id) },
      }),
    )
  const arrow = ({ source, dest, term, sent, received }: Arrow): VNode => {
    const stump = y(source) + Math.sign(y(dest) - y(source)) * LANE * 0.5
    const [x2, y2] = received === null ? [x(sent + 0.5), stump] : [x(received), y(dest)]
    return h('g', { class: ['arrow', colourOf(term)] }, [
      h('line', { x1: x(sent), y1: y(source), x2, y2 }),
      received === null ? null : h('circle', { cx: x2, cy: y2, r: 3 }),
    ])
  }
  const column = (k: number): VNode =>
    h('rect', {
      class: { now: k === number, later: k > number },
      ...{ x: x(k - 0.5), width: x(first + 0.5), height: '100%' },
      onClick: () => {
        go(k)
      },
    })
  const isSeen = ({ sent, received }: Arrow): boolean =>
    (received ?? sent) >= first && sent < first + shown.length
  return h('div', { class: 'chart', style: { lineHeight: `${LANE}px` }, 'aria-hidden': 'true' }, [
    h(
      'div',
      servers.map((id) => h('div', id)),
    ),
    h('svg', { height: servers.length * LANE }, [
      ...shown.flatMap(lanes),
      ...arrows.filter(isSeen).map(arrow),
      ...shown.map(column),
    ]),
  ])
}
