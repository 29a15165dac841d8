/** The cluster: servers side by side, messages thrown from one to the other, logs below them. */
import { h, type VNode } from 'vue'
import type { ServerId } from '../../../../src/raft/Server.ts'
import type { Flight } from '../Film.ts'
import { type Box, colourOf, contentOfEntry } from '../Look.ts'
import { type Face, type Parcel, type Picture, pictureOf } from '../Picture.ts'
import type { Player } from '../Player.ts'
import { Focused } from './Focused.ts'

interface Given<Flying> {
  readonly chosen: ServerId | Flying | null
  readonly choose: (thing: ServerId | Flying | null) => void
  /** What stands on a server, below its name. */
  readonly on?: (id: ServerId) => VNode | null
  /** What stands beside the thing that is chosen. */
  readonly beside: VNode | null
}

interface Drawn<Flying> extends Given<Flying> {
  readonly picture: Picture<Flying>
}

/** Pixels above the servers, where the messages fly. */
const SKY = 124

/** Where a message is: the wider the throw, the higher it goes, and there and back apart. */
const placeOf = <Flying>(
  { faces }: Picture<Flying>,
  { source, dest, place, strength }: Parcel<Flying>,
) => {
  const servers = [...faces.keys()]
  const from = servers.indexOf(source)
  const to = servers.indexOf(dest)
  const most = Math.max(1, servers.length - 1)
  const height = (SKY - 34) * (Math.abs(to - from) / most) + (to > from ? 16 : 2)
  return {
    left: `${(((from + (to - from) * place + 0.5) / servers.length) * 100).toFixed(2)}%`,
    top: `${(SKY - 4 * height * place * (1 - place) + (1 - strength) * 40).toFixed(1)}px`,
  }
}

const message = <Flying>(given: Drawn<Flying>, parcel: Parcel<Flying>): VNode => {
  const { picture, chosen, choose } = given
  const { of, term, sign, says, strength, isOpen } = parcel
  return h(
    'button',
    {
      class: [
        'message',
        sign.shape,
        colourOf(term),
        { bare: sign.text === '', chosen: chosen === of },
      ],
      style: { ...placeOf(picture, parcel), opacity: strength },
      'aria-label': says,
      title: says,
      tabindex: isOpen ? 0 : -1,
      onClick: () => {
        choose(chosen === of ? null : of)
      },
    },
    sign.text,
  )
}

const ring = (left: number): VNode =>
  h('svg', { class: 'ring', viewBox: '0 0 60 60', 'aria-hidden': 'true' }, [
    h('circle', { cx: 30, cy: 30, r: 27, class: 'groove' }),
    h('circle', {
      cx: 30,
      cy: 30,
      r: 27,
      pathLength: 100,
      class: 'rest',
      'stroke-dasharray': `${(left * 100).toFixed(1)} 100`,
    }),
  ])

const box = ({ entry, fate, instead }: Box): VNode => {
  if (entry === null) return h('li', { class: 'box unknown', title: 'not known' }, '?')
  return h('li', { class: ['box', fate, colourOf(entry.term)], title: contentOfEntry(entry) }, [
    h('small', { title: `term ${entry.term}` }, entry.term),
    ...(instead === null ? [] : [h('s', contentOfEntry(instead)), ' ']),
    h('span', contentOfEntry(entry)),
  ])
}

const showFirst = (count: number): string => (count === 1 ? '1' : `1–${count}`)

const server = <Flying>(given: Drawn<Flying>, id: ServerId, face: Face): VNode => {
  const { chosen, choose, on } = given
  const { role, does, term, entriesBefore, log, patience } = face
  const inTerm = `term ${term ?? '?'}`
  return h('div', { class: 'server', key: id }, [
    h(
      'button',
      {
        class: ['head', role, colourOf(term), { chosen: chosen === id }],
        style: { '--letters': id.length },
        'aria-label': `${id}, ${does}, ${inTerm}`,
        onClick: () => {
          choose(chosen === id ? null : id)
        },
      },
      [patience === null ? null : ring(patience), h('b', id)],
    ),
    h('div', { class: 'role' }, [h('span', does), h('small', inTerm)]),
    h('div', { class: 'on' }, [on?.(id)]),
    h('ol', { class: 'log', 'aria-label': `log of ${id}` }, [
      entriesBefore === 0 ? null : h('li', { class: 'box snapshot' }, showFirst(entriesBefore)),
      ...log.map(box),
    ]),
  ])
}

/** What stands beside a server stands above it, so that its log is seen; else below the message. */
const besides = <Flying>({ picture, chosen, beside }: Drawn<Flying>): VNode | null => {
  if (chosen === null || beside === null) return null
  if (typeof chosen === 'string') {
    const servers = [...picture.faces.keys()]
    const left = `${((servers.indexOf(chosen) + 0.5) / servers.length) * 100}%`
    return h(Focused, { class: 'beside above', style: { '--left': left } }, () => beside)
  }
  const here = picture.parcels.find(({ of }) => of === chosen)
  if (here === undefined) return null
  const { left, top } = placeOf(picture, here)
  return h(Focused, { class: 'beside', style: { '--left': left, top } }, () => beside)
}

export const drawn = <Flying>(given: Drawn<Flying>): VNode => {
  const { faces, parcels } = given.picture
  return h('div', { class: 'cluster', style: { '--servers': faces.size, '--sky': `${SKY}px` } }, [
    h(
      'div',
      { class: 'sky' },
      parcels.map((one) => message(given, one)),
    ),
    h(
      'div',
      { class: 'servers' },
      [...faces].map(([id, face]) => server(given, id, face)),
    ),
    besides(given),
  ])
}

export const cluster = ({ player, ...given }: Given<Flight> & { readonly player: Player }): VNode =>
  drawn({ ...given, picture: pictureOf(player) })
