import test from 'ava'
import { hasBothVerdicts, tally } from './Tally.ts'
import type { OracleComparison } from './Task.ts'

const comparisonOf = (result: string, kind?: string, agrees = true): OracleComparison => ({
  subject: 'a trace',
  agrees,
  result,
  ...(kind === undefined ? {} : { kinds: [kind] }),
})

test('accepted and rejected traces are counted per kind', (t) => {
  const comparisons = [
    comparisonOf('conforms', 'full'),
    comparisonOf('deviates at line 3', 'partial'),
    comparisonOf('deviates at line 4', 'full'),
    comparisonOf('conforms', 'full'),
    comparisonOf('the same counts'),
  ]
  t.deepEqual(tally(comparisons), [
    { kind: 'full', accepted: 2, rejected: 1 },
    { kind: 'partial', accepted: 0, rejected: 1 },
  ])
})

test('a disagreement counts as neither accepted nor rejected', (t) => {
  t.deepEqual(tally([comparisonOf('built-in: conforms; TLC: deviates at line 3', 'full', false)]), [
    { kind: 'full', accepted: 0, rejected: 0 },
  ])
})

test('a kind has both verdicts only if some traces were accepted and some were rejected', (t) => {
  t.true(hasBothVerdicts({ kind: 'full', accepted: 2, rejected: 1 }))
  t.false(hasBothVerdicts({ kind: 'full', accepted: 2, rejected: 0 }))
  t.false(hasBothVerdicts({ kind: 'full', accepted: 0, rejected: 2 }))
})
