import test from 'ava'
import { definition, load, loadM, moduleM, errorOf, resolved, showExpr } from '../Support.ts'

const counter = `---- MODULE Counter ----
EXTENDS Naturals
CONSTANT Step, F(_)
VARIABLE c
LOCAL Hidden == 1
Add(n) == c + n
Inc == c' = Add(F(Step))
====`

const head = 'EXTENDS Naturals\nVARIABLE x\nCONSTANT K\nInit == x = 0\nNext == UNCHANGED x\n'

const loadWith = (lines: string) =>
  load({ M: moduleM(head + lines), Counter: counter }, 'INIT Init NEXT Next CONSTANT K = 2')

/**
 * Returns the resolved `reference` as an S-expression. If `reference` applies a definition, appends
 * that definition's body.
 */
const showApplied = (lines: string, reference: string): string => {
  const specification = loadWith(`${lines}\nA == ${reference}`)
  const { body } = definition(specification, 'A')
  return body.kind === 'Apply'
    ? `${showExpr(body, specification)} = ${showExpr(body.definition.body, specification)}`
    : showExpr(body, specification)
}

test('INSTANCE applies the WITH substitutions to constants and variables', (t) => {
  const lines = 'Twice(n) == n * 2\nI == INSTANCE Counter WITH c <- x, Step <- K + 1, F <- Twice'
  t.is(showApplied(lines, 'I!Add(7)'), '(Counter.Add 7) = (+ var:x n)')
  t.is(
    showApplied(lines, 'I!Inc'),
    '(Counter.Inc) = (= (Prime var:x) (Counter.Add (M.Twice (+ const:K 1))))',
  )
})

test('WITH can substitute an expression for a variable, and a LAMBDA or built-in for an operator', (t) => {
  const lines = 'I == INSTANCE Counter WITH c <- x + 1, Step <- 1, F <- LAMBDA n : n * K'
  t.is(
    showApplied(lines, 'I!Inc'),
    '(Counter.Inc) = (= (Prime (+ var:x 1)) (Counter.Add (M.LAMBDA 1)))',
  )
  const minus = 'I == INSTANCE Counter WITH c <- x, Step <- {1}, F <- UNION'
  t.is(
    showApplied(minus, 'I!Inc'),
    '(Counter.Inc) = (= (Prime var:x) (Counter.Add (UNION (SetEnum 1))))',
  )
})

test('a name that WITH omits is substituted by the same name in the enclosing module', (t) => {
  const lines = 'VARIABLE c\nStep == 5\nF(n) == n\nI == INSTANCE Counter'
  t.is(
    showApplied(lines, 'I!Inc'),
    '(Counter.Inc) = (= (Prime var:c) (Counter.Add (M.F (M.Step))))',
  )
})

test('an unnamed INSTANCE imports definitions but not constants or variables', (t) => {
  const lines = 'c == x\nStep == 5\nF(n) == n\nINSTANCE Counter'
  t.is(showApplied(lines, 'Add(3)'), '(Counter.Add 3) = (+ (M.c) n)')
  t.is(resolved(loadWith(`${lines}\nA == c`), 'A'), '(M.c)')
})

test('instance parameters precede the parameters of each instantiated definition', (t) => {
  const lines = 'F(n) == n\nI(c, Step) == INSTANCE Counter'
  t.is(showApplied(lines, 'I(x, 3)!Add(7)'), '(Counter.Add var:x 3 7) = (+ c n)')
  t.is(
    showApplied(lines, 'I(x, 3)!Inc'),
    '(Counter.Inc var:x 3) = (= (Prime c) (Counter.Add c Step (M.F Step)))',
  )
})

test('an operator from an instance can be passed as an argument', (t) => {
  const lines = `G(Op(_)) == Op(1)
F(n) == n
I == INSTANCE Counter WITH c <- x, Step <- 1
J(Step) == INSTANCE Counter WITH c <- x`
  t.is(showApplied(lines, 'G(I!Add)'), '(M.G &Counter.Add) = (Op 1)')
  t.is(showApplied(lines, 'G(J(2)!Add)'), '(M.G (lambda n (Counter.Add 2 n))) = (Op 1)')
})

test('an INSTANCE in a LET can use variables bound outside the LET', (t) => {
  const lines = `F(n) == n
A == \\E y \\in {1} : LET I == INSTANCE Counter WITH c <- x + y, Step <- y IN I!Inc`
  const specification = loadWith(lines)
  const { body } = definition(specification, 'A')
  const inner = body.kind === 'Exists' && body.body.kind === 'Let' ? body.body : undefined
  t.deepEqual(
    inner?.definitions.map((d) => `${d.name} = ${showExpr(d.body, specification)}`),
    ['Add = (+ (+ var:x y) n)', 'Inc = (= (Prime (+ var:x y)) (Counter.Add (M.F y)))'],
  )
})

