/** The heading and alignment of a column in a plain-text table. */
export type Column = { readonly heading: string; readonly align: 'left' | 'right' }

const GAP = '  '

/** Formats a plain-text table as a heading line followed by one aligned line per row. */
export const showTable = (
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
): readonly string[] => {
  const all = [columns.map(({ heading }) => heading), ...rows]
  const widths = columns.map((_, k) => Math.max(...all.map((row) => (row[k] ?? '').length)))
  const cell = (text: string, k: number): string =>
    columns[k]?.align === 'right' ? text.padStart(widths[k] ?? 0) : text.padEnd(widths[k] ?? 0)
  return all.map((row) => row.map(cell).join(GAP).trimEnd())
}
