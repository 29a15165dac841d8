/** Checks every run in traces/monitor. A directory is one run with a file per server. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import test from 'ava'
import { main } from '../../src/cli/program.ts'
import type { SafetyResult } from '../../src/safety/SafetyResult.ts'
import type { SafetyRule } from '../../src/safety/Rules.ts'
import { memoryIo } from '../cli/memoryIo.ts'

type Case = readonly [name: string, description: string]

const UNSAFE: readonly (readonly [name: string, rule: SafetyRule, description: string])[] = [
  ['two-leaders', 'ElectionSafety', 'Two servers show the role Leader in term 2'],
  ['two-leaders-without-votes', 'ElectionSafety', 'Two servers become leader in the same term'],
  ['no-final-newline', 'ElectionSafety', 'The violation is on a last line that has no newline'],
  [
    'deposed-leader-sends-entries',
    'ElectionSafety',
    'A deposed leader sends AppendEntries in the new term',
  ],
  [
    'applied-entry-replaced',
    'StateMachineSafety',
    'A server replaces an entry that it has applied',
  ],
  [
    'conflict-kept-whole-log',
    'LogMatching',
    'A follower keeps a conflicting entry and logs its whole log',
  ],
  [
    'conflict-kept-log-tail',
    'LogMatching',
    'A follower keeps a conflicting entry and logs only changes',
  ],
  [
    'conflict-kept-lab-recorder',
    'LogMatching',
    'A follower keeps a conflicting entry, as logged by the lab recorder',
  ],
  [
    'missing-entry-acknowledged',
    'AcknowledgedEntriesHeld',
    'A follower with an empty log acknowledges entry 1',
  ],
  [
    'snapshot-with-wrong-voters',
    'SnapshotConfiguration',
    'A snapshot makes its leader the only voter',
  ],
  ['commit-without-quorum', 'CommitQuorum', 'A leader commits an entry that no follower has'],
  ['vote-lost-in-restart', 'VoteRetention', 'A server forgets its vote when it restarts'],
  [
    'stale-lease-read',
    'ReadFreshness',
    'A deposed leader serves a lease read after a later commit',
  ],
  [
    'stale-read-index',
    'ReadFreshness',
    'A deposed leader serves a read without confirming its leadership',
  ],
  [
    'thirteen-voters-become-one',
    'QuorumOverlap',
    'A single membership change replaces thirteen voters with one',
  ],
  [
    'late-leader-of-old-term',
    'LeaderCompleteness',
    'A server leads an old term late, and a committed entry is lost',
  ],
  [
    'nats-deferred-fsync',
    'StateMachineSafety',
    'A follower loses an acknowledged entry in a power failure (nats-io/nats-server#7564)',
  ],
  [
    'nats-deferred-fsync-no-crash',
    'AcknowledgedEntriesDurable',
    'Followers acknowledge entries that are not on disk (nats-io/nats-server#7564)',
  ],
  [
    'nats-lost-disk',
    'LeaderCompleteness',
    'A server that lost its log elects a leader that lacks a committed entry (nats-io/nats-server#5939)',
  ],
  [
    'nats-quorum-of-one',
    'ElectionQuorum',
    'A restarted server elects itself and commits alone (nats-io/nats-server@b26f71513)',
  ],
  [
    'kraft-diverging-fetch',
    'CommitQuorum',
    'A leader counts a fetch from a diverging log (apache/kafka#11136)',
  ],
  [
    'kraft-diverging-fetch-no-offset',
    'CommitQuorum',
    'The same run, with fetches that show no index',
  ],
  [
    'kraft-diverging-fetch-with-success',
    'CommitQuorum',
    'The same run, with fetches logged as ordinary responses',
  ],
  [
    'aeron-replay-past-commit',
    'CommitQuorum',
    'A restarted follower applies an uncommitted entry (aeron-io/aeron#1898)',
  ],
  [
    'jraft-lease-read',
    'ReadFreshness',
    'A follower elects a new leader during the lease of the old one (sofastack/sofa-jraft#25)',
  ],
  ['jraft-lease-read-noop', 'ReadFreshness', 'The same run, with terms that start with a no-op'],
  [
    'jraft-lease-read-rounds',
    'ReadFreshness',
    'The same run, with heartbeats logged as read rounds',
  ],
  [
    'tarantool-acknowledgment-from-later-term',
    'CommitQuorum',
    'A leader counts a follower that has voted in a later term (tarantool/tarantool#7253)',
  ],
  [
    'ratis-snapshot-not-loaded',
    'StateMachineDigest',
    'A state machine differs after installing a snapshot (apache/celeborn#2547)',
  ],
  [
    'keeper-applies-twice',
    'ApplyOrder',
    'A server that rejoins applies old entries again (ClickHouse/ClickHouse#118740)',
  ],
  ['keeper-applies-twice-digest', 'StateMachineDigest', 'The same run, with digests'],
  [
    'redisraft-read-before-commit',
    'ReadAfterOwnCommit',
    'A new leader serves a read before it commits an entry (RedisLabs/redisraft#22)',
  ],
  [
    'deposed-leader-local-read',
    'ReadFreshness',
    'A partitioned leader serves a read from its own state (etcd-io/etcd#741)',
  ],
  [
    'no-consistency-check',
    'LogMatching',
    'A follower accepts a request whose previous entry it lacks',
  ],
  [
    'stale-read-after-reelection',
    'ReadFreshness',
    'A reelected leader misses an entry that it applied before its restart',
  ],
  [
    'nats-removed-voter',
    'ElectionQuorum',
    'A candidate counts the vote of a removed server (nats-io/nats-server@f618bca80)',
  ],
  [
    'dotnext-lease-too-long',
    'ReadFreshness',
    'A lease outlasts the minimum election timeout (dotnet/dotNext@b2a8dba5f)',
  ],
  [
    'cockroach-stale-entry-cache',
    'LogMatching',
    'A leader sends a truncated entry from its cache (cockroachdb/cockroach#36353)',
  ],
  [
    'ccf-vote-erased',
    'SingleVote',
    'A candidate erases its vote when it steps down (microsoft/CCF#5891)',
  ],
]

const SAFE: readonly Case[] = [
  ['entry-replaced-at-same-length', 'An entry is replaced while the logged length stays the same'],
  ['ack-in-flight-at-disk-loss', 'An acknowledgment arrives after its sender has lost its disk'],
  [
    'deposed-leader-reads-new-log',
    'A deposed leader sends its new log and commitIndex with its old term',
  ],
  ['previous-term-unknown', 'A follower rejects a request with a prevLogTerm of 0 after index 0'],
  ['response-after-write', 'A follower responds when its write completes'],
  ['file-per-server', 'Each server has its own file and does not log sent messages'],
  ['pipelining-file-per-server', 'A leader pipelines requests, and each server has its own file'],
  ['nats-fsync-before-response', 'Followers sync before they respond (nats-io/nats-server#7564)'],
  [
    'nats-lost-disk-vote-not-counted',
    'The vote of a server that lost its log does not count (nats-io/nats-server#5939)',
  ],
  [
    'nats-lost-disk-vote-denied',
    'A server that lost its log denies votes until it catches up (nats-io/nats-server#5939)',
  ],
  [
    'nats-quorum-after-restart',
    'A restarted server still needs a majority (nats-io/nats-server@b26f71513)',
  ],
  [
    'kraft-diverging-fetch-ignored',
    'A leader does not count a fetch from a diverging log (apache/kafka#11136)',
  ],
  ['kraft-diverging-fetch-ignored-no-offset', 'The same run, with fetches that show no index'],
  [
    'kraft-diverging-fetch-ignored-with-success',
    'The same run, with fetches logged as ordinary responses',
  ],
  [
    'aeron-replay-to-commit',
    'A restarted follower applies only committed entries (aeron-io/aeron#1898)',
  ],
  [
    'jraft-lease-respected',
    'A follower denies votes while it hears from its leader (sofastack/sofa-jraft#25)',
  ],
  ['jraft-lease-respected-noop', 'The same run, with terms that start with a no-op'],
  ['jraft-lease-respected-rounds', 'The same run, with heartbeats logged as read rounds'],
  [
    'tarantool-leader-steps-down',
    'An acknowledgment from a later term deposes the leader (tarantool/tarantool#7253)',
  ],
  [
    'tarantool-stale-entry-stored',
    'A follower stores an entry from a deposed leader, which does not count it (tarantool/tarantool#7253)',
  ],
  [
    'ratis-snapshot-loaded',
    'State machines agree after installing a snapshot (apache/celeborn#2547)',
  ],
  [
    'keeper-applies-once',
    'A server that rejoins keeps its applied entries (ClickHouse/ClickHouse#118740)',
  ],
  [
    'redisraft-read-after-commit',
    'A new leader commits a no-op before it serves a read (RedisLabs/redisraft#22)',
  ],
  ['role-only-in-header', 'The role is given in the header and never logged'],
  ['log-only-in-header', 'The log is given in the header and never logged'],
  ['snapshot-only-in-header', 'A snapshot is taken but never logged'],
  ['snapshot-line-lost', 'The only line that shows a snapshot is lost'],
  ['unlogged-election-after-pre-vote', 'A pre-candidate wins a term that it never logs'],
  ['two-messages-on-one-line', 'One line handles two messages'],
  ['single-line', 'One line shows a term and no leader'],
  ['joining-server-read-first', "A joining server's file is read before the membership change"],
  [
    'stale-response-counted',
    'A response from an earlier term raises matchIndex, but nothing is committed',
  ],
  ['commit-index-not-logged', 'A correct run omits commitIndex'],
  ['term-starts-with-configuration', 'A correct leader starts its term with a configuration entry'],
  ['snapshot-before-last-applied', 'A correct snapshot covers fewer entries than are applied'],
  [
    'old-entry-on-every-server',
    'A correct leader commits an inherited entry that every server has (§5.4.2)',
  ],
  ['responses-not-logged', 'A correct leader does not log the responses that it receives'],
  ['idle-servers', 'Two of three files have only a header'],
  ['no-consistency-check-state-only', 'Lines without messages or entries do not prove the damage'],
  ['digest-never-compared', 'No two servers show a digest for the same entry'],
  ['stale-request-rejected', 'A candidate rejects a request from an earlier term'],
  [
    'nats-removed-voter-not-counted',
    'A candidate ignores the vote of a removed server (nats-io/nats-server@f618bca80)',
  ],
  [
    'dotnext-lease-expires',
    'A lease ends before a new leader is elected (dotnet/dotNext@b2a8dba5f)',
  ],
  [
    'cockroach-entry-cache-cleared',
    'A leader sends the entry in its log (cockroachdb/cockroach#36353)',
  ],
  ['ccf-vote-kept', 'A candidate keeps its vote when it steps down (microsoft/CCF#8094)'],
]

/** Runs that show too little for either of the other verdicts. */
const INCONCLUSIVE: readonly Case[] = [
  ['most-commits-unidentified', 'Idle heartbeats outnumber commits that name no entry'],
  ['state-only-in-header', 'Only the header shows any state'],
  ['server-field-only', 'The lines name a server and nothing else'],
]

