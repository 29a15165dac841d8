import { left } from 'fp-ts/lib/Either.js'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { memoryIo } from '../memoryIo.ts'
import { specIo } from '../specIo.ts'
import { checkText, RUNS, traceOf } from './RunCheck.ts'

const header = '{"format":"raft-trace","version":1,"servers":["s1","s2","s3"]}'
const files = {
  'good.ndjson': `${header}\n{"server":"s1","action":"Timeout","state":{"currentTerm":1}}\n`,
  'bad.ndjson': `${header}\n{"server":"s1","action":"BecomeLeader"}\n`,
}
const inActions = {
  cwd: '/repository/sub',
  environment: {
    GITHUB_ACTIONS: 'true',
    GITHUB_WORKSPACE: '/repository',
    GITHUB_STEP_SUMMARY: '/summary',
  },
}

test('a report replaces an empty file or an earlier report', async (t) => {
  const memory = specIo({ ...files, xml: '' })
  t.is(await main(['check', 'bad.ndjson', '--junit', 'xml', '--html', 'html'], memory.io), 1)
  t.is(await main(['check', 'good.ndjson', '--junit', 'xml', '--html', 'html'], memory.io), 0)
  for (const report of ['xml', 'html']) t.regex(memory.files.get(report) ?? '', /good\.ndjson/)
})

for (const [args, message] of [
  ['--html run.log', 'run.log: an input and --html name the same file'],
  ['--html other.log', 'other.log: the file exists and is not a report'],
  ['--junit empty.ndjson', 'empty.ndjson: the file exists and is not a report'],
  ['--junit maven.xml', 'maven.xml: the file exists and is not a report'],
  ['--junit pytest.xml', 'pytest.xml: the file exists and is not a report'],
  ['--cause out --junit out', 'out: --cause and --junit name the same file'],
  ['--junit out --html a/../out', 'a/../out: --junit and --html name the same file'],
] as const)
  test(`check run.log ${args} is rejected before anything is written`, async (t) => {
    const memory = specIo({
      'empty.ndjson': '',
      'maven.xml': '<?xml version="1.0"?>\n<testsuite name="RaftTest" tests="1"/>',
      'pytest.xml': '<testsuites><testsuite name="pytest" tests="1"/></testsuites>',
      'other.log': '<Info> started',
      'run.log': files['bad.ndjson'],
    })
    const before = new Map(memory.files)
    t.is(await main(['check', 'run.log', ...args.split(' ')], memory.io), 2)
    t.true(memory.stderr().includes(message))
    t.deepEqual(memory.files, before)
  })

test('--junit writes one test case per trace, including unusable traces', async (t) => {
  const memory = specIo(files)
  const traces = ['good.ndjson', 'bad.ndjson', 'no.ndjson']
  t.is(await main(['check', ...traces, '--junit', 'report.xml'], memory.io), 2)
  t.regex(memory.stdout(), /^3 runs: 1 failed, 1 unusable, 1 passed$/m)
  const report = memory.files.get('report.xml') ?? ''
  t.true(report.includes('<testsuites tests="3" failures="1" errors="1">'))
  t.true(report.includes('role[i] = &quot;Candidate&quot; is false'))
})

test('check exits with 2 if a report cannot be written', async (t) => {
  const problem = { file: 'no/report.xml', message: 'no such directory; create it' }
  const memory = specIo(files, { writeText: () => Promise.resolve(left(problem)) })
  t.is(await main(['check', 'good.ndjson', '--junit', 'no/report.xml'], memory.io), 2)
  t.is(memory.stderr(), 'no/report.xml: no such directory; create it\n')
})

test('in GitHub Actions, check emits an annotation and appends to the job summary', async (t) => {
  const memory = specIo({ ...files, '/summary': 'earlier summary\n' }, inActions)
  t.is(await main(['check', 'good.ndjson', 'bad.ndjson'], memory.io), 1)
  t.regex(
    memory.stderr(),
    /^::error file=sub\/bad\.ndjson,line=2,title=raft-conformance%3A failed::bad\.ndjson:2: conformance: deviates [^%]*%0A.*\n$/,
  )
  t.regex(
    memory.files.get('/summary') ?? '',
    /^earlier summary\n### Raft traces: 1 failed, 1 passed\n/,
  )
})

test('in GitHub Actions, a trace from standard input is annotated even without a summary file', async (t) => {
  const memory = specIo({ '-': files['bad.ndjson'] }, { environment: { GITHUB_ACTIONS: 'true' } })
  t.is(await main(['check', '-'], memory.io), 1)
  t.true(memory.stderr().startsWith('::error title=raft-conformance%3A failed::'))
})

test('outside GitHub Actions, check emits no annotations', async (t) => {
  const memory = specIo(files)
  t.is(await main(['check', 'bad.ndjson'], memory.io), 1)
  t.is(memory.stderr(), '')
})

