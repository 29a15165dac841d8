import test from 'ava'
import { createMergeHeuristic } from '../../../src/check/merge/MergeHeuristic.ts'

test('a response from an unknown sender waits for the requests that other servers can handle', (t) => {
  const { rank } = createMergeHeuristic()
  const request = rank({ server: 's2', action: 'HandleAppendEntriesRequest' }, () => undefined)
  const response = rank({ server: 's1', action: 'HandleAppendEntriesResponse' }, () => undefined)
  t.true(request < response)
})

test('a delayed response does not make a different one count as outstanding', (t) => {
  const { record, rank } = createMergeHeuristic()
  const response = (matchIndex: number) =>
    ({ type: 'AppendEntriesResponse', source: 's2', dest: 's1', matchIndex }) as const
  const request = { type: 'AppendEntriesRequest', source: 's1' } as const
  const receipt = (matchIndex: number) => ({ server: 's1', message: response(matchIndex) })
  record({ server: 's2', message: request, sent: [response(0)] })
  record(receipt(0))
  record({ server: 's2', message: request, sent: [response(1)] })
  t.true(rank(receipt(1), () => undefined) < rank(receipt(0), () => undefined))
  // An unlogged response could be either of them.
  record({ server: 's2', message: request })
  t.is(
    rank(receipt(0), () => undefined),
    0,
  )
})
