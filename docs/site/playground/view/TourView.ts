/** The guided tour's header: its captions, and any controls that are not attached to a server. */
import { h, type VNode } from 'vue'
import { strikableRules } from '../../../../src/sim/scenario/StrikableRule.ts'
import { momentOf } from '../Player.ts'
import { isWaiting, nextTask, captionsOf, TOUR_RULE, type Tour } from '../Tour.ts'
import { pageUrl } from './pageUrl.ts'
import { ruleSentence } from './RulePicker.ts'
import { button } from './Tools.ts'
import type { PlaygroundModel } from './usePlayground.ts'
import { wordForm } from './wordForm.ts'

const tourEnding = ({ reset }: PlaygroundModel): VNode =>
  h('div', { class: 'ending' }, [
    h('p', [
      `You disabled a rule from §${strikableRules[TOUR_RULE].section} of the Raft paper. `,
      h('a', { href: pageUrl(strikableRules[TOUR_RULE].page) }, 'Read why Raft needs it'),
      '.',
    ]),
    h('button', { class: 'primary', onClick: reset }, 'Explore on your own'),
  ])

const control = (tour: Tour, model: PlaygroundModel): VNode | null => {
  const task = nextTask(tour)
  const { continueTour } = model
  if (!isWaiting(tour)) return null
  if (task === undefined) return tourEnding(model)
  const write = (word: string): boolean => {
    continueTour(word)
    return true
  }
  if (task.word !== undefined) return wordForm(task.buttonLabel, task.word, write)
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
  return h('header', { class: 'tour' }, [
    h('h1', ['Five servers, one log. ', h('em', 'Try to lose an entry.')]),
    h('div', { class: 'caption', 'aria-live': 'polite' }, [
      h('p', { class: 'outcome' }, outcome),
      instruction === '' ? null : h('p', { class: 'instruction' }, instruction),
      control(tour, model),
    ]),
  ])
}

/** Renders the disabled safety rule, if any, and the button that leaves the tour. */
export const tourFooter = ({ player }: Tour, { reset }: PlaygroundModel): VNode => {
  const { disabledRule } = momentOf(player).cluster
  return h('footer', [
    disabledRule === null ? null : ruleSentence(disabledRule, true),
    button('Skip the tour', reset),
  ])
}
