/** The playground's text panels: the scenario's comments, and the narration of the current step. */
import { defineAsyncComponent, h, type VNode } from 'vue'
import {
  momentOf,
  momentIndexOf,
  displayedPassageOf,
  type Passage,
  explainedIndexOf,
  narrationOf,
  playedRunOf,
  stopReasonOf,
} from '../Player.ts'
import { type AttemptedAction, attemptedActions } from '../AttemptedAction.ts'
import { isActionMoment } from '../Counterexample.ts'
import { partitionHintOf } from '../PartitionGuide.ts'
import { mainActionOf, type StepAction, stepActions } from '../StepActions.ts'
import { HINT, TARGET_HINT } from './Menu.ts'
import type { InspectedAction } from './RuleView.ts'
import { errorIn } from './useControls.ts'
import type { PlaygroundModel, PlaygroundState } from './usePlayground.ts'

const hint = (text: string): VNode => h('p', { class: 'hint' }, text)

/** The tour has no rule panel, so the page can start without it. */
const RuleView = defineAsyncComponent({
  loader: async () => (await import('./RuleView.ts')).RuleView,
  errorComponent: () => hint('The rule could not be loaded. Check your connection, and reload.'),
})

/** Labels a comment with its steps, because it can describe what only the last of them shows. */
const passageParagraphs = ({ prose, from, to }: Passage): readonly VNode[] => {
  const label = from === to ? `Step ${from}: ` : `During steps ${from}–${to}: `
  // The comment of step 0 introduces the whole scenario.
  return prose
    .split(/\n\s*\n/)
    .map((paragraph, k) => h('p', [k === 0 && from > 0 && h('b', label), paragraph]))
}

const captionOf = (state: PlaygroundState): readonly VNode[] => {
  const { player } = state
  const error = errorIn('caption', state)
  const problem = error === null ? stopReasonOf(player) : `Not available: ${error}.`
  if (problem !== null) return [h('p', { class: 'error', role: 'alert' }, problem)]
  const passage = displayedPassageOf(player)
  if (passage !== null) return passageParagraphs(passage)
  const guidance = partitionHintOf(playedRunOf(player), player.isPlaying)
  if (guidance !== null) return [h('p', { class: 'guidance', role: 'status' }, guidance)]
  return [h('p', player.isPlaying ? TARGET_HINT : HINT)]
}

export const commentPanel = (state: PlaygroundState): VNode =>
  h('div', { class: 'prose' }, [...captionOf(state)])

/** Returns the command that a menu has rejected, which the rule panel explains instead of the step. */
const explainedCommandOf = (state: PlaygroundState): string | null =>
  errorIn('menu', state) === null ? null : state.rejectedCommand

/** Returns the actions of the rejected command, if there is one, or else of the explained step. */
const actionsOf = (state: PlaygroundState): readonly StepAction[] => {
  const { player } = state
  const rejected = explainedCommandOf(state)
  if (rejected !== null) return attemptedActions(momentOf(player).cluster, rejected)
  const step = explainedIndexOf(player)
  const [before, after] = [player.run[step - 1], player.run[step]]
  return before && after ? stepActions(before, after) : []
}

const inspect = (tried: AttemptedAction): InspectedAction => {
  const { action, ...given } = tried.action
  const explain = async () => (await import('../../worker/Client.ts')).explain(tried)
  return { action, given, explain }
}

const ruleSection = ({ state, setOpenAction }: PlaygroundModel): readonly (VNode | false)[] => {
  const { player, action: openAction } = state.value
  if (player.isPlaying) return [hint('Pause to see the rule that a server follows in a step.')]
  const actions = actionsOf(state.value)
  const shown = actions.find(({ action }) => action.action === openAction) ?? mainActionOf(actions)
  if (shown === undefined)
    return [hint('Go to a step in which a server acts to see the rule that it follows.')]
  const button = ({ action: { action }, isBlocked }: StepAction): VNode => {
    const onClick = (): void => {
      setOpenAction(action)
    }
    return h('button', { 'aria-expanded': action === shown.action.action, onClick }, [
      action,
      isBlocked === true && h('small', ' (not enabled)'),
    ])
  }
  const moment = momentOf(player)
  const hasBug = isActionMoment(moment) || moment.cluster.disabledRule !== null
  return [
    explainedCommandOf(state.value) !== null &&
      hint('This rule rejects the action that you chose:'),
    h('div', { class: 'rules' }, actions.map(button)),
    hasBug && hint('The servers in this run have a bug. The rule below is that of correct Raft.'),
    h(RuleView, { rule: inspect(shown) }),
  ]
}

export const narrationPanel = (model: PlaygroundModel): VNode => {
  const { player } = model.state.value
  const step = explainedIndexOf(player)
  const [first = 'Nothing changes in this step.', ...rest] = narrationOf(
    player.run[step] ?? momentOf(player),
  )
  const title = step > momentIndexOf(player) ? 'Next: step' : 'Step'
  // The lessons quote the model checker, which calls the initial state "State 1".
  const state = isActionMoment(momentOf(player)) ? ` (leads to state ${step + 1})` : ''
  return h('section', { class: 'panel narration' }, [
    // A running cluster takes steps faster than a screen reader can announce them.
    h('div', { 'aria-live': player.isFreeRunning && player.isPlaying ? 'off' : 'polite' }, [
      h('h2', `${title} ${step}${state}`),
      h('p', first),
      h(
        'ul',
        rest.map((line) => h('li', line)),
      ),
    ]),
    ...ruleSection(model),
  ])
}
