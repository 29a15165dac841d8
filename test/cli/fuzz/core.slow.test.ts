/** Fuzzes the core with all of its options. Any finding is a bug in `fuzz` or in the core. */
import test from 'ava'
import { traceText } from '../../../src/cli/generate/Output.ts'
import { coreAdapter } from '../../fuzz/coreAdapter.ts'
import {
  actionsMissingFrom,
  RUNS_FOR_EVERY_ACTION,
  tracesWithAllOptions,
} from '../../generate/RandomTraces.ts'
import { fuzzOn, searchOnly } from './fuzzOn.ts'

for (const grain of ['step', 'rule'] as const)
  test(`the search finds nothing in a core that takes one ${grain} per input`, async (t) => {
    const { code, stdout } = await fuzzOn(coreAdapter({ grain }), searchOnly(16))
    t.is(code, 0, stdout)
    t.regex(stdout, /\n {2}recovery +16 of 16 runs/)
    t.notRegex(stdout, /benign|ended early|extra resets/)
  })

test('the gallery finds nothing in the core', async (t) => {
  const core = coreAdapter({ grain: 'step', executes: true })
  const { code, stdout } = await fuzzOn(core, ['--only', 'gallery'])
  t.is(code, 0, stdout)
  const [, ran] = /\n {2}gallery +(\d+) of \d+ tests ran/.exec(stdout) ?? []
  t.true(Number(ran) >= 100, stdout)
})

test('a core that takes one rule per input replays every input of generated traces', async (t) => {
  const traces = await tracesWithAllOptions(RUNS_FOR_EVERY_ACTION)
  t.deepEqual(actionsMissingFrom(traces), [])
  const files = Object.fromEntries(traces.map((trace, k) => [`${k}.ndjson`, traceText(trace)]))
  const names = Object.keys(files)
  const { code, stdout } = await fuzzOn(coreAdapter({ grain: 'rule' }), names, files)
  t.is(code, 0, stdout)
  t.regex(stdout, new RegExp(`replayed +${names.length} traces, .* 0 inputs skipped`))
  // With neither a missing nor an extra reset, the expected values equal the core's effects.
  t.regex(stdout, /timer resets +compared in/)
  t.notRegex(stdout, /extra resets/)
})
