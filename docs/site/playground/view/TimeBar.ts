/** Playback controls: step buttons, a play button, and a slider. */
import { h, type VNode } from 'vue'
import {
  seek,
  momentOf,
  momentIndexOf,
  pause,
  type Player,
  resume,
  narrationOf,
} from '../Player.ts'

interface SliderProps {
  /** The zero-based index of the displayed step. */
  readonly index: number
  /** The first step that can be displayed, which is 0 by default. */
  readonly first?: number
  readonly last: number
  /** Describes the displayed step for screen readers. */
  readonly description: string
  readonly go: (index: number) => void
  /** A control to place between the previous and next buttons. */
  readonly playButton?: VNode
}

export const slider = ({
  index,
  first = 0,
  last,
  description,
  go,
  playButton,
}: SliderProps): VNode => {
  const step = (name: string, icon: string, to: number, disabled: boolean): VNode =>
    h(
      'button',
      {
        'aria-label': name,
        title: name,
        // The `disabled` attribute would drop the keyboard focus at either end of the run.
        'aria-disabled': disabled,
        onClick: () => {
          if (!disabled) go(to)
        },
      },
      icon,
    )
  return h('div', { class: 'time' }, [
    step('previous step', '‹', index - 1, index === first),
    playButton,
    step('next step', '›', index + 1, index === last),
    h('input', {
      type: 'range',
      min: first,
      max: last,
      value: index,
      'aria-label': 'time',
      'aria-valuetext': description,
      onInput: ({ target }: Event) => {
        go(Number((target as HTMLInputElement).value))
      },
    }),
  ])
}

/**
 * Renders the playback controls for a player. If `replays` is true, pressing play at the end
 * restarts the run. Otherwise, it lets the cluster run by itself.
 */
export const timeBar = (player: Player, replays: boolean, set: (player: Player) => void): VNode => {
  const index = momentIndexOf(player)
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
            ? pause(player)
            : resume(replays && index === last ? seek(player, 0) : player),
        )
      },
    },
    player.isPlaying ? '❚❚' : '▶',
  )
  const go = (to: number): void => {
    set(seek(player, to))
  }
  return slider({
    index,
    first: momentIndexOf(seek(player, 0)),
    last,
    description: narrationOf(moment)[0] ?? moment.command,
    go,
    playButton: play,
  })
}
