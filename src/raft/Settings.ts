/** Validates a cluster's settings and converts them to the constants that `step` takes. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { serverIdCodec } from './Codecs.ts'
import { serverSet } from './Configuration.ts'
import { findOptionConflict } from './OptionConflicts.ts'
import type { ServerId } from './Scalars.ts'
import type { Constants, OptionName } from './Constants.ts'
import { constantsOf, defaultMaxSessions, findUnknownOption } from './Server.ts'
import type { EncodedMachine, Json } from './EncodedMachine.ts'
import {
  defaultMaxResponseBytes,
  encodeMachine,
  limitedRegister,
  type StateMachine,
} from './TypedMachine.ts'

/** The settings that all servers of a cluster must share. They never change. */
export interface CoreSettings<S extends Json, C extends Json, R extends Json> {
  /**
   * The voters with which the cluster was created. A server that joins later uses the same list, and
   * learns the current membership from the leader.
   */
  readonly initialVoters: readonly ServerId[]
  /**
   * The application's state machine, whose commands must come from `encodeCommand`. The default is the
   * specification's register: any string is a command, which replaces the state and returns the old one.
   */
  readonly machine?: StateMachine<S, C, R>
  /** The extensions to enable, as an array or a set. The default is basic Raft. */
  readonly options?: readonly OptionName[] | ReadonlySet<OptionName>
  /** The maximum number of client sessions that a server keeps (§8). The default is 64. */
  readonly maxSessions?: number
  /**
   * The largest response that a session saves, in bytes of JSON in UTF-8. The default is 2,048. If a
   * response is larger, or is nested more than 64 levels deep, a retry gets ResponseNotSaved.
   */
  readonly maxResponseBytes?: number
}

const findVoterProblem = (voters: readonly ServerId[]): string | undefined => {
  if (voters.length === 0) return 'initialVoters is empty; list at least one server'
  if (serverSet(voters).length < voters.length)
    return `initialVoters has a duplicate: ${voters.join(', ')}; list each server once`
  const invalid = voters.findIndex((id): boolean => !serverIdCodec.is(id))
  return invalid < 0
    ? undefined
    : `initialVoters has the id ${JSON.stringify(voters[invalid])}; expected ${serverIdCodec.name}`
}

const toEncodedMachine = <S extends Json, C extends Json, R extends Json>(
  machine: StateMachine<S, C, R> | undefined,
  maxResponseBytes: number,
): E.Either<string, EncodedMachine> => {
  if (machine === undefined) return E.right(limitedRegister(maxResponseBytes))
  const { codecs, initial } = machine
  return codecs.state.is(initial)
    ? E.right(encodeMachine(machine, maxResponseBytes))
    : E.left(`the machine's initial state is invalid; expected ${codecs.state.name}`)
}

/**
 * Returns the constants for a cluster, or a message that describes the first problem: no voters, a
 * repeated or invalid id, an unknown option, options that conflict, a limit below 1, or an
 * initial state that the machine's own codec rejects.
 */
export const configure = <S extends Json, C extends Json, R extends Json>(
  settings: CoreSettings<S, C, R>,
): E.Either<string, Constants> => {
  const { initialVoters, machine, maxSessions = defaultMaxSessions } = settings
  const { maxResponseBytes = defaultMaxResponseBytes } = settings
  const options = [...(settings.options ?? [])]
  const problem =
    findVoterProblem(initialVoters) ?? findUnknownOption(options) ?? findOptionConflict(options)
  return pipe(
    problem === undefined ? E.right(settings) : E.left(problem),
    E.filterOrElse(
      () => Number.isInteger(maxSessions) && maxSessions >= 1,
      () => `maxSessions is ${maxSessions}; expected an integer of at least 1`,
    ),
    E.filterOrElse(
      () => Number.isInteger(maxResponseBytes) && maxResponseBytes >= 1,
      () => `maxResponseBytes is ${maxResponseBytes}; expected an integer of at least 1`,
    ),
    E.flatMap(() => toEncodedMachine(machine, maxResponseBytes)),
    E.map((encoded) => constantsOf(initialVoters, { options, maxSessions, machine: encoded })),
  )
}
