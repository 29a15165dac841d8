/** Tests the first screen of a suite, on the command line, in the HTML report and on the site. */
import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { element } from '../../src/report/Markup.ts'
import { showVerdictLine } from '../../src/report/Summary.ts'
import { checkFiles, RUNS, traceOf } from '../cli/check/RunCheck.ts'
import { checkOnSite } from '../site/dropATrace/checkOnSite.ts'

const TRACES = {
  passed: traceOf(RUNS.conforming),
  failed: traceOf(RUNS.twoLeaders),
  inconclusive: traceOf([{ server: 's1' }, { server: 's2' }]),
  stuck: readFileSync('traces/progress/same-batch-stuck.ndjson', 'utf8'),
  unusable: 'not a trace\n',
  empty: traceOf([]),
}

for (const [names, severity, counts, start, notices] of [
  [
    ['passed', 'inconclusive', 'failed'],
    'failed',
    '3 runs: 1 failed, 1 inconclusive, 1 passed',
    'failed',
    [],
  ],
  [['passed', 'stuck'], 'warning', '2 runs: 2 passed', 'stuck', []],
  [
    ['unusable', 'stuck', 'failed'],
    'failed',
    '3 runs: 1 failed, 1 unusable, 1 passed',
    'failed',
    ['unusable', 'warning'],
  ],
  [
    ['inconclusive', 'unusable'],
    'unusable',
    '2 runs: 1 unusable, 1 inconclusive',
    'unusable',
    ['inconclusive'],
  ],
  [
    ['stuck', 'passed', 'unusable'],
    'unusable',
    '3 runs: 1 unusable, 2 passed',
    'unusable',
    ['warning'],
  ],
] as const)
  test(`all reports start with the most serious result of the runs ${names.join(', ')}`, async (t) => {
    const files = Object.fromEntries(names.map((name) => [`${name}.ndjson`, TRACES[name]]))
    const cli = await checkFiles(files, '--separate-runs', '--html', 'run.html')
    const first = (cli.stdout + cli.stderr)
      .split('\n')
      .find((line) => line.startsWith(start) && (start !== 'stuck' || line.includes(': warning: ')))
    t.true(cli.stdout.includes(`\n${counts}\n`))
    const { summary } = await checkOnSite(files, [{ option: 'separateRuns' }])
    t.like(summary, { severity, counts })
    t.is(summary.first && showVerdictLine(summary.first), first)
    t.is(summary.first?.severity, severity)
    t.deepEqual(
      summary.notices.map((notice) => notice.severity),
      [...notices],
    )
    const page = cli.files.get('run.html') ?? ''
    t.deepEqual(
      /<header class="(\w+)"><p class="counts">(.*?)<\/p><h1[^>]*>(.*?)</.exec(page)?.slice(1),
      [severity, counts, element('b', {}, first ?? '').markup.slice(3, -4)],
    )
    for (const notice of notices) t.true(page.includes(`<p class="verdict ${notice}">`))
  })

test('an empty run is tolerated beside another, but not if all runs are empty', async (t) => {
  const { passed, empty } = TRACES
  const some = await checkOnSite({ 'a/run.ndjson': passed, 'b/run.ndjson': empty })
  t.deepEqual(some.summary, {
    severity: 'passed',
    counts: '2 runs: 1 passed, 1 empty',
    notices: [],
    ignored: [],
    reach: 'Reached: 0 of the 26 situations in which common bugs show',
  })
  t.is((await checkOnSite({ 'run.ndjson': empty })).summary.severity, 'unusable')
})

test('the summary counts the problems after the first few, and the site lists them', async (t) => {
  const files = Object.fromEntries(['a', 'b', 'c', 'd', 'e', 'f'].map((name) => [name, 'x\n']))
  const { summary, problems } = await checkOnSite(files)
  t.is(summary.notices.at(-1)?.headline, 'and 3 more unusable runs')
  t.like(problems, [{ location: 'd:1' }, { location: 'e:1' }, { location: 'f:1' }])
})

