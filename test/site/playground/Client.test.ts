import test from 'ava'
import { submissionsOf, unusedCommand } from '../../../docs/site/playground/Client.ts'
import { playerFor } from './playerFor.ts'

const SETUP = 'cluster s1 s2 s3 with Compaction\nquietly timeout s1; deliver; client s1 o; deliver'

const resultsOf = (commands: string): readonly string[] =>
  submissionsOf(playerFor(`${SETUP}\n${commands}`).run).map(({ value, text }) => `${value} ${text}`)

test('the client gets a response only once its command is committed', (t) => {
  t.deepEqual(resultsOf('client s1 x'), ['x waiting for a response'])
  t.deepEqual(resultsOf('client s1 x; deliver; snapshot s1; crash s1'), ['x committed at index 2'])
})

test('a follower rejects a command', (t) => {
  t.deepEqual(resultsOf('client s2 x'), ['x rejected: not the leader'])
})

test('the outcome is unknown if the leader crashes, even if the command is committed later', (t) => {
  t.deepEqual(
    resultsOf('client s1 x; crash s1; deliver; timeout s2; deliver; client s2 y; deliver'),
    ['x outcome unknown: s1 crashed', 'y committed at index 3'],
  )
})

const SPLIT = 'partition s1; client s1 x; deliver; timeout s2; deliver; client s2 y; deliver'

test('a command to a partitioned leader waits, and fails after the network heals', (t) => {
  t.deepEqual(resultsOf(SPLIT), ['x waiting for a response', 'y committed at index 2'])
  t.is(
    resultsOf(`${SPLIT}; heal; heartbeat s2; deliver`)[0],
    'x failed: another entry took index 2',
  )
})

test('the outcome is unknown if the leader is deposed before it applies the command’s index', (t) => {
  t.is(
    resultsOf(`${SPLIT}; snapshot s2; heal; heartbeat s2; deliver`)[0],
    'x outcome unknown: s1 lost leadership',
  )
})

test('the outcome is unknown if the old leader learns of the new term from a response', (t) => {
  const split = 'partition s1; client s1 x; deliver; timeout s2; deliver; client s2 y; deliver'
  const commands = `cluster s1 s2 s3\ntimeout s1; deliver\n${split}; heartbeat s2; deliver`
  const { run } = playerFor(`${commands}; heal; heartbeat s1; deliver`)
  t.is(submissionsOf(run)[0]?.text, 'outcome unknown: s1 lost leadership')
})

test('the default command differs from the commands of a hidden setup, even compacted ones', (t) => {
  const { run } = playerFor(`${SETUP}
client s1 x; deliver; heartbeat s1; deliver; snapshot s1; snapshot s2; snapshot s3; client s1 y`)
  t.is(unusedCommand(run.slice(-1)), 'z')
})

test('default commands do not repeat, even if they are rejected or outnumber the letters', (t) => {
  const names: string[] = []
  while (names.length < 30) {
    const script = ['cluster s1 s2', ...names.map((name) => `client s2 ${name}`)].join('\n')
    names.push(unusedCommand(playerFor(script).run))
  }
  t.is(new Set(names).size, 30)
})
