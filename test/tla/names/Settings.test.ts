import test from 'ava'
import type { ConfigValue, Specification } from '../../../src/tla/Tla.ts'
import { definition, load, messageOf, moduleM, errorOf, resolved } from '../Support.ts'

const head = `EXTENDS Naturals
CONSTANTS Server, N, Op(_)
VARIABLE x
Id(y) == y
Twice(y) == y + y
Small == 0..3
Init == x = N
Next == x' = Op(x)
Other == x' = Twice(x)`

const withConfig = (constants: string, lines = ''): Specification =>
  load({ M: moduleM(`${head}\n${lines}`) }, `INIT Init NEXT Next\nCONSTANTS\n${constants}`)

const base = 'Server = {s1, s2} N = 3 Op <- Id'

const show = (value: ConfigValue): string => {
  switch (value.kind) {
    case 'Set':
      return `{${value.items.map(show).join(' ')}}`
    case 'ModelValue':
      return `model:${value.name}`
    default:
      return JSON.stringify(value.value)
  }
}

const values = (specification: Specification): readonly string[] =>
  specification.constants.map(({ name, value }) => `${name} = ${show(value)}`)

test('constants get their values from the configuration file', (t) => {
  t.deepEqual(values(withConfig(base)), ['Server = {model:s1 model:s2}', 'N = 3'])
})

test('a constant operator can be replaced by a definition, even one that appears after its use', (t) => {
  t.is(resolved(withConfig('Server = {} N = 1 Op <- Id'), 'Next'), '(= (Prime var:x) (M.Id var:x))')
  const later = withConfig('Server = {} N = 1 Op <- Later', 'Later(y) == x + y')
  t.is(resolved(later, 'Next'), '(= (Prime var:x) (M.Later var:x))')
  t.is(definition(later, 'Next').level, 2)
})

test('defined operators and operators of standard modules can be replaced', (t) => {
  const replaced = withConfig(
    `${base} Other <- Quiet Nat <- Small`,
    "Quiet == x' = x\nA == Other /\\ x \\in Nat",
  )
  t.is(resolved(replaced, 'A'), '(And (M.Quiet) (\\in var:x (M.Small)))')
  t.is(replaced.definitions.get('Other')?.name, 'Quiet')
})

test('a definition can be overridden with a value', (t) => {
  const specification = withConfig(
    `${base} Nil = Nil`,
    'Nil == CHOOSE y : y \\notin Server\nA == Nil',
  )
  t.is(resolved(specification, 'A'), 'const:Nil')
  t.true(values(specification).includes('Nil = model:Nil'))
})

test('assignments to undeclared names do not create constants or affect model values', (t) => {
  t.deepEqual(values(withConfig(`${base} s1 = 1 s2 = 2 s3 = 3`)), [
    'Server = {model:s1 model:s2}',
    'N = 3',
  ])
})

test('an assignment to an undeclared name produces a warning unless the name is a model value', (t) => {
  const notes = (constants: string): readonly string[] =>
    withConfig(constants).notices.map(({ code, span }) => `${code} ${String(span?.column)}`)
  t.deepEqual(notes(`${base} Nope = 3`), ['CFG902 34'])
  t.deepEqual(notes(`${base} s1 = s1 s2 = s2`), [])
})

test('a module-specific replacement does not affect other modules', (t) => {
  const specification = load(
    {
      M: moduleM("EXTENDS A, B\nVARIABLE x\nMine == {0}\nInit == x \\in InA\nNext == x' \\in InB"),
      A: '---- MODULE A ----\nEXTENDS Naturals\nInA == Nat\n====',
      B: '---- MODULE B ----\nEXTENDS Naturals\nInB == Nat\n====',
    },
    'INIT Init NEXT Next CONSTANT Nat <- [A] Mine',
  )
  t.is(resolved(specification, 'InA'), '(M.Mine)')
  t.is(resolved(specification, 'InB'), '(Nat)')
})

test('a module-specific assignment overrides a definition in that module', (t) => {
  const specification = load(
    {
      M: moduleM("EXTENDS A\nVARIABLE x\nInit == x = Nil\nNext == x' = x"),
      A: '---- MODULE A ----\nCONSTANT Server\nNil == CHOOSE y : y \\notin Server\n====',
    },
    'INIT Init NEXT Next CONSTANTS Server = "s" Nil = [A] Nothing Flag = Flag',
  )
  t.is(resolved(specification, 'Init'), '(= var:x const:Nil)')
  t.deepEqual(values(specification), ['Server = "s"', 'Nil = model:Nothing'])
})

test('a replaced operator can be passed as an argument', (t) => {
  const lines = 'G(F(_)) == F(1)\nA == G(Op)'
  t.is(resolved(withConfig(base, lines), 'A'), '(M.G &M.Id)')
})

const rejected = [
  ['a constant without a value', 'Server = {} Op <- Id', '', 'TLA106 3:19'],
  ['a constant operator without a replacement', 'Server = {} N = 1', '', 'TLA106 3:22'],
  [
    'a value assigned to an operator that takes arguments',
    'Server = {} N = 1 Op = 3',
    '',
    'CFG105 3:19',
  ],
  ['a replacement of an unknown name', `${base} Nope <- Id`, '', 'CFG103 3:34'],
  ['a replacement in an unknown module', `${base} N <- [Nope] Id`, '', 'CFG103 3:34'],
  ['a replacement by an undefined name', 'Server = {} N = 1 Op <- Nope', '', 'CFG104 3:25'],
  ['a constant that is assigned twice', `${base} N = 4`, '', 'CFG102 3:34'],
  ['a replacement with the wrong arity', 'Server = {} N = 1 Op <- Small', '', 'TLA103 9:14'],
  ['a constant replaced by itself', 'Server = {} Op <- Id N <- N', '', 'CFG106 3:27'],
  ['a definition replaced by itself', `${base} Small <- Small`, '', 'CFG106 3:43'],
  [
    'two definitions that replace each other',
    `${base} Small <- Big Big <- Small`,
    'Big == 1',
    'CFG106 3:54',
  ],
  [
    'a replacement that uses the replaced definition',
    `${base} Small <- Big`,
    'Big == Small',
    'TLA112 11:1',
  ],
] as const

for (const [title, constants, lines, location] of rejected)
  test(`the resolver rejects ${title}`, (t) => {
    t.is(
      errorOf(() => withConfig(constants, lines)),
      location,
    )
  })

test('the error for a constant without a value explains how to assign one', (t) => {
  t.is(
    messageOf(() => withConfig('Server = {} Op <- Id')),
    'The constant `N` has no value. Add `N = ...` or `N <- ...` under CONSTANTS in M.cfg.',
  )
})

test('the error for a circular replacement lists every name in the cycle', (t) => {
  t.is(
    messageOf(() => withConfig(`${base} Small <- Big Big <- Small`, 'Big == 1')),
    'Circular replacement `Small <- Big <- Small`. The chain must end in a definition that is not replaced.',
  )
})
