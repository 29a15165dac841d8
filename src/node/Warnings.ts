/** Keeps a recurring problem from filling the operator's log. */
type Warn = (warning: string) => void

const MAX_PER_MINUTE = 60
const MAX_LENGTH = 2000

/** Returns a function that reports a warning, unless it repeats the previous one or there are too many. */
export const limitWarnings = (warn: Warn, nowMs = () => performance.now()): Warn => {
  let previous = ''
  let count = 0
  let resetAtMs = -Infinity
  return (warning) => {
    if (warning === previous) return
    if (nowMs() >= resetAtMs) {
      count = 0
      resetAtMs = nowMs() + 60_000
    }
    if (count === MAX_PER_MINUTE) return
    previous = warning
    warn(warning.slice(0, MAX_LENGTH))
    if (++count === MAX_PER_MINUTE) warn('too many warnings; dropping more for up to a minute')
  }
}
