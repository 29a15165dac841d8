/**
 * Draws the messages in flight above the servers. Each message has its own lane, with an arrow from
 * its sender to its recipient and a label that travels along the arrow.
 */
import { h, type VNode } from 'vue'
import { type ClusterFrame, MAX_LANES, type MessageSprite } from '../ClusterFrame.ts'
import { termColorClass } from '../Display.ts'
import './network.css'

const MIN_LANES = 4

/** Returns the number of lanes to draw, which is at least enough for one broadcast. */
export const laneCount = <Handle>({ servers, messages }: ClusterFrame<Handle>): number =>
  Math.min(
    MAX_LANES,
    Math.max(MIN_LANES, servers.size - 1, ...messages.map(({ lane }) => lane + 1)),
  )

/** Returns the CSS variables that place a message, with positions as fractions of the width. */
export const placementOf = <Handle>(
  { servers }: ClusterFrame<Handle>,
  { source, dest, progress, lane }: MessageSprite<Handle>,
) => {
  const ids = [...servers.keys()]
  const from = (ids.indexOf(source) + 0.5) / ids.length
  const to = (ids.indexOf(dest) + 0.5) / ids.length
  return {
    '--from': from,
    '--to': to,
    '--position': (from + (to - from) * progress).toFixed(4),
    '--lane': lane % MAX_LANES,
  }
}

export const networkView = <Handle>(
  frame: ClusterFrame<Handle>,
  selected: unknown,
  select: (target: Handle | null) => void,
): VNode => {
  const flight = (sprite: MessageSprite<Handle>): VNode => {
    const { handle, term, caption, isResponse, description, opacity, isInFlight } = sprite
    const placement = placementOf(frame, sprite)
    const direction = placement['--from'] < placement['--to'] ? 'rightward' : 'leftward'
    const button = {
      class: ['message', { selected: selected === handle }],
      'aria-label': `${caption}, ${description}`,
      title: description,
      tabindex: isInFlight ? 0 : -1,
      onClick: () => {
        select(selected === handle ? null : handle)
      },
    }
    return h(
      'div',
      {
        class: [
          'flight',
          direction,
          termColorClass(term),
          { response: isResponse, lost: opacity < 1 },
        ],
        style: { ...placement, '--letters': caption.length, opacity },
      },
      [h('span', { class: 'route' }), h('button', button, h('span', caption))],
    )
  }
  return h('div', { class: 'network' }, frame.messages.map(flight))
}
