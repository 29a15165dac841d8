/** Tests `progress` on reconstructions of public liveness bugs, and on the same runs with the fix. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { preCampaign, preVote, preVoteRequest, receive } from '../../check/principles/TraceLines.ts'
import { specIo } from '../specIo.ts'

const buggy = (name: string): string => `test/progress/${name}.ndjson`
const fixed = (name: string): string => `test/check/runs/cases/fixed-${name}.ndjson`

/** A trace, its exit code, and parts of its report. */
const CASES: readonly (readonly [string, number, ...(readonly string[])])[] = [
  // rabbitmq/ra@3b904736
  [
    buggy('ra-candidate-ignores-snapshot'),
    1,
    'run.ndjson:34: warning: s3 is running but ignores leader s2 in term 2',
    'It received 20 requests from line 34 to line 129',
  ],
  [fixed('ra-candidate-ignores-snapshot'), 0],
  // tikv/tikv#16429
  [
    'test/check/cases/leaderless-without-warning/buggy.ndjson',
    1,
    'warning: the run ends with no leader after repeated failed elections',
  ],
  ['test/check/cases/leaderless-without-warning/right.ndjson', 0],
  // A pre-candidate ignores the term in a denial.
  [
    'test/check/cases/progress-predicts-denied-vote/deadlock.ndjson',
    1,
    'no server can currently win an election',
    "s2 denied s1's last 20 pre-votes, most recently in term 3, and s1 did not adopt that term.\n     It cannot win",
    's1 lost 19 elections',
  ],
  // scylladb/scylladb#29226
  [
    buggy('scylla-read-barrier-stalls'),
    1,
    'run.ndjson:16: warning: leader s1 in term 1 does not serve read r1',
    'The leader sent 20 heartbeats from line 16 to line 36, but nothing to s3.',
  ],
  [fixed('scylla-read-barrier-stalls'), 0],
  // apache/kafka#16211
  [
    buggy('kafka-check-quorum'),
    1,
    'there is no leader with a quorum, and no server can currently win',
    's1 is a leader in term 1; it has no quorum of {s2, s3}, because only s2 can still follow it.',
  ],
  [
    fixed('kafka-check-quorum'),
    1,
    'there is no leader; s1 or s2 could win',
    'It could win the next election: s2 and s3 would vote for it.',
  ],
  // baidu/braft@3cfb1f1
  [
    buggy('braft-transfer-blocked-by-lease'),
    1,
    's3, s4 and s5 received its vote request but did not adopt its term',
  ],
  [fixed('braft-transfer-blocked-by-lease'), 0],
  // databendlabs/openraft#2080
  [buggy('openraft-leader-without-quorum'), 1, 'and s2 blocks an election'],
  [fixed('openraft-leader-without-quorum'), 0],
  // The leader needs the outgoing voters until the joint configuration is committed.
  [fixed('forgets-old-voters'), 0, 's2 has acknowledged 1 entry', 's3 has acknowledged 1 entry'],
]

for (const [path, code, ...parts] of CASES)
  test(`progress explains ${path}`, async (t) => {
    const { io, stdout } = specIo({ 'run.ndjson': readFileSync(path, 'utf8') })
    t.is(await main(['progress', 'run.ndjson'], io), code, stdout())
    for (const part of parts) t.true(stdout().includes(part), stdout())
  })

test('progress is inconclusive if a server drops requests without logging them', async (t) => {
  // The trace of a correct run in which s3 crashes would be the same.
  const lines = readFileSync(buggy('ra-candidate-ignores-snapshot'), 'utf8').split('\n')
  const logged = lines.filter((line) => !line.includes('"HandleInstallSnapshotRequest"'))
  const { io, stdout } = specIo({ 'run.ndjson': logged.join('\n') })
  t.is(await main(['progress', 'run.ndjson'], io), 3)
  t.regex(stdout(), /s3 has no logged response in this term\.\n.* drops them without logging them/)
})

test('a denial that repeats the proposed term does not put the voter in a higher term', async (t) => {
  const poll = preVoteRequest('s1', 's2', 1)
  const lines = [
    { format: 'raft-trace', version: 1, servers: ['s1', 's2'], options: ['PreVote'] },
    preCampaign(poll),
    receive(poll, [preVote(poll, false)], { currentTerm: 0 }),
    receive(preVote(poll, false), [], { currentTerm: 0, role: 'PreCandidate' }),
  ]
  const { io, stdout } = specIo({
    'run.ndjson': lines.map((line) => JSON.stringify(line)).join('\n'),
  })
  await main(['progress', 'run.ndjson'], io)
  t.regex(stdout(), /s2 denied s1's last pre-vote in term 1/)
  t.notRegex(stdout(), /so low a term|did not adopt/)
})
