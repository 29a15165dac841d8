/** Reports warnings in a way that can neither stop a server nor fill the operator's log. */
import fs from 'node:fs'
import { constVoid } from 'fp-ts/lib/function.js'

type Warn = (warning: string) => void

const MAX_PER_MINUTE = 60
const MAX_LENGTH = 2000

/**
 * Writes a line to standard error, or throws. A failed write to `process.stderr` would instead emit an error that
 * ends the process, and a listener for it would also hide the failures of the application's own writes.
 */
export const writeToStderr = (line: string): void => {
  // Creating process.stderr makes a pipe nonblocking, so that a full one fails the write instead of hanging the
  // server. In a worker thread, that stream has no descriptor.
  const { fd = 2 }: { readonly fd?: number } = process.stderr
  fs.writeSync(fd, `${line}\n`)
}

/** Returns a function that drops a warning if `warn` throws or rejects. */
export const ignoringFailures =
  (warn: (warning: string) => unknown): Warn =>
  (warning) =>
    void new Promise((resolve) => resolve(warn(warning))).catch(constVoid)

/**
 * Returns a function that reports a warning, unless it repeats the previous one or another from the same
 * minute, or there are too many.
 */
export const limitWarnings = (warn: Warn, nowMs = () => performance.now()): Warn => {
  let previous = ''
  const recent = new Set<string>()
  let resetAtMs = -Infinity
  return (given) => {
    const warning = given.slice(0, MAX_LENGTH)
    if (warning === previous) return
    if (nowMs() >= resetAtMs) {
      recent.clear()
      resetAtMs = nowMs() + 60_000
    }
    if (recent.size === MAX_PER_MINUTE || recent.has(warning)) return
    previous = warning
    recent.add(warning)
    warn(warning)
    if (recent.size === MAX_PER_MINUTE) warn('too many warnings; dropping more for up to a minute')
  }
}
