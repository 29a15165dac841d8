/**
 * Splits the output of TLC's `-tool` mode into messages, in bounded memory. In this mode, TLC wraps
 * each message in a frame that carries a numeric code and a severity. A specification can print any
 * amount of other output.
 */

/** The codes in TLC's `tlc2.output.EC` that affect the result. */
export const codes = {
  nestedExpression: 2103,
  assumptionFalse: 2104,
  invariantInitially: 2107,
  predicateInitially: 2108,
  invariant: 2110,
  actionProperty: 2112,
  deadlock: 2114,
  temporal: 2116,
  behavior: 2121,
  backToState: 2122,
  assertion: 2132,
  success: 2193,
  depth: 2194,
  counts: 2199,
  state: 2217,
  stuttering: 2218,
  counterexample: 2264,
  livenessUnderSymmetry: 2279,
  postconditionFalse: 2404,
  parsing: 3002,
  serverReady: 7000,
} as const

export interface TlcMessage {
  readonly code: number
  readonly severity: 'error' | 'warning' | 'other'
  readonly text: string
}

/** The parts of TLC's output that a result can depend on. */
export interface TlcTranscript {
  /** The first error with each code, in order. */
  readonly errors: readonly TlcMessage[]
  /** The text of the latest other message with each code. */
  readonly latest: ReadonlyMap<number, string>
  /** The states of the counterexample, or undefined if it is too long to keep. */
  readonly states: readonly string[] | undefined
  /** The first and the last lines outside of frames, without progress lines and stack traces. */
  readonly unframed: readonly string[]
}

export interface TlcReader {
  /** Returns a function that reads one stream of the process, in chunks of any size. */
  readonly openStream: () => (chunk: string) => void
  /** Returns the transcript once the streams have ended. */
  readonly end: () => TlcTranscript
}

/** The most characters that are kept of one message, and of a whole counterexample. */
export const MAX_CHARACTERS = 32_000_000
/** The number of unframed lines that are kept from the start, and from the end. */
const UNFRAMED_LINES = 100
const MAX_UNFRAMED_WIDTH = 2000

const START = /^@!@!@STARTMSG (\d+):(\d+) @!@!@\r?$/
const NOISE = /^(Parsing file|Semantic processing|Linting of|Starting|\s*$|\s+at )/

/** The severities in `tlc2.output.MP`. The second one marks a bug in TLC. */
const SEVERITIES: Readonly<Record<string, TlcMessage['severity']>> = {
  1: 'error',
  2: 'error',
  3: 'warning',
}

/** Copies a string. A substring would keep the whole chunk that it came from in memory. */
const copyOf = (text: string): string => structuredClone(text)

/** Collects the first and the last of any number of lines. */
const createExcerpt = () => {
  const first: string[] = []
  const last: string[] = []
  let omitted = 0
  const add = (line: string): void => {
    const kept = line.length > MAX_UNFRAMED_WIDTH ? copyOf(line.slice(0, MAX_UNFRAMED_WIDTH)) : line
    if (first.length < UNFRAMED_LINES) first.push(kept)
    else if (last.push(kept) > UNFRAMED_LINES) {
      last.shift()
      omitted += 1
    }
  }
  const lines = (): readonly string[] => [
    ...first,
    ...(omitted > 0 ? [`(omitted lines: ${omitted})`] : []),
    ...last,
  ]
  return { add, lines }
}

const appendBounded = (text: string, more: string): string =>
  text.length > MAX_CHARACTERS ? text : text + more

/** Returns a function that reads chunks, and passes on each complete line. */
const splitLines = (onLine: (line: string) => void): ((chunk: string) => void) => {
  let partial = ''
  return (chunk) => {
    for (const [k, part] of chunk.split('\n').entries()) {
      if (k > 0) onLine(partial)
      partial = k > 0 ? part : appendBounded(partial, part)
    }
  }
}

/** Returns a function that reads lines. A nested frame stays in the text of the outer message. */
const splitFrames = (
  onMessage: (message: TlcMessage) => void,
  onUnframed: (line: string) => void,
): ((line: string) => void) => {
  let open: { readonly code: number; readonly severity: string; text: string } | undefined
  return (line) => {
    if (open === undefined) {
      const [, code, severity = ''] = START.exec(line) ?? []
      if (code === undefined) onUnframed(line)
      else open = { code: Number(code), severity, text: '' }
    } else if (line.startsWith(`@!@!@ENDMSG ${open.code} @!@!@`)) {
      const text = copyOf(open.text.trim())
      onMessage({ code: open.code, severity: SEVERITIES[open.severity] ?? 'other', text })
      open = undefined
    } else open.text = appendBounded(open.text, `${line.replace(/\r$/, '')}\n`)
  }
}

/**
 * Returns a reader for the output of one TLC process.
 *
 * @param onMessage called with each message as soon as it is complete
 */
export const createTlcReader = (onMessage?: (message: TlcMessage) => void): TlcReader => {
  const errors: TlcMessage[] = []
  const latest = new Map<number, string>()
  const unframed = createExcerpt()
  const streams: ((chunk: string) => void)[] = []
  let states: string[] | undefined = []
  let stateCharacters = 0

  const keep = (message: TlcMessage): void => {
    const { code, severity, text } = message
    if (code === codes.state) {
      stateCharacters += text.length + 1
      if (stateCharacters >= MAX_CHARACTERS) states = undefined
      states?.push(text)
    } else if (severity !== 'error') latest.set(code, text)
    else if (!errors.some((error) => error.code === code)) errors.push(message)
    onMessage?.(message)
  }
  const keepUnframed = (line: string): void => {
    if (!NOISE.test(line)) unframed.add(line)
  }
  return {
    openStream: () => {
      const read = splitLines(splitFrames(keep, keepUnframed))
      streams.push(read)
      return read
    },
    end: () => {
      for (const read of streams) read('\n')
      return { errors, latest, states, unframed: unframed.lines() }
    },
  }
}
