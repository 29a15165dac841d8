/** Temporal formulas without names or quantifiers, and with negation on atoms only. */
import type { State } from '../compile/Machine.ts'

/** A formula of a state or of a step. Identity is by reference. */
export interface Atom {
  /** A `change` is a step formula that no stuttering step satisfies. */
  readonly of: 'state' | 'step' | 'change'
  readonly holds: (state: State, next: State) => boolean
}

export type Formula =
  | { readonly kind: 'atom'; readonly atom: Atom; readonly is: boolean }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Formula[] }
  | { readonly kind: 'always' | 'eventually'; readonly body: Formula }

/** The conjuncts, or the disjuncts. */
export const itemsOf = (kind: 'and' | 'or', formula: Formula): readonly Formula[] =>
  formula.kind === kind ? formula.items : [formula]

const junction =
  (kind: 'and' | 'or') =>
  (formulas: readonly Formula[]): Formula => {
    const items = formulas.flatMap((formula) => itemsOf(kind, formula))
    const decisive = items.find((item) => 'items' in item && item.items.length === 0)
    return decisive ?? (items.length === 1 ? (items[0] as Formula) : { kind, items })
  }

/** TRUE, of none. */
export const and = junction('and')
/** FALSE, of none. */
export const or = junction('or')
export const always = (body: Formula): Formula => ({ kind: 'always', body })
export const eventually = (body: Formula): Formula => ({ kind: 'eventually', body })

export const not = (formula: Formula): Formula => {
  switch (formula.kind) {
    case 'atom':
      return { ...formula, is: !formula.is }
    case 'and':
      return or(formula.items.map(not))
    case 'or':
      return and(formula.items.map(not))
    case 'always':
      return eventually(not(formula.body))
    case 'eventually':
      return always(not(formula.body))
  }
}
