import test from 'ava'
import { limitTransportWarnings, limitWarnings } from '../../src/node/Warnings.ts'

test('warnings are limited in rate and length, and are not repeated', (t) => {
  const reported: string[] = []
  let nowMs = 0
  const warn = limitWarnings(
    (text) => reported.push(text),
    () => nowMs,
  )
  for (let k = 0; k < 1000; k++) warn(String(Math.floor(k / 2)))
  t.deepEqual(reported.slice(59), ['59', 'too many warnings; dropping more for up to a minute'])
  nowMs = 60_000
  warn('x'.repeat(5000))
  t.deepEqual(reported.slice(61), ['x'.repeat(2000)])
})

test("only the transport's warnings are dropped if they alternate", (t) => {
  const reportedBy = (limit: typeof limitWarnings): string => {
    const reported: string[] = []
    let nowMs = 0
    const warn = limit(
      (text) => reported.push(text),
      () => nowMs,
    )
    for (; nowMs < 120_000; nowMs += 30_000) for (const text of ['a', 'b']) warn(text)
    return reported.join('')
  }
  t.is(reportedBy(limitTransportWarnings), 'abab')
  t.is(reportedBy(limitWarnings), 'abababab')
})
