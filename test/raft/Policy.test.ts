import test from 'ava'
import { referenceStep } from '../../src/conform/reducer/referenceStep.ts'
import { step } from '../../src/raft/step.ts'
import { aLeader, entries, fromPlain, threeServers } from './Fixtures.ts'

const constants = threeServers()
const unapplied = { currentTerm: 1, log: entries(1, 1, 1), commitIndex: 3 }
const leader = fromPlain(aLeader({ s2: 4, s3: 1 }, { s2: 3, s3: 0 }, unapplied), constants)
const event = { _tag: 'HeartbeatTimeout' } as const

for (const [limit, n] of [
  [2.9, 2],
  [0.5, 1],
  [0, 1],
  [-1, 1],
  [NaN, 1],
  [Infinity, 3],
] as const)
  test(`with limits of ${limit}, a leader applies and sends ${n} of 3 entries`, (t) => {
    const policy = { maxEntries: limit, maxChunks: limit, maxApplied: limit }
    const { server, labels } = step(constants, leader, event, policy)
    t.is(server.lastApplied, n)
    t.deepEqual(labels.at(-1), { action: 'AppendEntries', i: 's1', j: 's3', n })
    t.deepEqual(referenceStep(constants, leader, { event }, policy).labels, labels)
  })
