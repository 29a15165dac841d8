/** Finds the trace event in a line of an etcd log, which other loggers may share. */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from '../Codec.ts'
import { explain } from '../explain.ts'
import { withSignedIndexes } from '../ImpossibleValues.ts'
import { jsonValue } from '../Json.ts'
import { isTorn, parseLine } from '../LineDamage.ts'
import type { NumberedText } from '../Lines.ts'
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

/** Returns true if a line of text is an etcd trace event. */
export const isEtcdLine = (text: string): boolean => EtcdLine.is(jsonValue(withoutPrefix(text)))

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
  EVENT_LIKE.test(text.replaceAll('\0', '')) || text.startsWith('\x1f')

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
  if (!/^\s*\{\s*"/.test(json) && !mayHaveEvent(text)) return E.right(undefined)
  const line = parseLine(json)
  if (E.isRight(line) && EtcdLine.is(line.right)) return decodeEvent(line.right.event)
  // The lines of other loggers may have duplicate keys or invalid UTF-8.
  const value = E.isRight(line) ? line.right : jsonValue(json)
  const isEvent = value === undefined ? mayHaveEvent(text) : EtcdLine.is(value) || isTagged(text)
  if (!isEvent) return E.right(undefined)
  return E.flatMap(line, () => decodeEvent(isObject(value) ? value['event'] : undefined))
}
