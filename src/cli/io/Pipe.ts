/** Makes a pipe readable any number of times, so that it is checked exactly like a file. */
import { randomUUID } from 'node:crypto'
import { openSync, readSync, unlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { type InputProblem, replay, type TraceSource } from '../../check/runs/TraceSources.ts'
import { problemOfSystemError } from './SystemError.ts'

/** The number of bytes that are kept in memory. The rest of a longer pipe goes to a temporary file. */
const MAX_BUFFERED_BYTES = 32 << 20

const CHUNK_BYTES = 1 << 18

/** Opens a file that has no name, and so disappears however the process ends. */
const openTemporary = (): number => {
  const path = join(tmpdir(), `raft-conformance-${randomUUID()}`)
  const descriptor = openSync(path, 'wx+', 0o600)
  unlinkSync(path)
  return descriptor
}

/**
 * Returns a function that yields `start` and then `rest`. It copies `rest` only as far as a reader gets,
 * so that an endless pipe with an invalid line cannot fill the disk.
 */
const spooled = (start: readonly Uint8Array[], rest: AsyncIterator<Uint8Array>) => {
  const descriptor = openTemporary()
  let size = 0
  /** Shared by the readers that are waiting for the next chunk. It stays set at the end, and after an error. */
  let growing: Promise<boolean> | undefined
  const grow = async (): Promise<boolean> => {
    const next = await rest.next()
    if (next.done === true) return false
    writeFileSync(descriptor, next.value)
    size += next.value.length
    growing = undefined
    return true
  }
  return async function* (): AsyncIterable<Uint8Array> {
    yield* start
    for (let at = 0; at < size || (await (growing ??= grow()));) {
      const chunk = new Uint8Array(Math.min(CHUNK_BYTES, size - at))
      const length = readSync(descriptor, chunk, { position: at })
      at += length
      if (length > 0) yield chunk.subarray(0, length)
    }
  }
}

const noTemporaryFile = (file: string, error: unknown): InputProblem => ({
  file,
  message: `cannot keep this long input in ${tmpdir()} (${problemOfSystemError(undefined, error).message}); set TMPDIR to a writable directory, or save the input to a file`,
})

/** Returns a source for a stream that can be read only once. */
export const pipeSource = async (
  file: string,
  bytes: AsyncIterable<Uint8Array>,
  maxBuffered = MAX_BUFFERED_BYTES,
): Promise<TraceSource> => {
  const rest = bytes[Symbol.asyncIterator]()
  const start: Uint8Array[] = []
  for (let size = 0; size < maxBuffered;) {
    const next = await rest.next()
    if (next.done === true) return { file, open: () => Promise.resolve(E.right(replay(start))) }
    start.push(next.value)
    size += next.value.length
  }
  const reader = E.tryCatch(
    () => spooled(start, rest),
    (error) => noTemporaryFile(file, error),
  )
  return { file, open: () => Promise.resolve(E.flap(undefined)(reader)) }
}
