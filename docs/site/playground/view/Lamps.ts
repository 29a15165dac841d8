/** The five properties of Figure 3, each a lamp. */
import { h, type VNode } from 'vue'
import { PROPERTIES } from '../../../../src/sim/Figure3.ts'
import { momentOf, type Player } from '../Player.ts'

export const lamps = (player: Player): VNode => {
  const { broken } = momentOf(player)
  return h(
    'ul',
    { class: 'lamps', 'aria-label': 'What Raft promises' },
    PROPERTIES.map((property) => {
      const isBroken = broken.includes(property)
      return h('li', { class: { broken: isBroken } }, [
        h('i', { 'aria-hidden': 'true' }, isBroken ? '✕' : '✓'),
        property,
        h('span', { class: 'unseen' }, isBroken ? ' is broken' : ' holds'),
      ])
    }),
  )
}
