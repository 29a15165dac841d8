/** Finds the trace event in a line of an etcd log, which other loggers may share. */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from '../Codec.ts'
import { explain } from '../explain.ts'
import { withSignedIndexes } from '../ImpossibleValues.ts'
import { jsonValue } from '../Json.ts'
import { hasGzipData, isTorn, parseLine } from '../LineDamage.ts'
import type { NumberedText } from '../Lines.ts'
import { FORMAT, TraceLine } from '../RaftTrace.ts'
import { AnyEvent, EtcdEvent, EtcdLine, type UnknownEvent } from './Event.ts'
import { findMessageError, isUnknownEvent } from './Unknown.ts'

/**
 * Replaces a logger's prefix, such as a time and a level, with spaces, which preserves the columns. Zeros
 * are not a prefix, because they can be events that a crash has erased.
 */
const withoutPrefix = (text: string): string =>
  text.startsWith('{"')
    ? text
    : text.replace(/^[^\0]*?(?=\{\s*")/, ({ length }) => ' '.repeat(length))

/** The keys that every event has. A logger that puts the event in a string escapes their quotes. */
const EVENT_KEYS = ['nid', 'name', 'state', 'role', 'conf'].map(
  (key) => new RegExp(String.raw`"${key}\\*"\s*:`),
)

const hasEventKeys = (text: string): boolean => EVENT_KEYS.every((key) => key.test(text))

/** Returns true if a line of text has an etcd trace event, even in a form that `eventOf` rejects. */
export const isEtcdLine = (text: string): boolean =>
  hasEventKeys(text) || EtcdLine.is(jsonValue(withoutPrefix(text)))

/** Returns true if the text has the tag and a server ID. This is much faster than parsing it. */
export const isTagged = (text: string): boolean =>
  text.includes('"nid"') && /"tag":\s*"trace"/.test(text)

/** Returns true for a last line that a crash has cut short after the logger's prefix. */
export const isTornEvent = ({ text, isUnterminated }: NumberedText): boolean =>
  isUnterminated === true && isTorn(withoutPrefix(text))

const EVENT_LIKE = /^\s*\{\s*"|"tag":\s*"trace"|"nid":/

/**
 * Returns true if text that is not JSON may be a damaged event, or events that were appended as UTF-16
 * or gzip. Skipping an event could hide a bug or cause a false alarm.
 */
const mayHaveEvent = (text: string): boolean =>
  EVENT_LIKE.test(text.replaceAll('\0', '')) || hasGzipData(text)

/** Is shorter than any event, and longer than the zeros in a binary integer that another logger prints. */
const ERASED = '\0'.repeat(32)

/** Returns an error message if a line without a tagged event cannot be that of another logger. */
const findHiddenEvents = (text: string, value: unknown): string | undefined => {
  if (text.includes(ERASED))
    return `zero bytes begin at column ${text.indexOf(ERASED) + 1}, so a crash may have erased events; truncate the file before this line`
  if (isObject(value) && (value['format'] === FORMAT || TraceLine.is(value)))
    return `the line belongs to a ${FORMAT}, but the file also has events of etcd-io/raft; put each trace in its own file`
  if (!hasEventKeys(text)) return undefined
  return text.includes('"nid"')
    ? 'the line looks like an event of etcd-io/raft without its tag; log each event as {"tag":"trace","event":{...}}'
    : "the line has an event of etcd-io/raft inside a string, as in Docker's log files; extract the original lines, for example with docker logs"
}

const skipLine = (text: string, value?: unknown): E.Either<string, undefined> => {
  const error = findHiddenEvents(text, value)
  return error === undefined ? E.right(undefined) : E.left(error)
}

export type ParsedEvent = { readonly known: EtcdEvent } | { readonly unknown: UnknownEvent }

const decodeEvent = (event: unknown): E.Either<string, ParsedEvent> => {
  if (AnyEvent.is(event)) {
    const error = findMessageError(event)
    if (error !== undefined) return E.left(error)
    if (isUnknownEvent(event)) return E.right({ unknown: event })
  }
  if (EtcdEvent.is(event)) return E.right({ known: event })
  const decoded = EtcdEvent.validate(withSignedIndexes(event), [{ key: 'event', type: EtcdEvent }])
  return E.isRight(decoded)
    ? E.right({ known: decoded.right })
    : E.left(`${explain('event', decoded.left)}; log events as state_trace.go in etcd-io/raft does`)
}

/** Parses a line of an etcd log. Returns undefined for a line that is not a trace event. */
export const eventOf = (text: string): E.Either<string, ParsedEvent | undefined> => {
  const json = withoutPrefix(text)
  // A failed parse is slow, and most lines of an application's log may be plain text.
  if (!/^\s*\{\s*"/.test(json) && !mayHaveEvent(text)) return skipLine(text)
  const line = parseLine(json)
  if (E.isRight(line) && EtcdLine.is(line.right)) return decodeEvent(line.right.event)
  // The lines of other loggers may have duplicate keys or invalid UTF-8.
  const value = E.isRight(line) ? line.right : jsonValue(json)
  const isEvent = value === undefined ? mayHaveEvent(text) : EtcdLine.is(value) || isTagged(text)
  if (!isEvent) return skipLine(text, value)
  return E.flatMap(line, () => decodeEvent(isObject(value) ? value['event'] : undefined))
}
