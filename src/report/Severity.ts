/** Ranks results. The site's main thread imports this module, so it must not import the checker. */

/** The verdicts, most serious first. `warning` is a pass with a stall or a waived violation. */
export const SEVERITIES = ['failed', 'unusable', 'inconclusive', 'warning', 'passed'] as const

export type ResultSeverity = (typeof SEVERITIES)[number]

/** Sorts by severity, most serious first. Equally serious items keep their order. */
export const bySeverity = <A>(
  items: readonly A[],
  severity: (item: A) => ResultSeverity,
): readonly A[] =>
  items.toSorted((a, b) => SEVERITIES.indexOf(severity(a)) - SEVERITIES.indexOf(severity(b)))

/** Returns the symbol that accompanies a severity's color. */
export const symbolOf = (severity: ResultSeverity): string =>
  ({ failed: '✕', unusable: '✕', inconclusive: '?', warning: '!', passed: '✓' })[severity]
