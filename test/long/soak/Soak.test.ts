import test from 'ava'
import { simulateArguments } from './Soak.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

const optionsOf = (seed: number): readonly string[] =>
  simulateArguments(seed, 100).at(-1)?.split(',') ?? []

test('the simulation arguments are determined by the seed', (t) => {
  t.deepEqual(simulateArguments(7, 100), simulateArguments(7, 100))
  t.notDeepEqual(simulateArguments(7, 100), simulateArguments(8, 100))
})

test('the first 100 seeds cover every option and never combine two membership change protocols', (t) => {
  const all = Array.from({ length: 100 }, (_, k) => optionsOf(k + 1))
  t.deepEqual(
    OPTIONS.filter((name) => !all.some((options) => options.includes(name))),
    [],
    'add these options to a list in test/long/soak/Soak.ts',
  )
  for (const options of all)
    t.false(options.includes('JointConsensus') && options.includes('SingleServerChanges'))
})
