/** Writes a simulated run as one trace file per server, for `simulate --per-server`. */
import { extname } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import type { Io, TextSink } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

/** Inserts the server ID before the extension. For s1, `run.ndjson` becomes `run.s1.ndjson`. */
const serverLogPath = (path: string, server: string): string => {
  const extension = extname(path)
  return `${path.slice(0, path.length - extension.length)}.${server}${extension}`
}

interface LogFiles {
  readonly write: (server: string, text: string) => Promise<void>
  readonly commit: () => Promise<E.Either<Problem, void>>
  readonly discard: () => Promise<void>
}

const createLogFiles = async (
  io: Io,
  path: string,
  servers: readonly string[],
): Promise<E.Either<Problem, LogFiles>> => {
  const sinks = new Map<string, TextSink>()
  const discard = async (): Promise<void> => {
    for (const sink of sinks.values()) await sink.discard()
  }
  for (const server of servers) {
    const sink = await io.createText(serverLogPath(path, server))
    if (E.isLeft(sink)) {
      await discard()
      return sink
    }
    sinks.set(server, sink.right)
  }
  return E.right({
    write: async (server, text) => {
      await sinks.get(server)?.write(text)
    },
    commit: async () => {
      for (const [server, sink] of sinks) {
        const committed = await sink.commit()
        sinks.delete(server)
        if (E.isRight(committed)) continue
        await discard()
        return E.left(committed.left)
      }
      return E.right(undefined)
    },
    discard,
  })
}

/** The approximate size of each buffered write, in characters. */
const CHUNK_LENGTH = 1 << 16

/**
 * Writes trace text. With per-server files, `server` selects the file, and text without a server,
 * such as the header, goes to every file.
 */
export type Write = (text: string, server?: string) => Promise<void>

/**
 * Returns a writer that batches lines into chunks, with one buffer per server if `perServer` is
 * true. The caller must call `flush` after the last line.
 */
export const bufferedWriter = (write: Write, perServer: boolean) => {
  const buffers = new Map<string | undefined, string>()
  return {
    add: async (text: string, server: string): Promise<void> => {
      const key = perServer ? server : undefined
      const chunk = `${buffers.get(key) ?? ''}${text}\n`
      buffers.set(key, chunk.length < CHUNK_LENGTH ? chunk : '')
      if (chunk.length >= CHUNK_LENGTH) await write(chunk, key)
    },
    flush: async (): Promise<void> => {
      for (const [server, chunk] of buffers) await write(chunk, server)
    },
  }
}

/**
 * Calls `run` with a writer for the per-server files, then commits the files and returns the result
 * of `run`. Discards all files if one cannot be created or `run` throws. The files are committed
 * one at a time, so a failed commit leaves the earlier files in place.
 */
export const withServerLogs = async <A>(
  io: Io,
  path: string,
  servers: readonly string[],
  run: (write: Write) => Promise<A>,
): Promise<E.Either<Problem, A>> => {
  const logs = await createLogFiles(io, path, servers)
  if (E.isLeft(logs)) return logs
  const { write, commit, discard } = logs.right
  try {
    const result = await run(async (text, server) => {
      for (const id of server === undefined ? servers : [server]) await write(id, text)
    })
    return E.as(await commit(), result)
  } catch (thrown) {
    await discard()
    throw thrown
  }
}