test('--html shows the first failed run and uses the line numbers of per-server files', async (t) => {
  const request =
    '{"type":"RequestVoteRequest","source":"s1","dest":"s2","term":1,"lastLogIndex":0,"lastLogTerm":0,"leadershipTransfer":false}'
  const logs = {
    's1.ndjson': `${header}\n{"server":"s1","action":"Timeout"}\n{"server":"s1","action":"RequestVote"}\n`,
    's2.ndjson': `${header}\n{"server":"s2","message":${request}}\n{"server":"s2","action":"BecomeLeader"}\n`,
    's3.ndjson': `${header}\n`,
  }
  const memory = specIo({ ...files, ...logs })
  t.is(await main(['check', 'good.ndjson', 'bad.ndjson', '--html', 'run.html'], memory.io), 1)
  t.regex(
    memory.files.get('run.html') ?? '',
    /<h1 class="verdict failed">bad\.ndjson:2: conformance: deviates/,
  )
  t.is(await main(['check', ...Object.keys(logs), '--html', 'run.html'], memory.io), 1)
  const page = memory.files.get('run.html') ?? ''
  t.regex(page, /<h1 class="verdict failed">s2\.ndjson:3: conformance: deviates/)
  t.regex(page, /<h2>Line 3: s2, BecomeLeader<\/h2><div class="explanation">/)
})

test('--html reports an error and writes no page if no trace can be checked', async (t) => {
  const memory = specIo({})
  t.is(await main(['check', 'no.ndjson', '--html', 'run.html'], memory.io), 2)
  t.regex(memory.stderr(), /run\.html: not written because no trace could be checked\n$/)
  t.false(memory.files.has('run.html'))
})

test('--html states the ignored files of a directory below the verdict', async (t) => {
  const trace = traceOf(RUNS.conforming)
  const memory = memoryIo({ 'up/run.ndjson': trace, 'up/BUG.NDJSON': trace })
  t.is(await main(['check', 'up', '--html', 'run.html'], memory.io), 0)
  t.regex(
    memory.files.get('run.html') ?? '',
    /<\/h1><p class="verdict warning">up: ignored 1 file /,
  )
})

test('a check says so if it removes an earlier report and writes no new one', async (t) => {
  const memory = specIo({ 'run.ndjson': traceOf(RUNS.conforming) })
  const notesOf = async (...args: readonly string[]) => {
    const { length } = memory.stderr()
    await main(['check', ...args, '--html', 'run.html'], memory.io)
    return (
      memory
        .stderr()
        .slice(length)
        .match(/^run\.html: removed the earlier report/gm)?.length ?? 0
    )
  }
  for (const args of [
    ['typo.ndjson'],
    ['run.ndjson', '--typo'],
    ['run.ndjson', '--cause', 'a.gz'],
  ]) {
    t.deepEqual([await notesOf('run.ndjson'), await notesOf('run.ndjson')], [0, 0])
    t.deepEqual([await notesOf(...args), await notesOf(...args)], [1, 0], args.join(' '))
  }
})

const NO_VIOLATION = 'safety: no violation found in 4 events'
const LOST_VOTE = 'conformance: deviates (unexplained: Restart.votedFor-cleared)'
const NO_OWN_VOTE = 'conformance: deviates (unexplained: Timeout.votedFor-cleared)'

const HEADLINES = [
  [
    'a violation',
    RUNS.lostVote,
    `safety: violates VoteRetention; ${LOST_VOTE}`,
    ['failed run.ndjson:5: safety: violates VoteRetention', `failed run.ndjson:5: ${LOST_VOTE}`],
  ],
  [
    'an unexplained deviation',
    RUNS.unexplained,
    `${NO_OWN_VOTE}; ${NO_VIOLATION}`,
    [`failed run.ndjson:5: ${NO_OWN_VOTE}`, `passed run.ndjson: ${NO_VIOLATION}`],
  ],
  [
    'a reordered trace',
    RUNS.reordered,
    undefined,
    [
      'passed run.ndjson: safety: no violation found in 3 events',
      'passed run.ndjson: conformance: conforms',
    ],
  ],
] as const

for (const [name, lines, failure, headlines] of HEADLINES)
  for (const flags of [[], ['--explain', '3']])
    test(`JUnit and HTML show the verdicts for ${[name, ...flags].join(' ')}`, async (t) => {
      const reports = ['--junit', 'report.xml', '--html', 'run.html']
      const { files: written } = await checkText(traceOf(lines), ...reports, ...flags)
      const [xml = '', page = ''] = [written.get('report.xml'), written.get('run.html')]
      t.regex(xml, /<testcase classname="check" name="run\.ndjson"/)
      t.is(/<(?:failure|error) message="(.*?)"/.exec(xml)?.[1], failure)
      t.deepEqual(
        [...page.matchAll(/class="verdict (\w+)">(.*?)</g)].map((found) =>
          found.slice(1).join(' '),
        ),
        [...headlines],
      )
    })

test('the HTML report of a reordered trace shows its steps in causal order', async (t) => {
  const { files: written } = await checkText(traceOf(RUNS.reordered), '--html', 'run.html')
  const page = written.get('run.html') ?? ''
  t.deepEqual(page.match(/(?<=aria-label="Line )\d+/g), ['3', '2', '4'])
  t.notRegex(page, /class="explanation"/)
})
