/**
 * What every safe Raft owes: where all promises are kept, Figure 3 holds; where one is not, a
 * property breaks. `npm run verify -- oracles` has TLC say the same.
 */
import test from 'ava'
import {
  keepingPromises,
  keptModels,
  promisesModels,
  withoutPromise,
} from '../oracles/Promises.ts'
import { type Exploration, explore } from '../../src/tla/Tla.ts'
import { configText, loadPromisesModel, moduleText } from './loadModel.ts'

const explored = async (root: 'MCPromises' | 'MCKept', config: string): Promise<Exploration> => {
  // The models of MCPromises are so small that what the memo learns costs more than it saves.
  const memo = root === 'MCKept'
  const result = explore(await loadPromisesModel(root, config), { memo })
  if (result._tag === 'Left') throw new Error(result.left.message)
  return result.right
}

for (const [model, { without, ...counts }] of Object.entries(promisesModels())) {
  const config = configText(`promises/${model}`)

  test(`${model}: who keeps every promise is safe`, async (t) => {
    const { ending, generated, distinct, depth } = (await explored('MCPromises', config)).outcome
    t.is(ending._tag, 'Complete')
    t.deepEqual({ generated, distinct, depth }, counts)
  })

  for (const [promise, unkept] of Object.entries(without))
    test(`${model}: without ${promise}, ${unkept.property} breaks`, async (t) => {
      const { outcome, states } = await explored(
        'MCPromises',
        withoutPromise(config, promise, unkept),
      )
      t.is(outcome.ending._tag, 'Violated')
      t.is(states.length, unkept.depth)
    })
}

/** Most states that a model generates which is explored here; TLC and our engine do the others each night. */
const SMALL = 60_000

for (const [model, counts] of Object.entries(keptModels())) {
  if (counts.generated > SMALL) continue
  test(`our Raft keeps every promise in ${model}`, async (t) => {
    const { outcome } = await explored('MCKept', keepingPromises(configText(model)))
    const { ending, generated, distinct, depth } = outcome
    t.is(ending._tag, 'Complete')
    t.deepEqual({ generated, distinct, depth }, counts)
  })
}

test('each promise is one that a model cannot do without', (t) => {
  const [, kept = ''] =
    /^Promises\(i\) ==\n((?: {2}.*\n)+)/m.exec(moduleText('MCPromises.tla')) ?? []
  const [, reads = ''] =
    /^ReadsAreCurrent ==\n((?: {2}.*\n)+)/m.exec(moduleText('MCPromises.tla')) ?? []
  const promises = [...`${kept}${reads}`.matchAll(/\b([A-Z]\w+)\([it]\)/g)].map(([, name]) => name)
  const needed = Object.values(promisesModels()).flatMap(({ without }) => Object.keys(without))
  t.is(promises.length, 18)
  t.deepEqual(promises.toSorted(), needed.filter((name) => name !== 'ConfigurationsOf').toSorted())
})
