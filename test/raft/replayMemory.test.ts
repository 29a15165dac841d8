import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { runnableUrl } from '../../src/cli/io/PackagePaths.ts'

test('a step that applies a long log keeps no intermediate states', async (t) => {
  // The 1,000 states of the replay would take 400 MB.
  const worker = new Worker(runnableUrl('test/raft/replayLongLog.ts'), {
    resourceLimits: { maxOldGenerationSizeMb: 64 },
  })
  t.deepEqual(await once(worker, 'message'), [1001])
})
