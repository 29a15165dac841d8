import test from 'ava'
import { tryConjuncts } from '../../../src/tla/explain/Conjuncts.ts'
import { compileSource } from '../compile/compileModel.ts'

const spec = `---- MODULE Votes ----
EXTENDS Naturals
VARIABLES term, votes
Init == term = [i \\in 1..2 |-> 0] /\\ votes = {}
IsLater(i, t) == /\\ t > 0
                 /\\ t > term[i]
Vote(i, t) ==
  LET voted == i \\in votes IN
  /\\ ~voted
  /\\ IsLater(i, t)
  /\\ votes' = votes \\union {i}
  /\\ term' = [term EXCEPT ![i] = t]
Next == \\E i, t \\in 1..2 : Vote(i, t)
====`

const compiled = compileSource('Votes', spec, 'INIT Init\nNEXT Next\n')

/** Evaluates each conjunct of Vote(1, term) in a state where server 1 is in term 1. */
const tried = async (term: number) => {
  const m = await compiled
  const state = [m.interner.sequence([1, 0]), m.interner.emptySet]
  return tryConjuncts(m, 'Vote', [1, term], state)
}

test('every conjunct of an enabled action holds', async (t) => {
  const conjuncts = await tried(2)
  t.deepEqual(
    conjuncts.map(({ text, holds, because }) => [text, holds, because.length]),
    [
      ['~voted', true, 0],
      ['IsLater(i, t)', true, 0],
      ["votes' = votes \\union {i}", true, 0],
      ["term' = [term EXCEPT ![i] = t]", true, 0],
    ],
  )
  const values = conjuncts[3]?.values.map(({ text, shown }) => [text, shown])
  t.deepEqual(values, [
    ["term'", '<<2, 0>>'],
    ['term', '<<1, 0>>'],
    ['i', '1'],
    ['t', '2'],
  ])
})

test('a false conjunct reports its false subformula, and later conjuncts are still evaluated', async (t) => {
  const conjuncts = await tried(1)
  t.deepEqual(
    conjuncts.map(({ holds }) => holds),
    [true, false, true, true],
  )
  const because = conjuncts[1]?.because.map(({ text, span }) => [text, span.line])
  t.deepEqual(because, [['t > term[i]', 6]])
})
