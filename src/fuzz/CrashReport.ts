/** Finds the report of a crash in a process's standard error, which may also hold ordinary logs. */

/**
 * Match the line in which a C++, C, Go, Rust, Java, Python or Node program says why it stopped. A sanitizer
 * also reports the abort that follows an exception or an assertion, so the earlier patterns take precedence.
 */
const REASONS = [
  /^ +what\(\): |^terminate called|Assertion .* failed|^Assertion failed/,
  /^(panic|fatal error):|panicked at|ERROR: \w+Sanitizer/,
  /^(?!\s+at ).*(Error|Exception)(:|$)/,
]

/** Matches a position in a source file, as in `log.go:12` or `"raft.py", line 12`. */
const POSITION = /([\w-]+\.[a-z]{1,5})(?::|", line )(\d+)/

/** The number of positions that identify a crash. The first ones can all belong to the runtime. */
const MAX_POSITIONS = 8

/** Limits the work on a long line, which the patterns would scan repeatedly. */
const MAX_LINE = 500

/** Matches a value that can differ from one run to the next: a list, a record, or a word with a digit. */
const VALUE = /\[.*\]|\{.*\}|[\w-]*\d[\w-]*/g

/** Returns the lines from the start of the crash report, or undefined if no line looks like one. */
export const findCrashReport = (stderr: string): readonly string[] | undefined => {
  const lines = stderr.trimEnd().split('\n')
  const at = REASONS.map((reason) => lines.findLastIndex((line) => reason.test(line))).find(
    (k) => k >= 0,
  )
  if (at === undefined) return undefined
  // Python prints the stack before the exception.
  const traceback = lines.slice(0, at).findLastIndex((line) => line.startsWith('Traceback '))
  return lines.slice(traceback >= 0 && at === lines.length - 1 ? traceback : at)
}

/**
 * Returns a text that identifies a crash: the positions of its innermost stack frames. If there are none,
 * it returns `circumstances` and the reason for the crash, without the values of the particular run.
 */
export const crashSignature = (stderr: string, circumstances: string): string => {
  const report = findCrashReport(stderr) ?? stderr.trimEnd().split('\n').slice(-1)
  const [reason = '', ...rest] = report[0]?.startsWith('Traceback ') ? report.toReversed() : report
  const positions = [reason, ...rest.filter((line) => /^\s/.test(line))].flatMap(
    (line) => POSITION.exec(line.slice(-MAX_LINE))?.slice(1).join(':') ?? [],
  )
  return positions.length > 0
    ? positions.slice(0, MAX_POSITIONS).join(' ')
    : `${circumstances}: ${reason.slice(0, MAX_LINE).trim()}`.replace(VALUE, '_')
}