test('nested instances pass their parameters and substitutions to the inner module', (t) => {
  const specification = load(
    {
      M: moduleM(`${head}I(p) == INSTANCE Outer WITH v <- x\nA == I(1)!J(2)!Op(3)`),
      Outer:
        '---- MODULE Outer ----\nVARIABLE v\nCONSTANT p\nJ(q) == INSTANCE Inner WITH w <- v, r <- p\n====',
      Inner: '---- MODULE Inner ----\nVARIABLE w\nCONSTANT r, q\nOp(o) == <<w, r, q, o>>\n====',
    },
    'INIT Init NEXT Next CONSTANT K = 2',
  )
  const { body } = definition(specification, 'A')
  t.is(showExpr(body, specification), '(Inner.Op 1 2 3)')
  t.is(
    body.kind === 'Apply' ? showExpr(body.definition.body, specification) : '',
    '(Tuple var:x p q o)',
  )
})

test('a submodule can be instantiated and can use earlier definitions of the enclosing module', (t) => {
  const lines = `B == 1
---- MODULE Inside ----
CONSTANT y
Op == y + B
====
I == INSTANCE Inside WITH y <- x
A == I!Op`
  const specification = loadM(lines)
  const { body } = definition(specification, 'A')
  t.is(
    body.kind === 'Apply' ? showExpr(body.definition.body, specification) : '',
    '(+ var:x (M.B))',
  )
})

test('assumptions of extended modules are checked, but axioms and instantiated assumptions are not', (t) => {
  const assuming = { A: '---- MODULE A ----\nASSUME 1 = 2\n====' }
  const count = (lines: string): number =>
    load({ ...assuming, M: moduleM(lines) }, 'INIT Init NEXT Next').assumptions.length
  const behavior = "VARIABLE x\nInit == x = 0\nNext == x' = x"
  t.is(count(`${behavior}\nI == INSTANCE A`), 0)
  t.is(count(`EXTENDS A\n${behavior}`), 1)
  t.is(count(`${behavior}\nAXIOM 1 = 2\nAXIOM Named == 1 = 2`), 0)
})

test('standard modules can be instantiated', (t) => {
  t.is(resolved(loadM('I == INSTANCE Sequences\nA == I!Len(x)'), 'A'), '(Len var:x)')
  t.is(
    resolved(loadM('LOCAL INSTANCE FiniteSets\nA == Cardinality(x)'), 'A'),
    '(Cardinality var:x)',
  )
})

const rejected = [
  ['a missing substitution', 'I == INSTANCE Counter WITH c <- x', 'TLA109 7:15'],
  [
    'a substitution for an undeclared name',
    'F(n) == n\nI == INSTANCE Counter WITH c <- x, Step <- 1, nowhere <- 2',
    'TLA109 8:47',
  ],
  [
    'a name that the instantiated module does not define',
    'I == INSTANCE Naturals\nA == I!Nope',
    'TLA101 8:6',
  ],
  [
    'a reference to a LOCAL definition of an instance',
    'F(n) == n\nI == INSTANCE Counter WITH c <- x, Step <- 1\nA == I!Hidden',
    'TLA101 9:6',
  ],
  ['a qualifier that is not an instance', 'A == K!Op', 'TLA105 7:6'],
  ['an undefined instance', 'A == I!Op', 'TLA101 7:6'],
  [
    'an instance that is used without its argument',
    'F(n) == n\nI(Step) == INSTANCE Counter WITH c <- x\nA == I!Inc',
    'TLA103 9:6',
  ],
  [
    'a value substituted for an operator',
    'I == INSTANCE Counter WITH c <- x, Step <- 1, F <- 2\nA == I!Inc',
    'TLA104 7:52',
  ],
  [
    'an operator substituted for a value',
    'F(n) == n\nI == INSTANCE Counter WITH c <- x, Step <- LAMBDA n : n',
    'TLA104 8:44',
  ],
  [
    'a substituted operator with the wrong arity',
    'F(n, m) == n\nI == INSTANCE Counter WITH c <- x, Step <- 1',
    'TLA103 7:17',
  ],
  ['an undefined nested instance', 'I == INSTANCE Naturals\nA == I!J!Op', 'TLA101 8:8'],
  ['a constant passed as an operator argument', 'G(Op(_)) == Op(1)\nA == G(K)', 'TLA103 8:8'],
  ['an instance used as a value', 'I == INSTANCE Naturals\nA == I', 'TLA105 8:6'],
] as const

for (const [title, lines, location] of rejected)
  test(`the resolver rejects ${title}`, (t) => {
    t.is(
      errorOf(() => loadWith(lines)),
      location,
    )
  })

test('a module can follow the root module in the same file', (t) => {
  const M = `${moduleM('EXTENDS Later')}---- MODULE Later ----\nA == 1\n====`
  t.like(load({ M }, '').definitions.get('A')?.span, { file: 'M.tla', line: 5 })
})
