/** Draws a cluster as a row of servers, with messages above them and their state below them. */
import { h, type VNode } from 'vue'
import { isJoint } from '../../../../src/raft/Configuration.ts'
import { isConfigurationEntry } from '../../../../src/raft/Log.ts'
import type { Index, ServerId } from '../../../../src/raft/Scalars.ts'
import { crosses } from '../../../../src/sim/scenario/Partition.ts'
import { type DisplayEntry, termColorClass, entryLabel } from '../Display.ts'
import { type ServerFrame, type ClusterFrame, logRowsOf } from '../ClusterFrame.ts'
import { Focused } from './Focused.ts'
import { laneCount, networkView, placementOf } from './Network.ts'
import './cluster.css'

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

/** Draws an election timer, of which the fraction `left` remains. */
export const timerRing = (left: number): VNode =>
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
  const label = entryLabel(entry)
  const members = isConfigurationEntry(entry) && !isJoint(entry.configuration)
  const classes = ['box', status, termColorClass(entry.term), { members }]
  const letters = label.length + (committedEntry === null ? 0 : entryLabel(committedEntry).length)
  return h('li', { class: classes, title: label, style: { '--letters': letters } }, [
    h('small', { title: `term ${entry.term}` }, entry.term),
    ...(committedEntry === null ? [] : [h('s', entryLabel(committedEntry)), ' ']),
    h('span', label),
  ])
}

const showRange = (from: Index, to: Index): string => (from === to ? `${to}` : `${from}–${to}`)

const logView = (
  id: ServerId,
  { entriesBefore, log }: ServerFrame,
  rows: readonly Index[],
): VNode => {
  const style = { gridRow: `span ${rows.indexOf(entriesBefore) + 1}` }
  // A log that has the focus shows its entries in full.
  const tabindex = log.length > 0 ? 0 : undefined
  return h('ol', { class: 'log', 'aria-label': `log of ${id}`, tabindex }, [
    entriesBefore > 0 && h('li', { class: 'box snapshot', style }, showRange(1, entriesBefore)),
    ...log.map(box),
  ])
}

/** Renders the names of the variables and the log indexes, to the left of the servers. */
const rowLabels = <Handle>({ variables }: ClusterFrame<Handle>, rows: readonly Index[]): VNode =>
  h('div', { class: 'row-labels', 'aria-hidden': 'true' }, [
    h(
      'div',
      { class: 'state' },
      variables.map(({ name }) => h('div', name)),
    ),
    h(
      'div',
      { class: 'indexes' },
      rows.length === 0
        ? h('div', 'log')
        : rows.map((last, k) =>
            h('div', [k === 0 && 'index ', showRange((rows[k - 1] ?? 0) + 1, last)]),
          ),
    ),
  ])

const server = <Handle>(
  { frame, selected, select, overlay }: FrameProps<Handle>,
  [id, serverFrame]: readonly [ServerId, ServerFrame],
  rows: readonly Index[],
): VNode => {
  const { role, roleLabel, votes, term, timeLeft } = serverFrame
  const inTerm = `term ${term ?? '?'}`
  const isCutOff = frame.partition.includes(id)
  const style = { '--place': [...frame.servers.keys()].indexOf(id) }
  return h('div', { class: 'server', key: id, style }, [
    h('div', { class: 'head' }, [
      h(
        'button',
        {
          class: ['node', role, termColorClass(term), { selected: selected === id }],
          style: { '--letters': id.length },
          'aria-label': `${id}, ${roleLabel}, ${inTerm}${isCutOff ? ', cut off' : ''}`,
          onClick: () => {
            select(selected === id ? null : id)
          },
        },
        [timeLeft === null ? null : timerRing(timeLeft), h('b', id)],
      ),
      votes !== undefined &&
        h('span', { class: 'votes' }, votes === 1 ? '1 vote' : `${votes} votes`),
      h('div', { class: 'role' }, [h('span', roleLabel), h('small', inTerm)]),
    ]),
    h('div', { class: 'overlay' }, [overlay?.(id)]),
    h(
      'div',
      { class: 'state' },
      frame.variables.map(({ name, values }) =>
        h('div', [h('span', { class: 'visually-hidden' }, `${name} `), values.get(id) ?? '–']),
      ),
    ),
    logView(id, serverFrame, rows),
  ])
}

/** Shades the servers that are cut off, and draws a line wherever the two sides meet. */
const partitionView = <Handle>({ servers, partition }: ClusterFrame<Handle>): VNode => {
  const ids = [...servers.keys()]
  return h(
    'div',
    { class: 'sides', 'aria-hidden': 'true' },
    ids.map((id, k) => {
      const isBoundary = crosses(partition, { source: ids[k - 1] ?? id, dest: id })
      return h('div', { class: { 'cut-off': partition.includes(id), boundary: isBoundary } }, [
        isBoundary && h('span', 'partition'),
      ])
    }),
  )
}

/**
 * Positions the popover below a selected message, or above a selected server. In both cases it
 * stays within the cluster, so that it does not cover the text above.
 */
const positionedPopover = <Handle>({
  frame,
  selected,
  popover,
}: FrameProps<Handle>): VNode | null => {
  if (selected === null || popover === null) return null
  if (typeof selected === 'string') {
    const ids = [...frame.servers.keys()]
    const style = { '--position': (ids.indexOf(selected) + 0.5) / ids.length }
    return h(Focused, { class: 'popover above', style }, () => popover)
  }
  const selectedSprite = frame.messages.find(({ handle }) => handle === selected)
  if (selectedSprite === undefined) return null
  return h(Focused, { class: 'popover', style: placementOf(frame, selectedSprite) }, () => popover)
}

export const renderFrame = <Handle>(props: FrameProps<Handle>): VNode => {
  const { frame } = props
  const { servers, variables } = frame
  const rows = logRowsOf([...servers.values()])
  const style = {
    '--servers': servers.size,
    '--log-rows': rows.length,
    '--lanes': laneCount(frame),
  }
  return h('div', { class: ['cluster', { detailed: variables.length > 0 }], style }, [
    partitionView(frame),
    networkView<Handle>(frame, props.selected, props.select),
    h('div', { class: 'servers' }, [
      rowLabels(frame, rows),
      ...[...servers].map((entry) => server(props, entry, rows)),
    ]),
    positionedPopover(props),
  ])
}
