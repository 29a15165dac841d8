/** Reads traces that are compressed with gzip, without holding them in memory. */
import { pipeline, Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { createGunzip, type Gunzip } from 'node:zlib'
import * as E from 'fp-ts/lib/Either.js'
import type { InputProblem, TraceSource } from '../check/runs/TraceSources.ts'

export const isGzipName = (file: string): boolean => file.endsWith('.gz')

const CHUNK_BYTES = 1 << 16

/** Returns a stream of the decompressed bytes. Errors reach its reader, so the callback ignores them. */
const decompress = (chunks: AsyncIterable<Uint8Array>): Gunzip =>
  pipeline(Readable.from(chunks), createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined)

const hasCode = (error: unknown, prefix: string): error is Error =>
  error instanceof Error && 'code' in error && String(error.code).startsWith(prefix)

const EXTRA_DATA = 'data after its end'

/** Returns the reason why the chunks are not complete gzip data, or undefined if they are. */
const findDamage = async (chunks: AsyncIterable<Uint8Array>): Promise<string | undefined> => {
  let size = 0
  async function* counted() {
    for await (const chunk of chunks) {
      size += chunk.length
      yield chunk
    }
  }
  const gunzip = decompress(counted())
  try {
    await finished(gunzip.resume())
  } catch (error) {
    if (hasCode(error, 'Z_')) return error.message
    // This happens instead of a silent stop if the data resumes exactly at the start of a chunk.
    if (hasCode(error, 'ERR_STREAM_PUSH_AFTER_EOF')) return EXTRA_DATA
    throw error
  }
  // zlib stops silently at zeros after a member. A crash can leave such a hole before further events.
  return gunzip.bytesWritten < size ? EXTRA_DATA : undefined
}

/** Decompresses a whole file. Returns a problem if it cannot be opened or is not valid gzip data. */
const findProblem = async ({ file, open }: TraceSource): Promise<InputProblem | undefined> => {
  const opened = await open()
  if (E.isLeft(opened)) return opened.left
  const damage = await findDamage(opened.right)
  if (damage === undefined) return undefined
  return {
    file,
    message: `cannot decompress the file (${damage}), expected complete gzip data; compress the trace again, or remove .gz from its name if it is not compressed`,
  }
}

/**
 * Returns a source for the decompressed contents of a file. The whole file is validated when it is
 * first opened, because gzip has its checksum at the end. Otherwise, a damaged line could be reported
 * as a mistake of the program that wrote the trace.
 */
export const gzipSource = (compressed: TraceSource): TraceSource => {
  let validation: Promise<InputProblem | undefined> | undefined
  return {
    file: compressed.file,
    open: async () => {
      const problem = await (validation ??= findProblem(compressed))
      return problem === undefined ? E.map(decompress)(await compressed.open()) : E.left(problem)
    },
  }
}
