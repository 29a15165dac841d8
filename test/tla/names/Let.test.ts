import test from 'ava'
import { definition, loadM, errorOf, resolved, showExpr } from '../Support.ts'

const rows = [
  ['LET y == 1 z == y + 1 IN z', '(Let y z (M.z))'],
  ['LET f[y \\in {1}] == y IN f[1]', '(Let f (at (M.f) 1))'],
  ['LET F(y) == y IN F(x)', '(Let F (M.F var:x))'],
  ['LET RECURSIVE F(_) F(y) == F(y) IN F(1)', '(Let F (M.F 1))'],
  ['LET RECURSIVE F(_), G(_) F(y) == G(y) G(y) == F(y) IN G(1)', '(Let G F (M.G 1))'],
  ['LET y == LET z == 1 IN z IN y', '(Let y (M.y))'],
] as const

for (const [tla, expected] of rows)
  test(tla, (t) => {
    t.is(resolved(loadM(`A == ${tla}`), 'A'), expected)
  })

test('a LET definition can use parameters and bound variables from outside the LET', (t) => {
  const specification = loadM('A(p) == \\E q \\in {1} : LET y == <<p, q>> IN y')
  const { body } = definition(specification, 'A')
  const inner = body.kind === 'Exists' && body.body.kind === 'Let' ? body.body.definitions : []
  t.deepEqual(
    inner.map((d) => showExpr(d.body, specification)),
    ['(Tuple p q)'],
  )
})

test('a LET has the level of its body', (t) => {
  const specification = loadM("A == LET y == x' IN y\nB == LET y == x' IN 1")
  t.is(definition(specification, 'A').level, 2)
  t.is(definition(specification, 'B').level, 0)
})

const rejected = [
  [
    'a RECURSIVE declaration without a definition',
    'A == LET RECURSIVE F(_) y == 1 IN y',
    'TLA108 6:20',
  ],
  [
    'a RECURSIVE declaration with the wrong arity',
    'A == LET RECURSIVE F(_) F == 1 IN F',
    'TLA103 6:25',
  ],
  ['a definition that shadows a name', 'y == 1\nA == LET y == 2 IN y', 'TLA102 7:10'],
  [
    'an instance that shadows a name',
    'y == 1\nA == LET y == INSTANCE Naturals IN 1',
    'TLA102 7:10',
  ],
  [
    'a RECURSIVE declaration that shadows a name',
    'y == 1\nA == LET RECURSIVE y y == 2 IN y',
    'TLA102 7:20',
  ],
] as const

for (const [title, lines, location] of rejected)
  test(`in a LET, the resolver rejects ${title}`, (t) => {
    t.is(
      errorOf(() => loadM(lines)),
      location,
    )
  })