test('the site reads a folder by the rules of the command line', async (t) => {
  const { summary } = await checkOnSite({
    'runs/a/run.ndjson.gz': gzipSync(TRACES.failed),
    'runs/b/run.ndjson': TRACES.passed,
    'runs/b/run.ndjson.gz': gzipSync(TRACES.passed),
    'runs/.old/run.ndjson': TRACES.failed,
    'runs/notes.txt': '',
  })
  t.is(summary.counts, '2 runs: 1 failed, 1 passed')
  t.deepEqual(
    summary.ignored.map(({ headline }) => headline.split(':')[0]),
    ['runs/.old', 'runs/b/run.ndjson.gz', 'runs'],
  )
  const { first } = (await checkOnSite({ 'runs/notes.txt': '' })).summary
  t.regex(first?.headline ?? '', /^the directory has no \.ndjson/)
})

test('a failed run keeps its steps on the site, however many passing runs precede it', async (t) => {
  const passing = Array.from({ length: 11 }, (_, k) => [`${k}.ndjson`, TRACES.passed] as const)
  const files = { ...Object.fromEntries(passing), 'failed.ndjson': TRACES.failed }
  const { runs } = await checkOnSite(files, [{ option: 'separateRuns' }])
  t.deepEqual([runs[0]?.file, runs[0]?.recent !== undefined], ['failed.ndjson', true])
  t.is(runs.at(-1)?.recent, undefined)
})

test('the summary counts the ignored paths after the first few, and the site lists them', async (t) => {
  const hidden = ['a', 'b', 'c', 'd'].map((name) => [`runs/.${name}.ndjson`, ''] as const)
  const { summary, notes } = await checkOnSite({
    ...Object.fromEntries(hidden),
    'runs/run.ndjson': TRACES.passed,
  })
  t.is(summary.ignored.at(-1)?.headline, 'and 1 more ignored path')
  t.deepEqual(
    notes.map((note) => note.split(':')[0]),
    ['runs/.d.ndjson'],
  )
})

test('a waived violation is a warning, which comes after a failing deviation', async (t) => {
  const files = { 'a/run.ndjson': TRACES.passed, 'b/run.ndjson': traceOf(RUNS.lostVote) }
  const waive = { option: 'waive', names: ['VoteRetention'] } as const
  const accept = { option: 'accept', names: ['Restart.votedFor-cleared'] } as const
  const failed = await checkOnSite(files, [waive])
  t.regex(failed.summary.first?.headline ?? '', /^conformance: deviates/)
  t.like((await checkOnSite(files, [waive, accept])).summary.first, {
    severity: 'warning',
    headline: 'safety: violates VoteRetention (waived) in 4 events',
  })
})

test('a violation keeps its steps and comes first, however many deviating runs precede it', async (t) => {
  const deviating = Array.from({ length: 11 }, (_, k) => `${k}.ndjson`)
  const files = {
    ...Object.fromEntries(deviating.map((name) => [name, traceOf(RUNS.suspicious)])),
    'unsafe.ndjson': TRACES.failed,
  }
  const { runs } = await checkOnSite(files, [{ option: 'separateRuns' }])
  t.deepEqual([runs[0]?.file, runs[0]?.recent !== undefined], ['unsafe.ndjson', true])
  const cli = await checkFiles(files, '--separate-runs', '--html', 'run.html')
  t.regex(cli.stderr + cli.stdout, /^unsafe\.ndjson:5: safety: violates/)
  const page = cli.files.get('run.html') ?? ''
  t.regex(page, /<h1[^>]*>unsafe\.ndjson:5: safety: violates/)
  for (const name of deviating) t.true(page.includes(`>${name}:5: conformance: deviates`), name)
})

test('a pass says everywhere how many situations it reached', async (t) => {
  const files = { 'run.ndjson': readFileSync('traces/golden/elections/stale-vote.ndjson', 'utf8') }
  const { reach = '' } = (await checkOnSite(files)).summary
  t.regex(reach, /^Reached: [1-9]\d* of the 26 situations/)
  const cli = await checkFiles(files, '--html', 'run.html')
  t.true(cli.stdout.includes(reach))
  t.true(cli.files.get('run.html')?.includes(`<p>${reach}</p>`))
})
