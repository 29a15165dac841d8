/** Renders the HTML report of `fuzz`. */
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns } from '../../check/runs/checkRuns.ts'
import { textSource } from '../../check/runs/TraceSources.ts'
import { headerText, lineText } from '../../trace/Write.ts'
import type { SavedFinding } from '../FuzzFinding.ts'
import { mostSeriousFirst } from '../ReportSection.ts'
import type { VerdictLine } from '../Summary.ts'
import { showPlace, type TraceOutcome } from '../TraceOutcome.ts'
import { type PageReport, stepsPage, textPage } from './Page.ts'

const verdictLineOf = (outcome: TraceOutcome): VerdictLine => ({
  severity: outcome.verdict === 'empty' ? 'inconclusive' : outcome.verdict,
  location: showPlace(outcome),
  headline: outcome.headline,
})

/** Checks a finding's run as `check --html` would. Returns undefined if the run has no steps. */
const checkFinding = async ({ file, run }: SavedFinding, strict: boolean) => {
  if (file === undefined) return undefined
  const text = [headerText(run.header), ...run.lines.map(lineText), ''].join('\n')
  const runs = await checkRuns([textSource(file, text)], { strict, collect: ['recent'] })
  const checked = E.isRight(runs) ? await runs.right[0]?.check() : undefined
  return checked && E.isRight(checked) ? checked.right : undefined
}

/**
 * Returns a page that lists the outcomes and has the full report `text`. It also shows the steps of the
 * most serious finding, whose outcome must be the first one.
 */
export const fuzzPage = async (
  outcomes: readonly TraceOutcome[],
  text: readonly string[],
  finding: SavedFinding | undefined,
  strict: boolean,
): Promise<string> => {
  const report: PageReport = { lines: mostSeriousFirst(outcomes).map(verdictLineOf), text }
  const checked = finding && (await checkFinding(finding, strict))
  if (checked?.recent === undefined) return textPage(report)
  // The trace does not show a crash, a stuck cluster or a gallery test's symptom, so only `fuzz` can explain them.
  const explanation = finding?.run.failure?.kind === 'checked' ? undefined : outcomes[0]?.text
  return stepsPage(checked, checked.recent, { ...report, explanation })
}
