import test from 'ava'
import {
  messageMenuItems,
  minorityPartition,
  serverMenuItems,
} from '../../../docs/site/playground/MenuItem.ts'
import { endTimeMs, timeoutFractionLeft } from '../../../docs/site/playground/Timeline.ts'
import {
  executeCommands,
  explainedIndexOf,
  seek,
  hasLaterSteps,
  stopReasonOf,
  advance,
  momentOf,
  momentIndexOf,
  pause,
  type Player,
  runFreely,
  resume,
  commentOf,
  displayedPassageOf,
} from '../../../docs/site/playground/Player.ts'
import { lastOf } from '../../../src/sim/scenario/Run.ts'
import { after, atEnd, playerFor, playFor } from './playerFor.ts'

const leaders = (player: Player): readonly string[] =>
  Object.values(momentOf(player).cluster.nodes).flatMap(({ server, up }) =>
    up && server.role._tag === 'Leader' ? [server.id] : [],
  )

const elected = atEnd(playerFor('cluster s1 s2 s3\ntimeout s1\ndeliver'))

test('a free-running cluster elects a leader, and elects another after the leader crashes', (t) => {
  let player = resume(atEnd(playerFor('cluster s1 s2 s3')))
  for (let k = 0; k < 50; k += 1) player = advance(player, 100)
  const [leader = ''] = leaders(player)
  t.not(leader, '')
  player = after(player, `crash ${leader}`)
  for (let k = 0; k < 100; k += 1) player = advance(player, 100)
  t.is(leaders(player).length, 1)
})

test('a pause stops a free-running cluster at once, and it runs on afterward', (t) => {
  const running = playFor(resume(elected), 1000)
  const paused = playFor(pause(running), 5000)
  t.like(paused, { isPlaying: false, timeMs: running.timeMs })
  t.false(hasLaterSteps(paused))
  t.is(stopReasonOf(paused), null)
  t.true(playFor(resume(paused), 10_000).isPlaying)
})

test('a free-running cluster says why it has stopped by itself', (t) => {
  const reasonFor = (scenario: string) =>
    stopReasonOf(playFor(resume(atEnd(playerFor(scenario))), 3000)) ?? ''
  t.regex(reasonFor('cluster s1 s2; crash s1; crash s2'), /Restart a server/)
  t.regex(reasonFor(`cluster s1${'; show'.repeat(1499)}`), /only 1500 steps/)
})

test('the majority of a partitioned cluster elects a new leader, which remains after healing', (t) => {
  const split = playFor(after(runFreely(elected), 'partition s1'), 10_000)
  const [old, successor] = leaders(split)
  t.is(old, 's1')
  t.not(successor, undefined)
  t.deepEqual(leaders(playFor(after(split, 'heal'), 10_000)), [successor])
})

test('a message stops short of the partition and is lost', (t) => {
  const { timeline } = after(elected, 'partition s1', 'heartbeat s1', 'deliver')
  t.like(timeline.flights.slice(-2), [
    { isLost: true, receivedIndex: null, waitProgress: 0.4 },
    { isLost: true, receivedIndex: null, waitProgress: 0.2 },
  ])
})

test('the Partition button cuts off the leader with a minority', (t) => {
  const commandFor = (leader: string): string =>
    minorityPartition(
      lastOf(playerFor(`cluster s1 s2 s3 s4 s5; timeout ${leader}; deliver`).run).cluster,
    )
  t.deepEqual(['s2', 's3', 's5'].map(commandFor), [
    'partition s1 s2',
    'partition s3 s4',
    'partition s4 s5',
  ])
})

test('the server menu moves a server across the partition, but cannot empty the other side', (t) => {
  const itemOf = (command: string, id: string) =>
    serverMenuItems(after(elected, command).run, id).at(-2)
  t.like(itemOf('partition s1', 's1'), { name: 'Reconnect', command: 'heal' })
  t.like(itemOf('partition s1', 's2'), { name: 'Cut off', command: 'partition s1 s2' })
  t.like(itemOf('partition s1 s2', 's3'), { disabledReason: 's3 is the only server on its side' })
})

test('a command issued after rewinding forks the run at the displayed moment', (t) => {
  const past = seek(elected, 1)
  t.true(hasLaterSteps(past))
  const other = after(past, 'crash s2')
  t.deepEqual(
    other.run.map(({ command }) => command),
    ['cluster s1 s2 s3', 'timeout s1', 'crash s2'],
  )
  t.is(executeCommands(past, 'crash s9')._tag, 'Left')
})

test('a command issued during playback takes effect at the displayed moment, and at once', (t) => {
  const crashed = after(resume(seek(elected, 2)), 'crash s3')
  t.is(crashed.run.length, 4)
  t.is(momentOf(crashed).command, 'crash s3')
})

test('a command does not replace one that was issued just before it', (t) => {
  for (const player of [elected, playFor(resume(elected), 700)]) {
    const { run } = after(after(player, 'client s1 one'), 'client s1 two')
    t.deepEqual(
      run.slice(-2).map(({ command }) => command),
      ['client s1 one', 'client s1 two'],
    )
  }
})

