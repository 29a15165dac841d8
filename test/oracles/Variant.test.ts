import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { checkingOnly, replaceOnce } from './Variant.ts'
import { specMutants } from '../mutants/Spec.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

const spec = (name: string): string =>
  readFileSync(fileURLToPath(new URL(`spec/${name}`, PACKAGE_ROOT)), 'utf8')

test('replaceOnce replaces a passage only if it occurs exactly once', (t) => {
  t.is(replaceOnce('a b c', 'b', '$&'), 'a $& c')
  t.throws(() => replaceOnce('a b c', 'd', ''), { message: /occurs 0 times/ })
  t.throws(() => replaceOnce('b b', 'b', ''), { message: /occurs 2 times/ })
})

test('checkingOnly removes all but one property from a configuration', (t) => {
  const config = 'SPECIFICATION S\nINVARIANTS\n  A\n  B\nPROPERTIES\n  C\nCONSTANTS\n  N = 1\n'
  t.is(checkingOnly(config, 'B'), 'SPECIFICATION S\nINVARIANTS\n  B\nCONSTANTS\n  N = 1\n')
  t.is(checkingOnly(config, 'C'), 'SPECIFICATION S\nPROPERTIES\n  C\nCONSTANTS\n  N = 1\n')
  t.throws(() => checkingOnly(config, 'D'), { message: /does not check D/ })
})

test('specification mutants have unique names', (t) => {
  t.is(new Set(specMutants.map(({ name }) => name)).size, specMutants.length)
})

specMutants.forEach(({ name, describe, module, passage, replacement, breaks }) => {
  test(`mutant ${name} applies to the specification: ${describe}`, (t) => {
    t.not(replaceOnce(spec(module), passage, replacement), spec(module))
    if (breaks !== undefined) {
      const config = checkingOnly(spec(`models/safety/${breaks.model}.cfg`), breaks.property)
      t.true(config.includes(`  ${breaks.property}\n`))
    }
  })
})

test('bug 50: some mutant violates each Figure 3 property and each supporting invariant', (t) => {
  const broken = new Set(specMutants.flatMap(({ breaks }) => breaks?.property ?? []))
  const properties = [
    'ElectionSafety',
    'LeaderAppendOnly',
    'LogMatching',
    'LeaderCompleteness',
    'StateMachineSafety',
    'CommitIndexMonotonic',
    'MatchIndexMonotonic',
    'NextIndexAboveMatchIndex',
    'TypeOK',
  ]
  t.deepEqual(
    properties.filter((property) => !broken.has(property)),
    [],
  )
})
