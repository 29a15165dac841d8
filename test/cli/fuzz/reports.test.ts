/** Tests the JUnit, HTML and GitHub Actions reports of `fuzz`, and `--require`. */
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { basic, firstIn, fuzzOn, type Responder, savedRun, searchOnly, traceOf } from './fuzzOn.ts'
import { fuzzInJobs } from './fuzzInJobs.ts'

const REPORTS = ['--junit', 'r.xml', '--html', 'r.html']
const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary.md' }

const ELECTION = traceOf({ servers: ['s1', 's2', 's3'] }, { server: 's1', action: 'Timeout' })

/** Runs `fuzz` with every report, as in GitHub Actions. */
const fuzzInCi = async (
  respond: Responder,
  flags: readonly string[],
  given: Readonly<Record<string, string>> = {},
) => {
  const result = await fuzzOn(respond, [...REPORTS, ...flags], given, { environment })
  const [xml = '', html = '', summary = ''] = ['r.xml', 'r.html', 'summary.md'].map((file) =>
    result.files.get(file),
  )
  const counts = /<testsuites ([^>]*)>/.exec(xml)?.[1]
  const heading = /<header class="(\w+)"><h1[^>]*>([^<]*)/.exec(html)?.slice(1).join(' ')
  return { ...result, xml, html, summary, counts, heading }
}

const withBug = (bug: string): Responder =>
  basic(faultyCores.find(({ name }) => name === bug)?.core)

const panicsOn = (request: string, message = 'panic'): Responder => {
  const core = basic()
  return (line) => {
    if (line.includes(request)) throw new Error(message)
    return core(line)
  }
}

const oldReports = async (): Promise<Readonly<Record<string, string>>> => {
  const { xml, html } = await fuzzInCi(basic(), ['run.ndjson'], ELECTION)
  return { 'r.xml': xml, 'r.html': html }
}

