/**
 * Writes one Raft server's trace for `raft-conformance check`. See docs/check/instrument.md.
 *
 * Recording is enabled only if the RAFT_TRACE environment variable names a directory. Each server
 * writes its own trace file in that directory.
 */
import { Buffer, isUtf8 } from 'node:buffer'
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { env } from 'node:process'
import { inspect, types } from 'node:util'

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
   * In a response, a write or the value that a client got, `undefined` is the same as `null`.
   *
   * Throws if JSON cannot identify a value, such as NaN or a function. The trace then fails `check`.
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

/** Decodes UTF-8. Each invalid byte becomes a lone surrogate, so different bytes stay different. */
const textOf = (bytes: Buffer): string => {
  if (isUtf8(bytes)) return bytes.toString()
  let text = ''
  for (let at = 0; at < bytes.length;) {
    const size = [1, 2, 3, 4].find((n) => isUtf8(bytes.subarray(at, at + n)))
    if (size === undefined) text += String.fromCharCode(0xdc00 + bytes.readUInt8(at))
    else text += bytes.toString('utf8', at, at + size)
    at += size ?? 1
  }
  return text
}

/** Returns the form in which an object is written, if that differs from its own properties. */
const contentOf = (value: object): unknown => {
  if (types.isAnyArrayBuffer(value)) return textOf(Buffer.from(value))
  if (types.isUint8Array(value) || types.isDataView(value))
    return textOf(Buffer.from(value.buffer, value.byteOffset, value.byteLength))
  if (types.isTypedArray(value)) return [...value]
  if (types.isBoxedPrimitive(value)) return value.valueOf()
  if (types.isDate(value)) return value.toISOString()
  if ('toJSON' in value && typeof value.toJSON === 'function')
    return Reflect.apply(value.toJSON, value, [])
  if (value instanceof Error)
    return Object.assign({ name: value.name, message: value.message, cause: value.cause }, value)
  return value
}

/** Returns true if an instance has state that its properties do not show, as a RegExp does. */
const hidesState = (value: object): boolean => {
  const classes: string[] = []
  for (let link: object | null = value; (link = Reflect.getPrototypeOf(link)) !== null;)
    classes.push(String(link.constructor))
  const isPlain = classes.length <= 1
  return !isPlain && (Object.keys(value).length === 0 || classes.join().includes('this.#'))
}

/** Returns an object's properties, without those that are undefined because they were not observed. */
const propertiesOf = (value: object, path: string): [string, unknown][] => {
  const isResult = path === 'line.results.succeeded' || path === 'line.reads.served'
  // A skipped retry returns nothing of its own, and its response defaults to the saved one.
  const isExecution = path === 'line.applied' && !('skipped' in value && value.skipped === true)
  const holdsValue = (key: string) =>
    path === 'line.applied.writes' ||
    (isResult && key === 'value') ||
    (isExecution && key === 'response')
  if (/^line\.(applied|results|reads)/.test(path) && hidesState(value))
    throw new Error(
      `${path} is an object with hidden state, expected plain data or a toJSON method`,
    )
  return Object.entries(value).filter(([key, field]) => field !== undefined || holdsValue(key))
}

const objectJson = (
  entries: Iterable<[unknown, unknown]>,
  path: string,
  inSet: boolean,
): string => {
  const members = new Map<string, string>()
  for (const [key, value] of entries) {
    const keyJson = toJson(key, path, true)
    const name = keyJson.startsWith('"') ? keyJson : JSON.stringify(keyJson)
    if (members.has(name)) throw new Error(`${path} has two keys that are written as ${name}`)
    members.set(name, `${name}:${toJson(value, `${path}.${name.slice(1, -1)}`, inSet)}`)
  }
  const texts = [...members.values()]
  return `{${(inSet ? texts.sort() : texts).join()}}`
}

/**
 * Returns JSON that identifies a value, or throws. Unlike this function, JSON.stringify writes every
 * Map as {} and NaN as null.
 *
 * @param path The keys that lead to the value, without the indexes of arrays.
 * @param inSet Whether to sort keys, so that a Set's order depends only on its contents.
 */
const toJson = (original: unknown, path: string, inSet = false): string => {
  const value = typeof original === 'object' && original !== null ? contentOf(original) : original
  if (value === undefined || value === null) return 'null'
  if (typeof value === 'string' || typeof value === 'boolean') return JSON.stringify(value)
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'number' && Number.isFinite(value))
    return String(Number.isInteger(value) ? BigInt(value) : value)
  if (typeof value !== 'object')
    throw new Error(`${path} is ${inspect(value)}, expected a JSON value`)
  if (Array.isArray(value))
    return `[${Array.from(value, (item) => toJson(item, path, inSet)).join()}]`
  if (types.isSet(value))
    return `[${Array.from(value, (item) => toJson(item, path, true))
      .sort()
      .join()}]`
  return objectJson(types.isMap(value) ? value : propertiesOf(value, path), path, inSet)
}

/** Returns a note as it is, or its description if it has no JSON. The checker ignores notes. */
const writableNote = (note: unknown): unknown => {
  try {
    toJson(note, 'line.note')
    return note
  } catch {
    return inspect(note)
  }
}

/**
 * Returns a line's text. If there is none, writes a line that `check` rejects and throws. Otherwise, a
 * caller that catches the error would leave a shorter trace, which could pass.
 */
const toJsonLine = (file: number, line: Readonly<Record<string, unknown>>): string => {
  try {
    return `${toJson({ ...line, note: writableNote(line['note']) }, 'line')}\n`
  } catch (cause) {
    const recorderError = cause instanceof Error ? cause.message : inspect(cause)
    appendFileSync(file, `${JSON.stringify({ recorderError })}\n`)
    throw new Error(`RAFT_TRACE: cannot record a line: ${recorderError}`, { cause })
  }
}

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
  if (completeLength === 0) appendFileSync(file, toJsonLine(file, first))
  let lines = ''
  const recorder = {
    on: true,
    restarted: completeLength > 0,
    record: (line: object) => {
      if (recorder.on) lines += toJsonLine(file, { server, ...line })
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
