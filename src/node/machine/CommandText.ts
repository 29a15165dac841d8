/** The text in which the log stores a client's command. */
import * as E from 'fp-ts/lib/Either.js'
import type { Json } from '../../raft/EncodedMachine.ts'
import type { Command } from '../../raft/Scalars.ts'
import {
  encodeCommand,
  isDeeperThan,
  MAX_COMMAND_DEPTH,
  type StateMachine,
} from '../../raft/TypedMachine.ts'
import { findNonJson, isPlain, isScalar, type Members } from './JsonValues.ts'
import { runAtOnce } from './Steps.ts'

/** The limit keeps one command from occupying a link for longer than a heartbeat. */
const MAX_COMMAND_BYTES = 1 << 18

/**
 * Ends each command whose state is reduced to what JSON stores (ADR 35). The commands in a journal of format 3
 * were acknowledged with results that could depend on an undefined property, and must replay to those results.
 * The mark is in the log so that all servers agree on it, and is white space so that the text is still JSON.
 */
const MARK = ' '

export const isMarked = (command: Command): boolean => command.endsWith(MARK)

/** Returns true for an instance of a class that has only fields. A method or a getter could expose private data. */
const hasOnlyFields = (object: Members): boolean => {
  if (isPlain(object)) return false
  const prototype: unknown = Object.getPrototypeOf(object)
  return isPlain(prototype) && Reflect.ownKeys(prototype).every((key) => key === 'constructor')
}

/**
 * Returns the data that JSON takes from an object, if that is all of its data: the result of its `toJSON`, as
 * for a Date, or its fields. Returns any other object, such as a Map, as it is.
 */
const dataOf = (object: Members): unknown => {
  const { toJSON } = object
  // An invalid Date becomes null.
  if (typeof toJSON === 'function') return (toJSON.call(object) as unknown) ?? object
  return hasOnlyFields(object) ? { ...object } : object
}

/** Returns the text of a command, or the reason that other servers would not see the command that was given. */
export const commandText = <S extends Json, C extends Json, R extends Json>(
  machine: StateMachine<S, C, R>,
  command: C,
): E.Either<string, Command> => {
  const { is, name } = machine.codecs.command
  try {
    const text = encodeCommand(machine, command)
    if (Buffer.byteLength(text) > MAX_COMMAND_BYTES)
      return E.left(`the command is larger than ${MAX_COMMAND_BYTES} bytes as JSON`)
    const parsed: unknown = JSON.parse(text)
    if (isDeeperThan(MAX_COMMAND_DEPTH, parsed))
      return E.left(`the command is nested more than ${MAX_COMMAND_DEPTH} levels deep`)
    const found = isScalar(command) ? undefined : runAtOnce(findNonJson({ command }, dataOf)).found
    if (found !== undefined) return E.left(found)
    return is(parsed) ? E.right(text + MARK) : E.left(`the command's JSON encoding is not ${name}`)
  } catch (error) {
    if (error instanceof RangeError) return E.left('the command is too large or too deep to encode')
    return E.left('the command is not a JSON value')
  }
}
