/** The playground page. It starts with a guided tour and then offers the full set of controls. */
import { defineComponent, h, type VNode } from 'vue'
import type { ServerId } from '../../../../src/raft/Server.ts'
import { chartOf } from '../Chart.ts'
import { seek, momentIndexOf } from '../Player.ts'
import { nextTask } from '../Tour.ts'
import { chartView } from './ChartView.ts'
import { cluster } from './Cluster.ts'
import { tourHeader, disabledRuleFooter } from './TourView.ts'
import { propertyList } from './PropertyList.ts'
import { menu } from './Menu.ts'
import { commentPanel, narrationPanel } from './Narration.ts'
import { timeBar } from './TimeBar.ts'
import { tools } from './Tools.ts'
import { type PlaygroundModel, usePlayground } from './usePlayground.ts'
import './playground.css'

/**
 * Returns the button for the tour's next task if it belongs above server `id`, and null otherwise.
 */
const tourButtonAt = ({ state, continueTour }: PlaygroundModel, id: ServerId): VNode | null => {
  const { tour, player } = state.value
  const task = tour === null ? undefined : nextTask(tour)
  if (task?.server !== id || task.word !== undefined || player.isPlaying) return null
  const onClick = (): void => {
    continueTour()
  }
  return h('button', { class: 'primary', onClick }, task.buttonLabel)
}

const chart = ({ state, setPlayer }: PlaygroundModel): VNode => {
  const { player } = state.value
  const go = (to: number): void => {
    setPlayer(seek(player, to))
  }
  return chartView(chartOf(player), {
    index: momentIndexOf(player),
    last: player.run.length - 1,
    go,
  })
}

export const playground = defineComponent(() => {
  const model = usePlayground()
  const onKeydown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape') model.select(null)
  }
  return () => {
    const { tour, player, selected } = model.state.value
    return h('main', { class: 'playground', onKeydown }, [
      tour === null ? commentPanel(model.state.value) : tourHeader(tour, model),
      cluster({
        player,
        selected,
        select: model.select,
        overlay: (id) => tourButtonAt(model, id),
        popover: selected === null ? null : menu(model, selected),
      }),
      timeBar(player, tour !== null, model.setPlayer),
      tour === null ? chart(model) : null,
      propertyList(player),
      ...(tour === null ? [narrationPanel(model), tools(model)] : [disabledRuleFooter(player)]),
    ])
  }
})
