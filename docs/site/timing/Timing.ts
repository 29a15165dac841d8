/**
 * An interactive demo of election timeouts. For the range that the user picks, it plots one run's
 * commits and elections, and repeats the leader failure experiment of Figure 16 (§9.3).
 */
import { defineComponent, h, onBeforeUnmount, shallowRef, type VNode } from 'vue'
import { duration } from '../../../src/report/Format.ts'
import { MAX_ELECTION_TIMEOUTS, timeWithoutLeaderMs } from './Elections.ts'
import { type FailoverRun, simulateFailover, DURATION_MS } from './FailoverRun.ts'
import './timing.css'

/** Network and disk delays in milliseconds, modeled on the 15 ms broadcast time in §9.3. */
const DELAYS_MS = { delay: { least: 3, most: 3 }, disk: { least: 6, most: 6 } }
const TRIALS = 100
/** Stop after this many trials if most of them elect no leader, because such trials are slow. */
const SLOW_TRIALS = 20
/** The simulation time budget per animation frame, which keeps the sliders responsive. */
const FRAME_BUDGET_MS = 10

const [WIDTH, HEIGHT] = [440, 96]
const TICKS_MS = [10, 100, 1000, 10_000]

/** Returns the x coordinate of a duration on a logarithmic scale from 10 ms to 10 s. */
const x = (time: number): number =>
  20 + (Math.log10(Math.min(10_000, Math.max(10, time)) / 10) / 3) * (WIDTH - 40)

const dotPlot = (times: readonly number[]): VNode =>
  h('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, 'aria-hidden': 'true' }, [
    ...TICKS_MS.flatMap((time) => [
      h('line', { x1: x(time), x2: x(time), y1: 0, y2: HEIGHT - 20 }),
      h('text', { x: x(time), y: HEIGHT - 4 }, duration(time)),
    ]),
    ...times.flatMap((time, k) =>
      time === Infinity ? [] : [h('circle', { cx: x(time), cy: 6 + ((k * 29) % 66), r: 3.5 })],
    ),
  ])

/** The number of commits at the top of the graph. It exceeds the expected number of requests. */
const MAX_COMMITS = 140

/** Plots the cumulative number of commits over time, with a tick mark for each election. */
const graph = ({ elections, commits, crash }: FailoverRun): VNode => {
  const at = (time: number): number => 20 + (time / DURATION_MS) * (WIDTH - 40)
  const baseline = HEIGHT - 14
  const stairs = commits.map((time) => `H${at(time)}v${-baseline / MAX_COMMITS}`)
  const ticks = elections.map((time) => `M${at(time)} ${HEIGHT}v-10`)
  return h('div', [
    h('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, 'aria-hidden': 'true' }, [
      crash !== null && [
        h('line', { x1: at(crash), x2: at(crash), y1: 18, y2: HEIGHT }),
        h('text', { x: at(crash), y: 12 }, 'leader crashes'),
      ],
      h('path', {
        class: 'commits',
        d: `M${at(0)} ${baseline}${stairs.join('')}H${at(DURATION_MS)}`,
      }),
      h('path', { class: 'elections', d: ticks.join('') }),
    ]),
    `One run of ${duration(DURATION_MS)}. Committed entries (line): ${commits.length}. Elections (tick marks): ${elections.length}.`,
  ])
}

const mostlyFails = (times: readonly number[]): boolean =>
  times.slice(0, SLOW_TRIALS).filter((time) => time === Infinity).length > SLOW_TRIALS / 2

const isDone = (times: readonly number[]): boolean =>
  times.length >= (mostlyFails(times) ? SLOW_TRIALS : TRIALS)

/**
 * Returns the summary. It is empty until the last trial, so that screen readers announce it once.
 */
const summary = (times: readonly number[], most: number): string => {
  if (!isDone(times)) return ''
  const medianMs = times.toSorted((a, b) => a - b)[times.length / 2] ?? 0
  return mostlyFails(times)
    ? `Most trials elect no leader within ${duration(MAX_ELECTION_TIMEOUTS * most)}, because the vote is split repeatedly.`
    : `Median time without a leader over ${times.length} crashes: ${duration(medianMs)}.`
}

export const timing = defineComponent(() => {
  const least = shallowRef(150)
  const spread = shallowRef(150)
  const times = shallowRef<readonly number[]>([])
  const failover = shallowRef<FailoverRun>({ elections: [], commits: [], crash: null })
  let frame = 0
  const measure = (): void => {
    const electionTimeout = { least: least.value, most: least.value + spread.value }
    const results = [...times.value]
    if (results.length === 0) failover.value = simulateFailover({ electionTimeout, ...DELAYS_MS })
    const startedAtMs = performance.now()
    while (!isDone(results) && performance.now() - startedAtMs < FRAME_BUDGET_MS)
      results.push(timeWithoutLeaderMs({ electionTimeout, ...DELAYS_MS }, results.length + 1))
    times.value = results
    if (!isDone(results)) frame = requestAnimationFrame(measure)
  }
  const restart = (): void => {
    cancelAnimationFrame(frame)
    times.value = []
    frame = requestAnimationFrame(measure)
  }
  restart()
  onBeforeUnmount(() => {
    cancelAnimationFrame(frame)
  })
  const slider = (label: string, value: typeof least, min: number, max: number): VNode =>
    h('label', [
      h('span', `${label}: ${value.value} ms`),
      h('input', {
        type: 'range',
        min,
        max,
        step: 5,
        value: value.value,
        onInput: ({ target }: Event) => {
          value.value = Number((target as HTMLInputElement).value)
          restart()
        },
      }),
    ])
  return () =>
    h('section', { class: 'timing', 'aria-label': 'Election timeout demo' }, [
      slider('Minimum election timeout', least, 5, 500),
      slider('Maximum random addition', spread, 0, 300),
      graph(failover.value),
      dotPlot(times.value),
      h('p', { role: 'status' }, summary(times.value, least.value + spread.value)),
    ])
})
