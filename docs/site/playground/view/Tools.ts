/** What belongs to no server: what to try, other runs, and the line that can be struck out. */
import { h, type VNode } from 'vue'
import { goals } from '../Goal.ts'
import { momentOf } from '../Player.ts'
import { lineInFull, lineToStrike } from './Lines.ts'
import { scenarioNames } from './scenarios.ts'
import type { Playground } from './usePlayground.ts'

/** `LeaderElection/NobodyWins` as words. */
const inWords = (name: string): string =>
  name
    .replace(/^.*\//, '')
    .replace(/([a-z])([A-Z0-9])/g, '$1 $2')
    .replace(/ ([A-Z])(?=[a-z])/g, (_, letter: string) => ` ${letter.toLowerCase()}`)

const folders: ReadonlyMap<string, readonly string[]> = scenarioNames.reduce((before, name) => {
  const folder = name.replace(/\/.*$/, '')
  return before.set(folder, [...(before.get(folder) ?? []), name])
}, new Map<string, readonly string[]>())

const scenarios = (): VNode => {
  const onChange = ({ target }: Event): void => {
    location.hash = (target as HTMLSelectElement).value
  }
  return h('select', { 'aria-label': 'open a scenario', onChange }, [
    h('option', { value: '', selected: true }, 'Open a scenario …'),
    ...[...folders].map(([folder, names]) =>
      h(
        'optgroup',
        { label: folder === 'break' ? 'Bugs, and the shortest run of each' : folder },
        names.map((name) => h('option', { value: name }, inWords(name))),
      ),
    ),
  ])
}

const button = (text: string, onClick: () => void): VNode => h('button', { onClick }, text)

const line = ({ state, take }: Playground): VNode => {
  const { struck } = momentOf(state.value.player).stage
  return struck === null
    ? h('p', [
        lineToStrike('Strike out a line of the rules', (name) => {
          take(`strike ${name}`)
        }),
      ])
    : h('div', [lineInFull(struck, true), 'Go back in time to have it again.'])
}

export const tools = (given: Playground): VNode =>
  h('footer', [
    h('p', [
      'In the page of each section there is something to try: ',
      ...Object.keys(goals).flatMap((page, k) => [
        k === 0 ? '' : ', ',
        h('a', { href: `./${page}#play-it` }, inWords(page)),
      ]),
      '.',
    ]),
    line(given),
    h('p', [scenarios(), button('The first minute again', given.beginTour)]),
    h(
      'p',
      { class: 'hint' },
      'The address above is this run, up to what you did last: whoever opens it can play on from there.',
    ),
  ])
