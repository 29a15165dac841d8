/** The fields of a trace line that follow a client's request from its arrival to its outcome. */
import {
  anything,
  closed,
  dictionary,
  flag,
  list,
  optional,
  orObject,
  required,
  text,
} from './Codec.ts'
import { Command, Positive } from './Observed.ts'

/** A success, with the response that the client got. */
export interface CommandValue {
  readonly command: string
  readonly value: unknown
}

/** The commands that arrive or are answered. Each is named as in an entry's `value`, once per request. */
export interface CommandResults {
  /** The commands that clients give to this server, in any role. A forwarded copy is not listed. */
  readonly arrived?: readonly string[]
  readonly succeeded?: readonly (string | CommandValue)[]
  /** The commands that will never take effect. */
  readonly failed?: readonly string[]
  /** The commands that are refused, or whose clients are told that the outcome is unknown. */
  readonly unknown?: readonly string[]
}

/** A served read, with the value that the client got. */
export interface ReadValue {
  readonly id: string
  /** The part of the state that was read, as in `writes`. Defaults to the empty string. */
  readonly key?: string
  readonly value: unknown
}

/** IDs of read-only requests. An ID must be unique among the pending reads of its server. */
export interface ReadMarks {
  readonly begun?: readonly string[]
  readonly served?: readonly (string | ReadValue)[]
  /** The reads that are answered with an error. */
  readonly refused?: readonly string[]
}

/** The effect of one command's entry on the state machine. */
export interface AppliedEntry {
  readonly index: number
  /** True if the command was not executed, for example because it is a retry. */
  readonly skipped?: boolean
  /** The response for the entry's client. */
  readonly response?: unknown
  /** The new value of every key that the command changed. A key that was never written has one value, which need not be null. */
  readonly writes?: Readonly<Record<string, unknown>>
}

export const commandOf = (result: string | CommandValue): string =>
  typeof result === 'string' ? result : result.command

export const readIdOf = (read: string | ReadValue): string =>
  typeof read === 'string' ? read : read.id

export const servedIds = (reads: ReadMarks | undefined): readonly string[] =>
  reads?.served?.map(readIdOf) ?? []

const CommandValue = closed<CommandValue>('a command with a value', {
  command: required(Command),
  value: required(anything),
})

export const CommandResults = closed<CommandResults>('results of commands', {
  arrived: optional(list(Command)),
  succeeded: optional(list(orObject(Command, CommandValue))),
  failed: optional(list(Command)),
  unknown: optional(list(Command)),
})

const ReadId = text('a read ID (a string)')

const ReadValue = closed<ReadValue>('a read with a value', {
  id: required(ReadId),
  key: optional(text('a key (a string)')),
  value: required(anything),
})

export const ReadMarks = closed<ReadMarks>('read marks', {
  begun: optional(list(ReadId, { unique: true })),
  served: optional(list(orObject(ReadId, ReadValue), { unique: true })),
  refused: optional(list(ReadId, { unique: true })),
})

export const AppliedEntry = closed<AppliedEntry>('an applied entry', {
  index: required(Positive),
  skipped: optional(flag),
  response: optional(anything),
  writes: optional(dictionary('key', anything)),
})
