import test from 'ava'
import { endTimeMs } from '../../../docs/site/playground/Timeline.ts'
import { advance, momentOf, pause, seek } from '../../../docs/site/playground/Player.ts'
import {
  healthyCluster,
  performNextTask,
  newTour,
  nextTask,
  captionsOf,
  type Tour,
  performByCommand,
} from '../../../docs/site/playground/Tour.ts'
import { showLog } from '../../../src/trace/RaftValues.ts'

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

test('a caption describes the displayed step, wherever the visitor pauses or seeks', (t) => {
  const tour = after(9)
  for (const step of tour.player.run.keys()) {
    const shown = { ...tour, player: seek(tour.player, step) }
    const { outcome } = captionsOf(shown)
    const logs = logsOf(shown)
    const copies = logs.filter((log) => log.includes('hello')).length
    const leader = `s${logs.findIndex((log) => log.startsWith('leader')) + 1}`
    const claims = [
      [/on three of five|back before the crash/, copies === 3],
      [/no server has/, copies === 0],
      [/requests votes|start as followers|is down/, leader === 's0'],
      [/majority|wins/, outcome.includes(leader)],
    ] as const
    for (const [claim, isTrue] of claims) if (claim.test(outcome)) t.true(isTrue, outcome)
    t.notRegex(outcome, /^s2 |^$/, 'the rewind has removed the elections of the first attempt')
  }
})

test('a pause in the middle of a task shows neither its outcome nor the next task', (t) => {
  const tour = performNextTask(after(0))
  t.deepEqual(captionsOf({ ...tour, player: pause(tour.player) }), {
    outcome: 's1 sends “hello” to all followers. Its messages to s4 and s5 are delayed.',
    instruction: 'Press ▶ to continue.',
  })
})

test('the tour accepts the command of its next task from a menu, and no other', (t) => {
  t.deepEqual(performByCommand(after(0), 'client s1 a\\u0020b')?.words, ['a b'])
  t.deepEqual(performByCommand(after(2), 'timeout s5')?.taskStarts, after(3).taskStarts)
  t.is(performByCommand(after(2), 'timeout s4'), null)
  t.is(performByCommand({ ...after(2), player: seek(after(2).player, 3) }, 'timeout s5'), null)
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

test('the tour writes a word as typed, even if it looks like scenario syntax', (t) => {
  for (const word of ['Grüße', 'set x=1', ' a; crash s1']) {
    const tour = playedToEnd(performNextTask(after(0), word))
    t.like(momentOf(tour.player).history.committed, [{ entry: { value: word } }])
    t.true(captionsOf(tour).outcome.includes(`“${word}”`))
  }
})
