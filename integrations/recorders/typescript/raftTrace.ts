/**
 * Writes one Raft server's trace for `raft-conformance check`. See docs/check/instrument.md.
 *
 * Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each server
 * writes its own trace file in that directory.
 */
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { env } from 'node:process'

export interface Recorder {
  /** True if recording is enabled. Check this before building an expensive line. */
  readonly on: boolean
  /**
   * True if the server has already run in this trace. If so, the caller must record a line with the
   * Restart action first.
   */
  readonly restarted: boolean
  /**
   * Buffers the trace line for one step until `flush` is called. Use `undefined` for a field that
   * was not observed, and `null` for an empty value, such as votedFor before the server votes.
   */
  readonly record: (line: object) => void
  /**
   * Writes the buffered lines to the trace file. Call this after persisting the server's state and
   * before sending any messages.
   */
  readonly flush: () => void
  /** Closes the trace file. Lines that have not been flushed are discarded, as in a crash. */
  readonly close: () => void
}

const noop = (): void => undefined

const toJsonLine = (line: object): string => `${JSON.stringify(line)}\n`

const fileName = (name: string): string => name.replace(/[^\p{L}\p{N}.-]/gu, '_')

/** Returns a distinct file name for each ID, by percent-encoding punctuation other than a colon. */
const traceName = (server: string): string => {
  const encode = (c: string) => `%${c.charCodeAt(0).toString(16).padStart(2, '0')}`
  return `${server.replace(/[^A-Za-z\d.:\P{ASCII}-]/gu, encode).replace(/:/g, '_')}.ndjson`
}

/**
 * Starts a new run, so that one process can record many tests. Recorders that this process or its
 * children open afterward write to a new subdirectory of RAFT_TRACE. Its name ends in the first
 * unused number, so the traces of earlier runs are kept.
 *
 * Returns the subdirectory, or undefined if RAFT_TRACE is not set.
 */
export const startRun = (name: string): string | undefined => {
  const root = env['RAFT_TRACE'] ?? ''
  if (root === '') return undefined
  mkdirSync(root, { recursive: true })
  for (let n = 1; ; n++) {
    const run = join(root, `${fileName(name)}-${String(n)}`)
    try {
      mkdirSync(run)
      env['RAFT_TRACE_RUN'] = run
      return run
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    }
  }
}

/**
 * Creates a server's trace file, or reopens it for appending after a restart. Returns a recorder
 * that does nothing if RAFT_TRACE is not set. Throws if the file cannot be opened.
 *
 * @param server The ID of the server to record.
 * @param servers The IDs of every server in the run, including those that join later.
 * @param header Additional header fields, which must be identical on every server.
 */
export const openRecorder = (
  server: string,
  servers: readonly string[],
  header: object = {},
): Recorder => {
  const root = env['RAFT_TRACE'] ?? ''
  if (root === '') return { on: false, restarted: false, record: noop, flush: noop, close: noop }
  const directory = env['RAFT_TRACE_RUN'] ?? root
  mkdirSync(directory, { recursive: true })
  const path = join(directory, traceName(server))
  const file = openSync(path, 'a')
  // Remove the partial line that a killed server may have left at the end of the file.
  const completeLength = readFileSync(path).lastIndexOf('\n') + 1
  truncateSync(path, completeLength)
  const first = { format: 'raft-trace', version: 1, servers: [...servers].sort(), ...header }
  if (completeLength === 0) appendFileSync(file, toJsonLine(first))
  let lines = ''
  const recorder = {
    on: true,
    restarted: completeLength > 0,
    record: (line: object) => {
      if (recorder.on) lines += toJsonLine({ server, ...line })
    },
    flush: () => {
      if (recorder.on) appendFileSync(file, lines)
      lines = ''
    },
    close: () => {
      if (recorder.on) closeSync(file)
      recorder.on = false
    },
  }
  return recorder
}
