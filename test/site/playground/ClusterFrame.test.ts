import test from 'ava'
import { frameOf, logRowsOf } from '../../../docs/site/playground/ClusterFrame.ts'
import { atEnd, playerFor } from './playerFor.ts'

const frameAfter = (commands: string) =>
  frameOf(atEnd(playerFor(`cluster s1 s2 s3 with Compaction; timeout s1; ${commands}`)))

test('a candidate shows its role and its votes', (t) => {
  t.like(frameAfter('drop * *').servers.get('s1'), { roleLabel: 'candidate', votes: 1 })
})

test('an entry is drawn as committed only on a server that knows it', (t) => {
  const { servers } = frameAfter('deliver; client s1 x; deliver; client s1 y')
  t.deepEqual(
    [...servers.values()].map(({ log }) => log.map(({ status }) => status)),
    [['committed', 'pending'], ['committedElsewhere'], ['committedElsewhere']],
  )
})

test('a stale entry is not drawn as a conflict in a correct run', (t) => {
  const { servers } = frameAfter(
    'deliver; partition s1; client s1 x; timeout s2; deliver; client s2 y; deliver',
  )
  t.like(servers.get('s1')?.log, [{ status: 'pending', committedEntry: null }])
})

test('each leader has its own rows for nextIndex and matchIndex', (t) => {
  const { variables } = frameAfter(
    'deliver; client s1 x; deliver; partition s1; timeout s2; deliver',
  )
  t.deepEqual(
    Object.fromEntries(variables.map(({ name, values }) => [name, Object.fromEntries(values)])),
    {
      votedFor: { s1: 's1', s2: 's2', s3: 's2' },
      commitIndex: { s1: 1, s2: 0, s3: 0 },
      's1’s nextIndex': { s2: 2, s3: 2 },
      's1’s matchIndex': { s2: 1, s3: 1 },
      's2’s nextIndex': { s1: 2, s3: 2 },
      's2’s matchIndex': { s1: 0, s3: 1 },
    },
  )
})

test('indexes that no server displays share one row', (t) => {
  const { servers } = frameAfter(
    'deliver; partition s1 s2; client s1 x; client s1 y; deliver; heartbeat s1; deliver; snapshot s1; snapshot s2; client s1 z',
  )
  t.deepEqual(logRowsOf([...servers.values()]), [2, 3])
})

test('each message has its own lane, and is labeled with its RPC and its result', (t) => {
  const { messages } = frameOf(
    atEnd(
      playerFor(`cluster s1 s2 s3
timeout s1; deliver; client s1 x; deliver s1 s2; timeout s3; deliver s3 s2`),
    ),
  )
  t.deepEqual(
    messages.map(({ lane, caption, isResponse }) => [lane, caption, isResponse]),
    [
      [1, 'AppendEntries +1', false],
      [0, 'AppendEntries ✓', true],
      [2, 'RequestVote', false],
      [3, 'RequestVote ✕', true],
    ],
  )
})

test('a message that is lost during the setup of a scenario is never drawn', (t) => {
  t.deepEqual(frameOf(playerFor('cluster s1 s2\nquietly timeout s1; drop * *')).messages, [])
})

const rowAfter = (name: string, scenario: string): string => {
  const row = frameOf(atEnd(playerFor(scenario))).variables.find((each) => each.name === name)
  return [...(row?.values.values() ?? [])].join(' ')
}

test('the configuration row tells old voters, new voters and learners apart', (t) => {
  const elected = 'cluster s1 s2 joining s3 with JointConsensus; timeout s1; deliver'
  t.is(rowAfter('s1’s config', elected), 'voter voter –')
  t.is(rowAfter('s1’s config', `${elected}; add learner s3 through s1`), 'voter voter learner')
  t.is(rowAfter('s1’s config', `${elected}; change s1 to s2 s3`), 'old both new')
})

test('a lease is shown as held only between its confirmation and its expiry', (t) => {
  const reading =
    'cluster s1 s2 with ReadIndex, LeaseRead, CheckQuorum, LeaderNoOp; ' +
    'lapse s1; lapse s2; timeout s1; deliver; read s1'
  t.is(rowAfter('lease', reading), 'pending –')
  t.is(rowAfter('lease', `${reading}; deliver`), 'held –')
  t.is(rowAfter('lease', `${reading}; deliver; expire s1`), 'none –')
})
