import test from 'ava'
import { argumentsOf } from './Soak.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

const optionsOf = (seed: number): readonly string[] =>
  argumentsOf(seed, 100).at(-1)?.split(',') ?? []

test('a seed gives the same arguments each time', (t) => {
  t.deepEqual(argumentsOf(7, 100), argumentsOf(7, 100))
  t.notDeepEqual(argumentsOf(7, 100), argumentsOf(8, 100))
})

test('every option comes in some of a hundred seeds, and never two ways to change the members', (t) => {
  const all = Array.from({ length: 100 }, (_, k) => optionsOf(k + 1))
  t.deepEqual(
    OPTIONS.filter((name) => !all.some((options) => options.includes(name))),
    [],
  )
  for (const options of all)
    t.false(options.includes('JointConsensus') && options.includes('SingleServerChanges'))
})
