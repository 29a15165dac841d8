/** The controls of free play: the scenario menu, partitions, reset, and the safety rules. */
import { h, type VNode } from 'vue'
import { minorityPartition } from '../MenuItem.ts'
import { momentOf } from '../Player.ts'
import { SCENARIO_MENU } from '../ScenarioMenu.ts'
import { pageUrl } from './pageUrl.ts'
import { ruleSentence, rulePicker } from './RulePicker.ts'
import type { PlaygroundModel } from './usePlayground.ts'

const scenarioPicker = ({ state, follow }: PlaygroundModel): VNode => {
  const { source } = state.value
  const onChange = ({ target }: Event): void => {
    follow(`#${(target as HTMLSelectElement).value}`)
  }
  const isListed = Object.values(SCENARIO_MENU).some((titles) => source in titles)
  return h('select', { 'aria-label': 'Scenarios', value: isListed ? source : '', onChange }, [
    h('option', { value: '', disabled: true }, 'Scenarios…'),
    ...Object.entries(SCENARIO_MENU).map(([label, titles]) =>
      h(
        'optgroup',
        { label },
        Object.entries(titles).map(([value, title]) => h('option', { value }, title)),
      ),
    ),
  ])
}

export const button = (text: string, onClick: () => void): VNode =>
  h('button', { class: 'secondary', onClick }, text)

export const toolbar = (model: PlaygroundModel): VNode => {
  const { state, executeAndRun, reset } = model
  const { cluster } = momentOf(state.value.player)
  const isPartitioned = cluster.partition.length > 0
  return h('div', { class: 'toolbar' }, [
    scenarioPicker(model),
    button(isPartitioned ? 'Heal' : 'Partition', () => {
      executeAndRun(isPartitioned ? 'heal' : minorityPartition(cluster))
    }),
    button('Reset', reset),
  ])
}

/** Renders the menu of safety rules, or the rule that is already disabled. */
export const ruleControl = ({ state, execute }: PlaygroundModel): VNode => {
  const { disabledRule } = momentOf(state.value.player).cluster
  return disabledRule === null
    ? rulePicker('Disable a safety rule', (name) => {
        execute(`strike ${name}`)
      })
    : ruleSentence(disabledRule, true)
}

export const footer = ({ follow }: PlaygroundModel): VNode =>
  h('footer', [
    h('p', [
      'The URL records this run and the step on screen, so you can share it. For guided exercises, start with ',
      h('a', { href: pageUrl('learn/terms') }, 'Terms'),
      '.',
    ]),
    button('Restart the tour', () => {
      follow('')
    }),
  ])
