/** Breaks the long lines of an excerpt, so that TLA+ and TypeScript fit side by side. */
import { wrapText } from '../../src/report/Format.ts'

/** A place to break a line of TLA+. The text from column `at` moves to column `indent`. */
interface LineBreak {
  readonly at: number
  readonly indent: number
  readonly cost: number
}

interface Layout {
  readonly lines: readonly string[]
  readonly cost: number
}

/** The spaces at which a line may break, each with a cost that grows as readability suffers. */
const BREAKS: readonly (readonly [RegExp, number])[] = [
  [/(?<= ==| :| =>| =(?<=![^ ]* =)) +/g, 1],
  // A conditional that is too wide reads best when all of it moves, even if that adds a line.
  [/(?<=' +=) (?=IF)/g, -11],
  [/(?<=' +=) +/g, 5],
  [/(?<= \|->) +/g, 2],
  [/(?<=,) +|(?<=\S) +(?=THEN|ELSE)/g, 3],
  [/(?<=[\w)\]}"]) (?=(?:\/\\|\\\/|\\cup|\\o) (?!.*THEN))/g, 4],
  [/(?<=\S) (?=(?:[<>]=?|=|-|@@|\\|\\subseteq) )/g, 12],
]
const COST_PER_LINE = 10
const COST_PER_BRACKET = 3
const COST_OF_HANGING = 14
const COST_OF_OVERFLOW = 1000

const indentOf = (line: string): number => line.search(/\S/)

/** Returns the column after each bracket that is still open at the end of `text`. */
const openBrackets = (text: string): readonly number[] =>
  [...text.matchAll(/([([{]|<<)|[)\]}]|>>/g)].reduce<readonly number[]>(
    (open, { 1: opening, index }) =>
      opening === undefined ? open.slice(0, -1) : [...open, index + opening.length],
    [],
  )

/** Matches a line through its last bullet or LET. A continuation must stay to their right. */
const MARGIN = /^(?:.*(?:==|:|=>|THEN|ELSE|IN)(?= +(?:\/\\|\\\/) ))?(?: |\/\\|\\\/|LET |IN )*/

const breaksIn = (line: string): readonly LineBreak[] =>
  BREAKS.flatMap(([pattern, base]) =>
    [...line.matchAll(pattern)].flatMap(({ 0: spaces, index }) => {
      const at = index + spaces.length
      const head = line.slice(0, index)
      const open = openBrackets(head)
      const margin = MARGIN.exec(head)?.[0].length ?? 0
      const cost = COST_PER_LINE + base + COST_PER_BRACKET * open.length
      if (/^(THEN|ELSE)/.test(line.slice(at)))
        return [
          {
            at,
            indent: /^ *ELSE IF/.test(head) ? margin : Math.max(margin, head.lastIndexOf('IF ')),
            cost,
          },
        ]
      const aligned = open.at(-1) ?? margin
      const isItem = head.endsWith(',')
      const isUpdate = /!\S* =$/.test(head)
      return [
        { at, indent: isItem ? aligned : aligned + 2, cost: isUpdate ? cost + 1 : cost },
        { at, indent: margin + 2, cost: isUpdate ? cost : cost + COST_OF_HANGING },
      ]
    }),
  )

/**
 * Returns the cheapest way to fit the lines. Indentation is significant in TLA+, so the lines that
 * hang below a piece of text move along with it.
 */
const fit = (
  [line, ...rest]: readonly string[],
  width: number,
  known: Map<string, Layout>,
): Layout => {
  if (line === undefined) return { lines: [], cost: 0 }
  const key = [line, ...rest].join('\n')
  const cached = known.get(key)
  if (cached !== undefined) return cached
  const layoutOf = (first: string, others: readonly string[], cost: number): Layout => {
    const tail = fit(others, width, known)
    return { lines: [first, ...tail.lines], cost: cost + tail.cost }
  }
  const hangingBelow = (at: number): number => [...rest, ''].findIndex((one) => indentOf(one) < at)
  const overflows = (one: string): boolean => one.length > width
  const best = breaksIn(line)
    .filter(({ at, indent }) => indent < at && at <= width + 1)
    .filter(({ at }) => [line, ...rest.slice(0, hangingBelow(at))].some(overflows))
    .toSorted((a, b) => b.at - a.at)
    .map(({ at, indent, cost }) => {
      const moved = rest.map((one, k) => (k < hangingBelow(at) ? one.slice(at - indent) : one))
      return layoutOf(
        line.slice(0, at).trimEnd(),
        [' '.repeat(indent) + line.slice(at), ...moved],
        cost,
      )
    })
    .reduce(
      (a, b) => (b.cost < a.cost ? b : a),
      layoutOf(line, rest, overflows(line) ? COST_OF_OVERFLOW : 0),
    )
  known.set(key, best)
  return best
}

/** Returns a TLA+ definition with the same syntax tree, in at most `width` columns if possible. */
export const narrowTla = (text: string, width: number): string => {
  const isTooWide = (line: string): boolean => line.length > width
  const unpadded = (line: string): string =>
    line.replace(/' += \[(\w+) +EXCEPT(?=.*\]$)/, "' = [$1 EXCEPT")
  const lines = text
    .replace(/UNCHANGED <<[^>]*/g, (list) => list.replace(/\s+/g, ' '))
    // Join an update whose value has its own line, so that the value can move to the left.
    .replace(/(?<=!\S* =)\n +(?=.*\]\n *\/\\)/g, ' ')
    .replace(/ +==/, ' ==')
    .split('\n')
  // Give up the alignment of the updates if that saves a line break.
  const savesLine = lines.some((line) => isTooWide(line) && !isTooWide(unpadded(line)))
  return fit(savesLine ? lines.map(unpadded) : lines, width, new Map()).lines.join('\n')
}

/**
 * Finishes a declaration that Prettier has formatted for `width` columns. Drops `export` and doc
 * comments, rewraps line comments, and puts the three parameters of a rule on one line.
 */
export const narrowTypeScript = (text: string, width: number): string =>
  text
    .replace(/^export /, '')
    .replace(/^ *\/\*\*[^]*?\*\/\n/gm, '')
    .replace(/^( *\/\/ ).*(?:\n\1.*)*/gm, (comment, margin: string) =>
      wrapText(comment.replaceAll(margin, ''), width - margin.length)
        .map((line) => margin + line)
        .join('\n'),
    )
    .replace(
      /^(.*: Rule<.* = \()\n([^)]*),\n(\) =>.*)/,
      (_, head: string, list: string, tail: string) => {
        const parameters = list.trim().replace(/\s+/g, ' ')
        const line = head + parameters + tail
        return line.length <= width ? line : `${head}\n  ${parameters},\n${tail}`
      },
    )
