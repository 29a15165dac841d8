/** Steps through the last lines of a checked trace, reusing the playground's views. */
import {
  computed,
  defineComponent,
  h,
  type PropType,
  type Ref,
  ref,
  shallowRef,
  type VNode,
  watch,
} from 'vue'
import type { RecentHistory, RecentMessage, RecentStep } from '../../../src/check/RecentHistory.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { knownVariables, serversAt } from '../../../src/report/run/Panel.ts'
import { createLabeler, showLabelKey } from '../../../src/report/run/ServerLabels.ts'
import type { MarkedSteps, StepMark } from '../../../src/report/run/StepMarks.ts'
import { explainAt } from '../worker/Client.ts'
import { chartView } from '../playground/view/ChartView.ts'
import { renderFrame } from '../playground/view/Cluster.ts'
import { legend } from '../playground/view/Legend.ts'
import { popoverDialog } from '../playground/view/Menu.ts'
import { type InspectedAction, RuleView } from '../playground/view/RuleView.ts'
import { slider } from '../playground/view/TimeBar.ts'
import { useFocusRecovery } from '../playground/view/useFocusRecovery.ts'
import { captionOf, openedAction, stepLabel } from './StepCaption.ts'
import { traceChart, traceMessageLabel, traceFrameAt } from './TraceFrame.ts'
import '../playground/view/playground.css'

type Selectable = ServerId | RecentMessage

/**
 * Variables omitted from a server's popover. The log is already drawn, and the rest are too large.
 */
const HIDDEN_VARIABLES = ['log', 'snapshot', 'machine', 'incoming']

const variableList = (recent: RecentHistory, index: number, id: ServerId): VNode => {
  const server = serversAt(recent, index).get(id)
  const rows = Object.entries(server ? knownVariables(server) : {})
    .filter(([name]) => !HIDDEN_VARIABLES.includes(name))
    .map(([name, value]) => `${name} = ${value}`)
  return h('pre', { class: 'variables', tabindex: 0 }, rows.join('\n'))
}

const popover = (
  recent: RecentHistory,
  index: number,
  target: Selectable,
  close: () => void,
): VNode => {
  if (typeof target !== 'string') return popoverDialog(traceMessageLabel(target).description, close)
  const id =
    recent.servers[recent.servers.map(createLabeler(recent.servers)).indexOf(target)] ?? target
  return popoverDialog(id, close, variableList(recent, index, id))
}

const activeMarker = (step: RecentStep, isWrong: boolean): VNode =>
  h('span', { class: ['active visually-hidden', { wrong: isWrong }] }, stepLabel(step))

const renderMark = ({ severity, headline, sentences }: StepMark): VNode =>
  h('div', { class: ['mark', severity] }, [
    h('b', headline),
    ...sentences.map((sentence) => h('p', sentence)),
  ])

/** Explains the labels of the servers whose names are shortened. */
const labelKey = ({ servers }: RecentHistory): VNode =>
  h(
    'ul',
    { class: 'label-key hint' },
    showLabelKey(servers).map((line) => h('li', line)),
  )

/** The number of letters that fit side by side above the chart's lanes on a phone. */
const MAX_LANE_LETTERS = 16

const isCrowded = (labels: readonly string[]): boolean =>
  labels.some(({ length }) => length * labels.length > MAX_LANE_LETTERS)

const actionButtons = (
  rules: readonly InspectedAction[],
  shown: InspectedAction | undefined,
  openAction: Ref<string>,
): VNode =>
  h(
    'div',
    { class: 'rules' },
    rules.map(({ action }) => {
      const onClick = (): void => {
        openAction.value = action
      }
      return h('button', { 'aria-expanded': action === shown?.action, onClick }, action)
    }),
  )

/** Renders the findings at one step, and the conditions of one of its actions. */
const StepPanel = defineComponent({
  props: {
    step: { type: Object as PropType<RecentStep>, required: true },
    marks: { type: Array as PropType<readonly StepMark[]>, required: true },
    run: { type: Number, required: true },
    index: { type: Number, required: true },
  },
  setup: (props) => {
    const chosen = ref('')
    watch(
      () => props.index,
      () => (chosen.value = ''),
    )
    const rules = computed(() =>
      props.step.tried.map((rule, tried) => {
        const location = { run: props.run, step: props.index, tried }
        return { ...rule, explain: () => explainAt(location) }
      }),
    )
    return () => {
      const { step, marks } = props
      const open = chosen.value || openedAction(step, marks)
      const rule = rules.value.find(({ action }) => action === open)
      const isBlamed =
        rule !== undefined &&
        marks.some(({ cause, severity }) => cause === rule.action && severity === 'failed')
      return h('div', { class: ['panel narration', { blamed: isBlamed }] }, [
        h('div', { 'aria-live': 'polite' }, [
          h('p', captionOf(step, rule)),
          ...marks.map(renderMark),
        ]),
        rules.value.length > 1 && actionButtons(rules.value, rule, chosen),
        rule && h(RuleView, { rule }),
        h('details', [
          h('summary', 'Trace line'),
          h('pre', { class: 'logged', tabindex: 0 }, step.logged),
        ]),
      ])
    }
  },
})

export const RunView = defineComponent({
  props: {
    recent: { type: Object as PropType<RecentHistory>, required: true },
    marks: { type: Array as PropType<MarkedSteps['marks']>, required: true },
    /** The index of the step with the most serious finding. */
    failing: { type: Number as PropType<number | undefined> },
    /** The index of this run among the runs that were checked together. */
    run: { type: Number, required: true },
  },
  setup: ({ recent, marks, failing, run }) => {
    const root = useFocusRecovery()
    const last = recent.steps.length - 1
    const index = ref(failing ?? last)
    const selected = shallowRef<Selectable | null>(null)
    const frame = computed(() => traceFrameAt(recent, index.value))
    const chart = traceChart(recent, marks)
    const short = createLabeler(recent.servers)
    const select = (target: Selectable | null): void => {
      selected.value = target
    }
    const close = (): void => {
      select(null)
    }
    const go = (to: number): void => {
      index.value = to
      close()
    }
    return () => {
      const step = recent.steps[index.value]
      if (step === undefined) return null
      const here = marks[index.value] ?? []
      const marker = activeMarker(step, here[0]?.severity === 'failed')
      return h('div', { ref: root, class: 'playground' }, [
        slider({ index: index.value, last, description: stepLabel(step), go }),
        h('div', { class: 'inspector' }, [
          h(StepPanel, { step, marks: here, run, index: index.value }),
          h('div', { class: { crowded: isCrowded(chart.servers) } }, [
            h('h3', 'Steps and messages'),
            chartView(chart, { unit: 'line', index: index.value, last, go }),
            labelKey(recent),
            h('h3', `State ${step.after ? 'after' : 'before'} line ${step.line}`),
            renderFrame({
              frame: frame.value,
              selected: selected.value,
              select,
              overlay: (label) => (label === short(step.server) ? marker : null),
              popover:
                selected.value === null
                  ? null
                  : popover(recent, index.value, selected.value, close),
            }),
            legend({ hasGlobalView: false }),
          ]),
        ]),
      ])
    }
  },
})
