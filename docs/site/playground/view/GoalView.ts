/** An interactive exercise embedded in a documentation page. */
import { computed, defineComponent, h, shallowRef, type VNode, watch } from 'vue'
import { upTo } from '../../../../src/sim/scenario/Run.ts'
import { runAt } from '../Address.ts'
import {
  advanceToGoal,
  type ExerciseStart,
  exerciseStart,
  adviceOf,
  type ExerciseGoal,
  goals,
} from '../Goal.ts'
import { frameOf } from '../ClusterFrame.ts'
import { linkOf } from '../Link.ts'
import { type ChangeEntry, changeEntriesOf } from '../Majority.ts'
import {
  seek,
  hasLaterSteps,
  momentOf,
  momentIndexOf,
  type Player,
  playerOf,
  commentOf,
  narrationOf,
  settledRunOf,
  stopReasonOf,
} from '../Player.ts'
import { renderFrame } from './Cluster.ts'
import { legend } from './Legend.ts'
import { pageUrl } from './pageUrl.ts'
import { ruleSentence, rulePicker } from './RulePicker.ts'
import { HINT, menu } from './Menu.ts'
import { loadScenario } from './Scenarios.ts'
import { timeBar } from './TimeBar.ts'
import { useControls } from './useControls.ts'
import { useFocusRecovery } from './useFocusRecovery.ts'
import './playground.css'
import './goal.css'

const loadExercise = async (goal: ExerciseGoal): Promise<ExerciseStart> => {
  const run = await runAt(goal.scenario, loadScenario)
  if (run._tag === 'Left') throw new Error(run.left)
  return exerciseStart(goal, run.right)
}

/**
 * Renders the exercise's outcome if the goal is reached, and a description of the step otherwise.
 * Adds any advice for a run that is off course.
 */
const statusLine = (outcome: string | null, advice: string | null, player: Player): VNode => {
  const index = momentIndexOf(player)
  const prose = commentOf(player)
  // A scenario comment describes the steps that have not been played yet.
  const isRewound = !player.isPlaying && hasLaterSteps(player)
  const prefix = isRewound ? 'Press ▶ to continue: ' : 'Playing: '
  const comment = prose !== '' && index < player.run.length - 1 ? `${prefix}${prose}` : prose
  // Drop the message details, which are available on the message itself.
  const narration = narrationOf(momentOf(player)).map((line) =>
    line.replace(/( receives from \w+): .*/, '$1'),
  )
  return h('div', { class: 'status', 'aria-live': 'polite' }, [
    outcome === null
      ? h('p', comment || (index === 0 ? HINT : narration.join('; ')))
      : h('p', { class: 'reached' }, `✓ ${outcome}`),
    // A scenario can continue after its first outcome.
    outcome !== null && isRewound && h('p', comment),
    advice !== null && h('p', { class: 'advice' }, advice),
  ])
}

/** Shows which voters have acknowledged a configuration entry. A joint one needs two majorities. */
const majorityLine = ({ index, isCommitted, majorities }: ChangeEntry): VNode =>
  h('p', [
    h('span', `Entry ${index} ${isCommitted ? 'was committed by' : 'needs'} a majority of `),
    ...majorities.map(({ name, voters, acknowledged }, k) => {
      const agree = acknowledged.length * 2 > voters.length
      return h('span', { class: { agree } }, [
        h('span', `${k > 0 ? ' and of ' : ''}the ${name} voters `),
        ...voters.map((id) => h(acknowledged.includes(id) ? 'b' : 'span', `${id} `)),
        agree ? '✓' : '✕',
      ])
    }),
  ])

const changeProgress = (entries: readonly ChangeEntry[]): VNode | false =>
  entries.length > 0 &&
  h('div', { class: 'majorities' }, [
    ...entries.map(majorityLine),
    h(
      'p',
      { class: 'hint' },
      'Bold voters have acknowledged the entry. ✓ means that they are a majority, and ✕ that they are not.',
    ),
  ])

/** Returns the link that opens the displayed step in the playground, after the hidden setup. */
const playgroundLink = ({ before }: ExerciseStart, player: Player): string => {
  const [start = player.run[0], ...others] = [...before, ...settledRunOf(player)]
  const whole = seek(playerOf([start, ...others]), before.length + momentIndexOf(player))
  const fragment = linkOf({ player: whole, tour: null, action: null, source: '' })
  return `${pageUrl('learn/playground')}${fragment}`
}

/**
 * Loads the exercise for a page such as `learn/terms` and returns its component. Rejects if the page has none.
 */
export const goalView = async (name: string) => {
  const goal: ExerciseGoal | undefined = Object.entries(goals).find(([page]) => page === name)?.[1]
  if (goal === undefined)
    throw new Error(`page ${name} has no exercise; add one to goals in playground/Goal.ts`)
  const first = await loadExercise(goal)
  return defineComponent(() => {
    const root = useFocusRecovery()
    const exercise = shallowRef(first)
    const controls = useControls(seek(playerOf(first.run), 0), {
      play: (player, ms) => advanceToGoal(goal, player, ms),
    })
    // These change with each step, whereas the player changes with each animation frame.
    const run = computed(() => controls.current.value.player.run)
    const index = computed(() => momentIndexOf(controls.current.value.player))
    const played = computed(() => upTo(run.value, index.value))
    const outcome = computed(() => goal.reached(played.value))
    const advice = computed(() => adviceOf(goal, played.value))
    const href = shallowRef('')
    const updateLink = (): void => {
      href.value = playgroundLink(exercise.value, controls.current.value.player)
    }
    watch([run, index], updateLink, { immediate: true })
    const begin = (start: ExerciseStart): void => {
      exercise.value = start
      controls.select(null)
      controls.setPlayer(seek(playerOf(start.run), 0))
    }
    const startOver = (): void => {
      begin(first)
    }
    const picker = rulePicker('Disable a different rule', (rule) => {
      void loadExercise({ ...goal, scenario: `Safety/Without${rule}` }).then(begin)
    })
    const onKeydown = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') controls.select(null)
    }
    return () => {
      const { player, selected } = controls.current.value
      const { disabledRule } = momentOf(player).cluster
      const props = { ref: root, class: 'playground goal', 'aria-label': 'Exercise', onKeydown }
      return h('section', props, [
        statusLine(outcome.value, stopReasonOf(player) ?? advice.value, player),
        timeBar(player, false, controls.setPlayer),
        renderFrame({
          frame: frameOf(player),
          selected,
          select: controls.select,
          popover: selected === null ? null : menu(controls, selected),
        }),
        changeProgress(changeEntriesOf(momentOf(player).cluster)),
        legend({
          hasGlobalView: true,
          hasViolation: momentOf(player).violated.length > 0,
          options: player.run[0].cluster.constants.options,
        }),
        h('footer', [
          disabledRule === null ? null : ruleSentence(disabledRule, true),
          name === 'learn/safety' ? picker : null,
          h('button', { class: 'secondary', onClick: startOver }, 'Start over'),
          h('a', { href: href.value }, 'Open this run in the playground'),
        ]),
      ])
    }
  })
}
