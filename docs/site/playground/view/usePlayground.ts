/** The playground page's state and handlers, including the guided tour and URL synchronization. */
import { type ComputedRef, computed, nextTick, shallowRef } from 'vue'
import { linkedStepOf } from '../Address.ts'
import { isRewound, playerOf, resume, seek } from '../Player.ts'
import { healthyCluster, performNextTask, newTour, type Tour } from '../Tour.ts'
import { clearAddress, useAddress, writeAddress } from './useAddress.ts'
import { type Controls, type ControlState, useControls } from './useControls.ts'

export interface PlaygroundState extends ControlState {
  /** Null once the user has left the guided tour. */
  readonly tour: Tour | null
  /** The name of the action to expand whenever the current step includes that action. */
  readonly openAction: string | null
  /** The fragment from which the run was loaded, or '' once the user has changed the run. */
  readonly source: string
}

export interface PlaygroundModel extends Controls {
  readonly state: ComputedRef<PlaygroundState>
  readonly setOpenAction: (openAction: string) => void
  readonly continueTour: (word?: string) => void
  readonly restartTour: () => void
  /** Starts free play with a healthy cluster. */
  readonly reset: () => void
}

/** Scrolls to the rule panel if it is below the cluster, as it is in a narrow window. */
const revealRulePanel = (): void => {
  const panel = document.querySelector('.narration')
  if (panel !== null && panel.getBoundingClientRect().top > innerHeight / 2) panel.scrollIntoView()
}

export const usePlayground = (): PlaygroundModel => {
  const first = newTour()
  const tour = shallowRef<Tour | null>(first)
  const openAction = shallowRef<string | null>(null)
  const source = shallowRef('')
  const controls = useControls(first.player, {
    onExecuted: (before, { run }) => {
      tour.value = null
      source.value = ''
      writeAddress(run, isRewound(before))
    },
  })
  const state = computed((): PlaygroundState => {
    const { player } = controls.current.value
    return {
      ...controls.current.value,
      tour: tour.value && { ...tour.value, player },
      openAction: openAction.value,
      source: source.value,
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
    const linked = linkedStepOf(location.hash)
    source.value = location.hash.slice(1, linked === null ? undefined : location.hash.indexOf('@'))
    controls.select(null)
    if (run._tag === 'Left') controls.showError(run.left, null)
    else if (linked === null) controls.setPlayer(resume(playerOf(run.right)))
    else {
      controls.setPlayer(seek(playerOf(run.right), linked.index))
      openAction.value = linked.action
      void nextTick(revealRulePanel)
    }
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
    reset: () => {
      const player = healthyCluster()
      tour.value = null
      source.value = ''
      controls.select(null)
      controls.setPlayer(player)
      writeAddress(player.run, true)
    },
  }
}
