/** The message at the top of the playground, such as the one for a damaged link. */
import { h, type VNode } from 'vue'
import { bugNoticeOf, type Notice } from '../Notice.ts'
import { playedRunOf } from '../Player.ts'
import { button } from './Tools.ts'
import type { PlaygroundModel } from './usePlayground.ts'

const reveal = ({ el }: VNode): void => {
  if (el instanceof Element) el.scrollIntoView({ block: 'nearest' })
}

const render = ({ title, detail, offer }: Notice, { follow }: PlaygroundModel): VNode =>
  h('div', { key: title + detail, class: 'notice', role: 'alert', onVnodeMounted: reveal }, [
    h('p', [h('b', title), ` ${detail}`]),
    offer &&
      button(offer.label, () => {
        follow(offer.fragment)
      }),
  ])

export const noticeView = (model: PlaygroundModel): VNode | null => {
  const { notice, player } = model.state.value
  const shown = notice ?? bugNoticeOf(playedRunOf(player))
  return shown && render(shown, model)
}
