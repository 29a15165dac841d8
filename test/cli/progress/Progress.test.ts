/** Tests the `progress` command on scenario traces and on traces that omit most fields. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { runScenario } from '../../../src/sim/scenario/Scenario.ts'
import { headerText, lineText } from '../../../src/trace/Write.ts'
import { specIo } from '../specIo.ts'

/** Runs a scenario with the given commands and returns its trace. */
const traceOf = (...commands: readonly string[]): string => {
  const ran = runScenario(`${commands.join('\n')}\n`)
  if (ran._tag === 'Left') throw new Error(ran.left.message)
  return [headerText(ran.right.header), ...ran.right.lines.map(lineText), ''].join('\n')
}

const runProgress = async (files: Readonly<Record<string, string>>, ...args: readonly string[]) => {
  const memory = specIo(files)
  const code = await main(['progress', ...Object.keys(files), ...args], memory.io)
  return { code, lines: memory.stdout().trimEnd().split('\n'), stderr: memory.stderr() }
}

const ELECTED = ['cluster s1 s2 s3', 'timeout s1', 'deliver']
const COMMITTED = [...ELECTED, 'client s1 x', 'deliver']

/**
 * Repeats scenario commands four times, which drops enough messages for `progress` to infer a
 * partition.
 */
const fourTimes = (...commands: readonly string[]): readonly string[] =>
  Array.from({ length: 4 }, () => commands).flat()

test('progress reports the leader and its followers', async (t) => {
  const { code, lines } = await runProgress({ 'run.ndjson': traceOf(...COMMITTED) })
  t.is(code, 0)
  t.deepEqual(lines, [
    'run.ndjson:15: s1 is the leader in term 1',
    '  s2 is a follower in term 1; it last heard from a leader (s1, term 1) at line 12.',
    '  s3 is a follower in term 1; it last heard from a leader (s1, term 1) at line 13.',
    'run.ndjson: progress: no stall found',
    '  s1 has committed 1 of 1 entry.',
    '  s2 has acknowledged 1 entry, and last responded at run.ndjson:14.',
    '  s3 has acknowledged 1 entry, and last responded at run.ndjson:15.',
  ])
})

test('progress is inconclusive for a leader that has not committed anything', async (t) => {
  const { code, lines } = await runProgress({ 'run.ndjson': traceOf(...ELECTED, 'client s1 x') })
  t.is(code, 3)
  t.true(lines.includes('run.ndjson: progress: inconclusive (the trace shows too little)'))
  t.regex(lines.at(-1) ?? '', /no recent commit.* quiet period/)
})

test('progress does not credit a partitioned leader with its earlier commits', async (t) => {
  const trace = traceOf(...COMMITTED, ...fourTimes('heartbeat s1', 'drop * *'))
  const { code, lines } = await runProgress({ 'run.ndjson': trace }, '--json')
  t.is(code, 1)
  t.like(JSON.parse(lines.join('\n')), [{ isLed: 'no', progress: 'inconclusive' }])
})

const STUCK = { 'run.ndjson': readFileSync('traces/progress/same-batch-stuck.ndjson', 'utf8') }

const WARNING = [
  'run.ndjson:48: warning: s3 is not catching up with leader s1 in term 3',
  '  s3 has acknowledged 2 of 5 entries. 29 exchanges from line 48 to line 110 had no effect.',
  '  Last request:  AppendEntriesRequest prevLogIndex=2 with 1 entry',
  '  Last response: AppendEntriesResponse success=true matchIndex=2',
]

test('progress fails a stuck run, but not at a line before the stall', async (t) => {
  const { code, lines } = await runProgress(STUCK)
  t.deepEqual([code, lines.slice(-4)], [1, WARNING])
  t.is((await runProgress(STUCK, '--line', '20')).code, 0)
  t.is((await runProgress(STUCK, '--line', '50')).code, 3)
})

