import test from 'ava'
import type { NamedExpr, Specification } from '../../../src/tla/names/Ir.ts'
import { load, moduleM, errorOf, showExpr } from '../Support.ts'

const head = `EXTENDS Naturals
VARIABLE x
Init == x = 0
Next == x' = x + 1
vars == <<x>>
P == x > 0`

const withConfig = (lines: string, config: string): Specification =>
  load({ M: moduleM(`${head}\n${lines}`) }, config)

const shown = (specification: Specification, list: readonly NamedExpr[]): readonly string[] =>
  list.map(({ name, expr }) => `${name}: ${showExpr(expr, specification)}`)

test('SPECIFICATION is split into its conjuncts in any order, expanding definitions', (t) => {
  const lines = `Steps == [][Next]_vars
Live == WF_vars(Next) /\\ \\A y \\in {1, 2} : SF_vars(Next /\\ x = y)
Spec == Steps /\\ Init /\\ x < 5 /\\ Live /\\ []<>P`
  const specification = withConfig(lines, 'SPECIFICATION Spec')
  t.is(showExpr(specification.init, specification), '(And (M.Init) (< var:x 5))')
  t.is(showExpr(specification.next, specification), '(M.Next)')
  t.is(specification.fairness.length, 3)
  t.deepEqual(
    specification.notices.map((n) => `${n.code} ${String(n.span?.line)}`),
    ['TLA901 9', 'TLA901 9', 'TLA901 10'],
  )
})

test('INIT and NEXT can be used instead of SPECIFICATION', (t) => {
  const specification = withConfig('', 'INIT Init NEXT Next CHECK_DEADLOCK FALSE')
  t.is(showExpr(specification.init, specification), '(M.Init)')
  t.false(specification.checkDeadlock)
})

test('PROPERTY conjuncts are classified as invariants, action properties and initial predicates', (t) => {
  const lines = `Spec == Init /\\ [][Next]_vars
Safe == P /\\ [](x < 9) /\\ [][x' > x]_x
Each == \\A y \\in 1..2 : [](x # y) /\\ [][x' # y]_x
Refined == Init /\\ [][Next]_vars`
  const specification = withConfig(
    lines,
    'SPECIFICATION Spec INVARIANT P PROPERTIES Safe Each Refined',
  )
  t.deepEqual(shown(specification, specification.invariants), [
    'P: (M.P)',
    'Safe: (< var:x 9)',
    'Each: (Forall [y (.. 1 2)] (# var:x y))',
  ])
  t.deepEqual(shown(specification, specification.actionProperties), [
    'Safe: (Box (> (Prime var:x) var:x) var:x)',
    'Each: (Box (Forall [y (.. 1 2)] (# (Prime var:x) y)) var:x)',
    'Refined: (Box (M.Next) (M.vars))',
  ])
  t.deepEqual(shown(specification, specification.initialPredicates), [
    'Safe: (M.P)',
    'Refined: (M.Init)',
  ])
})

test('assumptions, constraints, VIEW and SYMMETRY are resolved, and ALIAS produces a warning', (t) => {
  const lines = `ASSUME 1 = 1
ASSUME Named == 2 = 2
Perms == {}
Small == x < 3
Up == x' > x`
  const specification = withConfig(
    lines,
    'INIT Init NEXT Next CONSTRAINT Small ACTION_CONSTRAINT Up VIEW vars SYMMETRY Perms ALIAS P',
  )
  t.deepEqual(
    specification.assumptions.map((a) => showExpr(a, specification)),
    ['(= 1 1)', '(= 2 2)'],
  )
  t.deepEqual(shown(specification, specification.constraints), ['Small: (M.Small)'])
  t.deepEqual(shown(specification, specification.actionConstraints), ['Up: (M.Up)'])
  t.is(specification.view && showExpr(specification.view, specification), '(M.vars)')
  t.is(specification.symmetry && showExpr(specification.symmetry, specification), '(M.Perms)')
  t.true(specification.definitions.has('Named'))
  t.deepEqual(
    specification.notices.map((n) => n.code),
    ['CFG901'],
  )
})

const rejected = [
  ['a configuration without SPECIFICATION, INIT or NEXT', '', '', 'CFG112'],
  [
    'INIT combined with SPECIFICATION',
    'Spec == Init /\\ [][Next]_x',
    'SPECIFICATION Spec INIT Init',
    'CFG112 1:25',
  ],
  ['an undefined SPECIFICATION', '', 'SPECIFICATION Spec', 'CFG101 1:15'],
  ['an undefined INVARIANT', '', 'INIT Init NEXT Next\nINVARIANT\n Inv', 'CFG101 3:2'],
  [
    'a SPECIFICATION without a next-state relation',
    'Spec == Init',
    'SPECIFICATION Spec',
    'CFG110 1:15',
  ],
  [
    'a SPECIFICATION without an initial predicate',
    'Spec == [][Next]_x',
    'SPECIFICATION Spec',
    'CFG110 1:15',
  ],
  [
    'a SPECIFICATION with two next-state relations',
    'Spec == Init /\\ [][Next]_x /\\ [][Next]_x',
    'SPECIFICATION Spec',
    'CFG110 8:34',
  ],
  [
    'a SPECIFICATION with an invariant as a conjunct',
    'Spec == Init /\\ [][Next]_x /\\ []P',
    'SPECIFICATION Spec',
    'CFG110 8:31',
  ],
  [
    'a SPECIFICATION with a bare action as a conjunct',
    'Spec == Init /\\ Next /\\ [][Next]_x',
    'SPECIFICATION Spec',
    'CFG110 5:9',
  ],
  [
    'a temporal property combined with SYMMETRY',
    'L == <>P S == {}',
    'INIT Init NEXT Next PROPERTY L SYMMETRY S',
    'CFG113 1:41',
  ],
  ['a bare action as a PROPERTY', '', 'INIT Init NEXT Next PROPERTY Next', 'CFG111 5:9'],
  [
    'an INVARIANT that takes arguments',
    'L(y) == P',
    'INIT Init NEXT Next INVARIANT L',
    'TLA103 1:31',
  ],
] as const

for (const [title, lines, config, location] of rejected)
  test(`the resolver rejects ${title}`, (t) => {
    t.is(
      errorOf(() => withConfig(lines, config)),
      location,
    )
  })

test('other PROPERTY conjuncts are temporal, and combining them with a constraint produces a warning', (t) => {
  const lines = 'L == []P /\\ <>P /\\ \\A y \\in {1} : [][TRUE]_<<x, y>>'
  const { invariants, temporalProperties, notices } = withConfig(
    lines,
    'INIT Init NEXT Next PROPERTY L CONSTRAINT P',
  )
  t.is(invariants.length, 1)
  t.deepEqual(
    temporalProperties.map(({ expr }) => expr.kind),
    ['Eventually', 'Forall'],
  )
  t.deepEqual(
    notices.map(({ code }) => code),
    ['CFG903'],
  )
})

test('an unused definition may contain an unsupported construct', (t) => {
  const specification = withConfig('B == \\EE y : TRUE\nC == 1.5', 'INIT Init NEXT Next')
  t.is(specification.definitions.get('B')?.body.kind, 'Unsupported')
})
