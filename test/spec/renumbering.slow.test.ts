/** One model; `npm run verify -- oracles liveness` takes all. The page Timing runs two of them. */
import test from 'ava'
import { comparedWithRenumbered, withRisingTerms } from './renumbering.ts'

const PAIRS = 2500

test('to count terms anew changes nothing but terms', async (t) => {
  t.true((comparedWithRenumbered(await withRisingTerms('ShakyServer'), PAIRS) ?? 0) > 0)
})

test('to take a term out of the count that a server still has is found out', async (t) => {
  const machine = await withRisingTerms('ShakyServer', (text) =>
    text.replace(': IsSpare(t)}', ': TRUE}'),
  )
  t.is(comparedWithRenumbered(machine, PAIRS), undefined)
})
