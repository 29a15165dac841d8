/** Tests the `leader` command on scenario traces and on traces that omit most fields. */
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { runScenario } from '../../../src/sim/Scenario.ts'
import { headerText, lineText } from '../../../src/trace/write.ts'
import { specIo } from '../specIo.ts'

/** Runs a scenario with the given commands and returns its trace. */
const traceOf = (...commands: readonly string[]): string => {
  const ran = runScenario(`${commands.join('\n')}\n`)
  if (ran._tag === 'Left') throw new Error(ran.left.message)
  return [headerText(ran.right.header), ...ran.right.lines.map(lineText), ''].join('\n')
}

const runLeader = async (files: Readonly<Record<string, string>>, ...args: readonly string[]) => {
  const memory = specIo(files)
  const code = await main(['leader', ...Object.keys(files), ...args], memory.io)
  return { code, lines: memory.stdout().trimEnd().split('\n'), stderr: memory.stderr() }
}

const ELECTED = ['cluster s1 s2 s3', 'timeout s1', 'deliver']

/**
 * Repeats scenario commands four times, which drops enough messages for `leader` to infer a
 * partition.
 */
const fourTimes = (...commands: readonly string[]): readonly string[] =>
  Array.from({ length: 4 }, () => commands).flat()

test('leader reports the leader and its followers', async (t) => {
  const { code, lines } = await runLeader({ 'run.ndjson': traceOf(...ELECTED) })
  t.is(code, 0)
  t.deepEqual(lines, [
    'run.ndjson:10: s1 is the leader in term 1',
    '  s2 is a follower in term 1; it last heard from a leader (s1, term 1) at line 7.',
    '  s3 is a follower in term 1; it last heard from a leader (s1, term 1) at line 8.',
  ])
})

test('after a leader crash, leader reports the crashed server and which servers could win', async (t) => {
  const trace = traceOf(
    ...[...ELECTED, 'client s1 x', 'exchange s1 s2', 'drop * *', 'crash s1'],
    ...fourTimes('timeout s3', 'deliver s3 s2', 'deliver s2 s3', 'drop * *'),
  )
  const { code, lines } = await runLeader({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:25: there is no leader; s2 could win the next election',
    '  s1 is down or partitioned: it has logged nothing since line 13, when it was a leader in term 1.',
    '  s2 is a follower in term 5; it last heard from a leader (s1, term 1) at line 12.',
    '     It could win the next election: s3 would vote for it; s1 is down or unreachable.',
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    "     It cannot win the next election: s1 is down or unreachable; s2 would deny the vote because its log is more up-to-date than s3's log (empty).",
  ])
})

test('leader reports that a majority is down', async (t) => {
  const trace = traceOf(...ELECTED, 'crash s1', 'crash s2', ...fourTimes('timeout s3', 'drop * *'))
  const { code, lines } = await runLeader({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:14: there is no leader, and none can be elected because a majority is down or partitioned',
    '  s1 is down or partitioned: it has logged nothing since line 10, when it was a leader in term 1.',
    '  s2 is down or partitioned: it has logged nothing since line 7, when it was a follower in term 1.',
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    '     It cannot win the next election: s1 and s2 are down or unreachable.',
  ])
})

test('after a split vote, leader reports the votes for each candidate', async (t) => {
  const four = [
    'cluster s1 s2 s3 s4',
    'timeout s1',
    'timeout s2',
    'exchange s1 s3',
    'exchange s2 s4',
  ]
  const { code, lines } = await runLeader({ 'run.ndjson': traceOf(...four) })
  t.is(code, 1)
  t.is(lines[0], 'run.ndjson:7: there is no leader; any server could win the next election')
  t.regex(lines[1] ?? '', /In this term, s2 and s4 voted for s2[.]$/)
  t.regex(lines[3] ?? '', /In this term, s1 and s3 voted for s1[.]$/)
})

/** Returns a trace in which s1 is the leader, s2 follows it, and s3 is partitioned. */
const partitionedTrace = (options: string): string =>
  traceOf(
    ...[`cluster s1 s2 s3${options}`, 'timeout s1', 'deliver'],
    ...fourTimes('heartbeat s1', 'exchange s1 s2', 'timeout s3', 'drop * *'),
  )

test('leader reports the effect of a partitioned server with and without PreVote', async (t) => {
  const basic = await runLeader({ 'run.ndjson': partitionedTrace('') })
  t.is(basic.code, 0)
  t.deepEqual(basic.lines.slice(2), [
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    '     It is partitioned from the leader. If it starts an election, the servers that it reaches will adopt its term, which deposes the leader.',
  ])
  const withPreVote = await runLeader({ 'run.ndjson': partitionedTrace(' with PreVote') })
  t.deepEqual(withPreVote.lines.slice(2), [
    '  s3 is a pre-candidate in term 1; it last heard from a leader (s1, term 1) at line 12.',
    '     It is partitioned from the leader. Servers in contact with the leader will not vote for it.',
  ])
})

