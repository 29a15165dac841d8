/**
 * A per-term upper bound on one quantity of one server, such as the number of entries that it has
 * stored. A missing field can only raise a bound, so logging less never causes a false alarm.
 */

export interface UpperBounds {
  /** By term, the bounds that apply to every peer. A bound of 0 is not stored. */
  readonly forAll: Map<number, number>
  /** By peer and then by term. The opposite nesting would need a map for each term. */
  readonly byPeer: Map<string, Map<number, number>>
  /** The ranges of terms in which the bound is infinite, in ascending order. */
  readonly unbounded: { from: number; to: number }[]
  /** The bound is infinite from this term on, because the server's latest steps show no term. */
  unboundedFrom: number
  /** The highest term in which a bound was raised. */
  latestTerm: number
}

/** The term of a step, if it is known, and a lower bound on that term. */
export interface StepTerm {
  readonly term: number | undefined
  readonly minTerm: number
}

export const createBounds = (): UpperBounds => ({
  forAll: new Map(),
  byPeer: new Map(),
  unbounded: [],
  unboundedFrom: Infinity,
  latestTerm: 0,
})

const boundsFor = ({ byPeer }: UpperBounds, peer: string): Map<number, number> => {
  let byTerm = byPeer.get(peer)
  if (byTerm === undefined) byPeer.set(peer, (byTerm = new Map<number, number>()))
  return byTerm
}

/** Raises the bound for `peer`, or for every peer if `peer` is unknown, to at least `value`. */
export const raise = (
  bounds: UpperBounds,
  { term, minTerm }: StepTerm,
  value: number,
  peer?: string,
): void => {
  if (term === undefined) {
    bounds.unboundedFrom = Math.min(bounds.unboundedFrom, minTerm)
    return
  }
  bounds.latestTerm = Math.max(bounds.latestTerm, term)
  const byTerm = peer === undefined ? bounds.forAll : boundsFor(bounds, peer)
  if ((byTerm.get(term) ?? 0) < value) byTerm.set(term, value)
}

/** Makes the bound infinite in the terms `from` through `to`. */
export const markUnbounded = ({ unbounded }: UpperBounds, from: number, to: number): void => {
  const last = unbounded.at(-1)
  if (last === undefined || last.to + 1 < from) unbounded.push({ from, to })
  else Object.assign(last, { from: Math.min(last.from, from), to: Math.max(last.to, to) })
}

/** Records that the server is in `term`, so its earlier steps cannot have been in a later term. */
export const endUnboundedAt = (bounds: UpperBounds, term: number): void => {
  if (bounds.unboundedFrom < Infinity) markUnbounded(bounds, bounds.unboundedFrom, term)
  bounds.unboundedFrom = Infinity
}

/** Returns the bound for `term` and `peer`, which is 0 if it was never raised. */
export const boundOf = (bounds: UpperBounds, term: number, peer?: string): number => {
  if (term >= bounds.unboundedFrom) return Infinity
  const range = bounds.unbounded.findLast(({ from, to }) => from <= term || to < term)
  if (range !== undefined && range.to >= term) return Infinity
  const ofPeer = peer === undefined ? undefined : bounds.byPeer.get(peer)?.get(term)
  return Math.max(bounds.forAll.get(term) ?? 0, ofPeer ?? 0)
}

/** The number of terms that `mayReachSince` scans before it assumes that the bound is reached. */
const MAX_SCANNED_TERMS = 1_000

/** Returns false only if no term from `since` on satisfies `counts` and has a bound >= `value`. */
export const mayReachSince = (
  bounds: UpperBounds,
  since: number,
  value: number,
  counts: (term: number) => boolean,
): boolean => {
  if (bounds.unboundedFrom < Infinity || (bounds.unbounded.at(-1)?.to ?? -1) >= since) return true
  for (let term = bounds.latestTerm; term >= since; term--) {
    if (bounds.latestTerm - term > MAX_SCANNED_TERMS) return true
    if (boundOf(bounds, term) >= value && counts(term)) return true
  }
  return false
}