test('check warns of a stuck run in text, JSON and annotations, and still passes it', async (t) => {
  const text = specIo(STUCK, { environment: { GITHUB_ACTIONS: 'true' } })
  t.is(await main(['check', '--safety-only', 'run.ndjson'], text.io), 0)
  t.true(text.stdout().startsWith(`${WARNING.join('\n')}\nrun.ndjson: safety:`))
  t.is(
    text.stderr(),
    `::warning file=run.ndjson,line=48,title=raft-conformance%3A stuck::${WARNING.join('%0A')}\n`,
  )
  const json = specIo(STUCK)
  t.is(await main(['check', '--safety-only', '--json', 'run.ndjson'], json.io), 0)
  const since = { file: 'run.ndjson', line: 48 }
  t.like(JSON.parse(json.stdout()), [
    { warnings: [{ kind: 'follower-stuck', follower: 's3', since }] },
  ])
})

/** Splits a trace of s1, s2 and s3 into one file per server. */
const perServer = (trace: string): Readonly<Record<string, string>> => {
  const [header = '', ...lines] = trace.trimEnd().split('\n')
  return Object.fromEntries(
    ['s1', 's2', 's3'].map((id) => {
      const own = lines.filter((line) => line.startsWith(`{"server":"${id}"`))
      return [`${id}.ndjson`, [header, ...own, ''].join('\n')]
    }),
  )
}

test("with one file per server, a warning refers to the leader's file", async (t) => {
  const { code, lines } = await runProgress(perServer(STUCK['run.ndjson']))
  t.is(code, 1)
  t.regex(lines.at(-4) ?? '', /^s1\.ndjson:\d+: warning: s3 is not catching up/)
})

test('after a leader crash, progress reports the crashed server and which servers could win', async (t) => {
  const trace = traceOf(
    ...ELECTED,
    'client s1 x',
    'exchange s1 s2',
    'drop * *',
    'crash s1',
    ...fourTimes('timeout s3', 'deliver s3 s2', 'deliver s2 s3', 'drop * *'),
  )
  const { code, lines } = await runProgress({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:25: there is no leader; s2 could win the next election',
    '  s1 is down or partitioned: it has logged nothing since line 13, when it was a leader in term 1.',
    '  s2 is a follower in term 5; it last heard from a leader (s1, term 1) at line 12.',
    '     It could win the next election: s3 would vote for it; s1 is down or unreachable.',
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    "     s2 denied s3's last 4 vote requests, most recently in term 5.",
    "     It cannot win the next election: s1 is down or unreachable; s2 would deny the vote because its log is more up-to-date than s3's log (empty).",
  ])
})

test('progress reports that a majority is down', async (t) => {
  const trace = traceOf(...ELECTED, 'crash s1', 'crash s2', ...fourTimes('timeout s3', 'drop * *'))
  const { code, lines } = await runProgress({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:14: there is no leader, and none can be elected because a majority is down or partitioned',
    '  s1 is down or partitioned: it has logged nothing since line 10, when it was a leader in term 1.',
    '  s2 is down or partitioned: it has logged nothing since line 7, when it was a follower in term 1.',
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    '     It cannot win the next election: s1 and s2 are down or unreachable.',
  ])
})

test('after a split vote, progress reports the votes for each candidate', async (t) => {
  const four = [
    'cluster s1 s2 s3 s4',
    'timeout s1',
    'timeout s2',
    'exchange s1 s3',
    'exchange s2 s4',
  ]
  const { code, lines } = await runProgress({ 'run.ndjson': traceOf(...four) })
  t.is(code, 1)
  t.is(lines[0], 'run.ndjson:7: there is no leader; any server could win the next election')
  t.regex(lines[1] ?? '', /In this term, s2 and s4 voted for s2[.]$/)
  t.is(lines[2], "     s3 granted s1's last vote request in term 1.")
  t.regex(lines[4] ?? '', /In this term, s1 and s3 voted for s1[.]$/)
})

/** Returns a trace in which s1 is the leader, s2 follows it, and s3 is partitioned. */
const partitionedTrace = (options: string): string =>
  traceOf(
    `cluster s1 s2 s3${options}`,
    'timeout s1',
    'deliver',
    ...fourTimes('heartbeat s1', 'exchange s1 s2', 'timeout s3', 'drop * *'),
  )

