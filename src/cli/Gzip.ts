/** Decompresses gzip with zlib. */
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'

export const isGzipName = (file: string): boolean => file.endsWith('.gz')

const CHUNK_BYTES = 1 << 16

const EXTRA_DATA = 'data after its end'

/** Implements `Gunzip`. Node's DecompressionStream would ignore data after the end. */
export async function* gunzip(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let size = 0
  async function* counted() {
    for await (const chunk of chunks) {
      size += chunk.length
      yield chunk
    }
  }
  const stream = createGunzip({ chunkSize: CHUNK_BYTES })
  try {
    // Errors reach the reader of the stream, so the callback ignores them.
    yield* pipeline(Readable.from(counted()), stream, () => undefined)
  } catch (error) {
    // This happens instead of a silent stop if the data resumes exactly at the start of a chunk.
    const resumes = (error as NodeJS.ErrnoException).code === 'ERR_STREAM_PUSH_AFTER_EOF'
    throw resumes ? new Error(EXTRA_DATA) : error
  }
  // zlib stops silently at zeros after a member. A crash can leave such a hole before further events.
  if (stream.bytesWritten < size) throw new Error(EXTRA_DATA)
}