test('a pass is one passed test case, with the coverage and without an annotation', async (t) => {
  const result = await fuzzInCi(basic(), searchOnly(1))
  t.like(result, { code: 0, stderr: '', counts: 'tests="1" failures="0" errors="0"' })
  t.regex(result.xml, /<testcase classname="fuzz" name="fuzz" [^>]*><system-out>.*no bug found/)
  t.regex(result.heading ?? '', /^passed fuzz: .*no bug found$/)
  t.regex(result.html, /\nReached:\n/)
  t.regex(result.summary, /^### Raft fuzzing: 1 passed\n[^]*#### Coverage\n\n```text\nReached:/)
})

test('a finding is a failure at its line of the saved run, and the page shows its steps', async (t) => {
  const flags = ['--only', 'gallery', '--fail-fast']
  const result = await fuzzInCi(withBug('TwoVotesInOneTerm'), flags)
  const line = /^fuzz-SingleVote\.ndjson:(\d+): /.exec(result.stdout)?.[1] ?? ''
  t.like(result, {
    code: 1,
    counts: 'tests="1" failures="1" errors="0"',
    heading: `failed fuzz-SingleVote.ndjson:${line}: safety: violates SingleVote`,
  })
  t.regex(result.xml, /<failure message="safety: violates SingleVote"[^]*Replay it: /)
  t.true(result.stderr.startsWith(`::error file=fuzz-SingleVote.ndjson,line=${line},`))
  t.regex(result.html, /<em class="failed">✕ safety: violates SingleVote/)
  t.regex(result.summary, /^### Raft fuzzing: 1 failed\n/)
  const replayed = await fuzzInCi(
    withBug('TwoVotesInOneTerm'),
    ['run.ndjson'],
    savedRun(result.files),
  )
  t.regex(replayed.heading ?? '', /^failed .*violates SingleVote$/)
})

test('the page of a crash does not say that the run passes, as check would', async (t) => {
  const { heading, html } = await fuzzInCi(panicsOn('"ClientRequest"'), firstIn(3))
  t.regex(heading ?? '', /^failed fuzz-crash\.ndjson:\d+: crash: Error: panic$/)
  t.regex(html, /<ol class="steps">/)
  t.notRegex(html, /no violation found|conforms|class="verdict passed"/)
})

test('each finding is a test case, even if it has no saved run', async (t) => {
  const core = panicsOn('"Timeout"')
  const crashesInInit: Responder = (line) =>
    line.includes('"s7"') ? panicsOn('')(line) : core(line)
  const result = await fuzzInCi(crashesInInit, searchOnly(1))
  t.like(result, { code: 1, counts: 'tests="2" failures="2" errors="0"' })
  t.regex(result.stderr, /^::error title=[^:]*::init: crash/m)
  t.regex(result.html, /init: crash[^]*fuzz-crash\.ndjson:2: crash/)
})

test('an inconclusive result is an error, and replaces a report that passed', async (t) => {
  const showsNothing = basic({ show: () => ({}) })
  const result = await fuzzInCi(showsNothing, searchOnly(1), await oldReports())
  t.like(result, { code: 3, counts: 'tests="1" failures="0" errors="1"' })
  t.regex(result.heading ?? '', /^inconclusive /)
  t.regex(result.stderr, /^::warning title=raft-conformance%3A inconclusive::/)
})

test('an incomplete stage is a failure', async (t) => {
  const result = await fuzzInCi(basic(), ['--stage', 'compaction'])
  t.like(result, { code: 1, counts: 'tests="1" failures="1" errors="0"' })
  t.regex(result.heading ?? '', /^failed fuzz: The compaction stage is not complete/)
})

test('a failed adapter and an invalid trace are errors', async (t) => {
  const unusable = { code: 2, counts: 'tests="1" failures="0" errors="1"' }
  const broken = await fuzzInCi(() => 'ok', [], await oldReports())
  t.like(broken, unusable)
  t.regex(broken.heading ?? '', /^unusable fuzz: unusable: the adapter failed/)
  const invalid = await fuzzInCi(basic(), ['run.ndjson'], { 'run.ndjson': '{"format":1}\n' })
  t.like(invalid, unusable)
  t.regex(invalid.stderr, /^::error file=run\.ndjson,line=1,/m)
})

test('an invalid command line leaves no old report', async (t) => {
  const old = await oldReports()
  for (const flags of [
    ['--require', 'Typo'],
    ['--stage', 'elections', '--only', 'search'],
  ]) {
    const { code, stderr, files } = await fuzzOn(basic(), [...flags, ...REPORTS], old)
    t.deepEqual([code, [...files.keys()]], [2, []])
    t.regex(stderr, /r\.xml: removed the earlier report/)
  }
})

test('a bad path is refused before the adapter starts, and no file is replaced', async (t) => {
  const given = { ...ELECTION, 'pom.xml': '<project/>' }
  const cases = [
    [['--junit', 'pom.xml'], /is not a report of check or fuzz/],
    [['--html', 'run.ndjson', 'run.ndjson'], /an input and --html name the same file/],
    [['--html', 'r', '--junit', 'r'], /--junit and --html name the same file/],
    [['--save', 'r', '--junit', 'r'], /--save and --junit name the same file/],
    [['--junit', 'fuzz-crash.ndjson'], /a saved run could get this name/],
  ] as const
  for (const [flags, message] of cases) {
    const { code, stderr, files } = await fuzzOn(() => t.fail(), flags, given)
    t.deepEqual([code, Object.fromEntries(files)], [2, given])
    t.regex(stderr, message)
  }
})

test('a report that cannot be written gives exit code 2', async (t) => {
  const writeText = (file: string) => Promise.resolve(E.left({ file, message: 'disk full' }))
  const flags = ['run.ndjson', '--junit', 'r.xml']
  t.like(await fuzzOn(basic(), flags, ELECTION, { writeText }), {
    code: 2,
    stderr: 'r.xml: disk full\n',
  })
})

test("an adapter's text stays text in every report", async (t) => {
  const text = '<script>]]>&\u0001\n::error::```'
  const { xml, html, summary, stderr } = await fuzzInCi(panicsOn('"Timeout"', text), firstIn(1))
  for (const markup of [xml, html]) {
    t.true(markup.includes(String.raw`&lt;script&gt;]]&gt;&amp;\u0001\u000a`))
    t.false(markup.includes('<script'))
  }
  t.is(stderr.trimEnd().split('\n').length, 1)
  t.regex(summary, /\| crash: Error: \\<script\\>[^]*\n````text\n/)
})

test('an unmet --require makes a pass inconclusive in every report', async (t) => {
  const flags = ['run.ndjson', '--require', 'ReadFreshness,stale-snapshot', '--json']
  const result = await fuzzInCi(basic(), flags, ELECTION)
  t.like(result, { code: 3, counts: 'tests="2" failures="0" errors="1"' })
  t.like(JSON.parse(result.stdout), {
    verdict: 'inconclusive',
    why: 'no run fully tested ReadFreshness, stale-snapshot',
    require: { rules: ['ReadFreshness'], situations: { 'stale-snapshot': { steps: 0 } } },
  })
  t.regex(result.heading ?? '', /^inconclusive --require: /)
  t.regex(result.summary, /`--require` was not met/)
  t.like(await fuzzOn(panicsOn('"Timeout"'), flags, ELECTION), { code: 1 })
})

test('--require is met by a rule only if some run checks it fully', async (t) => {
  const requiring = (rule: string) => fuzzOn(basic(), ['run.ndjson', '--require', rule], ELECTION)
  t.like(await requiring('LeaderAppendOnly'), { code: 0 })
  // The servers apply a command, but the adapter reports no digest.
  const { code, stdout } = await requiring('StateMachineDigest')
  t.is(code, 3)
  t.regex(stdout, /checked them fully:\n +StateMachineDigest\n$/)
})

test('the reports of several jobs are those of one job', async (t) => {
  const flags = ['--only', 'gallery', '--fail-fast', ...REPORTS]
  const [one, two] = await Promise.all(
    [1, 2].map((n) => fuzzInJobs(n, () => panicsOn('"Timeout"'), flags)),
  )
  t.regex(one?.files.get('r.xml') ?? '', /failures="1"/)
  t.deepEqual(two?.files, one?.files)
})

test('a failing scenario is named in every report, with the line of its last input', async (t) => {
  const restart = { server: 's2', action: 'Restart' }
  const given = traceOf(
    { servers: ['s1', 's2', 's3'] },
    { server: 's1', action: 'BecomeLeader' },
    restart,
    restart,
  )
  const result = await fuzzInCi(panicsOn('"Restart"'), ['run.ndjson'], given)
  t.like(result, { code: 1, counts: 'tests="1" failures="1" errors="0"' })
  t.regex(result.stderr, /^::error file=run\.ndjson,line=3,.*fuzz-crash\.ndjson/)
  t.regex(result.xml, /<testcase classname="fuzz" name="run\.ndjson \(crash\)"/)
  t.regex(result.summary, /\n\| run\.ndjson:3 \| crash/)
})

test('a run that fails its gallery test is named without a line', async (t) => {
  const header = { servers: ['s1'], note: { gallery: 'TruncatesWithoutConflict' } }
  const given = traceOf(header, { server: 's1', action: 'Timeout' })
  const flags = ['run.ndjson', '--fail-fast']
  const { stderr } = await fuzzInCi(withBug('TruncatesWithoutConflict'), flags, given)
  t.regex(stderr, /^::error file=run\.ndjson,title=/)
})

test('a scenario with a skipped input is an error at that line', async (t) => {
  const given = traceOf(
    { servers: ['s1', 's2'] },
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'BecomeLeader' },
  )
  const result = await fuzzInCi(basic(), ['run.ndjson'], given)
  t.like(result, { code: 3, counts: 'tests="1" failures="0" errors="1"' })
  t.regex(result.stderr, /^::warning file=run\.ndjson,line=3,.*skipped BecomeLeader/)
})
