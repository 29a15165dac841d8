/** Renders the results of a check: the summary first, and then each run. */
import { defineComponent, h, type PropType, ref, type VNode } from 'vue'
import type { FalseCondition } from '../../../src/report/run/FalseCondition.ts'
import { type ResultSeverity, symbolOf } from '../../../src/report/Severity.ts'
import type { FirstScreen, VerdictLine } from '../../../src/report/Summary.ts'
import type { DisplayedCheck } from '../worker/check.ts'
import type { SerializedRun } from '../worker/Client.ts'
import { type AdviceButton, withButtons } from './Advice.ts'
import { findingsOf, type Headline, type Paragraph, type TraceFinding } from './Findings.ts'
import { RunView } from './RunView.ts'

type FollowAdvice = (advice: AdviceButton) => void

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)

const symbol = (severity: ResultSeverity): VNode =>
  h('span', { 'aria-hidden': 'true' }, `${symbolOf(severity)} `)

const renderText = (text: string, follow: FollowAdvice): readonly (string | VNode)[] =>
  withButtons(text).map((part) => {
    if (typeof part === 'string') return part
    const onClick = (): void => {
      follow(part)
    }
    return h('button', { type: 'button', onClick }, part.label)
  })

const renderHeadline = (tag: string, { severity, location, headline }: Headline): VNode =>
  h('div', { class: ['headline', severity] }, [
    h(tag, [severity !== 'neutral' && symbol(severity), capitalized(headline)]),
    h('span', { class: 'location' }, location),
  ])

/** Renders a line of the summary. A problem is a whole sentence, which may end with advice. */
const renderNotice = (line: VerdictLine, follow: FollowAdvice): VNode => {
  const { severity, location, headline } = line
  if (severity !== 'unusable') return renderHeadline('b', line)
  const start = location === '' ? '' : `${location}: `
  return h('p', { class: 'problem' }, [start, ...renderText(headline, follow)])
}

/** @param below the findings that follow the summary, which does not repeat them */
const renderSummary = (
  { severity, counts, first, notices, reach }: FirstScreen,
  below: readonly Headline[],
  follow: FollowAdvice,
): VNode => {
  const isTitle = counts === undefined && first?.severity !== 'unusable'
  const title = isTitle ? first : { location: '', headline: counts ?? 'cannot check this input' }
  const lines = (isTitle ? notices : [first ?? [], notices].flat()).filter((line) =>
    below.every(
      ({ location, headline }) => location !== line.location || headline !== line.headline,
    ),
  )
  return h('div', { class: ['verdict', severity], role: 'alert' }, [
    title && renderHeadline('h2', { ...title, severity }),
    ...lines.map((line) => renderNotice(line, follow)),
    reach !== undefined && h('p', `${reach}.`),
  ])
}

const renderParagraph = ({ text, items }: Paragraph, follow: FollowAdvice) => [
  h('p', [...renderText(text, follow)]),
  items.length > 0 &&
    h(
      'ul',
      items.map((item) => h('li', item)),
    ),
]

const renderCondition = ({ text, values, error, place }: FalseCondition): VNode =>
  h('div', { class: 'false-condition' }, [
    h('div', [h('b', text), error === undefined ? ' is false' : ` cannot be evaluated: ${error}`]),
    ...values.map((value) => h('span', `${value.text} = ${value.shown}`)),
    place !== undefined && h('div', { class: 'location' }, place),
  ])

const renderFinding = (finding: TraceFinding, hasHeadline: boolean, follow: FollowAdvice) =>
  (hasHeadline || finding.paragraphs.length > 0) &&
  h('div', { class: ['finding', finding.severity, { continued: !hasHeadline }] }, [
    hasHeadline && renderHeadline('h3', finding),
    ...finding.conditions.map(renderCondition),
    ...finding.paragraphs.flatMap((paragraph) => renderParagraph(paragraph, follow)),
  ])

const NOT_DRAWN = 'To step through this run, drop its files alone.'

interface RunProps {
  readonly run: SerializedRun
  readonly index: number
  /** True if the summary directly above is the headline of the run's first finding. */
  readonly continuesSummary: boolean
  readonly follow: FollowAdvice
}

const renderRun = ({ run, index, continuesSummary, follow }: RunProps): VNode => {
  const { notes, recent, marks, failing, report } = run
  return h('section', [
    ...findingsOf(run).map((finding, k) =>
      renderFinding(finding, k > 0 || !continuesSummary, follow),
    ),
    ...notes.map((note) => h('p', [...renderText(note, follow)])),
    recent
      ? recent.steps.length > 0 && h(RunView, { recent, marks, failing, run: index })
      : index > 0 && h('p', NOT_DRAWN),
    h('details', [h('summary', 'Full report'), h('pre', report)]),
  ])
}

/** A run after the first, which is rendered only when the user opens it. */
const CollapsedRun = defineComponent({
  props: { content: { type: Object as PropType<RunProps>, required: true } },
  setup: (props) => {
    const isOpen = ref(false)
    const onToggle = ({ target }: Event): void => {
      isOpen.value = (target as HTMLDetailsElement).open
    }
    return () => {
      const { run } = props.content
      const [{ headline } = { headline: '' }] = findingsOf(run)
      return h('details', { class: ['run', run.severity], onToggle }, [
        h('summary', [symbol(run.severity), `${run.file}: ${headline}`]),
        isOpen.value && renderRun(props.content),
      ])
    }
  },
})

export const renderResults = (
  { summary, runs, problems, notes }: DisplayedCheck<SerializedRun>,
  follow: FollowAdvice,
): readonly VNode[] => {
  const continuesSummary = summary.counts === undefined
  return [
    ...summary.ignored.map(({ severity, headline }) =>
      h('p', { class: ['ignored', severity] }, [symbol(severity), ...renderText(headline, follow)]),
    ),
    renderSummary(summary, runs.slice(0, 1).flatMap(findingsOf), follow),
    ...runs.map((run, index) =>
      index === 0
        ? renderRun({ run, index, continuesSummary, follow })
        : h(CollapsedRun, { content: { run, index, continuesSummary, follow } }),
    ),
    ...problems.map((problem) => renderNotice(problem, follow)),
    ...notes.map((note) => h('p', { class: 'note' }, [...renderText(note, follow)])),
  ]
}
