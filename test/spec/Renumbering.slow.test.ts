/**
 * Checks term renumbering in one liveness model. `npm run verify -- oracles liveness` checks all of
 * the models.
 */
import test from 'ava'
import { compareWithRenumbered, withoutRenumbering } from './Renumbering.ts'

const PAIRS = 2500

test('renumbering terms changes nothing but the terms', async (t) => {
  t.true((compareWithRenumbered(await withoutRenumbering('ShakyServer'), PAIRS) ?? 0) > 0)
})

test('the comparison detects renumbering that removes a term still in use', async (t) => {
  const machine = await withoutRenumbering('ShakyServer', (text) =>
    text.replace(': IsUnusedTerm(t)}', ': TRUE}'),
  )
  t.is(compareWithRenumbered(machine, PAIRS), undefined)
})
