import test from 'ava'
import { durableLengthAt, endOfAppends } from '../../../src/check/observed/PendingWrites.ts'
import { createInterner } from '../../../src/tla/Embedding.ts'

const LOGS = ['', 'a', 'ab', 'abc', 'ax', 'y']

const isPrefix = (a = '', b = ''): boolean => b.startsWith(a)

test('every list of up to four logs agrees with a comparison of all its logs', (t) => {
  const interner = createInterner()
  const lists = LOGS.map((log) => [log])
  for (const logs of lists) {
    if (logs.length < 4) lists.push(...LOGS.map((log) => [...logs, log]))
    const stored = interner.sequence(
      logs.map((log) => interner.sequence(log.split('').map(interner.string))),
    )
    for (const [k, disk] of logs.entries()) {
      const durable = [0, 1, 2, 3].findLast(
        (n) => n <= disk.length && logs.slice(k).every((log) => isPrefix(disk.slice(0, n), log)),
      )
      const end = logs.findIndex(
        (log, at) => at >= k && (at + 1 === logs.length || !isPrefix(log, logs[at + 1])),
      )
      t.deepEqual(
        [durableLengthAt(stored, k + 1), endOfAppends(stored, k + 1)],
        [durable, end + 1],
        logs.join(),
      )
    }
  }
})
