/**
 * Removes sentences about optional features from comments. This relies on a convention in spec and
 * src/raft: a remark about an option is a separate sentence, which mentions one of the option's
 * identifiers or cites its source.
 */
import { wrapText } from '../../../src/report/Format.ts'

const WIDTH = 90
const BOX = 75

/** Returns the sentences of a comment that should be kept, or '' if there are none. */
export type CommentFilter = (text: string) => string

/** Matches a citation of the dissertation, or of §6, §7 or §8 of the paper. */
const OPTION_CITATION = String.raw`§[678]\b|[Dd]issertation`

/**
 * Returns a filter that drops each sentence that mentions a removed name or matches
 * OPTION_CITATION. If that applies to the first sentence, which states the topic, the filter drops
 * the entire comment.
 */
export const commentFilter = (removed: readonly string[]): CommentFilter => {
  // The specification's IsJoint is called isJoint in the core.
  const inCore = removed.map((name) => `${name.charAt(0).toLowerCase()}${name.slice(1)}`)
  const names = [...removed, ...inCore.filter((name) => /[A-Z]/.test(name))]
  const isRemoved = new RegExp(String.raw`\b(?:${names.join('|')})\b|${OPTION_CITATION}`)
  return (text) => {
    const [first = '', ...others] = text.split(/(?<=[.:]\)?)\s+(?=[A-Z])/)
    return isRemoved.test(first)
      ? ''
      : [first, ...others.filter((one) => !isRemoved.test(one))].join(' ')
  }
}

/** Formats paragraphs as the boxed comment at the top of a module. */
export const boxComment = (paragraphs: readonly string[]): string =>
  paragraphs
    .map((text) => wrapText(text, BOX).map((line) => `(* ${line.padEnd(BOX)} *)\n`))
    .map((lines) => lines.join(''))
    .join(`(* ${' '.repeat(BOX)} *)\n`)

/** Returns the filtered paragraphs of a module's header comment. */
export const headerOf = (
  lines: readonly string[],
  filterComment: CommentFilter,
): readonly string[] => {
  const end = lines.findIndex((line, k) => k > 0 && !line.startsWith('(*'))
  return lines
    .slice(1, end)
    .map((line) => line.slice(2, -2).trim())
    .join('\n')
    .split('\n\n')
    .map(filterComment)
    .filter((text) => text !== '')
}

/** Returns the filtered comment directly above a 1-based line number, or '' if nothing remains. */
export const commentAbove = (
  lines: readonly string[],
  line: number,
  filterComment: CommentFilter,
): string => {
  const above = lines.slice(0, line - 1)
  const comment = above.slice(above.findLastIndex((one) => !one.startsWith('\\*')) + 1)
  const text = comment.map((one) => one.slice(3)).join(' ')
  const left = filterComment(text)
  if (left === '') return ''
  return (left === text ? comment : wrapText(left, WIDTH - 3).map((one) => `\\* ${one}`))
    .map((one) => `${one}\n`)
    .join('')
}
