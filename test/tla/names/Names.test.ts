import test from 'ava'
import { definition, load, loadM, messageOf, moduleM, errorOf, resolved } from '../Support.ts'

const rows = (
  title: string,
  table: readonly (readonly [lines: string, expected: string])[],
): void => {
  for (const [lines, expected] of table)
    test(`${title}: ${lines.replaceAll('\n', ' / ')}`, (t) => {
      t.is(resolved(loadM(lines), 'A'), expected)
    })
}

rows('names resolve to their declarations, binders or definitions', [
  ['A == x', 'var:x'],
  ['B == 1\nA == B', '(M.B)'],
  ['B(y, z) == y\nA == B(1, x)', '(M.B 1 var:x)'],
  ['A == \\E y \\in {1}, z \\in x : y = z', '(Exists [y (SetEnum 1)] [z var:x] (= y z))'],
  ['A == {y + 1 : y \\in 1..2}', '(SetMap [y (.. 1 2)] (+ y 1))'],
  ["A == x' = 1 /\\ UNCHANGED x", '(And (= (Prime var:x) 1) (Unchanged var:x))'],
  ['A == LET y == 1 IN y + x', '(Let y (+ (M.y) var:x))'],
  ['A == [x EXCEPT ![1, 2].f = @ + 1]', '(Except var:x ([(Tuple 1 2)].f = (+ @ 1)))'],
  ['a ++ b == a + b\nA == 1 ++ 2', '(M.++ 1 2)'],
  ['A == Nat \\cup Int', '(\\cup (Nat) (Int))'],
])

rows('language operators resolve in any notation', [
  ['A == =>(TRUE, x)', '(=> true var:x)'],
  ['B(F(_, _)) == F(TRUE, x)\nA == B(/\\)', '(M.B &/\\)'],
  ['A == [](x = 1) ~> <>(x = 2)', 'LeadsTo'],
  ['A == <><<x = 1>>_x', '(Eventually AngleAction)'],
])

rows('operators can be passed as arguments', [
  ['B(F(_)) == F(1)\nC(y) == y\nA == B(C)', '(M.B &M.C)'],
  ['B(F(_, _)) == F(1, 2)\nA == B(\\cup)', '(M.B &\\cup)'],
  ['B(F(_)) == F(1)\nA == B(LAMBDA y : y + x)', '(M.B (lambda y (+ y var:x)))'],
  ['B(F(_)) == F(1)\nA(G(_)) == B(G)', '(M.B G)'],
  ['A(F(_, _)) == F(1, x)', '(F 1 var:x)'],
])

test('a LAMBDA parameter may have the same name as a later declaration', (t) => {
  const lines = 'F(G(_)) == G(1)\nB == F(LAMBDA later : later)\nVARIABLE later\nA == later'
  t.is(resolved(loadM(lines), 'A'), 'var:later')
  t.is(resolved(loadM(lines), 'B'), '(M.F (lambda later later))')
})

test('JavaScript property names such as __proto__ are ordinary TLA+ identifiers', (t) => {
  const lines = `constructor == "__proto__"
__proto__(toString) == toString
hasOwnProperty == [valueOf |-> constructor]
A == __proto__(hasOwnProperty.valueOf)`
  t.is(resolved(loadM(lines), 'A'), '(M.__proto__ Field)')
  t.deepEqual([...loadM(lines).definitions.keys()].slice(-4), [
    'constructor',
    '__proto__',
    'hasOwnProperty',
    'A',
  ])
})

test('a function definition binds its own name only if it is recursive', (t) => {
  const lines = 'f[y \\in Nat] == IF y = 0 THEN 0 ELSE f[y - 1]\ng[y \\in Nat] == y'
  const { body } = definition(loadM(lines), 'f')
  t.true(body.kind === 'Function' && body.self?.name === 'f')
  const plain = definition(loadM(lines), 'g').body
  t.true(plain.kind === 'Function' && plain.self === undefined)
})