const check = async (name: string) => {
  const path = `traces/monitor/${name}`
  const files = existsSync(path)
    ? readdirSync(path).map((file) => `${path}/${file}`)
    : [`${path}.ndjson`]
  const { io, stdout } = memoryIo(
    Object.fromEntries(files.map((file) => [file, readFileSync(file, 'utf8')])),
  )
  const code = await main(['check', '--safety-only', '--json', ...files], io)
  const results = JSON.parse(stdout()) as readonly SafetyResult[]
  const violations = results.flatMap((result) => result.violations)
  return { code, results, violations, rules: violations.map(({ rule }) => rule) }
}

for (const [name, rule, description] of UNSAFE)
  test(`unsafe/${name} violates ${rule}: ${description}`, async (t) => {
    const { code, rules } = await check(`unsafe/${name}`)
    t.is(code, 1)
    t.true(rules.includes(rule), `the violated rules are ${rules.join(', ')}`)
  })

for (const [directory, cases, code] of [
  ['safe', SAFE, 0],
  ['inconclusive', INCONCLUSIVE, 3],
] as const)
  for (const [name, description] of cases)
    test(`${directory}/${name} exits with ${code}: ${description}`, async (t) => {
      t.like(await check(`${directory}/${name}`), { code, rules: [] })
    })

