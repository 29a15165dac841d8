import fs from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { createJournal, startNode } from '../../src/node/Node.ts'
import { counter } from '../raft/counter.ts'
import { memoryNetwork, onLeader, scratchDirectory } from './helpers.ts'

for (const [setting, limit, served] of [
  [{}, 4096, 100],
  [{ maxSessions: 3 }, 3, 3],
] as const)
  test(`a stored limit of ${limit} sessions serves ${served} of 100 clients, and is traced`, async (t) => {
    const [id, storage, trace] = ['s1', scratchDirectory(t), scratchDirectory(t)]
    createJournal(storage, { cluster: 'c', id, initialVoters: [id], ...setting })
    const transport = memoryNetwork().transport(id)
    const settings = { id, storage, trace, transport, electionTimeoutMs: 10 }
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
