/** Writes a simulated run to one trace file, or to one file per server. */
import { extname } from 'node:path'
import * as E from 'fp-ts/lib/Either.js'
import { findForeignFile, isSeededTraceOf, type OwnOutput } from '../ForeignFile.ts'
import type { Io, TextSink } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import { findSharedOutput } from '../SharedOutput.ts'

/** The implementation that the header of a simulated trace names. */
export const SIMULATOR = 'raft-conformance'

const HISTORY_START = /^\{"client":\d+,"invoke":[\d.]+,"return":(null|[\d.]+),"operation":"/

/** The files that `simulate` may replace. */
const SIMULATED: OwnOutput = {
  rejection: 'a trace or history that simulate wrote; remove it or choose another name',
  recognizes: (start) =>
    start === '' || isSeededTraceOf(SIMULATOR, start) || HISTORY_START.test(start),
}

/** Inserts the server ID before the extension. For s1, `run.ndjson` becomes `run.s1.ndjson`. */
const serverLogPath = (path: string, server: string): string => {
  const extension = extname(path)
  return `${path.slice(0, path.length - extension.length)}.${server}${extension}`
}

/** Returns the files of a trace: none without `out`, and one for each of `servers` if they are given. */
const tracePaths = (out?: string, servers?: readonly string[]): readonly string[] =>
  out === undefined ? [] : (servers?.map((id) => serverLogPath(out, id)) ?? [out])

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
 * Calls `run` with a sink for each path, then commits the files and returns the result of `run`.
 * Discards all files if one cannot be created or `run` throws. The files are committed one at a
 * time, so a failed commit leaves the earlier files in place.
 */
export const withFiles = async <A>(
  io: Io,
  paths: readonly string[],
  run: (sinks: readonly TextSink[]) => Promise<A>,
): Promise<E.Either<Problem, A>> => {
  const open = new Set<TextSink>()
  try {
    for (const path of paths) {
      const sink = await io.createText(path)
      if (E.isLeft(sink)) return sink
      open.add(sink.right)
    }
    const result = await run([...open])
    for (const sink of open) {
      const committed = await sink.commit()
      open.delete(sink)
      if (E.isLeft(committed)) return committed
    }
    return E.right(result)
  } finally {
    for (const sink of open) await sink.discard()
  }
}

interface OutputOptions {
  readonly out?: string
  readonly perServer: boolean
  readonly history?: string
}

/** Calls `run` with the trace's writer. Returns a problem first if an output, even the history, is taken. */
export const writeTo = async <A>(
  io: Io,
  { out, perServer, history }: OutputOptions,
  servers: readonly string[],
  run: (write: Write) => Promise<A>,
): Promise<E.Either<Problem, A>> => {
  const paths = tracePaths(out, perServer ? servers : undefined)
  const traces = paths.map((path) => ['--out', path] as const)
  const problem =
    (await findSharedOutput(io, [...traces, ['--history', history]])) ??
    (await findForeignFile(io, paths.concat(history ?? []), SIMULATED))
  if (problem !== undefined) return E.left(problem)
  if (out === undefined) return E.right(await run((text) => io.stdout(text.trimEnd().split('\n'))))
  return withFiles(io, paths, (sinks) =>
    run(async (text, server) => {
      for (const [k, sink] of sinks.entries())
        if (server === undefined || server === servers[k]) await sink.write(text)
    }),
  )
}
