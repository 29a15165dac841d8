import test from 'ava'
import { endOf } from '../../../docs/site/playground/Film.ts'
import { later, momentOf } from '../../../docs/site/playground/Player.ts'
import {
  goOn,
  newTour,
  nextTask,
  saying,
  type Tour,
  wordOf,
} from '../../../docs/site/playground/Tour.ts'
import { showLog } from '../../../src/sim/scenario/show.ts'

const watched = (tour: Tour): Tour => ({
  ...tour,
  player: later(tour.player, endOf(tour.player.film)),
})

/** The tour as somebody sees it who has done so many of its tasks, and has no word to write. */
const after = (tasks: number): Tour => {
  let tour = watched(newTour())
  for (let k = 0; k < tasks; k += 1) tour = watched(goOn(tour))
  return tour
}

const four = (log: string): readonly string[] => [log, log, log, log]

/** Who leads, and every log. */
const seen = (tour: Tour): readonly string[] =>
  Object.values(momentOf(tour.player).stage.machines).map(
    ({ server, up }) =>
      `${up && server.role._tag === 'Leader' ? 'leads ' : ''}${showLog(server.log)}`,
  )

test('a leader is elected before anybody does anything', (t) => {
  t.deepEqual(seen(after(0)), ['leads []', '[]', '[]', '[]', '[]'])
  t.is(saying(after(0)).asked, 'Write a word into its log.')
})

test('an entry is committed, though two slow servers lack it', (t) => {
  t.deepEqual(seen(after(1)), ['leads [1:hello]', '[1:hello]', '[1:hello]', '[]', '[]'])
  t.is(momentOf(after(1).player).past.committed.length, 1)
})

test('when the leader crashes, a slow server is refused, and the entry reaches everybody', (t) => {
  t.deepEqual(seen(after(3)), ['[1:hello]', '[1:hello]', '[1:hello]', '[]', '[]'])
  t.deepEqual(seen(after(4)), ['[1:hello]', 'leads [1:hello]', ...four('[1:hello]').slice(1)])
  t.deepEqual(momentOf(after(4).player).broken, [])
})

test('without one line of the rules, five clicks overwrite it everywhere', (t) => {
  t.deepEqual(momentOf(after(6).player).broken, [])
  t.deepEqual(seen(after(7)), ['[1:hello]', '[1:hello]', '[1:hello]', '[]', 'leads []'])
  t.deepEqual(momentOf(after(7).player).broken, ['Leader Completeness'])
  t.deepEqual(seen(after(9)), [...four('[2:bye]'), 'leads [2:bye]'])
  t.is(nextTask(after(9)), undefined)
  t.is(goOn(after(9)).player.run.length, after(9).player.run.length)
})

test('any word can be written, as far as the language of scenarios has it', (t) => {
  t.is(saying(watched(goOn(after(0), 'Grüße'))).told.includes('“Grüße”'), true)
  t.is(wordOf(' a; crash s1', 'hello'), 'acrashs1')
  t.is(wordOf(' ; ', 'hello'), 'hello')
})
