/** A sample; `npm run verify -- oracles generated` has TLC judge thousands. */
import test from 'ava'
import fc from 'fast-check'
import { answerTo, constructs } from './Answers.ts'
import { choices } from './Specifications.ts'

test('generated specifications have the same counts and verdicts with the memo layer and without', async (t) => {
  const occurred = new Map<string, Set<boolean>>()
  const property = fc.asyncProperty(choices, async (drawn) => {
    const answer = await answerTo(drawn)
    if (answer._tag === 'Left') throw new Error(answer.left)
    const { counts, isSafe, constructs } = answer.right
    if (counts.distinct > 1)
      for (const name of constructs)
        occurred.set(name, (occurred.get(name) ?? new Set()).add(isSafe))
  })
  await fc.assert(property, { seed: 1, numRuns: 50 })
  // Each construct where something happens, under an invariant that holds and under a broken one.
  for (const name of constructs) t.is(occurred.get(name)?.size, 2, name)
})
