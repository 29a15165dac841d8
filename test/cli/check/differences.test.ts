/** What `check` makes of runs that are right, but do or log otherwise than the paper. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { specIo } from '../specIo.ts'

const check = async (text: string, ...flags: readonly string[]) => {
  const { io, stdout, files } = specIo({ 'run.ndjson': text })
  const code = await main(['check', 'run.ndjson', ...flags], io)
  return { code, stdout: stdout(), files }
}

const lowerLeaderCommit = readFileSync('traces/differences/lower-leader-commit.ndjson', 'utf8')
const kind = 'AppendEntriesRequest.leaderCommit'

test('a difference is a failure until it is accepted', async (t) => {
  const failed = await check(lowerLeaderCommit)
  t.is(failed.code, 1)
  t.regex(
    failed.stdout,
    /^run\.ndjson:8: differs from the paper at event 7, on server s3, and breaks no promise\n/,
  )
  const accepted = await check(lowerLeaderCommit, '--accept', `Restart.role,${kind}`)
  t.is(accepted.code, 0)
  t.true(
    accepted.stdout.includes(
      `Accepted differences from the paper:\n      ${kind}  1 line, first line 8\n`,
    ),
  )
})

test('kinds are accepted by each --accept that is given', async (t) => {
  t.like(await check(lowerLeaderCommit, '--accept', kind, '--accept', 'Restart.role'), { code: 0 })
})

test('behind an accepted difference another one is a failure', async (t) => {
  const restart = '{"server":"s2","action":"Restart","state":{"commitIndex":1}}\n'
  const { code, stdout } = await check(lowerLeaderCommit + restart, '--accept', kind)
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:9: differs from the paper at event 8, on server s2, and breaks no promise\n/,
  )
  t.regex(stdout, /"accept":\["Restart\.commitIndex"\]/)
})

test('a broken promise is found behind lines that only differ, with the lines that lead there', async (t) => {
  const acknowledged =
    '{"server":"s1","action":"HandleAppendEntriesResponse","message":{"type":"AppendEntriesResponse","source":"s3","dest":"s1","term":1,"success":true,"matchIndex":1}}\n'
  const forgets = '{"server":"s3","action":"Restart","state":{"lastLogIndex":0}}\n'
  const text = lowerLeaderCommit + acknowledged + forgets
  const { code, stdout, files } = await check(text, '--cause', 'cause.ndjson', '--html', 'run.html')
  t.is(code, 1)
  t.regex(stdout, /^run\.ndjson:10: breaks KeepsAcknowledged at .*\n {2}s3 removes entry 1 /)
  t.notRegex(stdout, /promises kept .*KeepsAcknowledged/)
  t.true(files.get('cause.ndjson')?.trimEnd().endsWith(forgets.trimEnd()))
  t.regex(files.get('run.html') ?? '', /KeepsAcknowledged/)
})

const elected = [
  '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}',
  '{"server":"s1","action":"Timeout","state":{"currentTerm":1}}',
  '{"server":"s2","action":"HandleRequestVoteRequest","message":{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1}}',
  '{"server":"s1","action":"HandleRequestVoteResponse","message":{"type":"RequestVoteResponse","source":"s2","dest":"s1","term":1,"voteGranted":true},"state":{"role":"Leader"}}',
]

test('a line that stands before the one that sends what it received is put in its place', async (t) => {
  const [header = '', timeout = '', votes = '', leads = ''] = elected
  const { code, stdout } = await check([header, votes, timeout, leads, ''].join('\n'))
  t.is(code, 0)
  t.regex(stdout, /^run\.ndjson: conforms, 3 events\n {2}line 2 received what line 3 sends: /)
})

test('a process may write its header again when it restarts', async (t) => {
  const [header = ''] = elected
  const restart = '{"server":"s1","action":"Restart","state":{"currentTerm":1}}'
  t.regex((await check([...elected, header, restart, ''].join('\n'))).stdout, /conforms, 4 events/)
})

test('an action that the options do not allow names the option', async (t) => {
  const [header = ''] = elected
  const takes = '{"server":"s1","action":"TakeSnapshot"}'
  const without = header.replace('{', '{"options":[],')
  const { stdout } = await check([without, takes, ''].join('\n'))
  t.regex(stdout, /^.*\n {2}TakeSnapshot needs Compaction among the options of the header\.\n/)
  const withPreVote = header.replace('{', '{"options":["PreVote"],')
  const timesOut = '{"server":"s1","action":"Timeout"}'
  t.regex(
    (await check([withPreVote, timesOut, ''].join('\n'))).stdout,
    /\n {2}Timeout does not occur with the option PreVote, which the header names\.\n/,
  )
})

test('two leaders of one term may be of terms that are pairs', async (t) => {
  const again = elected.slice(1).map((line) => line.replaceAll('"s1"', '"s3"'))
  const { code, stdout } = await check([...elected, ...again, ''].join('\n'))
  t.is(code, 1)
  t.regex(
    stdout,
    /: breaks ElectionSafety .*\n {2}s3 leads term 1.*\n {2}If a term of your system is a pair/,
  )
})

test('two votes of one term are found by what a server shows, whoever logs what it sent', async (t) => {
  const votes = (source: string): string =>
    JSON.stringify({
      server: 's2',
      message: { type: 'RequestVoteRequest', source, dest: 's2', term: 1 },
      state: { currentTerm: 1, votedFor: source },
    })
  const stands = (server: string): string =>
    JSON.stringify({ server, action: 'Timeout', state: { currentTerm: 1 } })
  const { code, stdout } = await check(
    [elected[0], stands('s1'), stands('s3'), votes('s1'), votes('s3'), ''].join('\n'),
  )
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:5: breaks OneVote .*\n {2}s2 has voted for s1 in term 1, and votes for s3/,
  )
})

interface Judged {
  readonly verdict: string
  readonly divergence?: { readonly property?: { readonly property: string } }
  readonly differences: { readonly kinds: readonly { readonly kind: string }[] }
}

/** The verdict on files, the promise or property that is broken, and the kinds of difference. */
const findings = async (files: Readonly<Record<string, string>>, ...flags: readonly string[]) => {
  const { io, stdout } = specIo(files)
  await main(['check', '--json', ...flags, ...Object.keys(files)], io)
  const [judged] = JSON.parse(stdout()) as readonly [Judged]
  const { verdict, divergence, differences } = judged
  const kinds = differences.kinds.map(({ kind }) => kind)
  return { verdict, broken: divergence?.property?.property, kinds }
}

test('what a run shows in one file it shows where each server writes its own', async (t) => {
  const traces = ['traces/differences', 'traces/peers'].flatMap((folder) =>
    readdirSync(folder).map((name) => `${folder}/${name}`),
  )
  // etcd's own log is no raft-trace. MicroRaft's second leader breaks LedByVotes, and ElectionSafety only where
  // the other leader's line is merged first.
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

test('the cause of a difference is found behind one that is accepted', async (t) => {
  const restart = '{"server":"s3","action":"Restart","state":{"commitIndex":1}}\n'
  const { files } = await check(lowerLeaderCommit + restart, '--accept', kind, '--cause', 'cause')
  t.regex((await check(files.get('cause') ?? '')).stdout, /"accept":\["Restart\.commitIndex"\]/)
})
