import test from 'ava'
import { endTimeMs } from '../../../docs/site/playground/Timeline.ts'
import { advance, momentOf } from '../../../docs/site/playground/Player.ts'
import {
  healthyCluster,
  performNextTask,
  newTour,
  nextTask,
  captionsOf,
  type Tour,
  sanitizeWord,
} from '../../../docs/site/playground/Tour.ts'
import { showLog } from '../../../src/report/RaftValues.ts'

const playedToEnd = (tour: Tour): Tour => ({
  ...tour,
  player: advance(tour.player, endTimeMs(tour.player.timeline)),
})

/**
 * Returns the tour after the visitor completes the given number of tasks with the default values.
 */
const after = (tasks: number): Tour => {
  let tour = playedToEnd(newTour())
  for (let k = 0; k < tasks; k += 1) tour = playedToEnd(performNextTask(tour))
  return tour
}

const four = (log: string): readonly string[] => [log, log, log, log]

/** Formats each server's log, with a prefix that marks a running leader. */
const logsOf = (tour: Tour): readonly string[] =>
  Object.values(momentOf(tour.player).cluster.nodes).map(
    ({ server, up }) =>
      `${up && server.role._tag === 'Leader' ? 'leader ' : ''}${showLog(server.log)}`,
  )

test('the tour elects a leader before the first user action', (t) => {
  t.deepEqual(logsOf(after(0)), ['leader []', '[]', '[]', '[]', '[]'])
  t.is(captionsOf(after(0)).instruction, 'Write a word to the log.')
})

test('the first caption stays true once the leader is drawn', (t) => {
  let tour = newTour()
  while (tour.player.isPlaying && logsOf(tour)[0] === '[]')
    tour = { ...tour, player: advance(tour.player, 10) }
  t.is(logsOf(tour)[0], 'leader []')
  t.is(captionsOf(tour).outcome, 's1 times out first and requests votes.')
})

test('the tour commits an entry that two of the five servers have not received', (t) => {
  t.deepEqual(logsOf(after(1)), ['leader [1:hello]', '[1:hello]', '[1:hello]', '[]', '[]'])
  t.is(momentOf(after(1).player).history.committed.length, 1)
})

test('after the leader crashes, a lagging server loses its election and the entry survives', (t) => {
  t.deepEqual(logsOf(after(3)), ['[1:hello]', '[1:hello]', '[1:hello]', '[]', '[]'])
  t.deepEqual(logsOf(after(4)), ['[1:hello]', 'leader [1:hello]', ...four('[1:hello]').slice(1)])
  t.deepEqual(momentOf(after(4).player).violated, [])
})

test('with the election restriction disabled, the committed entry is overwritten on every server', (t) => {
  t.deepEqual(momentOf(after(6).player).violated, [])
  t.deepEqual(logsOf(after(7)), ['[1:hello]', '[1:hello]', '[1:hello]', '[]', 'leader []'])
  t.deepEqual(momentOf(after(7).player).violated, ['Leader Completeness'])
  t.deepEqual(logsOf(after(9)), [...four('[2:bye]'), 'leader [2:bye]'])
  t.is(nextTask(after(9)), undefined)
  t.is(performNextTask(after(9)).player.run.length, after(9).player.run.length)
})

test('free play starts with a leader, empty logs, and all rules enabled', (t) => {
  const player = healthyCluster()
  t.deepEqual(logsOf({ player, words: [], taskStarts: [] }), ['leader []', ...four('[]')])
  t.like(momentOf(player).cluster, { disabledRule: null, inFlight: [], partition: [] })
})

test('the tour accepts Unicode words and strips characters that are scenario syntax', (t) => {
  t.is(
    captionsOf(playedToEnd(performNextTask(after(0), 'Grüße'))).outcome.includes('“Grüße”'),
    true,
  )
  t.is(sanitizeWord(' a; crash s1', 'hello'), 'acrashs1')
  t.is(sanitizeWord(' ; ', 'hello'), 'hello')
})
