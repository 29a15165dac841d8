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
import { symbolOf } from '../Severity.ts'
import { type FirstScreen, showVerdictLine, type VerdictLine, verdictLinesOf } from '../Summary.ts'
import { outcomeOf, showPlace } from '../TraceOutcome.ts'
import { chart, chartWidth, laneAt } from './Chart.ts'
import { explainFailure, explainMarks } from './Explanation.ts'
import { changes, type LabeledHistory, logStrip, panel, showKnown } from './Panel.ts'
import { createLabeler, showLabelKey } from './ServerLabels.ts'
import { type MarkedSteps, markSteps, type StepMark } from './StepMarks.ts'
import { styleFor } from './Style.ts'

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

const head = (title: string, recent: RecentHistory): Markup =>
  element(
    'head',
    {},
    element('meta', { charset: 'utf-8' }),
    // `check` replaces an existing page only if it has this element.
    element('meta', { name: 'generator', content: 'raft-conformance' }),
    // Block all scripts and external resources, in case trace content ever escapes into markup.
    element('meta', {
      'http-equiv': 'Content-Security-Policy',
      content: "default-src 'none'; style-src 'unsafe-inline'",
    }),
    element('meta', { name: 'viewport', content: 'width=device-width' }),
    element('title', {}, title),
    styleFor(recent.steps.length, chartWidth(recent.servers.length)),
  )

const KEYBOARD_HELP =
  'Use the arrow keys to step through the run, Tab to enter the details panel, and Shift+Tab to go back.'

const LEGEND =
  '○ marks a restart, and × marks a message that was not received. Each log shows the terms of its last entries, with committed entries underlined. ? stands for a value that the trace does not determine.'

/**
 * Renders the summary, followed by the other verdicts of the displayed run.
 *
 * @param failure the explanation of a finding that is at none of the displayed steps
 */
const header = (
  trace: ReportedRun,
  { severity, counts, first, notices, ignored }: FirstScreen,
  failure: Markup | undefined,
): Markup => {
  const lines = [first ?? [], ignored, notices, verdictLinesOf(trace)].flat()
  const texts = lines.map(showVerdictLine)
  const verdict = (line: VerdictLine): Markup =>
    element(
      line === first ? 'h1' : 'p',
      { class: `verdict ${line.severity}` },
      showVerdictLine(line),
    )
  return element(
    'header',
    { class: severity },
    ...(counts === undefined ? [] : [element(first ? 'p' : 'h1', { class: 'counts' }, counts)]),
    ...lines.filter((line, k) => texts.indexOf(showVerdictLine(line)) === k).map(verdict),
    ...(failure === undefined ? [] : [failure]),
  )
}

const footer = (trace: ReportedRun, recent: RecentHistory, text: readonly string[]): Markup => {
  const omitted = trace.safety.events - recent.steps.length
  const notes = [
    ...showLabelKey(recent.servers),
    ...(omitted > 0 ? [`${plural(omitted, 'other step is', 'other steps are')} not shown.`] : []),
    KEYBOARD_HELP,
    LEGEND,
  ]
  const summary = element('summary', {}, 'Full report')
  const details = element('details', {}, summary, element('pre', {}, textOf(text)))
  return element('footer', {}, ...notes.map((note) => element('p', {}, note)), details)
}

/** Returns the complete HTML document that shows the summary of a check, and one run's recent steps. */
export const runPage = (
  trace: ReportedRun,
  recent: RecentHistory,
  summary: FirstScreen,
): string => {
  const outcome = outcomeOf(trace, true)
  const title = summary.counts ?? `${showPlace(outcome)}: ${outcome.headline}`
  const labeled = { ...recent, labelOf: createLabeler(recent.servers) }
  const marked = markSteps(trace, recent)
  const failure = explainFailure(trace)
  const body = element(
    'body',
    {},
    header(trace, summary, marked.failing === undefined ? failure : undefined),
    element(
      'main',
      {},
      lanes(labeled),
      chart(recent, marked),
      steps(labeled, marked, failure),
      footer(trace, recent, outcome.text),
    ),
  )
  return `<!doctype html>\n${element('html', { lang: 'en' }, head(title, recent), body).markup}\n`
}
