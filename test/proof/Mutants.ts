/**
 * Shows that the proof is not vacuous: it must fail for each mutant of the specification that
 * violates a proved property, and it must still succeed after a harmless change.
 */
import { basename } from 'node:path'
import type { Lake } from '../../scripts/proof/Lean.ts'
import type { ModuleSource } from '../../scripts/proof/Translation.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'
import { withTemporaryDirectory } from '../../scripts/running/Process.ts'
import { specMutants } from '../mutants/Spec.ts'
import { largeClusterMutant } from '../mutants/SpecScripted.ts'
import { exemptionOf } from './Exemptions.ts'
import { guardMutants } from './Guards.ts'
import { makeRechecker } from './Recheck.ts'
import type { ProofMutant } from './ProofMutant.ts'

const HARMLESS: ProofMutant = {
  name: 'SwappedConjuncts',
  module: 'Commitment.tla',
  passage: '/\\ N <= LastIndex(i)\n  /\\ TermAt(i, N) = currentTerm[i]',
  replacement: '/\\ TermAt(i, N) = currentTerm[i]\n  /\\ N <= LastIndex(i)',
  isHarmless: true,
}

export const proofMutants = (source: ModuleSource): readonly ProofMutant[] => [
  HARMLESS,
  ...specMutants.map((mutant) => ({ ...mutant, exemption: exemptionOf(mutant) })),
  largeClusterMutant,
  ...guardMutants(source),
]

/** Returns the modules with a mutant's change. Throws unless the passage occurs exactly once. */
export const mutated = (
  source: ModuleSource,
  { name, module, passage, replacement }: ProofMutant,
): ModuleSource => {
  const original = source.read(basename(module, '.tla'))
  const parts = original?.text.split(passage) ?? []
  if (parts.length !== 2)
    throw new Error(`${name}: the passage must occur exactly once in ${module}`)
  const changed = { file: module, text: parts.join(replacement) }
  return { ...source, read: (each) => (`${each}.tla` === module ? changed : source.read(each)) }
}

/**
 * Checks the proof for each mutant, in a copy of the Lake project, which must have the translation.
 * Prints one line per mutant, and returns true if each one has the expected result.
 */
export const proofRejects = (
  source: ModuleSource,
  mutants: readonly ProofMutant[],
  lake: Lake,
): Promise<boolean> =>
  withTemporaryDirectory(async (directory) => {
    const check = await makeRechecker(directory, lake)
    let failed = 0
    for (const { name, exemption } of mutants)
      if (exemption !== undefined) printLine(`exempt ${name}: ${exemption}`)
    const checked = mutants.filter(({ exemption }) => exemption === undefined)
    for (const mutant of checked) {
      const outcome = await check(mutated(source, mutant))
      const isExpected = outcome.result === (mutant.isHarmless === true ? 'proved' : 'rejected')
      if (!isExpected) failed++
      const detail = outcome.result === 'proved' ? '' : `: ${outcome.detail}`
      printLine(`${isExpected ? 'ok    ' : 'FAILED'} ${mutant.name}: ${outcome.result}${detail}`)
    }
    printLine(
      `${checked.length - failed} passed, ${failed} failed, ${mutants.length - checked.length} exempt`,
    )
    return failed === 0
  })
