/** Draws a cluster as a row of servers, with messages arcing above them and logs below them. */
import { h, type VNode } from 'vue'
import type { ServerId } from '../../../../src/raft/Server.ts'
import type { Flight } from '../Timeline.ts'
import { type DisplayEntry, termColorClass, entryLabel } from '../Display.ts'
import {
  type ServerFrame,
  type MessageSprite,
  type ClusterFrame,
  frameOf,
} from '../ClusterFrame.ts'
import type { Player } from '../Player.ts'
import { Focused } from './Focused.ts'

interface ClusterProps<Handle> {
  readonly selected: ServerId | Handle | null
  readonly select: (target: ServerId | Handle | null) => void
  /** Returns extra content to display above a server, such as the tour's next button. */
  readonly overlay?: (id: ServerId) => VNode | null
  /** The content to display next to the selected server or message. */
  readonly popover: VNode | null
}

interface FrameProps<Handle> extends ClusterProps<Handle> {
  readonly frame: ClusterFrame<Handle>
}

/** The height of the area above the servers in which messages travel. */
const NETWORK_HEIGHT_PX = 124

/**
 * Returns a message's CSS position on a parabolic arc. The arc's height depends on the distance and
 * the direction, which keeps different links apart. A lost message sinks as it fades.
 */
const positionOf = <Handle>(
  { servers }: ClusterFrame<Handle>,
  { source, dest, progress, opacity }: MessageSprite<Handle>,
) => {
  const ids = [...servers.keys()]
  const from = ids.indexOf(source)
  const to = ids.indexOf(dest)
  const maxDistance = Math.max(1, ids.length - 1)
  const height =
    (NETWORK_HEIGHT_PX - 34) * (Math.abs(to - from) / maxDistance) + (to > from ? 16 : 2)
  return {
    left: `${(((from + (to - from) * progress + 0.5) / ids.length) * 100).toFixed(2)}%`,
    top: `${(NETWORK_HEIGHT_PX - 4 * height * progress * (1 - progress) + (1 - opacity) * 40).toFixed(1)}px`,
  }
}

const message = <Handle>(props: FrameProps<Handle>, sprite: MessageSprite<Handle>): VNode => {
  const { frame, selected, select } = props
  const { handle, term, icon, description, opacity, isInFlight } = sprite
  return h(
    'button',
    {
      class: [
        'message',
        icon.shape,
        termColorClass(term),
        { bare: icon.text === '', selected: selected === handle },
      ],
      style: { ...positionOf(frame, sprite), opacity },
      'aria-label': description,
      title: description,
      tabindex: isInFlight ? 0 : -1,
      onClick: () => {
        select(selected === handle ? null : handle)
      },
    },
    icon.text,
  )
}

const timerRing = (left: number): VNode =>
  h('svg', { class: 'ring', viewBox: '0 0 60 60', 'aria-hidden': 'true' }, [
    h('circle', { cx: 30, cy: 30, r: 27, class: 'track' }),
    h('circle', {
      cx: 30,
      cy: 30,
      r: 27,
      pathLength: 100,
      class: 'remaining',
      'stroke-dasharray': `${(left * 100).toFixed(1)} 100`,
    }),
  ])

const box = ({ entry, status, committedEntry }: DisplayEntry): VNode => {
  if (entry === null) return h('li', { class: 'box unknown', title: 'unknown entry' }, '?')
  return h('li', { class: ['box', status, termColorClass(entry.term)], title: entryLabel(entry) }, [
    h('small', { title: `term ${entry.term}` }, entry.term),
    ...(committedEntry === null ? [] : [h('s', entryLabel(committedEntry)), ' ']),
    h('span', entryLabel(entry)),
  ])
}

const prefixRange = (count: number): string => (count === 1 ? '1' : `1–${count}`)

const server = <Handle>(
  props: FrameProps<Handle>,
  id: ServerId,
  serverFrame: ServerFrame,
): VNode => {
  const { selected, select, overlay } = props
  const { role, roleLabel, term, entriesBefore, log, timeLeft } = serverFrame
  const inTerm = `term ${term ?? '?'}`
  return h('div', { class: 'server', key: id }, [
    h(
      'button',
      {
        class: ['node', role, termColorClass(term), { selected: selected === id }],
        style: { '--letters': id.length },
        'aria-label': `${id}, ${roleLabel}, ${inTerm}`,
        onClick: () => {
          select(selected === id ? null : id)
        },
      },
      [timeLeft === null ? null : timerRing(timeLeft), h('b', id)],
    ),
    h('div', { class: 'role' }, [h('span', roleLabel), h('small', inTerm)]),
    h('div', { class: 'overlay' }, [overlay?.(id)]),
    h('ol', { class: 'log', 'aria-label': `log of ${id}` }, [
      entriesBefore === 0 ? null : h('li', { class: 'box snapshot' }, prefixRange(entriesBefore)),
      ...log.map(box),
    ]),
  ])
}

/**
 * Positions the popover below a selected message, or above a selected server to keep its log
 * visible.
 */
const positionedPopover = <Handle>({
  frame,
  selected,
  popover,
}: FrameProps<Handle>): VNode | null => {
  if (selected === null || popover === null) return null
  if (typeof selected === 'string') {
    const ids = [...frame.servers.keys()]
    const left = `${((ids.indexOf(selected) + 0.5) / ids.length) * 100}%`
    return h(Focused, { class: 'popover above', style: { '--left': left } }, () => popover)
  }
  const selectedSprite = frame.messages.find(({ handle }) => handle === selected)
  if (selectedSprite === undefined) return null
  const { left, top } = positionOf(frame, selectedSprite)
  return h(Focused, { class: 'popover', style: { '--left': left, top } }, () => popover)
}

export const renderFrame = <Handle>(props: FrameProps<Handle>): VNode => {
  const { servers, messages } = props.frame
  return h(
    'div',
    {
      class: 'cluster',
      style: { '--servers': servers.size, '--network-height': `${NETWORK_HEIGHT_PX}px` },
    },
    [
      h(
        'div',
        { class: 'network' },
        messages.map((sprite) => message(props, sprite)),
      ),
      h(
        'div',
        { class: 'servers' },
        [...servers].map(([id, serverFrame]) => server(props, id, serverFrame)),
      ),
      positionedPopover(props),
    ],
  )
}

export const cluster = ({
  player,
  ...props
}: ClusterProps<Flight> & { readonly player: Player }): VNode =>
  renderFrame({ ...props, frame: frameOf(player) })
