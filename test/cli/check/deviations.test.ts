/** Tests how `check` reports runs that deviate from the paper or are logged in an unusual way. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const check = async (text: string, ...flags: readonly string[]) => {
  const { io, stdout, files } = specIo({ 'run.ndjson': text })
  const code = await main(['check', 'run.ndjson', ...flags], io)
  return { code, stdout: stdout(), files }
}

const lowerLeaderCommit = readFileSync('traces/deviations/lower-leader-commit.ndjson', 'utf8')
const kind = 'AppendEntriesRequest.leaderCommit'

test('a deviation fails the check unless it is accepted', async (t) => {
  const failed = await check(lowerLeaderCommit)
  t.is(failed.code, 1)
  t.regex(
    failed.stdout,
    /^run\.ndjson:8: differs from the paper at event 7, on server s3; no safety rule is violated\n/,
  )
  const accepted = await check(lowerLeaderCommit, '--accept', `Restart.role,${kind}`)
  t.is(accepted.code, 0)
  t.true(
    accepted.stdout.includes(
      `Accepted deviations from the paper:\n      ${kind}  1 line, first at line 8\n`,
    ),
  )
})

test('--accept can be repeated', async (t) => {
  t.like(await check(lowerLeaderCommit, '--accept', kind, '--accept', 'Restart.role'), { code: 0 })
})

test('an unaccepted deviation after an accepted deviation fails the check', async (t) => {
  const restart = '{"server":"s2","action":"Restart","state":{"commitIndex":1}}\n'
  const { code, stdout } = await check(lowerLeaderCommit + restart, '--accept', kind)
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:9: differs from the paper at event 8, on server s2; no safety rule is violated\n/,
  )
  t.regex(stdout, /"accept":\["Restart\.commitIndex"\]/)
})

test('a safety violation after a deviation is reported and minimized', async (t) => {
  const acknowledged =
    '{"server":"s1","action":"HandleAppendEntriesResponse","message":{"type":"AppendEntriesResponse","source":"s3","dest":"s1","term":1,"success":true,"matchIndex":1}}\n'
  const forgets = '{"server":"s3","action":"Restart","state":{"lastLogIndex":0}}\n'
  const text = lowerLeaderCommit + acknowledged + forgets
  const { code, stdout, files } = await check(text, '--cause', 'cause.ndjson', '--html', 'run.html')
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:10: breaks KeepsAcknowledged at .*\n {2}s3 removed the entry at index 1 /,
  )
  t.notRegex(stdout, /rules satisfied .*KeepsAcknowledged/)
  t.true(files.get('cause.ndjson')?.trimEnd().endsWith(forgets.trimEnd()))
  t.regex(files.get('run.html') ?? '', /KeepsAcknowledged/)
})

const elected = [
  '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}',
  '{"server":"s1","action":"Timeout","state":{"currentTerm":1}}',
  '{"server":"s2","action":"HandleRequestVoteRequest","message":{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1}}',
  '{"server":"s1","action":"HandleRequestVoteResponse","message":{"type":"RequestVoteResponse","source":"s2","dest":"s1","term":1,"voteGranted":true},"state":{"role":"Leader"}}',
]

test('a trace conforms if a receive is merely logged before its send', async (t) => {
  const [header = '', timeout = '', votes = '', leads = ''] = elected
  const { code, stdout } = await check([header, votes, timeout, leads, ''].join('\n'))
  t.is(code, 0)
  t.regex(
    stdout,
    /^run\.ndjson: conforms, 3 events\n {2}Line 2 receives a message that is not sent until line 3, /,
  )
})

test('a process may repeat the trace header when it restarts', async (t) => {
  const [header = ''] = elected
  const restart = '{"server":"s1","action":"Restart","state":{"currentTerm":1}}'
  t.regex((await check([...elected, header, restart, ''].join('\n'))).stdout, /conforms, 4 events/)
})

test('the report names the option that an action requires or conflicts with', async (t) => {
  const [header = ''] = elected
  const takeSnapshot = '{"server":"s1","action":"TakeSnapshot"}'
  const without = header.replace('{', '{"options":[],')
  const { stdout } = await check([without, takeSnapshot, ''].join('\n'))
  t.regex(
    stdout,
    /^.*\n {2}TakeSnapshot requires the option Compaction, which is not listed in the header\.\n/,
  )
  const withPreVote = header.replace('{', '{"options":["PreVote"],')
  const timesOut = '{"server":"s1","action":"Timeout"}'
  t.regex(
    (await check([withPreVote, timesOut, ''].join('\n'))).stdout,
    /\n {2}Timeout cannot occur while the option PreVote is enabled\.\n/,
  )
})

test('two leaders in one term produce a hint about terms that include a server ID', async (t) => {
  const again = elected.slice(1).map((line) => line.replaceAll('"s1"', '"s3"'))
  const { code, stdout } = await check([...elected, ...again, ''].join('\n'))
  t.is(code, 1)
  t.regex(
    stdout,
    /: breaks ElectionSafety .*\n {2}s3 is leader of term 1.*\n {2}If your implementation's terms are \(number, server ID\) pairs/,
  )
})

test('two votes in one term are detected from votedFor even if responses are not logged', async (t) => {
  const votes = (source: string): string =>
    JSON.stringify({
      server: 's2',
      message: { type: 'RequestVoteRequest', source, dest: 's2', term: 1 },
      state: { currentTerm: 1, votedFor: source },
    })
  const campaign = (server: string): string =>
    JSON.stringify({ server, action: 'Timeout', state: { currentTerm: 1 } })
  const { code, stdout } = await check(
    [elected[0], campaign('s1'), campaign('s3'), votes('s1'), votes('s3'), ''].join('\n'),
  )
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:5: breaks OneVote .*\n {2}s2 voted for s3 in term 1, but it had already voted for s1/,
  )
})

interface JsonResult {
  readonly verdict: string
  readonly divergence?: { readonly property?: { readonly property: string } }
  readonly differences: { readonly kinds: readonly { readonly kind: string }[] }
}

/** Runs `check` and returns the verdict, the violated rule or property, and the deviation names. */
const findings = async (files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
  const { io, stdout } = specIo(files)
  await main(['check', '--json', ...flags, ...Object.keys(files)], io)
  const [result] = JSON.parse(stdout()) as readonly [JsonResult]
  const { verdict, divergence, differences } = result
  const kinds = differences.kinds.map(({ kind }) => kind)
  return { verdict, broken: divergence?.property?.property, kinds }
}

