/**
 * Model checks a small sample of generated specifications. `npm run verify -- oracles generated`
 * compares thousands of them against TLC.
 */
import test from 'ava'
import * as fc from 'fast-check'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import { checkGenerated, constructs } from './Results.ts'
import { choices } from './Specifications.ts'

test('generated specifications have the same counts and verdicts with and without memoization', async (t) => {
  const occurred = new Map<string, Set<boolean>>()
  const property = fc.property(choices, async (drawn) => {
    const result = await checkGenerated(drawn)
    if (result._tag === 'Left') throw new Error(result.left)
    const { counts, isSafe, constructs } = result.right
    if (counts.distinct > 1)
      for (const name of constructs)
        occurred.set(name, (occurred.get(name) ?? new Set()).add(isSafe))
  })
  await t.notThrowsAsync(fc.assert(property, { seed: 1, numRuns: sweepSize(50, 5) }))
  if (!isFullRun) return
  // Each construct must occur in both a safe and an unsafe specification with more than one state.
  for (const name of constructs) t.is(occurred.get(name)?.size, 2, name)
})
