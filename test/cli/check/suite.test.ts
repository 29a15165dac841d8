/** Tests the summary of all runs, and `--require` over them. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { main } from '../../../src/cli/program.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { specIo } from '../specIo.ts'
import { checkFiles, checkText, filesOf, headlinesOf, RUNS, traceOf } from './runCheck.ts'

const caseOf = (path: string): string => readFileSync(`test/check/cases/${path}.ndjson`, 'utf8')

const calm = caseOf('pass-without-reach/run')
const RESTARTED = [
  ...RUNS.conforming,
  { server: 's2', action: 'Restart', state: { currentTerm: 1, votedFor: 's1' } },
]

test('a small pass names the situations that it did not reach', async (t) => {
  const { code, stdout } = await checkText(calm)
  t.is(code, 0)
  t.regex(stdout, /\nNot reached:\n.*longer-older-log[^]*restart-after-vote/)
  t.true(stdout.split('\n').length < 20)
})

test('a required rule that no run put to the test is inconclusive', async (t) => {
  const { code, stdout } = await checkText(calm, '--require', 'ElectionRestriction,VoteRetention')
  t.is(code, 3)
  t.regex(
    stdout,
    /no run fully tested ElectionRestriction, VoteRetention\n[^]* restart-after-vote +crash a voter.*\n$/,
  )
})

test('a pass without matchIndex names that field and the situation that needs it', async (t) => {
  const { code, stdout } = await checkText(caseOf('match-index-gap-unnamed/without'), '--verbose')
  t.is(code, 0)
  t.regex(
    stdout,
    /state\.matchIndex is not logged, so [^]*reelected-leader +log state\.matchIndex;/,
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
  const { stdout } = await checkFiles({ a: calm, b: calm, c: traceOf(RUNS.unexplained) })
  t.deepEqual(
    headlinesOf(stdout).map((line) => line.split(':')[0]),
    ['c', 'c', '3 runs', 'Logging gaps', 'Reached', 'Not reached'],
  )
  t.is(stdout.match(/state\.lastApplied is not logged/g)?.length, 1)
  t.regex(stdout, /state\.matchIndex is not logged.* \(2 runs\)\n/)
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
  const require = ['restart-after-vote']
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
    /no run fully tested stale-vote[^]*\nNot reached:\n {2}shorter-log/,
  )
})
