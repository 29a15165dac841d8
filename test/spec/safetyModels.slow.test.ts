/**
 * Explores the unmutated safety models that CI must cover, and compares them with `expected.json`.
 * The nightly job checks every safety model with TLC.
 */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { SAFETY_MODELS } from '../../scripts/start/Safety.ts'
import { atomsOf } from '../../src/mapping/Atoms.ts'
import { boundNames, isPossible } from '../../src/mapping/Correspondence.ts'
import { explore } from '../../src/tla/Tla.ts'
import { configText, loadSafetyModel } from './loadModel.ts'

const OTHER_MODELS = ['ElectionSafety', 'StateMachineSafety', 'LeadershipTransferSafety']

/** No theorem covers leases, so these models are the only evidence that leases are safe. */
const LEASE_MODELS = ['LeaseReadSafety', 'LeaseTransferSafety', 'LeaseTerms']

const expected = JSON.parse(readFileSync('spec/models/expected.json', 'utf8')) as Readonly<
  Record<string, { readonly leavesOut: Readonly<Record<string, string>> }>
>

for (const model of [...Object.keys(SAFETY_MODELS), ...OTHER_MODELS, ...LEASE_MODELS])
  test.serial(`the ${model} model is safe, and has the expected states and actions`, async (t) => {
    const machine = await loadSafetyModel(configText(model))
    const explored = explore(machine)
    if (isLeft(explored)) throw new Error(explored.left.message)
    const { ending, generated, distinct, depth, actions = [] } = explored.right.outcome
    t.deepEqual(ending, { _tag: 'Complete' })
    t.like(expected[model], { generated, distinct, depth })

    const { options } = atomsOf(machine.specification, machine.interner).constants
    const absent = boundNames.filter(
      (name) =>
        isPossible(name, options) &&
        !actions.some((row) => row.action === name && row.generated > 0),
    )
    t.deepEqual(absent.toSorted(), Object.keys(expected[model]?.leavesOut ?? {}).toSorted())
  })
