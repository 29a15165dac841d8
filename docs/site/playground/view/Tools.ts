/** The controls of free play: the scenario menu, partitions, reset, and the safety rules. */
import { h, type VNode } from 'vue'
import { minorityPartition } from '../MenuItem.ts'
import { momentOf } from '../Player.ts'
import { EXTENDED_CLUSTER, SCENARIO_MENU } from '../ScenarioMenu.ts'
import { pageUrl } from './pageUrl.ts'
import { picker } from './picker.ts'
import { ruleSentence, rulePicker } from './RulePicker.ts'
import { timeBar } from './TimeBar.ts'
import type { PlaygroundModel } from './usePlayground.ts'

export const button = (text: string, onClick: () => void): VNode =>
  h('button', { class: 'secondary', onClick }, text)

const scenarioPicker = ({ state, follow }: PlaygroundModel): VNode => {
  const option = ([value, title]: readonly [string, string]): VNode =>
    h('option', { value, selected: value === state.value.source }, title)
  return picker({
    label: 'Scenarios',
    placeholder: 'Scenarios…',
    options: Object.entries(SCENARIO_MENU).map(([label, titles]) =>
      h('optgroup', { label }, Object.entries(titles).map(option)),
    ),
    buttonLabel: 'Open',
    choose: (name) => {
      follow(`#${name}`)
    },
  })
}

export const toolbar = (model: PlaygroundModel): VNode =>
  h('div', { class: 'toolbar' }, [scenarioPicker(model), button('Reset', model.reset)])

/** Renders the playback controls and the button that partitions or heals the network. */
export const runControls = ({ state, setPlayer, executeAndRun }: PlaygroundModel): VNode => {
  const { player } = state.value
  const { cluster } = momentOf(player)
  const isPartitioned = cluster.partition.length > 0
  return h('div', { class: 'run-controls' }, [
    timeBar(player, false, setPlayer),
    button(isPartitioned ? 'Heal' : 'Partition', () => {
      executeAndRun(isPartitioned ? 'heal' : minorityPartition(cluster))
    }),
  ])
}

/** Says how to change the membership and take a snapshot, which basic Raft cannot do. */
export const optionsHint = ({ state, follow }: PlaygroundModel): VNode => {
  const { options } = momentOf(state.value.player).cluster.constants
  if (options.Compaction && (options.JointConsensus || options.SingleServerChanges))
    return h(
      'p',
      { class: 'hint options' },
      'Click a server to change the membership or take a snapshot. Reset returns to basic Raft, which has neither.',
    )
  const onClick = (): void => {
    follow(`#${encodeURI(EXTENDED_CLUSTER)}`)
  }
  return h('p', { class: 'hint options' }, [
    'Membership changes and snapshots are options. ',
    h('button', { onClick }, 'Open a cluster that has both'),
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
