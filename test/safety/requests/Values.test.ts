import test from 'ava'
import { createValueStore, showDiffering } from '../../../src/safety/requests/Values.ts'

test('long values are forgotten in time, and a message still tells them apart', (t) => {
  const opaque = createValueStore()
  const short = opaque('short', undefined)
  const values = Array.from({ length: 40 }, (_, k) =>
    opaque('x'.repeat(2 ** 20) + String(k), undefined),
  )
  t.deepEqual(
    [short, ...values.slice(-1)].map((value) => showDiffering(value, values.at(-2))),
    ['"short"', '... xxxxxxxxxxxx39"'],
  )
  const forgotten = values.slice(0, 2).map((value) => showDiffering(value))
  for (const shown of forgotten) t.regex(shown, /^#[\da-f]+$/)
  t.not(forgotten[0], forgotten[1])
})
