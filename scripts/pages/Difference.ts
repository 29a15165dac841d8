/** What has been added to a definition, line by line, as a code host colours it. */

/** Lines are the same however wide their columns are, and whatever closes behind them. */
const saidBy = (line: string): string => line.replace(/\s+/g, ' ').replace(/[\]),]+$/, '')

/** How many lines two texts share, from each of their lines on. */
const sharedFrom = (before: readonly string[], after: readonly string[]): readonly number[][] => {
  const shared = Array.from({ length: before.length + 1 }, () => after.map(() => 0).concat(0))
  for (let i = before.length - 1; i >= 0; i--)
    for (let j = after.length - 1; j >= 0; j--) {
      const [here, below] = [shared[i] ?? [], shared[i + 1] ?? []]
      here[j] =
        saidBy(before[i] ?? '') === saidBy(after[j] ?? '')
          ? 1 + (below[j + 1] ?? 0)
          : Math.max(below[j] ?? 0, here[j + 1] ?? 0)
    }
  return shared
}

/** What is the same stays next to what differs, and in the first line, which has the name. */
const AROUND = 2

const shortened = (lines: readonly string[]): readonly string[] => {
  const isNear = (at: number): boolean =>
    at === 0 || lines.slice(Math.max(0, at - AROUND), at + AROUND + 1).some((l) => !/^ /.test(l))
  return lines.flatMap((line, at) =>
    isNear(at) || (isNear(at - 1) && isNear(at + 1)) ? [line] : isNear(at - 1) ? ['   …'] : [],
  )
}

/** @returns lines that begin with `+` where they are new, with `-` where they are gone */
export const difference = (before: string, after: string): string => {
  const [old, now] = [before.split('\n'), after.split('\n')]
  const shared = sharedFrom(old, now)
  const lines: string[] = []
  for (let i = 0, j = 0; i < old.length || j < now.length;) {
    const [gone, added] = [shared[i + 1]?.[j] ?? -1, shared[i]?.[j + 1] ?? -1]
    if (i < old.length && j < now.length && saidBy(old[i] ?? '') === saidBy(now[j] ?? '')) {
      lines.push(` ${now[j] ?? ''}`)
      i++
      j++
    } else if (i < old.length && (j === now.length || gone >= added))
      lines.push(`-${old[i++] ?? ''}`)
    else lines.push(`+${now[j++] ?? ''}`)
  }
  return shortened(lines).join('\n')
}
