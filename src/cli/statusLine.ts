import { sanitizeLine } from '../report/Sanitize.ts'
import type { Io } from './io/Io.ts'

/** A status line on the terminal that a long-running command updates in place. */
export type StatusLine = {
  /**
   * Updates the line. Updates are rate-limited, and `text` is called only when the line is redrawn.
   */
  readonly update: (text: () => string) => void
  /** Erases the line. Call it before printing results. */
  readonly clear: () => void
}

/** The minimum time between redraws. */
const INTERVAL_MS = 100

const ERASE_LINE = '\r\u001b[2K'

const silent: StatusLine = { update: () => undefined, clear: () => undefined }

/** Returns a status line on standard error, which prints nothing unless that is a terminal. */
export const statusLine = (
  io: Pick<Io, 'control' | 'stderrIsTerminal' | 'now' | 'width'>,
): StatusLine => {
  if (!io.stderrIsTerminal) return silent
  let lastDrawnMs = Number.NEGATIVE_INFINITY
  let isShown = false
  return {
    update: (text) => {
      const now = io.now()
      if (now - lastDrawnMs < INTERVAL_MS) return
      lastDrawnMs = now
      isShown = true
      io.control(`${ERASE_LINE}${sanitizeLine(text()).slice(0, io.width - 1)}`)
    },
    clear: () => {
      if (isShown) io.control(ERASE_LINE)
      isShown = false
    },
  }
}

/** The default time between lines of progress if standard error is not a terminal. */
const LOG_INTERVAL_MS = 5000

/** Returns a status line on a terminal. Elsewhere, as in CI, an update occasionally prints a line. */
export const statusOrLog = (io: Io, logIntervalMs = LOG_INTERVAL_MS): StatusLine => {
  if (io.stderrIsTerminal) return statusLine(io)
  let lastLoggedMs = io.now()
  return {
    ...silent,
    update: (text) => {
      const now = io.now()
      if (now - lastLoggedMs < logIntervalMs) return
      lastLoggedMs = now
      io.stderr([text()])
    },
  }
}
