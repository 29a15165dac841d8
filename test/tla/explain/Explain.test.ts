import test from 'ava'
import { explainDisabled } from '../../../src/tla/explain/Explain.ts'
import type { ExplainedConjunct } from '../../../src/tla/explain/Explain.ts'
import { compileSource } from '../compile/compileModel.ts'

const spec = `---- MODULE Votes ----
EXTENDS Naturals
VARIABLES term, votes
Init == term = [i \\in 1..2 |-> 0] /\\ votes = {}
Enough(n) == LET half == 1 IN \\E k \\in 1..3 : k > half /\\ k <= n \\* more than half
Vote(i, t) ==
  /\\ i \\notin votes
  /\\ \\/ term[i] < t
     \\/ /\\ term[i] = t
        /\\ Enough(0)
  /\\ IF t > 5 THEN FALSE ELSE TRUE
  /\\ votes' = votes \\union {i}
  /\\ term' = [term EXCEPT ![i] = t]
Next == \\E i, t \\in 1..2 : Vote(i, t)
====`

const compiled = compileSource('Votes', spec, 'INIT Init\nNEXT Next\n')

const brief = ({ text, span, values }: ExplainedConjunct): readonly unknown[] => [
  text,
  span.line,
  Object.fromEntries(values.map((value) => [value.text, value.shown])),
]

test('explainDisabled reports the first false conjunct with its location and values', async (t) => {
  const m = await compiled
  const { interner } = m
  const state = [interner.sequence([0, 0]), interner.set([1])]
  const why = explainDisabled(m, 'Vote', [1, 1], state)
  t.deepEqual(why && brief(why.conjunct), ['i \\notin votes', 7, { i: '1', votes: '{1}' }])
  t.deepEqual(why?.others, [])
})

test('explainDisabled reports the branch with the most progress first, then the others', async (t) => {
  const m = await compiled
  const { interner } = m
  const why = explainDisabled(m, 'Vote', [1, 2], [interner.sequence([2, 0]), interner.emptySet])
  t.deepEqual(why && brief(why.conjunct), ['k <= n', 5, { k: '2', n: '0' }])
  const others = why?.others.map(({ text }) => text)
  t.deepEqual(others, ['k <= n', 'k > half', 'term[i] < t'])
})

test('explainDisabled follows the IF branch that the condition selects', async (t) => {
  const m = await compiled
  const why = explainDisabled(m, 'Vote', [1, 6], [m.interner.sequence([2, 0]), m.interner.emptySet])
  t.is(why?.conjunct.text, 'FALSE')
  t.is(why?.conjunct.span.line, 11)
})

test('explainDisabled returns undefined for an enabled action', async (t) => {
  const m = await compiled
  t.is(
    explainDisabled(m, 'Vote', [1, 2], [m.interner.sequence([0, 0]), m.interner.emptySet]),
    undefined,
  )
})

/**
 * One action per syntactic form. With x = 1 and y = 2, only the actions named `Free...` are
 * enabled.
 */
const forms = `---- MODULE Forms ----
EXTENDS Integers, Sequences
VARIABLES x, y
vars == <<x, y>>
Init == x = 1 /\\ y = 2
Empty == \\E k \\in {} : x' = k
Pattern == \\E <<a, b>> \\in {<<3, 4>>} : a > b /\\ x' = a
Every == \\A k \\in {0, 1, 2} : k < y
Implied == x = 1 => y = 1
Chosen == CASE x = 2 -> y = 2 [] x = 1 -> y = 3 [] OTHER -> TRUE
NoGuard == CASE x = 2 -> TRUE
Otherwise == CASE x = 2 -> TRUE [] OTHER -> y = 4
NoElement == x' \\in {}
Twice == x' = 2 /\\ x' = 3
Kept == x' = 5 /\\ UNCHANGED vars
KeptOne == x' = 5 /\\ UNCHANGED x
KeptSum == x' = 5 /\\ y' = y /\\ UNCHANGED (x + y)
IllTyped == x = 1 /\\ y[1] = 2
Either == (x = 3 /\\ y = 2) \\/ (x = 1 /\\ y = 7)
RECURSIVE Down(_)
Down(k) == IF k = 0 THEN FALSE ELSE Down(k - 1)
Recursive == Down(2)
FreeAll == \\A k \\in {} : FALSE
FreeImplied == x = 2 => FALSE
FreeKept == x' = 1 /\\ UNCHANGED <<x, y>>
FreeOption == x' \\in {1, 2} /\\ x' = 2 /\\ y' = y
Next == FreeOption
====`

const expectedOfForms: readonly (readonly [string, string, number])[] = [
  ['Empty', "\\E k \\in {} : x' = k", 6],
  ['Pattern', 'a > b', 7],
  ['Every', 'k < y', 8],
  ['Implied', 'y = 1', 9],
  ['Chosen', 'y = 3', 10],
  ['NoGuard', 'CASE x = 2 -> TRUE', 11],
  ['Otherwise', 'y = 4', 12],
  ['NoElement', "x' \\in {}", 13],
  ['Twice', "x' = 3", 14],
  ['Kept', 'x', 4],
  ['KeptOne', 'x', 16],
  ['KeptSum', 'x + y', 17],
  ['IllTyped', 'y[1] = 2', 18],
  ['Either', 'y = 7', 19],
  ['Recursive', 'Down(2)', 22],
]

for (const [action, text, line] of expectedOfForms) {
  test(`action ${action} is reported as disabled by ${text}`, async (t) => {
    const m = await compileSource('Forms', forms, 'INIT Init\nNEXT Next\n')
    const why = explainDisabled(m, action, [], [1, 2])
    t.deepEqual([why?.conjunct.text, why?.conjunct.span.line], [text, line])
  })
}

test('explainDisabled reports the error message of a conjunct that cannot be evaluated', async (t) => {
  const m = await compileSource('Forms', forms, 'INIT Init\nNEXT Next\n')
  t.regex(explainDisabled(m, 'IllTyped', [], [1, 2])?.conjunct.error ?? '', /expected a function/)
  t.regex(explainDisabled(m, 'NoGuard', [], [1, 2])?.conjunct.error ?? '', /no CASE guard is TRUE/)
})

for (const action of ['FreeAll', 'FreeImplied', 'FreeKept', 'FreeOption']) {
  test(`action ${action} is reported as enabled`, async (t) => {
    const m = await compileSource('Forms', forms, 'INIT Init\nNEXT Next\n')
    t.is(explainDisabled(m, action, [], [1, 2]), undefined)
  })
}
