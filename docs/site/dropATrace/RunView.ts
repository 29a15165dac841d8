/** The last lines of a run that was checked, one by one, in the views of the playground. */
import { computed, defineComponent, h, type PropType, ref, shallowRef, type VNode } from 'vue'
import type { Recent, RecentMessage, RecentStep } from '../../../src/check/Recent.ts'
import type { ServerId } from '../../../src/raft/Server.ts'
import { serversAt } from '../../../src/report/run/Panel.ts'
import { conjunctsAt } from '../engine/Engine.ts'
import { chartView } from '../playground/view/ChartView.ts'
import { drawn } from '../playground/view/Cluster.ts'
import { bubble } from '../playground/view/Menu.ts'
import { type Rule, RuleView } from '../playground/view/RuleView.ts'
import { slider } from '../playground/view/TimeBar.ts'
import { chartBehind, label, pictureBehind } from './pictureBehind.ts'
import '../playground/view/playground.css'

type Thing = ServerId | RecentMessage

const nameOf = ({ line, server }: RecentStep): string => `Line ${line}, ${server}`

const EXPLAINED =
  'Each box is an entry, with its term; a solid one is committed, as its server knows.'

const told = ({ after, states }: RecentStep): string => {
  if (after === undefined) return ': not explained. The picture shows what was before it.'
  return states > 1
    ? `: ${states} states fit what was logged. Where they differ stands “?”, and the rule is that of one.`
    : ''
}

/** The log is seen, and what a snapshot holds is too much to read here. */
const NOT_LISTED = ['log', 'snapshot', 'machine', 'incoming']

const variablesOf = (recent: Recent, number: number, id: ServerId): VNode => {
  const { variables = {}, unsure = [] } = serversAt(recent, number).get(id) ?? {}
  const rows = Object.entries(variables)
    .filter(([name]) => !NOT_LISTED.includes(name))
    .map(([name, value]) => `${name} = ${unsure.some((one) => one === name) ? '?' : value}`)
  return h('pre', { class: 'variables', tabindex: 0 }, rows.join('\n'))
}

export const RunView = defineComponent({
  props: {
    recent: { type: Object as PropType<Recent>, required: true },
    /** Its number among those that were checked together. */
    run: { type: Number, required: true },
  },
  setup: ({ recent, run }) => {
    const last = recent.steps.length - 1
    const number = ref(last)
    const chosen = shallowRef<Thing | null>(null)
    const opened = ref('')
    const picture = computed(() => pictureBehind(recent, number.value))
    const rules = computed((): readonly Rule[] => {
      const step = number.value
      return (recent.steps[step]?.tried ?? []).map((rule, tried) => ({
        ...rule,
        conjuncts: () => conjunctsAt({ run, step, tried }),
      }))
    })
    /** The one that was asked for, or the first that does more than to take a later term. */
    const rule = computed(
      () =>
        rules.value.find(({ action }) => action === opened.value) ??
        rules.value.find(({ action }) => action !== 'UpdateTerm') ??
        rules.value[0],
    )
    const choose = (thing: Thing | null): void => {
      chosen.value = thing
    }
    const beside = (thing: Thing): VNode => {
      const close = (): void => {
        choose(null)
      }
      return typeof thing === 'string'
        ? bubble(thing, close, variablesOf(recent, number.value, thing))
        : bubble(label(thing).says, close)
    }
    const choice = (): VNode =>
      h(
        'div',
        { class: 'rules' },
        rules.value.map(({ action }) =>
          h(
            'button',
            {
              'aria-expanded': action === rule.value?.action,
              onClick: () => {
                opened.value = action
              },
            },
            action,
          ),
        ),
      )
    return () => {
      const step = recent.steps[number.value]
      if (step === undefined) return null
      const go = (to: number): void => {
        number.value = to
        choose(null)
      }
      return h('div', { class: 'playground' }, [
        drawn({
          picture: picture.value,
          ...{ chosen: chosen.value, choose },
          on: (id) =>
            id === step.server
              ? h(
                  'span',
                  { class: ['acts unseen', { wrong: step.after === undefined }] },
                  nameOf(step),
                )
              : null,
          beside: chosen.value === null ? null : beside(chosen.value),
        }),
        slider({ number: number.value, last, says: nameOf(step), go }),
        chartView(chartBehind(recent), { number: number.value, last, go }),
        h('p', { class: 'hint' }, EXPLAINED),
        h('div', { class: 'story wide', 'aria-live': 'polite' }, [
          h('p', { class: { refused: step.after === undefined } }, `${nameOf(step)}${told(step)}`),
          h('pre', { class: 'logged', tabindex: 0 }, step.logged),
          choice(),
          rule.value && h(RuleView, { rule: rule.value }),
        ]),
      ])
    }
  },
})
