/**
 * Renders the last steps of a run as a self-contained HTML page that uses no scripts or network
 * resources (ADR 0011). The steps form a radio button group, so browsers provide arrow key
 * navigation, and CSS shows the detail panel of the selected step.
 */
import type { RecentHistory, RecentStep, ServerSummary } from '../../check/RecentHistory.ts'
import { kindOf } from '../../mapping/Correspondence.ts'
import type { ReportedRun } from '../Check.ts'
import { plural } from '../Format.ts'
import { element, textOf, type Markup } from '../Markup.ts'
import { type ResultSeverity, symbolOf } from '../Severity.ts'
import {
  type CheckSummary,
  leadingLineOf,
  showVerdictLine,
  type VerdictLine,
  verdictLinesOf,
} from '../Summary.ts'
import { outcomeOf, showPlace } from '../TraceOutcome.ts'
import { chart, chartWidth, laneAt } from './Chart.ts'
import { explainFailure, explainMarks } from './Explanation.ts'
import { changes, type LabeledHistory, logStrip, panel, showKnown } from './Panel.ts'
import { createLabeler, showLabelKey } from './ServerLabels.ts'
import { type MarkedSteps, markSteps, type StepMark } from './StepMarks.ts'
import { styleFor, TEXT_STYLE } from './Style.ts'

/** The variables whose changes appear in a step's row, in display order, with their renderers. */
const ROW_VARIABLES = new Map<string, (server: ServerSummary) => readonly (string | Markup)[]>([
  ['role', (server) => [server.unsure.includes('role') ? 'role ?' : server.role]],
  ['currentTerm', (server) => [`term ${showKnown(server, 'currentTerm')}`]],
  ['log', (server) => ['log ', logStrip(server)]],
  ['commitIndex', (server) => [`commit ${showKnown(server, 'commitIndex')}`]],
])

const changed = (step: RecentStep): readonly Markup[] => {
  const names = changes(step)
  return [...ROW_VARIABLES].flatMap(([name, render]) =>
    names.has(name)
      ? [element('span', { class: 'change' }, ...render(step.after ?? step.before))]
      : [],
  )
}

/** Returns a step's actions without the internal ones, unless all of its actions are internal. */
const mainActions = ({ actions }: RecentStep): readonly string[] => {
  const main = actions.filter((action) => kindOf(action) !== 'internal')
  return main.length === 0 ? actions : main
}

const row = (recent: LabeledHistory, at: number, mark: StepMark | undefined): readonly Markup[] => {
  const step = recent.steps[at]
  if (step === undefined) throw new Error(`no step at index ${at}`)
  const { from } = recent.messages.find(({ receivedAt }) => receivedAt === at) ?? {}
  return [
    element('span', { class: 'number' }, String(step.line)),
    element('span', { class: 'gap' }),
    element('strong', { title: step.server }, recent.labelOf(step.server)),
    element('span', { class: 'actions' }, mainActions(step).join(', ')),
    ...(from === undefined
      ? []
      : [element('span', { class: 'received', title: from }, `from ${recent.labelOf(from)}`)]),
    ...(mark === undefined || mark.severity === 'passed'
      ? changed(step)
      : [element('em', { class: mark.severity }, `${symbolOf(mark.severity)} ${mark.headline}`)]),
  ]
}

const lanes = ({ servers, labelOf }: LabeledHistory): Markup =>
  element(
    'div',
    { class: 'lanes', 'aria-hidden': 'true' },
    element('span', { class: 'number' }, 'line'),
    ...servers.map((server, lane) =>
      element(
        'span',
        { class: 'lane-name', style: `left:${laneAt(servers.length, lane)}px`, title: server },
        labelOf(server),
      ),
    ),
  )

/**
 * Renders the list of steps. The step with the most serious finding is selected, or else the last one.
 *
 * @param failure the explanation of that finding
 */
const steps = (
  recent: LabeledHistory,
  { marks, failing }: MarkedSteps,
  failure: Markup | undefined,
): Markup => {
  const selected = failing ?? marks.length - 1
  return element(
    'ol',
    { class: 'steps' },
    ...marks.map((here, at) =>
      element(
        'li',
        {},
        element('input', {
          type: 'radio',
          name: 'step',
          id: `step${at}`,
          autocomplete: 'off',
          checked: at === selected,
          autofocus: at === selected,
        }),
        element('label', { for: `step${at}` }, ...row(recent, at, here[0])),
        panel(recent, at, at === failing ? failure : explainMarks(here)),
      ),
    ),
  )
}

const head = (title: string, style: Markup): Markup =>
  element(
    'head',
    {},
    element('meta', { charset: 'utf-8' }),
    // A command replaces an existing page only if it has this element.
    element('meta', { name: 'generator', content: 'raft-conformance' }),
    // Block all scripts and external resources, in case trace content ever escapes into markup.
    element('meta', {
      'http-equiv': 'Content-Security-Policy',
      content: "default-src 'none'; style-src 'unsafe-inline'",
    }),
    element('meta', { name: 'viewport', content: 'width=device-width' }),
    element('title', {}, title),
    style,
  )

