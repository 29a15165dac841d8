/**
 * The format of a backup, which uses the journal's numbered and checksummed records. The first record has the
 * format's version and the identity of the server that took the backup. The next ones have the pieces of the
 * state, and the last one marks the end. Unlike a journal, a backup is valid only as a whole.
 */
import fs from 'node:fs'
import * as E from 'fp-ts/lib/Either.js'
import { parse } from 'fp-ts/lib/Json.js'
import * as t from 'io-ts'
import { openBytes } from '../journal/Files.ts'
import { BACKUP_FORMAT, decodeRecord, encodeRecord, noRecord } from '../journal/JournalFormat.ts'
import { addPiece, piecesOf } from '../storage/Pieces.ts'
import { identityCodec, type ServerIdentity } from '../storage/Storage.ts'

export interface BackupContents {
  readonly identity: ServerIdentity
  readonly state: unknown
}

const versionCodec = t.type({ format: t.string })
const headerCodec = t.type({ format: t.literal(BACKUP_FORMAT), identity: identityCodec })
const END = { endsBackup: true }

const payloadOf = (json: string): unknown => E.toUnion(parse(json))

function* payloadsOf({ identity, state }: BackupContents): Generator<object> {
  yield { format: BACKUP_FORMAT, identity }
  for (const { path, members } of piecesOf([state])) yield { path, members }
  yield END
}

/** Yields the lines of a backup. Each one is encoded on demand, and has about 1 MB. */
export function* encodeBackup(contents: BackupContents): Generator<string> {
  let previous = noRecord
  for (const payload of payloadsOf(contents)) {
    const { line, last } = encodeRecord(previous, payload)
    previous = last
    yield line
  }
}

const damageError = (name: string, line: number, problem: string): Error =>
  new Error(`${name}:${line}: ${problem}. Use another copy of the backup, or take a new one.`)

const checkHeader = (name: string, payload: unknown): void => {
  if (headerCodec.is(payload)) return
  if (!versionCodec.is(payload) || payload.format === BACKUP_FORMAT)
    throw damageError(name, 1, `the first record is not in the format "${BACKUP_FORMAT}"`)
  throw new Error(
    `${name}:1: the file has the format "${payload.format}", but this version reads only ` +
      `"${BACKUP_FORMAT}". Use a file from saveBackup, and the version of raft-conformance that wrote it.`,
  )
}

/**
 * Yields the JSON of each record in a backup file, except for the last one. Errors call the file `name`.
 * It leaves the state unparsed, so that a running server can verify a backup cheaply.
 *
 * @throws Error once it finds that the file is incomplete, damaged or in another format
 */
export function* readRecords(path: string, name = path): Generator<string> {
  using bytes = openBytes(fs.realpathSync(path))
  let [position, previous] = [0, noRecord]
  for (;;) {
    const line = previous.number + 1
    const record = decodeRecord(bytes, position, previous)
    if (E.isLeft(record)) throw damageError(name, line, record.left)
    if (record.right === null) throw damageError(name, line, 'the backup is incomplete')
    const { json, end, last } = record.right
    if (line === 1) checkHeader(name, payloadOf(json))
    position = end
    previous = last
    if (json === JSON.stringify(END)) break
    yield json
  }
  if (position < bytes.length)
    throw damageError(name, previous.number + 1, 'the backup has data after its end')
}

/** Reads a whole backup file. Throws like `readRecords`. */
export const readBackup = (path: string): BackupContents => {
  const [header, ...pieces] = Array.from(readRecords(path), payloadOf)
  const states: unknown[] = []
  for (const [k, piece] of pieces.entries())
    if (!addPiece(states, piece))
      throw damageError(path, k + 2, 'the record does not continue the state')
  if (!headerCodec.is(header) || states.length !== 1)
    throw damageError(path, pieces.length + 2, 'the backup does not have exactly one state')
  return { identity: header.identity, state: states[0] }
}
