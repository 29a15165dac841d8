import test from 'ava'
import { sumReports } from '../../src/adapter/RunTotals.ts'
import { adapterResultsToJson, showAdapterResults } from '../../src/report/Adapter.ts'

const undecided = {
  options: [],
  total: sumReports([]),
  declined: [],
  ended: {
    name: 'seed 3',
    ending: {
      verdict: 'undecided',
      server: 's1',
      line: 12,
      limit: 'reached the limit of 1000 states',
    },
    asked: '{"event":{}}',
    answered: '{"state":{}}',
  },
} as const

test('an adapter run that reaches a limit is reported as inconclusive, with the event number', (t) => {
  t.deepEqual(showAdapterResults(undecided).slice(0, 3), [
    'seed 3: undecided at event 11: reached the limit of 1000 states',
    '  last request:  {"event":{}}',
    '  last response: {"state":{}}',
  ])
  t.like(adapterResultsToJson(undecided), { run: 'seed 3', verdict: 'undecided', options: [] })
})
