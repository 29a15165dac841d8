/** Views of the safety rules that the user can disable. */
import { h, type VNode } from 'vue'
import {
  isStrikableRuleName,
  type StrikableRuleName,
  strikableRules,
} from '../../scenario/StrikableRule.ts'

/** Renders a drop-down list of the rules and calls `disable` with the rule that the user picks. */
export const rulePicker = (prompt: string, disable: (name: StrikableRuleName) => void): VNode => {
  const onChange = ({ target }: Event): void => {
    const { value } = target as HTMLSelectElement
    if (isStrikableRuleName(value)) disable(value)
  }
  return h('select', { 'aria-label': prompt, onChange }, [
    h('option', { value: '', selected: true }, `${prompt}…`),
    ...Object.entries(strikableRules).map(([name, { prefix, condition }]) =>
      h('option', { value: name }, `${prefix} ${condition}`),
    ),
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
