/** Draws conditions as a tree, with the truth value and the operands' values in each row. */
import { h, type VNode } from 'vue'
import type { Condition, TakenBranch } from '../../worker/Condition.ts'

const MARKS = {
  true: { icon: '✓', label: 'true', style: 'holds' },
  false: { icon: '✕', label: 'false', style: 'fails' },
  null: { icon: '–', label: 'undefined', style: 'undefined' },
} as const

/** Renders one line per distinct branch, such as `log', commitIndex': ELSE @`. */
const branchLines = (branches: readonly TakenBranch[]): readonly VNode[] =>
  [...new Set(branches.map(({ text }) => text))].map((text) => {
    const targets = branches.filter((each) => each.text === text).map(({ target }) => target)
    const label = h('b', [...new Set(targets)].join(', '))
    return h('span', { class: 'branch', title: text }, ['→ ', label, `: ${text}`])
  })

const row = (tag: string, condition: Condition): VNode => {
  const { text, holds, values, connective, definition, selects = [] } = condition
  const { icon, label, style } = MARKS[`${holds}`]
  const isList = connective === 'and' || connective === 'or'
  return h(tag, { class: ['condition', style] }, [
    h('i', { role: 'img', 'aria-label': label }, icon),
    h('div', [
      h('span', { class: ['formula', { list: isList && definition === undefined }] }, text),
      isList && h('small', connective === 'and' ? 'all of' : 'any of'),
      values !== undefined && h('span', { class: 'values' }, values),
      ...branchLines(selects),
    ]),
  ])
}

/** Renders a list of conditions. Those in `deciding` are emphasized and start out expanded. */
export const conditionTree = (
  conditions: readonly Condition[],
  deciding: readonly Condition[],
): VNode =>
  h(
    'ul',
    conditions.map((condition) => {
      const open = deciding.includes(condition)
      return h('li', { class: { deciding: open } }, [
        condition.parts.length === 0
          ? row('div', condition)
          : h('details', { open }, [
              row('summary', condition),
              conditionTree(condition.parts, deciding),
            ]),
      ])
    }),
  )
