/** Propositional linear temporal logic (LTL) formulas in negation normal form. */
import type { State } from '../compile/CompiledSpec.ts'

/** A predicate on a state or a step. Atoms are compared by reference. */
export interface Atom {
  /**
   * The kind of predicate. A `change` atom is a step predicate that is false on every stuttering
   * step.
   */
  readonly of: 'state' | 'step' | 'change'
  readonly holds: (state: State, next: State) => boolean
}

export type Formula =
  | { readonly kind: 'atom'; readonly atom: Atom; readonly is: boolean }
  | { readonly kind: 'and' | 'or'; readonly items: readonly Formula[] }
  | { readonly kind: 'always' | 'eventually'; readonly body: Formula }

/**
 * Returns the conjuncts or disjuncts of a formula, or just the formula if it has a different kind.
 */
export const itemsOf = (kind: 'and' | 'or', formula: Formula): readonly Formula[] =>
  formula.kind === kind ? formula.items : [formula]

const junction =
  (kind: 'and' | 'or') =>
  (formulas: readonly Formula[]): Formula => {
    const items = formulas.flatMap((formula) => itemsOf(kind, formula))
    const decisive = items.find((item) => 'items' in item && item.items.length === 0)
    return decisive ?? (items.length === 1 ? (items[0] as Formula) : { kind, items })
  }

/** Returns the flattened conjunction of the formulas. The empty conjunction represents TRUE. */
export const and = junction('and')
/** Returns the flattened disjunction of the formulas. The empty disjunction represents FALSE. */
export const or = junction('or')
export const always = (body: Formula): Formula => ({ kind: 'always', body })
export const eventually = (body: Formula): Formula => ({ kind: 'eventually', body })

/** Returns the negation of a formula, pushed inward to the atoms. */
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
