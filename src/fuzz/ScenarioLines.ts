/** The lines that only a scenario can have: an expectation, and the delivery of all pending messages. */
import * as E from 'fp-ts/lib/Either.js'
import type { ServerId } from '../raft/Scalars.ts'
import { closed, constant, isObject, list, nullable, optional, required } from '../trace/Codec.ts'
import { decodeValue } from '../trace/explain.ts'
import { Command, Natural, ObservedState, ServerId as Id } from '../trace/Observed.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { commandOf } from '../trace/Requests.ts'
import { deliver } from './Adaptation.ts'
import { sameObserved } from './sameObserved.ts'
import type { Inputs, ScheduleView } from './Schedule.ts'

/** A server's latest state, and everything that it has told its clients so far. */
interface Expectation {
  readonly state?: ObservedState
  readonly executed?: string | null
  readonly succeeded?: readonly string[]
  readonly failed?: readonly string[]
  readonly unknown?: readonly string[]
  readonly servedReads?: number
}

export interface ScenarioLine extends TraceLine {
  readonly expect?: Expectation
  /** The servers among which messages are delivered. The line's `server` has no meaning. */
  readonly deliver?: readonly ServerId[]
}

const ExpectLine = closed<{ readonly server: ServerId; readonly expect: Expectation }>(
  'an expectation',
  {
    server: required(Id),
    expect: required(
      closed<Expectation>('an expectation', {
        state: optional(ObservedState),
        executed: optional(nullable(Command)),
        succeeded: optional(list(Command)),
        failed: optional(list(Command)),
        unknown: optional(list(Command)),
        servedReads: optional(Natural),
      }),
    ),
  },
)

const DeliverAll = closed<{ readonly deliver: 'all' }>('a delivery', {
  deliver: required(constant('all')),
})

const DeliverAmong = closed<{ readonly deliver: readonly ServerId[] }>('a delivery', {
  deliver: required(list(Id, { min: 2, unique: true })),
})

/** Returns true if a parsed line is not a trace line, because it has `expect` or `deliver`. */
export const isScenarioLine = (value: unknown): boolean =>
  isObject(value) && ('expect' in value || 'deliver' in value)

/** Decodes a line for which `isScenarioLine` holds, or returns an error message. */
export const decodeScenarioLine = (
  servers: readonly ServerId[],
  value: unknown,
): E.Either<string, ScenarioLine> => {
  const decode = (): E.Either<string, Partial<ScenarioLine>> => {
    if (!isObject(value) || 'expect' in value) return decodeValue(ExpectLine, 'the line', value)
    return Array.isArray(value['deliver'])
      ? decodeValue(DeliverAmong, 'the line', value)
      : E.as(decodeValue(DeliverAll, 'the line', value), { deliver: servers })
  }
  return E.flatMap(decode(), ({ server = servers[0] ?? '', ...line }) => {
    if (line.expect !== undefined && Object.keys(line.expect).length === 0)
      return E.left('"expect" is empty, so it would always be met; add what the server must show')
    const unknown = [server, ...(line.deliver ?? [])].find((id) => !servers.includes(id))
    return unknown === undefined
      ? E.right({ server, ...line })
      : E.left(
          `the line names ${JSON.stringify(unknown)}, expected a server listed in the header (${servers.join(', ')}); correct the ID`,
        )
  })
}

/** Describes the first difference. An expected object may omit fields, at any depth. */
const findDifference = (path: string, expected: unknown, actual: unknown): string | undefined => {
  if (isObject(expected) && isObject(actual))
    return Object.entries(expected)
      .map(([key, each]) => findDifference(path ? `${path}.${key}` : key, each, actual[key]))
      .find((difference) => difference !== undefined)
  if (sameObserved(expected, actual)) return undefined
  const observed = actual === undefined ? 'not reported' : JSON.stringify(actual)
  return `${path} is ${observed}, expected ${JSON.stringify(expected)}`
}

const findUnmet = (view: ScheduleView, server: ServerId, expected: Expectation) => {
  const lines = view.lines.filter((line) => line.server === server)
  const answered = (outcome: 'succeeded' | 'failed' | 'unknown') =>
    lines.flatMap(({ results }) => results?.[outcome]?.map(commandOf) ?? [])
  const difference = findDifference('', expected, {
    ...view.latest(server),
    succeeded: answered('succeeded'),
    failed: answered('failed'),
    unknown: answered('unknown'),
    servedReads: lines.flatMap(({ reads }) => reads?.served ?? []).length,
  })
  return difference && `an expectation of ${server} is not met: ${difference}`
}

/** Ends a delivery among servers that never stop sending. */
const MAX_DELIVERIES = 1000

/** Follows a line that has `expect` or `deliver`. Returns a clause with the reason if it cannot. */
export function* followScenarioLine(
  view: ScheduleView,
  { server, expect, deliver: group = [] }: ScenarioLine,
): Inputs<string | undefined> {
  if (expect !== undefined) return findUnmet(view, server, expect)
  for (let k = 0; k < MAX_DELIVERIES; k++) {
    const next = view.network
      .inFlight()
      .find(({ message: { source = '', dest } }) => group.includes(source) && group.includes(dest))
    if (next === undefined) return undefined
    yield* deliver(view, next)
  }
  return `messages are still in flight after ${MAX_DELIVERIES} deliveries`
}
