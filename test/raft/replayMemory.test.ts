import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'

test('a step that applies a long log keeps no intermediate states', async (t) => {
  // The 1,000 states of the replay would take 400 MB.
  const worker = new Worker(new URL('replayLongLog.js', import.meta.url), {
    resourceLimits: { maxOldGenerationSizeMb: 64 },
  })
  t.deepEqual(await once(worker, 'message'), [1001])
})
