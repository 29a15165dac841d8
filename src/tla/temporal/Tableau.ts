/**
 * An on-the-fly tableau for temporal formulas (Manna and Pnueli, 1995, chapter 5). It tracks the
 * *obligations* that remain after each step of a behavior. `[]F` requires F now and `[]F` from the
 * next step on. `<>F` either requires F now or is postponed to the next step.
 *
 * A behavior satisfies the formula if and only if it can meet every obligation without postponing
 * any `<>F` forever.
 */
import type { Atom, Formula } from './Formula.ts'

/** Returns a function that evaluates an atom on the step with a given number. */
export type AtomEvaluator = (atom: Atom) => (step: number) => boolean

/**
 * A tableau whose nodes are numbered sets of obligations. Set 0 contains only the original formula.
 */
export interface Tableau {
  /**
   * Returns the alternative sets of obligations that can remain after a step. The result is empty
   * if the step violates the current obligations.
   */
  readonly after: (obligations: number, step: number) => readonly number[]
  /**
   * Returns one test for each `<>F` seen so far. A test is true for a set of obligations in which
   * its `<>F` is not pending.
   */
  readonly eventualities: () => readonly ((obligations: number) => boolean)[]
}

/** Alternative sets of obligations, each represented as a bit set of formulas. */
type Alternatives = readonly bigint[]

/** Removes duplicates and every alternative that is a superset of another alternative. */
const weakest = (alternatives: Alternatives): Alternatives =>
  [...new Set(alternatives)].filter(
    (bits, _, all) => !all.some((less) => less !== bits && (less & bits) === less),
  )

/**
 * A decision tree that caches the obligations that remain after a step. Each inner node tests one
 * state or step predicate.
 */
interface Decision {
  test?: (step: number) => boolean
  yes?: Decision
  no?: Decision
  result?: readonly number[]
}

const numberIn = <A>(list: A[], item: A): number =>
  list.includes(item) ? list.indexOf(item) : list.push(item) - 1

const alternativesOf = (
  formula: Formula,
  holds: (atom: Atom) => boolean,
  bit: (of: Formula) => bigint,
): Alternatives => {
  const inner = (part: Formula): Alternatives => alternativesOf(part, holds, bit)
  switch (formula.kind) {
    case 'atom':
      return holds(formula.atom) === formula.is ? [0n] : []
    case 'always':
      return inner(formula.body).map((bits) => bits | bit(formula))
    case 'eventually':
      return weakest([...inner(formula.body), bit(formula)])
    // Short-circuit as TLC does, because a later operand may be undefined once the result is known.
    case 'or':
      return formula.items.reduce<Alternatives>(
        (alternatives, item) =>
          alternatives[0] === 0n ? alternatives : weakest([...alternatives, ...inner(item)]),
        [],
      )
    case 'and':
      return formula.items.reduce<Alternatives>(
        (alternatives, item) =>
          alternatives.length === 0
            ? alternatives
            : weakest(inner(item).flatMap((one) => alternatives.map((bits) => bits | one))),
        [0n],
      )
  }
}

/** Creates the tableau of a formula. Its sets and transitions are computed on demand. */
export const createTableau = (formula: Formula, truth: AtomEvaluator): Tableau => {
  const formulas: Formula[] = []
  const bit = (of: Formula): bigint => 1n << BigInt(numberIn(formulas, of))
  const sets = [bit(formula)]
  const has = (obligations: number, one: bigint): boolean =>
    ((sets[obligations] as bigint) & one) !== 0n
  const decisions: Decision[] = []
  const decide = (obligations: number, step: number): readonly number[] => {
    let at = (decisions[obligations] ??= {})
    const holds = (atom: Atom): boolean => {
      const isTrue = (at.test = truth(atom))(step)
      at = isTrue ? (at.yes ??= {}) : (at.no ??= {})
      return isTrue
    }
    const items = formulas.filter((one) => has(obligations, bit(one)))
    const alternatives = alternativesOf({ kind: 'and', items }, holds, bit)
    return (at.result = alternatives.map((bits) => numberIn(sets, bits)))
  }
  return {
    after: (obligations, step) => {
      let at = decisions[obligations]
      while (at?.test !== undefined) at = at.test(step) ? at.yes : at.no
      return at?.result ?? decide(obligations, step)
    },
    eventualities: () =>
      formulas
        .filter(({ kind }) => kind === 'eventually')
        .map(bit)
        .map((one) => (obligations) => !has(obligations, one)),
  }
}
