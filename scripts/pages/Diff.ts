/** A line-based diff of two definitions, for display in a Markdown `diff` block. */

/** Normalizes a line so that alignment, closing brackets and trailing commas are ignored. */
const normalize = (line: string): string => line.replace(/\s+/g, ' ').replace(/[\]),]+$/, '')

/** Returns a table of the longest common subsequence's length for each pair of suffixes. */
const lcsTable = (before: readonly string[], after: readonly string[]): readonly number[][] => {
  const shared = Array.from({ length: before.length + 1 }, () => after.map(() => 0).concat(0))
  for (let i = before.length - 1; i >= 0; i--)
    for (let j = after.length - 1; j >= 0; j--) {
      const [here, below] = [shared[i] ?? [], shared[i + 1] ?? []]
      here[j] =
        normalize(before[i] ?? '') === normalize(after[j] ?? '')
          ? 1 + (below[j + 1] ?? 0)
          : Math.max(below[j] ?? 0, here[j + 1] ?? 0)
    }
  return shared
}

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
  const [old, now] = [before.split('\n'), after.split('\n')]
  const shared = lcsTable(old, now)
  const lines: string[] = []
  for (let i = 0, j = 0; i < old.length || j < now.length;) {
    const [removed, added] = [shared[i + 1]?.[j] ?? -1, shared[i]?.[j + 1] ?? -1]
    if (i < old.length && j < now.length && normalize(old[i] ?? '') === normalize(now[j] ?? '')) {
      lines.push(` ${now[j] ?? ''}`)
      i++
      j++
    } else if (i < old.length && (j === now.length || removed >= added))
      lines.push(`-${old[i++] ?? ''}`)
    else lines.push(`+${now[j++] ?? ''}`)
  }
  return elideContext(lines).join('\n')
}
