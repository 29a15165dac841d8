/** The playground: the first minute, which leads somebody by the hand, and then everything there is. */
import { defineComponent, h, type VNode } from 'vue'
import type { ServerId } from '../../../../src/raft/Server.ts'
import { chartOf } from '../Chart.ts'
import { at, numberOf } from '../Player.ts'
import { nextTask } from '../Tour.ts'
import { chartView } from './ChartView.ts'
import { cluster } from './Cluster.ts'
import { firstMinute, reminder } from './FirstMinute.ts'
import { lamps } from './Lamps.ts'
import { menu } from './Menu.ts'
import { prose, story } from './Story.ts'
import { timeBar } from './TimeBar.ts'
import { tools } from './Tools.ts'
import { type Playground, usePlayground } from './usePlayground.ts'
import './playground.css'

/** What the first minute asks for stands on the server that it is about. */
const onServer = ({ state, goOnWithTour }: Playground, id: ServerId): VNode | null => {
  const { tour, player } = state.value
  const task = tour === null ? undefined : nextTask(tour)
  if (task?.on !== id || task.word !== undefined || player.isPlaying) return null
  const onClick = (): void => {
    goOnWithTour()
  }
  return h('button', { class: 'does', onClick }, task.control)
}

const chart = ({ state, look }: Playground): VNode => {
  const { player } = state.value
  const go = (to: number): void => {
    look(at(player, to))
  }
  return chartView(chartOf(player), { number: numberOf(player), last: player.run.length - 1, go })
}

export const playground = defineComponent(() => {
  const given = usePlayground()
  const onKeydown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape') given.choose(null)
  }
  return () => {
    const { tour, player, chosen } = given.state.value
    return h('main', { class: 'playground', onKeydown }, [
      tour === null ? prose(given.state.value) : firstMinute(tour, given),
      cluster({
        player,
        chosen,
        choose: given.choose,
        on: (id) => onServer(given, id),
        beside: chosen === null ? null : menu(given, chosen),
      }),
      timeBar(player, tour !== null, given.look),
      tour === null ? chart(given) : null,
      lamps(player),
      ...(tour === null ? [story(given), tools(given)] : [reminder(player)]),
    ])
  }
})
