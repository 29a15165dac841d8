import test from 'ava'
import * as io from 'io-ts'
import { watchFollowers } from '../../../src/node/storage/DiskWarnings.ts'
import { startNode } from '../../../src/node/Node.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { put, withLeader } from '../../host/Fixtures.ts'
import { appendResponse } from '../../raft/Fixtures.ts'
import { eventually, memoryNetwork, memoryStorage } from '../Helpers.ts'

for (const field of ['currentTerm', 'log'])
  test(`a server warns when a write of its ${field} hangs, and when it completes`, async (t) => {
    const storage = memoryStorage({ cluster: 'c', id: 's1', initialVoters: ['s1'] })
    const warnings: string[] = []
    const node = await startNode<null, null, null>({
      id: 's1',
      machine: {
        codecs: { state: io.null, command: io.null, response: io.null },
        initial: null,
        apply: (state) => ({ state, response: null }),
      },
      storage: {
        ...storage,
        append: async (changes) => {
          if (changes.some((change) => field in change)) await eventually(() => warnings[0])
          return storage.append(changes)
        },
      },
      transport: memoryNetwork().transport('s1'),
      electionTimeoutMs: 10,
      trace: '',
      warn: (warning) => warnings.push(warning),
    })
    t.teardown(node.stop)
    t.regex(await eventually(() => warnings[0]), /^memory has completed no write for 5000 ms/)
    t.is(await eventually(() => warnings[1]), 'memory is responding again')
  })

test('a leader warns of lost data only if a follower keeps lacking acknowledged entries', (t) => {
  const c = withLeader(['ConflictHint', 'LeaderNoOp'])
  const warnings: string[] = []
  const watch = watchFollowers(300, (warning) => warnings.push(warning))
  const receive = (message: Message, nowMs: number) => watch(c.server('s1'), message, nowMs)
  const tooShort = appendResponse({ term: 1, success: false, conflictIndex: 1 })
  receive(tooShort, 0)
  c.submit('s1', { a: put('x') })
  c.runUntil(300)
  receive(tooShort, 300)
  t.deepEqual(warnings, [], 'matchIndex has advanced')
  receive(appendResponse({ term: 1, success: true, matchIndex: 2 }), 400)
  receive(tooShort, 600)
  receive(tooShort, 899)
  t.deepEqual(warnings, [], 'the follower has confirmed its log')
  receive(tooShort, 900)
  t.regex(warnings.join(), /^s2 has acknowledged index 2, but its log now ends at 0\./)
})
