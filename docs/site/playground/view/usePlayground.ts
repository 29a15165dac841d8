/** What the playground holds, and all that somebody can do to it. */
import { type ComputedRef, computed, shallowRef } from 'vue'
import { isInThePast, playerOf, playing } from '../Player.ts'
import { goOn, newTour, type Tour } from '../Tour.ts'
import { clearAddress, useAddress, writeAddress } from './useAddress.ts'
import { type Hands, type Held, useHands } from './useHands.ts'

export interface State extends Held {
  /** null: everybody does as they like. */
  readonly tour: Tour | null
  /** The rule that is shown, by its name, whenever it is among those that were tried. */
  readonly rule: string | null
}

export interface Playground extends Hands {
  readonly state: ComputedRef<State>
  readonly open: (rule: string | null) => void
  readonly goOnWithTour: (word?: string) => void
  readonly beginTour: () => void
  readonly leaveTour: () => void
}

export const usePlayground = (): Playground => {
  const first = newTour()
  const tour = shallowRef<Tour | null>(first)
  const rule = shallowRef<string | null>(null)
  const hands = useHands(first.player, (before, { run }) => {
    tour.value = null
    writeAddress(run, isInThePast(before))
  })
  const state = computed((): State => {
    const { player } = hands.held.value
    return { ...hands.held.value, tour: tour.value && { ...tour.value, player }, rule: rule.value }
  })
  const follow = (next: Tour): void => {
    tour.value = next
    hands.choose(null)
    hands.look(next.player)
  }

  useAddress((run) => {
    if (run === null) {
      follow(newTour())
      return
    }
    tour.value = null
    hands.choose(null)
    if (run._tag === 'Left') hands.refuse(run.left, null)
    else hands.look(playing(playerOf(run.right)))
  })

  return {
    ...hands,
    state,
    open: (name) => {
      rule.value = name
    },
    goOnWithTour: (word) => {
      if (state.value.tour !== null) follow(goOn(state.value.tour, word))
    },
    beginTour: () => {
      clearAddress()
      follow(newTour())
    },
    leaveTour: () => {
      tour.value = null
      writeAddress(hands.held.value.player.run, true)
    },
  }
}
