/** Rewrites CONSTANTS and VARIABLES blocks, which have one name and its comment per line. */
import { wrapText } from '../../../src/report/Format.ts'
import type { CommentFilter } from './Comments.ts'

const WIDTH = 100

/** Matches a name, its comma, and a comment that may continue on the following lines. */
const ENTRY = /^ {2}(\w+),? +\\\* (.*(?:\n {5,}\\\* .*)*)/gm

/**
 * Returns the block with only the names that are kept, and with their comments filtered.
 *
 * @param block the lines after `CONSTANTS` or `VARIABLES`, in paragraphs with optional headings
 */
export const filterDeclarations = (
  block: string,
  isKept: (name: string) => boolean,
  filterComment: CommentFilter,
): string => {
  const paragraphs = block.split('\n\n').flatMap((paragraph) => {
    const [heading = ''] = /^ {2}\\\*.*\n/.exec(paragraph) ?? []
    const entries = [...paragraph.matchAll(ENTRY)]
      .map(([, name = '', comment = '']) => ({ name, comment: comment.replace(/\n +\\\*/g, '') }))
      .filter(({ name }) => isKept(name))
    if (entries.length === 0) return []
    const margin = Math.max(...entries.map(({ name }) => name.length)) + 5
    const shown = entries.map(({ name, comment }) => {
      const lines = wrapText(filterComment(comment).replace(/\.$/, ''), WIDTH - margin - 3)
      return (
        `  ${name},`.padEnd(margin) +
        lines.map((line) => `\\* ${line}`).join(`\n${' '.repeat(margin)}`)
      )
    })
    return [`${heading}${shown.join('\n')}\n`]
  })
  // Remove the comma after the last name.
  return paragraphs.join('\n').replace(/^( {2}\w+),(?=.*\n(?: {5,}.*\n)*$(?![^]))/m, '$1 ')
}
