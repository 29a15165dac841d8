/** The guided tour's header: its captions, and any controls that are not attached to a server. */
import { h, type VNode } from 'vue'
import { strikableRules } from '../../../../src/sim/scenario/StrikableRule.ts'
import { momentOf, type Player } from '../Player.ts'
import { nextTask, captionsOf, TOUR_RULE, type Tour } from '../Tour.ts'
import { ruleSentence } from './RulePicker.ts'
import type { PlaygroundModel } from './usePlayground.ts'
import { wordForm } from './wordForm.ts'

const tourEnding = ({ leaveTour }: PlaygroundModel): VNode =>
  h('div', { class: 'ending' }, [
    h('p', [
      `You disabled a rule from §${strikableRules[TOUR_RULE].section} of the Raft paper. `,
      h('a', { href: `./${strikableRules[TOUR_RULE].page}` }, 'Read why Raft needs it'),
      '.',
    ]),
    h('button', { class: 'primary', onClick: leaveTour }, 'Explore on your own'),
  ])

const control = (tour: Tour, model: PlaygroundModel): VNode | null => {
  const task = nextTask(tour)
  const { continueTour } = model
  if (tour.player.isPlaying) return null
  if (task === undefined) return tourEnding(model)
  if (task.word !== undefined) return wordForm(task.buttonLabel, task.word, continueTour)
  if (task.server !== null) return null
  const onClick = (): void => {
    continueTour()
  }
  return h('div', { class: 'line' }, [
    ruleSentence(TOUR_RULE, false),
    h('button', { class: 'primary', onClick }, task.buttonLabel),
  ])
}

export const tourHeader = (tour: Tour, model: PlaygroundModel): VNode => {
  const { outcome, instruction } = captionsOf(tour)
  return h('header', [
    h('h1', ['Five servers, one log. ', h('em', 'Try to lose an entry.')]),
    h('div', { class: 'caption', 'aria-live': 'polite' }, [
      h('p', { class: 'outcome' }, outcome),
      instruction === '' ? null : h('p', { class: 'instruction' }, instruction),
      control(tour, model),
    ]),
  ])
}

/** Returns a footer that shows the disabled safety rule, or null if no rule is disabled. */
export const disabledRuleFooter = (player: Player): VNode | null => {
  const { disabledRule } = momentOf(player).cluster
  return disabledRule === null ? null : h('footer', ruleSentence(disabledRule, true))
}
