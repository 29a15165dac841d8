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
 * far, which reveals a record from another server's journal or from before the last snapshot.
 */
import { crc32 } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'

const FIELD_BYTES = 9
const HEADER_BYTES = 4 * FIELD_BYTES
const NEWLINE = 0x0a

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

/** Returns the line for the record that follows `previous`, and that record's number and checksum. */
export const encodeRecord = (previous: LastRecord, payload: unknown) => {
  const json = JSON.stringify(payload)
  const last = { number: previous.number + 1, crc: crc32(json, previous.crc) }
  return { line: `${headerOf(last.number, Buffer.byteLength(json), last.crc)}${json}\n`, last }
}

/** The complete records at the start of a file. */
export interface JournalContents {
  /** The payloads, as JSON. */
  readonly payloads: readonly string[]
  /** The length of the complete records in bytes. Any further bytes are a torn write. */
  readonly length: number
  readonly last: LastRecord
}

/** Damage that a torn write cannot explain. */
export interface JournalCorruption {
  /** The number of the first bad line, starting at 1. */
  readonly line: number
  readonly problem: string
}

/** Decodes the record at the start of `rest`. Returns null if the record is torn. */
const decodeRecord = (
  rest: Buffer,
  previous: LastRecord,
): E.Either<string, { readonly payload: Buffer; readonly last: LastRecord } | null> => {
  const number = previous.number + 1
  const header = rest.toString('latin1', 0, HEADER_BYTES)
  if (rest.length < HEADER_BYTES)
    return /^([\da-f]{8} )*[\da-f]{0,8}$/.test(header)
      ? E.right(null)
      : E.left('the header is corrupt')
  const [found = 0, length = 0, crc = 0] = header.split(' ').map((digits) => parseInt(digits, 16))
  if (!/^([\da-f]{8} ){4}$/.test(header) || header !== headerOf(found, length, crc))
    return E.left('the header is corrupt')
  if (found !== number) return E.left(`found record ${found} where record ${number} should be`)
  const payload = rest.subarray(HEADER_BYTES, HEADER_BYTES + length)
  const terminator = rest[HEADER_BYTES + length]
  if (terminator === undefined)
    return payload.includes(NEWLINE)
      ? E.left('the record is shorter than its header says')
      : E.right(null)
  return terminator === NEWLINE && crc32(payload, previous.crc) === crc
    ? E.right({ payload, last: { number, crc } })
    : E.left('the record does not match its checksum')
}

/** Returns a file's complete records, or the first corruption. */
export const decodeJournal = (bytes: Buffer): E.Either<JournalCorruption, JournalContents> => {
  const payloads: string[] = []
  let [length, last] = [0, noRecord]
  for (;;) {
    const record = decodeRecord(bytes.subarray(length), last)
    if (E.isLeft(record)) return E.left({ line: last.number + 1, problem: record.left })
    if (record.right === null) return E.right({ payloads, length, last })
    payloads.push(record.right.payload.toString())
    length += HEADER_BYTES + record.right.payload.length + 1
    last = record.right.last
  }
}
