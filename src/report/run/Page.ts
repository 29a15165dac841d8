/**
 * A run around the place where it diverges, as one HTML file that needs nothing else: no network, no
 * server, no script. The steps are a group of radio buttons, so that every browser steps through them
 * with the arrow keys; the styles show what belongs to the one that is selected.
 */
import type { Recent, RecentMessage, RecentStep, ShownServer } from '../../check/Recent.ts'
import { kindOf } from '../../mapping/Correspondence.ts'
import type { CheckedTrace } from '../Check.ts'
import { plural } from '../Figures.ts'
import { element, textOf, type Markup } from '../Markup.ts'
import { outcomeOf } from '../Outcome.ts'
import { chart, chartWidth, laneAt } from './Chart.ts'
import { wrongWith, type Wrong } from './Explanation.ts'
import { changes, logStrip, panel } from './Panel.ts'
import { styleFor } from './style.ts'

const received = (message: RecentMessage | undefined): readonly Markup[] =>
  message === undefined ? [] : [element('span', { class: 'received' }, `from ${message.from}`)]

/** What is worth a place in the row, the most telling first, in the words of the picture. */
const TOLD = new Map<string, (server: ShownServer) => readonly (string | Markup)[]>([
  ['role', ({ role }) => [role]],
  ['currentTerm', ({ currentTerm }) => [`term ${currentTerm}`]],
  ['log', (server) => ['log ', logStrip(server, 3)]],
  ['commitIndex', ({ commitIndex }) => [`commit ${commitIndex}`]],
])

const changed = (step: RecentStep): readonly Markup[] => {
  const names = changes(step)
  return [...TOLD].flatMap(([name, tell]) =>
    names.has(name)
      ? [element('span', { class: 'change' }, ...tell(step.after ?? step.before))]
      : [],
  )
}

/** What follows by itself is told by what it changed. */
const mainActions = ({ actions }: RecentStep): readonly string[] => {
  const main = actions.filter((action) => kindOf(action) !== 'internal')
  return main.length === 0 ? actions : main
}

const row = (recent: Recent, at: number, wrong: string | undefined): readonly Markup[] => {
  const step = recent.steps[at]
  if (step === undefined) throw new Error(`there is no step ${at}`)
  const message = recent.messages.find(({ receivedAt }) => receivedAt === at)
  return [
    element('span', { class: 'number' }, String(step.line)),
    element('span', { class: 'gap' }),
    element('strong', {}, step.server),
    element('span', { class: 'actions' }, mainActions(step).join(', ')),
    ...received(message),
    ...(wrong === undefined ? changed(step) : [element('em', {}, `✗ ${wrong}`)]),
  ]
}

const lanes = ({ servers }: Recent): Markup =>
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

/** Some are of no step that was taken: of the header, or of the order of all lines. */
const isOfStep = ({ line, server }: Wrong, step: RecentStep | undefined): boolean =>
  line === step?.line && server === step.server

/** @param wrong what is wrong with the last step, if something is */
const steps = (recent: Recent, wrong: Wrong | undefined): Markup => {
  const last = recent.steps.length - 1
  return element(
    'ol',
    { class: 'steps' },
    ...recent.steps.map((_, at) => {
      const here = at === last ? wrong : undefined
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
        element('label', { for: `step${at}` }, ...row(recent, at, here?.short)),
        panel(recent, at, here?.explanation),
      )
    }),
  )
}

const head = (title: string, recent: Recent): Markup =>
  element(
    'head',
    {},
    element('meta', { charset: 'utf-8' }),
    // Nothing may be loaded and nothing run, whatever the trace holds.
    element('meta', {
      'http-equiv': 'Content-Security-Policy',
      content: "default-src 'none'; style-src 'unsafe-inline'",
    }),
    element('meta', { name: 'viewport', content: 'width=device-width' }),
    element('title', {}, title),
    styleFor(recent.steps.length, chartWidth(recent.servers.length)),
  )

const KEYS = 'Arrow keys step through the run; Tab leads into the details, Shift+Tab back.'

const LEGEND =
  '○ restart after a crash; × no line received the message. A log is shown by the terms of its last entries; the committed ones are underlined.'

const header = (
  trace: CheckedTrace,
  title: string,
  shown: number,
  besideSteps: readonly Markup[],
): Markup => {
  const left = trace.report.events - shown
  const earlier = `${plural(left, 'step')} before these are not shown; they conform.`
  return element(
    'header',
    {},
    element('h1', { class: trace.verdict.verdict }, title),
    element('p', {}, KEYS),
    ...(left > 0 ? [element('p', {}, earlier)] : []),
    ...besideSteps,
  )
}

const footer = (text: readonly string[]): Markup => {
  const summary = element('summary', {}, 'What was compared, and what was not')
  const details = element('details', {}, summary, element('pre', {}, textOf(text)))
  return element('footer', {}, element('p', {}, LEGEND), details)
}

/** @returns the text of an HTML file */
export const runPage = (trace: CheckedTrace, recent: Recent): string => {
  const { file, line, headline, text } = outcomeOf(trace)
  const title = `${line === undefined ? file : `${file}:${line}`} ${headline}`
  const wrong = wrongWith(trace)
  const ofStep = wrong && isOfStep(wrong, recent.steps.at(-1)) ? wrong : undefined
  const besideSteps = wrong === undefined || wrong === ofStep ? [] : [wrong.explanation]
  const body = element(
    'body',
    {},
    header(trace, title, recent.steps.length, besideSteps),
    element('main', {}, lanes(recent), chart(recent), steps(recent, ofStep)),
    footer(text),
  )
  return `<!doctype html>\n${element('html', { lang: 'en' }, head(title, recent), body).markup}\n`
}
