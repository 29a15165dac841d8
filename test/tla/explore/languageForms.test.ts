/** Model checks less common forms of TLA+, and the documented differences from TLC. */
import test from 'ava'
import type { ExplorationOutcome } from '../../../src/tla/Tla.ts'
import { exploreModules } from '../exploreModules.ts'
import { errorOf, load, moduleM } from '../Support.ts'

/** Returns a module in which n counts modulo 3, followed by `lines` starting on line 6. */
const counter = (lines: string) => ({
  M: moduleM(`EXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = (n + 1) % 3\n${lines}`),
})

/** Returns the number of states of a complete search, or else the reason that it stopped. */
const summary = ({ ending, distinct }: ExplorationOutcome): string | number => {
  if (ending._tag === 'Violated') return ending.violation.kind
  return ending._tag === 'Complete' ? distinct : ending._tag
}

const behavior = 'INIT Init NEXT Next'
const invariant = `${behavior} INVARIANT Inv`
const safety = 'SPECIFICATION Spec'
const liveness = `${safety} PROPERTY Live`
const live = 'Live == <>(n = 2)\n'
const parity = `RECURSIVE Odd(_)
Even(k) == k = 0 \\/ Odd(k - 1)
Odd(k) == k > 0 /\\ Even(k - 1)`

const cases: readonly (readonly [string, string, string, string | number])[] = [
  ['ENABLED of a parameter', 'Can(A) == ENABLED A\nInv == Can(Next)', invariant, 3],
  [
    'ENABLED of a parameter that is not always enabled',
    'Can(A) == ENABLED A\nInv == Can(n < 2 /\\ Next)',
    invariant,
    'invariant',
  ],
  [
    'ENABLED of a parameter, through a LET and another operator',
    'Can(A) == LET B == A IN ENABLED B\nOnly(A, k) == Can(A) <=> n < k\nInv == Only(n < 2 /\\ Next, 2)',
    invariant,
    3,
  ],
  [
    'ENABLED of an operator parameter',
    "Can(A(_)) == ENABLED A(2)\nUp(k) == n < k /\\ n' = k\nInv == Can(Up) <=> n < 2",
    invariant,
    3,
  ],
  [
    'ENABLED of a parameter as a guard',
    "Can(A) == ENABLED A\nStep == IF Can(n < 1 /\\ Next) THEN Next ELSE n' = 0",
    'INIT Init NEXT Step',
    2,
  ],
  [
    'mutual recursion with one RECURSIVE operator',
    `${parity}\nASSUME Even(4) /\\ ~Even(3)\nInv == Even(n) <=> n # 1`,
    invariant,
    3,
  ],
  [
    'mutual recursion in a LET that uses an outer name',
    `Is(base) == LET RECURSIVE Odd(_)
                Even(k) == k = base \\/ Odd(k - 1)
                Odd(k) == k > base /\\ Even(k - 1)
            IN Even(n + 5)
Inv == Is(5) <=> n # 1`,
    invariant,
    3,
  ],
  [
    'mutual recursion between actions',
    `RECURSIVE Below(_)
UpTo(k) == n' = k \\/ Below(k)
Below(k) == k > 0 /\\ UpTo(k - 1)
Step == Below(4)`,
    'INIT Init NEXT Step',
    4,
  ],
  ['a SPECIFICATION inside a LET', 'Spec == LET v == n IN Init /\\ [][Next]_v', safety, 3],
  [
    'a SPECIFICATION whose parts use the definitions of a LET',
    `${live}Spec == LET k == 4
            Step == n' = (n + 1) % k
            Fair == WF_n(Step)
        IN n = k - 1 /\\ [][Step]_n /\\ Fair`,
    liveness,
    4,
  ],
  [
    'a SPECIFICATION with parameters',
    "From(k, m) == n = k /\\ [][n' = (n + 1) % m]_n\nSpec == From(7, 4)",
    safety,
    5,
  ],
  [
    'a SPECIFICATION whose parts are arguments',
    `${live}Make(I, A, F) == I /\\ [][A]_n /\\ F\nSpec == Make(Init, Next, WF_n(Next))`,
    liveness,
    3,
  ],
  [
    'fairness under a true condition',
    `${live}Spec == Init /\\ [][Next]_n /\\ IF 1 > 0 THEN WF_n(Next) ELSE TRUE`,
    liveness,
    3,
  ],
  [
    'fairness under a false condition',
    `${live}Spec == Init /\\ [][Next]_n /\\ IF 1 < 0 THEN WF_n(Next) ELSE TRUE`,
    liveness,
    'temporal property',
  ],
  [
    'recursively defined fairness',
    `RECURSIVE Fair(_)
Fair(k) == IF k < 0 THEN TRUE ELSE WF_n(n = k /\\ Next) /\\ Fair(k - 1)
Spec == Init /\\ [][Next]_n /\\ Fair(2)`,
    safety,
    3,
  ],
]

for (const [title, lines, config, expected] of cases)
  test(`the model checker explores ${title}`, (t) => {
    for (const memo of [false, true])
      t.is(summary(exploreModules(counter(lines), config, { memo }).outcome), expected)
  })

for (const body of ['ENABLED A /\\ A', 'LET B == A IN ENABLED A /\\ B', 'n = 0 /\\ Id(A)'])
  test(`an action that is passed to ${body} is not an invariant`, (t) => {
    const lines = `Id(X) == X\nOp(A) == ${body}\nInv == Op(Next)`
    t.regex(
      errorOf(() => load(counter(lines), invariant)),
      /^TLA110 /,
    )
  })

test('a safety formula under IF is not mistaken for fairness', (t) => {
  const lines = 'Spec == Init /\\ [][Next]_n /\\ IF 1 < 0 THEN WF_n(Next) ELSE [](n < 2)'
  t.is(
    errorOf(() => load(counter(lines), safety)),
    'CFG110 6:31',
  )
})

test('a subscript that omits variables produces a warning that names them', (t) => {
  const noticesFor = (subscript: string): readonly string[] => {
    const M = moduleM(`VARIABLES x, y, z
others == <<y, z>>
Spec == x = 0 /\\ y = 0 /\\ z = 0 /\\ [][UNCHANGED <<x, y, z>>]_${subscript}`)
    return load({ M }, safety).notices.map(({ code, message }) => `${code} ${message}`)
  }
  t.deepEqual(noticesFor('x'), [
    'TLA902 The subscript of `[][Next]_v` omits `y`, `z`, so the specification allows steps that are not explored. Add every variable to the subscript.',
  ])
  t.deepEqual(noticesFor('<<x, others>>'), [])
})

test('unlike in TLC, an identifier does not affect which string CHOOSE picks', (t) => {
  const M = moduleM(`VARIABLES leader, role
Init == leader = 0 /\\ role = CHOOSE r \\in {"follower", "leader"} : TRUE
Next == UNCHANGED <<leader, role>>
Inv == role = "follower"`)
  t.is(summary(exploreModules({ M }, invariant).outcome), 1)
})

test('unlike in TLC, the counts under VIEW and SYMMETRY follow the declaration order', (t) => {
  const distinct = (variables: string): number => {
    const M = moduleM(`EXTENDS TLC
CONSTANT A
VARIABLES ${variables}
Init == r \\in A /\\ q \\in A
Next == UNCHANGED <<r, q>>
Perms == Permutations(A)
View == r`)
    const config = `${behavior} SYMMETRY Perms VIEW View CONSTANT A = {a1, a2}`
    return exploreModules({ M }, config).outcome.distinct
  }
  // TLC finds 2 states with either order.
  t.deepEqual(['r, q', 'q, r'].map(distinct), [1, 2])
})
