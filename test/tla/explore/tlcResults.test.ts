/**
 * Compares the model checker with TLC's results for small models, recorded in
 * `models/expected.json`.
 */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { verdictOf } from '../../../src/report/Exploration.ts'
import type { Exploration } from '../../../src/tla/Tla.ts'
import { compile, explore } from '../../../src/tla/Tla.ts'
import { readGrammar } from '../../../src/cli/spec/Grammar.ts'

/** TLC's result for one model. Fields that TLC does not report are absent. */
interface Expected {
  readonly spec: string
  readonly verdict: string
  readonly violated?: string
  readonly name?: string
  readonly generated?: number
  readonly distinct?: number
  readonly queued?: number
  readonly depth?: number
  /** The number of states in the counterexample. */
  readonly trace?: number
}

const directory = 'test/tla/explore/models'
const read = (name: string): string => readFileSync(`${directory}/${name}`, 'utf8')
const expected = JSON.parse(read('expected.json')) as Readonly<Record<string, Expected>>

const exploreModel = async (name: string, spec: string, memo: boolean): Promise<Exploration> => {
  const compiled = compile({
    grammar: await readGrammar(),
    read: (module) => (`${module}.tla` === spec ? { file: spec, text: read(spec) } : undefined),
    root: spec.replace('.tla', ''),
    config: { file: `${name}.cfg`, text: read(`${name}.cfg`) },
  })
  if (compiled._tag === 'Left') throw new Error(compiled.left.message)
  const result = explore(compiled.right, { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  return result.right
}

/** Converts a result to the format of `Expected`, keeping only the fields that TLC reported. */
const summary = ({ outcome, states }: Exploration, { spec, ...given }: Expected): Expected => {
  const { ending, generated, distinct, queued, depth } = outcome
  const violation = ending._tag === 'Violated' ? ending.violation : undefined
  const all: Expected = {
    spec,
    verdict: verdictOf(ending),
    ...(violation !== undefined && { violated: violation.kind }),
    ...(violation !== undefined && 'name' in violation && { name: violation.name }),
    generated,
    distinct,
    queued,
    depth,
    trace: states.length,
  }
  const reported = Object.keys({ spec, ...given, ...(violation && { violated: '' }) })
  return Object.fromEntries(Object.entries(all).filter(([key]) => reported.includes(key))) as never
}

for (const [name, given] of Object.entries(expected)) {
  for (const memo of [false, true]) {
    test(`the result for ${name} matches TLC ${memo ? 'with' : 'without'} memoization`, async (t) => {
      t.deepEqual(summary(await exploreModel(name, given.spec, memo), given), given)
    })
  }
}
