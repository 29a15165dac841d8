import test from 'ava'
import { replacingProcesses } from '../../../src/cli/fuzz/lab/replacingProcesses.ts'
import { createClient } from '../../../src/fuzz/Client.ts'
import { inMemoryAdapter } from '../../fuzz/coreAdapter.ts'

test('a process is replaced after 3,000 events, but never in the middle of a run', async (t) => {
  let processes = 0
  const spawn = () => {
    processes++
    return inMemoryAdapter(() => '{"refused":"no"}')
  }
  const client = replacingProcesses(createClient(spawn, { initTimeout: 1, responseTimeout: 1 }))
  const counts = []
  for (const events of [2000, 2000, 1, 1]) {
    await client.begin({ servers: ['s1'], options: [] })
    for (let k = 0; k < events; k++) await client.send({ server: 's1', action: 'Timeout' })
    counts.push(processes)
  }
  t.deepEqual(counts, [1, 1, 2, 2])
})
