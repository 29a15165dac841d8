/** The message sequence chart of the playground's run. */
import type { FunctionalComponent } from 'vue'
import { chartOf } from '../Chart.ts'
import { momentIndexOf, type Player, seek } from '../Player.ts'
import { chartView } from './ChartView.ts'

interface HistoryProps {
  readonly player: Player
  readonly setPlayer: (player: Player) => void
}

export const HistoryView: FunctionalComponent<HistoryProps> = ({ player, setPlayer }) =>
  chartView(chartOf(player), {
    unit: 'step',
    index: momentIndexOf(player),
    last: player.run.length - 1,
    go: (to) => {
      setPlayer(seek(player, to))
    },
  })
