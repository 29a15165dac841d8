import test from 'ava'
import { knowsBothVerdicts, tally } from './Tally.ts'
import type { Judgement } from './Task.ts'

const judged = (answer: string, kind?: string, agrees = true): Judgement => ({
  ...{ subject: 'a trace', agrees, answer },
  ...(kind === undefined ? {} : { kinds: [kind] }),
})

test('of each kind of trace it is counted how many are accepted and how many refused', (t) => {
  const judgements = [
    judged('conforms', 'whole'),
    judged('diverges at line 3', 'cut'),
    judged('diverges at line 4', 'whole'),
    judged('conforms', 'whole'),
    judged('the same counts'),
  ]
  t.deepEqual(tally(judgements), [
    { kind: 'whole', accepted: 2, refused: 1 },
    { kind: 'cut', accepted: 0, refused: 1 },
  ])
})

test('on what the judges disagree counts for no verdict', (t) => {
  t.deepEqual(tally([judged('built-in: conforms; TLC: diverges at line 3', 'whole', false)]), [
    { kind: 'whole', accepted: 0, refused: 0 },
  ])
})

test('a kind of which only one verdict is known shows nothing of the judge', (t) => {
  t.true(knowsBothVerdicts({ kind: 'whole', accepted: 2, refused: 1 }))
  t.false(knowsBothVerdicts({ kind: 'whole', accepted: 2, refused: 0 }))
  t.false(knowsBothVerdicts({ kind: 'whole', accepted: 0, refused: 2 }))
})
