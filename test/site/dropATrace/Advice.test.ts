import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import test from 'ava'
import { withButtons } from '../../../docs/site/dropATrace/Advice.ts'
import type { DisplayedCheck } from '../../../docs/site/worker/check.ts'
import { RUNS, traceOf } from '../../cli/check/RunCheck.ts'
import { checkOnSite } from './checkOnSite.ts'

const remediesIn = ({ summary, runs }: DisplayedCheck) =>
  [
    summary.first?.headline ?? '',
    ...runs.flatMap((run) => run.sections.flatMap(({ body }) => body)),
  ]
    .flatMap(withButtons)
    .flatMap((part) => (typeof part === 'string' ? [] : [part.remedy]))

const FETCHING = readFileSync('traces/monitor/safe/kraft-diverging-fetch-ignored.ndjson', 'utf8')
const alone = (server: string): string =>
  traceOf([{ server, action: 'Timeout', state: { currentTerm: 1 } }])

for (const [option, files, before] of [
  ['accept', { 'run.ndjson': traceOf(RUNS.suspicious) }, 'failed'],
  ['safetyOnly', { 'run.ndjson': FETCHING }, 'inconclusive'],
  ['separateRuns', { 'a.ndjson': alone('s1'), 'b.ndjson': alone('s2') }, 'unusable'],
] as const)
  test(`following the advice to use ${option} changes the result`, async (t) => {
    const first = await checkOnSite(files)
    const remedies = remediesIn(first)
    t.like({ ...first.summary, remedies }, { severity: before, remedies: [{ option }] })
    t.is((await checkOnSite(files, remedies)).summary.severity, 'passed')
  })

test('a waived violation is a warning, and does not hide a failing deviation', async (t) => {
  const files = { 'run.ndjson': traceOf(RUNS.lostVote) }
  const waive = { option: 'waive', names: ['VoteRetention'] } as const
  const accept = { option: 'accept', names: ['Restart.votedFor-cleared'] } as const
  t.deepEqual(remediesIn(await checkOnSite(files, [accept])), [waive])
  t.is((await checkOnSite(files, [accept, waive])).summary.severity, 'warning')
  t.like((await checkOnSite(files, [waive])).summary, {
    severity: 'failed',
    first: { headline: 'conformance: deviates (unexplained: Restart.votedFor-cleared)' },
  })
})

test('advice about a limit becomes a button, but the name of a server does not', (t) => {
  t.like(withButtons('Next: log "sent" on each line, or raise --per-line.'), [
    'Next: log "sent" on each line, or ',
    { remedy: { option: 'perLine' } },
    '.',
  ])
  const sentence = 'pass --accept x took Timeout, which is not enabled.'
  t.deepEqual(withButtons(sentence), [sentence])
})

test('a problem with the dropped files says what to do on the page', async (t) => {
  const adviceFor = async (files: Parameters<typeof checkOnSite>[0]) =>
    withButtons((await checkOnSite(files)).summary.first?.headline ?? '')
      .filter((part) => typeof part === 'string')
      .join('')
  t.regex(await adviceFor({ 'logs/s1.log': '' }), /drop the files themselves$/)
  const cut = gzipSync(traceOf(RUNS.conforming)).subarray(0, 40)
  t.regex(await adviceFor({ 'run.gz': cut }), /cannot read concatenated .* drop the output/)
})
