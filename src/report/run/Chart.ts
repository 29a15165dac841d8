/** The run as a message-sequence chart: a lane for each server, time downwards, a row for each step. */
import type { Recent, RecentMessage } from '../../check/Recent.ts'
import { element, type Markup } from '../Markup.ts'

/** Pixels; the height of a row is that of the list beside the chart. */
export const ROW = 28
const MARGIN = 34

/** Far enough apart that arrows can be told from one another, near enough for seven servers. */
export const laneWidth = (servers: number): number => Math.max(44, Math.min(90, 260 / servers))

export const chartWidth = (servers: number): number =>
  2 * MARGIN + (servers - 1) * laneWidth(servers)

export const laneAt = (servers: number, lane: number): number => MARGIN + lane * laneWidth(servers)

const middle = (row: number): number => (row + 0.5) * ROW

/** So that the styles can mark what belongs to the selected step. */
const ofSteps = (...steps: readonly (number | undefined)[]): string =>
  steps.flatMap((step) => (step === undefined ? [] : [` of${step}`])).join('')

/** A line that ends before the dot of the step, so that its head is seen. */
const arrow = (x1: number, y1: number, x2: number, y2: number, name: string): Markup => {
  const length = Math.hypot(x2 - x1, y2 - y1)
  const gap = 7
  const [dx, dy] = [((x2 - x1) * gap) / length, ((y2 - y1) * gap) / length]
  const [ex, ey] = [x2 - dx, y2 - dy]
  const head = `M${(ex - dx - dy * 0.6).toFixed(1)} ${(ey - dy + dx * 0.6).toFixed(1)}L${ex.toFixed(1)} ${ey.toFixed(1)}L${(ex - dx + dy * 0.6).toFixed(1)} ${(ey - dy - dx * 0.6).toFixed(1)}`
  const line = `M${x1} ${y1.toFixed(1)}L${ex.toFixed(1)} ${ey.toFixed(1)}`
  return element('path', { class: name, d: `${line}${head}` })
}

const message = (x: (server: string) => number, given: RecentMessage): Markup => {
  const { from, to, sentAt, receivedAt } = given
  const name = `message${ofSteps(sentAt, receivedAt)}`
  if (receivedAt !== undefined)
    return arrow(
      x(from),
      sentAt === undefined ? 0 : middle(sentAt),
      x(to),
      middle(receivedAt),
      name,
    )
  const y = middle(sentAt ?? 0)
  const towards = Math.sign(x(to) - x(from))
  const end = x(from) + towards * 20
  const cross = `M${end - 3} ${y + 5}l6 6m0 -6l-6 6`
  return element('path', { class: `${name} lost`, d: `M${x(from)} ${y}L${end} ${y + 8}${cross}` })
}

/** Where a server was down: from its last step to its restart. */
const downFrom = ({ steps }: Recent, restart: number): number => {
  const { server } = steps[restart] ?? {}
  const last = steps.slice(0, restart).findLastIndex((step) => step.server === server)
  return last < 0 ? 0 : middle(last)
}

const lane = (recent: Recent, server: string, x: number): readonly Markup[] => {
  const restarts = recent.steps.flatMap((step, row) =>
    step.server === server && step.actions.includes('Restart') ? [row] : [],
  )
  const bottom = recent.steps.length * ROW
  return [
    element('path', { class: 'lane', d: `M${x} 0V${bottom}` }),
    ...restarts.map((row) =>
      element('path', { class: 'down', d: `M${x} ${downFrom(recent, row)}V${middle(row)}` }),
    ),
  ]
}

/** The picture alone: what it says stands beside it in words. */
export const chart = (recent: Recent): Markup => {
  const { servers, steps, messages } = recent
  const x = (server: string): number => laneAt(servers.length, servers.indexOf(server))
  const dots = steps.map(({ server, after, actions }, row) => {
    const kind = after === undefined ? 'wrong' : actions.includes('Restart') ? 'restart' : 'dot'
    return element('circle', {
      class: `${kind}${ofSteps(row)}`,
      cx: x(server),
      cy: middle(row),
      r: 4,
    })
  })
  return element(
    'svg',
    {
      class: 'chart',
      'aria-hidden': 'true',
      width: chartWidth(servers.length),
      height: steps.length * ROW,
    },
    ...servers.flatMap((server) => lane(recent, server, x(server))),
    ...messages.map((one) => message(x, one)),
    ...dots,
  )
}
