/** Decides whether the runs of `check` or `fuzz` have met `--require`. */
import { requiredSituations } from '../check/Verdict.ts'
import type { Situation, SituationCounts } from '../safety/situations/Situations.ts'
import { showUnusedFeatures, situationsToJson } from './Reach.ts'
import type { TraceOutcome } from './TraceOutcome.ts'

/** The rules and situations that no run has fully tested. Reports list them as an additional run. */
export interface UnmetRequirements {
  readonly why: string
  readonly outcome: TraceOutcome
  readonly json: object
}

export interface RequiredCoverage {
  readonly untestedRules: readonly string[]
  readonly situations: SituationCounts
  /** Lists the missing rules and situations, with advice. */
  readonly showMissing: (
    rules: readonly string[],
    missed: readonly Situation[],
  ) => readonly string[]
}

export const findUnmet = (
  { untestedRules, situations, showMissing }: RequiredCoverage,
  require: readonly string[] = [],
): UnmetRequirements | undefined => {
  const missedFor = (name: string) =>
    requiredSituations(name).filter((each) => situations[each].steps === 0)
  const rules = untestedRules.filter((rule) => require.includes(rule))
  const required = [...new Set(require)].filter(
    (name) => rules.includes(name) || missedFor(name).length > 0,
  )
  if (required.length === 0) return undefined
  const missed = [...new Set(required.flatMap(missedFor))]
  const reachable = missed.filter((each) => !situations[each].unused)
  const [name, verdict] = ['--require', 'inconclusive'] as const
  const why = `no run fully tested ${required.join(', ')}`
  const headline = `${verdict}: ${why}`
  const text = [
    `${name}: ${headline}`,
    ...showMissing(rules, reachable),
    ...showUnusedFeatures(situations, missed),
  ]
  return {
    why,
    outcome: { name, file: '-', verdict, headline, text, events: 0, seconds: 0 },
    json: { file: name, verdict, rules, situations: situationsToJson(situations, missed) },
  }
}
