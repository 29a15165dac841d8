import test from 'ava'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { randomModels } from './loadModel.ts'
import { enabledOptions } from './pairs.ts'

test('every option is enabled in some model for random runs', (t) => {
  const enabled = randomModels().flatMap(({ name }) => enabledOptions(name))
  t.deepEqual(
    OPTIONS.filter((option) => !enabled.includes(option)),
    [],
    'enable these options in a model of spec/models/random',
  )
})
