import { linesOf } from '../../src/trace/Lines.ts'
import { MAX_LINE_LENGTH, openLines } from '../../src/trace/Read.ts'

/** Opens a trace from UTF-8 input that is split at arbitrary points. */
export const openTrace = (chunks: AsyncIterable<Uint8Array>, maxLineLength = MAX_LINE_LENGTH) =>
  openLines(linesOf(chunks, maxLineLength))
