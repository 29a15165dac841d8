/**
 * Writes the steps of one Raft server for `raft-conformance check`: docs/RecorderTypeScript.md.
 *
 * RAFT_TRACE names the folder of a run, in which each server has a file. Without it nothing is recorded.
 */
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { env } from 'node:process'

export interface Recorder {
  /** Whether anything is recorded; ask before you build a costly line. */
  readonly on: boolean
  /** Whether the server ran before in this run, and so owes a line with the action Restart. */
  readonly restarted: boolean
  /** Keeps the line of a step until `flush`. A field that is `undefined` was not observed; nil is `null`. */
  readonly record: (line: object) => void
  /** Writes what was kept. Call it when the state is on disk, before messages leave. */
  readonly flush: () => void
  /** Ends the recording as a crash would: what was not flushed is lost. */
  readonly close: () => void
}

const nothing = (): void => undefined

const textOf = (line: object): string => `${JSON.stringify(line)}\n`

/**
 * @param servers the ids of all, also of those that join later
 * @param header further fields of the trace's header, the same on every server
 */
export const openRecorder = (
  server: string,
  servers: readonly string[],
  header: object = {},
): Recorder => {
  const folder = env['RAFT_TRACE'] ?? ''
  if (folder === '')
    return { on: false, restarted: false, record: nothing, flush: nothing, close: nothing }
  mkdirSync(folder, { recursive: true })
  const path = join(folder, `${server.replace(/[^\p{L}\p{N}.-]/gu, '_')}.ndjson`)
  const file = openSync(path, 'a')
  // A server that was killed may have left half a line.
  const whole = readFileSync(path).lastIndexOf('\n') + 1
  truncateSync(path, whole)
  const first = { format: 'raft-trace', version: 1, servers: [...servers].sort(), ...header }
  if (whole === 0) appendFileSync(file, textOf(first))
  let lines = ''
  const recorder = {
    on: true,
    restarted: whole > 0,
    record: (line: object) => {
      if (recorder.on) lines += textOf({ server, ...line })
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
