import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { specificationSource } from '../../../scripts/Proof.ts'
import type { ModuleSignature } from '../../../scripts/proof/Signatures.ts'
import { translateSpecification } from '../../../scripts/proof/Translation.ts'
import { attempt } from '../../../src/tla/Embedding.ts'
import { mutated, proofMutants } from '../../proof/Mutants.ts'
import { slowTest } from '../../Sweep.ts'

const source = await specificationSource()

const SIGNATURE: ModuleSignature = {
  namespace: 'M',
  root: 'M',
  definitions: ['F'],
  constants: { Flag: 'Prop' },
  abstracted: ['Flag'],
  operators: { Abstract: 'Nat → Nat' },
  variables: { x: 'Nat', y: 'Nat' },
  parameters: { a: 'Nat', end: 'Nat' },
  results: {},
}

/** Translates a module whose definitions start on line 4 and include F. */
const translate = (definitions: string): ReadonlyMap<string, string> => {
  const modules: Readonly<Record<string, string>> = {
    M: `---- MODULE M ----\nEXTENDS Integers, Sequences\nVARIABLES x, y\n${definitions}\nInit == x = 0\nNext == x' = x\n====`,
    Other: '---- MODULE Other ----\nzero == 0\n====',
  }
  const read = (name: string) =>
    name in modules ? { file: `${name}.tla`, text: modules[name] ?? '' } : undefined
  return translateSpecification({ ...source, read }, [SIGNATURE])
}

const REJECTED: readonly (readonly [definitions: string, location: string, construct: string])[] = [
  ['F == CASE x = 0 -> 1 [] OTHER -> 2', 'M.tla:4', 'an expression of kind Case'],
  ["F ==\n  ENABLED (x' = 1)", 'M.tla:5', 'an expression of kind Enabled'],
  ['F == x % 2', 'M.tla:4', 'the operator %'],
  ['F == x \\div 2', 'M.tla:4', 'the operator \\div'],
  ['F == \\E a \\in Int : a < 0', 'M.tla:4', 'the operator Int'],
  ['F == x > -1', 'M.tla:4', 'the operator -.'],
  ['F == \\E <<a, b>> \\in {} : a = b', 'M.tla:4', 'a tuple of bound variables'],
  ['F == {a + b : a, b \\in {1}}', 'M.tla:4', 'more than one bound variable'],
  [
    'F == [k \\in 0..3 |-> k][x - 1]',
    'M.tla:4',
    'a difference as the index of a function constructor',
  ],
  [
    'F == LET f == [k \\in Nat |-> k] IN f[x - 1]',
    'M.tla:4',
    'a difference as the index of a function constructor',
  ],
  ['a -- end == a\nF == 1 -- 2', 'M.tla:4', 'the name --'],
  ['0b1 == 5\nF == 0b1', 'M.tla:4', 'the name 0b1'],
  ['F == x[1, 2]', 'M.tla:4', 'f[a, b]'],
  ['F == [color |-> 1]', 'M.tla:4', 'a record that has no signature'],
  ['F == UNCHANGED (x + y)', 'M.tla:4', 'UNCHANGED of anything but variables'],
  ['F == <>(x = 0)', 'M.tla:4', 'this temporal formula'],
  ['F(z) == z', 'M.tla:4', 'the untyped parameter z'],
  ['RECURSIVE G(_)\nG(a) == G(a)\nF == G(1)', 'M.tla:6', 'a recursive operator'],
  ["G(a) == a' = 1\nF == G(x)", 'M.tla:5', 'a state-dependent argument that gets primed'],
  [
    "G(a) == a' = 1\nH(a) == G(a)\nF == H(x)",
    'M.tla:6',
    'a state-dependent argument that gets primed',
  ],
  [
    "G(a) == a' = 1\nF == LET H(b) == G(b) IN H(x)",
    'M.tla:5',
    'a state-dependent argument that gets primed',
  ],
  ["F == LET G(a) == a' IN G(x') = 1", 'M.tla:4', 'a double prime'],
  ["G == x' = 1\nF == LET H(a) == a' IN H(G)", 'M.tla:5', 'a double prime'],
  ["F == [x EXCEPT ![1] = @']", 'M.tla:4', "@'"],
  ['Flag == x = 0\nF == Flag', 'M.tla:5', 'a non-constant Flag'],
  ['Flag(a) == a = 0\nF == Flag(1)', 'M.tla:5', 'a non-constant Flag'],
  ['s == 1\nF == x = s', 'M.tla:4', 'the name s'],
  [
    'I == INSTANCE Other\nF == \\E zero \\in {1} : zero = I!zero',
    'Other.tla:2',
    'a LOCAL or instantiated definition',
  ],
]

/** Returns the location and the message of the error that a translation throws. */
const errorOf = (translation: () => unknown): string => {
  const result = attempt(translation)
  if (!isLeft(result)) return 'translated'
  const { span, message } = result.left
  return `${span?.file}:${span?.line}: ${message}`
}

