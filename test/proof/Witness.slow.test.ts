/** A safety theorem would say nothing about an action that no behavior can take. */
import test from 'ava'
import { specificationSource } from '../../scripts/Proof.ts'
import { compileModel, stepsOf } from './Samples.ts'
import { raft, sourceOf } from './Subjects.ts'
import { PRINCIPLES_WITNESSES } from './Witness.ts'
import { theoremsOf, witnessedSpecs } from './WitnessTheorems.ts'

test('some behavior of PrinciplesSpec changes the state with each action of Principles.tla', async (t) => {
  const subject = raft()
  const source = sourceOf(await specificationSource(), subject)
  const [first = [], ...others] = PRINCIPLES_WITNESSES.map((witness) => {
    const model = compileModel(source, subject, witness.constants)
    const steps = stepsOf(model, witness)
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
    return actions.filter((action) => countOf(`${action}Step`) === 0)
  })
  t.deepEqual(
    first.filter((action) => others.every((untaken) => untaken.includes(action))),
    [],
  )
})

test('an action or variable is reported as missing if its step is removed', async (t) => {
  const source = await specificationSource()
  const missing = witnessedSpecs().map((target) => {
    const witnesses = target.witnesses.map((each) => ({ ...each, steps: each.steps.slice(0, -1) }))
    return theoremsOf(source, { ...target, witnesses }).missing
  })
  t.deepEqual(missing, [
    ['commitIndex'],
    ['QuorumContactLapsed', 'StepDown', 'Restart'],
    ['VoteForLeader', 'ResumeCampaign', 'AcknowledgeLate'],
  ])
})
