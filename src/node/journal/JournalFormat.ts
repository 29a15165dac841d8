/**
 * The journal's file format. Each record is one line: four fields of eight hexadecimal digits, and
 * then a JSON payload.
 *
 *     NUMBER LENGTH PAYLOAD-CRC HEADER-CRC PAYLOAD
 *
 * A torn write leaves a prefix of a record at the end of the file. Any other damage must not be
 * mistaken for one, because the record may have been acknowledged. The header therefore has its own
 * checksum, so that a corrupt length cannot make a complete record look torn. Records are numbered from
 * 1, which reveals a record that is missing, repeated or out of order. PAYLOAD-CRC covers all payloads so
 * far, which reveals a record from another server's journal or from before the last checkpoint.
 */
import { constants } from 'node:buffer'
import { crc32 } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import { parse } from 'fp-ts/lib/Json.js'

export const FORMAT = 'raft-journal 4'
/** This format has neither a `journalId` nor `peers`. Opening a journal migrates it. */
export const PREVIOUS_FORMAT = 'raft-journal 3'
/** A backup has the same kind of records, but no server can start from it. */
export const BACKUP_FORMAT = 'raft-backup 1'

const FIELD_BYTES = 9
const HEADER_BYTES = 4 * FIELD_BYTES
const NEWLINE = 0x0a
const SCAN_BYTES = 1 << 20

const field = (value: number): string => `${value.toString(16).padStart(8, '0')} `

const headerOf = (number: number, length: number, payloadCrc: number): string => {
  const fields = field(number) + field(length) + field(payloadCrc)
  return fields + field(crc32(fields))
}

/** The number and the PAYLOAD-CRC of the last record, on which the next record depends. */
export interface LastRecord {
  readonly number: number
  readonly crc: number
}

export const noRecord: LastRecord = { number: 0, crc: 0 }

/** Returns the line for the record that follows `previous`, its size, and its number and checksum. */
export const encodeRecord = (previous: LastRecord, payload: unknown) => {
  const json = JSON.stringify(payload)
  const length = Buffer.byteLength(json)
  if (length > constants.MAX_STRING_LENGTH) throw new Error('a record is too long to be read back')
  const last = { number: previous.number + 1, crc: crc32(json, previous.crc) }
  return {
    line: `${headerOf(last.number, length, last.crc)}${json}\n`,
    bytes: HEADER_BYTES + length + 1,
    last,
  }
}

/** A file's contents, which can be larger than a Buffer. */
interface Bytes {
  readonly length: number
  readonly subarray: (start: number, end: number) => Uint8Array
}

/** Returns a part of the file as a Buffer. `Bytes` avoids that type, which would need @types/node. */
const bufferAt = (bytes: Bytes, start: number, length: number): Buffer => {
  const { buffer, byteOffset, byteLength } = bytes.subarray(start, start + length)
  return Buffer.from(buffer, byteOffset, byteLength)
}

/** The complete records at the start of a file. */
export interface JournalContents {
  /** The parsed payloads. One that is not JSON appears as an Error. */
  readonly payloads: readonly unknown[]
  /** The length of these records in bytes. Without `damage`, any further bytes are a torn write. */
  readonly length: number
  readonly last: LastRecord
  readonly damage?: JournalCorruption
}

/** Damage that a torn write cannot explain. */
export interface JournalCorruption {
  /** The number of the first bad line, starting at 1. */
  readonly line: number
  readonly problem: string
  /** True if the bad line is the last one and has no end, so that it may never have been synced. */
  readonly isTail?: boolean
}

/** Decodes the record at `start`, and finds its end. Returns null if the record is torn. */
export const decodeRecord = (
  bytes: Bytes,
  start: number,
  previous: LastRecord,
): E.Either<
  string,
  { readonly json: string; readonly end: number; readonly last: LastRecord } | null
> => {
  const number = previous.number + 1
  const header = bufferAt(bytes, start, HEADER_BYTES).toString('latin1')
  if (header.length < HEADER_BYTES)
    return /^([\da-f]{8} )*[\da-f]{0,8}$/.test(header)
      ? E.right(null)
      : E.left('the header is corrupt')
  const [found = 0, length = 0, crc = 0] = header.split(' ').map((digits) => parseInt(digits, 16))
  if (!/^([\da-f]{8} ){4}$/.test(header) || header !== headerOf(found, length, crc))
    return E.left('the header is corrupt')
  if (found !== number) return E.left(`found record ${found} where record ${number} should be`)
  const rest = bufferAt(bytes, start + HEADER_BYTES, length + 1)
  const [payload, terminator] = [rest.subarray(0, length), rest[length]]
  if (terminator === undefined)
    return payload.includes(NEWLINE)
      ? E.left('the record is shorter than its header says')
      : E.right(null)
  return terminator === NEWLINE && crc32(payload, previous.crc) === crc
    ? E.right({
        json: payload.toString(),
        end: start + HEADER_BYTES + length + 1,
        last: { number, crc },
      })
    : E.left('the record does not match its checksum')
}

const hasNewline = (bytes: Bytes, from: number): boolean => {
  for (let start = from; start < bytes.length; start += SCAN_BYTES)
    if (bytes.subarray(start, start + SCAN_BYTES).includes(NEWLINE)) return true
  return false
}

/** Returns a file's complete records up to the first corruption. */
export const decodeJournal = (bytes: Bytes): JournalContents => {
  const payloads: unknown[] = []
  let [length, last] = [0, noRecord]
  for (;;) {
    const record = decodeRecord(bytes, length, last)
    if (E.isLeft(record)) {
      const isTail = !hasNewline(bytes, length)
      const damage = { line: last.number + 1, problem: record.left, isTail }
      return { payloads, length, last, damage }
    }
    if (record.right === null) return { payloads, length, last }
    payloads.push(E.toUnion(parse(record.right.json)))
    length = record.right.end
    last = record.right.last
  }
}
