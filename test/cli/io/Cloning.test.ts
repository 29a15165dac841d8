import test from 'ava'
import { messageOf, postCloned } from '../../../src/cli/io/Cloning.ts'
import { isLargeNumber, largeNumber } from '../../../src/trace/LargeNumbers.ts'

const received = <A>(message: A): A => {
  const posted: unknown[] = []
  postCloned((cloneable) => posted.push(structuredClone(cloneable)), message)
  return messageOf(posted[0]) as A
}

test('a message keeps its large numbers on its way to another thread', (t) => {
  const seed = largeNumber('18446744073709551615')
  const message = { header: { seed }, lines: new Map([[1, [seed, 'x', null]]]), seen: new Set([2]) }
  const copy = received(message)
  t.deepEqual(copy, message)
  t.true(isLargeNumber(copy.header.seed))
  t.true(isLargeNumber(copy.lines.get(1)?.[0]))
})

test('any other message is cloned as it is, or throws', (t) => {
  t.deepEqual(received({ seed: 1 }), { seed: 1 })
  t.throws(() => received({ call: () => 1 }), { name: 'DataCloneError' })
})
