/**
 * Stable storage: one file of records, each a line with a checksum, so that it counts whole or not at
 * all. Every error of the disk is thrown and ends the process: after a failed write or sync nobody
 * knows what the file holds, and a second sync may succeed without having written anything.
 */
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { crc32 } from 'node:zlib'

export interface Journal<Item> {
  readonly path: string
  file: number
  /** Who waits for the next sync, in the order of their writes. */
  readonly waiting: (() => void)[]
  isSyncing: boolean
  /** What the file held when it was opened. */
  readonly found: readonly Item[]
  /** How many bytes of a torn record were cut off then. */
  readonly torn: number
}

const checksum = (text: string): string => crc32(text).toString(16).padStart(8, '0')

const lineOf = (record: unknown): string => {
  const text = JSON.stringify(record)
  return `${checksum(text)} ${text}\n`
}

const isWhole = (line: string): boolean => line.startsWith(`${checksum(line.slice(9))} `)

/** A file's name is written in its folder, which has to be synced too. */
const syncName = (path: string): void => {
  const folder = fs.openSync(dirname(path), 'r')
  fs.fsyncSync(folder)
  fs.closeSync(folder)
}

/**
 * Opens the journal in a folder, which is made if it is missing.
 *
 * @throws Error if a record is damaged, and not just cut short: it may have been acknowledged
 */
export const openJournal = <Item>(folder: string): Journal<Item> => {
  if (!fs.existsSync(folder)) fs.mkdirSync(folder)
  const path = join(folder, 'journal')
  const file = fs.openSync(path, 'a')
  const lines = fs.readFileSync(path, 'utf8').split('\n').slice(0, -1)
  const damaged = lines.findIndex((line) => !isWhole(line))
  if (damaged >= 0)
    throw new Error(`${path}:${damaged + 1}: wrong checksum; replace this server by a new one`)
  const length = lines.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0)
  const torn = fs.fstatSync(file).size - length
  fs.ftruncateSync(file, length) // Duty 6: a torn record never was.
  fs.fdatasyncSync(file) // Duty 6: what a killed process wrote may still be in memory only.
  syncName(path)
  syncName(folder)
  const found = lines.map((line) => JSON.parse(line.slice(9)) as Item)
  return { path, file, waiting: [], isSyncing: false, found, torn }
}

/** Returns when the record is on stable storage. */
export const appendNow = <Item>({ file }: Journal<Item>, record: Item): void => {
  fs.appendFileSync(file, lineOf(record))
  fs.fdatasyncSync(file)
}

/** One sync serves all writes before it; those that come meanwhile share the next. */
const sync = (journal: Journal<unknown>): void => {
  if (journal.isSyncing || journal.waiting.length === 0) return
  const served = journal.waiting.splice(0)
  journal.isSyncing = true
  fs.fdatasync(journal.file, (error) => {
    if (error !== null) throw error
    for (const done of served) done() // Duty 3: a write is done when it is synced, not before.
    journal.isSyncing = false
    sync(journal)
  })
}

/** Returns at once, and calls `done` when the record is on stable storage. */
export const append = <Item>(journal: Journal<Item>, record: Item, done: () => void): void => {
  fs.appendFileSync(journal.file, lineOf(record))
  journal.waiting.push(done)
  sync(journal)
}

/** Puts one record in the place of all. A crash leaves the old file or the new one. */
export const replace = <Item>(journal: Journal<Item>, record: Item): void => {
  const { path, file: old } = journal
  journal.file = fs.openSync(`${path}.new`, 'w')
  appendNow(journal, record) // Duty 3: a snapshot is synced before the entries go.
  fs.renameSync(`${path}.new`, path)
  syncName(path) // Duty 3: and so is its name.
  journal.waiting.push(() => fs.closeSync(old)) // A sync of it may be under way.
}
