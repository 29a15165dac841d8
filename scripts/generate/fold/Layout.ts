/** Realigns columns and rewraps lists in TLA+ source after names have been removed. */
import { wrapText } from '../../../src/report/Format.ts'

const WIDTH = 98
/** Matches the padding before a symbol that the specification aligns vertically. */
const ALIGNED = / +(?=(=|==|EXCEPT|\|->) )/g

/** A run of spaces before an aligned symbol. `end` is the symbol's column. */
interface Gap {
  readonly end: number
  readonly width: number
  readonly symbol: string
}

const gapsIn = (line = ''): readonly Gap[] =>
  [...line.matchAll(ALIGNED)].map(({ 0: spaces, 1: symbol = '', index }) => ({
    end: index + spaces.length,
    width: spaces.length,
    symbol,
  }))

const sameIn = (line: string | undefined, { end, symbol }: Gap): Gap | undefined =>
  gapsIn(line).find((gap) => gap.end === end && gap.symbol === symbol)

/**
 * Returns true if a line's text starts to the right of an aligned symbol. Such a line continues the
 * previous one, so it must shift when the symbol does.
 */
const isContinuation = (line: string, { end }: Gap): boolean => line.search(/\S/) > end

/** Removes the excess padding from the aligned column that starts on line `from`. */
const realignColumn = (lines: readonly string[], from: number, gap: Gap): readonly string[] => {
  const below = lines.slice(from)
  const height = [...below, ''].findIndex(
    (line) => !sameIn(line, gap) && !isContinuation(line, gap),
  )
  const column = below.slice(0, height)
  const excess = Math.min(...column.flatMap((line) => sameIn(line, gap)?.width ?? [])) - 1
  const narrower = column.map((line) => {
    const end = sameIn(line, gap)?.end ?? excess
    return line.slice(0, end - excess) + line.slice(end)
  })
  return [...lines.slice(0, from), ...narrower, ...below.slice(height)]
}

/** Removes the excess padding from every aligned column in the text. */
export const realignColumns = (text: string): string => {
  let lines: readonly string[] = text.split('\n')
  for (let at = 0; at < lines.length; at++)
    for (const k of gapsIn(lines[at]).keys()) {
      const gap = gapsIn(lines[at])[k]
      if (gap === undefined) continue
      const above = lines.slice(0, at).findLast((line) => !isContinuation(line, gap))
      if (sameIn(above, gap) === undefined) lines = realignColumn(lines, at, gap)
    }
  return lines.join('\n')
}

/** Rewraps each UNCHANGED tuple to use as few lines as possible. */
export const rewrapUnchanged = (text: string): string =>
  text.replace(/^(.*UNCHANGED <<)([^>]*)>>/gm, (_, head: string, list: string) => {
    const lines = wrapText(list, WIDTH - head.length)
    return `${head}${lines.join(`\n${' '.repeat(head.length)}`)}>>`
  })
