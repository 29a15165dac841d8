/** Tests that the reports of `fuzz` are short, and blame no finding on the user's waiver. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { coreAdapter } from '../../fuzz/coreAdapter.ts'
import { basic, fuzzOn, traceOf } from './fuzzOn.ts'

const SEARCH = ['--only=search', '--runs=3', '--seed=1']

test('a pass fits in ten lines, and --verbose has the rest', async (t) => {
  const { code, stdout } = await fuzzOn(basic(), SEARCH)
  t.is(code, 0)
  t.regex(stdout, /no bug found\nReached: [1-9]\d* of the \d+ situations/)
  t.true(stdout.trimEnd().split('\n').length <= 10)
  t.regex((await fuzzOn(basic(), [...SEARCH, '--verbose'])).stdout, /\nNot reached:\n[^]*test more/)
})

test('a scenario that campaigns too early is told the missing step', async (t) => {
  const header = { servers: ['s1', 's2'], options: ['PreVote'] }
  const trace = traceOf(
    header,
    { server: 's1', action: 'BecomePreCandidate' },
    { deliver: 'all' },
    { server: 's2', action: 'BecomePreCandidate' },
  )
  const { stdout } = await fuzzOn(coreAdapter({ grain: 'step' }), ['run.ndjson'], trace)
  t.regex(stdout, /still hears from a leader; add a LeaderContactLapsed line before this one/)
})

test('a saved run waives and accepts nothing, and the page marks the cause of the damage', async (t) => {
  const { rules = {} } =
    faultyCores.find(({ name }) => name === 'OldTermCommittedByCounting')?.core ?? {}
  const given = { trace: readFileSync('traces/golden/safety/figure-8.ndjson', 'utf8') }
  const { code, stdout, files } = await fuzzOn(
    basic({ rules }),
    ['trace', '--html=run.html'],
    given,
  )
  t.is(code, 1)
  t.regex(stdout, /damage that follows the violation of CommitOwnTerm/)
  for (const [name, text] of files)
    t.notRegex(text, /"waive"|"accept":\["|\(waived\)|accepted:/, name)
  t.regex(files.get('run.html') ?? '', /<em class="failed">✕ safety: violates CommitOwnTerm/)
})
