/** Converts the results of `fuzz` into the outcomes that the JUnit, GitHub Actions and HTML reports share. */
import type { FuzzResults, ReplayGap } from '../fuzz/Campaign.ts'
import { findingName } from '../fuzz/Findings.ts'
import { fuzzVerdict } from '../fuzz/FuzzVerdict.ts'
import { SAFETY_RULE_NAMES } from '../safety/Rules.ts'
import { type ReportContext, type SavedFinding, showFinding } from './FuzzFinding.ts'
import { titledList } from './Reach.ts'
import { findUnmet, type UnmetRequirements } from './Requirements.ts'
import { showGap } from './SkippedInputs.ts'
import type { TraceOutcome } from './TraceOutcome.ts'

/** The name of an outcome that concerns the whole command. */
export const WHOLE_COMMAND = 'fuzz'

const EVERY_PART = { hasChart: true, hasOptionsHint: false, hasReplayCommand: true }

/** Returns a finding's place in the trace that was replayed, which unlike a new saved run is in the user's repository. */
const placeInReplay = (finding: SavedFinding) => {
  const { replayed } = finding
  if (replayed === undefined || replayed.file === finding.file) return undefined
  const { file, line } = replayed
  return { name: `${file} (${findingName(finding)})`, file, ...(line !== undefined && { line }) }
}

const outcomeOfFinding = (finding: SavedFinding, context: ReportContext): TraceOutcome => {
  const { file, run, foundAfterMs } = finding
  const text = showFinding(finding, context, EVERY_PART)
  // A finding starts with `FILE:LINE: HEADLINE`, or with `FILE: HEADLINE` if no line is at fault.
  const [first = ''] = text
  const rest = file !== undefined && first.startsWith(file) ? first.slice(file.length) : ''
  const [, line, headline = first] = /^(?::(\d+))?: (.*)/s.exec(rest) ?? []
  const placeInSavedRun = {
    name: file ?? findingName(finding),
    file: file ?? '-',
    ...(line !== undefined && { line: Number(line) }),
  }
  return {
    ...(placeInReplay(finding) ?? placeInSavedRun),
    verdict: 'failed',
    headline,
    text,
    events: run.lines.length,
    seconds: foundAfterMs / 1000,
  }
}

const outcomeOfGap = (gap: ReplayGap, { verbose }: ReportContext): TraceOutcome => ({
  name: gap.file,
  file: gap.file,
  ...(gap.line !== undefined && { line: gap.line }),
  verdict: 'inconclusive',
  headline: gap.why,
  text: showGap(gap, verbose),
  events: 0,
  seconds: 0,
})

/**
 * Returns one outcome for each finding, and for each other trace that a replay had to follow but did not.
 * Without either, it returns one for the whole command.
 *
 * @param report the command's text report and its duration
 */
export const fuzzOutcomes = (
  results: FuzzResults,
  findings: readonly SavedFinding[],
  context: ReportContext,
  { text, seconds }: Pick<TraceOutcome, 'text' | 'seconds'>,
): readonly TraceOutcome[] => {
  const failed = new Set(findings.map(({ replayed }) => replayed?.file))
  const outcomes = [
    ...findings.map((finding) => outcomeOfFinding(finding, context)),
    ...(results.replay?.gaps ?? [])
      .filter(({ file, cause }) => cause === undefined && !failed.has(file))
      .map((gap) => outcomeOfGap(gap, context)),
  ]
  if (outcomes.length > 0) return outcomes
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
