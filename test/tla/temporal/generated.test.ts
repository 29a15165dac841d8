/** A sample, held to the definitions; `npm run verify -- oracles temporal` has TLC judge thousands. */
import test from 'ava'
import { explored } from '../explored.ts'
import { CONFIG, drawCases, KINDS } from './Generated.ts'
import type { Behaviour, Case } from './Generated.ts'

const LONGEST = 5

const isBehaviour = ({ initial, successors }: Case, { states, loop }: Behaviour): boolean =>
  initial.includes(states[0] as number) &&
  states.every((x, k) => [x, ...successors(x)].includes((states[k + 1] ?? states[loop]) as number))

const isCounterexample = (drawn: Case, behaviour: Behaviour): boolean =>
  isBehaviour(drawn, behaviour) && drawn.isAgainst(behaviour)

const beginsCounterexample = (drawn: Case, states: readonly number[]): boolean =>
  states.some((_, loop) => isCounterexample(drawn, { states, loop })) ||
  (states.length < LONGEST &&
    drawn
      .successors(states.at(-1) as number)
      .some((x) => beginsCounterexample(drawn, [...states, x])))

test('every lasso is a fair behaviour against the property, and what holds has no short one', (t) => {
  const seen = new Set<string>()
  for (const drawn of drawCases(1, 150)) {
    const { outcome, states } = explored({ M: drawn.text }, CONFIG)
    const { ending } = outcome
    if (ending._tag !== 'Violated') {
      t.is(ending._tag, 'Complete', drawn.text)
      t.false(
        drawn.initial.some((x) => beginsCounterexample(drawn, [x])),
        drawn.text,
      )
    } else if ('loop' in ending.violation) {
      const lasso = { states: states.flat() as number[], loop: ending.violation.loop.to }
      t.true(isCounterexample(drawn, lasso), drawn.text)
    } else continue
    for (const kind of drawn.kinds) seen.add(`${kind} ${ending._tag}`)
  }
  t.is(seen.size, 2 * KINDS.length)
})
