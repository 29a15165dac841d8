/** Recognizes what crashes, loggers and editors do to a line, and says how to repair it without losing an event. */
import * as E from 'fp-ts/lib/Either.js'
import { isObject } from './Codec.ts'
import { show } from './explain.ts'
import { jsonValue, parseJson } from './Json.ts'
import { startOfLastObject, syntaxErrorAt } from './JsonSyntax.ts'
import { INVALID_BYTE, invalidColumn, SAVE_AS_UTF8 } from './Utf8.ts'

const EXPECTED = 'one JSON object per line'

/** Removes the zeros that a file system leaves if it has extended a file but lost the data. */
export const withoutTrailingZeros = (text: string): string => {
  let end = text.length
  while (text[end - 1] === '\0') end--
  return text.slice(0, end)
}

/** The keys that mark an event, a header and an event of etcd. */
const LINE_KEYS = ['server', 'format', 'tag']

/** Returns the offset of a whole event or header with which the text ends, if other text precedes it. */
const appendedLineAt = (text: string): number | undefined => {
  const start = startOfLastObject(text) ?? 0
  const value = start > 0 ? jsonValue(text.slice(start)) : undefined
  return isObject(value) && LINE_KEYS.some((key) => typeof value[key] === 'string')
    ? start
    : undefined
}

const beginsObject = (text: string): boolean =>
  /^\s*\{/.test(text) && syntaxErrorAt(text) === text.length

const endsInNote = (text: string): boolean => {
  const key = /"note"\s*:/.exec(text)
  if (key === null) return false
  const note = text.slice(key.index + key[0].length)
  return syntaxErrorAt(note) === note.length
}

/** Returns true if the text is the beginning of one line, and so has no complete event. */
export const isTorn = (text: string): boolean =>
  jsonValue(text) === undefined &&
  beginsObject(text) &&
  // After a cut such as `"state":`, an appended event is valid JSON. Only a note may look like one.
  (appendedLineAt(text) === undefined || endsInNote(text))

/** The first three bytes of gzip data, of which the second is invalid in UTF-8. */
const GZIP_SIGNATURE = `\x1f${INVALID_BYTE}\b`

/** Returns true if compressed data begins anywhere in a line. */
export const hasGzipData = (text: string): boolean => text.includes(GZIP_SIGNATURE)

const TAR_HEADER_BYTES = 512

/** Returns true for the first line of a zip file, or of a tar file. */
const startsArchive = (text: string): boolean =>
  text.startsWith('PK\x03\x04') || text.slice(0, TAR_HEADER_BYTES).includes('\0ustar')

const findEncodingError = (text: string): string | undefined => {
  const column = invalidColumn(text)
  if (column === undefined) return undefined
  return hasGzipData(text)
    ? 'the line is compressed with gzip, expected text; decompress the data with gzip -dc'
    : `invalid UTF-8 at column ${column}; ${SAVE_AS_UTF8}`
}

/** Describes the likely reason why a line is not valid JSON, or returns undefined if it finds none. */
const findSyntaxDamage = (text: string): string | undefined => {
  if (/[^\s\0]\r+[^\s\0]/.test(text))
    return 'a carriage return alone separates lines, expected a newline; save the file with LF or CRLF line ends'
  const at = syntaxErrorAt(text)
  if (at < text.length && isObject(jsonValue(text.slice(0, at))))
    return text[at] === '{'
      ? `another object begins at column ${at + 1}, expected ${EXPECTED}; write a newline after each one`
      : `${show(text.slice(at))} follows the object at column ${at + 1}, expected ${EXPECTED}; remove that text, and keep the object`
  const start = appendedLineAt(text)
  if (start === undefined)
    return text[at] === '\0'
      ? `column ${at + 1} has a zero byte, expected UTF-8 text; save the file as UTF-8 if it is UTF-16, or remove the line if a crash damaged it`
      : undefined
  const before = withoutTrailingZeros(text.slice(0, start))
  return before === '' || /^\s*\{/.test(before)
    ? `an incomplete line is followed by a complete one at column ${start + 1}, as after a crash and a restart; delete only the text before that column`
    : `the line has the prefix ${show(before)}, expected ${EXPECTED}; remove the text before column ${start + 1}, and log without a prefix`
}

/** Describes the damage to a line and its repair. Returns undefined if there is no known kind of damage. */
export const findLineDamage = (text: string): string | undefined => {
  if (jsonValue(text) !== undefined) return findEncodingError(text)
  if (startsArchive(text))
    return 'the file is an archive, expected a trace; unpack it, and check the files in it'
  // A crash inside a character leaves invalid bytes before the appended line.
  const error = appendedLineAt(text) === undefined ? findEncodingError(text) : undefined
  return error ?? findSyntaxDamage(text)
}

/** Parses a line of a file. Returns its value, or a message with the cause and the next step. */
export const parseLine = (text: string): E.Either<string, unknown> => {
  const value = parseJson(text, EXPECTED)
  if (E.isLeft(value))
    return E.left(findLineDamage(text) ?? `${value.left}; correct or remove the line`)
  const error = findEncodingError(text)
  return error === undefined ? value : E.left(error)
}
