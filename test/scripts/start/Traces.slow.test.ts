/** The mutants in test/mutants/reducerMutants.ts show that the replay can fail. */
import test from 'ava'
import { checkGeneratedTraces, CLUSTERS } from '../../../scripts/start/Traces.ts'
import { nodeIo } from '../../../src/cli/io/nodeIo.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'

test('the clusters together use every option', (t) => {
  const used = new Set(CLUSTERS.flatMap(({ options }) => options))
  t.deepEqual([...used].sort(), OPTIONS.toSorted())
})

test('the generated traces replay on the core', async (t) => {
  t.like(await checkGeneratedTraces(nodeIo()), {
    status: 'ok',
    evidence: 'the core matches the specification in 1,200 steps of 4 traces',
  })
})
