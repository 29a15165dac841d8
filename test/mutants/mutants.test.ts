/** That each mutant differs from the core follows from test/scripts/start/mutants.slow.test.ts, which detects them all. */
import test from 'ava'
import { mutants } from '../../scripts/mutants/mutants.ts'

test('every mutant has a unique name and replaces at least one rule', (t) => {
  t.is(new Set(mutants.map(({ name }) => name)).size, mutants.length)
  for (const { name, replaces } of mutants) t.true(Object.keys(replaces).length > 0, name)
})
