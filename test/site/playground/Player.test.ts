import test from 'ava'
import { choicesOfMessage, choicesOfServer } from '../../../docs/site/playground/Choice.ts'
import { endOf, patienceLeft } from '../../../docs/site/playground/Film.ts'
import {
  act,
  at,
  isInThePast,
  later,
  momentOf,
  numberOf,
  paused,
  type Player,
  playerOf,
  playing,
  proseOf,
} from '../../../docs/site/playground/Player.ts'
import { runOf } from '../../../docs/site/playground/Address.ts'
import { lastOf } from '../../../src/sim/scenario/Run.ts'

const playerFor = (scenario: string): Player => {
  const run = runOf(scenario)
  if (run._tag === 'Left') throw new Error(run.left)
  return playerOf(run.right)
}

const atEnd = (player: Player): Player => at(player, player.run.length)

const after = (player: Player, ...commands: readonly string[]): Player => {
  const next = act(player, ...commands)
  if (next._tag === 'Left') throw new Error(next.left)
  return next.right
}

const leaders = (player: Player): readonly string[] =>
  Object.values(momentOf(player).stage.machines).flatMap(({ server, up }) =>
    up && server.role._tag === 'Leader' ? [server.id] : [],
  )

const elected = atEnd(playerFor('cluster s1 s2 s3\ntimeout s1\ndeliver'))

test('left to itself, a cluster elects a leader, and another one when that crashes', (t) => {
  let player = playing(atEnd(playerFor('cluster s1 s2 s3')))
  for (let k = 0; k < 50; k += 1) player = later(player, 100)
  const [leader = ''] = leaders(player)
  t.not(leader, '')
  player = after(player, `crash ${leader}`)
  for (let k = 0; k < 100; k += 1) player = later(player, 100)
  t.is(leaders(player).length, 1)
  const resting = later(paused(player), 10_000)
  t.false(resting.isPlaying)
})

test('who goes back and acts otherwise begins another run there', (t) => {
  const past = at(elected, 1)
  t.true(isInThePast(past))
  const other = after(past, 'crash s2')
  t.deepEqual(
    other.run.map(({ command }) => command),
    ['cluster s1 s2 s3', 'timeout s1', 'crash s2'],
  )
  t.is(act(past, 'crash s9')._tag, 'Left')
})

test('what is done while something is under way comes behind it', (t) => {
  const first = after(elected, 'heartbeat s1')
  t.is(after(first, 'crash s1').run.length, elected.run.length + 2)
})

test('a ring runs out when its server begins an election', (t) => {
  const { film } = elected
  const [, election = 0] = film.times
  t.is(patienceLeft(film, 's1', 0), 1)
  t.true(patienceLeft(film, 's1', election - 1) < 0.01)
  t.true(patienceLeft(film, 's2', election - 1) > 0.5)
})

test('a story rests where its author says something else', (t) => {
  const text = 'cluster s1 s2\n\n# One.\ntimeout s1\ndeliver\n\n# Two.\n\ncrash s1\n'
  const first = playerFor(text)
  t.is(proseOf(first), 'One.')
  const rested = later(playing(first), 60_000)
  t.deepEqual([rested.isPlaying, proseOf(rested)], [false, 'Two.'])
  t.is(numberOf(rested), rested.run.length - 2)
  t.is(later(playing(rested), 60_000).time, endOf(rested.film))
})

test('what is quietly done is over when the story begins', (t) => {
  const player = playerFor('cluster s1 s2\nquietly timeout s1; deliver\ncrash s1')
  t.deepEqual(leaders(player), ['s1'])
})

const refusals = (choices: readonly { name: string; refused: string | null }[]) =>
  Object.fromEntries(choices.map(({ name, refused }) => [name, refused]))

test('the core says what a server cannot do, and why', (t) => {
  t.deepEqual(refusals(choicesOfServer(elected.run, 's1')), {
    Write: null,
    'Time out': 'it leads',
    Heartbeat: null,
    Crash: null,
  })
  t.deepEqual(refusals(choicesOfServer(elected.run, 's2')), {
    Write: 'it does not lead',
    'Time out': null,
    Heartbeat: 'it does not lead',
    Crash: null,
  })
  t.deepEqual(refusals(choicesOfServer(after(elected, 'crash s2').run, 's2')), { Restart: null })
})

test('what belongs to an option is there with it', (t) => {
  const { run } = playerFor('cluster s1 s2 with PreVote, CheckQuorum, Compaction')
  t.deepEqual(
    choicesOfServer(run, 's1').map(({ name }) => name),
    ['Write', 'Time out', 'Heartbeat', 'Miss the leader', 'Take a snapshot', 'Crash'],
  )
})

test('each message can be delivered, lost and repeated, if a scenario can name it', (t) => {
  const { run } = after(elected, 'heartbeat s1', 'client s1 x', 'client s1 y')
  const [first, , second] = lastOf(run).stage.onTheWay
  if (first === undefined || second === undefined) throw new Error('nothing is on the way')
  t.deepEqual(
    choicesOfMessage(run, first).map(({ command }) => command),
    [
      'deliver first s1 s2',
      'deliver first s1 s2 crash after sending 1',
      'drop first s1 s2',
      'duplicate first s1 s2',
    ],
  )
  t.deepEqual(refusals(choicesOfMessage(run, second)), {
    Deliver: 'one that was sent before it comes first',
    'Deliver, and crash': 'one that was sent before it comes first',
    Lose: 'one that was sent before it comes first',
    Repeat: 'one that was sent before it comes first',
  })
})
