import test from 'ava'
import { totalOf } from '../../src/adapter/Total.ts'
import { drivenToJson, showDriven } from '../../src/report/Adapter.ts'

const undecided = {
  options: [],
  total: totalOf([]),
  declined: [],
  ended: {
    name: 'seed 3',
    ending: { verdict: 'undecided', server: 's1', line: 12, limit: '1000 states of one server' },
    asked: '{"event":{}}',
    answered: '{"state":{}}',
  },
} as const

test('a run in which a limit was reached is undecided, at its event', (t) => {
  t.deepEqual(showDriven(undecided).slice(0, 3), [
    'seed 3: undecided at event 11, the limit of 1000 states of one server was reached',
    '  asked:    {"event":{}}',
    '  answered: {"state":{}}',
  ])
  t.like(drivenToJson(undecided), { run: 'seed 3', verdict: 'undecided', options: [] })
})
