import test from 'ava'
import { levels, loadM, errorOf } from '../Support.ts'

test('the level of a definition is computed from its body', (t) => {
  const specification = loadM(`C == 1
S == x + C
A == x' = S
U == UNCHANGED x
P == [][A]_x
B == \\E y \\in {1} : P
Op(F(_)) == F(1)
G(y) == x' = y
H == Op(G)
L == LET y == x IN y
E == ENABLED A
T == x ~> x
W == WF_x(A)
Param(y) == y`)
  t.deepEqual(
    levels(specification, 'C S A U P B Op G H L E T W Param'),
    [0, 1, 2, 2, 3, 3, 0, 2, 2, 1, 1, 3, 3, 0],
  )
})

test('levels propagate through mutually recursive operators', (t) => {
  const specification = loadM(`RECURSIVE A(_), B(_)
A(y) == IF y = 0 THEN 0 ELSE B(y - 1)
B(y) == IF y = 0 THEN x ELSE A(y - 1)
C == A(3)`)
  t.deepEqual(levels(specification, 'A B C'), [1, 1, 1])
})

const rejected = [
  ["x''", "A == x''", 'TLA110 6:6'],
  ['a primed action', "A == (x' + 1)'", 'TLA110 6:7'],
  ['UNCHANGED applied to an action', "A == UNCHANGED (x')", 'TLA110 6:17'],
  ['a temporal formula as the action in [A]_v', 'A == [[][x]_x]_x', 'TLA110 6:7'],
  ['a primed subscript', "A == [TRUE]_(x')", 'TLA110 6:14'],
  ['[] applied to a bare action', "A == [](x' = 1)", 'TLA111 6:6'],
  ['<> applied to a bare action', "A == <>(x' = 1)", 'TLA111 6:6'],
  ['an assumption that uses a variable', 'ASSUME x = 1', 'TLA110 6:8'],
] as const

for (const [title, lines, location] of rejected)
  test(`level checking rejects ${title}`, (t) => {
    t.is(
      errorOf(() => loadM(lines)),
      location,
    )
  })

const roles = [
  ['INVARIANT A', 'TLA110 3:11'],
  ['CONSTRAINT A', 'TLA110 3:12'],
  ['VIEW A', 'TLA110 3:6'],
  ['SYMMETRY S', 'TLA110 3:10'],
  ['ACTION_CONSTRAINT P', 'TLA110 3:19'],
  ['ACTION_CONSTRAINT A', 'accepted'],
  ['INVARIANT S', 'accepted'],
] as const

for (const [config, location] of roles)
  test(`the level of a configured operator is checked: ${config}`, (t) => {
    t.is(
      errorOf(() => loadM("S == x = 1\nA == x' = 1\nP == []S", `\n${config}`)),
      location,
    )
  })
