/** `principles_are_safe` would say nothing about an action that no behavior can take. */
import test from 'ava'
import { specificationSource } from '../../scripts/proof.ts'
import { compileModel, stepsOf } from './Samples.ts'
import { raft, sourceOf } from './Subjects.ts'
import { PRINCIPLES_WITNESS } from './Witness.ts'

test('one behavior of PrinciplesSpec changes the state with every action of Principles.tla', async (t) => {
  const subject = raft()
  const source = sourceOf(await specificationSource(), subject)
  const model = compileModel(source, subject, PRINCIPLES_WITNESS.constants)
  const steps = stepsOf(model, PRINCIPLES_WITNESS)
  const countOf = (formula: string): number => {
    const holds = model.actionPredicate(formula)
    return steps.filter((step) => holds(...step)).length
  }
  t.is(countOf('PrinciplesNext'), steps.length)
  t.is(countOf('ChangesRaft'), steps.length)

  const actions = [...model.specification.definitions.values()]
    .filter(({ module, level }) => module === 'Principles' && level === 2)
    .map(({ name }) => name)
  t.true(actions.length > 0)
  t.deepEqual(
    actions.filter((action) => countOf(`${action}Step`) === 0),
    [],
  )
})
