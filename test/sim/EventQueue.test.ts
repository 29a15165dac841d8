import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { newEventQueue } from '../../src/sim/EventQueue.ts'

testProp(
  'the event queue returns events in time order, and in insertion order for equal times',
  [fc.array(fc.oneof(fc.nat({ max: 5 }), fc.constant(null)), { minLength: 1 })],
  (t, operations) => {
    const queue = newEventQueue<number>()
    let model: { readonly timeUs: number; readonly event: number }[] = []
    t.is(newEventQueue<number>().next(), undefined)
    operations.forEach((timeUs, k) => {
      if (timeUs === null) {
        const earliest = model.toSorted((a, b) => a.timeUs - b.timeUs || a.event - b.event)[0]
        model = model.filter((item) => item !== earliest)
        const { timeUs: at, event } = queue.next() ?? {}
        t.deepEqual({ timeUs: at, event }, { timeUs: earliest?.timeUs, event: earliest?.event })
      } else {
        queue.add(timeUs, k)
        model.push({ timeUs, event: k })
      }
    })
  },
)

test('the event queue can be reused after it is drained', (t) => {
  const { add, next } = newEventQueue<string>()
  add(2, 'b')
  add(1, 'a')
  t.is(next()?.event, 'a')
  t.is(next()?.event, 'b')
  t.is(next(), undefined)
  add(0, 'c')
  t.is(next()?.event, 'c')
})

test('the event queue removes the earliest matching events, and keeps the others in order', (t) => {
  const { add, next, remove } = newEventQueue<number>()
  for (const timeUs of [6, 5, 4, 3, 2, 1]) add(timeUs, timeUs)
  const removed = remove((event) => event % 2 === 1, 2)
  t.deepEqual(removed, [1, 3])
  const due = Array.from({ length: 4 }, () => next(5)?.event)
  t.deepEqual(due, [2, 4, 5, undefined])
  t.is(next()?.event, 6)
})
