import assert from 'node:assert/strict'
import test from 'ava'
import { createChunkSender } from '../../../src/node/machine/ChunkSender.ts'
import type { Message } from '../../../src/raft/Message.ts'
import { dataOf, register } from '../../../src/raft/StateMachine.ts'
import { aFollower, fromPlain, threeServers } from '../../raft/Fixtures.ts'
import { eventually } from '../Helpers.ts'

test('a follower gets its first chunk again while the leader checks the state', async (t) => {
  const offsets: number[] = []
  const send = (m: Message) => void offsets.push('offset' in m ? m.offset : NaN)
  const fail = (problem: string | Error) => assert.fail(String(problem))
  const sender = createChunkSender(
    { machine: register, hasChunks: false, warn: fail, stop: fail, isStopped: () => false },
    { send },
  )
  const { snapshot } = fromPlain(aFollower())
  const { machine, ...position } = snapshot
  const route = { type: 'InstallSnapshotRequest', source: 's1', dest: 's2', term: 1 } as const
  for (const offset of [0, 1, 1]) {
    const data = dataOf(threeServers(), machine).slice(offset, offset + 1)
    sender.send({ ...route, ...position, offset, data, done: offset === 1 }, snapshot)
  }
  await eventually(() => offsets[3])
  t.deepEqual(offsets, [0, 0, 0, 1])
})
