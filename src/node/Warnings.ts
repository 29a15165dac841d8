/** Reports warnings in a way that can neither stop a server nor fill the operator's log. */
import fs from 'node:fs'
import { constVoid } from 'fp-ts/lib/function.js'

type Warn = (warning: string) => void

const MAX_PER_MINUTE = 60
const MAX_LENGTH = 2000

/** The lines that wait for a slow pipe. All servers share them, as they share standard error. */
const unwritten: Buffer[] = []
const MAX_UNWRITTEN = 2 * MAX_PER_MINUTE
const RETRY_MS = 10
/** The time for which these lines may keep the process from exiting. */
const LINGER_MS = 1000

/** Returns the number of bytes of a line that were written, or that are lost because of an error. */
const tryWriting = (line: Buffer): number => {
  // Wait for the application's queued output, or the warning could split one of its lines. Creating the stream
  // also makes a pipe nonblocking, so that a full one fails the write with EAGAIN.
  if (process.stderr.writableLength > 0) return 0
  try {
    return fs.writeSync(2, line)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 0 : line.length
  }
}

const flush = (waitedMs = 0): void => {
  for (let line; (line = unwritten.shift()) !== undefined;) {
    const rest = line.subarray(tryWriting(line))
    if (rest.length === 0) continue
    unwritten.unshift(rest)
    // The application's queued output keeps the process alive anyway, so that time does not count.
    const isQueued = process.stderr.writableLength > 0
    const timer = setTimeout(flush, RETRY_MS, isQueued ? 0 : waitedMs + RETRY_MS)
    if (waitedMs >= LINGER_MS) timer.unref()
    return
  }
}

/**
 * Writes a line to standard error if it can. It bypasses `process.stderr`, where a failed write emits an error
 * that ends the process. A listener for that error would also hide the failures of the application's own writes.
 */
export const writeToStderr = (line: string): void => {
  if (unwritten.length < MAX_UNWRITTEN && unwritten.push(Buffer.from(`${line}\n`)) === 1) flush()
}

/** Returns a function that drops a warning if `warn` throws or rejects. */
export const ignoringFailures =
  (warn: (warning: string) => unknown): Warn =>
  (warning) =>
    void new Promise((resolve) => resolve(warn(warning))).catch(constVoid)

const limit =
  (dropsRecent: boolean) =>
  (warn: Warn, nowMs = () => performance.now()): Warn => {
    let previous = ''
    let recent: string[] = []
    let resetAtMs = -Infinity
    return (given) => {
      const warning = given.slice(0, MAX_LENGTH)
      if (warning === previous) return
      if (nowMs() >= resetAtMs) {
        recent = []
        resetAtMs = nowMs() + 60_000
      }
      if (recent.length === MAX_PER_MINUTE || (dropsRecent && recent.includes(warning))) return
      previous = warning
      warn(warning)
      if (recent.push(warning) === MAX_PER_MINUTE)
        warn('too many warnings; dropping more for up to a minute')
    }
  }

/** Returns a function that reports a warning, unless it repeats the previous one or there are too many. */
export const limitWarnings = limit(false)

/**
 * Like `limitWarnings`, but reports each warning at most once per minute. Rejected peers keep reconnecting, so
 * their warnings alternate. Other warnings need their repeats, as when a disk hangs, recovers and hangs again.
 */
export const limitTransportWarnings = limit(true)
