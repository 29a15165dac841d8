import test from 'ava'
import type { ConformResult } from '../../src/conform/conform.ts'
import type { ConformMismatch } from '../../src/conform/Mismatch.ts'
import {
  conformanceToJson,
  isPassing,
  showConformance,
  type ConformanceReport,
} from '../../src/report/Conformance.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'

const shown = (conformance: ConformanceReport, verbose = true): string =>
  sanitizeLines(showConformance(conformance, { files: new Map(), verbose }))

const result: ConformResult = {
  model: 'Small',
  complete: true,
  generated: 12,
  distinct: 3,
  depth: 2,
  transitions: { rules: 1000, network: 20 },
  disabled: 7,
  outside: 0,
  actions: [
    { action: 'Timeout', kind: 'rule', possible: true, occurred: 1000 },
    { action: 'Restart', kind: 'rule', possible: true, occurred: 0 },
  ],
  applications: 5,
  steps: { compared: 4, run: 4, labels: 9 },
}

const conformance: ConformanceReport = {
  models: [{ result, seconds: 1.5, failures: [] }],
  never: [],
  neverInRandomRuns: [],
  seconds: 1.5,
  workers: 2,
}

test('a passing conform report has a row per model, a row per action, and totals', (t) => {
  t.true(isPassing(conformance))
  t.is(
    shown(conformance),
    `\
model  verdict   states  by rules  by network  disabled  steps   time
Small  conforms       3     1,000          20         7      4  1.5 s

action   kind  occurred  in models
Timeout  rule     1,000          1
Restart  rule         0          0

The specification and the core agree on every transition.
Compared 1,000 transitions of the rules in src/raft (5 distinct rule applications).
Replayed 4 steps of the core in the specification (9 actions).
Finished in 1.5 s with 2 workers.
`,
  )
})

test('a conform report for several models has a totals row', (t) => {
  const two = { ...conformance, models: [...conformance.models, ...conformance.models] }
  t.regex(shown(two), /\nall +6 +2,000 +40 +14 +8 +1\.5 s\n/)
})

test('bug 48: conform fails if a model has a failure or an action never occurs', (t) => {
  const failing: ConformanceReport = {
    ...conformance,
    models: [{ result, seconds: 1, failures: ['depth: 2, expected 3'] }],
    never: ['Restart'],
  }
  t.false(isPassing(failing))
  const text = shown(failing)
  t.regex(text, /\nSmall +FAILS /)
  t.true(text.includes('\nSmall: depth: 2, expected 3\n'))
  t.true(text.includes('\nvacuous: Restart never occurs in any model\n'))
  t.regex(text, /\nFAILED: could not show that the specification and the core agree\.\n/)
})

const difference: ConformMismatch = { what: 'the initial states differ', steps: [] }

test('a mismatch hides the other failures of its model', (t) => {
  const differing: ConformanceReport = {
    ...conformance,
    models: [{ result: { ...result, difference }, seconds: 1, failures: ['hidden failure'] }],
  }
  const text = shown(differing)
  t.regex(text, /\nSmall +DEVIATES /)
  t.regex(shown(differing, false), /^Mismatch: the initial states differ\n/)
  t.false(text.includes('hidden failure'))
})

test('the conform JSON output has an overall verdict and the counts for each model', (t) => {
  t.like(conformanceToJson(conformance), {
    verdict: 'conforms',
    workers: 2,
    models: [{ model: 'Small', distinct: 3 }],
  })
  t.is(conformanceToJson({ ...conformance, never: ['Restart'] }).verdict, 'failed')
  const models = [{ result: { ...result, difference }, seconds: 1, failures: [] }]
  t.is(conformanceToJson({ ...conformance, models }).verdict, 'deviates')
})
