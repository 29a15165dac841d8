import test from 'ava'
import { addressedLeaderOf, partitionHintOf } from '../../../docs/site/playground/PartitionGuide.ts'
import { lastOf } from '../../../src/sim/scenario/Run.ts'
import { playerFor } from './playerFor.ts'

const runAfter = (...commands: readonly string[]) =>
  playerFor(['cluster s1 s2 s3 s4 s5; timeout s1; deliver', ...commands].join('\n')).run

const hintAfter = (...commands: readonly string[]) => partitionHintOf(runAfter(...commands), true)

const SPLIT = 'partition s1 s2'
const WRITE_X = 'client s1 x; deliver'
const ELECT = 'timeout s3; deliver'
const WRITE_Y = 'client s3 y; deliver'
const HEARTBEAT = 'heartbeat s3; deliver'

test('the hints lead from a partition to an overwritten entry', (t) => {
  t.regex(hintAfter(SPLIT) ?? '', /^s1 is cut off.*Send it a command/)
  t.regex(hintAfter(SPLIT, WRITE_X) ?? '', /^s1 cannot commit “x”/)
  t.regex(hintAfter(SPLIT, WRITE_X, ELECT) ?? '', /Send a command to s3/)
  t.regex(hintAfter(SPLIT, WRITE_X, ELECT, WRITE_Y) ?? '', /Press Heal/)
  t.regex(hintAfter(SPLIT, WRITE_X, ELECT, WRITE_Y, 'heal') ?? '', /when it reaches s1/)
  t.regex(
    hintAfter(SPLIT, WRITE_X, ELECT, WRITE_Y, 'heal', HEARTBEAT) ?? '',
    /^“y” has overwritten “x”/,
  )
})

test('on a paused cluster, a hint that waits for the servers says to press ▶', (t) => {
  const asksToPlay = (...commands: readonly string[]) =>
    [false, true].map((isPlaying) =>
      partitionHintOf(runAfter(...commands), isPlaying)?.includes('Press ▶'),
    )
  t.deepEqual(asksToPlay('partition s1', 'client s1 x'), [true, false])
  t.deepEqual(asksToPlay(SPLIT, WRITE_X, ELECT, WRITE_Y, 'heal'), [true, false])
  t.deepEqual(asksToPlay(SPLIT), [false, false])
})

test('after an early heal, the hint says that overwriting takes another command', (t) => {
  const healed = [SPLIT, WRITE_X, ELECT, 'heal', HEARTBEAT]
  t.regex(hintAfter(...healed) ?? '', /stays until another entry takes index 1.*command to s3/)
  t.regex(hintAfter(...healed, WRITE_Y) ?? '', /^“y” has overwritten “x”/)
})

test('there is no hint if the entry survives, the leader has a majority, or a rule is disabled', (t) => {
  t.is(hintAfter(SPLIT, WRITE_X, 'heal', 'heartbeat s1; deliver'), null)
  t.is(hintAfter('partition s4 s5', WRITE_X), null)
  t.is(hintAfter('strike UpToDate', SPLIT), null)
})

test('the old leader gets the first command, even after the majority has replaced it', (t) => {
  const recipientAfter = (...commands: readonly string[]) =>
    addressedLeaderOf(lastOf(runAfter(...commands)).cluster)?.id
  t.is(recipientAfter(SPLIT, ELECT), 's1')
  t.is(recipientAfter(SPLIT, ELECT, WRITE_X), 's3')
  t.is(recipientAfter(SPLIT, ELECT, 'heal'), 's3')
  t.is(recipientAfter('crash s1'), undefined)
})
