/** The playground page's state and handlers, including the guided tour and URL synchronization. */
import { type ComputedRef, computed, nextTick, shallowRef, watch } from 'vue'
import { firstView, type LinkedView, linkOf, type OpenedLink, openLink } from '../Link.ts'
import {
  commandNoticeOf,
  damagedLink,
  leftTour,
  missedStep,
  NOT_LOADED,
  type Notice,
} from '../Notice.ts'
import { hasLaterSteps, momentIndexOf, pause, type Player, seek } from '../Player.ts'
import { healthyCluster, performByCommand, performNextTask, type Tour } from '../Tour.ts'
import { loadScenario } from './Scenarios.ts'
import { useAddress } from './useAddress.ts'
import { type Controls, type ControlState, useControls } from './useControls.ts'

/** The state that the playground has in addition to that of an exercise. */
interface PageState extends Omit<OpenedLink, 'warning'> {
  readonly notice: Notice | null
  /** False while the first link loads, and after a link that opens no run. */
  readonly hasRun: boolean
  /** False until the user acts, so that a link stays as it was opened. */
  readonly isRecording: boolean
}

export interface PlaygroundState extends ControlState, PageState {
  readonly tour: Tour | null
}

export interface PlaygroundModel extends Controls {
  readonly state: ComputedRef<PlaygroundState>
  readonly setOpenAction: (action: string) => void
  readonly continueTour: (word?: string) => void
  /** Opens a link's fragment as a new history entry. The fragment '' starts the tour. */
  readonly follow: (fragment: string) => void
  /** Starts free play with a healthy cluster. */
  readonly reset: () => void
}

/** Scrolls to the rule panel if it is below the cluster, as it is in a narrow window. */
const revealRulePanel = (): void => {
  const panel = document.querySelector('.narration')
  if (panel !== null && panel.getBoundingClientRect().top > innerHeight * 0.6)
    panel.scrollIntoView()
}

/** The page's state, and the primitives that change it. */
interface PageStore {
  readonly controls: Controls
  readonly state: ComputedRef<PlaygroundState>
  readonly update: (changes: Partial<PageState>) => void
  /** Replaces the run, and clears everything that belonged to the previous one. */
  readonly show: (view: LinkedView) => void
}

const usePageStore = (onExecuted: (before: PlaygroundState) => void): PageStore => {
  const hasRun = location.hash === ''
  const page = shallowRef<PageState>({ ...firstView(), notice: null, hasRun, isRecording: false })
  const controls = useControls(page.value.player, {
    onExecuted: (player) => {
      onExecuted(stateWith(player))
    },
  })
  const stateWith = (player: Player): PlaygroundState => {
    const { tour, source, player: loaded } = page.value
    return {
      ...page.value,
      ...controls.current.value,
      player,
      tour: tour && { ...tour, player },
      source: player.run === loaded.run ? source : '',
    }
  }
  const state = computed(() => stateWith(controls.current.value.player))
  const update = (changes: Partial<PageState>): void => {
    page.value = { ...page.value, ...changes }
  }
  const show = (view: LinkedView): void => {
    update({ ...view, notice: null, hasRun: true })
    controls.select(null)
    controls.setPlayer(view.player)
  }
  return { controls, state, update, show }
}

/**
 * Returns a function that opens a fragment. If the fragment is not yet in the URL, `commit` puts it
 * there once it has loaded, and a failure leaves the current run on the page.
 */
const linkOpener = ({ controls, state, update, show }: PageStore) => {
  let latest = 0
  return async (fragment: string, commit?: (fragment: string) => void): Promise<void> => {
    const request = ++latest
    if (commit === undefined) update({ isRecording: false })
    const opened = await openLink(fragment, loadScenario).catch(() => null)
    // A slow download must not replace the run of a later link.
    if (request !== latest) return
    if (opened?._tag !== 'Right') {
      const notice = opened === null ? NOT_LOADED : damagedLink(opened.left)
      controls.setPlayer(pause(state.value.player))
      update({ notice, hasRun: commit !== undefined })
      return
    }
    const { warning, action } = opened.right
    commit?.(fragment)
    show(opened.right)
    update({ isRecording: false, notice: warning === null ? null : missedStep(warning) })
    if (warning === null && action !== null) await nextTick(revealRulePanel)
  }
}

export const usePlayground = (): PlaygroundModel => {
  const store = usePageStore((before) => {
    const { tour, player } = before
    const notice =
      tour === null
        ? commandNoticeOf(player, state.value.player, linkOf(before))
        : leftTour(linkOf({ ...before, player: seek(player, player.run.length - 1) }))
    store.update({ tour: null, notice })
    record(tour !== null || hasLaterSteps(player) ? address.push : address.replace)
  })
  const { controls, state, update, show } = store
  const open = linkOpener(store)
  const address = useAddress((fragment) => void open(fragment))
  const record = (write: (fragment: string) => void): void => {
    update({ isRecording: true })
    write(linkOf(state.value))
  }
  // The state changes with each animation frame, but the link only with one of these.
  const linked: readonly (() => unknown)[] = [
    () => state.value.player.run,
    () => momentIndexOf(state.value.player),
    () => state.value.player.isPlaying,
    () => state.value.action,
    () => state.value.isRecording,
  ]
  watch(linked, () => {
    if (state.value.isRecording) address.replaceSoon(linkOf(state.value))
  })
  const showTour = (tour: Tour): void => {
    show({ player: tour.player, tour, action: null, source: '' })
    record(address.replace)
  }

  return {
    ...controls,
    state,
    setPlayer: (player) => {
      controls.setPlayer(player)
      update({ isRecording: true })
    },
    execute: (command) => {
      const tour = state.value.tour && performByCommand(state.value.tour, command)
      if (tour === null) return controls.execute(command)
      showTour(tour)
      return true
    },
    setOpenAction: (action) => {
      update({ action, isRecording: true })
    },
    continueTour: (word) => {
      if (state.value.tour !== null) showTour(performNextTask(state.value.tour, word))
    },
    follow: (fragment) => void open(fragment, address.push),
    reset: () => {
      show({ player: healthyCluster(), tour: null, action: null, source: '' })
      record(address.push)
    },
  }
}
