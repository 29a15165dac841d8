import test from 'ava'
import { decodeSources, textSource } from '../../../src/check/runs/TraceSources.ts'

const TRACE =
  '{"format":"raft-trace","version":1,"servers":["s1"]}\n{"server":"s1","action":"Timeout"}\n'

test('the files of a run share one limit on the text that is kept decoded', async (t) => {
  const sources = [
    textSource('first', TRACE),
    textSource('too long', TRACE.padEnd(2 * TRACE.length)),
    textSource('fits exactly', TRACE),
    textSource('no room left', TRACE),
  ]
  const decoded = await decodeSources(sources, 2 * TRACE.length)
  t.deepEqual(
    [...decoded.keys()].map(({ file }) => file),
    ['first', 'fits exactly'],
  )
})
