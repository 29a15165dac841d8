/** Tests the summary of all runs, and `--require` over them. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { main } from '../../../src/cli/program.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { suiteReport } from '../../../src/report/Suite.ts'
import { specIo } from '../specIo.ts'
import { checkFiles, checkText, filesOf, headlinesOf, RUNS, traceOf } from './RunCheck.ts'

const caseOf = (path: string): string => readFileSync(`test/check/cases/${path}.ndjson`, 'utf8')

const calm = caseOf('pass-without-reach/run')
const staleVote = readFileSync('traces/golden/elections/stale-vote.ndjson', 'utf8')
const RESTARTED = [
  { server: 's1', action: 'Timeout', state: { currentTerm: 1, role: 'Candidate', votedFor: 's1' } },
  ...RUNS.conforming.slice(1, 2),
  { server: 's1', action: 'Restart', state: { currentTerm: 1, votedFor: 's1' } },
]

test('a pass counts the situations that it reached, and lists them only with --verbose', async (t) => {
  for (const files of [{ a: staleVote }, { a: calm, b: staleVote }]) {
    const { code, stdout } = await checkFiles(files)
    t.is(code, 0)
    t.regex(stdout, /\nReached: [1-9] of the 26 .*--verbose lists them\)\n$/)
    t.true(stdout.trimEnd().split('\n').length <= 10)
    t.regex(
      (await checkFiles(files, '--verbose')).stdout,
      /\nNot reached:\n {2}shorter-log +isolate/,
    )
  }
})

test('a required rule that no run put to the test is inconclusive', async (t) => {
  const { code, stdout } = await checkText(calm, '--require', 'ElectionRestriction,VoteRetention')
  t.is(code, 3)
  t.regex(
    stdout,
    /^--require: .* tested ElectionRestriction, VoteRetention\n[^]* restart-after-vote +crash a voter/,
  )
})

test('a required rule needs one run that checks it, and none that could hide a violation', async (t) => {
  const state = { currentTerm: 0, role: 'Follower' }
  const started = traceOf([{ server: 's1', action: 'Restart', state }], { complete: ['steps'] })
  const withoutRole = traceOf([{ server: 's1', state: { currentTerm: 1 } }])
  const withoutVotes = traceOf([{ server: 's1', state: { currentTerm: 1, role: 'Leader' } }])
  const codeOf = async (files: Readonly<Record<string, string>>) =>
    (await checkFiles(files, '--safety-only', '--separate-runs', '--require=ElectionQuorum')).code
  t.is(await codeOf({ calm, started, empty: traceOf([]) }), 0)
  t.is(await codeOf({ started, again: started }), 3)
  t.is(await codeOf({ calm, started, withoutRole }), 3)
  t.is(await codeOf({ calm, started, withoutVotes }), 3)
})

test('a calm run meets only the required rules that need no fault', async (t) => {
  for (const [name, rule, code] of [
    ['read-without-quorum', 'ElectionQuorum', 0],
    ['read-without-quorum', 'ReadFreshness', 3],
    ['read-without-quorum', 'ReadAfterOwnCommit', 3],
    ['one-change', 'OneChangeAtATime', 3],
    ['one-change', 'ChangeAfterOwnCommit', 3],
    ['control-stale-read', 'ReadFreshness', 1],
  ] as const) {
    const trace = caseOf(`required-rule-never-tested/${name}`)
    t.is((await checkText(trace, '--require', rule)).code, code, rule)
  }
})

test('a leader that leaves a stale read unserved despite a delayed response meets ReadFreshness', async (t) => {
  const served = caseOf('required-rule-never-tested/control-stale-read')
  const unserved = served.replace(',"served":["r1"]', '')
  const lastCommit = '"s3":2},"lastApplied":2}'
  const trace = unserved.replace(lastCommit, `${lastCommit},"reads":{"begun":["r"],"served":["r"]}`)
  const response =
    trace.split('\n').find((line) => line.includes('HandleAppendEntriesResponse')) ?? ''
  t.is((await checkText(trace, '--require=ReadFreshness')).code, 3)
  t.is((await checkText(`${trace}${response}\n`, '--require=ReadFreshness')).code, 0)
})

test('a leader that rejects a second change meets OneChangeAtATime', async (t) => {
  const rejected = {
    server: 's1',
    action: 'RemoveServer',
    args: { j: 's2' },
    state: { lastLogIndex: 2 },
  }
  const trace = `${caseOf('required-rule-never-tested/one-change')}${JSON.stringify(rejected)}\n`
  t.is((await checkText(trace, '--require=OneChangeAtATime')).code, 0)
})

test('a suite lists the situations of the features that some run uses', async (t) => {
  const b = caseOf('required-rule-never-tested/read-without-quorum')
  const { stdout } = await checkFiles({ a: staleVote, b }, '--verbose')
  t.regex(stdout, /stale-confirmation +delay/)
  t.notRegex(stdout, /change-during-change|outdated-pre-vote/)
})

test('a pass without matchIndex names that field and the situation that needs it', async (t) => {
  const { code, stdout } = await checkText(caseOf('match-index-gap-unnamed/without'), '--verbose')
  t.is(code, 0)
  t.regex(
    stdout,
    /state\.matchIndex is not logged, so [^]*Log state\.matchIndex to show .*reelected-leader/,
  )
  t.is((await checkText(caseOf('match-index-gap-unnamed/with'))).code, 1)
})

test('the note on sent says how to log a step that sends nothing', async (t) => {
  t.regex(
    (await checkText(caseOf('empty-sent/run'))).stdout,
    /Log "sent":\[\] if a step sends nothing/,
  )
})

test('a suite shows its failures, counts its passes, and states each gap once', async (t) => {
  const files = { a: calm, b: calm, c: traceOf(RUNS.unexplained) }
  t.deepEqual(
    headlinesOf((await checkFiles(files)).stdout).map((line) => line.split(':')[0]),
    ['c', 'c', '3 runs'],
  )
  const { stdout } = await checkFiles(files, '--verbose')
  t.is(stdout.match(/^ {2}state\.lastApplied is not logged/gm)?.length, 1)
  t.regex(stdout, /state\.matchIndex is not logged.* \(2 runs\)\n/)
})

test('a suite asks for messages once, and only if no run has them', async (t) => {
  const silent = traceOf([{ server: 's1', action: 'Timeout', state: { currentTerm: 1 } }])
  const hintsFor = async (b: string) =>
    (await checkFiles({ a: silent, b }, '--separate-runs', '--verbose')).stdout.match(
      /Log received.*/g,
    )
  t.deepEqual(await hintsFor(silent), [
    'Log received messages to show whether the tests reach 20 of these situations.',
  ])
  t.is(await hintsFor(calm), null)
})

