/** The time of a run: back and forth, moment by moment, or as it went. */
import { h, type VNode } from 'vue'
import { at, momentOf, numberOf, paused, type Player, playing, toldOf } from '../Player.ts'

interface Given {
  /** The moment that is seen, from 0 on. */
  readonly number: number
  readonly last: number
  /** What it is called. */
  readonly says: string
  readonly go: (number: number) => void
  /** What stands between the two steps. */
  readonly between?: VNode
}

export const slider = ({ number, last, says, go, between }: Given): VNode => {
  const step = (name: string, sign: string, to: number, isOff: boolean): VNode =>
    h(
      'button',
      {
        'aria-label': name,
        title: name,
        disabled: isOff,
        onClick: () => {
          go(to)
        },
      },
      sign,
    )
  return h('div', { class: 'time' }, [
    step('one step back', '‹', number - 1, number === 0),
    between,
    step('one step on', '›', number + 1, number === last),
    h('input', {
      type: 'range',
      min: 0,
      max: last,
      value: number,
      'aria-label': 'time',
      'aria-valuetext': says,
      onInput: ({ target }: Event) => {
        go(Number((target as HTMLInputElement).value))
      },
    }),
  ])
}

/** @param isStory it ends where it ends, and can be seen again; otherwise the cluster goes on by itself */
export const timeBar = (player: Player, isStory: boolean, set: (player: Player) => void): VNode => {
  const number = numberOf(player)
  const last = player.run.length - 1
  const moment = momentOf(player)
  const play = h(
    'button',
    {
      class: 'play',
      'aria-label': player.isPlaying ? 'pause' : 'play',
      onClick: () => {
        set(
          player.isPlaying
            ? paused(player)
            : playing(isStory && number === last ? at(player, 0) : player),
        )
      },
    },
    player.isPlaying ? '❚❚' : '▶',
  )
  const go = (to: number): void => {
    set(at(player, to))
  }
  return slider({ number, last, says: toldOf(moment)[0] ?? moment.command, go, between: play })
}
