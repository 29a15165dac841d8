/** What has just happened, in words, and by which rules; and what the author says of what comes next. */
import { h, type VNode } from 'vue'
import { momentOf, numberOf, proseOf, toldOf } from '../Player.ts'
import { takenBetween, type Tried, triedBy } from '../Rule.ts'
import { HINT } from './Menu.ts'
import { type Rule, RuleView } from './RuleView.ts'
import type { Playground, State } from './usePlayground.ts'

const paragraphs = (text: string): readonly VNode[] =>
  text.split(/\n\s*\n/).map((paragraph) => h('p', paragraph))

export const prose = ({ player }: State): VNode =>
  h('header', { class: 'prose' }, [h('h1', 'Playground'), ...paragraphs(proseOf(player) || HINT)])

/** One for each name: a leader may send the same to many. */
const rulesOf = ({ player, asked }: State): readonly Tried[] => {
  const [before, now] = [player.run[numberOf(player) - 1], momentOf(player)]
  const taken = before ? takenBetween(before, now) : []
  const tried = asked === null ? taken : triedBy(now.stage, asked)
  const names = tried.map(({ action }) => action.action)
  return tried.filter(({ action }, k) => names.indexOf(action.action) === k)
}

const ruleOf = (tried: Tried): Rule => {
  const { action, ...given } = tried.action
  const conjuncts = async () => (await import('../../engine/Engine.ts')).conjuncts(tried)
  return { action, given, conjuncts }
}

export const story = ({ state, open }: Playground): VNode => {
  const { player, refused, rule } = state.value
  const [first = HINT, ...rest] = refused === null ? toldOf(momentOf(player)) : [refused]
  const tried = player.isPlaying ? [] : rulesOf(state.value)
  const shown = tried.find(({ action }) => action.action === rule)
  return h('div', { class: ['story', { wide: shown }], 'aria-live': 'polite' }, [
    h('p', { class: { refused } }, first),
    h(
      'ul',
      rest.map((line) => h('li', line)),
    ),
    h(
      'div',
      { class: 'rules' },
      tried.map(({ action: { action } }) =>
        h(
          'button',
          {
            'aria-expanded': action === rule,
            onClick: () => {
              open(action === rule ? null : action)
            },
          },
          action,
        ),
      ),
    ),
    shown === undefined ? null : h(RuleView, { rule: ruleOf(shown) }),
  ])
}