test("no hint asks for a field that etcd's trace log cannot have", async (t) => {
  const log = (name: string) => readFileSync(`test/trace/etcd/etcd-${name}.ndjson`, 'utf8')
  const files = { a: log('restart-before-apply'), b: log('snapshot') }
  const { stdout } = await checkFiles(
    files,
    '--safety-only',
    '--separate-runs',
    '--require=mismatched-append',
    '--verbose',
  )
  t.notRegex(stdout, /Log .* to show|declare/)
  t.regex(
    stdout,
    /etcd's trace log does not show whether the tests reach these:\n +mismatched-append\na: /,
  )
  t.regex(stdout, /reach these:\n +crash-during-step, [\w\s,-]*stale-snapshot/)
})

test('a suite shows every kind of note on its passing runs', async (t) => {
  const runs = await checkRuns([textSource('a', calm)])
  const checked = E.isRight(runs) ? await runs.right[0]?.check() : undefined
  if (checked === undefined || E.isLeft(checked)) return t.fail()
  const passed = checked.right
  const at = { file: 'a', line: 7 }
  const torn = Array.from({ length: 20 }, (_, line) => ({
    ...passed,
    tornLines: [{ ...at, line }],
  }))
  const unordered = { ...passed, safety: { ...passed.safety, outOfOrderAt: at } }
  const text = suiteReport([...torn, unordered], { unusable: [], empty: [] }, {}).text.join('\n')
  t.regex(text, /a:7 receives a response before/)
  t.regex(text, /is incomplete.*\n {2}and 17 more/)
})

