/** The playground's footer: links to exercises, the scenario picker, and the safety rule picker. */
import { h, type VNode } from 'vue'
import { goals } from '../Goal.ts'
import { momentOf } from '../Player.ts'
import { ruleSentence, rulePicker } from './RulePicker.ts'
import { scenarioNames } from './scenarios.ts'
import type { PlaygroundModel } from './usePlayground.ts'

/** Converts a name such as `Terms/DeposedLeader` to a title such as "Deposed leader". */
const titleOf = (name: string): string =>
  name
    .replace(/^.*\//, '')
    .replace(/([a-z])([A-Z0-9])/g, '$1 $2')
    .replace(/ ([A-Z])(?=[a-z])/g, (_, letter: string) => ` ${letter.toLowerCase()}`)

const scenariosByDirectory: ReadonlyMap<string, readonly string[]> = scenarioNames.reduce(
  (before, name) => {
    const directory = name.replace(/\/.*$/, '')
    return before.set(directory, [...(before.get(directory) ?? []), name])
  },
  new Map<string, readonly string[]>(),
)

const scenarioPicker = (): VNode => {
  const onChange = ({ target }: Event): void => {
    location.hash = (target as HTMLSelectElement).value
  }
  return h('select', { 'aria-label': 'open a scenario', onChange }, [
    h('option', { value: '', selected: true }, 'Open a scenario …'),
    ...[...scenariosByDirectory].map(([directory, names]) =>
      h(
        'optgroup',
        { label: directory === 'break' ? 'Bugs and their shortest counterexamples' : directory },
        names.map((name) => h('option', { value: name }, titleOf(name))),
      ),
    ),
  ])
}

const button = (text: string, onClick: () => void): VNode => h('button', { onClick }, text)

const ruleControl = ({ state, execute }: PlaygroundModel): VNode => {
  const { disabledRule } = momentOf(state.value.player).cluster
  return disabledRule === null
    ? h('p', [
        rulePicker('Disable a safety rule', (name) => {
          execute(`strike ${name}`)
        }),
      ])
    : h('div', [ruleSentence(disabledRule, true), 'Step back in the run to restore this rule.'])
}

export const tools = (model: PlaygroundModel): VNode =>
  h('footer', [
    h('p', [
      'These pages have exercises: ',
      ...Object.keys(goals).flatMap((page, k) => [
        k === 0 ? '' : ', ',
        h('a', { href: `./${page}#play-it` }, titleOf(page)),
      ]),
      '.',
    ]),
    ruleControl(model),
    h('p', [scenarioPicker(), button('Restart the tour', model.restartTour)]),
    h(
      'p',
      { class: 'hint' },
      'The URL records this run up to your last action. Share it to let others continue from there.',
    ),
  ])
