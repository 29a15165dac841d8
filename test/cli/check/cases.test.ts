/** Tests traces that once got an unhelpful report, or different verdicts from different tools. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { showSection } from '../../../src/report/ReportSection.ts'
import { main } from '../../../src/cli/program.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { showVerdictLine } from '../../../src/report/Summary.ts'
import { checkOnSite } from '../../site/dropATrace/checkOnSite.ts'
import { isFullRun, sweep } from '../../Sweep.ts'
import { specIo } from '../specIo.ts'
import { checkFiles, checkText, headlinesOf, RUNS, traceOf } from './RunCheck.ts'

const DIRECTORY = 'test/cli/check/cases'

const read = (name: string): string => readFileSync(`${DIRECTORY}/${name}.ndjson`, 'utf8')

test('a leader that backs off by a hint has only a benign deviation', async (t) => {
  const { code, stdout } = await checkText(read('back-off-by-hint'), '--verbose')
  t.regex(
    stdout,
    /next-index-moved: 1 line, first at run\.ndjson:4\n +A leader raises nextIndex .* or lowers it/,
  )
  t.regex(stdout, /: conformance: deviates \(only benign deviations\)\n/)
  // No line of this trace logs currentTerm.
  t.regex(stdout, /^run\.ndjson: safety: inconclusive .*\n.* Log state\.currentTerm/)
  t.is(code, 3)
})

test('an action that is not enabled is explained by its false conjunct and its values', async (t) => {
  const { code, stdout } = await checkText(read('snapshot-not-needed'))
  t.regex(
    stdout,
    /^run\.ndjson:2: conformance: .*\n {2}a took InstallSnapshot, which is not enabled\./,
  )
  t.regex(stdout, /nextIndex\[i\]\[j\] <= LastIncluded\(i\) is false\n +nextIndex\[i\]\[j\] = 3\n/)
  t.regex(stdout, / LastIncluded\(i\) = 1\n/)
  t.is(code, 1)
})

test('a pipelined first request is benign and gets no hint about initial states', async (t) => {
  const { code, stdout } = await checkText(read('pipelined-first-append'))
  t.regex(stdout, /\n {2}Benign: next-index-moved\n/)
  t.notRegex(stdout, /"initial"/)
  t.is(code, 0)
})

test('lines that show nothing are inconclusive, and the report names the fields to log', async (t) => {
  const { code, stdout } = await checkText(read('server-field-only'))
  t.regex(stdout, /^run\.ndjson: safety: inconclusive in 3 events\n.* Log state\.currentTerm/)
  t.regex(
    stdout,
    /: conformance: inconclusive\n.*\n {2}Next: log "action" and "state" on each line/,
  )
  t.notRegex(stdout, /cannot be detected/)
  t.is(code, 3)
})

test('checkTrace separates Raft groups and reorders lines', async (t) => {
  const passed = { verdict: 'passed', conformance: 'conforms' }
  t.like(await checkTrace(read('two-groups')), passed)
  t.like(await checkTrace(read('receive-before-send')), passed)
  const { explanation, ...result } = await checkTrace(read('message-from-another-group'))
  t.like(result, { verdict: 'failed', conformance: 'deviates', line: 3 })
  t.regex(
    explanation,
    /^trace:3, group b: .*\n {2}s2 received a RequestVoteRequest that no earlier/m,
  )
})

/** The verdicts in the order of their exit codes. */
const VERDICTS = ['passed', 'failed', 'unusable', 'inconclusive']

const withoutSummary = (report: string): string => report.replace(/^Reached:[^]*/m, '')

test('a file, standard input, checkTrace and the site give the same results', async (t) => {
  const traces = [
    ...[DIRECTORY, 'traces/examples'].flatMap((directory) =>
      readdirSync(directory).map((name) => readFileSync(`${directory}/${name}`, 'utf8')),
    ),
    ...Object.values(RUNS).map((lines) => traceOf(lines)),
    traceOf(RUNS.lostVote, { accept: ['Restart.votedFor-cleared'], waive: ['VoteRetention'] }),
    traceOf(RUNS.twoLeaders).trimEnd(),
    traceOf(RUNS.twoLeaders).slice(0, -5),
  ]
  const codes = new Set<number>()
  for (const text of sweep(traces, 5)) {
    const { code, stdout, stderr } = await checkFiles({ '-': text })
    const pipe = specIo({ '-': text }, { isFile: () => Promise.resolve(false) })
    t.deepEqual(
      [await main(['check', '-'], pipe.io), pipe.stdout(), pipe.stderr()],
      [code, stdout, stderr],
    )
    const report = VERDICTS[code] === 'unusable' ? stdout + stderr : stdout
    const { verdict, explanation } = await checkTrace({ '-': text })
    t.deepEqual([verdict, explanation], [VERDICTS[code], report])
    const { summary, runs } = await checkOnSite({ '-': text })
    const lines = runs.flatMap(({ sections, notes }) => [
      ...sections.flatMap((section) => showSection(section.location, section)),
      ...notes,
    ])
    const problems = summary.first?.severity === 'unusable' ? [showVerdictLine(summary.first)] : []
    // The site lays out the runs of a suite in its own way.
    if (summary.counts === undefined)
      t.is(`${[...lines, ...problems].join('\n')}\n`, withoutSummary(report))
    t.is(summary.severity.replace('warning', 'passed'), verdict)
    codes.add(code)
  }
  if (isFullRun) t.deepEqual([...codes].toSorted(), [0, 1, 2, 3])
})

test('a receive that is logged before its send is reported as reordered', async (t) => {
  const { stdout } = await checkText(read('receive-before-send'))
  t.is(headlinesOf(stdout)[1], 'run.ndjson: conformance: conforms')
  t.regex(
    stdout,
    /\n {2}Line 2 depends on a later line of another server, so the lines were checked in another order/,
  )
})
