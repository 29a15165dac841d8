import test from 'ava'
import { createTranscript, headerOf } from '../../src/fuzz/Transcript.ts'

test('the reads of a response are in its line, unless the step crashed', (t) => {
  const header = headerOf({ servers: ['s1'], options: ['ReadIndex'] })
  const { observe } = createTranscript(header, { ready: true, does: [] })
  const input = { server: 's1', action: 'BeginReadRound' } as const
  const reads = { begun: ['r'], served: ['r'] }
  const response = { state: {}, sent: [], reads }
  t.deepEqual(observe(input, response)[0]?.reads, reads)
  t.is(observe({ ...input, crash: 1 }, response)[0]?.reads, undefined)
})

test('a request that arrives in the middle of a step gets a line of its own, with its response', (t) => {
  const header = headerOf({ servers: ['s1', 's2', 's3'], options: [] })
  const { observe } = createTranscript(header, { ready: true, does: [] })
  const request = { type: 'AppendEntriesRequest', source: 's2', dest: 's1' } as const
  const own = { type: 'AppendEntriesRequest', source: 's1', dest: 's2' } as const
  const response = { ...own, type: 'AppendEntriesResponse' } as const
  const state = { currentTerm: 2 }
  const lines = observe(
    { server: 's1', action: 'ClientRequest', meanwhile: { message: request } },
    { state, sent: [{ message: response }, { message: own }] },
  )
  t.deepEqual(lines, [
    { server: 's1', action: 'ClientRequest', sent: [own] },
    {
      server: 's1',
      action: 'HandleAppendEntriesRequest',
      message: request,
      sent: [response],
      state,
    },
  ])
})

test('after a crash, only the messages of a term that the restart began count as lost', (t) => {
  const sentTermsIf = (currentTerm: number) => {
    const header = headerOf({ servers: ['s1', 's2'], initialVoters: ['s1'], options: [] })
    const { observe } = createTranscript(header, { ready: true, does: [] })
    const state = { role: 'Leader', currentTerm: 1 } as const
    observe({ server: 's1', action: 'Timeout' }, { state, sent: [] })
    const sent = [1, currentTerm].map((term) => ({
      message: { type: 'AppendEntriesRequest', dest: 's2', term } as const,
    }))
    const input = { server: 's1', action: 'ClientRequest', crash: 1 } as const
    const lines = observe(input, { state: { ...state, currentTerm }, sent })
    return lines.flatMap((line) => line.sent ?? []).map(({ term }) => term)
  }
  t.deepEqual(sentTermsIf(2), [1])
  // A sole voter may resume its old term, and may then have sent entries that it did not write.
  t.deepEqual(sentTermsIf(1), [1, 1])
})