test('a recursive operator refers to its own definition', (t) => {
  const lines = 'RECURSIVE A(_)\nA(y) == IF y = 0 THEN 0 ELSE A(y - 1)'
  const a = definition(loadM(lines), 'A')
  t.true(a.recursive)
  const { body } = a
  t.true(body.kind === 'If' && body.otherwise.kind === 'Apply' && body.otherwise.definition === a)
})

test('mutually recursive operators are both marked as recursive', (t) => {
  const lines = `RECURSIVE Even(_), Odd(_)
Even(y) == IF y = 0 THEN TRUE ELSE Odd(y - 1)
Odd(y) == IF y = 0 THEN FALSE ELSE Even(y - 1)`
  t.true(definition(loadM(lines), 'Even').recursive)
  t.true(definition(loadM(lines), 'Odd').recursive)
})

const rejected = [
  ['an undefined name', 'A == y', 'TLA101 6:6'],
  ['an undefined operator', 'A == 1 + F(2)', 'TLA101 6:10'],
  ['a name used before its definition', 'A == B\nB == 1', 'TLA101 6:6'],
  ['a self-reference without RECURSIVE', 'A == A', 'TLA101 6:6'],
  ['an undefined infix operator', 'A == 1 \\prec 2', 'TLA101 6:6'],
  ['too few arguments', 'B(y) == y\nA == B', 'TLA103 7:6'],
  ['too many arguments', 'B(y) == y\nA == B(1, 2)', 'TLA103 7:6'],
  ['a variable applied to arguments', 'A == x(1)', 'TLA103 6:6'],
  ['a value where an operator is expected', 'B(F(_)) == F(1)\nA == B(1)', 'TLA104 7:8'],
  ['an operator where a value is expected', 'B(y) == y\nA == B(LAMBDA z : z)', 'TLA104 7:8'],
  [
    'an operator argument with the wrong arity',
    'B(F(_)) == F(1)\nC(y, z) == y\nA == B(C)',
    'TLA103 8:8',
  ],
  ['a LAMBDA with the wrong arity', 'B(F(_)) == F(1)\nA == B(LAMBDA y, z : y)', 'TLA103 7:8'],
  ['a duplicate definition', 'A == 1\nA == 1', 'TLA102 7:1'],
  ['a duplicate variable', 'VARIABLE x', 'TLA102 6:10'],
  ['a parameter that shadows a variable', 'A(x) == 1', 'TLA102 6:3'],
  ['a duplicate parameter', 'A(y, y) == 1', 'TLA102 6:6'],
  [
    'a bound variable that shadows another',
    'A == \\E y \\in {1} : \\A y \\in {1} : TRUE',
    'TLA102 6:24',
  ],
  ['a LET that defines a name twice', 'A == LET y == 1 y == 2 IN y', 'TLA102 6:17'],
  ['a LET definition that uses a later definition', 'A == LET y == z z == 2 IN y', 'TLA101 6:15'],
  [
    'a bound variable in a later domain of the same quantifier',
    'A == \\E y \\in {1}, z \\in {y} : TRUE',
    'TLA101 6:27',
  ],
  ['@ outside of EXCEPT', 'A == @', 'TLA107 6:6'],
  ['a RECURSIVE declaration without a definition', 'RECURSIVE A(_)', 'TLA108 6:11'],
  ['a RECURSIVE declaration with the wrong arity', 'RECURSIVE A(_)\nA == 1', 'TLA103 7:1'],
] as const

for (const [title, lines, location] of rejected)
  test(`the resolver rejects ${title}`, (t) => {
    t.is(
      errorOf(() => loadM(lines)),
      location,
    )
  })

test('the error for an undefined standard operator names the module to extend', (t) => {
  t.is(
    messageOf(() => loadM('A == Len(x)')),
    '`Len` is not defined here. Add Sequences to EXTENDS to use it.',
  )
})

test('a named theorem can be used as an operator and is resolved only if it is used', (t) => {
  const lines =
    'THEOREM T == x = 1\nTHEOREM Wrong == nowhere\nTHEOREM ASSUME 1 = 1 PROVE TRUE\nA == T'
  t.is(resolved(loadM(lines), 'A'), '(M.T)')
  t.false(loadM(lines).definitions.has('Wrong'))
})