test('a late leader of an old term is reported before the committed entry is lost', async (t) => {
  const { violations } = await check('unsafe/late-leader-of-old-term')
  const lines = Object.fromEntries(
    violations.map(({ rule, witness }) => [rule, witness.at(-1)?.line]),
  )
  t.like(lines, { LogMatching: 17, LeaderCompleteness: 26 })
})

for (const [name, rule, message] of [
  [
    'tarantool-acknowledgment-from-later-term',
    'CommitQuorum',
    /The response from s2 does not count, because s2 reached term 2 before it stored that entry/,
  ],
  [
    'nats-removed-voter',
    'ElectionQuorum',
    /only \{s3\} .* of the voters \{s1, s2, s3\}\. s4 does not count, because it is not a voter/,
  ],
  ['cockroach-stale-entry-cache', 'StateMachineSafety', /committed at index 3\./],
  ['no-consistency-check', 'StateMachineSafety', /committed at index 1\./],
  ['no-consistency-check', 'LogMatching', /its log conflicts with the leader's at index 1 /],
] as const)
  test(`the violation of ${rule} in unsafe/${name} names its cause`, async (t) => {
    const { violations } = await check(`unsafe/${name}`)
    t.regex(violations.find((each) => each.rule === rule)?.message ?? '', message)
  })

for (const [name, rule, status] of [
  ['no-consistency-check-state-only', 'StateMachineSafety', 'partly checked'],
  ['digest-never-compared', 'StateMachineDigest', 'not checked'],
  ['stale-request-rejected', 'LogMatching', 'checked'],
] as const)
  test(`${rule} is ${status} in safe/${name}`, async (t) => {
    t.is((await check(`safe/${name}`)).results[0]?.rules[rule].status, status)
  })

test('only an inconclusive result names missing fields', async (t) => {
  const missing = async (name: string) => (await check(name)).results[0]?.missing
  t.regex((await missing('inconclusive/server-field-only')) ?? '', /^state\.currentTerm/)
  t.regex((await missing('inconclusive/most-commits-unidentified')) ?? '', /^state\.lastLogIndex/)
  t.is(await missing('safe/single-line'), undefined)
})

test('a run without commitIndex does not count as checking the commit rules', async (t) => {
  const [result] = (await check('safe/commit-index-not-logged')).results
  for (const rule of ['StateMachineSafety', 'LeaderCompleteness', 'CommitQuorum'] as const)
    t.regex(result?.rules[rule].status ?? '', /^(partly|not) checked$/, rule)
})

test('the tables list every run in traces/monitor', (t) => {
  for (const [directory, cases] of Object.entries({
    unsafe: UNSAFE,
    safe: SAFE,
    inconclusive: INCONCLUSIVE,
  }))
    t.deepEqual(
      readdirSync(`traces/monitor/${directory}`)
        .map((file) => basename(file, '.ndjson'))
        .sort(),
      cases.map(([name]) => name).sort(),
    )
})
