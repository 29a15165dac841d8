/** Newline-delimited text in UTF-8, which comes in pieces, as lines: as many at a time as a piece completes. */
import type { Either } from 'fp-ts/lib/Either.js'
import { isLeft, left, right } from 'fp-ts/lib/Either.js'
import { jsonValue } from './Json.ts'

/** What is wrong with a trace: what, what was expected, what to do. */
export interface TraceProblem {
  /** From 1; absent where the whole is concerned. */
  readonly line?: number
  readonly message: string
}

/** Some lines in their order, or why there are no more. */
export type Lines<Line, Problem = TraceProblem> = Either<
  Problem,
  {
    readonly lines: readonly Line[]
    /** The number of the last line of all, if its writer was cut off within: it is left out. */
    readonly tornLine?: number
    /** Of a text that is still being written, there is no more just now: an empty piece said so. */
    readonly pauses?: true
  }
>

export interface NumberedText {
  /** From 1. */
  readonly number: number
  readonly text: string
}

const NEWLINE = 0x0a
const BYTE_ORDER_MARK = /^\ufeff/

const decoder = () => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const utf8 = decoder()

/** The slow way, which tells the line. */
const lineByLine = (bytes: Uint8Array): Either<string, string> => {
  const lines: string[] = []
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    end = bytes.indexOf(NEWLINE, start) + 1 || bytes.length
    try {
      lines.push(decoder().decode(bytes.subarray(start, end), { stream: true }))
    } catch {
      return left(lines.join(''))
    }
  }
  return right(lines.join(''))
}

/**
 * The text that bytes are in UTF-8, without a character that their end cuts off.
 *
 * @returns left: the lines before the first that is none
 */
export const textOfUtf8 = (bytes: Uint8Array): Either<string, string> => {
  try {
    return right(utf8.decode(bytes))
  } catch {
    return lineByLine(bytes)
  }
}

export const notUtf8 = 'not UTF-8, expected text in UTF-8; convert it, or mend what writes it'

/** Whole lines, and at the end what is left; also a line of more than so many bytes, which ends all. */
async function* wholeLines(
  pieces: AsyncIterable<Uint8Array>,
  most: number,
): AsyncGenerator<Uint8Array, void> {
  let begun: Uint8Array[] = []
  let length = 0
  for await (const piece of pieces) {
    if (piece.length === 0) {
      yield piece
      continue
    }
    const end = piece.lastIndexOf(NEWLINE) + 1
    if (end > 0) {
      yield joined([...begun, piece.subarray(0, end)])
      begun = []
      length = 0
    }
    begun.push(piece.subarray(end))
    length += piece.length - end
    if (length > most) break
  }
  if (length > 0) yield joined(begun)
}

const joined = (pieces: readonly Uint8Array[]): Uint8Array => {
  const whole = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const piece of pieces) {
    whole.set(piece, at)
    at += piece.length
  }
  return whole
}

const tooLong = (line: number, longest: number): TraceProblem => ({
  line,
  message: `the line is longer than ${longest} characters, expected newline-delimited JSON; write one object on each line`,
})

/** The lines of a text that are not blank, up to one that is too long. */
const numbered = (texts: readonly string[], from: number, longest: number) => {
  const excess = texts.findIndex((text) => text.length > longest)
  const lines: NumberedText[] = []
  for (let k = 0; k < (excess < 0 ? texts.length : excess); k++) {
    const text = texts[k] ?? ''
    if (/\S/.test(text)) lines.push({ number: from + k, text })
  }
  return excess < 0 ? { lines } : { lines, problem: tooLong(from + excess, longest) }
}

/**
 * The lines of a text that are not blank. A last line without its newline is complete if it is JSON: no
 * beginning of an object is.
 *
 * @param longest in UTF-16 units: a file without newlines must not fill the memory
 */
export async function* linesOf(
  pieces: AsyncIterable<Uint8Array>,
  longest: number,
): AsyncGenerator<Lines<NumberedText>, void> {
  let from = 1
  // No unit takes more than three bytes.
  for await (const bytes of wholeLines(pieces, 3 * longest)) {
    if (bytes.length === 0 && from > 1) yield right({ lines: [], pauses: true })
    const decoded = textOfUtf8(bytes)
    const text = isLeft(decoded) ? decoded.left : decoded.right
    const texts = (from === 1 ? text.replace(BYTE_ORDER_MARK, '') : text).split('\n')
    const { lines, problem } = numbered(texts, from, longest)
    from += texts.length - 1
    const last = lines.at(-1)
    if (problem === undefined && last?.number === from && jsonValue(last.text) === undefined)
      yield right({ lines: lines.slice(0, -1), tornLine: from })
    else if (lines.length > 0) yield right({ lines })
    const wrong = problem ?? (isLeft(decoded) ? { line: from, message: notUtf8 } : undefined)
    if (wrong !== undefined) {
      yield left(wrong)
      return
    }
  }
}
