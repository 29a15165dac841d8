/** Splits a stream of UTF-8 chunks into numbered lines, yielding them in batches. */
import * as E from 'fp-ts/lib/Either.js'
import { isTorn, withoutTrailingZeros } from './LineDamage.ts'
import { decodeLines, NEWLINE } from './Utf8.ts'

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
  /** Set for a last line that has no newline. */
  readonly isUnterminated?: true
}

const BYTE_ORDER_MARK = /^\ufeff/

/**
 * The preferred size of a batch in bytes. Each stage of a check takes a whole batch while its code is in the CPU's
 * caches. The objects of a larger batch would live long enough for the garbage collector to move them.
 */
const BATCH_BYTES = 1 << 17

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
    if (text.startsWith('{')) lines.push({ number: from + k, text })
    // Concatenated files can each have a byte order mark.
    else if (/\S/.test(text))
      lines.push({ number: from + k, text: text.replace(BYTE_ORDER_MARK, '') })
  }
  return excess < 0 ? { lines } : { lines, problem: tooLong(from + excess, maxLength) }
}

/** Returns the last batch of a file whose last line has no newline. */
const lastBatch = (
  lines: readonly NumberedText[],
  { number, text: whole }: NumberedText,
): Lines<NumberedText> => {
  const text = withoutTrailingZeros(whole)
  if (text.trim() === '' || isTorn(text)) return E.right({ lines, tornLine: number })
  return E.right({
    lines: [...lines, { number, text, isUnterminated: true }],
    // The zeros have replaced the newline and any text after it.
    ...(text !== whole && { tornLine: number + 1 }),
  })
}

/**
 * Yields the non-blank lines of a UTF-8 stream in batches, ending at a line that is too long. Skips a
 * last line without a newline if it is only the beginning of a JSON object. Read a line with `parseLine`,
 * which rejects invalid UTF-8.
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
    const texts = decodeLines(bytes)
    const { lines, problem } = numbered(texts, from, maxLength)
    from += texts.length - 1
    const last = lines.at(-1)
    if (last?.number === from) yield lastBatch(lines.slice(0, -1), last)
    else if (lines.length > 0) yield E.right({ lines })
    if (problem !== undefined) {
      yield E.left(problem)
      return
    }
  }
}
