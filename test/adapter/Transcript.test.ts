import test from 'ava'
import { createTranscript, headerOf } from '../../src/adapter/Transcript.ts'

test('the reads of a response are in its line, unless the step crashed', (t) => {
  const header = headerOf({ servers: ['s1'], options: ['ReadIndex'] })
  const { observe } = createTranscript(header, { ready: true, does: [] })
  const input = { server: 's1', action: 'BeginReadRound' } as const
  const reads = { begun: ['r'], served: ['r'] }
  const response = { state: {}, sent: [], reads }
  t.deepEqual(observe(input, response)[0]?.reads, reads)
  t.is(observe({ ...input, crash: 1 }, response)[0]?.reads, undefined)
})
