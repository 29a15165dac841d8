import test from 'ava'
import { slowTest } from '../../../Sweep.ts'
import { describeModel, MEDIUM_MODELS, SMALL_MODELS } from './Models.ts'
import { searchModel } from './Search.ts'

for (const model of SMALL_MODELS)
  test(`every quorum can elect a leader: ${describeModel(model)}`, (t) => {
    t.is(searchModel(model).deadEnd, null)
  })

for (const model of MEDIUM_MODELS)
  slowTest(`every quorum can elect a leader: ${describeModel(model)}`, (t) => {
    t.is(searchModel(model).deadEnd, null)
  })

slowTest('the search finds a dead end that takes a promotion, a command and two elections', (t) => {
  const { deadEnd } = searchModel({
    options: ['JointConsensus', 'CatchUp'],
    voters: 3,
    learners: 1,
    terms: 3,
    changes: 1,
    commands: 1,
  })
  t.not(deadEnd, null)
})
