/** Model checks a generated specification with and without memoization and compares the results. */
import deepEqual from 'deep-eql'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { createFreeBinders, reaches } from '../../../src/tla/compile/Walk.ts'
import type { QuantifierBound, Expr } from '../../../src/tla/names/Ir.ts'
import type { CompiledSpec } from '../../../src/tla/Tla.ts'
import { explore } from '../../../src/tla/Tla.ts'
import { compileSource } from '../compile/compileModel.ts'
import type { Choices } from './Specifications.ts'
import { specification } from './Specifications.ts'

export interface GeneratedCounts {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

export interface GeneratedResult {
  /**
   * The state counts with the generated invariant Safe as a state constraint, so that evaluating
   * Safe incorrectly affects the counts.
   */
  readonly counts: GeneratedCounts
  readonly isSafe: boolean
  readonly constructs: readonly string[]
}

const config = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n'

export const constrained = `${config}CONSTRAINT Safe\n`

/** Returns the bounds of a quantifier, or an empty list for any other node. */
const boundsOf = (node: Expr): readonly QuantifierBound[] =>
  node.kind === 'Exists' || node.kind === 'Forall' ? node.bounds : []

const isQuantified = (node: Expr): boolean => boundsOf(node).length > 0

const freeBinders = createFreeBinders()

/** Detectors for constructs that the model checker treats specially or has had bugs in. */
const tests: Readonly<Record<string, (node: Expr) => boolean>> = {
  'quantifiers within quantifiers': (node) =>
    node.kind === 'Exists' && reaches(node.body, isQuantified),
  'domains that depend on names': (node) =>
    boundsOf(node).some(({ domain }) => freeBinders(domain).size > 0),
  'domains that read next values': (node) =>
    boundsOf(node).some(({ domain }) => reaches(domain, ({ kind }) => kind === 'Prime')),
  'several names in one domain': (node) =>
    boundsOf(node).some(({ binders, tuple }) => !tuple && binders.length > 1),
  LET: ({ kind }) => kind === 'Let',
  'operators with arguments': (node) => node.kind === 'Apply' && node.args.length > 0,
  EXCEPT: ({ kind }) => kind === 'Except',
  'sets of functions': ({ kind }) => kind === 'FunctionSet',
}

export const constructs = Object.keys(tests)

const constructsIn = ({ specification: { next } }: CompiledSpec): readonly string[] =>
  Object.entries(tests).flatMap(([name, test]) => (reaches(next, test) ? [name] : []))

/** Returns the state counts, or the length of the counterexample if the invariant is violated. */
const exploration = (compiled: CompiledSpec, memo: boolean): GeneratedCounts | number => {
  const result = explore(compiled, { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  const { ending, generated, distinct, depth } = result.right.outcome
  if (ending._tag === 'EvaluationError') throw new Error(ending.diagnostic.message)
  return ending._tag === 'Complete' ? { generated, distinct, depth } : result.right.states.length
}

/**
 * Generates and model checks a specification. Returns a `Left` with the results and the source text
 * if the runs disagree or an evaluation fails.
 */
export const checkGenerated = async (
  choices: Choices,
): Promise<Either<string, GeneratedResult>> => {
  const text = specification(choices)
  const within = await compileSource('Generated', text, constrained)
  const checked = await compileSource('Generated', text, `${config}INVARIANT Safe\n`)
  const [memoized = [], plain] = [true, false].map((memo) => {
    try {
      return [within, checked].map((compiled) => exploration(compiled, memo))
    } catch (error) {
      return [String(error)]
    }
  })
  const [counts, found] = memoized
  const isSafe = typeof found === 'object'
  const isSound = deepEqual(memoized, plain) && (!isSafe || deepEqual(counts, found))
  if (isSound && typeof counts === 'object')
    return right({ counts, isSafe, constructs: constructsIn(checked) })
  return left(
    `with memoization: ${JSON.stringify(memoized)}, without: ${JSON.stringify(plain)}\n${text}`,
  )
}
