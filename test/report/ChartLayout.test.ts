import test from 'ava'
import { type ChartMessage, type Downtime, layOutChart } from '../../src/report/ChartLayout.ts'

/** Lays out steps 10 through 19 of a chart with three servers. */
const layOut = (messages: readonly ChartMessage[], downtimes: readonly Downtime[] = []) =>
  layOutChart({ servers: ['s1', 's2', 's3'], messages, downtimes }, { start: 10, end: 20 })

test('a received message becomes an arrow whose steps are relative to the window', (t) => {
  const message = { from: 's3', to: 's1', sentAt: 11, receivedAt: 14 }
  const { stepCount, arrows, stubs } = layOut([message])
  t.is(stepCount, 10)
  t.deepEqual(arrows, [
    { fromLane: 2, toLane: 0, direction: -1, sentAt: 1, receivedAt: 4, message },
  ])
  t.deepEqual(stubs, [])
})

test('an arrow is kept, unclipped, if and only if it overlaps the window', (t) => {
  const steps = [
    { sentAt: 5, receivedAt: 9 },
    { sentAt: 5, receivedAt: 10 },
    { sentAt: 5, receivedAt: 25 },
    { sentAt: 19, receivedAt: 25 },
    { sentAt: 20, receivedAt: 25 },
  ]
  const { arrows } = layOut(steps.map((step) => ({ from: 's1', to: 's2', ...step })))
  t.deepEqual(
    arrows.map(({ sentAt, receivedAt }) => `${sentAt}..${receivedAt}`),
    ['-5..0', '-5..15', '9..15'],
  )
})

test('an arrow with an unknown sending step starts just before the window', (t) => {
  t.like(layOut([{ from: 's1', to: 's2', receivedAt: 12 }]).arrows, [{ sentAt: -1, receivedAt: 2 }])
})

test('a lost message becomes a stub only if it was sent inside the window', (t) => {
  const { arrows, stubs } = layOut(
    [9, 10, 19, 20].map((sentAt) => ({ from: 's1', to: 's2', sentAt })),
  )
  t.deepEqual(arrows, [])
  t.deepEqual(
    stubs.map(({ sentAt }) => sentAt),
    [0, 9],
  )
})

test('lost messages share a stub if they have the same sender, step, direction, and label', (t) => {
  const { stubs } = layOut([
    { from: 's1', to: 's2', sentAt: 10, label: 'heartbeat' },
    { from: 's1', to: 's3', sentAt: 10, label: 'heartbeat' },
    { from: 's1', to: 's3', sentAt: 10, label: 'entry 1' },
    { from: 's2', to: 's1', sentAt: 10, label: 'heartbeat' },
    { from: 's2', to: 's3', sentAt: 10, label: 'heartbeat' },
  ])
  t.deepEqual(
    stubs.map(({ fromLane, direction, recipients }) => [fromLane, direction, recipients]),
    [
      [0, 1, ['s2', 's3']],
      [0, 1, ['s3']],
      [1, -1, ['s1']],
      [1, 1, ['s3']],
    ],
  )
})

test('downtimes are assigned to lanes and clipped to the window', (t) => {
  const downtimes = [
    { server: 's1', start: 2, end: 9 },
    { server: 's1', start: 12, end: 15 },
    { server: 's1', start: 20, end: 22 },
    { server: 's2', start: 2, end: Infinity },
    { server: 's3', start: 2, end: 10 },
  ]
  t.deepEqual(layOut([], downtimes).lanes, [
    { server: 's1', downtimes: [{ start: 2, end: 5 }] },
    { server: 's2', downtimes: [{ start: -1, end: 10 }] },
    { server: 's3', downtimes: [{ start: -1, end: 0 }] },
  ])
})
