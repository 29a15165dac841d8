import test from 'ava'
import * as fc from 'fast-check'
import { createLinks } from '../../../src/check/sent/Links.ts'
import { createUndoLog } from '../../../src/check/UndoLog.ts'
import { createInterner, type FunctionValue } from '../../../src/tla/Embedding.ts'
import type { LineLocation } from '../../../src/trace/RaftTrace.ts'

const interner = createInterner()

/** Returns a message from s1 to s2 that is identified by `number`. */
const message = (number: number) =>
  interner.record([
    ['source', interner.string('s1')],
    ['dest', interner.string('s2')],
    ['term', number],
  ]) as FunctionValue

const ofS1 = (line: number): LineLocation => ({ server: 's1', line })
const ofS2 = (line: number): LineLocation => ({ server: 's2', line })

const links = (undo = createUndoLog()) =>
  createLinks(
    undo,
    (m) => [m.values[m.domain.items.length - 1] as number],
    () => false,
  )

test('messages from one line may arrive in any order, but messages from different lines may not', (t) => {
  const link = links()
  for (const [number, line] of [
    [1, 2],
    [2, 2],
    [3, 3],
  ] as const)
    link.sent(message(number), line)
  link.received([message(2)], 4)
  t.is(link.overtaken(message(1)), undefined)
  link.received([message(1)], 5)
  t.deepEqual(link.overtaken(message(2)), {
    sentAt: ofS1(2),
    by: { sentAt: ofS1(2), receivedAt: ofS2(5) },
  })
  link.received([message(3)], 6)
  t.deepEqual(link.overtaken(message(1)), {
    sentAt: ofS1(2),
    by: { sentAt: ofS1(3), receivedAt: ofS2(6) },
  })
})

test('an ordered link delivers exactly the subsequences of the sent messages', async (t) => {
  const runs = fc.record({
    sent: fc.array(fc.nat(3), { maxLength: 40 }),
    tried: fc.array(fc.nat(3), { maxLength: 40 }),
  })
  await fc.assert(
    fc.property(runs, ({ sent, tried }) => {
      const link = links()
      sent.forEach((number, k) => {
        link.sent(message(number), k)
      })
      let rest = sent
      for (const number of tried) {
        const at = rest.indexOf(number)
        // Until the first delivery, the link reports no message as overtaken, not even one that was
        // never sent. Skip that case.
        if (rest === sent && at < 0) continue
        t.is(link.overtaken(message(number)) === undefined, at >= 0)
        if (at < 0) continue
        link.received([message(number)], 100)
        rest = rest.slice(at + 1)
      }
    }),
  )
})

test('rolling back undoes later sends and deliveries', (t) => {
  const undo = createUndoLog()
  const link = links(undo)
  link.sent(message(1), 2)
  const mark = undo.mark()
  link.sent(message(2), 3)
  link.received([message(2)], 4)
  t.truthy(link.overtaken(message(1)))
  undo.rollBack(mark)
  t.is(link.overtaken(message(1)), undefined)
  t.deepEqual(link.counts(), { compared: 0, notCompared: 0 })
  link.received([message(1)], 5)
  t.deepEqual(link.overtaken(message(2)), { by: { sentAt: ofS1(2), receivedAt: ofS2(5) } })
})
