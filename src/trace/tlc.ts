/**
 * Reads the states and actions that TLC writes with `-dumpTrace json`. TLC turns the record keys of
 * the `messages` bag into strings, so the network is treated as unknown.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { isObject } from './Codec.ts'
import { show } from './explain.ts'
import { parseJson } from './Json.ts'
import {
  readFields,
  readItf,
  type ItfProblem,
  type ItfState,
  type ItfTrace,
  type ItfValue,
} from './itf.ts'

type Fields = Readonly<Record<string, unknown>>

/** A state with its position in the run. The order of states in the file is arbitrary. */
type Numbered = readonly [number: number, variables: Fields]

const isNumbered = (value: unknown): value is Numbered =>
  Array.isArray(value) && typeof value[0] === 'number' && isObject(value[1])

interface Step {
  readonly from: Numbered
  readonly name: string
  readonly context: Fields
  readonly to: Numbered
}

const stepOf = (edge: unknown): Step | undefined => {
  if (!Array.isArray(edge)) return undefined
  const [from, action, to] = edge as readonly unknown[]
  if (!isNumbered(from) || !isNumbered(to) || !isObject(action)) return undefined
  const { name, context = {} } = action
  return typeof name === 'string' && isObject(context) ? { from, name, context, to } : undefined
}

/** Returns true if a document is a TLC trace rather than one in the Informal Trace Format. */
const isTlcTrace = (document: unknown): document is Fields =>
  isObject(document) && Array.isArray(document['state']) && Array.isArray(document['action'])

const stateOf = (
  action: string | null,
  context: Fields,
  [number, { messages: _, ...variables }]: Numbered,
): E.Either<ItfProblem, ItfState> => {
  const unknown: ItfValue = { _tag: 'Unserializable', text: 'the network' }
  return pipe(
    E.Do,
    E.bind('picks', () => readFields(context, `the parameters of ${action ?? ''}`, 0)),
    E.bind('values', () => readFields(variables, `state ${number}`, 0)),
    E.map(({ picks, values }) => ({ action, picks, variables: { ...values, messages: unknown } })),
  )
}

const problem = (message: string): E.Either<ItfProblem, never> => E.left({ message })

/** Reads a TLC trace. If the run ends in a cycle, omits the step back to the earlier state. */
const readTlcTrace = (document: Fields): E.Either<ItfProblem, ItfTrace> => {
  const edges = document['action'] as readonly unknown[]
  const steps: Step[] = []
  for (const [k, edge] of edges.entries()) {
    const step = stepOf(edge)
    if (step === undefined)
      return problem(
        `action[${k}] is ${show(edge)}, expected [state, action, state]; export the trace with -dumpTrace json`,
      )
    if (Object.keys(step.context).length === 0)
      return problem(
        `action[${k}] (${step.name}) has no arguments, expected them in "context"; use a version of TLC that writes this field`,
      )
    if (step.to[0] > step.from[0]) steps.push(step)
  }
  steps.sort((a, b) => a.from[0] - b.from[0])
  const [first] = steps
  if (first === undefined) return problem('action is empty, expected at least one step')
  const taken = [
    [null, {}, first.from] as const,
    ...steps.map((s) => [s.name, s.context, s.to] as const),
  ]
  return pipe(
    taken,
    E.traverseArray(([name, context, state]) => stateOf(name, context, state)),
    E.map((states) => ({ varTypes: {}, vars: Object.keys(first.from[1]), states, loop: null })),
  )
}

/**
 * Parses a run of a specification in TLC's JSON format or the Informal Trace Format. Returns the
 * run or the first error.
 */
export const readSpecRun = (text: string): E.Either<ItfProblem, ItfTrace> =>
  pipe(
    parseJson(text, 'a trace from TLC or in the Informal Trace Format'),
    E.mapLeft((message) => ({ message })),
    E.flatMap((document) => (isTlcTrace(document) ? readTlcTrace(document) : readItf(document))),
  )
