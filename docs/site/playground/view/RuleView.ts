/** An action as it was tried: the specification, each conjunct lit, beside the core. */
import { defineComponent, h, type PropType, shallowRef, type VNode, watch } from 'vue'
import { highlightTla } from '../../../../scripts/site/Signs.ts'
import type { Conjunct, ShownValue } from '../../engine/Engine.ts'
import { sourceOf } from './sources.ts'

export interface Rule {
  readonly action: string
  /** The values of its parameters, where they can be shown in a word. */
  readonly given: Readonly<Record<string, string | number | object | null>>
  /** Loads the engine when it is first asked. */
  readonly conjuncts: () => Promise<readonly Conjunct[]>
}

interface Shown {
  readonly rule: Rule
  readonly conjuncts: readonly Conjunct[]
  readonly source: string
}

const shownOf = async (rule: Rule): Promise<Shown> => {
  const [conjuncts, source] = await Promise.all([rule.conjuncts(), sourceOf(rule.action)])
  return { rule, conjuncts, source }
}

const values = (given: readonly ShownValue[]): VNode | null =>
  given.length === 0
    ? null
    : h(
        'small',
        given.map(({ text, shown }) => h('span', `${text}: ${shown}`)),
      )

/** What is false in a conjunct, unless it is the whole. */
const reason = (whole: string, { text, values: known }: Conjunct['because'][number]): VNode =>
  h('div', { class: 'because' }, [text === whole ? null : text, values(known)])

/** Of a condition that holds, what can be read at a glance; what an action changes is seen in the picture. */
const atAGlance = ({ text, values: known }: Conjunct): VNode | null =>
  /'|^UNCHANGED/.test(text)
    ? null
    : values(
        known.filter(
          (one) =>
            one.text.length > 1 &&
            one.text !== text &&
            one.shown.length < 40 &&
            !text.startsWith(`${one.text} = ${one.shown}`),
        ),
      )

const conjunct = (tried: Conjunct): VNode => {
  const { text, holds, because } = tried
  return h('li', { class: holds ? 'holds' : 'fails' }, [
    h('i', { 'aria-label': holds ? 'true' : 'false' }, holds ? '✓' : '✕'),
    h('div', [
      h('div', { innerHTML: highlightTla(text.replace(/ +/g, ' ')) }),
      ...because.map((part) => reason(text, part)),
      holds ? atAGlance(tried) : null,
    ]),
  ])
}

const parametersOf = ({ given }: Rule): string =>
  Object.entries(given)
    .map(([name, value]) => (typeof value === 'object' ? name : `${name} = ${String(value)}`))
    .join(', ')

export const RuleView = defineComponent({
  props: { rule: { type: Object as PropType<Rule>, required: true } },
  setup: (props) => {
    const shown = shallowRef<Shown | string>('The specification is being read …')
    watch(
      () => props.rule,
      (rule) => {
        shownOf(rule).then(
          (next) => {
            if (props.rule === rule) shown.value = next
          },
          (error: unknown) => {
            if (props.rule === rule) shown.value = String(error)
          },
        )
      },
      { immediate: true },
    )
    return () => {
      const now = shown.value
      if (typeof now === 'string') return h('p', { class: 'hint' }, now)
      return h('div', { class: 'rule' }, [
        h('div', [
          h('h2', `${now.rule.action}(${parametersOf(now.rule)})`),
          h('ul', now.conjuncts.map(conjunct)),
        ]),
        h('div', [h('h2', 'The same in TypeScript'), h('pre', { tabindex: 0 }, now.source)]),
      ])
    }
  },
})
