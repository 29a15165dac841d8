import test from 'ava'
import { ACTIONS, TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { FAULTS, falseAssurancesOf, faultyRun } from './adversary/faults.ts'
import { thin } from './adversary/thin.ts'
import { alarmsOf, correctRun, monitorTrace } from './adversary/verdicts.ts'

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, k) => k)

test('correct runs cause no damage and no violation, whether full or thinned', (t) => {
  t.deepEqual(
    seeds(100).flatMap((seed) => alarmsOf(seed, 5)),
    [],
  )
})

test('a seed determines the run and its thinning', (t) => {
  t.deepEqual(thin(correctRun(1), 2), thin(correctRun(1), 2))
})

test('full and thinned traces are valid raft-traces', (t) => {
  for (const seed of seeds(20)) {
    const run = correctRun(seed)
    for (const { header, lines } of [run, thin(run, seed)]) {
      t.true(TraceHeader.is(header), `seed ${seed}`)
      t.is(
        lines.find((line): boolean => !TraceLine.is(line)),
        undefined,
      )
    }
  }
})

test('correct runs exercise every feature, and the monitor checks every applicable rule', (t) => {
  const runs = seeds(80).map(correctRun)
  const lines = runs.flatMap((run) => run.lines)
  const inputs = ACTIONS.filter((name) => name.startsWith('Handle') && !name.includes('TimeoutNow'))
  const others = ['Restart', 'TakeSnapshot', 'AddServer', 'RemoveServer', 'ChangeConfiguration']
  const situations: Record<string, (line: TraceLine) => boolean | undefined> = {
    ...Object.fromEntries(
      [...inputs, ...others].map((name) => [name, ({ action }: TraceLine) => action === name]),
    ),
    'no-op entry': ({ message }) => message?.entries?.some(({ value }) => value === null),
    'rejected entries': ({ message }) => message?.success === false,
    'denied vote': ({ message }) => message?.voteGranted === false,
    'stale message': ({ message, state }) =>
      (message?.term ?? Infinity) < (state?.currentTerm ?? 0),
    'joint configuration': ({ state }) => (state?.configuration?.newVoters?.length ?? 0) > 0,
    'served read': ({ reads }) => reads?.served !== undefined,
  }
  for (const [name, occurs] of Object.entries(situations))
    t.true(lines.filter(occurs).length >= 10, name)

  const results = runs.map(monitorTrace)
  for (const { safety } of results) t.is(safety, 'no violation found')
  const checked = new Set(
    results.flatMap(({ rules }) =>
      Object.entries(rules).flatMap(([rule, { held }]) => (held > 0 ? [rule] : [])),
    ),
  )
  // The adversary writes to disk synchronously, so it does not log durableIndex.
  t.deepEqual(
    Object.keys(results[0]?.rules ?? {}).filter((rule) => !checked.has(rule)),
    ['AcknowledgedEntriesDurable'],
  )
})

for (const [bug, { seed, reported }] of FAULTS)
  test(`the bug ${bug} causes damage, and the monitor reports ${reported}`, (t) => {
    const run = faultyRun(bug, seed)
    t.not(run.damage, undefined)
    const rules = monitorTrace(run).violations.map(({ rule }) => rule)
    t.true(rules.includes(reported), `the monitor reported [${rules.join(', ')}]`)
  })

for (const [bug, { seed }] of FAULTS)
  test(`no thinned trace of the bug ${bug} reports the broken rule as checked`, (t) => {
    t.deepEqual(falseAssurancesOf(bug, seed, 30), [])
  })
