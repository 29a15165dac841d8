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
} from 'vue'
import type { RecentHistory, RecentMessage, RecentStep } from '../../../src/check/RecentHistory.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { serversAt } from '../../../src/report/run/Panel.ts'
import { explainAt } from '../worker/Client.ts'
import { chartView } from '../playground/view/ChartView.ts'
import { renderFrame } from '../playground/view/Cluster.ts'
import { legend } from '../playground/view/Legend.ts'
import { popoverDialog } from '../playground/view/Menu.ts'
import { type InspectedAction, RuleView } from '../playground/view/RuleView.ts'
import { slider } from '../playground/view/TimeBar.ts'
import { useFocusRecovery } from '../playground/view/useFocusRecovery.ts'
import { traceChart, traceMessageLabel, traceFrameAt } from './TraceFrame.ts'
import '../playground/view/playground.css'

type Selectable = ServerId | RecentMessage

const stepLabel = ({ line, server }: RecentStep): string => `Line ${line}, ${server}`

const caveatOf = ({ after, states }: RecentStep): string => {
  if (after === undefined) return ': no action of the specification matches this line.'
  return states > 1
    ? `: ${states} possible states match the trace. Values that differ between them appear as “?”, and the actions below are for the first state.`
    : ''
}

/**
 * Variables omitted from a server's popover. The log is already drawn, and the rest are too large.
 */
const HIDDEN_VARIABLES = ['log', 'snapshot', 'machine', 'incoming']

const variableList = (recent: RecentHistory, index: number, id: ServerId): VNode => {
  const { variables = {}, unsure = [] } = serversAt(recent, index).get(id) ?? {}
  const rows = Object.entries(variables)
    .filter(([name]) => !HIDDEN_VARIABLES.includes(name))
    .map(([name, value]) => `${name} = ${unsure.some((other) => other === name) ? '?' : value}`)
  return h('pre', { class: 'variables', tabindex: 0 }, rows.join('\n'))
}

const popover = (
  recent: RecentHistory,
  index: number,
  target: Selectable,
  close: () => void,
): VNode =>
  typeof target === 'string'
    ? popoverDialog(target, close, variableList(recent, index, target))
    : popoverDialog(traceMessageLabel(target).description, close)

const activeMarker = (step: RecentStep): VNode =>
  h(
    'span',
    { class: ['active visually-hidden', { unmatched: step.after === undefined }] },
    stepLabel(step),
  )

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

export const RunView = defineComponent({
  props: {
    recent: { type: Object as PropType<RecentHistory>, required: true },
    /** The index of this run among the runs that were checked together. */
    run: { type: Number, required: true },
  },
  setup: ({ recent, run }) => {
    const root = useFocusRecovery()
    const last = recent.steps.length - 1
    const index = ref(last)
    const selected = shallowRef<Selectable | null>(null)
    const openAction = ref('')
    const frame = computed(() => traceFrameAt(recent, index.value))
    const rules = computed((): readonly InspectedAction[] => {
      const step = index.value
      return (recent.steps[step]?.tried ?? []).map((rule, tried) => ({
        ...rule,
        explain: () => explainAt({ run, step, tried }),
      }))
    })
    /**
     * The action that the user opened. Defaults to the first action other than UpdateTerm, if any.
     */
    const rule = computed(
      () =>
        rules.value.find(({ action }) => action === openAction.value) ??
        rules.value.find(({ action }) => action !== 'UpdateTerm') ??
        rules.value[0],
    )
    const select = (target: Selectable | null): void => {
      selected.value = target
    }
    const close = (): void => {
      select(null)
    }
    return () => {
      const step = recent.steps[index.value]
      if (step === undefined) return null
      const go = (to: number): void => {
        index.value = to
        close()
      }
      const isUnmatched = step.after === undefined
      return h('div', { ref: root, class: 'playground' }, [
        slider({ index: index.value, last, description: stepLabel(step), go }),
        h('div', { class: 'inspector' }, [
          h('div', { class: 'panel narration' }, [
            h(
              'p',
              { class: { error: isUnmatched }, 'aria-live': 'polite' },
              `${stepLabel(step)}${caveatOf(step)}`,
            ),
            rules.value.length > 1 && actionButtons(rules.value, rule.value, openAction),
            rule.value && h(RuleView, { rule: rule.value }),
            h('details', [
              h('summary', 'Trace line'),
              h('pre', { class: 'logged', tabindex: 0 }, step.logged),
            ]),
          ]),
          h('div', [
            h('h3', 'Steps and messages'),
            chartView(traceChart(recent), { unit: 'line', index: index.value, last, go }),
            h('h3', `State ${isUnmatched ? 'before' : 'after'} line ${step.line}`),
            renderFrame({
              frame: frame.value,
              selected: selected.value,
              select,
              overlay: (id) => (id === step.server ? activeMarker(step) : null),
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
