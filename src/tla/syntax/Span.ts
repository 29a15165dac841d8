/** The contents of a source file, and the file name to use in diagnostics. */
export interface SourceText {
  readonly file: string
  readonly text: string
}

/** A range of source text. Lines and columns start at 1, and `endColumn` is exclusive. */
export interface Span {
  readonly file: string
  readonly line: number
  readonly column: number
  readonly endLine: number
  readonly endColumn: number
}

/**
 * Formats the start of a span as `file:line:column`, which editors and terminals make clickable.
 */
export const showSpan = (span: Span): string =>
  `${span.file}:${String(span.line)}:${String(span.column)}`

/** Returns the span of the character at `offset` in `text`. */
export const spanAt = (file: string, text: string, offset: number): Span => {
  const before = text.slice(0, offset).split('\n')
  const line = before.length
  const column = (before.at(-1) ?? '').length + 1
  return { file, line, column, endLine: line, endColumn: column + 1 }
}

export interface Position {
  readonly line: number
  readonly column: number
}

/** Returns a function that converts an offset in `text` to a line and column by binary search. */
export const lineIndex = (text: string): ((offset: number) => Position) => {
  const starts = [0]
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) starts.push(at + 1)
  return (offset) => {
    let low = 0
    let high = starts.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if ((starts[middle] ?? 0) <= offset) low = middle
      else high = middle - 1
    }
    return { line: low + 1, column: offset - (starts[low] ?? 0) + 1 }
  }
}
