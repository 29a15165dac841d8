import test from 'ava'
import type { RunReport } from '../../src/adapter/AdapterRun.ts'
import { sumReports } from '../../src/adapter/RunTotals.ts'
import { createTally } from '../../src/check/ConformanceResult.ts'
import {
  type AdapterResults,
  adapterResultsToJson,
  showAdapterResults,
} from '../../src/report/Adapter.ts'
import { createMonitor } from '../../src/safety/Monitor.ts'
import type { TraceHeader } from '../../src/trace/RaftTrace.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
const stop = {
  server: 's1',
  line: 12,
  reason: 'reached the limit of 1000 states',
  remedy: 'log more fields',
}

const report: RunReport = {
  ...{ driven: 11, refused: 0, lost: 0, leftOut: 0, verdict: 'inconclusive' },
  safety: createMonitor(header, 'real-time', () => ({ file: 'trace', line: 1 })).finish(),
  conformance: { ...createTally(header).result(), conformance: 'inconclusive', stop },
}

const results: AdapterResults = {
  ...{ verdict: 'inconclusive', safety: 'inconclusive', policy: {}, options: [], declined: [] },
  total: sumReports([report]),
  ended: {
    ...{ name: 'seed 3', ending: { kind: 'checked' }, report, lines: [] },
    request: '{"event":{}}',
    response: '{"state":{}}',
  },
}

test('an adapter run that reaches a limit is reported as inconclusive, with the line number', (t) => {
  t.deepEqual(showAdapterResults(results).slice(0, 6), [
    'seed 3, line 12: conformance: inconclusive',
    '  The search stopped at trace:12: reached the limit of 1000 states.',
    '  Next: log more fields.',
    '  Line numbers refer to the trace that --save writes.',
    '  last request:  {"event":{}}',
    '  last response: {"state":{}}',
  ])
  t.like(adapterResultsToJson(results), {
    verdict: 'inconclusive',
    conformance: 'inconclusive',
    stop,
    failure: { run: 'seed 3' },
  })
})