test('splitting a trace into per-server files does not change the findings', async (t) => {
  const traces = ['traces/deviations', 'traces/peers'].flatMap((directory) =>
    readdirSync(directory).map((name) => `${directory}/${name}`),
  )
  // Two traces are excluded. The etcd trace log is not in raft-trace format. In the MicroRaft
  // trace, the second leader violates either LedByVotes or ElectionSafety, depending on the merge
  // order.
  const named = traces.filter((path) =>
    /(?<!trace-log|microraft-0\.9-own-vote)\.ndjson$/.test(path),
  )
  for (const path of named) {
    const text = readFileSync(path, 'utf8')
    const [header = '', ...lines] = text.trimEnd().split('\n')
    const { servers } = JSON.parse(header) as { readonly servers: readonly string[] }
    const logs = servers.map((server) => {
      const own = lines.filter((line) => (JSON.parse(line) as { server: string }).server === server)
      return [`${server}.ndjson`, [header, ...own, ''].join('\n')] as const
    })
    t.deepEqual(
      await findings(Object.fromEntries(logs), '--one-run'),
      await findings({ 'run.ndjson': text }),
      path,
    )
  }
  t.true(named.length > 20)
})

test('--cause minimizes a deviation that follows an accepted deviation', async (t) => {
  const restart = '{"server":"s3","action":"Restart","state":{"commitIndex":1}}\n'
  const { files } = await check(lowerLeaderCommit + restart, '--accept', kind, '--cause', 'cause')
  t.regex((await check(files.get('cause') ?? '')).stdout, /"accept":\["Restart\.commitIndex"\]/)
})
