/** Views of the safety rules that the user can disable. */
import { h, type VNode } from 'vue'
import {
  isStrikableRuleName,
  type StrikableRuleName,
  strikableRules,
} from '../../scenario/StrikableRule.ts'

/**
 * Renders a drop-down list of the rules, and a button that calls `disable` with the chosen rule. An
 * arrow key changes the choice, so choosing alone must not disable a rule.
 */
export const rulePicker = (prompt: string, disable: (name: StrikableRuleName) => void): VNode => {
  const onSubmit = (event: Event): void => {
    event.preventDefault()
    const form = event.target as HTMLFormElement
    const rule = new FormData(form).get('rule')
    form.reset()
    if (typeof rule === 'string' && isStrikableRuleName(rule)) disable(rule)
  }
  return h('form', { class: 'rule-picker', onSubmit }, [
    h('select', { name: 'rule', required: true, 'aria-label': prompt }, [
      h('option', { value: '' }, 'Safety rule…'),
      ...Object.entries(strikableRules).map(([name, { prefix, condition }]) =>
        h('option', { value: name }, `${prefix} ${condition}`),
      ),
    ]),
    h('button', { class: 'secondary' }, 'Disable'),
  ])
}

/**
 * Renders a rule as a sentence. Its condition is struck through if disabled, or else underlined.
 */
export const ruleSentence = (name: StrikableRuleName, isDisabled: boolean): VNode =>
  h('p', { class: 'sentence' }, [
    `${strikableRules[name].prefix} `,
    h(isDisabled ? 's' : 'mark', strikableRules[name].condition),
    '.',
  ])
