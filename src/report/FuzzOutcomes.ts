/** Converts the results of `fuzz` into the outcomes that the JUnit, GitHub Actions and HTML reports share. */
import type { FuzzResults } from '../fuzz/Campaign.ts'
import { findingName } from '../fuzz/Findings.ts'
import { fuzzVerdict } from '../fuzz/FuzzVerdict.ts'
import { SAFETY_RULE_NAMES } from '../safety/Rules.ts'
import { type ReportContext, type SavedFinding, showFinding } from './FuzzFinding.ts'
import { titledList } from './Reach.ts'
import { findUnmet, type UnmetRequirements } from './Requirements.ts'
import type { TraceOutcome } from './TraceOutcome.ts'

/** The name of an outcome that concerns the whole command. */
export const WHOLE_COMMAND = 'fuzz'

const EVERY_PART = { hasChart: true, hasOptionsHint: false, hasReplayCommand: true }

const outcomeOfFinding = (finding: SavedFinding, context: ReportContext): TraceOutcome => {
  const { file, run, foundAfterMs } = finding
  const text = showFinding(finding, context, EVERY_PART)
  // A finding starts with `FILE:LINE: HEADLINE`, or with `FILE: HEADLINE` if no line is at fault.
  const [first = ''] = text
  const rest = file !== undefined && first.startsWith(file) ? first.slice(file.length) : ''
  const [, line, headline = first] = /^(?::(\d+))?: (.*)/s.exec(rest) ?? []
  return {
    name: file ?? findingName(finding),
    file: file ?? '-',
    ...(line !== undefined && { line: Number(line) }),
    verdict: 'failed',
    headline,
    text,
    events: run.lines.length,
    seconds: foundAfterMs / 1000,
  }
}

/**
 * Returns one outcome for each finding. Without findings, it returns one for the whole command.
 *
 * @param report the command's text report and its duration
 */
export const fuzzOutcomes = (
  results: FuzzResults,
  findings: readonly SavedFinding[],
  context: ReportContext,
  { text, seconds }: Pick<TraceOutcome, 'text' | 'seconds'>,
): readonly TraceOutcome[] => {
  if (findings.length > 0) return findings.map((finding) => outcomeOfFinding(finding, context))
  const [headline = ''] = text
  const events = results.totals.events + (results.crashes?.events ?? 0)
  const verdict = fuzzVerdict(results)
  return [{ name: WHOLE_COMMAND, file: '-', verdict, headline, text, events, seconds }]
}

/**
 * Returns the rules and situations in `require` that no run has fully tested, if there are any. Unlike in
 * `check`, one run is enough for a rule, because the injected faults leave it unsettled in others.
 */
export const findUnmetByFuzz = (
  { totals: { checked, situations } }: FuzzResults,
  require: readonly string[],
): UnmetRequirements | undefined =>
  findUnmet(
    {
      untestedRules: SAFETY_RULE_NAMES.filter((rule) => checked[rule] === undefined),
      situations,
      showMissing: (rules, missed) => [
        ...titledList('No run exercised these safety rules and checked them fully:', rules),
        ...titledList('No run reached these situations, which may take a longer search:', missed),
      ],
    },
    require,
  )
