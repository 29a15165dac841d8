import { addLimits, type FuzzResults } from './Campaign.ts'
import { addEvidence } from './Evidence.ts'
import { addTotals } from './RunTotals.ts'

/** Adds up the numbers of two tallies and joins their lists. Other fields keep their first value. */
const sumTallies = <Tally extends object>(first: Tally | undefined, second: Tally): Tally => {
  if (first === undefined) return second
  const sums = Object.entries(first).map(([key, value]: readonly [string, unknown]) => {
    const other = second[key as keyof Tally]
    if (Array.isArray(value)) return [key, value.concat(other)]
    return [key, typeof value === 'number' ? value + Number(other) : value]
  })
  return Object.fromEntries(sums) as Tally
}

/** Adds the results of a later task, or of another seed's search, to `results`. */
export const addResults = (results: FuzzResults, later: FuzzResults): void => {
  const { ready, gallery, crashes, search, replay, hasFollowedGenerated } = later
  addLimits(results, later)
  results.findings.push(...later.findings)
  addTotals(results.totals, later.totals)
  addEvidence(results.evidence, later.evidence)
  Object.assign(results.reported, later.reported)
  results.mayDecline = [...new Set(results.mayDecline.concat(later.mayDecline))]
  if (ready) results.ready = ready
  if (gallery) results.gallery = gallery
  if (crashes) results.crashes = sumTallies(results.crashes, crashes)
  if (replay) results.replay = sumTallies(results.replay, replay)
  if (hasFollowedGenerated !== undefined) results.hasFollowedGenerated ||= hasFollowedGenerated
  if (search) {
    const inputClasses = Math.max(results.search?.inputClasses ?? 0, search.inputClasses)
    results.search = { ...sumTallies(results.search, search), inputClasses }
  }
}
