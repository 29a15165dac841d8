/** Checks that the liveness models for log repair hold, and that they detect faulty rules. */
import test from 'ava'
import { explore } from '../../src/tla/Tla.ts'
import { killByLiveness } from '../mutants/Kill.ts'
import { specMutants } from '../mutants/Spec.ts'
import { configText, loadLivenessModel } from './loadModel.ts'

for (const model of ['LogRepair', 'LogRepairByMajority', 'LogRepairPipelined'])
  test(`the liveness properties hold in the ${model} model`, async (t) => {
    const result = explore(await loadLivenessModel(configText(model)))
    t.like(result, { right: { outcome: { ending: { _tag: 'Complete' } } } })
  })

for (const mutant of specMutants) {
  const { name, stalls } = mutant
  if (stalls !== undefined)
    test(`${name} violates ${stalls.property} in the ${stalls.model} model`, async (t) => {
      t.like(await killByLiveness(mutant, stalls), { _tag: 'Killed' })
    })
}
