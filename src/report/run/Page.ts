/**
 * Renders the last steps of a run as a self-contained HTML page that uses no scripts or network
 * resources (ADR 0011). The steps form a radio button group, so browsers provide arrow key
 * navigation, and CSS shows the detail panel of the selected step.
 */
import type {
  RecentHistory,
  RecentMessage,
  RecentStep,
  ServerSummary,
} from '../../check/RecentHistory.ts'
import { kindOf } from '../../mapping/Correspondence.ts'
import { locate } from '../../check/runs/PerServerRun.ts'
import { locationOf, type ReportedRun, sectionsOf } from '../Check.ts'
import { plural } from '../Format.ts'
import { element, textOf, type Markup } from '../Markup.ts'
import { outcomeOf, showPlace } from '../TraceOutcome.ts'
import { chart, chartWidth, laneAt } from './Chart.ts'
import { failureOf, type PageFailure } from './Explanation.ts'
import { changes, logStrip, panel } from './Panel.ts'
import { styleFor } from './Style.ts'

const received = (message: RecentMessage | undefined): readonly Markup[] =>
  message === undefined ? [] : [element('span', { class: 'received' }, `from ${message.from}`)]

/** The variables whose changes appear in a step's row, in display order, with their renderers. */
const ROW_VARIABLES = new Map<string, (server: ServerSummary) => readonly (string | Markup)[]>([
  ['role', ({ role }) => [role]],
  ['currentTerm', ({ currentTerm }) => [`term ${currentTerm}`]],
  ['log', (server) => ['log ', logStrip(server)]],
  ['commitIndex', ({ commitIndex }) => [`commit ${commitIndex}`]],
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

const row = (recent: RecentHistory, at: number, failure: string | undefined): readonly Markup[] => {
  const step = recent.steps[at]
  if (step === undefined) throw new Error(`no step at index ${at}`)
  const message = recent.messages.find(({ receivedAt }) => receivedAt === at)
  return [
    element('span', { class: 'number' }, String(step.line)),
    element('span', { class: 'gap' }),
    element('strong', {}, step.server),
    element('span', { class: 'actions' }, mainActions(step).join(', ')),
    ...received(message),
    ...(failure === undefined ? changed(step) : [element('em', {}, `✗ ${failure}`)]),
  ]
}

const lanes = ({ servers }: RecentHistory): Markup =>
  element(
    'div',
    { class: 'lanes', 'aria-hidden': 'true' },
    element('span', { class: 'number' }, 'line'),
    ...servers.map((server, lane) =>
      element(
        'span',
        { class: 'lane-name', style: `left:${laneAt(servers.length, lane)}px`, title: server },
        server,
      ),
    ),
  )

/**
 * Returns true if the failure is at the given step. A failure in the header or in merging
 * per-server files may belong to none of the displayed steps.
 */
const isAtStep = (
  { run }: ReportedRun,
  { at }: PageFailure,
  step: RecentStep | undefined,
): boolean => step !== undefined && at?.line === step.line && at.file === locate(run, step).file

/**
 * Renders the list of steps, with the last step selected.
 *
 * @param failure the failure to show on the last step, if any
 */
const steps = (recent: RecentHistory, failure: PageFailure | undefined): Markup => {
  const last = recent.steps.length - 1
  return element(
    'ol',
    { class: 'steps' },
    ...recent.steps.map((_, at) => {
      const here = at === last ? failure : undefined
      return element(
        'li',
        {},
        element('input', {
          type: 'radio',
          name: 'step',
          id: `step${at}`,
          autocomplete: 'off',
          checked: at === last,
          autofocus: at === last,
        }),
        element('label', { for: `step${at}` }, ...row(recent, at, here?.summary)),
        panel(recent, at, here?.explanation),
      )
    }),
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
  '○ marks a restart, and × marks a message that was not received. Each log shows the terms of its last entries, with committed entries underlined.'

/** Renders the safety and conformance verdicts in the order of the text report. */
const headlines = (trace: ReportedRun): readonly Markup[] =>
  sectionsOf(trace).map((section, k) =>
    element(
      k === 0 ? 'h1' : 'p',
      { class: `verdict ${section.verdict}` },
      `${locationOf(trace, section)}: ${section.headline}`,
    ),
  )

const header = (trace: ReportedRun, shown: number, headerNotes: readonly Markup[]): Markup => {
  const omitted = trace.safety.events - shown
  const earlier = `${plural(omitted, 'other step is', 'other steps are')} not shown.`
  return element(
    'header',
    {},
    ...headlines(trace),
    element('p', {}, KEYBOARD_HELP),
    ...(omitted > 0 ? [element('p', {}, earlier)] : []),
    ...headerNotes,
  )
}

const footer = (text: readonly string[]): Markup => {
  const summary = element('summary', {}, 'Full report')
  const details = element('details', {}, summary, element('pre', {}, textOf(text)))
  return element('footer', {}, element('p', {}, LEGEND), details)
}

/** Returns the complete HTML document that shows a checked run's verdict and recent steps. */
export const runPage = (trace: ReportedRun, recent: RecentHistory): string => {
  const outcome = outcomeOf(trace, true)
  const title = `${showPlace(outcome)}: ${outcome.headline}`
  const failure = failureOf(trace)
  const stepFailure = failure && isAtStep(trace, failure, recent.steps.at(-1)) ? failure : undefined
  const headerNotes = failure === undefined || failure === stepFailure ? [] : [failure.explanation]
  const body = element(
    'body',
    {},
    header(trace, recent.steps.length, headerNotes),
    element('main', {}, lanes(recent), chart(recent), steps(recent, stepFailure)),
    footer(outcome.text),
  )
  return `<!doctype html>\n${element('html', { lang: 'en' }, head(title, recent), body).markup}\n`
}