test('progress reports the effect of a partitioned server with and without PreVote', async (t) => {
  const basic = await runProgress({ 'run.ndjson': partitionedTrace('') })
  t.is(basic.code, 3)
  t.deepEqual(basic.lines.slice(2, 4), [
    '  s3 is a candidate in term 5; it last heard from a leader (s1, term 1) at line 8.',
    '     It is partitioned from the leader. If it starts an election, the servers that it reaches will adopt its term, which deposes the leader.',
  ])
  const withPreVote = await runProgress({ 'run.ndjson': partitionedTrace(' with PreVote') })
  t.deepEqual(withPreVote.lines.slice(2, 4), [
    '  s3 is a pre-candidate in term 1; it last heard from a leader (s1, term 1) at line 12.',
    '     It is partitioned from the leader. Servers in contact with the leader will not vote for it.',
  ])
})

test('progress reports a leader that receives no responses but still blocks elections', async (t) => {
  const trace = traceOf(
    'cluster s1 s2 s3 with PreVote',
    'timeout s1',
    'deliver',
    'heartbeat s1',
    'deliver',
    ...fourTimes(
      'heartbeat s1',
      'deliver s1 s2',
      'drop * *',
      'timeout s3',
      'exchange s2 s3',
      'drop * *',
    ),
  )
  const { code, lines } = await runProgress({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:39: there is no leader with a quorum, and s2 blocks an election by staying in contact with a leader that has none',
    '  s1 is a leader in term 1; it has no quorum of {s1, s2, s3}, because no other voter can still follow it.',
    '     It cannot win the next election: s2 and s3 are down or unreachable.',
    '  s2 is a follower in term 1; it last heard from a leader (s1, term 1) at line 36.',
    '     It will not start an election while in contact with a leader.',
    '  s3 is a pre-candidate in term 1; it last heard from a leader (s1, term 1) at line 17.',
    "     s2 denied s3's last 4 pre-votes, most recently in term 1.",
    '     It cannot win the next election: s1 is down or unreachable; s2 would deny the vote while in contact with a leader.',
  ])
})

const changing = (option: string) => [
  `cluster s1 s2 s3 with ${option}`,
  'timeout s1',
  'deliver',
  'client s1 x',
  'deliver',
]

test('a leader that is removing itself still leads, and a removed one does not campaign', async (t) => {
  const removing = [...changing('SingleServerChanges'), 'remove s1 through s1']
  const during = await runProgress({ 'run.ndjson': traceOf(...removing) })
  t.regex(during.lines[0] ?? '', /s1 is the leader in term 1$/)
  const after = await runProgress({ 'run.ndjson': traceOf(...removing, 'heartbeat s1', 'deliver') })
  t.is(after.lines[2], '     It will not start an election, because it is not a voter.')
})

test('progress does not list a removed server as a follower', async (t) => {
  for (const [option, change] of [
    ['SingleServerChanges', 'remove s3 through s1'],
    ['JointConsensus', 'change s1 to s1 s2'],
  ] as const) {
    const trace = traceOf(...changing(option), change, ...fourTimes('heartbeat s1', 'deliver'))
    const { code, lines } = await runProgress({ 'run.ndjson': trace })
    t.is(code, 0)
    t.deepEqual(
      lines.filter((line) => line.includes('s3')),
      ["  s3 is not in the leader's configuration."],
    )
  }
})

const HEADER = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'

test('progress reports facts that a sparse trace does not determine as unknown', async (t) => {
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
  const { lines } = await runProgress({ 'run.ndjson': sparse })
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
  const early = await runProgress({ 'run.ndjson': sparse }, '--line', '4')
  t.deepEqual(
    [early.code, early.lines[0]],
    [3, 'run.ndjson:4: the trace does not show whether there is a leader'],
  )
})

test('progress --line works on a single file and is rejected for per-server files', async (t) => {
  const trace = traceOf(...COMMITTED)
  const before = await runProgress({ 'run.ndjson': trace }, '--line', '3')
  t.deepEqual(
    [before.code, before.lines[0]],
    [1, 'run.ndjson:3: there is no leader; any server could win the next election'],
  )
  const logs = perServer(trace)
  const merged = await runProgress(logs)
  t.is(merged.code, 0)
  t.regex(merged.lines[0] ?? '', /: s1 is the leader in term 1$/)
  const rejected = await runProgress(logs, '--line', '3')
  t.is(rejected.code, 2)
  t.regex(rejected.stderr, /a line number requires a single trace file/)
})

