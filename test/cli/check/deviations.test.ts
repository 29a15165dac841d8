/** Tests how `check` reports runs that deviate from the paper or are logged in an unusual way. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { sweep } from '../../Sweep.ts'
import { assertSameWhenSplit } from './assertSameWhenSplit.ts'
import { checkFiles, checkText as check, headlinesOf, RUNS, traceOf } from './RunCheck.ts'

const omitsOwnVote = traceOf(RUNS.unexplained)
const name = 'Timeout.votedFor-cleared'
const restart = '{"server":"s2","action":"Restart","state":{"role":"Candidate"}}\n'

test('an unexplained deviation fails the check unless it is accepted', async (t) => {
  const failed = await check(omitsOwnVote)
  t.is(failed.code, 1)
  t.deepEqual(headlinesOf(failed.stdout), [
    `run.ndjson:5: conformance: deviates (unexplained: ${name})`,
    'run.ndjson: safety: no violation found in 4 events',
  ])
  const accepted = await check(omitsOwnVote, '--accept', `next-index-moved,${name}`, '--verbose')
  t.is(accepted.code, 0)
  t.true(accepted.stdout.includes(`Accepted:\n    ${name}: 1 line, first at run.ndjson:5\n`))
})

test('a report calls only a suspicious step safe, and ends with every name to accept', async (t) => {
  const { stdout } = await check(traceOf(RUNS.suspicious) + restart)
  t.regex(stdout, /^run\.ndjson:5: conformance: deviates \(suspicious: terms-skipped\)/)
  t.regex(
    stdout,
    /\n {2}This step is proved safe, but it suggests a term that is incremented twice/,
  )
  t.regex(
    stdout,
    /know it to be safe, pass --accept Timeout\.terms-skipped,Restart\.role-Candidate\n/,
  )
  t.regex(stdout, /Other failing deviations:\n {4}run\.ndjson:6: Restart\.role-Candidate\n/)
  t.notRegex((await check(omitsOwnVote)).stdout, /proved safe/)
})

test('several runs end with one --accept line, unless one of them is unsafe', async (t) => {
  const runs = { a: omitsOwnVote, b: traceOf(RUNS.suspicious), c: omitsOwnVote }
  const { stdout } = await checkFiles(runs)
  const [, names = ''] = /^3 runs deviate\. .* --accept (\S+)$/m.exec(stdout) ?? []
  t.is(names, `${name},Timeout.terms-skipped`)
  t.like(await checkFiles(runs, '--accept', names), { code: 0 })
  const unsafe = readFileSync('traces/libraries/pysyncobj-0.3.11-169.ndjson', 'utf8')
  t.notRegex((await checkFiles({ ...runs, unsafe })).stdout, /runs deviate/)
})

test('--accept can be repeated', async (t) => {
  t.like(await check(omitsOwnVote, '--accept', name, '--accept', 'next-index-moved'), { code: 0 })
})

test('an unaccepted deviation after an accepted deviation fails the check', async (t) => {
  const { code, stdout } = await check(omitsOwnVote + restart, '--accept', name)
  t.is(code, 1)
  t.regex(stdout, /^run\.ndjson:6: conformance: deviates \(unexplained: Restart\.role-Candidate\)/)
  t.regex(stdout, /pass --accept Restart\.role-Candidate\n/)
})

const CASCADE: Parameters<typeof traceOf>[0] = [
  { server: 's1', action: 'Timeout', state: { currentTerm: 1, votedFor: null } },
  { server: 's1', action: 'Restart', state: { role: 'Candidate' } },
]

test('a report does not offer to accept a possible consequence of a deviation', async (t) => {
  const { stdout } = await check(traceOf(CASCADE))
  t.regex(stdout, /Other failing deviations:\n {4}run\.ndjson:3: Restart\.role-Candidate\n/)
  t.true(stdout.includes(`pass --accept ${name}\n`))
  const accepted = await check(traceOf(CASCADE), '--accept', name)
  t.true(accepted.stdout.includes(`Next: fix the accepted deviation ${name} first`))
  t.notRegex(accepted.stdout, /--accept/)
})

test('a report offers to accept a deviation that is unrelated to an earlier one', async (t) => {
  const otherServer = await check(traceOf(CASCADE.slice(0, 1)) + restart)
  t.true(otherServer.stdout.includes(`pass --accept ${name},Restart.role-Candidate\n`))
  const recovered = CASCADE.toSpliced(1, 0, {
    server: 's1',
    action: 'Restart',
    state: { role: 'Follower' },
  })
  const { stdout } = await check(traceOf(recovered), '--accept', name)
  t.regex(stdout, /pass --accept Restart\.role-Candidate\n/)
})

test('a safety violation after a deviation is reported and minimized', async (t) => {
  const benign = readFileSync('traces/deviations/lower-leader-commit.ndjson', 'utf8')
  const acknowledged =
    '{"server":"s1","action":"HandleAppendEntriesResponse","message":{"type":"AppendEntriesResponse","source":"s3","dest":"s1","term":1,"success":true,"matchIndex":1}}\n'
  const forgets = '{"server":"s3","action":"Restart","state":{"lastLogIndex":0}}\n'
  const text = benign + acknowledged + forgets
  const { code, stdout, files } = await check(text, '--cause', 'cause.ndjson', '--html', 'run.html')
  t.is(code, 1)
  t.regex(
    stdout,
    /^run\.ndjson:10: safety: violates AcknowledgedEntriesKept\n {2}s3 no longer has entry 1/,
  )
  t.true(files.get('cause.ndjson')?.endsWith(forgets))
  t.regex(
    files.get('run.html') ?? '',
    /<em class="failed">✕ safety: violates AcknowledgedEntriesKept<\/em>/,
  )
})

test('the HTML report ends at a violation that comes after an unexplained deviation', async (t) => {
  const lines = [
    ...RUNS.unexplained,
    ...RUNS.lostVote.slice(-1),
    { server: 's1', action: 'Restart' },
  ]
  const { files } = await check(traceOf(lines), '--html', 'run.html')
  t.is(
    files
      .get('run.html')
      ?.match(/(?<=aria-label="Line )\d+/g)
      ?.at(-1),
    '6',
  )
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
  t.regex(stdout, /: conformance: conforms\n {2}Line 2 depends on a later line of another server, /)
})

test('a process may repeat the trace header when it restarts', async (t) => {
  const [header = ''] = elected
  const restart = '{"server":"s1","action":"Restart","state":{"currentTerm":1}}'
  t.regex(
    (await check([...elected, header, restart, ''].join('\n'))).stdout,
    /in 4 events\n[^]*: conforms\n/,
  )
})

test('the report names the option that an action requires or conflicts with', async (t) => {
  const [header = ''] = elected
  const takeSnapshot = '{"server":"s1","action":"TakeSnapshot"}'
  const without = header.replace('{', '{"options":[],')
  const { stdout } = await check([without, takeSnapshot, ''].join('\n'))
  t.regex(
    stdout,
    /^.*\n {2}s1 took TakeSnapshot, which requires the option Compaction\. Set "options" in the header to all .*\n/,
  )
  const withPreVote = header.replace('{', '{"options":["PreVote"],')
  const timesOut = '{"server":"s1","action":"Timeout"}'
  t.regex(
    (await check([withPreVote, timesOut, ''].join('\n'))).stdout,
    /\n {2}s1 took Timeout, which cannot occur with the option PreVote\.\n/,
  )
})

test('a header without options is told to list all of them, because a list ends the inference', async (t) => {
  const header = { format: 'raft-trace', version: 1, servers: ['s1'] }
  const lines = [header, { server: 's1', action: 'QuorumContactLapsed' }]
  const { stdout } = await check(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  t.regex(
    stdout,
    /option-missing\)\n.* requires the option CheckQuorum\. Set "options" in the header to all of the options that the servers use\.\n/,
  )
})

test('a member that lost its disk is told to take a new ID, and not to persist its state', async (t) => {
  const wiped = readFileSync('traces/monitor/safe/ack-in-flight-at-disk-loss.ndjson', 'utf8')
  const { code, stdout } = await check(wiped)
  t.is(code, 1)
  t.regex(stdout, /only after its removal is committed.* Give a wiped server a new ID\.\n/)
  t.notRegex(stdout, /persists/)
  const forgetful = await check(wiped.replace('"diskLost":true', '"diskLost":false'))
  t.regex(forgetful.stdout, /Figure 2: a server persists/)
})

test('two leaders in one term produce a hint about terms that include a server ID', async (t) => {
  const again = elected.slice(1).map((line) => line.replaceAll('"s1"', '"s3"'))
  const { code, stdout } = await check([...elected, ...again, ''].join('\n'))
  t.is(code, 1)
  t.regex(stdout, /: violates ElectionSafety\n[^]*\n {2}If terms are \(number, server ID\) pairs/)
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
    /^run\.ndjson:5: safety: violates SingleVote\n {2}s2 voted for both s1 and s3 in term 1/,
  )
})

test('splitting a trace into per-server files does not change the findings', async (t) => {
  const traces = ['traces/deviations', 'traces/libraries'].flatMap((directory) =>
    readdirSync(directory).map((name) => `${directory}/${name}`),
  )
  // The etcd trace log is not in raft-trace format.
  const named = traces.filter((path) => /(?<!trace-log)\.ndjson$/.test(path))
  for (const path of sweep(named, 2)) {
    await assertSameWhenSplit(t, path)
  }
  t.true(named.length > 20)
})

test('--cause minimizes a deviation that follows an accepted deviation', async (t) => {
  const { files } = await check(omitsOwnVote + restart, '--accept', name, '--cause', 'cause')
  const { stdout } = await check(files.get('cause') ?? '')
  t.regex(stdout, /^run\.ndjson:2: conformance: deviates \(unexplained: Restart\.role-Candidate\)/)
})
