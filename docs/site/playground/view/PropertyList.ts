/** Shows whether each of the five safety properties in Figure 3 holds. */
import { h, type VNode } from 'vue'
import { PROPERTIES } from '../../scenario/Figure3.ts'
import { momentOf, type Player } from '../Player.ts'

export const propertyList = (player: Player): VNode => {
  const { violated } = momentOf(player)
  return h(
    'ul',
    { class: 'properties', 'aria-label': 'Raft’s safety properties' },
    PROPERTIES.map((property) => {
      const isViolated = violated.includes(property)
      return h('li', { class: { violated: isViolated } }, [
        h('i', { 'aria-hidden': 'true' }, isViolated ? '✕' : '✓'),
        property,
        h('span', { class: 'visually-hidden' }, isViolated ? ' is violated' : ' holds'),
      ])
    }),
  )
}
