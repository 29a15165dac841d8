import test from 'ava'
import { createMergeHeuristic } from '../../../src/check/merge/MergeHeuristic.ts'

test('a response from an unknown sender waits for the requests that other servers can handle', (t) => {
  const { rank } = createMergeHeuristic()
  const request = rank({ server: 's2', action: 'HandleAppendEntriesRequest' }, () => undefined)
  const response = rank({ server: 's1', action: 'HandleAppendEntriesResponse' }, () => undefined)
  t.true(request < response)
})
