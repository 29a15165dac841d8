/** A line-based diff of two definitions, for display in a Markdown `diff` block. */
import { diffArrays } from 'diff'

/** Normalizes a line so that alignment, closing brackets and trailing commas are ignored. */
const normalize = (line: string): string => line.replace(/\s+/g, ' ').replace(/[\]),]+$/, '')

/** The number of context lines around a change. A definition's first line is always shown. */
const CONTEXT_LINES = 2

const elideContext = (lines: readonly string[]): readonly string[] => {
  const isNear = (at: number): boolean =>
    at === 0 ||
    lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some((l) => !/^ /.test(l))
  return lines.flatMap((line, at) =>
    isNear(at) || (isNear(at - 1) && isNear(at + 1)) ? [line] : isNear(at - 1) ? ['   …'] : [],
  )
}

/**
 * Returns a diff with `+` before added lines, `-` before removed lines, and `…` for omitted
 * context.
 */
export const diffLines = (before: string, after: string): string => {
  const changes = diffArrays(before.split('\n'), after.split('\n'), {
    comparator: (old, now) => normalize(old) === normalize(now),
  })
  const lines = changes.flatMap(({ added, removed, value }) => {
    const marker = added ? '+' : removed ? '-' : ' '
    return value.map((line) => `${marker}${line}`)
  })
  return elideContext(lines).join('\n')
}
