/** Tests that a violation lists the declarations that it depends on. */
import test from 'ava'
import type { SafetyViolation, TraceAssumption } from '../../src/safety/SafetyResult.ts'
import type { Completeness, TraceHeader } from '../../src/trace/RaftTrace.ts'
import { sweep } from '../Sweep.ts'
import { FAULTS, faultyRun } from './adversary/Faults.ts'
import { thin } from './adversary/thin.ts'
import { monitorTrace } from './adversary/Verdicts.ts'
import { candidate, follower, grantVote, leader, monitorLines } from './ScriptedTraces.ts'

const DECLARED = { complete: ['changes', 'steps', 'received'], order: 'real-time' } as const

/** Returns the header without any declaration that the violation does not list. */
const weaken = (header: TraceHeader, { assumptions }: SafetyViolation): TraceHeader => {
  const lists = (name: TraceAssumption | Completeness): boolean =>
    assumptions.some((each) => each === name)
  return {
    ...header,
    complete: (header.complete ?? []).filter(lists),
    order: (['real-time', 'causal'] as const).find(lists) ?? 'per-server',
    membership: (['fixed', 'on-append'] as const).find(lists) ?? 'on-apply',
    mayLoseLines: !lists('no-lost-lines'),
  }
}

for (const { rule, bug, seed } of sweep(
  FAULTS.filter(({ span }) => span !== 'other'),
  8,
))
  test(`violations need only the listed declarations when ${bug} breaks ${rule}`, (t) => {
    const run = faultyRun(bug, seed, (broken) => broken === rule)
    for (const [k, { header, lines }] of [
      run,
      ...Array.from({ length: 4 }, (_, n) => thin(run, n)),
    ].entries())
      for (const violation of monitorTrace({ header, lines }).violations) {
        const { rules } = monitorTrace({ header: weaken(header, violation), lines })
        t.is(rules[violation.rule].status, 'violated', `trace ${k}: ${JSON.stringify(violation)}`)
      }
  })

test('two lines that show two leaders depend on no declaration', (t) => {
  const { violations } = monitorLines([leader('s1', 1, []), leader('s2', 1, [])], DECLARED)
  t.like(violations[0], { rule: 'ElectionSafety', assumptions: [] })
})

test('a leader whose term is on an earlier line depends on the lines between', (t) => {
  const lines = [
    leader('s1', 1, []),
    candidate('s2', 1, []),
    { server: 's2', state: { role: 'Leader' } },
  ] as const
  t.like(monitorLines(lines, DECLARED).violations[0], {
    rule: 'ElectionSafety',
    assumptions: ['no-lost-lines', 'changes'],
  })
})

test('a missing quorum depends only on the declarations that exclude the other voters', (t) => {
  const assumptionsWith = (...voters: readonly string[]) =>
    monitorLines(
      [
        ...voters.map((id) => grantVote(follower(id, 1, []), 's2')),
        ...voters.map((id) => ({ ...candidate(id, 2, []), action: 'Timeout' as const })),
        leader('s1', 1, []),
      ],
      { complete: ['steps', 'received'] },
    ).violations.map(({ assumptions }) => assumptions)
  t.deepEqual(assumptionsWith('s2', 's3'), [['no-lost-lines', 'fixed']])
  t.deepEqual(assumptionsWith('s2'), [['no-lost-lines', 'steps', 'causal', 'fixed']])
})
