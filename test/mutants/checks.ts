/**
 * Lists the mutation checks in reporting order. Each check tries to detect one mutant with one
 * method.
 */
import { killByCheck } from './killByCheck.ts'
import { killedBy } from './killedBy.ts'
import { baseModels, randomModels } from '../spec/loadModel.ts'
import { checkerMutants } from './checkerMutants.ts'
import { helperMutants } from './helperMutants.ts'
import { hostMutants } from './hostMutants.ts'
import { killByTest, type SourceMutant } from './SourceMutant.ts'
import {
  editOf,
  type MutantResult,
  makeModels,
  killByConform,
  killByExplore,
  killByLiveness,
} from './Kill.ts'
import { noRequirements } from '../../scripts/mutants/Mutant.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'
import { specMutants } from './Spec.ts'

export interface Check {
  readonly mutant: string
  /** The kind of mutant, followed by the catalog number if a core mutant has one. */
  readonly of: string
  /**
   * The detection method. Only `check` (trace validation) is allowed to miss a mutant, because it
   * sees only logged fields.
   */
  readonly by: 'conform' | 'explore' | 'check' | 'test'
  readonly run: () => Promise<MutantResult>
}

const correctModels = makeModels()
const allModels = [...baseModels(), ...randomModels()]

const ruleChecks: readonly Check[] = mutants.flatMap((mutant): readonly Check[] => {
  const { name, catalogNumber, replaces } = mutant
  const of = catalogNumber === undefined ? 'rule' : `rule, bug ${String(catalogNumber)}`
  const common = { mutant: name, of }
  return [
    {
      ...common,
      by: 'conform',
      run: () => killByConform(correctModels, mutant, replaces, allModels, killedBy.rules[name]),
    },
    {
      ...common,
      by: 'check',
      run: () => killByCheck(mutant, replaces),
    },
  ]
})

const specChecks: readonly Check[] = specMutants.flatMap((mutant): readonly Check[] => {
  const common = { mutant: mutant.name, of: 'specification' }
  const compared: Check = {
    ...common,
    by: 'conform',
    run: () =>
      killByConform(
        makeModels(editOf(mutant)),
        { ...noRequirements, options: mutant.options ?? {} },
        {},
        allModels,
        killedBy.specification[mutant.name],
      ),
  }
  const { breaks, stalls } = mutant
  if (stalls !== undefined)
    return [compared, { ...common, by: 'explore', run: () => killByLiveness(mutant, stalls) }]
  if (breaks === undefined) return [compared]
  return [compared, { ...common, by: 'explore', run: () => killByExplore(mutant) }]
})

const testChecks = (of: string, sourceMutants: readonly SourceMutant[]): readonly Check[] =>
  sourceMutants.map((mutant) => ({
    mutant: mutant.name,
    of,
    by: 'test',
    run: () => killByTest(mutant),
  }))

export const checks: readonly Check[] = [
  ...ruleChecks,
  ...specChecks,
  ...testChecks('checker', checkerMutants),
  ...testChecks('core', helperMutants),
  ...testChecks('host', hostMutants),
]