test('a suite still shows a waived violation', async (t) => {
  const { code, stdout } = await checkFiles(
    { a: calm, b: traceOf(RUNS.lostVote) },
    '--safety-only',
    '--waive=VoteRetention',
  )
  t.is(code, 0)
  t.regex(stdout, /^b: safety: violates VoteRetention \(waived\)/)
})

test('one run that reaches a required situation is enough', async (t) => {
  const require = ['restart-after-campaign']
  for (const [files, code, verdict] of [
    [{ a: calm, b: calm }, 3, 'inconclusive'],
    [{ a: calm, b: traceOf(RESTARTED) }, 0, 'passed'],
    [filesOf(RESTARTED), 0, 'passed'],
  ] as const) {
    t.is((await checkFiles(files, '--require', ...require)).code, code)
    t.is((await checkFiles(files, '--safety-only', '--require', ...require)).code, code)
    t.is((await checkTrace(files, { require })).verdict, verdict)
  }
})

test('every report shows an unmet requirement', async (t) => {
  const { io, stdout, files } = specIo({ a: calm })
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'job.md' }
  t.is(
    await main(['check', 'a', '--require=stale-vote', '--json', '--junit=out.xml'], {
      ...io,
      environment,
    }),
    3,
  )
  const situations = { 'stale-vote': { steps: 0 } }
  t.like(JSON.parse(stdout()), [
    { verdict: 'passed', situations },
    { file: '--require', verdict: 'inconclusive', situations },
  ])
  t.regex(
    String(files.get('out.xml')),
    /<error message="inconclusive: no run fully tested stale-vote"/,
  )
  t.regex(
    String(files.get('job.md')),
    /traces: 1 passed; `--require` was not met\n[^]*no run fully tested stale-vote[^]*\nNot reached:\n {2}shorter-log/,
  )
})

test('a suite shows each finding in full once', async (t) => {
  const lost = traceOf(RUNS.lostVote, { options: undefined })
  const files = { a: lost, b: lost, c: traceOf(RUNS.unexplained) }
  const { stdout } = await checkFiles(files)
  t.regex(stdout, /\nb:5: safety: violates VoteRetention \(as above.*\nc:.*\n {2}/)
  const verbose = (await checkFiles(files, '--verbose')).stdout
  t.regex(verbose, /No run exercised these safety rules:\n {4}\w/)
  t.notRegex(verbose, /as above/)
})

test('runs are ordered by the kind of their first failing deviation', async (t) => {
  const { benign, suspicious, unexplained } = RUNS
  const files = { a: traceOf(benign), b: traceOf(suspicious), c: traceOf(unexplained) }
  const { stdout } = await checkFiles(files, '--strict')
  t.deepEqual(stdout.match(/^\w(?=:5: conformance)/gm), ['c', 'b', 'a'])
})

test('a suite states inferred options once', async (t) => {
  const preVote = { server: 's3', action: 'BecomePreCandidate' }
  const a = traceOf([...RUNS.lostVote, preVote], { options: undefined })
  t.is((await checkFiles({ a, b: a })).stdout.match(/were inferred/g)?.length, 1)
})

test('evidence names every action of a line', async (t) => {
  const crash = {
    server: 's2',
    actions: ['Timeout', 'Restart'],
    interrupted: true,
    state: { currentTerm: 1, votedFor: null },
  }
  t.regex(
    (await checkText(traceOf([...RUNS.conforming, crash]))).stdout,
    /line 5: s2 Timeout, then Restart: /,
  )
})

test('a misspelled name gets a suggestion', async (t) => {
  t.regex((await checkText(calm, '--require=Stale_votes')).stderr, /meant stale-vote\./)
  t.regex((await checkText(calm, '--waive=vote-retention')).stderr, /meant VoteRetention\./)
})

test('a pipe in a directory is rejected', async (t) => {
  const { io, stderr } = specIo({})
  const isDirectory = (path: string) => Promise.resolve(E.right(path === 'runs'))
  const listDirectory = () => Promise.resolve(E.right(['a.ndjson']))
  t.is(await main(['check', 'runs'], { ...io, isDirectory, listDirectory }), 2)
  t.regex(stderr(), /runs\/a\.ndjson: expected a regular file/)
})
