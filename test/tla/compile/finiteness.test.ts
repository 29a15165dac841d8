/** Tests expressions whose value depends on whether a set built from Nat or Seq is finite. */
import test from 'ava'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import type { Value } from '../../../src/tla/Tla.ts'
import { exploreModules } from '../exploreModules.ts'
import { moduleM } from '../Support.ts'
import { compileSource } from './compileModel.ts'

const evaluate = async (expression: string): Promise<Value> => {
  const source = moduleM(`EXTENDS Integers, Sequences, FiniteSets
CONSTANT Nil
Few == {k \\in Nat : k < 2}
Value == ${expression}`)
  return (await compileSource('M', source, 'CONSTANT Nil = Nil')).evaluate('Value', [])
}

const finite = [
  ['{} \\X Nat', '{}'],
  ['Nat \\X (1..0)', '{}'],
  ['[a : Nat, b : {}]', '{}'],
  ['[Nat -> {}]', '{}'],
  ['[{} -> Nat]', '{<<>>}'],
  ['[{} \\X Nat -> Nat]', '{<<>>}'],
  ['Seq({})', '{<<>>}'],
  ['Seq({} \\X Nat)', '{<<>>}'],
  ['SUBSET ({} \\X Nat)', '{{}}'],
  ['UNION {{} \\X Nat, {1}}', '{1}'],
  ['Nat \\cap {-1, 1}', '{1}'],
] as const

for (const [set, value] of finite)
  test(`${set} is the finite set ${value}`, async (t) => {
    t.is(await evaluate(`(${set}) = ${value}`), true)
    t.is(
      await evaluate(`IsFiniteSet(${set}) /\\ Cardinality(${set}) = Cardinality(${value})`),
      true,
    )
  })

const infinite = [
  'Int',
  'STRING',
  '{1} \\X Nat',
  '[a : Nat, b : {1}]',
  '[{1} -> Nat]',
  '[Nat -> {1, 2}]',
  'Seq({1})',
  'Seq(Seq({}))',
  'SUBSET Nat',
  'Nat \\cup Few',
  'Nat \\ {0}',
]

for (const set of infinite)
  test(`${set} is infinite and differs from a finite set`, async (t) => {
    t.is(await evaluate(`~IsFiniteSet(${set}) /\\ (${set}) # {}`), true)
  })

test('a finite set whose size overflows a floating-point number is finite', async (t) => {
  t.is(await evaluate('IsFiniteSet(SUBSET SUBSET (1..2000))'), true)
})

test('a model value differs from a set that may be infinite', async (t) => {
  t.is(await evaluate('Nil # Few /\\ Few # Nil'), true)
})

const undecided = [
  'IsFiniteSet(Few)',
  'IsFiniteSet(SUBSET Few)',
  'IsFiniteSet(Few \\X {1})',
  'IsFiniteSet(Seq(Few))',
  'IsFiniteSet([Nat -> {1}])',
  'IsFiniteSet([Few -> Nat])',
  'Few = {0, 1}',
  '{0, 1} # Few',
  'Few \\in {{0, 1}, {2}}',
  'Nat \\ Int = {}',
  'Nat \\cap (Int \\ Nat) = {}',
  '[k \\in {0, 1} |-> 1] \\in [Few -> {1}]',
]

for (const expression of undecided)
  test(`${expression} is an error instead of a guess`, async (t) => {
    const error = await t.throwsAsync(evaluate(expression), { instanceOf: TlaError })
    t.like(error.diagnostic, { code: 'TLA303', span: { line: 5 } })
  })

for (const memo of [false, true]) {
  const mode = `${memo ? 'with' : 'without'} memoization`

  test(`a guard that compares an empty product with {} is enabled ${mode}`, (t) => {
    const M = moduleM(`EXTENDS Naturals
VARIABLES waiting, done
Init == waiting = {} /\\ done = FALSE
Next == waiting \\X Nat = {} /\\ done' = TRUE /\\ UNCHANGED waiting
NotDone == ~done`)
    const { outcome } = exploreModules({ M }, 'INIT Init NEXT Next INVARIANT NotDone', { memo })
    t.like(outcome.ending, { violation: { kind: 'invariant', name: 'NotDone' } })
  })

  test(`an invariant that compares a filter of Nat is an evaluation error ${mode}`, (t) => {
    const M = moduleM(`EXTENDS Naturals
VARIABLE n
Init == n = 0
Next == n' = (n + 1) % 4
NotTwo == {k \\in Nat : k < n} # {0, 1}`)
    const { ending } = exploreModules({ M }, 'INIT Init NEXT Next INVARIANT NotTwo', {
      memo,
    }).outcome
    t.regex(
      ending._tag === 'EvaluationError' ? ending.diagnostic.message : ending._tag,
      /^cannot determine whether the set \{x \\in Nat : \.\.\.\} is finite/,
    )
  })
}
