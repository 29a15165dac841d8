import test from 'ava'
import { Timeout } from '../../src/raft/LeaderElection.ts'
import { baseModels, moduleText } from '../spec/loadModel.ts'
import { editOf, makeModels, killByConform, killByExplore } from './Kill.ts'
import { noRequirements } from '../../scripts/mutants/Mutant.ts'
import { specMutants } from './Spec.ts'

/** A small model without options. */
const smallest = baseModels().filter(({ name }) => name === 'PlainRaft')

test.serial('the correct rules survive', async (t) => {
  const result = await killByConform(makeModels(), noRequirements, { Timeout }, smallest)
  t.deepEqual(result, { _tag: 'Survived', detail: '' })
})

test.serial('a faulty rule is killed, and the result names the model and the depth', async (t) => {
  const Wrong: typeof Timeout = (c, s, a) => Timeout(c, { ...s, currentTerm: 7 }, a)
  const result = await killByConform(makeModels(), noRequirements, { Timeout: Wrong }, smallest)
  t.like(result, { _tag: 'Killed', model: smallest[0]?.name, depth: 1 })
})

test.serial('a mutant survives if no model has the options that it requires', async (t) => {
  const wanted = { ...noRequirements, options: { ConflictHint: false, LeaderNoOp: true } }
  const result = await killByConform(makeModels(), wanted, { Timeout }, smallest)
  t.is(result._tag, 'Survived')
})

test.serial(
  'a harmless change to the specification survives both conform and explore',
  async (t) => {
    const harmless = {
      name: 'Harmless',
      describe: 'an equivalent condition',
      section: '5.2',
      module: 'LeaderElection.tla',
      passage: '/\\ role[i] \\in {"Follower", "Candidate"}',
      replacement: '/\\ role[i] # "Leader"',
      breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 2 },
    } as const
    t.is(
      (await killByConform(makeModels(editOf(harmless)), noRequirements, {}, smallest))._tag,
      'Survived',
    )
    t.is((await killByExplore(harmless))._tag, 'Survived')
  },
)

test('the passage of each specification mutant occurs exactly once in its module', (t) => {
  for (const mutant of specMutants)
    t.notThrows(() => editOf(mutant)(mutant.module, moduleText(mutant.module)), mutant.name)
})

test('a specification mutant edits only its own module, and throws if its passage occurs twice', (t) => {
  for (const mutant of specMutants) {
    const edit = editOf(mutant)
    const { passage, replacement } = mutant
    t.is(edit(mutant.module, `before ${passage} after`), `before ${replacement} after`)
    t.throws(() => edit(mutant.module, `${passage} ${passage}`))
    t.is(edit('Other.tla', passage), passage)
  }
})
