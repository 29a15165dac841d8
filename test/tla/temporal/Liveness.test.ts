/**
 * Tests the parts of liveness checking that the generated formulas do not cover: definitions,
 * instances, views and errors.
 */
import test from 'ava'
import type { ExploreOptions } from '../../../src/tla/Tla.ts'
import { exploreModules } from '../exploreModules.ts'
import { moduleM } from '../Support.ts'

const { raw } = String

const RING = raw`EXTENDS Naturals
VARIABLE x
vars == <<x>>
Go(k) == x = k /\ x' = (k + 1) % 3
Next == \E k \in 0..2 : Go(k)
Idle == x = 0 /\ [][Next]_x
Spec == Idle /\ \A k \in 0..2 : WF_x(Go(k))
Can(k) == ENABLED (Next /\ x' = k)
Often(F) == []<>F
Both(F, G) == F /\ G
After(e) == e'
Then(e) == After(e)
RECURSIVE Visits(_)
Visits(k) == IF k = 0 THEN TRUE ELSE <>(x = k /\ Visits(k - 1))
I(e) == INSTANCE Bit WITH b <- e, c <- 0
Same == INSTANCE Bit WITH b <- x, c <- x`

const Bit = raw`---- MODULE Bit ----
VARIABLES b, c
Flip == b' = ~b /\ UNCHANGED c
Spec == [][Flip]_b /\ WF_<<b, c>>(Flip)
MayDiffer == ENABLED (b' = 0 /\ c' = 1)
====`

/**
 * Checks the property P. Returns a lasso in the form `0 (1 2)`, with the loop in parentheses, or
 * else the reason that the search stopped followed by the states of any counterexample.
 */
const checkProperty = (
  lines: string,
  config = 'SPECIFICATION Spec',
  options?: ExploreOptions,
): string => {
  const { outcome, states } = exploreModules(
    { M: moduleM(`${RING}\n${lines}`), Bit },
    `${config} PROPERTY P`,
    options,
  )
  const { ending } = outcome
  const run = (states.flat() as number[]).map(String)
  if (ending._tag !== 'Violated' || !('loop' in ending.violation))
    return [ending._tag, ...run].join(' ')
  const { to } = ending.violation.loop
  return [...run.slice(0, to), `(${run.slice(to).join(' ')})`].join(' ')
}

const properties = [
  ['Often(x = 2)', 'Complete'],
  ['Both(Often(x = 2), <>[](x = 2))', '(0 1 2)'],
  ['LET top == 2 F == <>(x = top) IN []F', 'Complete'],
  ['Visits(2)', 'Complete'],
  ['Visits(3)', '(0 1 2)'],
  ['(<>(x = 3)) <=> (<>(x = 4))', 'Complete'],
  ['(<>(x = 3)) <=> (<>(x = 1))', '(0 1 2)'],
  [raw`\A <<a, b>> \in {<<0, 2>>, <<3, 4>>} : x = a ~> x = b`, 'Complete'],
  [raw`\A k \in 0..1 : k > 0 => <>(x = 1 \div k)`, 'Complete'],
  ['[](x = 1 => <><<Go(0)>>_x)', 'Complete'],
  ['[](Can((x + 1) % 3) /\\ ~Can(x))', 'Complete'],
  ['[](~Can(2))', 'Violated 0 1'],
  [raw`[][Can(0)' <=> x = 1]_x`, 'Complete'],
  [raw`[][LET up == x' > x IN (up \/ x = 2) /\ ~ENABLED (x' = 0 /\ up = TRUE)]_x`, 'Complete'],
  [raw`[](ENABLED (Next \/ x' = 1 \div 0))`, 'Complete'],
  ["[][Then(x) = x']_x", 'Complete'],
  ['WF_vars(x = 0)', 'EvaluationError 0'],
  ['I(x = 1)!Spec', 'Complete'],
  // `x = 3` is always false, so Flip is never taken, although it is enabled in module Bit.
  ['I(x = 3)!Spec', '(0 1 2)'],
  ['[](Same!MayDiffer)', 'Complete'],
  [raw`<>(4 \div (2 - x) = 0)`, 'EvaluationError 0 1 2'],
] as const

for (const [property, expected] of properties)
  test(`checking ${property} on a fair counter modulo 3 gives ${expected}`, (t) => {
    for (const memo of [true, false])
      t.is(checkProperty(`P == ${property}`, undefined, { memo }), expected)
  })

test('without fairness, a behavior may stutter forever in any state', (t) => {
  t.is(checkProperty('P == x = 1 ~> x = 2', 'SPECIFICATION Idle'), '0 (1)')
})

test('ENABLED can be used as the guard of an action', (t) => {
  const lines = raw`S == x = 0 /\ [][Go(0) \/ (~ENABLED Go(0) /\ x' = 7)]_x P == [](x < 7)`
  t.is(checkProperty(lines, 'SPECIFICATION S'), 'Violated 0 1 7')
})

test('with a VIEW, properties and lassos use the real steps of the specification', (t) => {
  const lines = raw`Up == x' = x + 1 S == x = 0 /\ [][Up]_x /\ WF_x(Up) V == x % 2`
  const config = 'SPECIFICATION S VIEW V'
  t.is(checkProperty(`${lines} P == <>[][Up]_x`, config), 'Complete')
  t.is(checkProperty(`${lines} P == <>[](V = 0)`, config), '(0 1)')
})

test('reaching a limit during liveness checking makes the result inconclusive', (t) => {
  let generated = (): number => 0
  const options: ExploreOptions = {
    progress: (now) => (generated = () => now().generated),
    limits: { reached: () => (generated() === 4 ? 'time' : undefined) },
  }
  t.is(checkProperty('P == Often(x = 2)', undefined, options), 'LimitReached')
})

for (const property of [raw`\A k \in {x} : <>(x = k)`, 'Idle -+-> Spec', 'CASE TRUE -> Spec'])
  test(`the unsupported temporal formula ${property} is rejected`, (t) => {
    t.throws(() => checkProperty(`P == ${property}`), {
      message: /^TLA401 .* a temporal formula of this form/,
    })
  })
