/** The playground page. It starts with a guided tour and then offers the full set of controls. */
import { defineAsyncComponent, defineComponent, h, onMounted, type VNode } from 'vue'
import type { ServerId } from '../../../../src/raft/Scalars.ts'
import { frameOf } from '../ClusterFrame.ts'
import { momentOf } from '../Player.ts'
import { isWaiting, nextTask, type Tour } from '../Tour.ts'
import { clientPanel } from './ClientPanel.ts'
import { renderFrame } from './Cluster.ts'
import { legend } from './Legend.ts'
import { tourHeader, tourFooter } from './TourView.ts'
import { propertyList, violationLine } from './PropertyList.ts'
import { noticeView } from './NoticeView.ts'
import { menu } from './Menu.ts'
import { commentPanel, narrationPanel } from './Narration.ts'
import { timeBar } from './TimeBar.ts'
import { footer, optionsHint, ruleControl, runControls, toolbar } from './Tools.ts'
import { focusContainer, useFocusRecovery } from './useFocusRecovery.ts'
import { type PlaygroundModel, usePlayground } from './usePlayground.ts'
import './playground.css'
import './freePlay.css'

/**
 * Returns the button for the tour's next task if it belongs above server `id`, and null otherwise.
 */
const tourButtonAt = ({ state, continueTour }: PlaygroundModel, id: ServerId): VNode | null => {
  const { tour } = state.value
  const task = tour !== null && isWaiting(tour) ? nextTask(tour) : undefined
  if (task?.server !== id || task.word !== undefined) return null
  const onClick = (): void => {
    continueTour()
  }
  return h('button', { class: 'primary', onClick }, task.buttonLabel)
}

/** The tour has no history, so the page can start without it. */
const HistoryView = defineAsyncComponent(async () => (await import('./HistoryView.ts')).HistoryView)

/** Renders the cluster. The tour omits the servers' variables, which it does not explain. */
const cluster = (model: PlaygroundModel): VNode => {
  const { tour, player, selected } = model.state.value
  return renderFrame({
    frame: { ...frameOf(player), ...(tour && { variables: [] }) },
    selected,
    select: model.select,
    overlay: (id) => tourButtonAt(model, id),
    popover: selected === null ? null : menu(model, selected),
  })
}

const tourPage = (tour: Tour, model: PlaygroundModel): readonly VNode[] => [
  tourHeader(tour, model),
  cluster(model),
  timeBar(tour.player, true, model.setPlayer),
  propertyList(tour.player),
  legend({ hasGlobalView: true, hasViolation: momentOf(tour.player).violated.length > 0 }),
  tourFooter(tour, model),
]

const freePlayPage = (model: PlaygroundModel): readonly VNode[] => {
  const { player } = model.state.value
  return [
    h('header', { class: 'title' }, [h('h1', 'Playground'), toolbar(model)]),
    h('div', { class: 'workspace' }, [
      h('div', { class: 'stage' }, [
        violationLine(player),
        commentPanel(model.state.value),
        runControls(model),
        cluster(model),
        optionsHint(model),
        legend({
          hasGlobalView: true,
          hasViolation: momentOf(player).violated.length > 0,
          options: player.run[0].cluster.constants.options,
        }),
      ]),
      clientPanel(model),
      h('section', { class: 'panel safety' }, [
        h('h2', 'Safety'),
        propertyList(player),
        ruleControl(model),
      ]),
      narrationPanel(model),
      h('section', { class: 'history' }, [
        h('h2', 'History'),
        h(HistoryView, { player, setPlayer: model.setPlayer }),
      ]),
    ]),
    footer(model),
  ]
}

const pageOf = (model: PlaygroundModel): readonly VNode[] => {
  const { tour, hasRun } = model.state.value
  if (!hasRun) return [h('h1', { class: 'visually-hidden' }, 'Playground')]
  return tour === null ? freePlayPage(model) : tourPage(tour, model)
}

/** Returns the control for the tour's next task. Focusing a text input opens a phone's keyboard. */
const tourControlIn = (root: HTMLElement): HTMLElement | null =>
  (matchMedia('(pointer: coarse)').matches ? null : root.querySelector('.tour input')) ??
  root.querySelector(':is(.tour, .overlay) .primary')

export const playground = defineComponent(() => {
  const model = usePlayground()
  const root = useFocusRecovery(tourControlIn)
  onMounted(() => {
    // Start the tour with the focus, unless the visitor has already moved it to a control.
    const isIdle = document.activeElement?.matches('body, [tabindex="-1"]')
    if (root.value && isIdle && location.hash === '') focusContainer(root.value)
  })
  const onKeydown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape') model.select(null)
  }
  return () => {
    const { tour, hasRun } = model.state.value
    const free = hasRun && tour === null
    return h('main', { ref: root, class: ['playground', { free }], onKeydown }, [
      noticeView(model),
      ...pageOf(model),
    ])
  }
})
