/** Shows whether each safety property in Figure 3 holds, and any other that a bug has violated. */
import { h, type VNode } from 'vue'
import { PROPERTIES } from '../../../../src/sim/scenario/Figure3.ts'
import { isActionMoment } from '../Counterexample.ts'
import { momentOf, type Player } from '../Player.ts'

const violatedIn = (player: Player): readonly string[] => {
  const moment = momentOf(player)
  return isActionMoment(moment) && moment.otherViolation !== undefined
    ? [...moment.violated, moment.otherViolation]
    : moment.violated
}

/** Names the violated properties in a caption, because the list may be out of view. */
export const violationLine = (player: Player): VNode | false => {
  const violated = violatedIn(player)
  const props = { class: 'violation error', role: 'status' }
  return violated.length > 0 && h('p', props, `Violated: ${violated.join(', ')}.`)
}

export const propertyList = (player: Player): VNode => {
  const violated = violatedIn(player)
  return h(
    'ul',
    { class: 'properties', 'aria-label': 'Raft’s safety properties' },
    [...new Set([...PROPERTIES, ...violated])].map((property) => {
      const isViolated = violated.includes(property)
      return h('li', { class: { violated: isViolated } }, [
        h('i', { 'aria-hidden': 'true' }, isViolated ? '✕' : '✓'),
        property,
        h('span', { class: 'visually-hidden' }, isViolated ? ' is violated' : ' holds'),
      ])
    }),
  )
}
