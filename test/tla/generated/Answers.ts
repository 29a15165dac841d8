/** What the engine says of a generated specification, with the memo layer and without it. */
import { isDeepStrictEqual } from 'node:util'
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { createFreeBinders, reaches } from '../../../src/tla/compile/Walk.ts'
import type { Bound, Expr } from '../../../src/tla/names/Ir.ts'
import type { CompiledSpec } from '../../../src/tla/Tla.ts'
import { explore } from '../../../src/tla/Tla.ts'
import { machineFrom } from '../compile/machineOf.ts'
import type { Choices } from './Specifications.ts'
import { specification } from './Specifications.ts'

export interface Counts {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

export interface Answer {
  /** Within the invariant, so that they tell in which states it holds. */
  readonly counts: Counts
  readonly isSafe: boolean
  readonly constructs: readonly string[]
}

const behaviour = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n'

export const constrained = `${behaviour}CONSTRAINT Safe\n`

/** Of a quantifier. */
const boundsOf = (node: Expr): readonly Bound[] =>
  node.kind === 'Exists' || node.kind === 'Forall' ? node.bounds : []

const isQuantified = (node: Expr): boolean => boundsOf(node).length > 0

const freeBinders = createFreeBinders()

/** What the engine treats in ways of its own, and what its faults were in. */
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

/** The counts, or the length of the run to a state that breaks the invariant. */
const exploration = (machine: CompiledSpec, memo: boolean): Counts | number => {
  const result = explore(machine, { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  const { ending, generated, distinct, depth } = result.right.outcome
  if (ending._tag === 'EvaluationError') throw new Error(ending.diagnostic.message)
  return ending._tag === 'Complete' ? { generated, distinct, depth } : result.right.states.length
}

/** The answer, or how the engine contradicts itself. */
export const answerTo = async (choices: Choices): Promise<Either<string, Answer>> => {
  const text = specification(choices)
  const within = await machineFrom('Generated', text, constrained)
  const checked = await machineFrom('Generated', text, `${behaviour}INVARIANT Safe\n`)
  const [remembered = [], plain] = [true, false].map((memo) => {
    try {
      return [within, checked].map((machine) => exploration(machine, memo))
    } catch (error) {
      return [String(error)]
    }
  })
  const [counts, found] = remembered
  const isSafe = typeof found === 'object'
  const isSound =
    isDeepStrictEqual(remembered, plain) && (!isSafe || isDeepStrictEqual(counts, found))
  if (isSound && typeof counts === 'object')
    return right({ counts, isSafe, constructs: constructsIn(checked) })
  return left(
    `${JSON.stringify(remembered)}, without the memo layer ${JSON.stringify(plain)}\n${text}`,
  )
}
