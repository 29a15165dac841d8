/** For timeouts that somebody drags: elections and commits of one run, and the experiment of Figure 16. */
import { defineComponent, h, onBeforeUnmount, shallowRef, type VNode } from 'vue'
import { duration } from '../../../src/report/Figures.ts'
import { PATIENCE, timeWithoutLeader } from '../../../src/sim/Elections.ts'
import { type Course, courseOf, LENGTH } from './Course.ts'
import './timing.css'

/** As in the figure, together 15 ms until a candidate is heard as leader. */
const FIXED = { delay: { least: 3, most: 3 }, disk: { least: 6, most: 6 } }
const CRASHES = 100
/** Where elections fail again and again a crash takes long, and these show it. */
const FEW = 20
/** A part of the time between two pictures. */
const SLICE = 10

const [WIDTH, HEIGHT] = [440, 96]
const TICKS = [10, 100, 1000, 10_000]

/** Times go by powers of ten. */
const x = (time: number): number =>
  20 + (Math.log10(Math.min(10_000, Math.max(10, time)) / 10) / 3) * (WIDTH - 40)

const picture = (times: readonly number[]): VNode =>
  h('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, 'aria-hidden': 'true' }, [
    ...TICKS.flatMap((time) => [
      h('line', { x1: x(time), x2: x(time), y1: 0, y2: HEIGHT - 20 }),
      h('text', { x: x(time), y: HEIGHT - 4 }, duration(time)),
    ]),
    ...times.flatMap((time, k) =>
      time === Infinity ? [] : [h('circle', { cx: x(time), cy: 6 + ((k * 29) % 66), r: 3.5 })],
    ),
  ])

/** So many entries are the height of the graph: more than clients ask for. */
const MOST_COMMITS = 140

/** Each commit is a stair, and each election a stroke below them. */
const graph = ({ elections, commits, crash }: Course): VNode => {
  const at = (time: number): number => 20 + (time / LENGTH) * (WIDTH - 40)
  const ground = HEIGHT - 14
  const stairs = commits.map((time) => `H${at(time)}v${-ground / MOST_COMMITS}`)
  const strokes = elections.map((time) => `M${at(time)} ${HEIGHT}v-10`)
  return h('div', [
    h('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, 'aria-hidden': 'true' }, [
      crash !== null && [
        h('line', { x1: at(crash), x2: at(crash), y1: 18, y2: HEIGHT }),
        h('text', { x: at(crash), y: 12 }, 'the leader crashes'),
      ],
      h('path', { class: 'commits', d: `M${at(0)} ${ground}${stairs.join('')}H${at(LENGTH)}` }),
      h('path', { class: 'elections', d: strokes.join('') }),
    ]),
    `One run of ${duration(LENGTH)}. Entries committed (the line): ${commits.length}. Elections (the strokes): ${elections.length}.`,
  ])
}

const isHard = (times: readonly number[]): boolean =>
  times.slice(0, FEW).filter((time) => time === Infinity).length > FEW / 2

const isDone = (times: readonly number[]): boolean =>
  times.length >= (isHard(times) ? FEW : CRASHES)

/** Said once, when all is there. */
const result = (times: readonly number[], most: number): string => {
  if (!isDone(times)) return ''
  const half = times.toSorted((a, b) => a - b)[times.length / 2] ?? 0
  return isHard(times)
    ? `Mostly nobody leads within ${duration(PATIENCE * most)}: the votes are split again and again.`
    : `Of ${times.length} crashes half are over within ${duration(half)}.`
}

export const timing = defineComponent(() => {
  const least = shallowRef(150)
  const spread = shallowRef(150)
  const times = shallowRef<readonly number[]>([])
  const course = shallowRef<Course>({ elections: [], commits: [], crash: null })
  let frame = 0
  const measure = (): void => {
    const electionTimeout = { least: least.value, most: least.value + spread.value }
    const more = [...times.value]
    if (more.length === 0) course.value = courseOf({ electionTimeout, ...FIXED })
    const began = performance.now()
    while (!isDone(more) && performance.now() - began < SLICE)
      more.push(timeWithoutLeader({ electionTimeout, ...FIXED }, more.length + 1))
    times.value = more
    if (!isDone(more)) frame = requestAnimationFrame(measure)
  }
  const begin = (): void => {
    cancelAnimationFrame(frame)
    times.value = []
    frame = requestAnimationFrame(measure)
  }
  begin()
  onBeforeUnmount(() => {
    cancelAnimationFrame(frame)
  })
  const slider = (says: string, value: typeof least, min: number, max: number): VNode =>
    h('label', [
      h('span', `${says}: ${value.value} ms`),
      h('input', {
        ...{ type: 'range', min, max, step: 5, value: value.value },
        onInput: ({ target }: Event) => {
          value.value = Number((target as HTMLInputElement).value)
          begin()
        },
      }),
    ])
  return () =>
    h('section', { class: 'timing', 'aria-label': 'Play it' }, [
      slider('Each waits at least', least, 5, 500),
      slider('and up to so much longer', spread, 0, 300),
      graph(course.value),
      picture(times.value),
      h('p', { role: 'status' }, result(times.value, least.value + spread.value)),
    ])
})
