/**
 * `npm run verify -- proof`: translates the specification and the core to Lean, checks the proof in
 * `spec/proof` and its witnesses, and compares the translations with the model checker and Node.
 * With `--mutants [NAME...]`, checks instead that the proof fails for mutants of the specification
 * and the core. The name `core` selects all of the core's mutants.
 */
import { parseArgs } from 'node:util'
import { isLeft } from 'fp-ts/lib/Either.js'
import { specificationSource, writeCoreTranslation, writeTranslation } from '../../scripts/Proof.ts'
import { findLake, PROOF_DIRECTORY } from '../../scripts/proof/Lean.ts'
import { exitOnSignals, reportError } from '../../scripts/running/CommandLine.ts'
import { coreAgrees } from './core/Differential.ts'
import { coreProofMutants } from './core/Mutants.ts'
import { coreProofRejects } from './core/Recheck.ts'
import { stepProofMutants } from './core/StepMutants.ts'
import { translationAgrees } from './Differential.ts'
import { proofMutants, proofRejects } from './Mutants.ts'
import { witnessesHold } from './WitnessTheorems.ts'

/** Returns 0 if all checks succeed, 1 if one fails, and 2 if the proof cannot be checked. */
export const main = async (args: readonly string[]): Promise<number> => {
  const { values, positionals: names } = parseArgs({
    args: [...args],
    options: { mutants: { type: 'boolean', default: false } },
    allowPositionals: true,
  })
  if (names.length > 0 && !values.mutants)
    return reportError('Usage: npm run verify -- proof [--mutants [NAME...]]')
  const source = await specificationSource()
  const specMutants = values.mutants ? proofMutants(source) : []
  const coreMutants = [...coreProofMutants, ...stepProofMutants].map((mutant) => ({
    ...mutant,
    name: `core/${mutant.name}`,
  }))
  const known = ['core', ...[...coreMutants, ...specMutants].map(({ name }) => name)]
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined)
    return reportError(`Unknown mutant "${unknown}". Choose from: ${known.join(', ')}`)

  exitOnSignals()
  const lake = await findLake()
  if (isLeft(lake)) return reportError(lake.left)
  const problem = writeTranslation(source, PROOF_DIRECTORY)
  if (problem !== undefined) return reportError(problem)
  const core = writeCoreTranslation(PROOF_DIRECTORY)
  if (isLeft(core)) return reportError(core.left)
  if (values.mutants) {
    const isChosen = ({ name }: { readonly name: string }): boolean =>
      names.length === 0 ||
      names.includes(name) ||
      (names.includes('core') && name.startsWith('core/'))
    const [ofSpec, ofCore] = [specMutants.filter(isChosen), coreMutants.filter(isChosen)]
    const specPasses = ofSpec.length === 0 || (await proofRejects(source, ofSpec, lake.right))
    const corePasses = ofCore.length === 0 || (await coreProofRejects(ofCore, lake.right))
    return specPasses && corePasses ? 0 : 1
  }

  process.stderr.write('checking the proof, which takes a few minutes the first time ...\n')
  const { status, output } = await lake.right(PROOF_DIRECTORY, ['build'])
  process.stdout.write(output)
  if (status === null) return reportError('Lean was stopped before it had checked the proof.')
  if (status !== 0) return 1

  process.stderr.write('comparing the translated core with Node ...\n')
  if (!(await coreAgrees(core.right, lake.right, PROOF_DIRECTORY))) return 1
  process.stderr.write('checking the witnesses ...\n')
  if (!(await witnessesHold(source, lake.right))) return 1
  process.stderr.write('comparing the translation with the model checker ...\n')
  return (await translationAgrees(source, lake.right)) ? 0 : 1
}
