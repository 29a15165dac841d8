/** The playground page's state and handlers, including the guided tour and URL synchronization. */
import { type ComputedRef, computed, shallowRef } from 'vue'
import { isRewound, playerOf, resume } from '../Player.ts'
import { performNextTask, newTour, type Tour } from '../Tour.ts'
import { clearAddress, useAddress, writeAddress } from './useAddress.ts'
import { type Controls, type ControlState, useControls } from './useControls.ts'

export interface PlaygroundState extends ControlState {
  /** Null once the user has left the guided tour. */
  readonly tour: Tour | null
  /** The name of the action to expand whenever the current step includes that action. */
  readonly openAction: string | null
}

export interface PlaygroundModel extends Controls {
  readonly state: ComputedRef<PlaygroundState>
  readonly setOpenAction: (openAction: string | null) => void
  readonly continueTour: (word?: string) => void
  readonly restartTour: () => void
  readonly leaveTour: () => void
}

export const usePlayground = (): PlaygroundModel => {
  const first = newTour()
  const tour = shallowRef<Tour | null>(first)
  const openAction = shallowRef<string | null>(null)
  const controls = useControls(first.player, (before, { run }) => {
    tour.value = null
    writeAddress(run, isRewound(before))
  })
  const state = computed((): PlaygroundState => {
    const { player } = controls.current.value
    return {
      ...controls.current.value,
      tour: tour.value && { ...tour.value, player },
      openAction: openAction.value,
    }
  })
  const showTour = (next: Tour): void => {
    tour.value = next
    controls.select(null)
    controls.setPlayer(next.player)
  }

  useAddress((run) => {
    if (run === null) {
      showTour(newTour())
      return
    }
    tour.value = null
    controls.select(null)
    if (run._tag === 'Left') controls.showError(run.left, null)
    else controls.setPlayer(resume(playerOf(run.right)))
  })

  return {
    ...controls,
    state,
    setOpenAction: (name) => {
      openAction.value = name
    },
    continueTour: (word) => {
      if (state.value.tour !== null) showTour(performNextTask(state.value.tour, word))
    },
    restartTour: () => {
      clearAddress()
      showTour(newTour())
    },
    leaveTour: () => {
      tour.value = null
      writeAddress(controls.current.value.player.run, true)
    },
  }
}
