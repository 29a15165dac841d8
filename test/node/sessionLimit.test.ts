import fs from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import * as io from 'io-ts'
import { createJournal, startNode } from '../../src/node/Node.ts'
import { counter } from '../raft/counter.ts'
import {
  ignoreWarning,
  memoryNetwork,
  memoryStorage,
  onLeader,
  scratchDirectory,
} from './Helpers.ts'

for (const [setting, limit, served] of [
  [{}, 4096, 100],
  [{ maxSessions: 3 }, 3, 3],
] as const)
  test(`a stored limit of ${limit} sessions serves ${served} of 100 clients, and is traced`, async (t) => {
    const [id, storage, trace] = ['s1', scratchDirectory(t), scratchDirectory(t)]
    createJournal(storage, { cluster: 'c', id, initialVoters: [id], ...setting })
    const transport = memoryNetwork().transport(id)
    const settings = { id, storage, trace, transport, electionTimeoutMs: 10, warn: ignoreWarning }
    const node = await startNode({ ...settings, machine: counter })
    const clients = await Promise.all(
      Array.from({ length: 100 }, () => onLeader([node], ({ openSession }) => openSession())),
    )
    const results = await Promise.all(
      clients.map((clientId) => node.propose(1, { clientId, sequenceNum: 1 })),
    )
    await node.stop()
    t.is(results.filter(E.isRight).length, served)
    const [header = ''] = fs.readFileSync(join(trace, 's1.ndjson'), 'utf8').split('\n')
    t.like(JSON.parse(header), { maxSessions: limit })
  })

/** Counts its commands, and responds with a string of the requested length. */
const padding = {
  codecs: { state: io.number, command: io.number, response: io.string },
  initial: 0,
  apply: (count: number, length: number) => ({ state: count + 1, response: 'x'.repeat(length) }),
}

test('large responses stay out of a snapshot, and a new server does not execute their retries', async (t) => {
  const network = memoryNetwork()
  const start = async (id: string) => {
    const node = await startNode({
      id,
      machine: padding,
      storage: memoryStorage({ cluster: 'c', id, initialVoters: ['s1'] }),
      transport: network.transport(id),
      electionTimeoutMs: 100,
      snapshotEvery: 2,
      warn: ignoreWarning,
    })
    t.teardown(node.stop)
    return node
  }
  const s1 = await start('s1')
  const visit = async (length: number) => {
    const session = { clientId: await onLeader([s1], (node) => node.openSession()), sequenceNum: 1 }
    t.deepEqual(await s1.propose(length, session), E.right('x'.repeat(length)))
    return session
  }
  const [small, large] = [await visit(2046), await visit(2047)]
  for (let k = 0; k < 20; k++) await visit(70_000)

  const s2 = await start('s2')
  await onLeader([s1, s2], (node) => node.changeMembership({ voters: ['s2'] }))
  const chunks = network.sent.filter(({ type }) => type === 'InstallSnapshotRequest')
  t.true(chunks.length > 0 && chunks.every((chunk) => JSON.stringify(chunk).length < 5000))
  t.is(await onLeader([s2], (node) => node.propose(2046, small)), 'x'.repeat(2046))
  t.deepEqual(await s2.propose(2047, large), E.left({ _tag: 'ResponseNotSaved' }))
  t.deepEqual(await s2.read(), E.right(22))
  t.deepEqual(await s2.propose(1, { ...large, sequenceNum: 2 }), E.right('x'))
})

test('a server refuses limits whose sessions might not fit in a snapshot chunk', async (t) => {
  const id = 's1'
  const storage = memoryStorage({ cluster: 'c', id, initialVoters: [id], maxResponseBytes: 70_000 })
  const transport = memoryNetwork().transport(id)
  await t.throwsAsync(startNode({ id, storage, transport, machine: padding }), {
    message: /lower maxSessions or maxResponseBytes/,
  })
})
