/** Splits a stream of UTF-8 chunks into numbered lines, yielding them in batches. */
import * as E from 'fp-ts/lib/Either.js'
import { jsonValue } from './Json.ts'

/**
 * An error in a trace file. Where possible, the message gives the actual input, the expected input,
 * and a fix.
 */
export interface TraceProblem {
  /** The 1-based line number. Absent if the error concerns the whole file. */
  readonly line?: number
  readonly message: string
}

/** A batch of consecutive lines, or the error that ends the stream. */
export type Lines<Line, Problem = TraceProblem> = E.Either<
  Problem,
  {
    readonly lines: readonly Line[]
    /**
     * The line number of the file's last line, if that line was only partially written and was
     * skipped.
     */
    readonly tornLine?: number
    /**
     * Set when the reader has caught up with a file that is still being written (an empty chunk).
     */
    readonly pauses?: true
  }
>

export interface NumberedText {
  /** The 1-based line number. */
  readonly number: number
  readonly text: string
}

const NEWLINE = 0x0a
const BYTE_ORDER_MARK = /^\ufeff/

const decoder = () => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const utf8 = decoder()

/**
 * Decodes one line at a time, which is slower but locates the first line that is not valid UTF-8.
 */
const lineByLine = (bytes: Uint8Array): E.Either<string, string> => {
  const lines: string[] = []
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length
    try {
      lines.push(decoder().decode(bytes.subarray(start, end), { stream: true }))
    } catch {
      return E.left(lines.join(''))
    }
  }
  return E.right(lines.join(''))
}

/**
 * Decodes UTF-8, dropping an incomplete character at the end. If the bytes are invalid, returns
 * `left` with the text that precedes the first invalid line.
 */
export const decodeUtf8 = (bytes: Uint8Array): E.Either<string, string> => {
  try {
    return E.right(utf8.decode(bytes))
  } catch {
    return lineByLine(bytes)
  }
}

export const notUtf8 = 'invalid UTF-8; convert the file to UTF-8, or fix the program that writes it'

/**
 * The preferred size of a batch in bytes. The strings and objects of a small batch stay in the CPU
 * cache and die before the garbage collector has to move them.
 */
const BATCH_BYTES = 1 << 15

/** Splits bytes that end with a newline into parts that each end with a newline. */
function* intoBatches(bytes: Uint8Array): Generator<Uint8Array, void> {
  for (let start = 0, end; start < bytes.length; start = end) {
    end = bytes.indexOf(NEWLINE, start + BATCH_BYTES) + 1 || bytes.length
    yield bytes.subarray(start, end)
  }
}

/**
 * Regroups chunks so that each ends with a newline, except possibly the last. Passes empty chunks
 * through. Stops early if an unterminated line exceeds `maxBytes`.
 */
async function* alignToLines(
  chunks: AsyncIterable<Uint8Array>,
  maxBytes: number,
): AsyncGenerator<Uint8Array, void> {
  let pending: Uint8Array[] = []
  let length = 0
  for await (const chunk of chunks) {
    if (chunk.length === 0) {
      yield chunk
      continue
    }
    const end = chunk.lastIndexOf(NEWLINE) + 1
    if (end > 0) {
      const first = chunk.indexOf(NEWLINE, BATCH_BYTES) + 1 || end
      yield joined([...pending, chunk.subarray(0, first)])
      yield* intoBatches(chunk.subarray(first, end))
      pending = []
      length = 0
    }
    pending.push(chunk.subarray(end))
    length += chunk.length - end
    if (length > maxBytes) break
  }
  if (length > 0) yield joined(pending)
}

const joined = (chunks: readonly Uint8Array[]): Uint8Array => {
  const result = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const chunk of chunks) {
    result.set(chunk, at)
    at += chunk.length
  }
  return result
}

const tooLong = (line: number, maxLength: number): TraceProblem => ({
  line,
  message: `the line is longer than ${maxLength} characters, expected newline-delimited JSON; write one object per line`,
})

/**
 * Returns the non-blank lines with their line numbers, where `from` is the number of the first line
 * in `texts`. Stops with an error at a line that is too long.
 */
const numbered = (texts: readonly string[], from: number, maxLength: number) => {
  const excess = texts.findIndex((text) => text.length > maxLength)
  const lines: NumberedText[] = []
  for (let k = 0; k < (excess < 0 ? texts.length : excess); k++) {
    const text = texts[k] ?? ''
    if (text.startsWith('{') || /\S/.test(text)) lines.push({ number: from + k, text })
  }
  return excess < 0 ? { lines } : { lines, problem: tooLong(from + excess, maxLength) }
}

/**
 * Yields the non-blank lines of a UTF-8 stream in batches, ending at the first error. A last line
 * without a newline counts as complete if it is valid JSON, because a truncated JSON object never
 * is.
 *
 * @param maxLength the maximum line length in UTF-16 code units, which bounds memory use
 */
export async function* linesOf(
  chunks: AsyncIterable<Uint8Array>,
  maxLength: number,
): AsyncGenerator<Lines<NumberedText>, void> {
  let from = 1
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  for await (const bytes of alignToLines(chunks, 3 * maxLength)) {
    if (bytes.length === 0 && from > 1) yield E.right({ lines: [], pauses: true })
    const decoded = decodeUtf8(bytes)
    const text = E.isLeft(decoded) ? decoded.left : decoded.right
    const texts = (from === 1 ? text.replace(BYTE_ORDER_MARK, '') : text).split('\n')
    const { lines, problem } = numbered(texts, from, maxLength)
    from += texts.length - 1
    const last = lines.at(-1)
    if (problem === undefined && last?.number === from && jsonValue(last.text) === undefined)
      yield E.right({ lines: lines.slice(0, -1), tornLine: from })
    else if (lines.length > 0) yield E.right({ lines })
    const wrong = problem ?? (E.isLeft(decoded) ? { line: from, message: notUtf8 } : undefined)
    if (wrong !== undefined) {
      yield E.left(wrong)
      return
    }
  }
}
