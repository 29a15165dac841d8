/** Shows whether each safety property in Figure 3 holds, and any other that a bug has violated. */
import { h, type VNode } from 'vue'
import { PROPERTIES } from '../../scenario/Figure3.ts'
import { isActionMoment } from '../Counterexample.ts'
import { momentOf, type Player } from '../Player.ts'

export const propertyList = (player: Player): VNode => {
  const moment = momentOf(player)
  const others =
    isActionMoment(moment) && moment.otherViolation !== undefined ? [moment.otherViolation] : []
  const violated = [...moment.violated, ...others]
  return h(
    'ul',
    { class: 'properties', 'aria-label': 'Raft’s safety properties' },
    [...PROPERTIES, ...others].map((property) => {
      const isViolated = violated.includes(property)
      return h('li', { class: { violated: isViolated } }, [
        h('i', { 'aria-hidden': 'true' }, isViolated ? '✕' : '✓'),
        property,
        h('span', { class: 'visually-hidden' }, isViolated ? ' is violated' : ' holds'),
      ])
    }),
  )
}
