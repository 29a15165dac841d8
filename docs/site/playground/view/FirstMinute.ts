/** What the first minute says, and what it asks for where that does not stand on a server. */
import { h, type VNode } from 'vue'
import { lines } from '../../../../src/sim/scenario/Line.ts'
import { momentOf, type Player } from '../Player.ts'
import { nextTask, saying, STRUCK, type Tour } from '../Tour.ts'
import { lineInFull } from './Lines.ts'
import type { Playground } from './usePlayground.ts'
import { wordForm } from './wordForm.ts'

const ending = ({ leaveTour }: Playground): VNode =>
  h('div', { class: 'ending' }, [
    h('p', [
      `The line that you struck out is section ${lines[STRUCK].section}: `,
      h('a', { href: `./${lines[STRUCK].page}` }, 'read why it is there'),
      '.',
    ]),
    h('button', { class: 'does', onClick: leaveTour }, 'Now play yourself'),
  ])

const control = (tour: Tour, given: Playground): VNode | null => {
  const task = nextTask(tour)
  const { goOnWithTour } = given
  if (tour.player.isPlaying) return null
  if (task === undefined) return ending(given)
  if (task.word !== undefined) return wordForm(task.control, task.word, goOnWithTour)
  if (task.on !== null) return null
  const onClick = (): void => {
    goOnWithTour()
  }
  return h('div', { class: 'line' }, [
    lineInFull(STRUCK, false),
    h('button', { class: 'does', onClick }, task.control),
  ])
}

export const firstMinute = (tour: Tour, given: Playground): VNode => {
  const { told, asked } = saying(tour)
  return h('header', [
    h('h1', ['Five servers, one log. ', h('em', 'Try to lose an entry.')]),
    h('div', { class: 'says', 'aria-live': 'polite' }, [
      h('p', { class: 'told' }, told),
      asked === '' ? null : h('p', { class: 'asked' }, asked),
      control(tour, given),
    ]),
  ])
}

/** That a line is missing is not forgotten while it is. */
export const reminder = (player: Player): VNode | null => {
  const { struck } = momentOf(player).stage
  return struck === null ? null : h('footer', lineInFull(struck, true))
}
