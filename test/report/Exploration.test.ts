import test from 'ava'
import {
  explorationToJson,
  showExploration,
  verdictOf,
  type TimedExploration,
} from '../../src/report/Exploration.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'
import type { Ending, ExplorationOutcome, TraceState, Violation } from '../../src/tla/Tla.ts'

const shown = (exploration: TimedExploration): string => sanitizeLines(showExploration(exploration))

const outcome: ExplorationOutcome = {
  module: 'Jugs',
  engine: 'builtin',
  ending: { _tag: 'Complete' },
  generated: 1234567,
  distinct: 1000,
  depth: 12,
  queued: 0,
  actions: [
    { action: 'Fill', generated: 1234000, distinct: 999 },
    { action: 'Empty', generated: 0, distinct: 0 },
  ],
}

const trace: readonly TraceState[] = [
  {
    step: undefined,
    variables: [
      ['small', '0'],
      ['b', '0'],
    ],
  },
  {
    step: { action: 'Fill', args: ['b', '5'] },
    variables: [
      ['small', '0'],
      ['b', '5'],
    ],
  },
  {
    step: { action: 'Wait', args: [] },
    variables: [
      ['small', '0'],
      ['b', '5'],
    ],
  },
]

const ended = (ending: Ending): TimedExploration => ({
  outcome: { ...outcome, ending, actions: undefined },
  seconds: 1.26,
  peakMemory: 219_400_000,
})

const violated = (violation: Violation): TimedExploration => ended({ _tag: 'Violated', violation })

test('a complete search reports per-action counts, unused actions, totals, time, and memory', (t) => {
  t.is(
    shown({ outcome, seconds: 1.26, peakMemory: 219_400_000 }),
    `Jugs: No violation found. Every reachable state was checked.

action  generated  distinct
Fill    1,234,000       999
Empty           0         0

WARNING: this action of Next never occurred: Empty

1,234,567 states generated, 1,000 distinct, depth 12 (1.3 s, peak memory 219 MB, built-in model checker)
`,
  )
})

test('a counterexample shows the full first state and then only the changed variables', (t) => {
  t.is(
    shown(violated({ kind: 'invariant', name: 'NotFour', trace })),
    `Jugs: Invariant NotFour is violated.

Shortest counterexample (3 states, showing changed variables only):

State 1: initial state
  small = 0
  b     = 0

State 2: Fill(b, 5)
  b = 5

State 3: Wait
  (nothing changed)

1,234,567 states generated, 1,000 distinct, depth 12 (1.3 s, peak memory 219 MB, built-in model checker)
`,
  )
})

test('each kind of model checking outcome has its own headline', (t) => {
  const span = { file: 'M.tla', line: 3, column: 5, endLine: 3, endColumn: 9 }
  const diagnostic = { code: 'TLA305', message: 'not a set', span }
  const firstLine = (exploration: TimedExploration): string | undefined =>
    shown(exploration).split('\n')[0]
  const named = { name: 'P', trace: [] }
  t.deepEqual(
    [
      violated({ kind: 'action property', ...named }),
      violated({ kind: 'initial predicate', ...named }),
      violated({ kind: 'temporal property', ...named, name: '', loop: { to: 0, step: undefined } }),
      violated({ kind: 'deadlock', trace: [] }),
      violated({ kind: 'assertion', diagnostic, trace: [] }),
      violated({ kind: 'assumption', diagnostic }),
      ended({ _tag: 'LimitReached', limit: '10 distinct states' }),
      ended({ _tag: 'EvaluationError', diagnostic, trace: [] }),
    ].map(firstLine),
    [
      'Jugs: Action property P is violated.',
      'Jugs: Property P is false in an initial state.',
      'Jugs: A temporal property is violated.',
      'Jugs: Deadlock: reached a state that has no successor.',
      'Jugs: An assertion failed: M.tla:3:5: not a set [TLA305].',
      'Jugs: M.tla:3:5: not a set [TLA305].',
      'Jugs: Inconclusive: reached the limit of 10 distinct states without finding a violation.',
      'Jugs: Evaluation failed: M.tla:3:5: not a set [TLA305]',
    ],
  )
})

test('an incomplete search reports the number of queued states', (t) => {
  const inconclusive: ExplorationOutcome = {
    ...outcome,
    ending: { _tag: 'LimitReached', limit: 'depth 3' },
    queued: 1200,
  }
  const text = shown({ outcome: inconclusive, seconds: 0, peakMemory: undefined })
  t.true(text.endsWith('depth 12, 1,200 still queued (0 ms, built-in model checker)\n'), text)
  t.false(text.includes('WARNING'), 'unused actions are known only after a complete search')
})

test('the explore JSON output has the verdict, the state counts, and the counterexample', (t) => {
  t.deepEqual(explorationToJson(violated({ kind: 'invariant', name: 'NotFour', trace })), {
    verdict: 'violated',
    module: 'Jugs',
    engine: 'builtin',
    violation: { kind: 'invariant', name: 'NotFour' },
    trace: [
      { variables: { small: '0', b: '0' } },
      { action: 'Fill', args: ['b', '5'], variables: { small: '0', b: '5' } },
      { action: 'Wait', args: [], variables: { small: '0', b: '5' } },
    ],
    states: { generated: 1234567, distinct: 1000, depth: 12, queued: 0 },
    seconds: 1.26,
    peakMemory: 219_400_000,
  })
  t.deepEqual(explorationToJson({ outcome, seconds: 2, peakMemory: undefined }), {
    verdict: 'holds',
    module: 'Jugs',
    engine: 'builtin',
    states: { generated: 1234567, distinct: 1000, depth: 12, queued: 0 },
    actions: outcome.actions,
    neverOccurring: ['Empty'],
    seconds: 2,
  })
})

test('each kind of model checking outcome maps to a verdict', (t) => {
  const diagnostic = { code: 'TLA305', message: 'not a set' }
  t.is(verdictOf({ _tag: 'Complete' }), 'holds')
  t.is(verdictOf({ _tag: 'Violated', violation: { kind: 'deadlock', trace: [] } }), 'violated')
  t.is(verdictOf({ _tag: 'LimitReached', limit: 'depth 3' }), 'inconclusive')
  t.is(verdictOf({ _tag: 'EvaluationError', diagnostic, trace: [] }), 'unusable')
})
