/**
 * Lists the mutation checks in reporting order. Each check tries to detect one mutant with one
 * method.
 */
import { killByCheck } from './killByCheck.ts'
import { killedBy } from './killedBy.ts'
import { baseModels } from '../spec/loadModel.ts'
import { checkerMutants, killByTest } from './checkerMutants.ts'
import { editOf, type MutantResult, makeModels, killByConform, killByExplore } from './kill.ts'
import { noRequirements } from './Mutant.ts'
import { mutants } from './mutants.ts'
import { specMutants } from './spec.ts'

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

const ruleChecks: readonly Check[] = mutants.flatMap((mutant): readonly Check[] => {
  const { name, catalogNumber, replaces } = mutant
  const of = catalogNumber === undefined ? 'rule' : `rule, bug ${String(catalogNumber)}`
  const common = { mutant: name, of }
  return [
    {
      ...common,
      by: 'conform',
      run: () => killByConform(correctModels, mutant, replaces, baseModels(), killedBy.rules[name]),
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
        baseModels(),
        killedBy.specification[mutant.name],
      ),
  }
  if (mutant.breaks === undefined) return [compared]
  return [compared, { ...common, by: 'explore', run: () => killByExplore(mutant) }]
})

const checkerChecks = checkerMutants.map((mutant): Check => ({
  mutant: mutant.name,
  of: 'checker',
  by: 'test',
  run: () => killByTest(mutant),
}))

export const checks: readonly Check[] = [...ruleChecks, ...specChecks, ...checkerChecks]
