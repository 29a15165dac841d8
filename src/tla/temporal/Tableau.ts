/**
 * What a formula still demands after each step of a behaviour. `[]F` demands F now and itself
 * afterwards; `<>F` demands F now, or is put off. A behaviour satisfies the formula exactly if it
 * can meet all demands and put none off for ever (Manna and Pnueli 1995, chapter 5).
 */
import type { Atom, Formula } from './Formula.ts'

/** Whether an atom holds of the step with this number. */
export type Truth = (atom: Atom) => (step: number) => boolean

/** Sets of demands are numbered; 0 is the formula itself. */
export interface Tableau {
  /** What may remain of a set after a step: several where there is a choice, none if it is broken. */
  readonly after: (demands: number, step: number) => readonly number[]
  /** For each `<>F` that has been put off so far: whether a set is free of it. */
  readonly fulfilments: () => readonly ((demands: number) => boolean)[]
}

/** Alternatives, each a set of formulas as bits. */
type Ways = readonly bigint[]

/** An alternative that demands more than another is of no use. */
const weakest = (ways: Ways): Ways =>
  [...new Set(ways)].filter(
    (way, _, all) => !all.some((less) => less !== way && (less & way) === less),
  )

/** The atoms that were asked about, as a tree, and at its leaves what came of it. */
interface Decision {
  test?: (step: number) => boolean
  yes?: Decision
  no?: Decision
  result?: readonly number[]
}

const numberIn = <A>(list: A[], item: A): number =>
  list.includes(item) ? list.indexOf(item) : list.push(item) - 1

const waysOf = (
  formula: Formula,
  holds: (atom: Atom) => boolean,
  bit: (of: Formula) => bigint,
): Ways => {
  const inner = (part: Formula): Ways => waysOf(part, holds, bit)
  switch (formula.kind) {
    case 'atom':
      return holds(formula.atom) === formula.is ? [0n] : []
    case 'always':
      return inner(formula.body).map((way) => way | bit(formula))
    case 'eventually':
      return weakest([...inner(formula.body), bit(formula)])
    // As in TLA+, an item may be undefined where those before it have decided.
    case 'or':
      return formula.items.reduce<Ways>(
        (ways, item) => (ways[0] === 0n ? ways : weakest([...ways, ...inner(item)])),
        [],
      )
    case 'and':
      return formula.items.reduce<Ways>(
        (ways, item) =>
          ways.length === 0
            ? ways
            : weakest(inner(item).flatMap((one) => ways.map((way) => way | one))),
        [0n],
      )
  }
}

export const createTableau = (formula: Formula, truth: Truth): Tableau => {
  const formulas: Formula[] = []
  const bit = (of: Formula): bigint => 1n << BigInt(numberIn(formulas, of))
  const sets = [bit(formula)]
  const has = (demands: number, one: bigint): boolean => ((sets[demands] as bigint) & one) !== 0n
  const decisions: Decision[] = []
  const decide = (demands: number, step: number): readonly number[] => {
    let at = (decisions[demands] ??= {})
    const holds = (atom: Atom): boolean => {
      const answer = (at.test = truth(atom))(step)
      at = answer ? (at.yes ??= {}) : (at.no ??= {})
      return answer
    }
    const items = formulas.filter((one) => has(demands, bit(one)))
    const ways = waysOf({ kind: 'and', items }, holds, bit)
    return (at.result = ways.map((way) => numberIn(sets, way)))
  }
  return {
    after: (demands, step) => {
      let at = decisions[demands]
      while (at?.test !== undefined) at = at.test(step) ? at.yes : at.no
      return at?.result ?? decide(demands, step)
    },
    fulfilments: () =>
      formulas
        .filter(({ kind }) => kind === 'eventually')
        .map(bit)
        .map((one) => (demands) => !has(demands, one)),
  }
}
