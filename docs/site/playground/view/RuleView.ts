/** Shows the conditions that decided an action's outcome, above its TLA+ and its TypeScript. */
import { defineComponent, h, type PropType, shallowRef, type VNode, watch } from 'vue'
import { highlightTlaLines } from '../../../../scripts/site/Highlight.ts'
import type { ActionExplanation, DefinitionSource } from '../../worker/ActionExplanation.ts'
import type { Condition } from '../../worker/Condition.ts'
import { counterpartOf, tokensOf } from '../CoreSource.ts'
import { decidingConditions } from '../Decision.ts'
import { conditionTree } from './ConditionTree.ts'
import './rule.css'

export interface InspectedAction {
  readonly action: string
  /** The arguments by parameter name. An object or null is not displayed. */
  readonly given: Readonly<Record<string, string | number | object | null>>
  /** Evaluates the action's conditions. The first call may have to start the worker. */
  readonly explain: () => Promise<ActionExplanation>
}

/** Lets a line that is too long wrap below its own first character. */
const indentStyle = (line: string) => ({ '--indent': `${line.search(/\S|$/)}ch` })

/** Renders a definition, and marks the lines on which a deciding condition is false. */
const tlaBlock = (
  { file, firstLine, lines }: DefinitionSource,
  marked: readonly Condition[],
): VNode =>
  h(
    'pre',
    { class: 'tla' },
    highlightTlaLines(lines).map((innerHTML, k) => {
      const isFalse = marked.some(({ span }) => span.file === file && span.line === firstLine + k)
      return h('span', { class: { false: isFalse }, style: indentStyle(lines[k] ?? ''), innerHTML })
    }),
  )

const typeScriptBlock = (code: string): VNode =>
  h(
    'pre',
    code.split('\n').map((line) =>
      h(
        'span',
        { style: indentStyle(line) },
        tokensOf(line).map(({ text, kind }) =>
          kind === 'plain' ? text : h('span', { class: `ts-${kind}` }, text),
        ),
      ),
    ),
  )

const titled = (title: string, note: string, ...content: readonly VNode[]): VNode =>
  h('div', [h('h3', [title, ' ', h('small', note)]), ...content])

const showArguments = ({ given }: InspectedAction): string =>
  Object.entries(given)
    .flatMap(([name, value]) => (typeof value === 'object' ? [] : [`${name} = ${value}`]))
    .join(', ')

const versionTitle = (options: readonly string[]): string =>
  options.length === 0 ? 'basic Raft' : `Raft with ${options.join(', ')}`

const renderRule = async (rule: InspectedAction): Promise<VNode> => {
  const explanation = await rule.explain()
  const { isEnabled, guards, branches, sources, specialized } = explanation
  const deciding = decidingConditions(explanation)
  // A false IF condition does not make its line false, and a list is marked by its items.
  const marked = deciding.filter(
    (each) =>
      each.holds === false &&
      !branches.includes(each) &&
      (each.definition !== undefined || each.connective !== 'and'),
  )
  const version = specialized && versionTitle(specialized.options)
  const core = specialized?.core ?? (await import('./Sources.ts')).fullCore
  const counterparts = sources.flatMap(({ name }) => counterpartOf(core, name) ?? [])
  const guardTitle = isEnabled ? 'Why the action is enabled' : 'Why the action is not enabled'
  // A new key discards the rows that the user expanded or collapsed for the previous action.
  return h('div', { class: 'rule', key: Symbol() }, [
    h('div', { class: 'conditions' }, [
      branches.length > 0 &&
        titled('What decided the outcome', '', conditionTree(branches, deciding)),
      guards.length > 0
        ? titled(guardTitle, showArguments(rule), conditionTree(guards, deciding))
        : titled('The action has no preconditions', showArguments(rule)),
    ]),
    h('div', { class: 'sources' }, [
      titled(
        'TLA+',
        version ?? sources[0]?.file ?? '',
        ...sources.map((source) => tlaBlock(source, marked)),
      ),
      counterparts.length > 0 &&
        titled('TypeScript', version ?? 'src/raft', ...counterparts.map(typeScriptBlock)),
    ]),
  ])
}

export const RuleView = defineComponent({
  props: { rule: { type: Object as PropType<InspectedAction>, required: true } },
  setup: (props) => {
    const shown = shallowRef<VNode>(h('p', { class: 'hint' }, 'Loading the specification…'))
    watch(
      () => props.rule,
      async (rule) => {
        const next = await renderRule(rule).catch((error: unknown) =>
          h('p', { class: 'error' }, String(error)),
        )
        if (props.rule === rule) shown.value = next
      },
      { immediate: true },
    )
    return () => shown.value
  },
})