test('leader reports a leader that receives no responses but still blocks elections', async (t) => {
  const trace = traceOf(
    ...['cluster s1 s2 s3 with PreVote', 'timeout s1', 'deliver', 'heartbeat s1', 'deliver'],
    ...fourTimes(
      'heartbeat s1',
      'deliver s1 s2',
      'drop * *',
      'timeout s3',
      'exchange s2 s3',
      'drop * *',
    ),
  )
  const { code, lines } = await runLeader({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:39: there is no leader, and no server can currently win an election',
    '  s1 is a leader in term 1; the trace does not show that a majority still follows it.',
    '     It cannot win the next election: s2 and s3 are down or unreachable.',
    '  s2 is a follower in term 1; it last heard from a leader (s1, term 1) at line 36.',
    '     It will not start an election while in contact with a leader.',
    '  s3 is a pre-candidate in term 1; it last heard from a leader (s1, term 1) at line 17.',
    '     It cannot win the next election: s1 is down or unreachable; s2 would deny the vote while in contact with a leader.',
  ])
})

const HEADER = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

test('leader reports facts that a sparse trace does not determine as unknown', async (t) => {
  const sparse = [
    HEADER,
    '{"server":"s1","action":"Timeout"}',
    '{"server":"s2","action":"HandleRequestVoteRequest"}',
    '{"server":"s1","action":"HandleRequestVoteResponse"}',
    '{"server":"s1","action":"ClientRequest"}',
    '{"server":"s2","action":"HandleAppendEntriesRequest"}',
    '{"server":"s3","action":"Timeout"}',
    '{"server":"s3","action":"Timeout"}',
    '{"server":"s1","action":"HandleRequestVoteRequest","state":{"currentTerm":2}}',
    '{"server":"s2","action":"HandleRequestVoteRequest"}',
    '',
  ].join('\n')
  const { lines } = await runLeader({ 'run.ndjson': sparse })
  t.deepEqual(lines, [
    'run.ndjson:10: there is no leader; s1 or s2 could win the next election',
    '  s1 is a follower in term 2; the trace does not show it hearing from a leader.',
    '     It could win the next election: s2 and s3 would vote for it.',
    '  s2 is a follower in an unknown term; the trace does not show it hearing from a leader.',
    '     It could win the next election: s3 would vote for it; the trace does not show whether s1 would vote for it.',
    '  s3 is a candidate in term 2; the trace does not show it hearing from a leader.',
    "     It may or may not win the next election: s1 would deny the vote because its log is more up-to-date than s3's log (empty); the trace does not show whether s2 would vote for it.",
    '  Partitions may be undetected because s1, s2 and s3 do not log sent messages.',
  ])
  // Line 4 does not show whether the vote was granted. Only line 5 reveals that s1 won.
  const early = await runLeader({ 'run.ndjson': sparse }, '--line', '4')
  t.deepEqual(
    [early.code, early.lines[0]],
    [3, 'run.ndjson:4: the trace does not show whether there is a leader'],
  )
})

test('leader --line works on a single file and is rejected for per-server files', async (t) => {
  const [header = '', ...lines] = traceOf(...ELECTED)
    .trimEnd()
    .split('\n')
  const before = await runLeader({ 'run.ndjson': [header, ...lines, ''].join('\n') }, '--line', '3')
  t.deepEqual(
    [before.code, before.lines[0]],
    [1, 'run.ndjson:3: there is no leader; any server could win the next election'],
  )
  const logs = Object.fromEntries(
    ['s1', 's2', 's3'].map((id) => {
      const own = lines.filter((line) => line.startsWith(`{"server":"${id}"`))
      return [`${id}.ndjson`, [header, ...own, ''].join('\n')]
    }),
  )
  const merged = await runLeader(logs)
  t.is(merged.code, 0)
  t.regex(merged.lines[0] ?? '', /: s1 is the leader in term 1$/)
  const rejected = await runLeader(logs, '--line', '3')
  t.is(rejected.code, 2)
  t.regex(rejected.stderr, /a line number requires a single trace file/)
})

test('leader --json prints the analysis as one document', async (t) => {
  const { code, lines } = await runLeader({ 'run.ndjson': traceOf(...ELECTED) }, '--json')
  t.is(code, 0)
  const [{ file, leader, servers }] = JSON.parse(lines.join('\n')) as readonly [
    { file: string; leader: unknown; servers: readonly { server: string; couldWin: string }[] },
  ]
  t.deepEqual([file, leader], ['run.ndjson', { server: 's1', term: 1 }])
  t.deepEqual(
    servers.map(({ server, couldWin }) => [server, couldWin]),
    [
      ['s1', 'yes'],
      ['s2', 'yes'],
      ['s3', 'yes'],
    ],
  )
})