test('a reference to a nonexistent operand resolves to an unsupported expression', (t) => {
  t.is(resolved(loadM('B == x = 1 /\\ x = 2\nA == B!3'), 'A'), 'Unsupported')
})

test('a specification may redefine an operator of a community module but not of a standard module', (t) => {
  const max = 'Max(S) == 1\nA == Max({})'
  t.is(resolved(loadM(max, '', 'EXTENDS FiniteSetsExt'), 'A'), '(M.Max (SetEnum))')
  t.is(
    errorOf(() => loadM('Len(s) == 1', '', 'EXTENDS Sequences')),
    'TLA102 6:1',
  )
})

test('a module file takes precedence over the built-in module of the same name', (t) => {
  const specification = load(
    {
      M: moduleM(
        "EXTENDS Functions, Sequences\nVARIABLE f\nInit == f = Range(f)\nNext == f' = Len(f, f)",
      ),
      Functions: '---- MODULE Functions ----\nRange(f) == DOMAIN f\n====',
      Sequences: '---- MODULE Sequences ----\nLen(s, t) == 1\n====',
    },
    'INIT Init NEXT Next',
  )
  t.is(resolved(specification, 'Init'), '(= var:f (Functions.Range var:f))')
  t.is(resolved(specification, 'Next'), '(= (Prime var:f) (Sequences.Len var:f var:f))')
})

test('native operators override their definitions in a supplied copy of a standard module', (t) => {
  const sequences = `---- MODULE Sequences ----
LOCAL P == INSTANCE ProtoReals
Len(s) == P!Length(s)
Second(s) == s[2]
====`
  const lines = "EXTENDS Sequences\nVARIABLE q\nInit == q = Len(q)\nNext == q' = Second(q)"
  const specification = load({ M: moduleM(lines), Sequences: sequences }, 'INIT Init NEXT Next')
  t.is(resolved(specification, 'Init'), '(= var:q (Len var:q))')
  t.is(resolved(specification, 'Next'), '(= (Prime var:q) (Sequences.Second var:q))')
})

test('a module that is extended along several paths is declared only once', (t) => {
  const specification = load(
    {
      M: moduleM('EXTENDS A, B\nInit == c = C\nNext == UNCHANGED c'),
      A: '---- MODULE A ----\nEXTENDS C\n====',
      B: '---- MODULE B ----\nEXTENDS C, Naturals\n====',
      C: '---- MODULE C ----\nEXTENDS Integers\nVARIABLE c\nCONSTANT C\nLOCAL Hidden == 1\n====',
    },
    'INIT Init NEXT Next CONSTANT C = 1',
  )
  t.is(specification.variables.length, 1)
  t.is(specification.constants.length, 1)
  t.is(specification.definitions.get('Hidden'), undefined)
  t.deepEqual([...specification.sources.keys()].sort(), [
    'A.tla',
    'B.tla',
    'C.tla',
    'M.cfg',
    'M.tla',
  ])
})

const modules = [
  ['a missing module', { M: moduleM('EXTENDS Nowhere') }, 'TLA114 2:9'],
  [
    'a dependency cycle through EXTENDS',
    { M: moduleM('EXTENDS A'), A: '---- MODULE A ----\nEXTENDS M\n====' },
    'TLA113 2:9',
  ],
  [
    'a dependency cycle through INSTANCE',
    { M: moduleM('EXTENDS A'), A: '---- MODULE A ----\nI == INSTANCE M\n====' },
    'TLA113 2:15',
  ],
  [
    'a file whose module has a different name',
    { M: moduleM('EXTENDS A'), A: '---- MODULE B ----\n====' },
    'TLA115 1:13',
  ],
  ['a missing root module', {}, 'TLA114'],
] as const

for (const [title, texts, location] of modules)
  test(`the loader rejects ${title}`, (t) => {
    t.is(
      errorOf(() => load(texts, 'INIT Init NEXT Next')),
      location,
    )
  })