const KEYBOARD_HELP =
  'Use the arrow keys to step through the run, Tab to enter the details panel, and Shift+Tab to go back.'

const LEGEND =
  '○ marks a restart, and × marks a message that was not received. Each log shows the terms of its last entries, with committed entries underlined. ? stands for a value that the trace does not determine.'

/** The results that a page states. */
export interface PageReport {
  /** Counts the runs by verdict. */
  readonly counts?: string | undefined
  /** The verdicts. The first one is the heading, unless `hasHeading` is false. */
  readonly lines: readonly VerdictLine[]
  readonly hasHeading?: boolean
  /** Defaults to the severity of the first line. */
  readonly severity?: ResultSeverity
  /** Defaults to the first line. */
  readonly title?: string
  /** States how many situations were reached. */
  readonly reach?: string | undefined
  /** The full report. */
  readonly text: readonly string[]
  /** Explains a finding that the displayed trace does not show. */
  readonly explanation?: readonly string[] | undefined
}

/** @param failure the explanation of a finding that is at none of the displayed steps */
const header = (report: PageReport, failure?: Markup): Markup => {
  const { counts, lines, reach, hasHeading = true, severity = lines[0]?.severity } = report
  const distinct = Map.groupBy(lines, showVerdictLine)
  const verdict = (line: VerdictLine, k: number): Markup =>
    element(
      hasHeading && k === 0 ? 'h1' : 'p',
      { class: `verdict ${line.severity}` },
      showVerdictLine(line),
    )
  return element(
    'header',
    { class: severity },
    ...(counts === undefined
      ? []
      : [element(hasHeading ? 'p' : 'h1', { class: 'counts' }, counts)]),
    ...[...distinct.values()].flatMap((same) => same.slice(0, 1)).map(verdict),
    ...(reach === undefined ? [] : [element('p', {}, reach)]),
    ...(failure === undefined ? [] : [failure]),
  )
}

const preformatted = (lines: readonly string[]): Markup => element('pre', {}, textOf(lines))

const footer = (trace: ReportedRun, recent: RecentHistory, text: readonly string[]): Markup => {
  const omitted = trace.safety.events - recent.steps.length
  const notes = [
    ...showLabelKey(recent.servers),
    ...(omitted > 0 ? [`${plural(omitted, 'other step is', 'other steps are')} not shown.`] : []),
    KEYBOARD_HELP,
    LEGEND,
  ]
  const summary = element('summary', {}, 'Full report')
  const details = element('details', {}, summary, preformatted(text))
  return element('footer', {}, ...notes.map((note) => element('p', {}, note)), details)
}

const documentOf = ({ title, lines }: PageReport, style: Markup, ...parts: readonly Markup[]) => {
  const shown = title ?? lines.map(showVerdictLine)[0] ?? ''
  const html = element('html', { lang: 'en' }, head(shown, style), element('body', {}, ...parts))
  return `<!doctype html>\n${html.markup}\n`
}

/** Returns the complete HTML document for a report that has no run to show. */
export const textPage = (report: PageReport): string =>
  documentOf(report, TEXT_STYLE, header(report), element('footer', {}, preformatted(report.text)))

/** Returns the complete HTML document that shows a report and one run's recent steps. */
export const stepsPage = (
  trace: ReportedRun,
  recent: RecentHistory,
  report: PageReport,
): string => {
  const labeled = { ...recent, labelOf: createLabeler(recent.servers) }
  const marked = markSteps(trace, recent)
  const failure = explainFailure(trace)
  const unmarked = marked.failing === undefined ? failure : undefined
  return documentOf(
    report,
    styleFor(recent.steps.length, chartWidth(recent.servers.length)),
    header(report, report.explanation ? preformatted(report.explanation) : unmarked),
    element(
      'main',
      {},
      lanes(labeled),
      chart(recent, marked),
      steps(labeled, marked, failure),
      footer(trace, recent, report.text),
    ),
  )
}

/** Returns the page that shows the summary of a check, the verdicts of one run and its recent steps, and then the other runs' findings. */
export const runPage = (
  trace: ReportedRun,
  recent: RecentHistory,
  { severity, counts, first, notices, ignored, reach, runs }: CheckSummary,
): string => {
  const outcome = outcomeOf(trace, true)
  const others = runs.filter((run) => run !== trace && run.verdict !== 'passed').map(leadingLineOf)
  return stepsPage(trace, recent, {
    severity,
    counts,
    reach,
    lines: [first ?? [], ignored, notices, verdictLinesOf(trace), others].flat(),
    hasHeading: first !== undefined,
    title: counts ?? `${showPlace(outcome)}: ${outcome.headline}`,
    text: outcome.text,
  })
}
