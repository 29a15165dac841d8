/** Views of the safety rules that the user can disable. */
import { h, type VNode } from 'vue'
import {
  isStrikableRuleName,
  type StrikableRuleName,
  strikableRules,
} from '../../../../src/sim/scenario/StrikableRule.ts'
import { picker } from './picker.ts'

/** Renders a drop-down list of the rules, and a button that calls `disable` with the chosen rule. */
export const rulePicker = (label: string, disable: (name: StrikableRuleName) => void): VNode =>
  picker({
    label,
    placeholder: 'Safety rule…',
    options: Object.entries(strikableRules).map(([name, { prefix, condition }]) =>
      h('option', { value: name }, `${prefix} ${condition}`),
    ),
    buttonLabel: 'Disable',
    choose: (rule) => {
      if (isStrikableRuleName(rule)) disable(rule)
    },
  })

/**
 * Renders a rule as a sentence. Its condition is struck through if disabled, or else underlined.
 */
export const ruleSentence = (name: StrikableRuleName, isDisabled: boolean): VNode =>
  h('p', { class: 'sentence' }, [
    `${strikableRules[name].prefix} `,
    h(isDisabled ? 's' : 'mark', strikableRules[name].condition),
    '.',
  ])
