/**
 * Counts accepted and rejected test cases by kind. Agreement with TLC proves little unless each
 * kind has both, because a checker that always gives the same verdict would also agree.
 */
import type { OracleComparison } from './Task.ts'

export interface OracleTally {
  readonly kind: string
  readonly accepted: number
  readonly rejected: number
}

const accepting = ['conforms', 'holds']

/** Returns the counts for each kind, in order of first occurrence. Ignores disagreements. */
export const tally = (comparisons: readonly OracleComparison[]): readonly OracleTally[] => {
  const agreed = comparisons.filter(({ agrees }) => agrees)
  const kinds = new Set(comparisons.flatMap(({ kinds = [] }) => kinds))
  return Array.from(kinds, (kind) => {
    const ofKind = agreed.filter(({ kinds = [] }) => kinds.includes(kind))
    const accepted = ofKind.filter(({ result }) => accepting.includes(result)).length
    return { kind, accepted, rejected: ofKind.length - accepted }
  })
}

export const hasBothVerdicts = ({ accepted, rejected }: OracleTally): boolean =>
  accepted > 0 && rejected > 0