test('progress --json prints the analysis as one document', async (t) => {
  const { code, lines } = await runProgress({ 'run.ndjson': traceOf(...COMMITTED) }, '--json')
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

test('progress explains the deadlock that late configurations allow', async (t) => {
  const trace = traceOf(
    'cluster s1 s2 with SingleServerChanges, ConfigurationAppliedLate, ClientSessions',
    'timeout s1',
    'deliver',
    'client s1 x',
    'deliver',
    'remove s1 through s1',
    'deliver s1 s2',
    'register s1', // The host would refuse a command here, but this goes straight to the core.
    'deliver s2 s1',
    'drop * *',
    ...Array.from({ length: 20 }, () => ['timeout s2', 'deliver']).flat(),
  )
  const { code, lines } = await runProgress({ 'run.ndjson': trace })
  t.is(code, 1)
  t.deepEqual(lines, [
    'run.ndjson:73: there is no leader, and no server can currently win an election',
    '  s1 is a follower in term 21; the trace does not show it hearing from a leader.',
    '     It will not start an election, because it is not a voter.',
    '  s2 is a candidate in term 21; it last heard from a leader (s1, term 1) at line 11.',
    "     s1 denied s2's last 20 vote requests, most recently in term 21.",
    "     It cannot win the next election: s1 would deny the vote because its log is more up-to-date than s2's log (last index 2, last term 1).",
    'run.ndjson: progress: stuck',
    'run.ndjson:17: warning: the run ends with no leader after repeated failed elections',
    '  s2 lost 19 elections from line 17 to line 71, although a quorum responded.',
  ])
})

test('progress assumes nothing about a server without lines if lines may be missing', async (t) => {
  const file = 'test/check/cases/progress-predicts-denied-vote/one-server.ndjson'
  const { code, lines } = await runProgress({ 'run.ndjson': readFileSync(file, 'utf8') })
  t.is(code, 3)
  t.is(lines[0], 'run.ndjson:6: the trace does not show whether there is a leader')
  t.true(lines.includes('  s2 has no lines, and lines may be missing, so its state is unknown.'))
  t.notRegex(lines.join('\n'), /could win|not analyzed/)
})

test('on a suite, progress shows only the runs that do not pass, and counts all runs', async (t) => {
  const healthy = {
    'healthy1.ndjson': traceOf(...COMMITTED),
    'healthy2.ndjson': traceOf(...COMMITTED),
  }
  const passed = await runProgress(healthy)
  t.deepEqual([passed.code, passed.lines], [0, ['2 runs: 2 with no stall found']])
  const short = { 'short.ndjson': traceOf(...ELECTED) }
  const { code, lines } = await runProgress({ ...healthy, ...short, ...STUCK })
  t.is(code, 1)
  t.deepEqual(lines, [
    ...(await runProgress(STUCK)).lines,
    ...(await runProgress(short)).lines,
    '4 runs: 1 stuck or leaderless, 1 inconclusive, 2 with no stall found',
  ])
  const invalid = await runProgress({ ...healthy, 'invalid.ndjson': 'not a trace\n' })
  t.deepEqual([invalid.code, invalid.lines], [2, ['3 runs: 1 unusable, 2 with no stall found']])
})

const CAMPAIGNS = fourTimes('timeout s3', 'drop * *')

test('with one file per server, a follower that died with its leader is down', async (t) => {
  const trace = traceOf(...COMMITTED, 'crash s1', 'crash s2', ...CAMPAIGNS)
  const { code, lines } = await runProgress(perServer(trace))
  t.is(code, 1)
  t.regex(lines.join('\n'), /a majority is down.*\n {2}s1 is down.*\n {2}s2 is down/)
})

test('with one file per server, an isolated candidate does not make the others seem down', async (t) => {
  const heartbeats = fourTimes(...fourTimes('heartbeat s1', 'exchange s1 s2', 'drop * *'))
  const { code, lines } = await runProgress(
    perServer(traceOf(...COMMITTED, ...heartbeats, ...CAMPAIGNS)),
  )
  t.is(code, 0)
  t.notRegex(lines.join('\n'), /s[12] is down/)
})