for (const [definitions, location, construct] of REJECTED)
  test(`rejects ${construct} with its file and line: ${definitions.replaceAll('\n', ' ')}`, (t) => {
    t.is(
      errorOf(() => translate(definitions)),
      `${location}: ${construct} cannot be translated to Lean; rewrite it, or extend scripts/proof`,
    )
  })

const MAX = 'Max(a, end) == IF a > end THEN a ELSE end'

for (const definitions of [
  "F == x' = IF (x + 19) - y < 0 THEN y ELSE x",
  'F == 0..(x - 1) = {}',
  'F == x[(y - 2) + 1]',
  'F == SubSeq(x, 1, y - (1 - y))',
  `${MAX} F == Max(0, (x - y) + 1)`,
  'Max(a, end) == end F == Max(0, x - y)',
  'F == LET Max(a, b) == b IN Max(0, x - y)',
])
  test(`rejects a difference that could be negative: ${definitions}`, (t) => {
    t.is(
      errorOf(() => translate(definitions)),
      'M.tla:4: a difference that could be negative cannot be translated to Lean; write Max(0, a - b), or extend scripts/proof',
    )
  })

test('an abstract operator is a constant, and its definition is only a default', (t) => {
  const text = translate('Abstract(a) == a\nF == Abstract(x)').get('M.lean') ?? ''
  t.regex(text, /class Constants where\n.*\n {2}Abstract : Nat → Nat\n/)
  t.deepEqual(text.match(/(?<=def )\S+/g), ['Default.Abstract', 'F'])
  t.true(text.endsWith('(Abstract s.x)\n'))
})

const TRANSLATED: readonly (readonly [title: string, definitions: string, term: string])[] = [
  [
    'a LET argument is substituted under a prime',
    "F == LET G(a) == a' = a IN G(x)",
    "(s'.x = s.x)",
  ],
  ['Max(0, a - b) is the subtraction of Lean', `${MAX} F == Max(0, x - y)`, '(s.x - s.y)'],
  [
    'only a sequence takes a difference as its index',
    'F == x[y - y]',
    '(app (s.x : List _) (s.y - s.y))',
  ],
  [
    'a variable is not a Lean numeral',
    'F == \\E 0x1 \\in x : 0x1 = y',
    '(forSome s.x fun _0x1 => (_0x1 = s.y))',
  ],
  ['a primed operator reads the next state', "G(a) == x + a\nF == G(y)'", "(G s' s'.y)"],
  [
    'a variable of a LET definition does not capture an argument',
    'F == LET G(a) == \\E k \\in x : k = a IN \\E k \\in y : G(k)',
    '(forSome s.y fun k => (forSome s.x fun k_ => (k_ = k)))',
  ],
  [
    'a variable does not capture the state',
    'F == \\E s \\in x : s = y',
    '(forSome s.x fun s_ => (s_ = s.y))',
  ],
  [
    'a variable does not capture TRUE',
    'F == \\E True \\in x : TRUE',
    '(forSome s.x fun True_ => True)',
  ],
  [
    'a renamed variable does not capture a definition',
    'end_ == 1\nF(end) == end = end_',
    '(end__ = (end_))',
  ],
]

for (const [title, definitions, term] of TRANSLATED)
  test(title, (t) =>
    t.is(translate(definitions).get('M.lean')?.trimEnd().split('\n').at(-1)?.trim(), term),
  )

/** Returns the projection of each named conjunct of the action with the given conjuncts. */
const projectionsOf = (...conjuncts: readonly string[]): Readonly<Record<string, string>> => {
  const text =
    translate(`Ready == y > 0\nlimit == 9\nF == ${conjuncts.join(' /\\ ')}`).get(
      'MConjuncts.lean',
    ) ?? ''
  return Object.fromEntries(
    [...text.matchAll(/def F\.(\S+) .* := (.*)/g)].map(([, name = '', path = '']) => [name, path]),
  )
}

test('each conjunct keeps its name when the conjuncts are swapped', (t) => {
  const conjuncts = ['Ready', 'x < limit', "x' = x + 1", 'UNCHANGED y']
  t.deepEqual(projectionsOf(...conjuncts), {
    Ready: 'h.1',
    limit: 'h.2.1',
    "x'": 'h.2.2.1',
    "y'": 'h.2.2.2',
  })
  t.deepEqual(projectionsOf(...conjuncts.toReversed()), {
    "y'": 'h.1',
    "x'": 'h.2.1',
    limit: 'h.2.2.1',
    Ready: 'h.2.2.2',
  })
})

test('conjuncts that only their position tells apart get no name', (t) => {
  t.deepEqual(projectionsOf('x < limit', 'y < limit', 'Ready'), { Ready: 'h.2.2' })
})

slowTest('swapping two conjuncts of a Raft action changes no name', (t) => {
  const namesIn = (files: ReadonlyMap<string, string>) =>
    files.get('RaftConjuncts.lean')?.match(/def \S+/g) ?? []
  const [swapped = []] = proofMutants(source)
    .slice(0, 1)
    .map((swap) => namesIn(translateSpecification(mutated(source, swap))))
  const original = namesIn(translateSpecification(source))
  t.notDeepEqual(swapped, original)
  t.deepEqual(swapped.toSorted(), original.toSorted())
})
