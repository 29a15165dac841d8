/** Checks the built-in SelectLastInSeq against spec/tlc/SequencesExt.tla, and tests its caching. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import * as fc from 'fast-check'
import { compileSpecification } from '../../../src/tla/compile/Compile.ts'
import { standardModules } from '../../../src/tla/names/Standard.ts'
import type { CompiledSpec } from '../../../src/tla/Tla.ts'
import type { FunctionValue, SequenceValue, Value } from '../../../src/tla/values/Value.ts'
import { load, parse } from '../Support.ts'

const file = readFileSync('spec/tlc/SequencesExt.tla', 'utf8')

/** The module is renamed so that its TLA+ definition is used instead of the built-in operator. */
const plain = file.replace('MODULE SequencesExt', 'MODULE Plain')

const spec = `---- MODULE M ----
EXTENDS Naturals, Sequences, SequencesExt
P == INSTANCE Plain
VARIABLES log, wanted
Init == log = <<>> /\\ wanted = 0
Next == UNCHANGED <<log, wanted>>
IsConfiguration(entry) == entry.kind = "configuration"
Latest(s) == SelectLastInSeq(s, IsConfiguration)
LatestAgain(s) == SelectLastInSeq(s, IsConfiguration)
LatestPlain(s) == P!SelectLastInSeq(s, IsConfiguration)
OfKind(s, kind) == SelectLastInSeq(s, LAMBDA entry : entry.kind = kind)
OfKindPlain(s, kind) == P!SelectLastInSeq(s, LAMBDA entry : entry.kind = kind)
IsWanted(entry) == entry.kind = wanted
Wanted == SelectLastInSeq(log, IsWanted)
WrongTest(s) == SelectLastInSeq(s, LAMBDA item : item)
====
`

const compiled: CompiledSpec = compileSpecification(
  load({ M: spec, Plain: plain }, 'INIT Init NEXT Next'),
)
const { interner } = compiled
const kinds = ['configuration', 'command', 'no-op']

const entry = (kind: string): FunctionValue =>
  interner.record([['kind', interner.string(kind)]]) as FunctionValue

const logOf = (of: readonly string[]): SequenceValue => interner.sequence(of.map(entry))

test('every operator in SequencesExt.tla is built in with the same signature', (t) => {
  const body = file.slice(file.indexOf('\n') + 1, file.lastIndexOf('===='))
  const builtIn = standardModules.get('SequencesExt')
  const operators = parse(body).units.filter((unit) => unit.kind === 'Operator')
  t.deepEqual(
    operators.map(({ name }) => name.text),
    ['SelectLastInSeq'],
  )
  for (const { name, params } of operators)
    t.deepEqual(
      builtIn?.operators.get(name.text)?.params,
      params.map((param) => param.arity),
    )
})

test('built-in SelectLastInSeq matches its TLA+ definition under random appends and truncations', async (t) => {
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.constantFrom(...kinds) },
    { weight: 1, arbitrary: fc.nat(12) },
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      let log: SequenceValue = interner.empty
      for (const next of steps) {
        if (typeof next === 'string') log = interner.append(log, entry(next))
        else while (log.length > next) log = log.parent
        t.is(compiled.evaluate('Latest', [log]), compiled.evaluate('LatestPlain', [log]))
      }
    }),
    { numRuns: 100 },
  )
})

test('SelectLastInSeq reevaluates a predicate that captures a parameter', (t) => {
  const log = logOf(['command', 'configuration', 'command', 'no-op'])
  const results = (operator: string): readonly Value[] =>
    kinds.map((kind) => compiled.evaluate(operator, [log, interner.string(kind)]))
  t.deepEqual(results('OfKind'), [2, 3, 4])
  t.deepEqual(results('OfKindPlain'), [2, 3, 4])
})

test('SelectLastInSeq reevaluates a predicate that reads a state variable', (t) => {
  const log = logOf(['command', 'configuration', 'command', 'no-op'])
  const results = kinds.map((kind) => compiled.evaluate('Wanted', [], [log, interner.string(kind)]))
  t.deepEqual(results, [2, 3, 4])
})

test('SelectLastInSeq returns correct results after the interner frees a cached log', (t) => {
  const log = logOf(['configuration', 'command'])
  t.is(compiled.evaluate('Latest', [log]), 1)
  interner.sweep([])
  t.not(logOf(['configuration', 'command']), log)
  t.is(compiled.evaluate('Latest', [logOf(['configuration', 'command'])]), 1)
  t.is(compiled.evaluate('Latest', [logOf(['command', 'configuration'])]), 2)
})

test('SelectLastInSeq throws on every call if the predicate is not Boolean', (t) => {
  for (let times = 0; times < 2; times++)
    t.throws(() => compiled.evaluate('WrongTest', [interner.sequence([1])]), {
      message: /expected TRUE or FALSE/,
    })
})

/** Returns two log entries and a counter of how many times their fields have been read. */
const createCounted = () => {
  let reads = 0
  const counted = (of: FunctionValue): FunctionValue => ({
    ...of,
    get values() {
      reads++
      return of.values
    },
  })
  const command = counted(entry('command'))
  const configuration = counted(entry('configuration'))
  return { command, configuration, reads: () => reads }
}

test('SelectLastInSeq reads only the new entry after each of 20,000 appends', (t) => {
  const { command, configuration, reads } = createCounted()
  let log: SequenceValue = interner.empty
  for (let k = 1; k <= 20_000; k++) {
    log = interner.append(log, k === 2 ? configuration : command)
    t.true(compiled.evaluate('Latest', [log]) === (k < 2 ? 0 : 2))
    t.true(compiled.evaluate('LatestAgain', [log]) === (k < 2 ? 0 : 2))
  }
  t.is(reads(), 20_000)
})

test('SelectLastInSeq does not reread entries after the log is truncated', (t) => {
  const { command, configuration, reads } = createCounted()
  const list = Array.from({ length: 2_000 }, (_, k) => (k === 0 ? configuration : command))
  let log = interner.sequence(list)
  t.is(compiled.evaluate('Latest', [log]), 1)
  for (; log.length > 0; log = log.parent) t.true(compiled.evaluate('Latest', [log]) === 1)
  t.is(reads(), 2_000)
})
