import test from 'ava'
import { traceText } from '../../src/cli/generate/Output.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { isFullRun, sweepSize } from '../Sweep.ts'
import { assertFlawless } from './assertFlawless.ts'
import { actionsMissingFrom, RUNS_FOR_EVERY_ACTION, tracesWithAllOptions } from './RandomTraces.ts'

test('random traces with every option pass a strict check without logging gaps', async (t) => {
  const traces = await tracesWithAllOptions(sweepSize(RUNS_FOR_EVERY_ACTION, 1))
  const used = new Set(traces.flatMap(({ header }) => header.options ?? []))
  t.deepEqual(
    OPTIONS.filter((name) => !used.has(name)),
    [],
    'add these options to a cluster in test/generate/RandomTraces.ts',
  )
  if (isFullRun) t.deepEqual(actionsMissingFrom(traces), [])
  for (const { header, lines } of traces)
    for (const length of isFullRun ? [1, 25, lines.length] : [lines.length])
      await assertFlawless(t, traceText({ header, lines: lines.slice(0, length) }))
})