test('a comment disappears if a command replaces some of its steps', (t) => {
  const player = playerFor('cluster s1 s2\n\n# s1 wins.\ntimeout s1\ndeliver\n\n# Two.\ncrash s1\n')
  const commentAfterForkAt = (step: number) =>
    displayedPassageOf(seek(after(seek(player, step), 'crash s2'), 1))?.prose
  t.is(commentAfterForkAt(1), undefined)
  t.is(commentAfterForkAt(player.run.length - 2), 's1 wins.')
})

test('the election timer ring of a server runs out when the server starts an election', (t) => {
  const { timeline } = elected
  const [, election = 0] = timeline.timesMs
  t.is(timeoutFractionLeft(timeline, 's1', 0), 1)
  t.true(timeoutFractionLeft(timeline, 's1', election - 1) < 0.01)
  t.true(timeoutFractionLeft(timeline, 's2', election - 1) > 0.5)
})

test('playback pauses before each new scenario comment', (t) => {
  const text = 'cluster s1 s2\n\n# One.\ntimeout s1\ndeliver\n\n# Two.\n\ncrash s1\n'
  const first = playerFor(text)
  t.is(commentOf(first), 'One.')
  const paused = advance(resume(first), 60_000)
  t.deepEqual([paused.isPlaying, commentOf(paused)], [false, 'Two.'])
  t.is(momentIndexOf(paused), paused.run.length - 2)
  t.is(advance(resume(paused), 60_000).timeMs, endTimeMs(paused.timeline))
})

test('a comment covers the steps up to the next comment, but not those that the user adds', (t) => {
  const text = 'cluster s1 s2\n\n# One.\ntimeout s1\ndeliver s1 s2\n\nshow\n\n# Two.\ncrash s1\n'
  const player = after(atEnd(playerFor(text)), 'restart s1')
  const one = { prose: 'One.', from: 1, to: 3 }
  t.deepEqual(
    [1, 2, 3, 4, 5].map((step) => displayedPassageOf(seek(player, step))),
    [one, one, one, { prose: 'Two.', from: 4, to: 4 }, null],
  )
})

test('quiet commands have already taken effect when playback starts', (t) => {
  const player = playerFor('cluster s1 s2\nquietly timeout s1; deliver\ncrash s1')
  t.deepEqual(leaders(player), ['s1'])
})

test('the slider reaches every step around quiet commands in the middle of a run', (t) => {
  const player = playerFor('cluster s1 s2\ntimeout s1\nquietly deliver\ncrash s1')
  for (const k of player.run.keys()) t.is(momentIndexOf(seek(player, k)), k)
})

const disabledReasons = (items: readonly { name: string; disabledReason: string | null }[]) =>
  Object.fromEntries(items.map(({ name, disabledReason }) => [name, disabledReason]))

test('the server menu gives a reason for each disabled item', (t) => {
  t.deepEqual(disabledReasons(serverMenuItems(elected.run, 's1')), {
    Write: null,
    'Time out': 's1 is already the leader',
    Heartbeat: null,
    'Cut off': null,
    Crash: null,
  })
  t.deepEqual(disabledReasons(serverMenuItems(elected.run, 's2')), {
    Write: 's2 is not the leader',
    'Time out': null,
    Heartbeat: 's2 is not the leader',
    'Cut off': null,
    Crash: null,
  })
  t.deepEqual(disabledReasons(serverMenuItems(after(elected, 'crash s2').run, 's2')), {
    Restart: null,
    'Cut off': null,
  })
})

test('the server menu includes the items for the enabled options', (t) => {
  const { run } = playerFor('cluster s1 s2 with PreVote, CheckQuorum, Compaction')
  t.deepEqual(
    serverMenuItems(run, 's1').map(({ name }) => name),
    [
      'Write',
      'Time out',
      'Heartbeat',
      'Lose leader contact',
      'Take a snapshot',
      'Cut off',
      'Crash',
    ],
  )
})

test('a message can be delivered, dropped, or duplicated only if a scenario selector identifies it', (t) => {
  const { run } = after(elected, 'heartbeat s1', 'client s1 x', 'client s1 y')
  const [first, , second] = lastOf(run).cluster.inFlight
  if (first === undefined || second === undefined)
    throw new Error('expected at least three in-flight messages')
  t.deepEqual(
    messageMenuItems(run, first).map(({ command }) => command),
    [
      'deliver first s1 s2',
      'deliver first s1 s2 crash after sending 1',
      'drop first s1 s2',
      'duplicate first s1 s2',
    ],
  )
  t.deepEqual(disabledReasons(messageMenuItems(run, second)), {
    Deliver: 'deliver or drop an earlier message on this link first',
    'Deliver, then crash': 'deliver or drop an earlier message on this link first',
    Drop: 'deliver or drop an earlier message on this link first',
    Duplicate: 'deliver or drop an earlier message on this link first',
  })
})

test('the rule panel skips the steps that only print', (t) => {
  const player = playerFor('cluster s1 s2\ntimeout s1\nshow\nmessages\ntimeout s2\nshow')
  t.deepEqual(
    player.run.map((_, index) => explainedIndexOf(seek(player, index))),
    [0, 1, 4, 4, 4, 4],
  )
})
