/** What the page of a section asks its reader to do, with the cluster to do it to. */
import { defineComponent, h, shallowRef, type VNode } from 'vue'
import { upTo } from '../../../../src/sim/scenario/Run.ts'
import { fragmentOf, runAt } from '../Address.ts'
import { type Beginning, beginningOf, endingOf, type Goal, goals } from '../Goal.ts'
import { majoritiesIn } from '../Look.ts'
import {
  at,
  isInThePast,
  momentOf,
  numberOf,
  type Player,
  playerOf,
  proseOf,
  toldOf,
} from '../Player.ts'
import { cluster } from './Cluster.ts'
import { lineInFull, lineToStrike } from './Lines.ts'
import { HINT, menu } from './Menu.ts'
import { scenarioNamed } from './scenarios.ts'
import { timeBar } from './TimeBar.ts'
import { useHands } from './useHands.ts'
import './playground.css'

const begin = async (goal: Goal): Promise<Beginning> => {
  const run = await runAt(goal.begins, scenarioNamed)
  if (run?._tag !== 'Right') throw new Error(run?.left ?? `there is no scenario ${goal.begins}`)
  return beginningOf(goal, run.right)
}

/** What has just happened, and whether that is what was asked for. */
const news = (goal: Goal, player: Player): VNode => {
  const number = numberOf(player)
  const ending = player.isPlaying ? null : endingOf(goal, upTo(player.run, number))
  const prose = proseOf(player)
  // An author speaks of what is yet to be seen.
  const said = prose !== '' && isInThePast(player) ? `Next, with ▶: ${prose}` : prose
  // What a message says stands on it.
  const told = toldOf(momentOf(player)).map((line) =>
    line.replace(/( receives from \w+): .*/, '$1'),
  )
  return h('div', { class: 'news', 'aria-live': 'polite' }, [
    ending === null
      ? h('p', said || (number === 0 ? HINT : told.join('; ')))
      : h('p', { class: 'reached' }, `✓ ${ending}`),
  ])
}

/** While a change is under way, two majorities must have the latest entry. */
const majorities = (player: Player): VNode | null => {
  const { stage } = momentOf(player)
  if (!stage.constants.options.JointConsensus) return null
  return h('p', { class: 'majorities' }, [
    'To commit it takes a majority of',
    ...majoritiesIn(stage).map(({ voters, having }) => {
      const agree = having.length * 2 > voters.length
      return h('span', { class: { agree } }, [
        ...voters.map((id) => h(having.includes(id) ? 'b' : 'span', `${id} `)),
        agree ? '✓' : '✕',
      ])
    }),
  ])
}

/** @param name of the page */
export const goalView = async (name: string) => {
  const goal: Goal | undefined = Object.entries(goals).find(([page]) => page === name)?.[1]
  if (goal === undefined) throw new Error(`there is no task for the page ${name}`)
  const first = await begin(goal)
  return defineComponent(() => {
    const beginning = shallowRef(first)
    const hands = useHands(at(playerOf(first.run), 0))
    const strike = lineToStrike('Strike out another line', (line) => {
      void begin({ ...goal, begins: `Safety/Without${line}` }).then((next) => {
        beginning.value = next
        hands.look(at(playerOf(next.run), 0))
      })
    })
    const onKeydown = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') hands.choose(null)
    }
    return () => {
      const { player, chosen } = hands.held.value
      const { struck } = momentOf(player).stage
      const [start = player.run[0], ...others] = [...beginning.value.before, ...player.run]
      return h('section', { class: 'playground goal', 'aria-label': 'Play it', onKeydown }, [
        news(goal, player),
        cluster({
          ...{ player, chosen, choose: hands.choose },
          on: () => null,
          beside: chosen === null ? null : menu(hands, chosen),
        }),
        majorities(player),
        timeBar(player, false, hands.look),
        h('footer', [
          struck === null ? null : lineInFull(struck, true),
          name === 'Safety' ? strike : null,
          h(
            'a',
            { href: `./Playground#${fragmentOf([start, ...others])}` },
            'The same with the rules beside it',
          ),
        ]),
      ])
    }
  })
}
