import test from 'ava'
import { SAFETY_RULE_NAMES } from '../../src/safety/Rules.ts'
import { ACTIONS, TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { nightlyOr, slowTest, sweep, sweepSize } from '../Sweep.ts'
import { CLIENT_RULES } from './adversary/Clients.ts'
import { FAULTS, falseAssurancesOf, faultyRun } from './adversary/Faults.ts'
import { BUGS } from './adversary/Switches.ts'
import { thin } from './adversary/thin.ts'
import { alarmsOf, correctRun, monitorTrace } from './adversary/Verdicts.ts'

const seeds = (count: number): readonly number[] => Array.from({ length: count }, (_, k) => k)

test('correct runs break no rule and cause no violation, whether full or thinned', (t) => {
  t.deepEqual(
    seeds(sweepSize(nightlyOr(100, 25), 6)).flatMap((seed) => alarmsOf(seed, 5)),
    [],
  )
})

test('a seed determines the run and its thinning', (t) => {
  t.deepEqual(thin(correctRun(1), 2), thin(correctRun(1), 2))
})

test('full and thinned traces are valid raft-traces', (t) => {
  for (const seed of seeds(sweepSize(20, 2))) {
    const run = correctRun(seed)
    for (const { header, lines } of [run, thin(run, seed), thin(run.clients, seed)]) {
      t.true(TraceHeader.is(header), `seed ${seed}`)
      t.is(
        lines.find((line): boolean => !TraceLine.is(line)),
        undefined,
      )
    }
  }
})

slowTest(
  'correct runs exercise every feature, and the monitor fully checks every exercised rule',
  (t) => {
    const runs = seeds(80).map(correctRun)
    const lines = runs.flatMap((run) => run.lines)
    const inputs = ACTIONS.filter(
      (name) => name.startsWith('Handle') && !name.includes('TimeoutNow'),
    )
    const others = [
      'Restart',
      'TakeSnapshot',
      'AddServer',
      'RemoveServer',
      'ChangeConfiguration',
      'CompleteWrite',
      'ServeLeaseRead',
    ]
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
      'second snapshot chunk': ({ message }) => message?.offset === 1,
      'read on a follower': ({ reads, state }) => reads !== undefined && state?.role === 'Follower',
      'served read': ({ reads }) => (reads?.served?.length ?? 0) > 0,
    }
    for (const [name, occurs] of Object.entries(situations))
      t.true(lines.filter(occurs).length >= 10, name)

    const results = runs.map(monitorTrace)
    for (const [seed, result] of results.entries())
      t.deepEqual([result.safety, ...result.gaps], ['no violation found'], `seed ${seed}`)
    results.push(...runs.map(({ clients }) => monitorTrace(clients)))
    const checked = new Set(
      results.flatMap(({ rules }) =>
        Object.entries(rules).flatMap(([rule, { held }]) => (held > 0 ? [rule] : [])),
      ),
    )
    t.deepEqual(
      SAFETY_RULE_NAMES.filter((rule) => !checked.has(rule)),
      [],
    )
  },
)

test('three bugs break each rule, including across a restart and across a reelection', (t) => {
  for (const rule of SAFETY_RULE_NAMES.filter(
    (name) => !CLIENT_RULES.some((each) => each === name),
  )) {
    const ways = FAULTS.filter((fault) => fault.rule === rule)
    t.true(new Set(ways.map(({ bug }) => bug)).size >= 3, rule)
    t.is(new Set(ways.map(({ span }) => span)).size, 3, rule)
  }
  t.deepEqual(
    Object.keys(BUGS).filter((name) => !FAULTS.some(({ bug }) => bug === name)),
    [],
  )
})

for (const { rule, span, bug, seed } of sweep(FAULTS, 12))
  test(`the bug ${bug} breaks ${rule}, and no trace passes with that rule checked`, (t) => {
    const run = faultyRun(bug, seed, (broken) => broken === rule)
    t.true(span === 'other' ? run.broken.has(rule) : run.broken.get(rule)?.[span], 'the oracle')
    t.is(monitorTrace(run).safety, 'violates')
    t.deepEqual(falseAssurancesOf(run, seed, 10), [])
  })
