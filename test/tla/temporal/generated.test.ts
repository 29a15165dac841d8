/**
 * Checks a sample of generated temporal formulas against their reference implementation.
 * `npm run verify -- oracles temporal` checks a much larger sample against TLC.
 */
import test from 'ava'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import { exploreModules } from '../exploreModules.ts'
import { CONFIG, generateCases, KINDS } from './Generated.ts'
import type { LassoBehavior, Case } from './Generated.ts'

const MAX_LASSO_LENGTH = 5

const isBehavior = ({ initial, successors }: Case, { states, loop }: LassoBehavior): boolean =>
  initial.includes(states[0] as number) &&
  states.every((x, k) => [x, ...successors(x)].includes((states[k + 1] ?? states[loop]) as number))

const isCounterexample = (testCase: Case, behavior: LassoBehavior): boolean =>
  isBehavior(testCase, behavior) && testCase.isFairViolation(behavior)

const extendsToCounterexample = (testCase: Case, states: readonly number[]): boolean =>
  states.some((_, loop) => isCounterexample(testCase, { states, loop })) ||
  (states.length < MAX_LASSO_LENGTH &&
    testCase
      .successors(states.at(-1) as number)
      .some((x) => extendsToCounterexample(testCase, [...states, x])))

test('every reported lasso is a fair counterexample, and a property that holds has no short counterexample', async (t) => {
  const seen = new Set<string>()
  for (const testCase of await generateCases(1, sweepSize(150, 30))) {
    const { outcome, states } = exploreModules({ M: testCase.text }, CONFIG)
    const { ending } = outcome
    if (ending._tag !== 'Violated') {
      t.is(ending._tag, 'Complete', testCase.text)
      t.false(
        testCase.initial.some((x) => extendsToCounterexample(testCase, [x])),
        testCase.text,
      )
    } else if ('loop' in ending.violation) {
      const lasso = { states: states.flat() as number[], loop: ending.violation.loop.to }
      t.true(isCounterexample(testCase, lasso), testCase.text)
    } else continue
    for (const kind of testCase.kinds) seen.add(`${kind} ${ending._tag}`)
  }
  if (isFullRun) t.is(seen.size, 2 * KINDS.length)
})
